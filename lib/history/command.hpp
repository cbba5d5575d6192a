// What the two commands share: reading the file, and writing the report.
#pragma once

#include <array>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <new>

#include "flags/flags.hpp"
#include "report.hpp"

namespace linearize {

class Command {
 public:
  /// `error_prefix` begins the message about an invalid file.
  Command(flags::Flags& flags, std::string error_prefix, std::size_t largest_mib)
      : error_prefix_(std::move(error_prefix)), largest_mib_(largest_mib) {
    flags.add("FILE", path_, "The history");
    flags.turn("--json", wants_json_, true, "Print the result as one JSON object");
    flags.add("--svg", svg_path_, "Write a picture of the counterexample to this file");
  }

  /// Passes the file's content to `check`, and returns the exit code.
  int run(const std::function<Report(std::string_view)>& check) const {
    Report report;
    try {
      report = read(check);
    } catch (const std::bad_alloc&) {
      report = {Status::undecided, concat("undecided: there is not enough memory to check ", path_,
                                          ". Allow more memory, or record a shorter history.\n")};
    }
    if (report.status == Status::invalid) report.text = error_prefix_ + report.text + "\n";
    if (wants_json_) {
      std::cout << json_of(report);
    } else {
      (report.status == Status::invalid ? std::cerr : std::cout) << report.text;
    }
    if (svg_path_.empty() || report.status == Status::invalid) return code_of(report.status);
    if (report.svg.empty()) {
      std::cerr << "There is no counterexample to draw, so " << svg_path_ << " was not written.\n";
    } else if (!(std::ofstream(svg_path_) << report.svg << std::flush)) {
      std::cerr << error_prefix_ << "cannot write " << svg_path_ << "; choose another --svg.\n";
      return code_of(Status::invalid);
    }
    return code_of(report.status);
  }

  /// Without its directory, which does not belong in a picture for a bug report.
  std::string file_name() const { return std::filesystem::path(path_).filename(); }

  static int code_of(Status status) { return static_cast<int>(status); }

 private:
  Report read(const std::function<Report(std::string_view)>& check) const {
    if (path_.empty()) return {Status::invalid, "name the history's file."};
    if (std::error_code error; std::filesystem::equivalent(path_, svg_path_, error)) {
      return {Status::invalid, "--svg would overwrite the history; choose another file."};
    }
    std::ifstream file(path_, std::ios::binary);
    std::string content;
    std::error_code no_size;  // as for a pipe, whose size is checked while it is read
    if (const auto size = std::filesystem::file_size(path_, no_size); !no_size) {
      if (size > largest_mib_ << 20) return too_large();
      content.reserve(size);
    }
    std::array<char, 1 << 16> buffer{};
    while (file.read(buffer.data(), buffer.size()) || file.gcount() > 0) {
      content.append(buffer.data(), static_cast<std::size_t>(file.gcount()));
      if (content.size() > largest_mib_ << 20) return too_large();
    }
    if (!file.eof()) return {Status::invalid, concat("cannot open ", path_, " as a file.")};
    Report report = check(content);
    if (report.status == Status::invalid) report.text = concat(path_, ": ", report.text);
    return report;
  }

  Report too_large() const {
    return {Status::invalid, concat(path_, " is larger than ", largest_mib_, " MiB.")};
  }

  std::string error_prefix_;
  std::size_t largest_mib_;
  std::string path_;
  std::string svg_path_;
  bool wants_json_ = false;
};

}  // namespace linearize

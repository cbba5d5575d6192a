// The nodes as processes that read and write lines at any time. None of them, and nothing that
// they start in their process group, outlives this program, however it ends.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include "message.hpp"
#include "options.hpp"
#include "process/fd.hpp"

namespace maelstrom {

/// Every function throws a Failure if a node has ended or exceeds a limit.
class Processes {
 public:
  using OnLine = std::function<void(std::size_t node, std::string_view line)>;

  /// Each node's stderr goes to `folder`/ID.log.
  Processes(const Options& options, const std::filesystem::path& folder);

  /// Adds the line break, and never blocks.
  void write(std::size_t node, std::string_view line);
  /// Waits until there is output, at most until `deadline`.
  void exchange(Instant deadline, const OnLine& on_line);
  /// Looks for nodes that have exited or stopped reading. Call it a few times a second.
  void watch(bool must_read);
  /// How long the node has waited for a free processor. No limit holds that against it.
  Duration starved(std::size_t node) const;
  /// For an error: the node's last words, as further lines.
  std::string evidence(std::size_t index);

 private:
  struct Node {
    std::string name;
    pid_t pid = 0;
    lab::Fd input, output, errors;
    std::string unwritten, unfinished, last_errors;
    std::ofstream log;
    std::size_t logged = 0, written = 0, consumed = 0;
    Instant last_read;  // or the last time that it had nothing to read
  };

  /// Its leader kills the group once this program's end of a pipe closes.
  struct Group {
    Group();
    Group(const Group&) = delete;
    Group& operator=(const Group&) = delete;
    ~Group();
    pid_t leader = 0;
    lab::Fd lifeline;
  };

  void start(Node& node, const std::vector<std::string>& command) const;
  void flush(Node& node);
  void read_output(std::size_t index, const OnLine& on_line);
  bool read_errors(Node& node) const;

  bool logs_stderr_;
  std::vector<Node> nodes_;
  std::size_t unwritten_bytes_ = 0;
  Group group_;  // last, so that the nodes die before they see their pipes close
};

}  // namespace maelstrom

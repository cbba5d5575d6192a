#include "workload/settings.hpp"

#include <algorithm>
#include <charconv>

#include "core/require.hpp"

namespace workload {
namespace {

constexpr std::uint32_t max_number = 1'000'000;

std::optional<std::uint32_t> number_of(std::string_view text) {
  std::uint32_t value = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  if (error != std::errc() || stop != end || value > max_number) return std::nullopt;
  return value;
}

}  // namespace

Settings::Settings(const std::vector<Setting>& own)
    : all_{{"nodes", "5"},          {"clients", "0"},          {"requests", "0"},
           {"seconds", "0"},        {"faults", "all"},         {"harsh", "0"},
           {"latency_ms", "0"},     {"timeout_ms", "1000"},    {"settle_ms", "5000"},
           {"in_flight", "1"},      {"retries", "0"},          {"max_messages_per_op", "0"},
           {"max_latency_ms", "0"}, {"max_stored_bytes", "0"}, {"ordered", "0"},
           {"aimed", "1"},          {"extra_nodes", "0"},      {"calm", "0"},
           {"exclusive", "none"},   {"apart_ms", "0"},         {"episodes", "0"},
           {"flood", "1100"},       {"calm_below", "1000000"}, {"serve_each_type", "0"},
           {"steady", "0"},         {"idle_seconds", "0"},     {"deadline_ms", "0"}} {
  for (const Setting& setting : own) {
    const auto found = std::ranges::find(all_, setting.name, &Setting::name);
    (found == all_.end() ? all_.emplace_back() : *found) = setting;
  }
}

std::optional<std::string> Settings::set(std::string_view name, const std::string& value) {
  const auto found = std::ranges::find(all_, name, &Setting::name);
  std::string allowed;
  if (found == all_.end()) {
    for (const Setting& setting : all_) allowed += " " + setting.name;
    return "there is no option " + std::string(name) + "; the options are" + allowed;
  }
  if (!found->choices.empty() && std::ranges::count(found->choices, value) == 0) {
    for (const std::string& choice : found->choices) allowed += " " + choice;
    return found->name + " needs one of" + allowed;
  }
  if (number_of(found->value) && !number_of(value)) {
    return found->name + " needs a number from 0 to " + std::to_string(max_number);
  }
  found->value = value;
  return std::nullopt;
}

const std::string& Settings::text(std::string_view name) const {
  const auto found = std::ranges::find(all_, name, &Setting::name);
  core::require(found != all_.end(), "a workload declares the settings that it reads");
  return found->value;
}

std::uint32_t Settings::number(std::string_view name) const {
  return number_of(text(name)).value_or(0);
}

}  // namespace workload

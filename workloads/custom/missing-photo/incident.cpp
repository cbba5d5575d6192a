// The requests, faults and checks of "One replica lacks a photo".
#include "../incident.hpp"

namespace workload::missing_photo {
namespace {

using Photos = std::vector<Json>;

Json show() { return Json::object({{"type", "show"}}); }

Json generate(const Draw& draw) {
  if (draw.role == "log") return Json::object({{"type", "add"}, {"photo", 100 + draw.number}});
  return draw.number % 4 == 0 ? show() : Json();
}

Violation about(const Json& photo, Violation violation) {
  violation.about = Json::object({{"photo", photo}});
  return violation;
}

/// The reply of that operation must show a prefix of the log.
Verdict check_prefix(const History& history, std::size_t index, const Photos& log) {
  const Operation& one = history.operations[index];
  const Photos& shown = one.reply["photos"].items();
  const auto [photo, due] = std::ranges::mismatch(shown, log);
  if (photo == shown.end()) return {};
  const std::string shows = one.node + " shows photo " + photo->dump();
  const auto reject = [&](const Json& subject, const std::string& why) {
    return about(subject, rejecting(blame(history, "same-album", shows + why, {index})));
  };
  if (std::find(shown.begin(), photo, *photo) != photo) return reject(*photo, " twice");
  if (std::ranges::count(log, *photo) == 0) return reject(*photo, ", which nobody added");
  return reject(*due, " without photo " + due->dump() + " before it");
}

Verdict check(const History& history) {
  Photos log;  // it never fails, and has one client
  for (const Operation& one : history.operations) {
    if (one.request.type() == "add") log.push_back(one.request["photo"]);
  }
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& one = history.operations[i];
    if (one.reply.type() != "shown") continue;
    const Photos& shown = one.reply["photos"].items();
    if (Verdict wrong = check_prefix(history, i, log)) return wrong;
    if (!one.is_final || shown.size() == log.size()) continue;
    const std::string what = one.node + " still lacks photo " + log[shown.size()].dump();
    return about(log[shown.size()], blame(history, "catches-up", what, {i}));
  }
  return {};
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of incidents calls it
Workload define() {
  return incident(
      {.name = {},
       .promises = {{"same-album",
                     "A replica shows the log's photos up to some point, in order and once each."},
                    {"catches-up",
                     "3 s after the faults and uploads end, each replica shows every photo."}},
       .settings = {{"nodes", "3"},
                    {"faults", "crash@replica,pause@replica,loss,duplicate,reorder"},
                    {"seconds", "3"},
                    {"requests", "20"},
                    {"flood", "0"},
                    {"latency_ms", "5"},
                    {"settle_ms", "3000"}},
       .roles = {"log", "replica"},
       .generate = generate,
       .final_requests =
           [](const Draw& draw) {
             return draw.role == "replica" ? std::vector{show()} : std::vector<Json>();
           },
       .check = {}},
      check);
}

}  // namespace workload::missing_photo

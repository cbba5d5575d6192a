// What a wrong read could have found.
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <variant>

#include "check/linearizability.hpp"
#include "check/operation.hpp"
#include "check/register.hpp"

namespace linearize {

using Finds = std::set<check::Value>;

// Each candidate takes a check of the whole history.
constexpr std::uint64_t most_finds = 32;
constexpr std::uint64_t most_checked = 20'000;  // operations, for all candidates together

/// All that was asked until `last` was answered, which stands at the end. What was not answered by
/// then may have happened or not.
template <class M>
check::History<M> history_until(const check::History<M>& object, std::uint64_t last) {
  const core::Instant end = *object[last].returned;
  check::History<M> history;
  for (std::uint64_t i = 0; i < object.size(); ++i) {
    if (i == last || object[i].called > end) continue;
    history.push_back(object[i]);
    if (history.back().returned > end) history.back().returned.reset();
  }
  history.push_back(object[last]);
  return history;
}

/// When the last change was called that was over before `read` began: what was over before that,
/// it has replaced.
template <class M>
core::Instant last_replaced(const check::History<M>& object, const check::Operation<M>& read) {
  core::Instant last = core::Instant::min();
  for (const check::Operation<M>& one : object) {
    const bool replaces = !M::is_read(one.action) && M::leaves(one.action).has_value();
    if (replaces && one.returned && *one.returned < read.called) last = std::max(last, one.called);
  }
  return last;
}

/// Empty if `last` is no read, or if that cannot be told quickly.
template <class M>
Finds possible_finds(const check::History<M>& object, std::uint64_t last,
                     const check::Bounds& bounds) {
  const check::Operation<M>& read = object[last];
  if (!std::holds_alternative<check::Read>(read.action)) return {};
  const core::Instant replaced = last_replaced(object, read);
  Finds finds = {M::initial()};
  for (const check::Operation<M>& one : object) {
    const bool is_replaced = one.returned && *one.returned < replaced;
    if (M::is_read(one.action) || is_replaced || one.called > *read.returned) continue;
    const auto left = M::leaves(one.action);
    if (!left) return {};  // it added to what was there, whatever that was
    finds.insert(*left);
  }
  if (finds.size() > most_finds || finds.size() * object.size() > most_checked) return {};
  check::History<M> history = history_until(object, last);
  bool is_known = true;
  std::erase_if(finds, [&](const auto& find) {
    std::get<check::Read>(history.back().action).found = find;
    const check::Verdict verdict = check::check_object<M>(history, bounds).verdict;
    is_known = is_known && verdict != check::Verdict::undecided;
    return verdict != check::Verdict::linearizable;
  });
  return is_known ? finds : Finds{};
}

}  // namespace linearize

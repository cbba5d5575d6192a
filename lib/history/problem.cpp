#include "problem.hpp"

#include <limits>
#include <map>
#include <ranges>
#include <set>

#include "svg.hpp"
#include "tell.hpp"

namespace linearize {

namespace {

using Finding = std::optional<Counterexample>;

bool precedes(const Entry& a, const Entry& b) { return a.is_answered && a.returned < b.called; }

bool all_precede(const Entries& entries, const Entry& later) {
  return std::ranges::all_of(entries | std::views::reverse,  // an exception is usually late
                             [&](const Entry* one) { return precedes(*one, later); });
}

bool overwrites(const Entry& one) {
  return one.function == Function::write || one.function == Function::cas;
}

/// The last of `entries`, if there is one, and then `more`.
Entries last_and(const Entries& entries, Entries more) {
  if (!entries.empty()) more.push_back(entries.back());
  return more;
}

std::string times(std::size_t count) {
  return count == 1 ? "once" : count == 2 ? "twice" : concat(count, " times");
}

/// A value of --model kv, as an overwrite and the appends since.
struct Parts {
  std::string_view base;
  std::vector<std::string_view> items;
};

class Diagnosis {
 public:
  Diagnosis(const Entries& of_key, const Entry& last, ModelName model)
      : others_(matching(of_key, [&](const Entry& one) { return &one != &last; })),
        last_(last),
        model_(model) {
    for (const Entry* one : others_) {
      if (one->function == Function::append) appends_[*one->value].push_back(one);
      if (overwrites(*one) && one->value) bases_.insert(*one->value);
    }
  }

  Finding find(const Entries& shrunk) const {
    if (model_ == ModelName::lock) return last_.value ? of_acquire() : of_release();
    if (last_.function == Function::write || last_.function == Function::append) return {};
    const Value& seen = needed();
    if (appends_.contains("")) return {};  // it could be anywhere in a value
    if (appends_.empty() || seen == "") return of_register(seen);
    return of_list(seen ? std::string_view(*seen) : "", shrunk);
  }

  /// Adds the operations that a reader would suspect of explaining the last operation, but which
  /// cannot: an attempt that failed, and a release that began too late.
  void add_suspects(Counterexample& found) const {
    Entries& evidence = found.evidence;
    const Entries failed = matching(others_, [&](const Entry& one) {
      return failed_in_time(one) && would_have_explained(one, evidence);
    });
    if (std::ranges::none_of(evidence, &Entry::has_failed)) evidence = last_and(failed, evidence);
    if (found.holder == nullptr) return;
    const Entries late = matching(others_, [&](const Entry& one) {
      return one.from == found.holder->value && one.called > last_.returned;
    });
    if (!late.empty()) evidence.push_back(late.front());
  }

 private:
  /// The value that the last operation found.
  const Value& needed() const { return last_.function == Function::cas ? last_.from : last_.value; }

  bool failed_in_time(const Entry& one) const {
    return one.has_failed && one.called <= last_.returned;
  }

  /// Whether `attempt` would have left the needed value after all of the evidence had begun.
  bool would_have_explained(const Entry& attempt, const Entries& evidence) const {
    const auto is_later = [&](const Entry* one) { return one->called > attempt.returned; };
    const auto is_its_acquire = [&](const Entry* one) { return one->value == attempt.from; };
    const bool is_release = model_ == ModelName::lock && !attempt.value;
    return overwrites(attempt) && attempt.value == needed() &&
           std::ranges::none_of(evidence, is_later) &&
           (!is_release || std::ranges::any_of(evidence, is_its_acquire));
  }

  /// Those that may have taken effect before the last operation ended.
  Entries in_time(const Entries& entries) const {
    return matching(entries,
                    [&](auto& one) { return !one.has_failed && one.called <= last_.returned; });
  }

  std::string name(std::string_view item) const { return shown(std::string(item), model_); }

  /// A value was seen although none of its `writers` is in time.
  static Counterexample unwritten(const std::string& what, const Entries& writers) {
    if (writers.empty()) return {what + " was never written", {}};
    const bool has_failed = writers.front()->has_failed;
    return {what + (has_failed ? " appears, although its write failed"
                               : " appears before it was written"),
            {writers.front()}};
  }

  /// `writers` left `seen`, and `differs` tells other values from it. It is stale if another value
  /// was there after all of them, and before the last operation began.
  template <class Differs>
  Finding of_overwrite(const Value& seen, const Entries& writers, Differs differs) const {
    const Entries sources = in_time(writers);
    if (sources.empty() && (seen || (!others_.empty() && others_.front()->is_initial())))
      return unwritten(shown(seen, model_), writers);
    std::int64_t written = std::numeric_limits<std::int64_t>::min();
    for (const Entry* source : sources) {
      if (!source->is_answered) return {};
      written = std::max(written, source->returned);
    }
    const Entries newer = matching(others_, [&](const Entry& one) {
      return written < one.called && precedes(one, last_) && differs(one);
    });
    if (newer.empty()) return {};
    const Entries writes = matching(newer, overwrites);
    const Entry* witness = writes.empty() ? newer.back() : writes.back();
    const Entries origins = matching(in_time(others_), [&](const Entry& one) {
      return writes.empty() && overwrites(one) && one.value == witness->value &&
             !precedes(*witness, one);
    });
    const std::string value = shown(witness->value, model_);
    const std::string who =
        concat("client ", witness->process, " had already ", writes.empty() ? "read " : "written ");
    return Counterexample{seen ? concat(shown(seen, model_), " is stale: ", who, value)
                               : concat(value, " is missing: ", who, "it"),
                          last_and(sources, last_and(origins, {witness}))};
  }

  Finding of_register(const Value& seen) const {
    const auto writes = [&](const Entry& one) { return overwrites(one) && one.value == seen; };
    return of_overwrite(seen, matching(others_, writes),
                        [&](const Entry& one) { return one.value != seen; });
  }

  Finding of_release() const {
    Finding found = of_register(last_.from);
    if (found) found->problem = concat("client ", last_.process, " did not hold the lock");
    return found;
  }

  Finding of_acquire() const {
    std::map<std::int64_t, Entries> releases;  // by process
    for (const Entry* one : in_time(others_)) {
      if (!one->value) releases[one->process].push_back(one);
    }
    const auto is_kept = [&](const Entry& one) { return all_precede(releases[one.process], one); };
    const Entries holders = matching(others_, [&](const Entry& one) {
      return one.value && one.is_answered && one.returned <= last_.returned && is_kept(one) &&
             (precedes(one, last_) || is_kept(last_));
    });
    if (holders.empty()) return {};
    const std::int64_t holder = holders.back()->process;
    return Counterexample{
        holder == last_.process
            ? concat("client ", holder, " already held the lock")
            : concat("clients ", holder, " and ", last_.process, " held the lock at the same time"),
        {holders.back()},
        holders.back()};
  }

  /// Splits `text` into written values. The error is how much of it can be split, which is all of
  /// it if there are several ways, as with "1" and "11".
  std::expected<Parts, std::size_t> split(std::string_view text) const {
    std::set<std::size_t> sizes;
    for (const auto& [item, appends] : appends_) sizes.insert(item.size());
    std::map<std::size_t, std::size_t> ways = {{0, 1}};  // to split up to each position: 1 or 2
    std::map<std::size_t, std::size_t> item_size;        // of the item that ends at a position
    for (const std::string_view base : bases_) {
      if (text.starts_with(base)) ways[base.size()] = 1;
    }
    for (const auto& [at, count] : ways) {  // also visits the positions that it adds
      for (const std::size_t size : sizes) {
        if (at + size > text.size() || !appends_.contains(text.substr(at, size))) continue;
        ways[at + size] = std::min<std::size_t>(2, ways[at + size] + count);
        item_size[at + size] = size;
      }
    }
    const auto [end, count] = *ways.rbegin();
    if (end < text.size() || count > 1) return std::unexpected(end);
    Parts parts{text, {}};
    while (const std::size_t size = item_size[parts.base.size()]) {
      parts.items.push_back(parts.base.substr(parts.base.size() - size));
      parts.base.remove_suffix(size);
    }
    std::ranges::reverse(parts.items);
    return parts;
  }

  Finding of_list(std::string_view text, const Entries& shrunk) const {
    const auto parts = split(text);
    if (!parts && parts.error() == text.size()) return {};
    if (!parts)
      return Counterexample{"nobody appended the part " + name(text.substr(parts.error())), {}};
    const auto is_base = [&](const Entry& one) { return one.value.value_or("") == parts->base; };
    const Entries writers = matching(matching(others_, overwrites), is_base);
    const Value base = parts->base.empty() ? Value() : std::string(parts->base);
    Finding found = of_overwrite(
        base, writers, [&](const Entry& one) { return overwrites(one) && !is_base(one); });
    if (!found) found = of_counts(*parts, in_time(writers));
    if (!found) found = of_order(*parts);
    for (const Entry* other : shrunk) {
      if (!found && other != &last_ && other->function == Function::read)
        found = of_two_reads(*parts, *other);
    }
    return found;
  }

  /// Compares how often each item appears with how often it can and must have been appended.
  Finding of_counts(const Parts& parts, const Entries& base_writers) const {
    std::map<std::string_view, std::size_t> counts;
    for (const std::string_view item : parts.items) ++counts[item];
    for (const auto& [item, appends] : appends_) {
      const std::size_t count = counts[item];
      const Entries may = in_time(appends);
      const Entries must = matching(may, [&](const Entry& one) {
        return precedes(one, last_) && all_precede(base_writers, one);
      });
      if (count >= must.size() && count <= may.size()) continue;
      if (may.empty()) return unwritten(name(item), appends);
      if (count == 0) {
        return Counterexample{concat(name(item), " is missing: client ", must.back()->process,
                                     " had already appended it"),
                              {must.back()}};
      }
      const Entries& bound = count > may.size() ? may : must;
      const Entries failed = matching(
          appends, [&](const Entry& one) { return count > may.size() && failed_in_time(one); });
      return Counterexample{
          concat(name(item), " appears ", times(count), ", but was appended ", times(bound.size())),
          last_and(failed, bound)};
    }
    return {};
  }

  Finding of_order(const Parts& parts) const {
    const Entry* latest = nullptr;
    for (const std::string_view item : parts.items) {
      const Entries& appends = appends_.at(item);
      if (appends.size() > 1) continue;
      const Entry* one = appends.front();
      if (latest != nullptr && precedes(*one, *latest)) {
        return Counterexample{concat(name(*latest->value), " comes before ", name(item),
                                     ", but was appended after it"),
                              {one, latest}};
      }
      if (latest == nullptr || one->called > latest->called) latest = one;
    }
    return {};
  }

  /// Without an overwrite between two reads, one of them must begin with the other.
  Finding of_two_reads(const Parts& mine, const Entry& other) const {
    const Entries writers = in_time(matching(others_, overwrites));
    const auto theirs = split(other.value ? std::string_view(*other.value) : "");
    if (!theirs || theirs->base != mine.base || !all_precede(writers, other) ||
        !all_precede(writers, last_))
      return {};
    const auto [my, their] = std::ranges::mismatch(mine.items, theirs->items);
    if (their == theirs->items.end()) return {};
    if (precedes(other, last_) && std::ranges::count(mine.items, *their) == 0) {
      return Counterexample{
          concat(name(*their), " is missing: client ", other.process, " had already read it"),
          {&other}};
    }
    if (my == mine.items.end()) return {};
    return Counterexample{
        concat(name(*my), " is in the place where client ", other.process, " read ", name(*their)),
        {&other}};
  }

  Entries others_;
  const Entry& last_;
  ModelName model_;
  std::map<std::string_view, Entries> appends_;  // by item
  std::set<std::string_view> bases_;
};

}  // namespace

Counterexample find_problem(const Entries& of_key, const Entry& last,
                            const std::function<Entries()>& shrink, ModelName model) {
  const Diagnosis diagnosis(of_key, last, model);
  Finding finding = diagnosis.find({});
  if (!finding) {
    const Entries shrunk = shrink();
    finding = diagnosis.find(shrunk).value_or(Counterexample{
        "the last operation below contradicts the others", {shrunk.begin(), shrunk.end() - 1}});
  }
  Counterexample found = std::move(*finding);
  diagnosis.add_suspects(found);
  Entries& evidence = found.evidence;
  std::ranges::stable_sort(evidence, {}, &Entry::called);
  evidence.push_back(&last);
  found.omitted = evidence.size() - std::min(evidence.size(), Svg::most_rows);
  evidence.erase(evidence.begin(), evidence.begin() + static_cast<std::ptrdiff_t>(found.omitted));
  return found;
}

}  // namespace linearize

// Names for things, as types that cannot be mixed up.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <typeindex>  // the smallest header that declares std::hash

namespace core {

template <class Tag, class Rep>
struct Id {
  using Value = Rep;
  Rep value = 0;

  friend constexpr auto operator<=>(const Id&, const Id&) = default;
};

template <class T>
inline constexpr bool is_id = false;
template <class Tag, class Rep>
inline constexpr bool is_id<Id<Tag, Rep>> = true;

/// Printing and hashing take this concept instead of Id<Tag, Rep>. If a program defines its own
/// versions, those are more specialized, so they take precedence and do not conflict.
template <class T>
concept AnyId = is_id<T>;

template <class Char, class Traits, AnyId T>
std::basic_ostream<Char, Traits>& operator<<(std::basic_ostream<Char, Traits>& out, const T& id) {
  return out << id.value;
}

using NodeId = Id<struct NodeTag, std::uint32_t>;        // a member of the cluster; 0 names no node
using SessionId = Id<struct SessionTag, std::uint64_t>;  // one client connection to one node
using RequestId = Id<struct RequestTag, std::uint64_t>;  // unique within its session
using LoadId = Id<struct LoadTag, std::uint64_t>;        // a read from disk, chosen by the core
using WriteSeq = Id<struct WriteTag, std::uint64_t>;  // counts the writes of a lane: 1, 2, 3, ...

/// Drawn when a disk is first used: an emptied one has another.
using DiskId = Id<struct DiskTag, std::uint32_t>;
using ClusterId = Id<struct ClusterTag, std::uint64_t>;  // drawn at its founding; 0: none yet

}  // namespace core

template <core::AnyId T>
// tidy: allow std-hash because readers' answers may use unordered containers
struct std::hash<T> {  // NOLINT(*-std-namespace-modification): T is always our own type
  std::size_t operator()(const T& id) const noexcept { return static_cast<std::size_t>(id.value); }
};

// How each message of messages.hpp is written: its names in JSON, its numbers in the binary form. A
// number, once released, keeps its meaning for ever; what is new takes a new one.
#pragma once

#include "messages.hpp"
#include "wire/contract.hpp"
#include "wire/type.hpp"

namespace store {

// ---- Both: 1 to 9 -------------------------------------------------------------------------------

constexpr auto describe(wire::Type<Version>) {
  return wire::record<1>("version", wire::field<1>("epoch", &Version::epoch),
                         wire::field<2>("number", &Version::number));
}

constexpr auto describe(wire::Type<Entry>) {
  return wire::record<2>("entry", wire::field<1>("key", &Entry::key),
                         wire::field<2>("version", &Entry::version),
                         wire::field<3>("value", &Entry::value));
}

constexpr auto describe(wire::Type<KeyVersion>) {
  return wire::record<3>("key_version", wire::field<1>("key", &KeyVersion::key),
                         wire::field<2>("version", &KeyVersion::version));
}

// ---- What a client may ask: 10 to 19 ------------------------------------------------------------

constexpr auto describe(wire::Type<Level>) {
  return wire::enumeration(wire::value<1>("one", Level::one),
                           wire::value<2>("quorum", Level::quorum),
                           wire::value<3>("all", Level::all));
}

constexpr auto describe(wire::Type<Put>) {
  return wire::record<10>(
      "put", wire::field<1>("key", &Put::key), wire::field<2>("value", &Put::value),
      wire::field<3>("level", &Put::level), wire::field<4>("at_least", &Put::at_least));
}

constexpr auto describe(wire::Type<Delete>) {
  return wire::record<11>("delete", wire::field<1>("key", &Delete::key),
                          wire::field<2>("level", &Delete::level),
                          wire::field<3>("at_least", &Delete::at_least));
}

constexpr auto describe(wire::Type<Get>) {
  return wire::record<12>("get", wire::field<1>("key", &Get::key),
                          wire::field<2>("level", &Get::level),
                          wire::field<3>("at_least", &Get::at_least));
}

// ---- What it is answered: 20 to 29 --------------------------------------------------------------

constexpr auto describe(wire::Type<Written>) {
  return wire::record<20>("written", wire::field<1>("version", &Written::version));
}

constexpr auto describe(wire::Type<Found>) {
  return wire::record<21>("found", wire::field<1>("value", &Found::value),
                          wire::field<2>("version", &Found::version));
}

constexpr auto describe(wire::Type<Missing>) {
  return wire::record<22>("missing", wire::field<1>("version", &Missing::version));
}

constexpr auto describe(wire::Type<Refusal>) {
  return wire::enumeration(
      wire::value<1>("no_leader", Refusal::no_leader),
      wire::value<2>("too_few_nodes", Refusal::too_few_nodes),
      wire::value<3>("too_old", Refusal::too_old), wire::value<4>("too_busy", Refusal::too_busy),
      wire::value<5>("no_room", Refusal::no_room), wire::value<6>("too_large", Refusal::too_large),
      wire::value<7>("invalid", Refusal::invalid));
}

constexpr auto describe(wire::Type<Refused>) {
  return wire::record<23>("refused", wire::field<1>("reason", &Refused::reason));
}

constexpr auto describe(wire::Type<Unknown>) { return wire::record<24>("unknown"); }

// ---- Between nodes: 30 to 49 --------------------------------------------------------------------

constexpr auto describe(wire::Type<Founding>) {
  return wire::record<51>("founding", wire::field<1>("disks", &Founding::disks));
}

constexpr auto describe(wire::Type<DiskFault>) {
  return wire::enumeration(wire::value<1>("full", DiskFault::full),
                           wire::value<2>("stalled", DiskFault::stalled),
                           wire::value<3>("rolled_back", DiskFault::rolled_back));
}

constexpr auto describe(wire::Type<Position>) {
  return wire::record<40>("position", wire::field<1>("incarnation", &Position::incarnation),
                          wire::field<2>("run", &Position::run),
                          wire::field<3>("recovered", &Position::recovered),
                          wire::field<4>("acknowledged", &Position::acknowledged));
}

constexpr auto describe(wire::Type<Heartbeat>) {
  return wire::record<30>("heartbeat", wire::field<1>("epoch", &Heartbeat::epoch),
                          wire::field<2>("leader", &Heartbeat::leader),
                          wire::field<3>("hears_majority", &Heartbeat::hears_majority),
                          wire::field<4>("copies", &Heartbeat::copies),
                          wire::field<5>("founding", &Heartbeat::founding),
                          wire::field<6>("disk_fault", &Heartbeat::disk_fault),
                          wire::field<7>("positions", &Heartbeat::positions));
}

constexpr auto describe(wire::Type<Stand>) {
  return wire::record<31>("stand", wire::field<1>("epoch", &Stand::epoch),
                          wire::field<2>("founders", &Stand::founders));
}

constexpr auto describe(wire::Type<Promised>) {
  return wire::record<32>("promised", wire::field<1>("epoch", &Promised::epoch),
                          wire::field<2>("disk", &Promised::disk),
                          wire::field<3>("copies", &Promised::copies));
}

constexpr auto describe(wire::Type<Replicate>) {
  return wire::record<33>("replicate", wire::field<1>("epoch", &Replicate::epoch),
                          wire::field<2>("number", &Replicate::number),
                          wire::field<3>("entry", &Replicate::entry));
}

constexpr auto describe(wire::Type<Repair>) {
  return wire::record<34>("repair", wire::field<1>("number", &Repair::number),
                          wire::field<2>("entry", &Repair::entry));
}

constexpr auto describe(wire::Type<Ask>) {
  return wire::record<35>("ask", wire::field<1>("number", &Ask::number),
                          wire::field<2>("key", &Ask::key), wire::field<3>("known", &Ask::known));
}

constexpr auto describe(wire::Type<Has>) {
  return wire::record<36>("has", wire::field<1>("number", &Has::number),
                          wire::field<2>("version", &Has::version),
                          wire::field<3>("value", &Has::value));
}

constexpr auto describe(wire::Type<Forward>) {
  return wire::record<37>("forward", wire::field<1>("epoch", &Forward::epoch),
                          wire::field<2>("number", &Forward::number),
                          wire::field<3>("entry", &Forward::entry),
                          wire::field<4>("level", &Forward::level));
}

constexpr auto describe(wire::Type<Forwarded>) {
  return wire::record<38>("forwarded", wire::field<1>("number", &Forwarded::number),
                          wire::field<2>("result", &Forwarded::result));
}

constexpr auto describe(wire::Type<CompareStep>) {
  return wire::enumeration(wire::value<1>("request", CompareStep::request),
                           wire::value<2>("done", CompareStep::done));
}

constexpr auto describe(wire::Type<Compare>) {
  return wire::record<39>(
      "compare", wire::field<1>("after", &Compare::after), wire::field<2>("until", &Compare::until),
      wire::field<3>("versions", &Compare::versions), wire::field<4>("step", &Compare::step));
}

// ---- On disk, beside entries: 50 to 59 ----------------------------------------------------------

constexpr auto describe(wire::Type<Promise>) {
  return wire::record<50>("promise", wire::field<1>("epoch", &Promise::epoch),
                          wire::field<2>("positions", &Promise::positions));
}

// ---- What a node is made from: 60 ---------------------------------------------------------------

constexpr auto describe(wire::Type<Config>) {
  return wire::record<60>("config", wire::field<1>("self", &Config::self),
                          wire::field<2>("members", &Config::members),
                          wire::field<3>("heartbeat_ms", &Config::heartbeat_ms),
                          wire::field<4>("silence_ms", &Config::silence_ms),
                          wire::field<5>("steady_ms", &Config::steady_ms),
                          wire::field<6>("request_timeout_ms", &Config::request_timeout_ms),
                          wire::field<7>("max_waiting", &Config::max_waiting),
                          wire::field<8>("max_unsaved_bytes", &Config::max_unsaved_bytes),
                          wire::field<9>("max_key_bytes", &Config::max_key_bytes),
                          wire::field<10>("max_value_bytes", &Config::max_value_bytes),
                          wire::field<11>("max_stored_bytes", &Config::max_stored_bytes),
                          wire::field<12>("max_piece_keys", &Config::max_piece_keys),
                          wire::field<13>("max_piece_bytes", &Config::max_piece_bytes),
                          wire::field<14>("snapshot_bytes", &Config::snapshot_bytes),
                          wire::field<15>("new_cluster", &Config::new_cluster));
}

constexpr auto describe(wire::Type<Silence>) { return wire::record<61>("silence"); }

}  // namespace store

#include <algorithm>

#include "commands.hpp"
#include "core/overloaded.hpp"
#include "messages_wire.hpp"
#include "rules.hpp"
#include "sim/text.hpp"

namespace chat {

namespace {

bool is_response_to(const Command& command, const Result& result) {
  const std::string& room = room_of(command);
  const Say* say = std::get_if<Say>(&command);
  const auto is_for_say = [&](const auto& one) {
    return say != nullptr && one.room == room && one.id == say->id;
  };
  return std::visit(core::Overloaded{
                        [&](const Joined& one) {
                          return std::holds_alternative<Join>(command) && one.room == room;
                        },
                        [&](const Left& one) {
                          return std::holds_alternative<Leave>(command) && one.room == room;
                        },
                        [&](const Page&) { return std::holds_alternative<Read>(command); },
                        [&](const Refused& one) { return one == refuse(command, one.reason); },
                        [&](const auto& one) { return is_for_say(one); },
                    },
                    result);
}

}  // namespace

void Rules::on_reply(const core::Reply<Protocol>& reply) {
  Connection* connection = open_connection(reply.session);
  if (connection == nullptr) return;
  const auto entry = connection->pending.extract(reply.request);
  if (entry.empty()) return;  // the host reports a second response
  const Pending& pending = entry.mapped();
  const Command& command = pending.command;
  room_ = room_of(command);
  const core::NodeId node = connection->node;
  const std::string client = who(reply.session, *connection);
  const auto wrong = [&](Rule rule) {
    report(
        {rule,
         client + " sent " + sim::to_text(command, 20) + " and got " +
             sim::to_text(reply.result, 20),
         {},
         std::holds_alternative<Say>(command) ? Guarantee::said_once : Guarantee::nothing_missed});
  };
  if (!is_response_to(command, reply.result)) return wrong(Rule::truthful_responses);
  const bool is_accepted = !std::holds_alternative<Refused>(reply.result);
  if (enforces_limits_ && is_accepted && exceeded_limit(command)) wrong(Rule::limits);
  std::visit(core::Overloaded{
                 [&](const Joined& joined) {
                   const auto& join = std::get<Join>(command);
                   check_joined(client, join, joined);
                   connection->rooms[join.room] = {join.name, joined.log, joined.first};
                   if (enforces_limits_ && connection->rooms.size() > config_.max_joined) {
                     wrong(Rule::limits);
                   }
                 },
                 [&](const Left& left) {
                   check_left(node, pending);
                   connection->rooms.erase(left.room);
                 },
                 [&](const Said& said) {
                   check_numbered(node, said.room, {}, said.number, said.id);
                   if (!was_reset_since(pending))
                     check_in_current_log(said.room, said.number, said.id);
                 },
                 [&](const Page& page) { check_page(node, pending, page); },
                 [&](const Refused& refused) {
                   if (is_justified(*connection, pending, refused.reason)) return;
                   wrong(Rule::truthful_responses);
                 },
                 [&](const Unknown& unknown) {
                   const bool is_other_log =
                       was_reset_since(pending) ||
                       (has_resets_ && pending.log != storage_.at_broker(unknown.room).first);
                   const Number next = is_other_log ? 1 : std::get<Say>(command).seen + 1;
                   if (storage_.may_have_dropped(unknown.room, next)) return;
                   wrong(Rule::truthful_responses);
                 },
             },
             reply.result);
}

/// If not, the response comes from the log that is on the broker's disk now.
bool Rules::was_reset_since(const Pending& pending) const {
  return has_resets_ && pending.broker_version != storage_.broker_version();
}

void Rules::check_left(core::NodeId node, const Pending& pending) {
  const auto& leave = std::get<Leave>(pending.command);
  if (node != core::NodeId{1} || !leave.delete_room || was_reset_since(pending)) return;
  report(Rule::clean_reset,
         label(node) + " acknowledged the deletion of " + leave.room + " before it was on disk");
}

void Rules::check_joined(const std::string& client, const Join& join, const Joined& joined) {
  const auto starts_at = [&](Number wanted) {
    const bool is_dropped = joined.first > wanted && joined.first - 1 <= joined.last &&
                            storage_.may_have_dropped(join.room, joined.first - 1);
    return joined.first == wanted || is_dropped;
  };
  const auto wrong = [&](const std::string& how, Number wanted) {
    report(Rule::resume,
           client + " joined " + join.room + how + " and was told to start at message " +
               std::to_string(joined.first) + " instead of " + std::to_string(wanted),
           {.index = wanted});
  };
  const Number recent = joined.last - std::min(joined.last, config_.shown_messages) + 1;
  const bool is_same_log = join.log.value_or(joined.log) == joined.log;
  if (!join.after || !is_same_log) {
    if (starts_at(recent)) return;
    const std::string logs =
        log_label(join.log.value_or(0)) + " (the room is in " + log_label(joined.log) + ")";
    wrong(join.after ? " with an offset from " + logs : " as a new client", recent);
    return;
  }
  const Number after = *join.after;
  if (after <= joined.last && starts_at(after + 1)) return;
  // A client that claims a message which does not exist may start over, or wait for the next one.
  const bool may_be_ahead = has_resets_ || after > last_sent(join.room);
  const bool skips_history = after > joined.last && joined.first == joined.last + 1;
  if (may_be_ahead && (starts_at(recent) || skips_history)) return;
  const std::string offset = " after message " + std::to_string(after);
  if (after <= joined.last) return wrong(offset, after + 1);
  if (may_be_ahead) {
    return wrong(
        offset + ", although the room's last message is " + std::to_string(joined.last) + ",",
        joined.last + 1);
  }
  report(Rule::resume, client + " joined " + join.room + offset +
                           " and was told that the room's last message is " +
                           std::to_string(joined.last) + ", although message " +
                           std::to_string(last_sent(join.room)) + " had been sent");
}

void Rules::check_page(core::NodeId node, const Pending& pending, const Page& page) {
  const auto& read = std::get<Read>(pending.command);
  const auto wrong = [&](const std::string& why) {
    const std::string which =
        read.before ? "the page of " + read.room + " before " + std::to_string(*read.before)
                    : "the latest page of " + read.room;
    report(Rule::paging, label(node) + " returned " + messages_label(numbers_in(page.messages)) +
                             " as " + which + ", which" + why);
  };
  const auto require_dropped = [&](Number number) {
    if (number == 0 || storage_.may_have_dropped(read.room, number)) return;
    wrong(" lacks message " + std::to_string(number));
  };
  const Number limit = std::max(read.before.value_or(last_number), Number{1}) - 1;
  std::optional<Number> previous;
  for (const Message& message : page.messages) {
    check_content(node, message);
    check_numbered(node, message.room, {}, message.number, message.id);
    if (!was_reset_since(pending)) check_in_current_log(message.room, message.number, message.id);
    const bool is_next = !previous || message.number == *previous + 1;
    if (message.room != read.room || !is_next || message.number > limit) {
      return wrong(" has " + label(message.room, message.number) + " out of place");
    }
    previous = message.number;
  }
  if (page.messages.size() > config_.shown_messages) {
    return wrong(" may have only " + std::to_string(config_.shown_messages));
  }
  if (previous && page.messages.size() < config_.shown_messages) {
    require_dropped(page.messages.front().number - 1);
  }
  const Number newest = std::min(limit, pending.last_sent);
  if (!was_reset_since(pending) && previous.value_or(0) < newest) require_dropped(newest);
}

std::optional<Refusal> Rules::exceeded_limit(const Command& command) const {
  const auto is_invalid = [&](const std::string& name) {
    return name.empty() || name.size() > config_.max_name_bytes;
  };
  const Join* join = std::get_if<Join>(&command);
  if (is_invalid(room_of(command)) || (join != nullptr && is_invalid(join->name))) {
    return Refusal::invalid;
  }
  const Say* say = std::get_if<Say>(&command);
  if (say == nullptr) return {};
  if (is_invalid(say->id) || say->text.empty()) return Refusal::invalid;
  if (say->text.size() > config_.max_text_bytes) return Refusal::too_long;
  return {};
}

bool Rules::is_justified(const Connection& connection, const Pending& pending,
                         Refusal reason) const {
  switch (reason) {
    case Refusal::invalid:
    case Refusal::too_long:
      return exceeded_limit(pending.command) == reason;
    case Refusal::not_in_room:
      return !pending.was_in_room;
    case Refusal::too_fast:
      return connection.says > config_.max_says_a_second;
    case Refusal::too_many_rooms:
      if (std::holds_alternative<Say>(pending.command))
        return storage_.rooms() >= config_.max_rooms;
      return !pending.was_in_room && connection.rooms.size() >= config_.max_joined;
    case Refusal::too_busy:  // from the broker itself, it rejects a second deletion
      return !enforces_limits_ || connection.node == core::NodeId{1} ||
             from_broker_ == Result(refuse(pending.command, reason)) ||
             waiting_at(connection.node) >= config_.max_waiting;
    case Refusal::no_broker:  // the broker may have stored a message without responding
      return !enforces_limits_ || !std::holds_alternative<Say>(pending.command);
    case Refusal::room_full:
      return storage_.at_broker(room_of(pending.command)).second >= max_messages;
    case Refusal::no_server:
      return connection.node == core::NodeId{1};
    default:
      return true;  // temporary, so the client retries and liveness is checked instead
  }
}

/// An upper bound on the requests for which this server awaits the broker.
std::uint64_t Rules::waiting_at(core::NodeId node) const {
  std::uint64_t waiting = 0;
  for (const auto& [server, question] : join_questions_) waiting += server == node ? 1 : 0;
  for (const auto& [session, connection] : connections_) {
    if (connection.node != node) continue;
    for (const auto& [id, pending] : connection.pending) {
      if (!std::holds_alternative<Join>(pending.command)) ++waiting;
    }
  }
  return waiting;
}

/// Checked as it leaves the broker, because the reason may be gone when it reaches the client.
void Rules::check_broker_rejection(const Refused& refused) {
  const auto wrong = [&](const std::string& why) {
    report(Rule::truthful_responses,
           "the broker rejected " + id_label(refused.id) + " with " + sim::to_text(refused.reason) +
               ", but " + why,
           {.key = refused.room});
  };
  const auto require_limit = [&](std::uint64_t count, std::uint64_t limit, const char* what) {
    if (count < limit) wrong(std::to_string(count) + " of " + std::to_string(limit) + what);
  };
  if (!has_resets_ && storage_.was_stored(refused.id)) wrong("it has stored that message");
  if (refused.reason == Refusal::no_space && has_space_) wrong("its disk is not full");
  if (refused.reason == Refusal::too_busy) {
    require_limit(storage_.backlog(), config_.max_waiting, " messages wait for its disk");
  } else if (refused.reason == Refusal::too_many_rooms) {
    const std::set<std::string> rooms = storage_.used_rooms();
    if (rooms.contains(refused.room)) wrong(refused.room + " exists already");
    require_limit(rooms.size(), config_.max_rooms, " rooms are in use");
  }
}

}  // namespace chat

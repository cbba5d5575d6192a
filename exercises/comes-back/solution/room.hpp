// Who is in a room of the chat. The server asks it where to send what somebody says.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace club {

using Connection = int;  // each gets a new number, also when the same person comes back

class Room {
 public:
  void join(Connection connection, const std::string& name);

  /// The server has noticed that this connection of theirs has ended. That can take a while.
  void closed(Connection connection, const std::string& name);

  /// Each of them is sent what somebody says.
  std::vector<Connection> listeners() const;

  /// The list that everybody sees, in alphabetical order.
  std::vector<std::string> people() const;

 private:
  // ANCHOR: exercise-comes-back-Room
  std::map<Connection, std::string> people_;
  // ANCHOR_END: exercise-comes-back-Room
};

}  // namespace club

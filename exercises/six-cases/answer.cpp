// "levels.hpp" is the reader's.
#include "answer.hpp"

#include <array>

#include "interface.hpp"
#include "levels.hpp"

void exercise::use_answer() {
  linked<club::Choose>() = [](const club::Choose& choose) {
    const std::array levels{club::likes, club::fees, club::own_album,
                            club::saved, club::gone, club::last_seat};
    return club::Choice{levels.at(static_cast<std::size_t>(choose.page))};
  };
}

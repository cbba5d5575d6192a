// The shipped core as a process that answers line by line (lib/child): it shows that the lines
// carry all that a core needs, and it is what a core in another language is compared with. With
// --schema it prints what a line may be.
#include <iostream>
#include <string>
#include <string_view>

#include "queue.hpp"
#include "system.hpp"
#include "system/cores.hpp"
#include "wire/json_schema.hpp"

namespace {

std::string schema() {
  wire::JsonSchemas schemas;
  const std::string to_core = schemas.of<child::CoreInput<queue::Protocol>>();
  const std::string from_core = schemas.of<queue::CoreAnswer>();
  return "{\"$schema\": \"https://json-schema.org/draft/2020-12/schema\",\n"
         "\"title\": \"The lines between a host and a core of the queue: to it, and from it\",\n"
         "\"anyOf\": [" +
         to_core + ", " + from_core + "],\n\"$defs\": {\n" + schemas.definitions() + "\n}}\n";
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 2 && std::string_view(argv[1]) == "--schema") {
    std::cout << schema();
    return 0;
  }
  sys::use_class<queue::Definition, queue::Queue>();
  return sys::answer_lines<queue::Definition>();
}

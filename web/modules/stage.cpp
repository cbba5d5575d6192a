// Compiled once per stage: registers the class LAB_CORE under the name LAB_STAGE.
#include LAB_CORE_HEADER
#include "stages.hpp"
#include "system.hpp"
#include "system/cores.hpp"

namespace {

[[maybe_unused]] const auto registration =
    web::stages().emplace(LAB_STAGE, sys::use_class<LAB_SYSTEM::Definition, LAB_SYSTEM::LAB_CORE>);

}  // namespace

#pragma once

namespace exercise {

/// Selects the C++ answer that is linked in. Defined in an answer.cpp, the only file of ours that
/// is compiled with the reader's code.
void use_answer();

}  // namespace exercise

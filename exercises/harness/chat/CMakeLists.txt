lab_harness(chat SOLUTION examples/03-chat/stages/3-history LINKS chat_any_sim chat_child chat_lines)

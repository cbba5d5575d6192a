// What the program brings along, so that it needs no file at run time: the page to talk in, page/*,
// and the descriptions of all that can be asked.
#pragma once

#include <string_view>

namespace chat {

std::string_view client_html();
std::string_view client_css();
std::string_view client_js();
std::string_view talk_js();
std::string_view connection_js();
std::string_view messages_js();
std::string_view sidebar_js();
std::string_view openapi_yaml();
std::string_view asyncapi_yaml();

}  // namespace chat

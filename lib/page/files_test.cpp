#include "page/files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>
#include <set>
#include <string>
#include <vector>

#include "page/parts.hpp"
#include "page/ports.hpp"

namespace page {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

/// The files that a script names behind `from` or `import`, and all that these name.
void follow_imports(const std::string& name, std::set<std::string>& seen) {
  if (!seen.insert(name).second) return;
  const net::HttpResponse script = part(name);
  ASSERT_EQ(script.status, 200U) << name;
  const std::string text(script.body.view());
  const std::regex import("(?:from|import) '\\./([^']+)';");
  for (std::sregex_iterator at(text.begin(), text.end(), import), end; at != end; ++at) {
    follow_imports((*at)[1], seen);
  }
}

TEST(PageParts, AreServedWithAllThatTheyImport) {
  std::set<std::string> seen;
  for (const char* first : {"picture.js", "events.js", "table.js", "dashboard.js", "chart.js"})
    follow_imports(first, seen);
  EXPECT_EQ(seen.size(), 17U);
  for (const std::string& name : seen) {
    EXPECT_EQ(part(name).content_type, "text/javascript; charset=utf-8") << name;
  }
  EXPECT_EQ(part("parts.css").content_type, "text/css; charset=utf-8");
  EXPECT_EQ(part("parts.css").body.view(), parts_css());
  EXPECT_THAT(std::string(part("inter.woff2").body.view()), StartsWith("wOF2"));
  EXPECT_EQ(part("samples.html").status, 404U);
}

TEST(PageFiles, LoadNothingFromElsewhereAndNoScriptButTheirOwn) {
  const net::HttpResponse page = file("page.html", "<!doctype html>");
  EXPECT_EQ(page.content_type, "text/html; charset=utf-8");
  EXPECT_THAT(std::string(page.header("Content-Security-Policy")),
              testing::AllOf(StartsWith("default-src 'none'"), Not(HasSubstr("unsafe")),
                             HasSubstr("frame-ancestors 'none'")));
  EXPECT_EQ(page.header("X-Content-Type-Options"), "nosniff");
  EXPECT_EQ(page.header("Cache-Control"), "no-cache");
}

TEST(PagePorts, OpenTheNodeAndItsDashboardToThosePortsOnly) {
  const auto policy = [] {
    return std::string(file("page.html", "").header("Content-Security-Policy"));
  };
  std::vector<std::string> origins;
  for (const char* wrong : {"0", "65536", "1,,2", "1,", "1; script-src *"}) {
    EXPECT_THAT(share_between(wrong, origins), HasSubstr("--dashboard-ports")) << wrong;
  }
  EXPECT_EQ(share_between("4401", origins), "");
  EXPECT_THAT(origins, testing::ElementsAre("http://127.0.0.1:4401", "http://localhost:4401"));
  EXPECT_THAT(policy(), testing::EndsWith("'self' http://127.0.0.1:4401 http://localhost:4401"));
  EXPECT_EQ(part("ports.json").body.view(), "[4401]");
  EXPECT_EQ(share_between("", origins), "");
  EXPECT_THAT(policy(), testing::EndsWith("connect-src 'self'"));
}

}  // namespace
}  // namespace page

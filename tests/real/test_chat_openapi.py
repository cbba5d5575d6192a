"""A server of the chat answers as its description says, whatever a client makes of that description."""

import unittest

from openapitest import OpenApiTest
from test_chat import ChatTest, Member


# A plain request becomes no WebSocket, though there is nothing wrong with it.
CONFIG = """\
[[operations]]
include-path = "/chat"
checks.positive_data_acceptance.expected-statuses = [426]
"""


class OpenApi(ChatTest, OpenApiTest):
    hooks = "chat_openapi_hooks"

    def test_every_answer_is_as_described(self):
        Member(self, [self.one], "Ann").say("hello")  # so that /state has a room
        (self.folder / "schemathesis.toml").write_text(CONFIG, encoding="utf-8")
        status, said = self.run_schemathesis(self.one)
        self.assertEqual(status, 0, said)
        self.assert_all_successes_were_seen(self.one, least=15, not_tried={"delete_room 204"})  # broker only


if __name__ == "__main__":
    unittest.main()

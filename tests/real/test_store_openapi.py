"""A node of the store answers as its description says, whatever a client makes of that description."""

import unittest

from openapitest import OpenApiTest
from realtest import free_port, wait_for
from test_store import NODE, Node


class OpenApi(OpenApiTest):
    hooks = "store_openapi_hooks"

    def test_every_answer_is_as_described(self):
        place = ("--port", free_port(), "--peer-port", free_port(), "--data-dir", self.folder / "data")
        node = Node(NODE, *place, "--request-timeout-ms", 500)
        self.addCleanup(node.clean_up)
        node.wait_until_it_listens()
        wait_for(lambda: node.cluster().get("leader"), "the node to lead")
        status, said = self.run_schemathesis(node)
        self.assertEqual(status, 0, said)
        self.assert_all_successes_were_seen(node, least=14)


if __name__ == "__main__":
    unittest.main()

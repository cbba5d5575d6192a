"""The store on the small host: its configuration, its routes, and the elections in its output."""

import base64
import re

from .api import BadRequest, Request, Response, Route, checked_key, json_response, problem, unknown_outcome
from .host import Host, MakeCore
from .log import Json
from .options import read_options

CONFIG = {
    "heartbeat_ms": 100,
    "silence_ms": 500,
    "steady_ms": 2000,
    "request_timeout_ms": 5000,
    "max_waiting": 10_000,
    "max_key_bytes": 512,
    "max_value_bytes": 2**20,
    "max_unsaved_bytes": str(64 * 2**20),
    "max_stored_bytes": str(256 * 2**20),
    "max_piece_keys": 1000,
    "max_piece_bytes": 2**20,
    "snapshot_bytes": 2**52,  # never reached, because this host has no snapshots
}
REFUSALS = {
    "no_leader": (503, "This node cannot reach a leader. Retry when a majority of the nodes is running."),
    "too_few_nodes": (503, "Too few replicas are reachable for this level. Retry, or read with level=one."),
    "too_old": (504, "Too few replicas responded in time with a version that is new enough. Retry the read."),
    "too_busy": (429, "Too many requests are pending. Retry shortly."),
    "too_large": (413, "The store would exceed its size limit. Deleting a key frees only its value."),
}


class StoreHost(Host):
    # What this node's last heartbeat said. The host never reads the core's fields.
    epoch = 0
    leader = 0  # 0: none

    def routes(self) -> list[Route]:
        return [
            ("GET", "/kv/{key}", self.access),
            ("PUT", "/kv/{key}", self.access),
            ("DELETE", "/kv/{key}", self.access),
            ("GET", "/cluster", self.cluster),
        ]

    async def access(self, request: Request, key: str) -> Response:
        parameters = request.parameters({"level": "quorum", "at-least": "0.0"})
        if parameters["level"] not in ("one", "quorum", "all"):
            raise BadRequest("level must be one, quorum or all.")
        version = re.fullmatch(r"(0|[1-9][0-9]{0,14})\.(0|[1-9][0-9]{0,14})", parameters["at-least"])
        if not version:
            raise BadRequest("at-least must be a version, such as 8.3.")
        if request.method != "GET":
            request.check_write_headers()
            if notice := self.log.waiting_notice():
                return problem(503, "bootstrapping", f"{notice} Nothing was changed.")
        command = {"type": request.method.lower(), "key": checked_key(key), "level": parameters["level"],
                   "at_least": {"epoch": version[1], "number": version[2]}}
        if request.method == "PUT":
            command["value"] = base64.b64encode(request.body).decode()
        result = await self.ask(command)
        response = response_to(result)
        if "version" in result:
            response.headers["ETag"] = '"{epoch}.{number}"'.format(**result["version"])
        if self.leader:
            response.headers["Store-Leader"] = str(self.leader)
        return response

    async def cluster(self, request: Request) -> Response:
        leader = {"leader": self.leader} if self.leader else {}
        return json_response(200, {"id": self.options.id, "epoch": self.epoch, **leader})

    def observe(self, sender: int, receiver: int, message: Json) -> None:
        if sender != self.options.id or message["type"] != "heartbeat":
            return
        epoch, leader = int(message["epoch"]), message["leader"]
        if (epoch, leader) != (self.epoch, self.leader):
            self.epoch, self.leader = epoch, leader
            print(f"epoch {epoch}: node {leader} is the leader" if leader else f"epoch {epoch}: no leader")


def response_to(result: Json) -> Response:
    match result["type"]:
        case "written":
            return Response(204)
        case "found":
            return Response(200, base64.b64decode(result["value"]))
        case "missing":
            return problem(404, "no_such_key", "There is no such key.")
        case "refused":
            status, detail = REFUSALS.get(result["reason"], (400, "The core rejected the request."))
            return problem(status, result["reason"], f"{detail} Nothing was changed.")
    return unknown_outcome()


def main(make_core: MakeCore) -> None:
    StoreHost(read_options("store", 4201), make_core, CONFIG).run()

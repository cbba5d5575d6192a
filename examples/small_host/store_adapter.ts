// The store on the small host: its configuration, its routes, and the elections in its output.
import type { Request, Response, Route } from "./api.ts";
import { BadRequest, checkedKey, checkWriteHeaders, jsonResponse, parameters, problem, unknownOutcome } from "./api.ts";
import { Host, type MakeCore } from "./host.ts";
import type { Json } from "./log.ts";
import { readOptions } from "./options.ts";

const CONFIG = {
  heartbeat_ms: 100,
  silence_ms: 500,
  steady_ms: 2000,
  request_timeout_ms: 5000,
  max_waiting: 10_000,
  max_key_bytes: 512,
  max_value_bytes: 2 ** 20,
  max_unsaved_bytes: String(64 * 2 ** 20),
  max_stored_bytes: String(256 * 2 ** 20),
  max_piece_keys: 1000,
  max_piece_bytes: 2 ** 20,
  snapshot_bytes: 2 ** 52, // never reached, because this host has no snapshots
};
const REFUSALS: Record<string, [number, string]> = {
  no_leader: [503, "This node cannot reach a leader. Retry when a majority of the nodes is running."],
  too_few_nodes: [503, "Too few replicas are reachable for this level. Retry, or read with level=one."],
  too_old: [504, "Too few replicas responded in time with a version that is new enough. Retry the read."],
  too_busy: [429, "Too many requests are pending. Retry shortly."],
  too_large: [413, "The store would exceed its size limit. Deleting a key frees only its value."],
};

class StoreHost extends Host {
  // What this node's last heartbeat said. The host never reads the core's fields.
  epoch = 0;
  leader?: number;

  routes(): Route[] {
    return [
      ["GET", "/kv/{key}", (request, key) => this.access(request, key)],
      ["PUT", "/kv/{key}", (request, key) => this.access(request, key)],
      ["DELETE", "/kv/{key}", (request, key) => this.access(request, key)],
      ["GET", "/cluster", () => jsonResponse(200, { id: this.options.id, epoch: this.epoch, leader: this.leader })],
    ];
  }

  async access(request: Request, key: string): Promise<Response> {
    const { level, "at-least": atLeast } = parameters(request, { level: "quorum", "at-least": "0.0" });
    if (!["one", "quorum", "all"].includes(level)) throw new BadRequest("level must be one, quorum or all.");
    const version = /^(0|[1-9]\d{0,14})\.(0|[1-9]\d{0,14})$/.exec(atLeast);
    if (!version) throw new BadRequest("at-least must be a version, such as 8.3.");
    const type = request.method.toLowerCase();
    if (type !== "get") {
      checkWriteHeaders(request);
      const notice = this.log.waitingNotice();
      if (notice) return problem(503, "bootstrapping", `${notice} Nothing was changed.`);
    }
    const command: Json = { type, key: checkedKey(key), level, at_least: { epoch: version[1], number: version[2] } };
    if (type === "put") command.value = request.body.toString("base64");
    const result = await this.ask(request, command);
    const response = responseTo(result);
    if (result.version) response.headers.ETag = `"${result.version.epoch}.${result.version.number}"`;
    if (this.leader) response.headers["Store-Leader"] = String(this.leader);
    return response;
  }

  observe(sender: number, _receiver: number, message: Json): void {
    if (sender !== this.options.id || message.type !== "heartbeat") return;
    const [epoch, leader] = [Number(message.epoch), message.leader || undefined];
    if (epoch === this.epoch && leader === this.leader) return;
    [this.epoch, this.leader] = [epoch, leader];
    console.log(leader ? `epoch ${epoch}: node ${leader} is the leader` : `epoch ${epoch}: no leader`);
  }
}

function responseTo(result: Json): Response {
  if (result.type === "written") return { status: 204, headers: {} };
  if (result.type === "found") return { status: 200, body: Buffer.from(result.value, "base64"), headers: {} };
  if (result.type === "missing") return problem(404, "no_such_key", "There is no such key.");
  if (result.type !== "refused") return unknownOutcome();
  const [status, detail] = REFUSALS[result.reason] ?? [400, "The core rejected the request."];
  return problem(status, result.reason, `${detail} Nothing was changed.`);
}

export function main(makeCore: MakeCore): Promise<void> {
  return new StoreHost(readOptions("store", 4201), makeCore, CONFIG).run();
}

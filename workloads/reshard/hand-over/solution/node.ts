// A server stores the albums of its shards, and forwards requests for the others.
import { type Caller, type ErrorReply, Node, run, UNKNOWN } from "./node_support.ts";

const FIRST_OWNERS = ["n1", "n2", "n3"]; // of shards 0, 1 and 2

type Request = { type: "add"; shard: number; photo: number } | { type: "read"; shard: number };
type Reply = { type: "add_ok"; count: number } | { type: "read_ok"; photos: number[] } | ErrorReply;
type ShardMap = { type: "shard_map"; version: number; owners: string[] }; // from the controller

type Answered = Record<string, { id: number; count: number }>; // each client's latest add, and its result
// ANCHOR: exercise-hand-over-Album
// The table is part of the album, so it is saved and sent with the photos.
type Album = { photos: number[]; answered: Answered };
const emptyAlbum = (): Album => ({ photos: [], answered: {} });
// ANCHOR_END: exercise-hand-over-Album

// The messages between the servers are yours to change.
type Forward = { type: "forward"; caller: Caller; request: Request };
type Result = { type: "result"; caller: Caller; reply: Reply };
type Transfer = { type: "transfer"; shard: number; epoch: number; to: string; album: Album };
type Installed = { type: "installed"; shard: number; epoch: number };
type Message = ShardMap | Forward | Result | Transfer | Installed;

// ANCHOR: Server
class Server extends Node<Request, Message, Reply> {
  map: ShardMap = { type: "shard_map", version: 0, owners: FIRST_OWNERS };
  // The shards that this server serves.
  albums = this.load<Record<number, Album>>("albums", { [FIRST_OWNERS.indexOf(this.id)]: emptyAlbum() });
  // ANCHOR: exercise-hand-over-Server
  // ANCHOR_END: exercise-hand-over-Server
  // Since step 1: the frozen shards, and the latest epoch in which each shard was here.
  outgoing = this.load<Record<number, Transfer>>("outgoing", {});
  epochs = this.load<number[]>("epochs", [0, 0, 0]);

  // Since step 1: continue where the last incarnation stopped.
  onStart(): void {
    this.sendOutgoing();
  }

  saveState(): void {
    this.save("albums", this.albums);
    // ANCHOR: exercise-hand-over-saveState
    // ANCHOR_END: exercise-hand-over-saveState
    // Since step 1: one handler's saves are one transaction.
    this.save("outgoing", this.outgoing);
    this.save("epochs", this.epochs);
  }

  onRequest(caller: Caller, request: Request): void {
    if (request.shard in this.albums) {
      this.reply(caller, this.execute(caller, request));
    } else {
      this.send(this.map.owners[request.shard], { type: "forward", caller, request });
    }
  }

  execute(caller: Caller, request: Request): Reply {
    const album = this.albums[request.shard];
    if (request.type === "read") return { type: "read_ok", photos: album.photos };
    // ANCHOR: exercise-hand-over-execute
    const answered = album.answered;
    // ANCHOR_END: exercise-hand-over-execute
    const latest = answered[caller.client];
    // The result of an older request is no longer known.
    if (latest && caller.id < latest.id) return { type: "error", code: UNKNOWN };
    if (latest && caller.id === latest.id) return { type: "add_ok", count: latest.count };
    album.photos.push(request.photo);
    answered[caller.client] = { id: caller.id, count: album.photos.length };
    this.saveState();
    return { type: "add_ok", count: album.photos.length };
  }

  onMessage(sender: string, message: Message): void {
    if (message.type === "forward") this.onForward(sender, message);
    else if (message.type === "result") this.reply(message.caller, message.reply);
    else if (message.type === "shard_map") this.onMap(message);
    else if (message.type === "transfer") this.onTransfer(sender, message);
    else if (message.type === "installed") this.onInstalled(message);
  }

  onForward(sender: string, { caller, request }: Forward): void {
    if (!(request.shard in this.albums)) return; // the client times out, and retries
    this.send(sender, { type: "result", caller, reply: this.execute(caller, request) });
  }

  onMap(map: ShardMap): void {
    if (map.version < this.map.version) return;
    this.map = map;
    // Step 1: hand over the shards that belong elsewhere.
    for (const [shard, owner] of this.map.owners.entries()) {
      if (shard in this.albums && owner !== this.id) this.handOver(shard, owner);
    }
  }

  // Since step 1: freeze the shard. The transfer leaves only once that is durable.
  handOver(shard: number, owner: string): void {
    const epoch = this.epochs[shard] + 1;
    this.outgoing[shard] = { type: "transfer", shard, epoch, to: owner, album: this.albums[shard] };
    delete this.albums[shard];
    this.saveState();
    this.sendOutgoing();
  }

  // Since step 1: repeat each transfer until it is acknowledged.
  sendOutgoing(): void {
    for (const transfer of Object.values(this.outgoing)) {
      this.send(transfer.to, transfer);
      this.setTimer("resend", 500);
    }
  }

  // Since step 1: there is only one timer.
  onTimer(): void {
    this.sendOutgoing();
  }

  onTransfer(sender: string, { shard, epoch, album }: Transfer): void {
    // Step 1: take the shard over.
    if (epoch > this.epochs[shard]) {
      this.epochs[shard] = epoch;
      this.albums[shard] = album;
      this.saveState();
    }
    // Acknowledge a duplicate too, because the first acknowledgment may have been lost.
    this.send(sender, { type: "installed", shard, epoch });
  }

  onInstalled({ shard, epoch }: Installed): void {
    // Step 1: finish that hand-over.
    if (this.outgoing[shard]?.epoch !== epoch) return;
    delete this.outgoing[shard];
    this.saveState();
  }
}
// ANCHOR_END: Server

run({ server: Server });

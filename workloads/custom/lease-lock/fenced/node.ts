// Two editors add photos to one album. A lease from the lock server says whose turn it is.
import { type Caller, Node, type Operation, Problem, run, UNAVAILABLE } from "./node_support.ts";

const [LOCK, STORAGE] = ["n1", "n4"];
const [LEASE_MS, RENDER_MS, MARGIN_MS] = [400, 200, 100];

type Add = { type: "add"; photo: number }; // a client's request to an editor
type Show = { type: "show" }; // a client's request to the storage
type Reply = { type: "added" } | { type: "shown"; album: number[] };

// Every message between nodes names the photo that it is about, so that an editor can ignore late ones.
type Message =
  | { type: "acquire"; photo: number }
  // ANCHOR: exercise-lease-lock-Message
  | { type: "granted"; photo: number; token: number }
  | { type: "denied"; photo: number }
  | { type: "read"; photo: number; token: number }
  | { type: "contents"; photo: number; album: number[] }
  | { type: "write"; photo: number; album: number[]; token: number }
  // ANCHOR_END: exercise-lease-lock-Message
  | { type: "written"; photo: number };

class Lock extends Node<never, Message> {
  #expires = this.now() + LEASE_MS; // a lease from before a crash may still be running
  holder = "";
  // ANCHOR: exercise-lease-lock-Lock
  token = this.load("token", 0);
  // ANCHOR_END: exercise-lease-lock-Lock

  onMessage(sender: string, { photo }: Message): void {
    if (this.now() < this.#expires) {
      this.send(sender, { type: "denied", photo });
      return;
    }
    this.#expires = this.now() + LEASE_MS;
    this.holder = sender;
    // ANCHOR: exercise-lease-lock-onMessage
    this.token += 1;
    this.save("token", this.token);
    this.send(sender, { type: "granted", photo, token: this.token });
    // ANCHOR_END: exercise-lease-lock-onMessage
  }
}

class Editor extends Node<Add, Message, Reply> {
  photo = 0;
  #caller: Caller = { client: "", id: 0 };
  #expires = 0;
  #album: number[] = [];
  // ANCHOR: exercise-lease-lock-Editor
  #token = 0;
  // ANCHOR_END: exercise-lease-lock-Editor

  onRequest(caller: Caller, { photo }: Add): void {
    [this.#caller, this.photo] = [caller, photo];
    // ANCHOR: exercise-lease-lock-onRequest
    this.#token = 0;
    // ANCHOR_END: exercise-lease-lock-onRequest
    this.#expires = this.now() + LEASE_MS; // the lock server starts counting later
    this.cancelTimer("render");
    this.send(LOCK, { type: "acquire", photo });
  }

  onMessage(_sender: string, message: Message): void {
    const { photo } = this;
    if (message.photo !== photo) return;
    if (message.type === "granted") {
      // ANCHOR: exercise-lease-lock-onMessage_2
      if (this.#token !== 0) return; // a second token would not cover the first read
      this.#token = message.token;
      this.send(STORAGE, { type: "read", photo, token: this.#token });
      // ANCHOR_END: exercise-lease-lock-onMessage_2
    } else if (message.type === "denied") {
      this.reply(this.#caller, { type: "error", code: UNAVAILABLE });
    } else if (message.type === "contents") {
      this.#album = [...message.album, photo];
      this.setTimer("render", RENDER_MS);
    } else if (message.type === "written") {
      this.reply(this.#caller, { type: "added" });
    }
  }

  onTimer(): void {
    if (this.now() + MARGIN_MS < this.#expires) {
      // ANCHOR: exercise-lease-lock-onTimer
      this.send(STORAGE, { type: "write", photo: this.photo, album: this.#album, token: this.#token });
      // ANCHOR_END: exercise-lease-lock-onTimer
    }
  }
}

// ANCHOR: Storage
class Storage extends Node<Show, Message, Reply> {
  album = this.load<number[]>("album", []);
  // ANCHOR: exercise-lease-lock-Storage
  fence = this.load("fence", 0);
  // ANCHOR_END: exercise-lease-lock-Storage

  onRequest(caller: Caller): void {
    this.reply(caller, { type: "shown", album: this.album });
  }

  onMessage(sender: string, message: Message): void {
    if (message.type !== "read" && message.type !== "write") return;
    // ANCHOR: exercise-lease-lock-onMessage_3
    if (message.token < this.fence) return;
    this.fence = message.token;
    this.save("fence", this.fence);
    // ANCHOR_END: exercise-lease-lock-onMessage_3
    if (message.type === "read") {
      this.send(sender, { type: "contents", photo: message.photo, album: this.album });
      return;
    }
    this.album = message.album;
    this.save("album", this.album);
    this.send(sender, { type: "written", photo: message.photo });
  }
}
// ANCHOR_END: Storage

// ANCHOR: problem
class NoPhotoLost extends Problem<Add | Show, Reply> {
  roles = ["lock_server", "editor", "editor", "storage"];
  faults = "pause";

  generate(role: string, number: number): Add | undefined {
    return role === "editor" ? { type: "add", photo: number } : undefined;
  }

  finalRequest(role: string): Show | undefined {
    return role === "storage" ? { type: "show" } : undefined;
  }

  check(history: Operation<Add | Show, Reply>[]): string | undefined {
    const shown = history.at(-1)?.reply;
    const album = shown?.type === "shown" ? shown.album : [];
    for (const { request, reply } of history) {
      if (request.type !== "add" || reply?.type !== "added" || album.includes(request.photo)) continue;
      return `photo ${request.photo} was added, but is not in the album`;
    }
    return undefined;
  }
}
// ANCHOR_END: problem

run({ lock_server: Lock, editor: Editor, storage: Storage }, NoPhotoLost);

// A replica of the album. It fetches the log's entries one by one, and makes a thumbnail of each photo.
import { type Entry, type Fetch, LOG, type Show, type Shown } from "./given.ts";
import { type Caller, Node, run } from "./node_support.ts";

const POLL_MS = 200;
const THUMBNAIL_MS = 60;
const FLUSH_MS = 250; // a write for each photo would keep the disk too busy

class Replica extends Node<Show, Fetch | Entry, Shown> {
  index = this.load("index", 0);
  photos = this.load<number[]>("photos", []);
  rendering: Entry | null = null;

  onStart(): void {
    this.setTimer("flush", FLUSH_MS);
    this.fetch();
  }

  onRequest(caller: Caller): void {
    this.reply(caller, { type: "shown", photos: this.photos });
  }

  onMessage(_sender: string, entry: Entry): void {
    if (this.rendering || entry.index !== this.index + 1) return; // a duplicate
    // ANCHOR: exercise-missing-photo-onMessage
    // ANCHOR_END: exercise-missing-photo-onMessage
    this.rendering = entry;
    this.cancelTimer("poll");
    this.setTimer("thumbnail", THUMBNAIL_MS);
  }

  onTimer(name: string): void {
    if (name === "poll") this.fetch();
    if (name === "thumbnail" && this.rendering) this.publish(this.rendering);
    if (name === "flush") this.flush();
  }

  fetch(): void {
    this.send(LOG, { type: "fetch", index: this.index + 1 });
    this.setTimer("poll", POLL_MS);
  }

  // ANCHOR: publish
  publish(entry: Entry): void {
    // ANCHOR: exercise-missing-photo-publish
    this.index = entry.index;
    // ANCHOR_END: exercise-missing-photo-publish
    this.photos.push(entry.photo);
    this.rendering = null;
    this.fetch();
  }
  // ANCHOR_END: publish

  flush(): void {
    this.save("index", this.index);
    this.save("photos", this.photos);
    this.setTimer("flush", FLUSH_MS);
  }
}

run({ replica: Replica });

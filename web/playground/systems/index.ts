import { chat } from "./chat.ts";
import { consensus } from "./consensus.ts";
import { queue } from "./queue.ts";
import { store } from "./store.ts";
import type { System } from "./system.ts";

export const SYSTEMS: Record<string, System> = { queue, store, chat, consensus };

import { JOIN, speak } from "../systems/chat.ts";
import type { Scenario } from "./scenario.ts";

const LINKS = "client_min=90ms client_max=110ms peer_min=90ms peer_max=110ms";

const options = (servers: number): string =>
  `options{servers=${servers} clients=3 rooms=1 report_ms=500 silence_ms=3000 ask_again_ms=1000}`;

const ROOM = {
  system: "chat",
  seed: 1,
  options: options(1),
  conditions: LINKS,
  clients: ["Ann", "Bob", "Pat"],
  lines: [1, 2, 3].map((client) => `300ms client ${client}: ${JOIN}`).join("\n"),
  durationMs: 5000,
  ending: "end",
  startMs: 1500,
  selected: "c1",
};

export const chat: Record<string, Scenario> = {
  chat: {
    ...ROOM,
    stage: "full",
    title: "Your chat",
    lines: `${ROOM.lines}\n900ms client 3: ${speak("Walk on Sunday")}`,
    durationMs: 15_000,
  },

  "missed-message": {
    ...ROOM,
    stage: "1-broadcast",
    title: "Make Ann miss a message",
    lines: `${ROOM.lines}
      900ms client 3: ${speak("Walk on Sunday")}
      1450ms client 3: ${speak("Meet at the pier")}
      2800ms client 2: ${speak("I'll be there")}`,
    challenge: {
      task: "Pat is about to say where the club meets. Ann's client reconnects by itself, but make her miss it anyway.",
      goal: { promise: "nothing-missed" },
      hint: "Disconnect Ann before Pat's message reaches her, and play on.",
      solution: "1501ms cut{client=1}",
      lesson: "This server only broadcasts. It keeps no history, so it has nothing to send to a user who returns.",
      fix: {
        stage: "2-rooms-and-order",
        lesson: "The server stores the messages, and Ann rejoins with the last number she has.",
      },
    },
  },

  "join-gap": {
    ...ROOM,
    stage: "2-rooms-and-order",
    title: "Slip between the history and the live stream",
    conditions: `${LINKS} sync_min=300ms sync_max=300ms`,
    lines: `
      1500ms client 1: ${JOIN}
      1500ms client 3: ${JOIN}
      2500ms client 3: ${speak("Meet at the pier")}
      4500ms client 1: ${speak("I'll be there")}`,
    durationMs: 6500,
    startMs: 2300,
    selected: "c2",
    challenge: {
      task: "Pat is about to post, and the server's disk is slow. Have Bob join at a moment when he will never get that message.",
      goal: { promise: "nothing-missed" },
      hint: "Have Bob join after Pat's message has reached the server, but before the server has broadcast it.",
      solution: `2650ms client 2: ${JOIN}`,
      lesson: "The message was not in the history yet, and its list of recipients was made before Bob joined.",
      fix: {
        stage: "3-history",
        lesson: "Each connection has an offset into the log, and one loop sends both old and new messages.",
      },
    },
  },

  "two-orders": {
    ...ROOM,
    stage: "3-history",
    title: "Make Ann and Bob disagree",
    options: options(2),
    challenge: {
      task: "The club has added a second server. Without any fault, give two users different messages with the same number.",
      goal: { promise: "same-for-all" },
      hint: "Ann and Bob are on different servers. Have each of them send a message.",
      solution: `1501ms client 1: ${speak("My seat!")}\n1502ms client 2: ${speak("No, mine!")}`,
      lesson: "Each server numbers the messages by itself, so the room has no single order.",
      fix: {
        stage: "full",
        lesson: "One broker numbers the messages for all servers, so everyone sees the same order.",
      },
    },
  },
};

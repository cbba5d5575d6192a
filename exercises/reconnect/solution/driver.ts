// Passes the checker's calls to client.ts. You do not need to change this file.
import { serve } from "./calls.ts";
import { Client } from "./client.ts";
import { WebSocket } from "./web_socket.ts";

serve({
  replay({ events, permille }: { events: WebSocket["calls"]; permille: number }) {
    const socket = new WebSocket(permille);
    const client = new Client(socket);
    for (const { name, number, id, text } of events) {
      socket.calls = [];
      if (name === "open") client.onOpen();
      if (name === "joined") client.onJoined();
      if (name === "message") client.onMessage(number);
      if (name === "post") client.post(id, text);
      if (name === "said") client.onSaid(id);
      if (name === "close") client.onClose();
    }
    return { calls: socket.calls };
  },
});

// Passes the checker's calls to room.ts. You do not need to change this file.
import { serve } from "./calls.ts";
import { Room } from "./room.ts";

serve({
  replay({ events }: { events: { action: "join" | "closed"; connection: number; name: string }[] }) {
    const room = new Room();
    let presence = {};
    for (const { action, connection, name } of events) {
      room[action](connection, name);
      presence = { listeners: [...room.listeners()], people: [...room.people()] };
    }
    return presence;
  },
});

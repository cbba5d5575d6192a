// Passes the checker's calls to user_list.ts. You do not need to change this file.
import { serve } from "./calls.ts";
import { UserList } from "./user_list.ts";

serve({
  replay({ events }: { events: { now_ms: number; server?: string; people: string[] }[] }) {
    const users = new UserList();
    let people: string[] = [];
    for (const event of events) {
      if (event.server) users.onHeartbeat(event.server, event.people, event.now_ms);
      else people = [...users.online(event.now_ms)];
    }
    return { people };
  },
});

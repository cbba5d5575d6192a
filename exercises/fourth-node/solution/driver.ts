// Passes the checker's calls to partition.ts. You do not need to change this file.
import { serve } from "./calls.ts";
import { byRendezvous } from "./partition.ts";

serve({
  place({ keys, nodes }: { keys: string[]; nodes: string[] }) {
    return { indexes: keys.map((key) => byRendezvous(key, [...nodes])) };
  },
});

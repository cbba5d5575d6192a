// Passes the checker's calls to ballots.ts. You do not need to change this file.
import { settled } from "./ballots.ts";
import { serve } from "./calls.ts";

serve({
  count({ votes, nodes }: { votes: { node: number; value: string }[]; nodes: number }) {
    return { value: settled(new Map(votes.map(({ node, value }) => [node, value])), nodes) ?? undefined };
  },
});

// Raft, stage 2: log replication, in memory. It is ../../node.ts without a disk.
import { Node as DurableNode } from "../../node.ts";
import * as raft from "../../raft_support.ts";

export class Node extends DurableNode {
  override saveTermAndVote(): void {
    // Saves nothing, so a restarted node can vote twice in one term.
  }

  override saveLog(): void {
    // Saves nothing, so a restarted node loses entries that it has acknowledged.
  }
}

if (import.meta.main ?? true) raft.serve(Node);

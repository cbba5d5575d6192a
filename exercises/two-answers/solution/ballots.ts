// The club's nodes vote on a setting, once. Each node counts the votes that reach it.

// ANCHOR: settled
// The value that a cluster of `nodes` nodes has decided, if these votes show it.
export function settled(votes: Map<number, string>, nodes: number): string | undefined {
  // ANCHOR: exercise-two-answers-settled
  const counts = new Map<string, number>();
  for (const value of votes.values()) {
    const count = (counts.get(value) ?? 0) + 1;
    if (count > nodes / 2) return value;
    counts.set(value, count);
  }
  return undefined;
  // ANCHOR_END: exercise-two-answers-settled
}
// ANCHOR_END: settled

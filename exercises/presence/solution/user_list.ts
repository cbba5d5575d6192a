// The broker's list of who is online in one room.

export const TIMEOUT_MS = 5000;

// ANCHOR: UserList
export class UserList {
  // ANCHOR: exercise-presence-UserList
  private latest = new Map<string, { people: string[]; atMs: number }>(); // by server
  // ANCHOR_END: exercise-presence-UserList

  // `people` is everybody whom this server has in the room now.
  onHeartbeat(server: string, people: string[], nowMs: number): void {
    // ANCHOR: exercise-presence-onHeartbeat
    this.latest.set(server, { people, atMs: nowMs });
    // ANCHOR_END: exercise-presence-onHeartbeat
  }

  // In alphabetical order, without duplicates.
  online(nowMs: number): string[] {
    // ANCHOR: exercise-presence-online
    const live = [...this.latest.values()].filter(({ atMs }) => nowMs - atMs < TIMEOUT_MS);
    return [...new Set(live.flatMap(({ people }) => people))].sort();
    // ANCHOR_END: exercise-presence-online
  }
}
// ANCHOR_END: UserList

// The broker's list of who is online in one room.

export const TIMEOUT_MS = 5000;

export class UserList {
  private latest = new Map<string, { people: string[]; atMs: number }>(); // by server

  // `people` is everybody whom this server has in the room now.
  onHeartbeat(server: string, people: string[], nowMs: number): void {
    this.latest.set(server, { people, atMs: nowMs });
  }

  // In alphabetical order, without duplicates.
  online(nowMs: number): string[] {
    const live = [...this.latest.values()].filter(({ atMs }) => nowMs - atMs < TIMEOUT_MS);
    return [...new Set(live.flatMap(({ people }) => people))].sort();
  }
}

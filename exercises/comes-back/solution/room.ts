// Who is in a chat room. Each connection gets a new number, even when the same person reconnects.

// ANCHOR: Room
export class Room {
  // ANCHOR: exercise-comes-back-Room
  private members = new Map<number, string>();

  join(connection: number, name: string): void {
    this.members.set(connection, name);
  }

  // The server may notice this long after the connection was lost.
  closed(connection: number, _name: string): void {
    this.members.delete(connection);
  }
  // ANCHOR_END: exercise-comes-back-Room

  // The connections that receive each message.
  listeners(): number[] {
    // ANCHOR: exercise-comes-back-listeners
    return [...this.members.keys()];
    // ANCHOR_END: exercise-comes-back-listeners
  }

  // The user list, in alphabetical order.
  people(): string[] {
    // ANCHOR: exercise-comes-back-people
    return [...new Set(this.members.values())].sort();
    // ANCHOR_END: exercise-comes-back-people
  }
}
// ANCHOR_END: Room

// Who is in a chat room. Each connection gets a new number, even when the same person reconnects.

export class Room {
  private members = new Map<number, string>();

  join(connection: number, name: string): void {
    this.members.set(connection, name);
  }

  // The server may notice this long after the connection was lost.
  closed(connection: number, _name: string): void {
    this.members.delete(connection);
  }

  // The connections that receive each message.
  listeners(): number[] {
    return [...this.members.keys()];
  }

  // The user list, in alphabetical order.
  people(): string[] {
    return [...new Set(this.members.values())].sort();
  }
}

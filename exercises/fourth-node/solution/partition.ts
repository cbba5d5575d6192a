// Which node stores a key. Every client computes the same result from the key and the nodes alone.

// A 32-bit number that looks random, but is always the same for the same text.
export function hashOf(text: string): number {
  let hash = text.length;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), 0x85ebca6b);
    hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
    hash ^= hash >>> 16;
  }
  return hash >>> 0;
}

// ANCHOR: byHash
export function byHash(key: string, nodes: number): number {
  return hashOf(key) % nodes;
}
// ANCHOR_END: byHash

// ANCHOR: byRendezvous
// The index of the node that stores the key.
export function byRendezvous(key: string, nodes: string[]): number {
  // ANCHOR: exercise-fourth-node-byRendezvous
  const bids = nodes.map((node) => hashOf(`${node}/${key}`));
  return bids.indexOf(Math.max(...bids));
  // ANCHOR_END: exercise-fourth-node-byRendezvous
}
// ANCHOR_END: byRendezvous

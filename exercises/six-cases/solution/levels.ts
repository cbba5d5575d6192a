// Six pages of the club's site, and the consistency level that each uses:
//
//   one       any one node
//   own       any one node, but nothing older than this browser has seen (at-least)
//   quorum    a majority
//   all       every node
//   not_here  this store cannot meet the requirement
type How = "one" | "own" | "quorum" | "all" | "not_here";

// ANCHOR: levels
export const LEVELS: Record<string, How> = {
  likes: "one", // reads how many people like a photo
  // ANCHOR: exercise-six-cases-declarations
  fees: "quorum", // reads who has paid the fee
  own_album: "own", // reads the album that Ann has just renamed
  saved: "quorum", // writes a photo, and says "saved"
  gone: "all", // deletes a photo, and says that it is gone
  last_seat: "not_here", // reads "1 left", and writes "0 left"
  // ANCHOR_END: exercise-six-cases-declarations
};
// ANCHOR_END: levels

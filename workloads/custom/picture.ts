// The lock server, the two editors and the album of "Design your own protocol".
import { missing, namePhotos, photo, tags, value } from "../../web/playground/systems/drawings.ts";
import { pictureOf, type Role } from "../../web/playground/systems/generic.ts";

const withToken = (label: string, token?: number): string => (token ? `${label}, token ${token}` : label);

const lock: Role = {
  draw: ({ holder, token }, { name }) => [
    value("latest lease", holder === "" ? "none yet" : withToken(name(holder), token)),
  ],
  changed: () => "",
};

const storage: Role = {
  draw({ album, fence }, { operations, messages, name }) {
    const added = operations.filter(({ reply }) => reply?.type === "added");
    const lost = added.filter(({ request }) => !album.includes(request.photo));
    const gaps = lost.map(({ client, request }) =>
      missing(photo(request.photo), `lost, though ${name(client)} added it`),
    );
    const write = messages.findLast(({ body }) => body.type === "write" && String(body.album) === String(album));
    const writer = write ? name(write.from) : "nobody yet";
    return [
      tags("album", [...album.map(photo), ...gaps]),
      value("written by", writer),
      ...(fence === undefined ? [] : [value("highest token", fence)]),
    ];
  },
  changed: ({ album }, before) =>
    String(album) === String(before.album) ? "" : `now has an album of ${album.map(photo).join(" and ")}`,
};

export const picture = pictureOf({
  names: ["Lock server", "Pat's editor", "Ann's editor", "Storage"],
  links: [
    [1, 2],
    [1, 3],
    [2, 4],
    [3, 4],
  ],
  roles: {
    lock,
    lock_server: lock,
    editor: { draw: () => [], badge: (view) => (view.photo ? [photo(view.photo)] : undefined) },
    storage,
  },
  types: {
    add: (request) => [`add ${photo(request.photo)}`, `{from} asks to add ${photo(request.photo)} to the album`],
    acquire: () => ["lease?", "{from} asks for the lease"],
    granted: ({ token }) => [withToken("lease", token), "{to} is granted the lease for 400 ms", "good"],
    denied: () => ["denied", "{to} is denied the lease, because the last one has not run out", "warning"],
    read: ({ token }) => [withToken("read", token), "{from} asks for the album"],
    contents: ({ album }) => [
      "album",
      `{from} sends the album, which has ${album.map(photo).join(" and ") || "no photo"}`,
    ],
    write: ({ album, token }) => [
      withToken("write", token),
      `{from} writes the whole album back, with ${album.map(photo).join(" and ")}`,
    ],
    written: () => ["written", "", "good"],
    added: (_, request) => [
      `added ${photo(request.photo)}`,
      `{to} is told that ${photo(request.photo)} was added`,
      "good",
    ],
    shown: ({ album }) => ["album", `{to} sees ${album.map(photo).join(" and ") || "no photo"}`],
    error: () => ["not added", "{to} is told to try again later", "bad"],
  },
  fits: () => true,
  requests: (_, serial) => ({ "Add a photo": { type: "add", photo: serial + 1 } }),
  reword: namePhotos,
});

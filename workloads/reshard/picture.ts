// Where one shard is, and what is in it. The playgrounds use only shard 0.
import { type Item, marked, missing, namePhotos, photo, tags, value } from "../../web/playground/systems/drawings.ts";
import { type Lesson, pictureOf } from "../../web/playground/systems/generic.ts";
import type { Operation, View, World } from "../../web/playground/systems/world.ts";

const ADMIN = 4;
const server = (node: string): string => `Server ${node.slice(1)}`;
const addsOf = ({ operations }: World): Operation[] => operations.filter(({ request }) => request.type === "add");

/** The acknowledged photos that no server has. */
function lost(shard: number, world: World): string[] {
  const albums = Object.values(world.views).flatMap((view) => [view.albums?.[shard], view.outgoing?.[shard]?.album]);
  const stored = new Set(albums.flatMap((album) => album?.photos ?? []));
  return addsOf(world)
    .filter(({ request, reply }) => reply?.type === "add_ok" && !stored.has(request.photo))
    .map(({ request }) => photo(request.photo));
}

function itemsOf(photos: number[], world: World): Item[] {
  return photos.map((one, index) => {
    const copies = photos.slice(0, index + 1).filter((other) => other === one).length;
    const added = addsOf(world).filter(({ request }) => request.photo === one).length;
    return copies > added ? marked(photo(one), "added again") : photo(one);
  });
}

function drawServer({ albums, outgoing, answered }: View, shard: number, world: World) {
  const table: Record<string, { id: number }> = answered ?? albums[shard]?.answered ?? {};
  const entries = Object.entries(table).map(([client, { id }]) => `${world.name(client)}'s request ${id}`);
  const gaps = lost(shard, world).map((name) => missing(name, "acknowledged, but missing"));
  return [
    tags("album", albums[shard] ? [...itemsOf(albums[shard].photos, world), ...gaps] : []),
    ...(outgoing[shard] ? [tags("copy to send", outgoing[shard].album.photos.map(photo))] : []),
    ...(entries.length > 0 ? [tags("answered", entries)] : []),
  ];
}

const lessonOf = (shard: number): Lesson => ({
  roles: {
    server: {
      draw: (view, world) => drawServer(view, shard, world),
      badge: ({ albums }) => (albums[shard] ? ["serves the album", "good"] : undefined),
    },
    controller: { draw: ({ owners }) => [value("owner", server(owners[shard]))] },
  },
  types: {
    add: (request) => [`add ${photo(request.photo)}`, `{from} adds ${photo(request.photo)}`],
    add_ok: (_, request) => ["added", `{to} is told that ${photo(request.photo)} is in the album`, "good"],
    move: ({ to }) => [`move to ${server(to)}`, `{from} asks for the album to move to ${server(to)}`],
    move_ok: () => ["map changed", "The controller has saved the map"],
    shard_map: () => ["map", "", "quiet"],
    forward: ({ request }) => [`add ${photo(request.photo)}`, "{from} forwards the request to {to}"],
    result: () => ["result", "{from} sends the result to {to}"],
    transfer: () => ["album", "{from} sends the album to {to}"],
    installed: () => ["ack", "{from} acknowledges the album", "good"],
  },
  routine: "shard map",
  fits: ({ request }) => request.type === "read" || request.shard === shard,
  about: (finding) => lessonOf(Number(finding.match(/\bshard[= ](\d+)/)?.[1] ?? shard)),
  requests(client, serial) {
    if (client !== ADMIN) return { "Add a photo": { type: "add", shard, photo: serial + 1 } };
    return Object.fromEntries(
      ["n1", "n2", "n3"].map((to) => [`Move to ${server(to)}`, { type: "move", shard, to }]),
    );
  },
  reword: namePhotos,
});

export const picture = pictureOf(lessonOf(0));

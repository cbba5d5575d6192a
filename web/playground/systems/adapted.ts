// A lesson's picture for the reader's own nodes, whose state and messages may differ from the lesson's.
import { drawView } from "./defaults.ts";
import { withoutAliases } from "./drawings.ts";
import { type Lesson, pictureOf, type Role } from "./generic.ts";
import type { System } from "./system.ts";
import type { View } from "./world.ts";

const isSound = (result: unknown): boolean => !/undefined|NaN|\[object /.test(JSON.stringify(result) ?? "");

/** Returns nothing where the lesson's function cannot make sense of its arguments, and so the default applies. */
function guarded<Args extends unknown[], Result>(describe?: (...args: Args) => Result) {
  return (...args: Args): Result | undefined => {
    try {
      const result = withoutAliases(() => describe?.(...args));
      return isSound(result) ? result : undefined;
    } catch {
      return undefined;
    }
  };
}

/** If the lesson asks for a field that the view lacks, the fields that it does not know are drawn too. */
function adaptedRole({ draw = drawView, badge, changed }: Role): Role {
  return {
    draw(view, world) {
      const asked = new Set<string>();
      const get = (target: View, field: string) => asked.add(field) && target[field];
      const drawings = guarded(() => draw(new Proxy(view, { get }), world))();
      if (!drawings) return drawView(view);
      if ([...asked].every((field) => field in view)) return drawings;
      if (![...asked].some((field) => field in view)) return drawView(view);
      return [...drawings, ...drawView(view).filter(({ title }) => !asked.has(title))];
    },
    badge: guarded(badge),
    changed: guarded(changed),
  };
}

function mapped<From, To>(record: Record<string, From> = {}, change: (one: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, one]) => [name, change(one)]));
}

/** A check's run has no members, so a lesson that names its nodes after them gets the roles' names instead. */
export function adapted({ names, roles, client, types, routine }: Lesson): System {
  const isPersonal = names?.some((name) => name.includes("'s"));
  const own: Lesson = { roles: mapped(roles, adaptedRole), types: mapped(types, guarded) };
  if (client) own.client = guarded((operations, world) => (operations.length > 0 ? client(operations, world) : []));
  return { ...pictureOf({ ...own, names: isPersonal ? [] : names, routine }), isAdapted: true };
}

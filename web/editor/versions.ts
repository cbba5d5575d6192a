// The list of an answer's earlier versions.
import { button, element } from "./dom.ts";
import type { KeptAnswer } from "./storage.ts";

const ABOUT =
  "The last version that passed each step stays here, and so do the last ones before Reset and before an import. " +
  "Of the others, the newest eight are kept.";

/** `names` are the files of a whole answer. */
export function listVersions(versions: KeptAnswer[], names: string[], restore: (one: KeptAnswer) => void): Node[] {
  const items = versions.map((version) => {
    const { at, reason, files } = version;
    const when = new Date(at).toLocaleString("en", { dateStyle: "medium", timeStyle: "medium" });
    const lines = Object.values(files).flatMap((text) => text.trimEnd().split("\n")).length;
    const part = names.every((name) => name in files) ? "" : `, only ${Object.keys(files).join(" and ")}`;
    const offer = button("Restore", () => restore(version), "ex-link");
    offer.ariaLabel = `Restore: ${reason}, ${when}`;
    const size = `${lines} ${lines === 1 ? "line" : "lines"}`;
    return element("li", {}, offer, " ", element("strong", {}, reason), `, ${when}, ${size}${part}`);
  });
  return [...items, element("li", {}, items.length > 0 ? ABOUT : `None yet. ${ABOUT}`)];
}

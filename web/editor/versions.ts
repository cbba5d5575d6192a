// The list of an answer's earlier versions.
import { button, element } from "./dom.ts";
import type { KeptAnswer } from "./storage.ts";

const LASTING =
  "Your first and last pass of each step stay here. So does your code from before a Reset or an import: " +
  "the latest, and the seven others with the most lines of your own.";
const OTHERS = "Of the other versions, the newest eight are kept.";

/** `names` are the files of a whole answer. */
export function listVersions(
  [lasting, others]: [KeptAnswer[], KeptAnswer[]],
  names: string[],
  restore: (one: KeptAnswer) => void,
): Node[] {
  const itemOf = (version: KeptAnswer) => {
    const { at, reason, files } = version;
    const when = new Date(at).toLocaleString("en", { dateStyle: "medium", timeStyle: "medium" });
    const lines = Object.values(files).flatMap((text) => text.trimEnd().split("\n")).length;
    const part = names.every((name) => name in files) ? "" : `, only ${Object.keys(files).join(" and ")}`;
    const offer = button("Restore", () => restore(version), "ex-link");
    offer.ariaLabel = `Restore: ${reason}, ${when}`;
    const size = `${lines} ${lines === 1 ? "line" : "lines"}`;
    return element("li", {}, offer, " ", element("strong", {}, reason), `, ${when}, ${size}${part}`);
  };
  const about = element("li", {}, lasting.length + others.length > 0 ? LASTING : `None yet. ${LASTING}`);
  return [about, ...lasting.map(itemOf), element("li", {}, OTHERS), ...others.map(itemOf)];
}

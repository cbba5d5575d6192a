// What an answer costs in one run without faults, beside our solution. The simulator measures it.
import { element } from "./dom.ts";

/** `output` is that of the simulator's command `cost`. Without `ours`, the table has only the reader's figures. */
export function costTable(output: string, ours: string[]): HTMLTableElement | undefined {
  const [, caption, lines] = output.match(/^(Cost in .*):((?:\n {2}.* [\d.]+$)+)/m) ?? [];
  if (!lines) return undefined;
  const cells = (values: string[]) => values.map((value) => element("td", {}, value));
  const rows = [...lines.matchAll(/^ +(.*?) +([\d.]+)$/gm)].map(([, label, yours], index) =>
    element("tr", {}, element("th", { scope: "row" }, label), ...cells([yours, ...ours.slice(index, index + 1)])),
  );
  const headings = ["figure", "yours", "ours"].slice(0, ours.length > 0 ? 3 : 2);
  return element(
    "table",
    { className: "ex-cost" },
    element("caption", {}, caption),
    element("thead", {}, element("tr", {}, ...headings.map((text) => element("th", { scope: "col" }, text)))),
    element("tbody", {}, ...rows),
  );
}

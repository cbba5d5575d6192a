// What appears below or beside the code: progress, the verdict, failures, and the answer's own output.
import { assetUrl } from "../engine/assets.ts";
import type { Event } from "../engine/events.ts";
import type { Recording } from "../playground/recording.ts";
import { seconds } from "../playground/systems/system.ts";
import type { Failure } from "./check.ts";
import { costTable } from "./cost.ts";
import { button, element } from "./dom.ts";
import type { Explanation } from "./explanation.ts";
import { missingFeatureNote } from "./missing_features.ts";
import type { Workspace } from "./workspace.ts";

type State = "idle" | "busy" | "passed" | "failed";

const ABOUT_COST = 'src/reference/node-api.md, "What a protocol costs"';
const OUTDATED = "You have edited your code since this run started.";
const OUTDATED_PASS = "An earlier version of your code passed. Press Check to test this one.";

/** `src/PAGE.md, "Section"` becomes a link with the page's title. */
function linkToPage(reference: string): Node {
  const [, page, section] = reference.match(/^src\/(.+?)\.md(?:, "(.+)")?/) ?? [];
  const { href } = assetUrl(`../${page}.html`);
  const listed = [...document.querySelectorAll<HTMLAnchorElement>(".chapter a")];
  const title = listed.find((link) => link.href === href)?.textContent ?? page;
  if (!section) return element("a", { href }, title);
  const anchor = section.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-");
  return element("a", { href: `${href}#${anchor}` }, `${title}: ${section}`);
}

/** Each `FILE:LINE` of the workspace becomes a link into the editor, and each page of the book a link to it. */
function withLinks(text: string, workspace: Workspace): (Node | string)[] {
  return text.split(/(\b\w+\.\w+:\d+|\bsrc\/[\w/-]+\.md(?:, ".+?")?)/).map((part, index) => {
    if (index % 2 === 0) return part;
    if (part.startsWith("src/")) return linkToPage(part);
    const [name, line] = part.split(":");
    const open = () => {
      workspace.openPinned(name, Number(line));
      workspace.element.scrollIntoView({ block: "nearest" });
    };
    return workspace.has(name) && Number(line) > 0 ? button(part, open, "ex-link") : part;
  });
}

/** A checker's first sentence, and the rest. A name such as n1 keeps its small letter. */
function sentencesOf(what: string): [string, string] {
  const [first, ...rest] = what.trim().replace(/[^.?!:]$/, "$&.").split(/(?<=\.)\s+(?=[A-Z])|\n/);
  const capitalized = first.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
  return [/[.?!:]$/.test(first) ? capitalized : `${capitalized}.`, rest.join(" ")];
}

/** What the picture leaves out. */
function explained({ rule, read, text = "" }: Explanation, workspace: Workspace): Node[] {
  const trace = element("pre", { tabIndex: 0 }, ...withLinks(text.trim(), workspace));
  return [
    rule && element("p", {}, `The rule: ${rule}`),
    read && element("p", {}, "Read ", ...withLinks(read, workspace)),
    element("details", {}, element("summary", {}, "The explanation as text"), trace),
  ].filter((part) => part instanceof Node);
}

/** From the top: which check failed, what went wrong, and the details. */
function described(failure: Failure, workspace: Workspace, ...below: Node[]): HTMLElement {
  const { title, details, what, isGood } = failure;
  const [headline, more] = what ? sentencesOf(what) : [title, ""];
  const note = missingFeatureNote(`${what} ${details}`);
  const parts = [
    what && element("small", {}, title),
    element("strong", {}, headline, " ", element("span", {}, more)),
    note && element("p", {}, ...withLinks(note, workspace)),
    ...below,
    details && element("pre", {}, ...withLinks(details.trim(), workspace)),
  ];
  return element(
    "div",
    { className: isGood ? "ex-news" : "ex-failure" },
    ...parts.filter((part) => part instanceof Node),
  );
}

function printed(prints: Event[], recording: Recording | undefined): string {
  const who = (node?: number) => (node && recording ? `${recording.name(`n${node}`)}: ` : "");
  return prints.map(({ at, node, text }) => `${seconds(at - (at % 1000), 3)}  ${who(node)}${text}\n`).join("");
}

export class Report {
  /** The only part that a screen reader announces: once when work starts, and once with the result. */
  readonly #status = element("p", { role: "status" });
  readonly #outdated = element("div", { className: "ex-outdated" });
  readonly #progress = element("div", { className: "ex-progress" });
  readonly #bar = element("progress", { ariaLabel: "Progress", hidden: true });
  readonly #warning = element("div", { className: "ex-warning", ariaLive: "polite" });
  readonly #failures = element("div", { className: "ex-failures" });
  readonly #explanation = element("div", { className: "ex-explanation" });
  readonly #afterExplanation = element("div", {});
  readonly #printed = element("pre", { tabIndex: 0 });
  readonly #output = element(
    "details",
    { hidden: true, open: true },
    element("summary", {}, "What your code printed"),
    this.#printed,
  );
  readonly element = element("div", { className: "ex-report" });
  #state: State = "idle";
  #text = "";
  #isOutdated = false;

  constructor(run: HTMLElement) {
    this.element.append(this.#status, this.#outdated, this.#progress, this.#bar, this.#warning);
    this.element.append(this.#failures, run, this.#output, this.#explanation, this.#afterExplanation);
  }

  clear(): void {
    this.setStatus("idle", "");
    this.#warning.replaceChildren();
    this.#failures.replaceChildren();
    this.#explanation.replaceChildren();
    this.#afterExplanation.replaceChildren();
    this.showPrinted("");
  }

  reveal(): void {
    this.#progress.scrollIntoView({ block: "nearest" });
  }

  setStatus(state: State, text: string, fraction?: number): void {
    [this.#state, this.#text] = [state, text];
    this.#showState();
    this.#progress.textContent = state === "busy" ? text : "";
    this.#bar.hidden = state !== "busy";
    this.#bar.value = fraction ?? 0;
  }

  /** Ends a check whose failures are shown. */
  announceFailure(): void {
    const headline = this.#failures.querySelector(".ex-failure > strong")?.textContent ?? "";
    this.setStatus("failed", `Not passed yet. ${headline}`);
  }

  /** Whether the editor's code differs from the code that the results, or those still to come, are about. */
  setOutdated(isOutdated: boolean): void {
    this.#isOutdated = isOutdated;
    this.#showState();
  }

  #showState(): void {
    const isOldPass = this.#isOutdated && this.#state === "passed";
    this.element.dataset.state = isOldPass ? "idle" : this.#state;
    const announced = isOldPass ? OUTDATED_PASS : this.#state === "busy" ? "Checking…" : this.#text;
    if (this.#status.textContent !== announced) this.#status.textContent = announced;
    this.#outdated.textContent = this.#isOutdated && !isOldPass ? OUTDATED : "";
  }

  /** Shows one failure, after any good news. `below` has its buttons and its picture. */
  showFailure(shown: Failure, news: Failure[], workspace: Workspace, below: Node[], recording?: Recording): void {
    const earlier = news.map((one) => described(one, workspace));
    this.#failures.replaceChildren(...earlier, described(shown, workspace, ...below));
    this.#explanation.replaceChildren(...(shown.explanation ? explained(shown.explanation, workspace) : []));
    if (shown.prints?.length) this.showPrinted(printed(shown.prints, recording));
  }

  showWarning(warning: Failure, workspace: Workspace): void {
    this.#warning.append(described(warning, workspace));
  }

  /** For what is often harmless, and so must not come before the failure. */
  showLastWarning(warning: Failure, workspace: Workspace): void {
    this.#afterExplanation.append(element("div", { className: "ex-warning" }, described(warning, workspace)));
  }

  /** Shows nothing if the report is cleared before the warnings are known. */
  async showLateWarnings(warnings: Promise<Failure[]>, workspace: Workspace): Promise<void> {
    const placeholder = this.#warning.appendChild(new Text());
    placeholder.replaceWith(...(await warnings).map((warning) => described(warning, workspace)));
  }

  showCost(output: string, ours: string[]): void {
    const table = costTable(output, ours);
    if (table) this.#explanation.append(table, element("p", {}, "What the figures count: ", linkToPage(ABOUT_COST)));
  }

  showRemark(text: string): void {
    if (text) this.#explanation.append(element("p", {}, text));
  }

  showPrinted(text: string): void {
    this.#output.hidden = text === "";
    this.#printed.textContent = text;
  }
}

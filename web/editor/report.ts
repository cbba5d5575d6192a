// What appears below the editor: progress, the verdict, failures, and the answer's own output.
import type { Failure } from "./check.ts";
import { button, element } from "./dom.ts";
import type { Workspace } from "./workspace.ts";

type State = "idle" | "busy" | "passed" | "failed";

/** Each `FILE:LINE` of the reader's files becomes a link into the editor. */
function withLinks(text: string, workspace: Workspace): (Node | string)[] {
  return text.split(/(\b\w+\.\w+:\d+)/).map((part) => {
    const [name, line] = part.split(":");
    const open = () => {
      workspace.show(name, Number(line))?.focus();
      workspace.element.scrollIntoView({ block: "nearest" });
    };
    return workspace.has(name) && Number(line) > 0 ? button(part, open, "ex-link") : part;
  });
}

export class Report {
  readonly #status = element("p", { role: "status" });
  readonly #bar = element("progress", { ariaLabel: "Progress", hidden: true });
  readonly #failures = element("div", { ariaLive: "polite" });
  readonly #printed = element("pre", { tabIndex: 0 });
  readonly #output = element(
    "details",
    { hidden: true },
    element("summary", {}, "What your code printed"),
    this.#printed,
  );
  readonly element = element("div", { className: "ex-report" }, this.#status, this.#bar, this.#failures, this.#output);

  clear(): void {
    this.setStatus("idle", "");
    this.#failures.replaceChildren();
    this.showPrinted("");
  }

  setStatus(state: State, text: string, fraction?: number): void {
    this.element.dataset.state = state;
    if (this.#status.textContent !== text) this.#status.textContent = text;
    this.#bar.hidden = state !== "busy";
    this.#bar.value = fraction ?? 0;
  }

  /** A pass says nothing about code that was edited afterwards. */
  withdrawPass(): void {
    if (this.element.dataset.state === "passed") this.clear();
  }

  showFailures(failures: Failure[], workspace: Workspace): void {
    this.#failures.replaceChildren();
    for (const failure of failures) this.addFailure(failure, workspace);
  }

  addFailure({ title, details }: Failure, workspace: Workspace): void {
    this.#failures.append(
      element("strong", {}, title),
      element("pre", { tabIndex: 0 }, ...withLinks(details.trim(), workspace)),
    );
  }

  showPrinted(text: string): void {
    this.#output.hidden = text === "";
    this.#printed.textContent = text;
  }
}

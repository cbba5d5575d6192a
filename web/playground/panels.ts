// The list of events and the list of promises, as of one moment.
import { keep, setAttribute, setText } from "../../lib/page/part.js";
import { element } from "../editor/dom.ts";
import type { Recording } from "./recording.ts";
import { seconds } from "./transport.ts";

const MAX_NOTES = 60;

function panel(title: string, list: HTMLElement): HTMLElement {
  list.ariaLabel = title;
  return element(
    "div",
    { className: "pg-panel" },
    element("p", { className: "pg-heading", ariaHidden: "true" }, title),
    list,
  );
}

export class Panels {
  readonly #notes = element("ol", { className: "pg-notes", tabIndex: 0 });
  readonly #promises = element("ul", { className: "pg-promises" });
  readonly element = element(
    "div",
    { className: "pg-panels" },
    panel("Events, newest first", this.#notes),
    panel("Promises", this.#promises),
  );

  draw(recording: Recording, now: number): void {
    const notes = [...recording.notes.entries()]
      .filter(([, { at }]) => at <= now)
      .slice(-MAX_NOTES)
      .reverse();
    const makeNote = () => element("li", {}, element("time", {}), " ", element("span", {}));
    keep(
      this.#notes,
      notes,
      ([index]) => String(index),
      makeNote,
      (item, [, { at, text, tone }]) => {
        setAttribute(item, "data-tone", tone ?? "quiet");
        setText(item.children[0], seconds(at));
        setText(item.children[1], text);
      },
    );

    const makePromise = () => {
      const summary = element("summary", {}, element("code", {}), " ", element("span", {}));
      return element("li", {}, element("details", {}, summary, element("p", {})), element("p", {}));
    };
    keep(
      this.#promises,
      verdictsAt(recording, now),
      ({ name }) => name,
      makePromise,
      (item, verdict) => {
        const [name, state, sentence, finding] = item.querySelectorAll("code, span, p");
        setAttribute(item, "data-tone", verdict.tone);
        setText(name, verdict.name);
        setText(state, verdict.state);
        setText(sentence, verdict.sentence);
        setText(finding, verdict.finding);
      },
    );
  }
}

function verdictsAt({ run, system, findings, end }: Recording, now: number) {
  const promises = run.promises.slice(0, run.options.promises);
  const others = findings.filter(({ name, at }) => at <= now && !promises.some((promise) => promise.name === name));
  // A scripted scenario announces no cluster and ignores its plan, and other findings end a run early.
  const checksLiveness = /^\S+ #\d+ heal\{/m.test(run.plan) && run.events[0]?.kind === "cluster" && others.length === 0;
  return [...promises, ...others.map(({ name }) => ({ name, sentence: "" }))].map(({ name, sentence }) => {
    const finding = findings.find((one) => one.name === name && one.at <= now)?.text;
    if (finding !== undefined) return { name, sentence, finding, tone: "bad", state: "broken" };
    const isLiveness = system.liveness.includes(name);
    if (isLiveness && !checksLiveness) return { name, sentence, tone: "quiet", state: "not checked here" };
    if (isLiveness && now < end) return { name, sentence, tone: "quiet", state: "checked at the end" };
    return { name, sentence, tone: "good", state: now < end ? "kept so far" : "kept" };
  });
}

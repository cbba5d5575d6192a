// <lab-playground name="figure-8">: see ../README.md.
import "../../lib/page/parts.css";
import "../../lib/page/cluster.css";
import "./playground.css";
import "./explained.css";
import { motionIsWelcome } from "../../lib/page/part.js";
import { element } from "../editor/dom.ts";
import { SANDBOX } from "../editor/exercise.ts";
import type { Explanation } from "../editor/explanation.ts";
import type { Finding } from "../engine/events.ts";
import { type Core, NotBuilt, type Run, replayCommand, run } from "../engine/index.ts";
import { causeIn, symptomAt } from "./culprit.ts";
import { drawExplanation } from "./explained.ts";
import { placeholderFor } from "./placeholder.ts";
import { isPromise } from "./promises.ts";
import { Recording } from "./recording.ts";
import { SCENARIOS } from "./scenarios/index.ts";
import { sandbox } from "./scenarios/sandbox.ts";
import { Session } from "./session.ts";
import { SYSTEMS } from "./systems/index.ts";
import { Viewer } from "./viewer.ts";

const LEAD_IN_MS = 2000;

const headlineOf = ({ name }: Finding): string => (isPromise(name) ? `This run breaks ${name}` : "This run fails");

export class Playground extends HTMLElement {
  constructor() {
    super();
    this.addEventListener("keydown", (event) => event.stopPropagation()); // mdBook has single-key shortcuts
  }

  /** theme/playground.js calls this when the element scrolls into view, and again while it returns missing parts. */
  async start(): Promise<string[]> {
    const name = this.getAttribute("name") ?? "";
    const scenario = SCENARIOS[name];
    if (!scenario) throw new Error(`There is no scenario named "${name}".`);
    const command = (stage: string) => replayCommand({ system: scenario.system, stage }, "plan.txt");
    let session: Session;
    try {
      session = await Session.open({ name, scenario, simulate: run, command });
    } catch (error) {
      if (!(error instanceof NotBuilt)) throw error;
      if (!this.querySelector(".pg-frame")) this.prepend(await placeholderFor(name, scenario));
      return [scenario.system in SYSTEMS ? scenario.system : `exercise:${SANDBOX}${scenario.system}`];
    }
    this.replaceChildren(session.viewer.element);
    const follow = () => {
      const isLinked = session.followLink();
      if (isLinked) this.scrollIntoView();
      return isLinked;
    };
    addEventListener("hashchange", follow);
    if (!follow() && this.hasAttribute("autoplay")) session.playOpening();
    return [];
  }

  /** Shows a finished run where it goes wrong, below its explanation if it has one. `command` reproduces it. */
  show(finished: Run, command: string, explanation?: Explanation): void {
    const recording = new Recording(finished, finished.end, [], true, undefined, explanation?.names);
    const viewer = new Viewer("Replay", ["map", ...(finished.hash ? ["table" as const] : []), "diagram", "events"]);
    const [finding] = recording.findings;
    recording.culprit = explanation ? causeIn(recording, explanation) : finding && symptomAt(recording, finding);
    const summary = finding
      ? [element("strong", {}, headlineOf(finding)), `: ${explanation?.summary ?? `${finding.text}.`}`]
      : [element("strong", {}, "This run breaks no promise.")];
    viewer.header.append(element("p", {}, ...summary));
    if (finished.options.caveat) viewer.header.append(element("p", {}, finished.options.caveat));
    if (explanation) viewer.header.after(drawExplanation(explanation, recording));
    this.replaceChildren(viewer.element);
    if (recording.culprit) viewer.transport.pauses = [recording.culprit.at];
    viewer.load(recording, command, recording.culprit?.at ?? recording.end);
  }

  /** For the editor, which has given the verdict. Plays from just before the culprit to the moment that shows it. */
  showFailure(recording: Recording, command: string): void {
    const viewer = new Viewer("Replay", recording.flights.length > 0 ? ["table", "diagram"] : ["table"]);
    const { from, at } = recording.culprit ?? { from: recording.end, at: recording.end };
    this.replaceChildren(viewer.element);
    viewer.transport.pauses = [from, at];
    viewer.load(recording, command, motionIsWelcome() ? from : at);
    if (viewer.transport.now < at) viewer.transport.play(at, LEAD_IN_MS);
  }

  /** Lets the reader act on a cluster of their own cores. Rejects if the core cannot run. */
  async drive(
    { system, core, command, settings }: { system: string; core: Core; command: string; settings?: string[] },
  ): Promise<void> {
    // The queue's plans, unlike the others, say how many promises to check.
    const promises = core.flags[core.flags.indexOf("--promises") + 1];
    const scenario = SCENARIOS[system] ?? sandbox(system, settings);
    const options = scenario.options.replace(/(?<=promises=)\d+/, promises);
    const session = await Session.open({
      scenario: { ...scenario, options },
      simulate: (request) => run({ ...request, core }),
      command: () => command,
    });
    this.replaceChildren(session.viewer.element);
  }
}

customElements.define("lab-playground", Playground);

import RUNS from "../../../tools/postgres/recorded.json" with { type: "json" };
import type { Figure, State } from "../figure.ts";
import { anomaliesOf } from "../judge.ts";
import { box, line, type Tone, text } from "../shapes.ts";

const SCRIPTS = [...new Set(RUNS.map(({ script }) => script))];
const LEVELS = [...new Set(RUNS.map(({ level }) => level))];
const ROW = 28;
const HEIGHT = 30 + ROW * Math.max(...RUNS.map(({ log }) => log.length));
const TONES: Record<string, Tone> = { aborted: "bad", waits: "warning", ok: "quiet" };

const runOf = ({ script, level }: State) => RUNS[script * LEVELS.length + level];
const spaced = (name: string): string => name.replaceAll("-", " ");

export const postgres: Figure<"script" | "level"> = {
  title: "The statements of concurrent transactions in PostgreSQL, from top to bottom, with their results",
  height: HEIGHT,
  initial: { script: SCRIPTS.indexOf("lost-update"), level: 0 },
  controls: () => [
    { key: "script", label: "Script", options: SCRIPTS.map(spaced) },
    { key: "level", label: "Level", options: LEVELS.map(spaced) },
  ],
  draw(state) {
    const { log } = runOf(state);
    const people = ["Pat", "Ann", "Bob"].filter((name) => log.some(([who]) => who === name));
    const xOf = (who: string): number => 100 + (200 * people.indexOf(who)) / (people.length - 1);
    return [
      ...people.flatMap((who) => [
        text([xOf(who), 12], who, "ink", "bold"),
        line([xOf(who), 24], [xOf(who), HEIGHT], "quiet", "faint"),
      ]),
      ...log.flatMap(([who, statement, result], row) => {
        const middle = [xOf(who), 42 + ROW * row] as const;
        const action = statement.replace(/^write/, "append"); // the word of the checker's sentence in the caption
        const label = result === "ok" ? action : `${action} → ${result}`;
        return [box(middle, 16 + 7 * label.length, 22, TONES[result] ?? "accent"), text(middle, label, "ink", "small")];
      }),
    ];
  },
  async caption(state) {
    const { anomaly, history } = runOf(state);
    const found = await anomaliesOf(history);
    const wanted = found.find((sentence) => sentence.startsWith(`${anomaly} `));
    if (wanted) return `It occurs. The checker reports ${wanted}.`;
    return `${anomaly} is prevented. The checker reports ${found.length > 0 ? `only ${found[0]}` : "no anomaly"}.`;
  },
};

import { type ChartState, heightOf, plot } from "../../../lib/page/plot.js";
import RECORDED from "../../../tools/traffic/recorded.json" with { type: "json" };
import { type Figure, type State, WIDTH } from "../figure.ts";

type Experiment = keyof typeof RECORDED;
type Key = "experiment" | "latency" | "split";

const LATENCIES = ["mean", "p50", "p99"] as const;
const NODES = ["1", "2", "3", "4", "5"];
const STEP_S = 2;
/** tools/traffic/record starts each fault after 15 s of traffic, and leaves out about the first 6 s. */
const FAULT_S = 9;

function recordedGraphs(title: string, fault: string, experiments: Experiment[]): Figure<Key> {
  function chart({ experiment, latency, split }: State<Key>): ChartState {
    const recorded = RECORDED[experiments[experiment]];
    const times = recorded.requests.consensus.map((_, index) => `${STEP_S * index} s`);
    const graph = (unit: string, lines: Record<string, number[] | undefined>) => ({
      title: split ? `${unit}, by node` : unit,
      lines: (split ? NODES : ["all nodes"]).map((name) => ({
        name: split ? `n${name}` : name,
        values: lines[split ? `node-${name}` : "consensus"] ?? times.map(() => 0), // a node without errors has no line
      })),
    });
    const graphs = [
      graph("Requests a second", recorded.requests),
      graph("Errors a second", recorded.errors),
      graph(`Latency in ms (${LATENCIES[latency]})`, recorded[LATENCIES[latency]]),
    ];
    return { label: title, times, tickEvery: 5, graphs, marks: [{ at: FAULT_S / STEP_S, text: fault }] };
  }

  return {
    title,
    height: heightOf(3),
    initial: { experiment: 0, latency: 0, split: 0 },
    controls: () => [
      ...(experiments.length > 1 ? [{ key: "experiment" as const, label: "Nodes are", options: experiments }] : []),
      { key: "latency", label: "Latency", options: [...LATENCIES] },
      { key: "split", label: "Lines for", options: ["the service", "each node"] },
    ],
    chart,
    draw: (state) => [plot(chart(state), WIDTH)],
    caption: ({ split }) =>
      `Recorded from a real cluster${split ? ", whose nodes are n1 to n5" : ""}. ` +
      "To read values, point at a graph, or select it and press ← and →.",
  };
}

const WHILE = "A service's metrics while";
export const slowNode = recordedGraphs(`${WHILE} one of its nodes becomes slow`, "a link becomes slow", ["slow"]);
export const failingNode = recordedGraphs(`${WHILE} one of its nodes is isolated`, "node 3 is isolated", ["isolated"]);
export const restarts = recordedGraphs(`${WHILE} each node is restarted`, "the restarts begin", ["killed", "drained"]);

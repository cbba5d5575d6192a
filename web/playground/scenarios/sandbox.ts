// Free play with any protocol under a workload. A lesson's scenarios start from this too.
import type { Scenario } from "./scenario.ts";

/** Each setting is NAME=VALUE, as for `--set`. */
export function sandbox(workload: string, settings: string[] = []): Scenario {
  const quoted = settings.map((one) => one.replace(/(?<==).*/, (value) => JSON.stringify(value)));
  return {
    system: workload,
    stage: "",
    title: workload,
    seed: 1,
    options: `options{${quoted.join(" ")}}`,
    conditions: "client_min=20ms client_max=20ms peer_min=20ms peer_max=20ms sync_min=1ms sync_max=1ms",
    clients: [],
    lines: "",
    durationMs: 4000,
    ending: "heal{nodes=[1] rest_down=false}", // the simulator heals more nodes if the workload needs them
    startMs: 200,
  };
}

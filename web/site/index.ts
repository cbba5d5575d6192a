// Builds the parts of the site in the order in which a reader needs them. web/build runs this.
import { isWorkload } from "../editor/exercise.ts";
import { buildBundles } from "./bundles.ts";
import { buildExercise, exportExercises, publishEditorLinks, publishLanguages } from "./exercises.ts";
import { buildCheckers, buildSystem, systems } from "./modules.ts";
import { publish } from "./publish.ts";
import { publishSource } from "./source.ts";

const exercises = exportExercises();
const parts = new Map<string, () => unknown>([["bundles", buildBundles]]);
for (const system of systems()) {
  parts.set(system, () => buildSystem(system));
  parts.set("languages", publishLanguages); // keeps its place after the first system
  for (const exercise of exercises.filter((one) => one.system === system)) {
    parts.set(`exercise:${exercise.name}`, () => buildExercise(exercise));
  }
}
for (const exercise of exercises.filter(isWorkload)) {
  parts.set(`exercise:${exercise.name}`, () => buildExercise(exercise));
}
parts.set("figures", () => buildCheckers(["register_checker", "isolation_checker"]));
parts.set("history", () => buildCheckers(["history_checker"]));
parts.set("source", publishSource);

const groups = new Map([
  ["systems", systems()],
  ["workloads", [...parts.keys()].filter((name) => name.startsWith("exercise:sandbox-"))],
]);
publish("parts.json", JSON.stringify([...groups.keys(), ...parts.keys()])); // what a page may ask ./lab up for
publishEditorLinks(exercises);
const asked = process.argv.slice(2).flatMap((name) => groups.get(name) ?? name);
for (const name of asked.length > 0 ? asked : parts.keys()) {
  try {
    const build = parts.get(name);
    if (!build) throw new Error(`the parts are ${[...groups.keys(), ...parts.keys()].join(", ")}`);
    console.log(`Building for the browser: ${name}`);
    await build();
  } catch (error) {
    console.error(`error: ${name} was not built: ${error instanceof Error ? error.message : error}`);
    process.exit(1);
  }
}

// Turns the reader's files into a Core that the engine can run.
import type { Core, Files } from "../engine/command.ts";
import { Remote } from "../engine/remote.ts";
import type { Compilation, Compiled } from "./compiler.ts";
import type { Task } from "./exercise.ts";

const compiler = new Remote<Compilation, Compiled>("compiler.js");
let last: (Compiled & { key: string }) | undefined;

export function hasCompiler(): boolean {
  return last !== undefined;
}

export async function coreOf(
  task: Task,
  files: Files,
  report: (status: string) => void,
  signal?: AbortSignal,
): Promise<Core> {
  const { exercise, language, version, step } = task;
  const flags = ["--promises", String(step.promises.length)];
  if (language !== "c++") {
    const script = { language, main: version.main, files: { ...version.support, ...files } };
    return { module: `exercise_${exercise.harness}`, flags: [...flags, "--core", version.main], script };
  }
  const key = JSON.stringify([exercise.name, files]);
  if (last?.key !== key) {
    report("Downloading the compiler…");
    await compiler.call({ build: exercise.cpp }, { signal });
    report("Compiling…");
    last = { key, ...(await compiler.call({ build: exercise.cpp, files }, { signal, timeoutSeconds: 600 })) };
  }
  if (!last.module) throw new Error(last.errors);
  return { module: last.module, flags };
}

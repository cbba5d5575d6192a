// What the editor downloads: each exercise's description and checks, Pyodide, and clang with its inputs.
import { execFileSync } from "node:child_process";
import { existsSync, globSync, readFileSync, rmSync } from "node:fs";
import { basename, dirname, relative, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { pack } from "../editor/archive.ts";
import { type CppBuild, type Exercise, SANDBOX } from "../editor/exercise.ts";
import { ALLOCATOR_TRAITS, withElementFill } from "../editor/memory_fill.ts";
import type { Core, Files } from "../engine/command.ts";
import { PYODIDE } from "../engine/pyodide_folder.ts";
import { BUILD, make } from "./modules.ts";
import { publish, publishFrom, SITE } from "./publish.ts";

type Exported = Omit<Exercise, "cpp"> & {
  binding: string;
  links: string[];
  /** Of a workload, with its sandbox. */
  stages: Record<string, Files>;
};

const output = (program: string, ...args: string[]) =>
  execFileSync(program, args, { encoding: "utf8", maxBuffer: 1 << 28 });

export function exportExercises(): Exported[] {
  return JSON.parse(output("tools/exercise/exercise", "export"));
}

/** The title and the address of each exercise's editor, for an import's message in theme/work.js. */
export function publishEditorLinks(exercises: Exported[]): void {
  const links = exercises.map(({ name, title, system, languages }) => {
    const page = Object.values(languages)[0].steps[0].page.replace(/md$/, "html");
    const link = name.startsWith(SANDBOX)
      ? { title: `Sandbox: ${system}`, href: `${page}#${system}` }
      : { title, href: `${page}#editor=${name}` };
    return [name, link];
  });
  publish("editors.json", JSON.stringify(Object.fromEntries(links)));
}

/** `files` maps a path in the archive to a path on this machine. */
function publishArchive(name: string, files: [string, string][]): void {
  const contents = () => files.map(([path, source]): [string, Uint8Array] => [path, readFileSync(source)]);
  publishFrom(
    `clang/${name}.gzip`,
    files.map(([, source]) => source),
    () => gzipSync(pack(contents())),
  );
}

/** The editor's clang brings its own C++ library. This archive has the one header that we replace. */
function publishPatchedHeader(): void {
  const resources = "web/node_modules/@yowasp/clang/gen/llvm-resources.tar";
  const header = output("tar", "-xOf", resources, `include/c++/v1/${ALLOCATOR_TRAITS}`);
  const patched = Buffer.from(withElementFill(header));
  publish("clang/patched.gzip", gzipSync(pack([[`patched/${ALLOCATOR_TRAITS}`, patched]])));
}

export function publishLanguages(): void {
  for (const folder of globSync(`${SITE}/pyodide*`)) {
    if (basename(folder) !== basename(PYODIDE)) rmSync(folder, { recursive: true });
  }
  publish("python_host.py", readFileSync("web/engine/python_host.py"));
  for (const path of globSync("web/node_modules/pyodide/*{.mjs,.wasm,-lock.json}")) {
    // Some servers, such as nginx, do not serve .mjs as JavaScript.
    const isScript = path.endsWith(".mjs");
    const content = isScript ? readFileSync(path, "utf8").replaceAll(".asm.mjs", ".asm.js") : readFileSync(path);
    publish(`${PYODIDE}${basename(path).replace(".mjs", ".js")}`, content);
  }
  publishFrom(`${PYODIDE}python_stdlib.zip`, ["web/node_modules/pyodide/python_stdlib.zip", "web/site/stdlib.ts"], () =>
    execFileSync(process.execPath, ["web/site/stdlib.ts"], { maxBuffer: 1 << 28 }),
  );
  for (const path of globSync("web/node_modules/@yowasp/clang/gen/llvm*")) {
    publishFrom(`clang/${basename(path)}.gzip`, [path], () => gzipSync(readFileSync(path)));
  }
  publishPatchedHeader();
}

/** The objects and libraries that Ninja links into `target`, or that make it up. */
function objectsOf(target: string): string[] {
  const inputs = output("ninja", "-C", BUILD, "-t", "query", target).split("outputs:")[0];
  const files = inputs.match(/(?<=^ {4}(?:\| )?)[^| ]\S*/gm) ?? [];
  return files.flatMap((file) => (/\.(a|o|obj)$/.test(file) ? [`${BUILD}/${file}`] : objectsOf(file)));
}

function includesOf(source: string): string[] {
  const units: { file: string; command: string }[] = JSON.parse(readFileSync(`${BUILD}/compile_commands.json`, "utf8"));
  const command = units.find(({ file }) => file === resolve(source))?.command;
  if (!command) throw new Error(`no target of the preset wasm compiles ${source}`);
  return [...command.matchAll(/ -I(?:"(.+?)"|(\S+))/g)].map(([, quoted, plain]) => relative(".", quoted ?? plain));
}

function warningFlags(): string[] {
  const flags = readFileSync("exercises/answer.cmake", "utf8").match(/^set\(answer_warnings\s+([^)]+)\)/m);
  if (!flags) throw new Error("exercises/answer.cmake does not set answer_warnings");
  return flags[1].split(/\s+/);
}

/** Everything that links a C++ answer the way lab_answer() does. */
function publishCppBuild({ harness, binding, links }: Exported): CppBuild {
  const [reference, ...others] = includesOf(binding);
  const includes = [...others, reference]; // the reference answer must not hide the shipped core's headers
  const objects = [...links, `exercise_${harness}`].flatMap(objectsOf).filter((path) => !path.includes("no_answer"));
  objects.sort((a, b) => Number(a.includes("_tests.dir")) - Number(b.includes("_tests.dir"))); // see lab_link_first()
  const headers = globSync(
    ["lib/{core,wire,check,child,sim,system,node}", ...includes].map((folder) => `${folder}/*.hpp`),
  );
  const archive = [basename(dirname(binding)), ...links].join("-");
  const files = [binding, "lib/child/process_wasm.imports", ...headers, ...objects];
  publishArchive(
    archive,
    files.map((path) => [path, path]),
  );
  return { archive, binding, includes, objects, warnings: warningFlags() };
}

/** The course's headers that `files` include, directly or not, by the names in the #include lines. */
export function headersOf(files: Files, folders: string[]): Files {
  const found = new Map(Object.entries(files));
  for (const text of found.values()) {
    for (const [, name] of text.matchAll(/^#include "(.+?)"/gm)) {
      const path = folders.map((folder) => `${folder}/${name}`).find((one) => existsSync(one));
      if (path && !found.has(name)) found.set(name, readFileSync(path, "utf8"));
    }
  }
  return Object.fromEntries([...found].filter(([name]) => !(name in files)));
}

/** The sandbox's menu, and the stages that the workload's playgrounds run. */
function publishWorkload({ system, stages, languages }: Exported): void {
  const names = globSync("workloads/*/workload.toml").map((path) => basename(dirname(path)));
  publish("workloads.json", JSON.stringify(names.sort()));
  const { support } = languages.typescript ?? {};
  for (const [stage, files] of Object.entries(stages)) {
    const main = "main.ts" in files ? "main.ts" : "node.ts";
    const core: Core = {
      module: "exercise_workloads",
      flags: ["--workload", system, "--stage", stage, "--core", main],
      script: { language: "typescript", main, files: { ...support, ...files } },
    };
    publish(`stages/${system}/${stage}.json`, JSON.stringify(core));
  }
}

export function buildExercise(exercise: Exported): void {
  const program = `exercise_${exercise.harness}`;
  make([program, ...exercise.links]);
  publish(`${program}.wasm`, readFileSync(`${BUILD}/exercises/${program}.wasm`));
  const cpp = publishCppBuild(exercise);
  const version = exercise.languages["c++"];
  if (version) {
    version.headers = headersOf({ ...version.support, ...version.steps[0].starter }, cpp.includes);
    // The reader needs to see the system's own headers, such as its messages, but not those of lib/.
    for (const [name, text] of Object.entries(version.headers)) if (!name.includes("/")) version.support[name] = text;
  }
  for (const { support, steps } of Object.values(exercise.languages)) {
    for (const { tests } of steps) if (tests) support[basename(tests)] = readFileSync(tests, "utf8");
  }
  if (exercise.name.startsWith(SANDBOX)) publishWorkload(exercise);
  const described: Exercise = { ...exercise, cpp };
  publish(`exercises/${exercise.name}.json`, JSON.stringify(described));
}

// The JavaScript and CSS of the playground, the editor and their Workers.
import { globSync, readFileSync, rmSync } from "node:fs";
import { basename } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { SCENARIOS } from "../playground/scenarios/index.ts";
import { publish, SITE } from "./publish.ts";

/** A bundle cannot search folders, so it gets a list. */
const listLessons: Plugin = {
  name: "list-lessons",
  setup(bundler) {
    bundler.onLoad({ filter: /scenarios\/lessons\.ts$/ }, () => {
      const files = globSync("workloads/**/scenarios.ts").sort();
      const imports = files.map((file, index) => `import { scenarios as s${index} } from "../../../${file}";`);
      return { contents: `${imports.join("")} export const lessons = [${files.map((_, index) => `s${index}`)}];` };
    });
  },
};

const OPTIONS = {
  bundle: true,
  minify: true,
  format: "esm",
  outdir: SITE,
  write: false,
  logLevel: "error",
  plugins: [listLessons],
} satisfies BuildOptions;

// @yowasp/clang copies a whole file on every write, which makes compiling ten times slower.
const SLOW_WRITE = /const newData = new Uint8Array\((Math\.max\(.*\))\);\s+newData\.set\(this\.file\.data\);/;
const DOUBLING_WRITE = `
  const size = $1;
  if (this.file.spare !== this.file.data.buffer || this.file.spare.byteLength < size) {
    this.file.spare = new ArrayBuffer(2 * size);
    new Uint8Array(this.file.spare).set(this.file.data);
  }
  const newData = new Uint8Array(this.file.spare, 0, size);`;
// It also has to fetch our compressed copies of its files.
const FETCH = "fetch2 = globalThis.fetch;";

const patchClang: Plugin = {
  name: "patch-clang",
  setup(bundler) {
    bundler.onLoad({ filter: /@yowasp\/clang\/gen\/bundle\.js$/ }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      if (!SLOW_WRITE.test(source) || !source.includes(FETCH)) throw new Error("the patches for clang no longer apply");
      const patched = source
        .replace(SLOW_WRITE, DOUBLING_WRITE)
        .replace(FETCH, 'fetch2 = (url) => fetchGzipped("clang/" + url.pathname.split("/").pop());');
      return { contents: `import { fetchGzipped } from "../../../../engine/assets.ts";\n${patched}` };
    });
  },
};

/** The page of `./lab replay --open`, with everything inline because it is opened as a file. */
async function viewerTemplate(): Promise<string> {
  const { outputFiles } = await build({ ...OPTIONS, entryPoints: ["web/site/viewer.ts"] });
  const text = (extension: string) => outputFiles.find(({ path }) => path.endsWith(extension))?.text;
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Replay</title>
<script id="run" type="application/json">{{run}}</script>
<style>${text(".css")} :root { color-scheme: light dark } \
body { max-width: 1000px; margin: auto; padding: 16px; font-family: system-ui }</style>
<main><h1>Replay</h1><lab-playground></lab-playground></main>
<script type="module">${text(".js")}</script></html>
`;
}

/** The compiler's declarations of JavaScript's built-in objects. */
export function typeLibrary(): Record<string, string> {
  const paths = globSync("web/node_modules/typescript/lib/lib.{es5,es20*,esnext*,decorators*}.d.ts");
  return Object.fromEntries(paths.sort().map((path) => [basename(path), readFileSync(path, "utf8")]));
}

/** What theme/print.js puts in the place of a playground that has not loaded. */
function tasks(): Record<string, { title: string; task: string }> {
  const described = Object.entries(SCENARIOS).map(([name, { title, task, steps }]) => [
    name,
    { title, task: task ?? steps?.[0][0] },
  ]);
  return Object.fromEntries(described);
}

export async function buildBundles(): Promise<void> {
  publish("tasks.json", JSON.stringify(tasks()));
  publish("types.json", JSON.stringify(typeLibrary()));
  const { outputFiles } = await build({
    ...OPTIONS,
    entryPoints: {
      worker: "web/engine/worker.ts",
      compiler: "web/editor/compiler.ts",
      types: "web/editor/assist/worker.ts",
      editor: "web/editor/index.ts",
      figures: "web/figures/index.ts",
      history: "web/history/index.ts",
      "history-worker": "web/history/worker.ts",
      playground: "web/playground/index.ts",
    },
    splitting: true,
    chunkNames: "chunk-[hash]",
    external: ["node:*", "fs/promises", "fs", "os", "path", "crypto", "inspector", "perf_hooks", "source-map-support"],
    plugins: [listLessons, patchClang],
  });
  const files = new Map(outputFiles.map(({ path, contents }) => [basename(path), contents]));
  // Pages wait for the entry points, so those come last.
  for (const [name, contents] of [...files].reverse()) publish(name, contents);
  for (const path of globSync(`${SITE}/chunk-*`)) if (!files.has(basename(path))) rmSync(path);
  publish("viewer.template", await viewerTemplate());
}

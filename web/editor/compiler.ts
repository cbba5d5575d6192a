// The Worker that compiles a C++ answer and links it with the exercise's checks.
import { parser } from "@lezer/cpp";
import { commands, Exit, type Tree } from "@yowasp/clang";
import { cached, fetchGzipped } from "../engine/assets.ts";
import type { Files } from "../engine/command.ts";
import { serve } from "../engine/remote.ts";
import { withLoopGuards } from "../engine/syntax.ts";
import { unpack } from "./archive.ts";
import { errorsIn, warningsIn } from "./diagnostics.ts";
import type { CppBuild } from "./exercise.ts";
import { FILLING_ALLOCATOR } from "./memory_fill.ts";

/** Without files, the request only downloads the compiler. */
export interface Compilation {
  build: CppBuild;
  files?: Files;
  /** Makes a loop that runs very long crash with its line. */
  guardsLoops?: boolean;
}

export interface Compiled {
  module?: WebAssembly.Module;
  errors?: string;
  warnings?: string;
}

const FLAGS = `-std=c++23 -fno-exceptions -O0 -ferror-limit=3 -ftemplate-backtrace-limit=0 -fno-color-diagnostics
  -D_LIBCPP_HARDENING_MODE=_LIBCPP_HARDENING_MODE_DEBUG -isystem patched
  -Imy -ftrivial-auto-var-init=pattern`.split(/\s+/);
// The terminal's warning flags are chosen for g++. In clang, they would also report these matters of style.
const STYLE_WARNINGS = `unknown-warning-option missing-braces logical-op-parentheses mismatched-tags pessimizing-move
  inconsistent-missing-override unqualified-std-cast-call`.split(/\s+/);
const PRECOMPILE =
  "-x c++-header -fpch-instantiate-templates -Xclang -fno-pch-timestamp prefix.hpp -o prefix.pch".split(" ");
const COMPILE = "-include-pch prefix.pch -Xclang -fno-validate-pch -c unit.cpp -o answer.o".split(" ");
const LINK = `answer.o /usr/lib/wasm32-wasip1/crt1-command.o -L/usr/lib/wasm32-wasip1 -lc++ -lc++abi -lc
  -lwasi-emulated-signal /usr/lib/wasm32-unknown-wasip1/libclang_rt.builtins.a
  --allow-undefined-file=lib/child/process_wasm.imports
  --stack-first -z stack-size=1048576 --max-memory=1073741824 --strip-debug -o answer.wasm`.split(/\s+/);

const LOOP_GUARD = `#include <cstdio>
[[noreturn]] inline void lab_endless(const char* file, int line) {
  std::fflush(stdout);
  std::fprintf(stderr, "\\nrequirement failed: the loop at %s:%d does not end\\n", file, line);
  __builtin_trap();
}
`;

function guarded(source: string): string {
  const onTurn = "if (++lab_turns > 100000) lab_endless(__FILE_NAME__, __LINE__);";
  return withLoopGuards(parser.parse(source), source, onTurn, "long lab_turns = 0;");
}

const archive = cached(async (name) =>
  unpack(new Uint8Array(await (await fetchGzipped(`clang/${name}`)).arrayBuffer())),
);

async function treeOf(names: string[]): Promise<Tree> {
  const root: Tree = {};
  for (const [path, content] of (await Promise.all(names.map(archive))).flat()) {
    const parts = path.split("/");
    let folder = root;
    for (const part of parts.slice(0, -1)) {
      folder[part] ??= {};
      folder = folder[part] as Tree;
    }
    folder[parts[parts.length - 1]] = content;
  }
  return root;
}

/** The headers that the answer includes, other than its own. Parsing them takes most of the time. */
function prefixOf(files: Files): string {
  const includesIn = ([file, text]: [string, string]) =>
    text.split("\n").flatMap((line, index) => {
      const include = line.match(/^#include [<"](.+?)[>"]/);
      return include && !(include[1] in files) ? `#line ${index + 1} "${file}"\n${include[0]}\n` : [];
    });
  return Object.entries(files).flatMap(includesIn).join("");
}

let precompiled: { key: string; tree?: Tree } | undefined;

serve<Compilation, Compiled>(async ({ build, files, guardsLoops }, alive) => {
  const download = commands.clang(undefined, {}, { fetchProgress() {} });
  const [tree] = await Promise.all([treeOf(["patched", build.archive]), download]);
  if (!files) return {};
  alive();
  const decoder = new TextDecoder();
  let output = "";
  const stderr = (bytes: Uint8Array | null) => {
    if (bytes) output += decoder.decode(bytes, { stream: true });
  };
  const options = { stderr, decodeASCII: false };
  const sources = Object.keys(files).flatMap((name) => (name.endsWith(".cpp") ? [`my/${name}`] : []));
  const unit = [...sources, build.binding].map((path) => `#include "${path}"\n`).join("");
  const my = Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, guardsLoops ? guarded(text) : text]),
  );
  try {
    const warnings = [...build.warnings, ...STYLE_WARNINGS.map((name) => `-Wno-${name}`)];
    const flags = [...FLAGS, ...warnings, ...build.includes.map((folder) => `-I${folder}`)];
    const prefix = prefixOf(files);
    const key = build.archive + prefix.replace(/^#line .*/gm, "");
    if (precompiled?.key !== key) {
      const made = await commands["clang++"]([...flags, ...PRECOMPILE], { ...tree, "prefix.hpp": prefix }, options);
      precompiled = { key, tree: made };
    }
    const compiled = await commands["clang++"](
      [...flags, ...COMPILE],
      { ...precompiled.tree, my, "unit.cpp": FILLING_ALLOCATOR + (guardsLoops ? LOOP_GUARD : "") + unit },
      options,
    );
    // The answer comes first, so that it replaces the shipped class of the same name.
    const linked = await commands["wasm-ld"]([...LINK, ...build.objects], compiled, options);
    const module = await WebAssembly.compile(linked?.["answer.wasm"] as Uint8Array<ArrayBuffer>);
    return { module, warnings: warningsIn(output, files) };
  } catch (error) {
    if (!(error instanceof Exit)) throw error;
    return { errors: errorsIn(output, files) };
  }
});

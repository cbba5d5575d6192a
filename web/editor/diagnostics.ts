// Picks what a reader should see from the output of clang and the linker.
import diagnostics from "../../tools/exercise/editor/diagnostics.json" with { type: "json" };
import type { Files } from "../engine/command.ts";

const MAX_LENGTH = 4000;
const LISTED_WARNINGS = 5;
const LISTED_NOTES = 3;
const NO_LINE = "Look for a missing } or ; at the end of your file, and for a function that was renamed or removed.\n";
const NO_BITS = "This header exists only in GCC. Include the standard headers that you use, such as <vector>.\n";
const WARNING = /^\S+?:\d+:\d+: warning: /;

/** Each error or warning, with its source lines and notes. */
function diagnosticsIn(output: string): string[] {
  return output
    .replace(/^(In file included from .*|fatal error: too many errors.*|\d+ (warning|error).* generated\.)\n/gm, "")
    .replace(/(\.\/)?\bmy\//g, "")
    .split(/^(?=\S+ (?:warning|error|fatal error): )/m);
}

const isIn = (files: Files, text: string): boolean => text.split(":")[0] in files;

/** A diagnostic inside our headers keeps only its message, and the notes about the reader's lines. */
function atOwnLines(diagnostic: string, files: Files): string {
  const [first, ...notes] = diagnostic.split(/^(?=\S+ note: )/m);
  if (isIn(files, first)) return WARNING.test(first) ? first : diagnostic;
  const own = notes.filter((note) => isIn(files, note)).slice(0, LISTED_NOTES);
  return `${first.split("\n")[0].replace(/ due to requirement '.*'(?=: )/, "")}\n${own.join("") || NO_LINE}`;
}

export function errorsIn(output: string, files: Files): string {
  const errors = diagnosticsIn(output).filter((text) => !WARNING.test(text));
  const shown = [...new Set(errors.map((text) => atOwnLines(text, files)))].join("").slice(0, MAX_LENGTH);
  if (shown.includes("'bits/stdc++.h' file not found")) return shown + NO_BITS;
  const usesStd = Object.values(files).some((text) => text.match(diagnostics.uses_std_queue));
  if (!usesStd || !errors[0]?.match(diagnostics.plain_queue)) return shown;
  return `${shown.replaceAll(NO_LINE, "")}${diagnostics.plain_queue_remedy}\n`;
}

/** Only the warnings about the reader's `files`, and that of lib/node/fields.hpp about their types. */
export function warningsIn(output: string, files: Files): string {
  return diagnosticsIn(output)
    .filter((text) => WARNING.test(text) && (isIn(files, text) || text.includes("'have_one_name<")))
    .slice(0, LISTED_WARNINGS)
    .map((text) => atOwnLines(text, files))
    .join("")
    .replace(/'have_one_name<(.*), (.*)>' is deprecated: these two types/g, "$1 and $2")
    .replaceAll("hides overloaded virtual function", "overrides nothing, so the host never calls it")
    .replace(/'check_fields' is deprecated: | \[-W\S+\]$/gm, "")
    .slice(0, MAX_LENGTH);
}

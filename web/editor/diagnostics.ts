// Picks what a reader should see from the output of clang and the linker.
import type { Files } from "../engine/command.ts";

const MAX_LENGTH = 4000;
const LISTED_WARNINGS = 5;
const WARNING = /^(\S+?):\d+:\d+: warning: /;

/** Each error or warning, with its source lines and notes. */
function diagnosticsIn(output: string): string[] {
  return output
    .replace(/^(In file included from .*|\d+ (warning|error).* generated\.)\n/gm, "")
    .replace(/(\.\/)?\bmy\//g, "")
    .split(/^(?=\S+ (?:warning|error|fatal error): )/m);
}

export function errorsIn(output: string): string {
  const errors = diagnosticsIn(output).filter((text) => !WARNING.test(text));
  return errors.join("").slice(0, MAX_LENGTH);
}

/** Only the warnings about the reader's `files`, without their notes. */
export function warningsIn(output: string, files: Files): string {
  return diagnosticsIn(output)
    .filter((text) => (text.match(WARNING)?.[1] ?? "") in files)
    .slice(0, LISTED_WARNINGS)
    .map((text) => text.split(/^\S+ note: /m)[0].replace(/'check_fields' is deprecated: | \[-W\S+\]$/gm, ""))
    .join("")
    .slice(0, MAX_LENGTH);
}

// What the editor asks about the reader's code. Positions are offsets into `files[file]`.
import type { Files } from "../../engine/command.ts";

export interface Place {
  files: Files;
  file: string;
  at: number;
}

export interface Description {
  signature: string;
  doc: string;
}

export interface Suggestion extends Partial<Description> {
  name: string;
  /** One of CodeMirror's completion types, such as "method". */
  kind: string;
}

export interface Problem {
  file: string;
  from: number;
  to: number;
  message: string;
  /** A warning is for code that the checks accept, but that plain `node` does not run. */
  severity: "error" | "warning";
}

export interface Assistant {
  /** The names that may begin at this place. */
  suggest(place: Place): Promise<Suggestion[]>;
  /** The name that ends at this place. */
  describe(place: Place): Promise<Description | undefined>;
  problems(place: Place): Promise<Problem[]>;
}

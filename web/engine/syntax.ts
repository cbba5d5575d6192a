// What the editor and the engine find in a syntax tree, in any of the three languages.
import type { Tree } from "@lezer/common";

/** Characters that a word processor or a web page puts in the place of ASCII, outside strings and comments. */
export function typographyIn(tree: Tree, source: string): { from: number; to: number; message: string }[] {
  return [...source.matchAll(/[“”‘’–—−]/g)].flatMap(({ 0: character, index }) => {
    if (/String|Comment|RegExp|CharLiteral/.test(tree.resolveInner(index, 1).name)) return [];
    const plain = "“”".includes(character) ? '"' : "‘’".includes(character) ? "'" : "-";
    return { from: index, to: index + 1, message: `${character} is a typographic character. Type ${plain} instead.` };
  });
}

/** Runs `onEntry` before each loop of TypeScript or C++, and `onTurn` before each turn. Line numbers stay the same. */
export function withLoopGuards(tree: Tree, source: string, onTurn: string, onEntry?: string): string {
  const insertions: [number, string][] = [];
  tree.iterate({
    enter({ name, node }) {
      if (!/^(ForStatement|ForRangeLoop|WhileStatement|DoStatement)$/.test(name)) return;
      const body = name === "DoStatement" ? node.firstChild?.nextSibling : node.lastChild;
      if (!body || node.toTree().toString().includes("⚠")) return; // where the parser is unsure, change nothing
      if (onEntry) insertions.push([node.from, `{${onEntry}`], [node.to, "}"]);
      insertions.push([body.from, `{${onTurn}`], [body.to, "}"]);
    },
  });
  return withInsertions(source, insertions);
}

/** WebKit drops a function from the stack at `return f()`, and thereby the reader's line, except in a `try` block. */
export function withoutTailCalls(tree: Tree, source: string): string {
  const insertions: [number, string][] = [];
  tree.iterate({
    enter({ name, node }) {
      const parts = name === "ReturnStatement" ? node.toTree().toString() : "";
      if (!parts.includes("CallExpression") || node.parent?.toTree().toString().includes("⚠")) return;
      insertions.push([node.from, "try{"], [node.to, "}finally{}"]);
    },
  });
  return withInsertions(source, insertions);
}

function withInsertions(source: string, insertions: [number, string][]): string {
  insertions.sort(([a], [b]) => a - b);
  const pieces = insertions.map(([at, text], index) => source.slice(insertions[index - 1]?.[0] ?? 0, at) + text);
  return pieces.join("") + source.slice(insertions.at(-1)?.[0] ?? 0);
}

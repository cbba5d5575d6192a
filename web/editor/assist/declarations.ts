// The classes, functions and fields that a Python or C++ file declares, with their comments.
import type { SyntaxNode } from "@lezer/common";
import { parser as cpp } from "@lezer/cpp";
import { parser as python } from "@lezer/python";
import type { Description } from "./assistant.ts";

export interface Declaration extends Description {
  name: string;
  kind: "class" | "method" | "property";
  /** The class that it belongs to, or "". */
  owner: string;
  /** A field's type, a function's result, a class's bases, or what an alias stands for. */
  type: string;
  isPrivate: boolean;
}

function childrenOf(node: SyntaxNode | null): SyntaxNode[] {
  const children = [];
  for (let child = node?.firstChild; child; child = child.nextSibling) children.push(child);
  return children;
}

const oneLine = (text: string) => text.replace(/\s+/g, " ").trim();

function inPython(source: string): Declaration[] {
  const textOf = (node: SyntaxNode | null | undefined) => (node ? source.slice(node.from, node.to) : "");
  const annotationOf = (node: SyntaxNode) => textOf(node.getChild("TypeDef")).replace(/^(:|->)\s*/, "");

  function visit(node: SyntaxNode, owner: string, isInFunction: boolean): Declaration[] {
    const name = textOf(node.getChild("VariableName"));
    const body = node.getChild("Body");
    const isPrivate = name.startsWith("_");
    if (node.name === "AssignStatement") {
      const target = textOf(node.firstChild).match(isInFunction ? /^self\.(\w+)$/ : /^(\w+)$/)?.[1];
      if (!target || (isInFunction && !owner)) return [];
      const annotation = annotationOf(node);
      const value = textOf(node.getChild("AssignOp")?.nextSibling);
      const doc = source.slice(node.to).match(/^ *# *(.*)/)?.[1] ?? "";
      const signature = annotation ? `${target}: ${annotation}` : target;
      const kind = !owner && /^[A-Z][a-z]/.test(target) ? "class" : "property";
      return [{ name: target, kind, owner, signature, doc, type: annotation || value, isPrivate: target[0] === "_" }];
    }
    if (!body || !node.name.endsWith("Definition")) {
      return childrenOf(node).flatMap((child) => visit(child, owner, isInFunction));
    }
    if (isInFunction) return [];
    const docstring = textOf(body).match(/^:\s*"""([\s\S]*?)"""/)?.[1] ?? "";
    const doc = docstring.replace(/^ +/gm, "").trim();
    if (node.name === "FunctionDefinition") {
      const head = oneLine(source.slice(node.from, body.from)).replace(/^def (\w+)(?:\[.*?\](?=\())?/, "$1");
      const signature = head.replace(/(?<=\()self,? ?/g, "");
      const kind = /@property\s*$/.test(source.slice(0, node.from)) ? "property" : "method";
      return [{ name, kind, owner, signature, doc, type: annotationOf(node), isPrivate }, ...visit(body, owner, true)];
    }
    const members = visit(body, name, false);
    const fields = members.filter((member) => member.kind === "property" && !member.isPrivate);
    const constructs = members.find((member) => member.name === "__init__")?.signature.replace("__init__", name);
    const signature = constructs ?? `${name}(${fields.map((field) => field.signature).join(", ")})`;
    const type = textOf(node.getChild("ArgList")).slice(1, -1);
    return [{ name, kind: "class", owner, signature, doc, type, isPrivate }, ...members];
  }
  return visit(python.parse(source).topNode, "", false);
}

function inCpp(source: string): Declaration[] {
  const textOf = (node: SyntaxNode | null | undefined) => (node ? source.slice(node.from, node.to) : "");

  function docOf(node: SyntaxNode): string {
    const above = source
      .slice(Math.max(0, node.from - 800), node.from)
      .match(/(^ *\/\/\/.*\n)+ *(template.*\n *)?(?![\s\S])/m);
    const lines = above?.[0].match(/(?<=\/\/\/ ).*/g) ?? source.slice(node.to).match(/(?<=^;? *\/\/ ).*/);
    return lines?.join(" ") ?? "";
  }

  function visitClass(node: SyntaxNode, name: string): Declaration[] {
    let isPrivate = node.name === "ClassSpecifier";
    const members = childrenOf(node.getChild("FieldDeclarationList")).flatMap((child) => {
      if (child.name === "AccessSpecifier") isPrivate = textOf(child).startsWith("private");
      return visit(child, name).map((member) => (member.owner === name ? { ...member, isPrivate } : member));
    });
    const fields = members.filter((member) => member.kind === "property" && member.owner === name && !member.isPrivate);
    const signature = `${name}{${fields.map((field) => field.signature).join(", ")}}`;
    const type = textOf(node.getChild("BaseClassClause"));
    return [{ name, kind: "class", owner: "", signature, doc: docOf(node), type, isPrivate: false }, ...members];
  }

  function visit(node: SyntaxNode, owner: string): Declaration[] {
    const typeName = textOf(node.getChild("TypeIdentifier"));
    const declared = (name: string, kind: Declaration["kind"], signature: string, type: string, of = owner) => [
      { name, kind, owner: of, signature: oneLine(signature), doc: docOf(node), type, isPrivate: false },
    ];
    if (node.getChild("FieldDeclarationList")) return visitClass(node, typeName);
    if (node.name === "AliasDeclaration") {
      return declared(typeName, "class", textOf(node), textOf(node.getChild("TypeDescriptor")), "");
    }
    if (node.name === "EnumSpecifier") {
      const names = childrenOf(node.getChild("EnumeratorList")).flatMap((one) => textOf(one).match(/^\w+/) ?? []);
      const values = names.flatMap((name) => declared(name, "property", name, typeName, typeName));
      return [...declared(typeName, "class", `enum ${typeName}`, "", ""), ...values];
    }
    const inner = node.getChild("StructSpecifier") ?? node.getChild("ClassSpecifier") ?? node.getChild("EnumSpecifier");
    if (inner || !/^(FieldDeclaration|FunctionDefinition|Declaration)$/.test(node.name)) {
      return childrenOf(node).flatMap((child) => visit(child, owner));
    }
    const head = textOf(node).replace(/\[\[.*?\]\]|\b(virtual|static|inline|constexpr|explicit) |\s*[{;][\s\S]*/g, "");
    const [, type, name, parameters] =
      head.match(/^((?:[^=(<]|<.*>)+?[\s&*])(\w+)\s*(?:(\([\s\S]*\))[^)]*|=[\s\S]*)?$/) ?? [];
    if (!name || /^(friend|using)\b/.test(type)) return [];
    return declared(name, parameters ? "method" : "property", type + name + (parameters ?? ""), type);
  }
  return visit(cpp.parse(source).topNode, "");
}

const parsed = new Map<string, { source: string; declarations: Declaration[] }>();

export function declarationsIn(file: string, source: string): Declaration[] {
  const known = parsed.get(file);
  if (known?.source === source) return known.declarations;
  const declarations = file.endsWith(".py") ? inPython(source) : inCpp(source);
  parsed.set(file, { source, declarations });
  return declarations;
}

"""Makes the mistakes that readers often make, one at a time, in the Python solution of an exercise."""

import ast
import copy
import hashlib
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

LIMIT = 100  # on retries, loops, counters and sizes: generous, but finite
LOOSER: dict[type[ast.cmpop], type[ast.cmpop]] = {
    ast.Lt: ast.LtE, ast.LtE: ast.Lt, ast.Gt: ast.GtE, ast.GtE: ast.Gt, ast.Eq: ast.GtE, ast.NotEq: ast.Lt}
HELPERS = f"""
from itertools import islice as _islice

_replaying = False

def _replay(on_start):
    def wrapped(*arguments):
        global _replaying
        _replaying = True
        on_start(*arguments)
        _replaying = False
    return wrapped

def _empty(value):
    return type(value)() if isinstance(value, (int, float, str, bytes)) else None

def _set_capped_timer(node, name, ms):
    tries = vars(node).setdefault("_tries", {{}})
    tries[name] = tries.get(name, 0) + 1
    if tries[name] <= {LIMIT}:
        node.set_timer(name, ms)

def _bound(items):
    while len(items) > {LIMIT}:
        if isinstance(items, set):
            items.remove(min(items))
        else:
            del items[next(iter(items)) if isinstance(items, dict) else 0]
"""
RESETS_TRIES = 'vars(self).pop("_tries", None)'  # a retry limit counts the attempts since the last message
NOT_MUTATED = ("view", "__init__")  # a view only observes, and a missing field only crashes

Code = ast.stmt | ast.expr
Change = tuple[str, str, str]  # the kind of mistake, its description, and the code that replaces the original


@dataclass(frozen=True)
class Mutant:
    kind: str
    where: str  # CLASS.METHOD, FUNCTION or "module"
    what: str
    original: Code
    replacement: str

    @property
    def place(self) -> str:
        """Has no line number, so it stays the same when other code changes."""
        return f"{self.where} | {self.what} | {ast.unparse(self.original).splitlines()[0]}"

    @property
    def id(self) -> str:
        return hashlib.sha256(self.place.encode()).hexdigest()[:6]

    @property
    def lines(self) -> range:
        """Those of a loop's or a condition's body do not count."""
        first = self.original.lineno
        return range(first, (first if hasattr(self.original, "body") else self.original.end_lineno or first) + 1)

    def applied_to(self, source: str) -> str:
        tree = ast.parse(source)
        Replacer(self).visit(tree)
        for method in (one for one in ast.walk(tree) if isinstance(one, ast.FunctionDef)):
            if method.name == "on_message" and "_set_capped_timer" in self.replacement:
                method.body.insert(0, ast.parse(RESETS_TRIES).body[0])
            if method.name == "on_start" and "_replaying" in self.replacement:
                method.decorator_list.append(ast.Name("_replay"))
        return HELPERS + ast.unparse(tree)


@dataclass
class Replacer(ast.NodeTransformer):
    mutant: Mutant

    def visit(self, node: ast.AST) -> ast.AST | list[ast.stmt]:
        original, code = self.mutant.original, self.mutant.replacement
        position = ("lineno", "col_offset", "end_lineno", "end_col_offset")
        if type(node) is not type(original) or any(getattr(node, one) != getattr(original, one) for one in position):
            return self.generic_visit(node)
        return ast.parse(code).body if isinstance(node, ast.stmt) else ast.parse(code, mode="eval").body


def edited(node: Code, **fields: Any) -> str:
    return ast.unparse(copy.replace(node, **fields))


def indented(code: str) -> str:
    return textwrap.indent(code, "    ")


def own_call(node: ast.AST) -> str:
    """The name in `self.NAME(...)`, or an empty string."""
    match node:
        case ast.Call(ast.Attribute(ast.Name("self"), name)):
            return name
    return ""


def shortened(items: ast.expr) -> Iterator[tuple[str, str, ast.expr]]:
    for kind, what, bounds in (("early", "stops after 2 items", "2"), ("skip", "skips every second item", "0, None, 2"),
                               ("long loop", f"stops after {LIMIT} items", str(LIMIT))):
        yield kind, what, ast.parse(f"_islice(({ast.unparse(items)}), {bounds})", mode="eval").body


def loop_changes(node: Code) -> Iterator[Change]:
    match node:
        case ast.For():
            for kind, what, items in shortened(node.iter):
                yield kind, what, edited(node, iter=items)
        case ast.ListComp() | ast.SetComp() | ast.DictComp() | ast.GeneratorExp():
            first, *others = node.generators
            for kind, what, items in shortened(first.iter):
                loop = ast.comprehension(first.target, items, first.ifs, is_async=0)
                yield kind, what, edited(node, generators=[loop, *others])
        case ast.While(test, body):
            one_pass = "\n".join([f"if not ({ast.unparse(test)}): break", *map(ast.unparse, body)])
            for kind, count in (("early", 2), ("long loop", LIMIT)):
                yield kind, f"stops after {count} items", f"for _pass in range({count}):\n{indented(one_pass)}"


def limit_changes(node: Code) -> Iterator[Change]:
    code = ast.unparse(node)
    match node:
        case (ast.Expr(ast.Call(ast.Attribute(field, "add" | "append"))) | ast.Assign([*_, ast.Subscript(field)])
              ) if "." in ast.unparse(field):  # not a local variable
            yield "size", f"keeps the last {LIMIT}", f"{code}; _bound({ast.unparse(field)})"
        case ast.AugAssign(target, ast.Add(), ast.Constant(1)):
            yield "counter", f"counts only to {LIMIT}", f"if {ast.unparse(target)} < {LIMIT}: {code}"
        case ast.Expr(call) if own_call(call) == "set_timer":
            yield "retries", f"at most {LIMIT} retries", code.replace("self.set_timer(", "_set_capped_timer(self, ", 1)


def omissions(node: Code) -> Iterator[Change]:
    match node:
        case ast.Expr(ast.Call() as call):
            what = {"save": "not saved", "set_timer": "timer not set"}.get(own_call(call), "not called")
            yield what, what, "pass"
        case ast.Assign([ast.Tuple(fields)], value) if not any(isinstance(field, ast.Name) for field in fields):
            for field in fields:
                kept = ", ".join("_dropped" if one is field else ast.unparse(one) for one in fields)
                yield "field", f"{ast.unparse(field)} not set", f"{kept} = {ast.unparse(value)}"
        case ast.Assign([ast.Attribute() | ast.Subscript(), *_]) | ast.AugAssign() | ast.Delete():
            yield "field", "not changed", "pass"


def replay_changes(node: Code) -> Iterator[Change]:
    """For code that runs both when a change is made and when on_start() replays it."""
    code = ast.unparse(node)
    for _, what, omitted in omissions(node):
        yield "replay", f"{what} in replay", f"if _replaying:\n{indented(omitted)}\nelse:\n{indented(code)}"
    match node:
        case ast.Attribute(ast.Name("record"), _, ast.Load()):
            yield "replayed field", "lost in replay", f"_empty({code}) if _replaying else {code}"


def condition_changes(node: Code) -> Iterator[Change]:
    match node:
        case ast.Compare(_, [operator]) if type(operator) in LOOSER and "'" not in ast.unparse(node):
            looser = edited(node, ops=[LOOSER[type(operator)]()])
            yield "comparison", looser, looser
        case ast.BoolOp(_, terms):
            for term in terms:
                others = [one for one in terms if one is not term]
                yield "term", f"without {ast.unparse(term)}", edited(node, values=others)
        case ast.If(_, body, []):
            is_guard = isinstance(body[-1], ast.Return | ast.Continue | ast.Break)
            yield "condition", "never" if is_guard else "always", edited(node, test=ast.Constant(not is_guard))


def value_changes(node: Code) -> Iterator[Change]:
    match node:
        case ast.Call() if own_call(node) == "now":
            yield "clock", "wall clock", "self.wall_clock()"
        case ast.Call(ast.Name("min" | "max"), [left, right]) | ast.BinOp(left, ast.Add() | ast.Sub(), right):
            for operand in (left, right) if isinstance(node, ast.Call) else (left,):
                yield "operand", f"only {ast.unparse(operand)}", ast.unparse(operand)
        case ast.Call(ast.Name("sorted" | "set" as name), [items]):
            yield "collection", f"without {name}()", f"list({ast.unparse(items)})"
        case ast.Dict(keys, values):
            for at, key in enumerate(keys):
                if key and (other := ast.unparse(values[at - 1])) != ast.unparse(values[at]):
                    mixed_up = [*values[:at], values[at - 1], *values[at + 1:]]
                    yield "entry", f"{ast.unparse(key)}: {other}", edited(node, values=mixed_up)


def scopes_of(tree: ast.Module) -> Iterator[tuple[str, ast.stmt]]:
    """Leaves out a Problem, which is the check itself."""
    for one in tree.body:
        if isinstance(one, ast.FunctionDef):
            yield one.name, one
        elif isinstance(one, ast.Assign | ast.AnnAssign):
            yield "module", one
        elif isinstance(one, ast.ClassDef) and "Problem" not in map(ast.unparse, one.bases):
            yield from ((f"{one.name}.{method.name}", method) for method in one.body
                        if isinstance(method, ast.FunctionDef) and method.name not in NOT_MUTATED)


def mutants_of(source: str) -> Iterator[Mutant]:
    scopes = list(scopes_of(ast.parse(source)))
    replayed = {where.replace("on_start", own_call(call)) for where, scope in scopes if where.endswith(".on_start")
                for loop in ast.walk(scope) if isinstance(loop, ast.For) for call in ast.walk(loop)}
    for where, scope in scopes:
        makers = [loop_changes, limit_changes, omissions, condition_changes, value_changes]
        makers += [replay_changes] if where in replayed else []
        for node in (one for one in ast.walk(scope) if isinstance(one, ast.stmt | ast.expr)):
            yield from (Mutant(kind, where, what, node, code) for make in makers for kind, what, code in make(node))

"""The commands that the book and the docs print need no program or flag that a Mac lacks, and nothing that
only exists inside the container that ./lab uses there."""

import re
import shlex
import subprocess
import tomllib
import unittest
from pathlib import Path

from documents import ROOT, documents

LINUX_ONLY = {
    "free", "getent", "ip", "md5sum", "nproc", "numfmt", "pidof", "setsid", "sha1sum", "sha256sum", "shuf", "ss",
    "stdbuf", "tac", "taskset", "timeout", "truncate", "unshare", "watch", "wget", "xdg-open",
}
# The flags that mean the same to GNU's programs and to those of macOS. Long flags are never among them.
COMMON_FLAGS = {
    "base64": "d", "cat": "nsv", "chmod": "R", "cp": "RafinprLP", "cut": "bcdfs", "date": "u", "df": "hkP",
    "du": "achks", "grep": "ABCEFHIcefhilmnoqrsvwx", "head": "cn", "ln": "fns", "ls": "RSadhlrt", "mkdir": "mp",
    "mktemp": "d", "mv": "finv", "readlink": "", "rm": "Rfirv", "rmdir": "p", "sed": "Een", "sort": "fhknrstu",
    "stat": "", "tail": "Fcfn", "tee": "a", "touch": "acmrt", "tr": "cds", "uniq": "cdu", "wc": "clmw",
    "xargs": "ILPn",
}
BEFORE_A_COMMAND = re.compile(r"do|then|else|if|while|until|time|sudo|env|exec|[{!]|\w+=.*")
# zsh, the shell of macOS, stops at a pattern that matches no file.
UNQUOTED_PATTERN = re.compile(r"(?:https?://|127\.0\.0\.1|localhost)\S*[?\[]|=\S*\[")
# The beginning of a command that needs the course's toolchain or its builds.
NEEDS_LAB = r"(?:\./)?(?:build/|\.lab/|examples/|tools/)[^\s`]+ |(?:python3|node) (?:examples|tools)/|cmake |ctest "
# An exported project is built outside the course, in build/ itself. The course's own builds are in build/PRESET.
IN_EXPORTED_PROJECT = re.compile(r"(cmake (-B|--build) build|build/node)( |$)")


def commands_in(script: str) -> list[list[str]]:
    """The words of each simple command, those inside $(...) too."""
    lexer = shlex.shlex(script.replace("\\\n", " ").replace("\n", "\n;"), posix=True, punctuation_chars=True)
    lexer.whitespace_split = True
    commands, nested = [[]], []
    for word in lexer:
        if re.fullmatch(r"[;&|()]+", word):
            commands.append([])
        elif commands[-1] or not BEFORE_A_COMMAND.fullmatch(word):
            commands[-1].append(word)
        nested += [inner.split() for inner in re.findall(r"\$\(([^()]+)\)", word)]
    return [words for words in commands + nested if words]


def problems_in(script: str) -> list[str]:
    found = UNQUOTED_PATTERN.findall(re.sub(r"""'[^']*'|"[^"]*"|\s#.*""", "", script))
    for program, *words in commands_in(script):
        if program in LINUX_ONLY:
            found.append(program)
        if program in COMMON_FLAGS:
            common = re.compile(rf"-[{COMMON_FLAGS[program]}\d]*[^A-Za-z]*|[^-].*|", re.DOTALL)
            found += [f"{program} {word}" for word in words if not common.fullmatch(word)]
    return found


def typed_in(transcript: str) -> list[str]:
    return re.findall(r"(?m)^ *\$ ((?:.*\\\n)*.*)", transcript)


def scripts_in(page: str) -> list[str]:
    """Shell blocks, the commands of console blocks and of tables, and inline code that runs a standard program."""
    scripts = re.findall(rf"`((?:curl|{'|'.join(COMMON_FLAGS)}) [^`\n]+)`", page)
    for language, text in re.findall(r"(?ms)^ *```(sh|bash|shell|console|text(?=\n\./lab ))\n(.*?)^ *```", page):
        scripts += typed_in(text) if language == "console" else [text]
    for rows in re.findall(r"(?m)^\| command \| what it does \|\n((?:\|.*\n)+)", page):
        scripts += re.findall(r"(?m)^\| `([^`]+)`", rows)
    return scripts


def suggested_by(declaration: Path) -> list[str]:
    """The commands that ./lab up prints. Two spaces separate each from its description."""
    system = tomllib.loads(declaration.read_text())
    tables = (system, *system.get("engine", {}).values())
    return [line.split("  ")[0] for table in tables for line in table.get("try", [])]


def published_by(command: list[str]) -> set[str]:
    script = 'LAB_ROOT=.; for sh in sets early container_ports; do . tools/setup/$sh.sh; done; ports_to_publish "$@"'
    return set(re.findall(r"\d+", subprocess.check_output(["bash", "-c", script, "-", *command], cwd=ROOT, text=True)))


def only_inside(text: str, open_ports: set[str]) -> list[str]:
    """What a page or a transcript expects of the reader's own shell and browser, although a container has it."""
    spans = re.findall(rf"`((?:{NEEDS_LAB}|\./lab run )[^`\n]*)`", text)
    found = []
    for words in [words for script in {*scripts_in(text), *typed_in(text), *spans} for words in commands_in(script)]:
        if words[:2] in (["./lab", "run"], ["../../lab", "run"]):
            open_ports = open_ports | published_by(words[1:])
            if "--peers" in words and not published_by(words[1:]):
                found.append(f"needs --port: {' '.join(words)}")
        elif IN_EXPORTED_PROJECT.match(" ".join(words)):
            continue
        elif words[0] != "./lab" and re.search(rf"^(?:{NEEDS_LAB})|[ @](?:build|\.lab)/", " ".join(words) + " "):
            found.append(f"needs ./lab run: {' '.join(words)}")
    ports = set(re.findall(r"(?:http|ws)://(?:127\.0\.0\.1|localhost):(\d+)", text))
    return sorted(found) + [f"closed port: {port}" for port in sorted(ports - open_ports)]


class Portable(unittest.TestCase):
    def test_every_printed_command(self):
        scripts = {page: scripts_in(page.read_text()) for page in documents()}
        scripts |= {file: typed_in(file.read_text()) for file in ROOT.glob("src/generated/*.txt")}
        scripts |= {file: suggested_by(file) for file in ROOT.glob("examples/*/system*.toml")}
        self.assertGreater(sum(map(len, scripts.values())), 300)
        for file, own in scripts.items():
            with self.subTest(str(file.relative_to(ROOT))):
                self.assertEqual([problem for script in own for problem in problems_in(script)], [])

    def test_no_command_has_a_comment(self):
        """An interactive zsh passes # and the words after it to the command."""
        quoted_or_here_document = r"""(?ms)<<-? *['"]?(\w+).*?^\s*\1$|'[^']*'|"[^"]*\""""
        for page in documents():
            with self.subTest(str(page.relative_to(ROOT))):
                scripts = [re.sub(quoted_or_here_document, "_", script) for script in scripts_in(page.read_text())]
                self.assertEqual(re.findall(r"(?m)(?:^|\s)(#.*)", "\n".join(scripts)), [])

    def test_what_a_mac_lacks_is_found(self):
        for page, expected in {
            "```console\n$ timeout 10 ./worker\ntimeout in the output\n```": ["timeout"],
            "```sh\ncp -a a b && # it's fine\n  mv -T \\\n --backup b c\n```": ["mv -T", "mv --backup"],
            "```sh\nfor n in 1; do A=1 sudo shuf f | grep -oP x; done\n```": ["shuf", "grep -oP"],
            '```sh\nmake -j"$(nproc)" $(date -d now)\n```': ["date -d", "nproc"],
            "Run `sed -i s/a/b/ file` with a `timeout`.": ["sed -i"],
            "| command | what it does |\n|---|---|\n| `nproc` | Has no `timeout`. |\n": ["nproc"],
            "```sh\ncurl http://a/b?c=1\ncurl 'http://a/b?c=1' --timeout 1 | tail -2\n```": ["http://a/b?"],
        }.items():
            self.assertEqual([problem for script in scripts_in(page) for problem in problems_in(script)], expected)

    def test_the_book_works_from_outside_a_container(self):
        systems = re.findall(r'(?m)^name = "(.*)"', "".join(map(Path.read_text, ROOT.glob("examples/*/system*.toml"))))
        open_ports = published_by(["up", "book", *systems]) | published_by(["prometheus"])
        for file in [*ROOT.glob("src/**/*.md"), *ROOT.glob("src/generated/*.txt")]:
            if file.name not in ("prerequisites.md", "other-setups.md"):  # these also describe other routes
                with self.subTest(str(file.relative_to(ROOT))):
                    self.assertEqual(only_inside(file.read_text(), open_ports), [])

    def test_what_only_a_container_has_is_found(self):
        for text, expected in {
            "$ build/release/partition | head": ["needs ./lab run: build/release/partition"],
            "$ cmake --build build/debug": ["needs ./lab run: cmake --build build/debug"],
            "$ ./lab linearize .lab/a; cat .lab/a": ["needs ./lab run: cat .lab/a"],
            "$ node examples/02-store/node.ts": ["needs ./lab run: node examples/02-store/node.ts"],
            "$ ./lab run a --peers b": ["needs --port: ./lab run a --peers b"],
            "Run `node examples/a.ts`, in `build/debug`.": ["needs ./lab run: node examples/a.ts"],
            "`./lab run a --port 4209`: http://127.0.0.1:4209 http://localhost:4210": ["closed port: 4210"],
        }.items():
            self.assertEqual(only_inside(text, set()), expected)

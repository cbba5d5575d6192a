"""In one exercise of each harness, a correct answer passes in a style that differs from our solutions'."""

import re

from answer_test import AnswerTest, commands

# Each exercise, with its reader's class.
CLASSES = {"hand-out": "Queue", "replicate": "Store", "broadcast": "Chat", "raft": "Node", "relay": "Shop",
           "reconnect": "Client"}

USING_STD = "#include <bits/stdc++.h>\nusing namespace std;\n"
IMMOVABLE = "  mutex mutex_;\n  unique_ptr<int> owned_ = make_unique<int>();\n"
# This fails on any name that a reader could have chosen as private, if a base class uses it.
PRIVATE_NAMES = """    def __getattribute__(self, name):
        assert not (name[0] == "_" and name[1].islower()), name
        return super().__getattribute__(name)

"""
TYPES_IN_A_NAMESPACE = "namespace Ids {\n  // {\n  export namespace Own {\n    export type Id = number;\n  }\n}\n"
# Further replacements, in whichever file has their text.
EDITS = {
    ("replicate", "c++"): [("Config config_;", "const Config& config_;")],
    ("relay", "python"): [
        ("from dataclasses import", "from collections import OrderedDict\nfrom dataclasses import"),
        ('"outbox", set[int], set[int]()', '"outbox", OrderedDict[int, int], OrderedDict()'),
        ("self.outbox.add(len(self.orders))", "self.outbox[len(self.orders)] = request.photo"),
        ("self.outbox.discard(message.order)", "self.outbox.pop(message.order, None)"),
    ],
}


def restyled(text, language, name):
    """Returns the text, and whether it has the class."""
    if language == "c++":
        text = re.sub(r"(?m)^(?=namespace |struct |class |using )", USING_STD, text, count=1)
        return re.subn(rf"(?m)^(class|struct) {name}\b.*{{\n", rf"\g<0>{IMMOVABLE}", text)
    if language == "python":
        return re.subn(rf"(?m)^class {name}\b.*:\n", rf"\g<0>{PRIVATE_NAMES}", text)
    return re.subn(rf"(?m)^(export )?class {name}\b", rf"{TYPES_IN_A_NAMESPACE}enum Kind {{ One }}\n\g<0>", text)


class Styles(AnswerTest):
    def check_in(self, language):
        for name, class_name in CLASSES.items():
            with self.subTest(name):
                exercise = commands.in_language(name, language)
                step = {"raft": 5, "relay": 2}.get(name)
                files = (exercise.at_step(step) if step else exercise).solved()
                results = {file: restyled(files[file], language, class_name) for file in exercise.files}
                self.assertEqual(sum(count for _, count in results.values()), 1)
                files |= {file: text for file, (text, _) in results.items()}
                for old, new in EDITS.get((name, language), []):
                    [file] = [file for file in exercise.files if old in files[file]]
                    files[file] = files[file].replace(old, new)
                commands.write_files(files, self.mine / name)
                self.run_tool("check", name, "--seeds", "6", *(["--step", str(step)] if step else []), status=0)

    def test_cpp_may_use_namespace_std_and_immovable_members(self):
        self.check_in("c++")

    def test_python_may_use_any_private_name_and_an_ordered_dict(self):
        self.check_in("python")

    def test_typescript_may_use_enums_and_namespaces_of_types(self):
        self.check_in("typescript")

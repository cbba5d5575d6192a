"""Each rule of a chapter is seen to fail on a session that breaks it, and to pass a sound one."""

from book_check import captures, capturing, self_check, sessions, times
from book_check.check import pages_of
from book_check.page import read

from .sample import OPEN_QUESTION, QUESTIONS, ROOT, SampleChapter

PAGE = "src/first.md"
TABLE = "tools/book/sessions.txt"
STATED = "About 44 minutes: 3 to read, 1 to run, 40 to do."


class SoundChapter(SampleChapter):
    def test_nothing_is_found_in_a_sound_chapter(self):
        self.assertEqual(self.problems(), [])


class Sessions(SampleChapter):
    def test_a_page_in_no_row(self):
        self.replace(TABLE, "folder/second.md ", "")
        self.assert_finds("sessions", "in no row")

    def test_a_page_in_two_rows(self):
        self.append(TABLE, "beyond first.md\n")
        self.assert_finds("sessions", "more than one row")

    def test_a_row_that_names_no_page(self):
        self.append(TABLE, "beyond third.md\n")
        self.assert_finds("sessions", "no page third.md")

    def test_a_line_that_is_no_row(self):
        self.append(TABLE, "session two first.md\n")
        self.assert_finds("sessions", "is no row")

    def test_an_introduction_that_tells_another_session(self):
        row = "# All\n\n| 1 | [First](first.md) |\n\n[x](reference/prerequisites.md)\n"
        self.write("src/introduction.md", row)
        self.append("src/SUMMARY.md", "- [All](introduction.md)\n")
        self.append(TABLE, "beside introduction.md\n")
        self.assertEqual(self.problems(), [])
        self.replace("src/introduction.md", "(first.md)", "(folder/second.md)")
        self.assert_finds("sessions", "session 1")
        self.replace("src/introduction.md", "| 1 |", "| 2 |")
        self.assert_finds("sessions", "session 2")


class Beyond(SampleChapter):
    def setUp(self):
        super().setUp()
        self.replace(TABLE, "beside folder/second.md ", "beyond folder/second.md\nbeside ")
        self.replace(
            "src/folder/second.md",
            "# Second\n",
            "# Second\n\nAbout 0 minutes: 0 to read, 0 to run, 0 to do.\n",
        )

    def test_a_session_that_needs_what_comes_after_it(self):
        self.replace(PAGE, "See [P", "Read [this](folder/second.md) first. See [P")
        self.assert_finds("beyond", "folder/second.md is beyond the session")

    def test_a_link_for_those_who_go_on(self):
        self.append(PAGE, "## Beyond the session\n\nGo on with [this](folder/second.md#why-so).\n")
        self.assertEqual(self.problems(), [])

    def test_a_link_behind_that_section(self):
        self.append(PAGE, "## Beyond the session\n\nMore.\n\n## Last\n\n[x](folder/second.md)\n")
        self.assert_finds("beyond", "is beyond the session")

    def test_its_minutes_are_no_part_of_a_session(self):
        self.append("src/folder/second.md", "\n### Exercise: Go on (80 minutes)\n")
        self.replace(
            "src/folder/second.md",
            "About 0 minutes: 0 to read, 0 to run, 0 to do.",
            "About 80 minutes: 0 to read, 0 to run, 80 to do.",
        )
        self.assertEqual(self.problems(), [])

    def test_it_states_its_minutes_all_the_same(self):
        self.replace("src/folder/second.md", "About 0 minutes:", "Takes no time:")
        self.assert_finds("time", "How long".lower())


class Shape(SampleChapter):
    def print_below(self, command: str) -> None:
        """The sample's transcript prints what this command does."""
        self.write("tools/book/captures/greeting.txt", f"run {command}\n")
        text = capturing.fresh(self.root, captures.read(self.root, "greeting")).text
        self.write("src/generated/greeting.txt", text)

    def test_a_transcript_that_is_too_long(self):
        self.print_below("seq 8")
        self.assertEqual(self.problems(), [])
        self.print_below("seq 9")
        self.assert_finds("size", "9 lines: 8 are the most")

    def test_a_transcript_that_is_too_wide(self):
        self.print_below(f"true {'x' * 80}")
        self.assert_finds("size", "wider than the text")

    def test_a_listing_that_is_too_long_unless_it_is_folded_away(self):
        code = "// ANCHOR: long\n" + "int a();\n" * 26 + "// ANCHOR_END: long\n"
        self.write("examples/long.hpp", code)
        listing = "\n```cpp\n{{#include ../examples/long.hpp:long}}\n```\n\n"
        self.replace(PAGE, "## Exercises\n", f"{listing}## Exercises\n")
        self.replace(PAGE, STATED, "About 46 minutes: 5 to read, 1 to run, 40 to do.")
        self.assert_finds("size", "26 lines: 25 are the most")
        self.replace(PAGE, listing, f"\n<details>\n<summary>Long</summary>\n{listing}</details>\n\n")
        self.replace(PAGE, "About 46 minutes: 5 to read", "About 44 minutes: 3 to read")
        self.assertEqual(self.problems(), [])

    def test_a_table_column_without_a_heading(self):
        table = "\n| Property | `raft` |\n|---|--:|\n| | yes |\n\n"
        self.replace(PAGE, "## Exercises\n", f"{table}## Exercises\n")
        self.assertEqual(self.problems(), [])
        self.replace(PAGE, "| Property |", "| |")
        self.assert_finds("table", "no heading")

    def test_a_closed_contract_and_a_solution_without_its_class(self):
        for title, tag in (("The contract", '<details class="contract" open>'),
                           ("One solution", '<details class="solution">')):
            self.replace(PAGE, "## Next", f"{tag}\n<summary>{title}</summary>\n\nText.\n\n</details>\n\n## Next")
            self.assertEqual(self.problems(), [])
            self.replace(PAGE, tag, "<details>")
            self.assert_finds("fold", tag)
            self.replace(PAGE, f"<details>\n<summary>{title}", f"{tag}\n<summary>{title}")

    def test_a_page_without_a_way_on(self):
        self.replace(PAGE, "## Next", "## The end")
        self.assert_finds("next", "what comes?")

    def test_a_way_on_that_leads_elsewhere(self):
        self.replace(TABLE, "session 1 first.md\nbeside folder/second.md ",
                     "session 1 first.md\nsession 2 folder/second.md\nbeside ")
        found = [problem for problem in self.problems() if problem.rule == "next"]
        self.assertTrue(any("the next page is folder/second.md" in one.what for one in found), found)

    def test_a_way_on_that_skips_a_page_between_the_sessions(self):
        self.replace(TABLE, "beside folder/second.md ", "between folder/second.md\nbeside ")
        found = [problem for problem in self.problems() if problem.rule == "next"]
        self.assertTrue(any("the next page is folder/second.md" in one.what for one in found), found)

    def test_contents_in_another_order_than_the_next_links(self):
        self.replace(TABLE, " reference/prerequisites.md", "\nbetween reference/prerequisites.md")
        self.assertTrue(any("not the next top-level entry" in one.what for one in self.problems()))

    def test_a_route_whose_times_are_not_those_of_its_pages(self):
        minutes = times.stated(read(self.root / PAGE))[1][0]
        self.replace("src/SUMMARY.md", "- [Second]", "  - [Routes](routes.md)\n- [Second]")
        self.replace(TABLE, "beside ", "beside routes.md ")
        page = "# Routes\n\n[Setup](reference/prerequisites.md)\n\n| Page | Minutes |\n|---|---|\n"
        page += "| [First](first.md) | {} |\n\nAbout {} hours in all.\n"
        hours = round(minutes / 30) / 2
        self.write("src/routes.md", page.format(minutes, hours))
        self.assertEqual(self.problems(), [])
        self.write("src/routes.md", page.format(minutes + 1, hours))
        self.assert_finds("route", f"state {minutes} minutes")
        self.write("src/routes.md", page.format(minutes, hours + 0.5))
        self.assert_finds("route", "this route takes")


class Times(SampleChapter):
    def minutes(self) -> times.Minutes:
        pages = pages_of(self.root)
        return times.counted(self.root, pages["first.md"], captures.read_times(self.root))

    def test_a_page_that_does_not_say_how_long_it_takes(self):
        self.replace(PAGE, STATED, "Some time.")
        self.assert_finds("time", f"says how long this takes: {STATED}")

    def test_one_that_says_so_too_late(self):
        self.replace(PAGE, STATED + "\n", "")
        self.append(PAGE, f"## How long\n\n{STATED}\n")
        self.assert_finds("time", "no line before the first section")

    def test_figures_that_do_not_add_up(self):
        self.replace(PAGE, STATED, STATED.replace("44", "43"))
        self.assert_finds("time", "43 is not the sum")

    def test_a_figure_that_is_off_by_more_than_a_quarter(self):
        self.replace(PAGE, STATED, "About 34 minutes: 3 to read, 1 to run, 30 to do.")
        self.assertEqual(self.problems(), [])
        self.replace(
            PAGE, "34 minutes: 3 to read, 1 to run, 30", "33 minutes: 3 to read, 1 to run, 29"
        )
        self.assert_finds("time", "29 to do, but 40.0 are counted")

    def test_a_small_figure_may_be_off_by_a_minute(self):
        self.replace(PAGE, STATED, "About 43 minutes: 3 to read, 0 to run, 40 to do.")
        self.assertEqual(self.problems(), [])
        self.replace(PAGE, "43 minutes: 3 to read, 0", "45 minutes: 3 to read, 2")
        self.assert_finds("time", "2 to run, but 0.5 are counted")

    def test_an_exercise_without_minutes(self):
        self.append(PAGE, "\n## Exercise 2: Greet nobody\n")
        self.assert_finds("time", "an exercise says how long it takes")

    def test_150_words_are_a_minute(self):
        before = self.minutes().read
        self.append(PAGE, "\n" + "word " * 150 + "[a *b*](first.md)<br>c `d e f`\n")
        self.assertAlmostEqual(self.minutes().read - before, 1 + 3 / 150)

    def test_playgrounds_pictures_choices_and_proofs_take_time(self):
        for text, minutes in (
            ('<lab-playground name="a"></lab-playground>', 3),
            ('<lab-figure name="a">\n</lab-figure>', 1),
            ("```mermaid\nflowchart LR\n```", 1),
            ('<details class="choice">\n<summary></summary>\n\nRight.\n\n</details>', 0.25),
            (f"{times.PROOF}\n{'word ' * 150}\n\n## After\n\n{'word ' * 149}", 3),
        ):
            before = self.minutes().sum
            self.append(PAGE, f"\n{text}\n")
            self.assertAlmostEqual(self.minutes().sum - before, minutes, msg=text)

    def test_10_lines_of_code_are_a_minute(self):
        before = self.minutes().read
        code = "// ANCHOR: long\n" + "int a;\n\n" * 10 + "// ANCHOR_END: long\n"
        self.write("examples/long.hpp", code)
        self.append(PAGE, "\n```cpp\n{{#include ../examples/long.hpp:long}}\n```\n")
        self.assertAlmostEqual(self.minutes().read - before, 1)

    def test_what_is_folded_away_takes_no_time_but_its_summary(self):
        before = self.minutes()
        self.append(
            PAGE,
            "\n<details>\n<summary>three more words</summary>\n\n"
            + "word " * 400
            + "\n\n```text\na\n```\n\n</details>\n",
        )
        self.assertAlmostEqual(self.minutes().read - before.read, 3 / 150)

    def test_what_only_looks_folded_away_takes_time(self):
        before = self.minutes().read
        self.append(PAGE, "\nThe tag `<details>` is one\n\n" + "word " * 147 + "\n")
        self.assertAlmostEqual(self.minutes().read - before, 151 / 150)

    def test_the_text_of_an_exercise_belongs_to_its_minutes(self):
        before = self.minutes()
        self.replace(PAGE, "Greet them.\n", "word " * 400 + "\n\n```text\na\n```\n")
        self.assertEqual(self.minutes(), before)

    def test_a_command_takes_half_a_minute_and_what_it_was_measured_to_take(self):
        self.assertAlmostEqual(self.minutes().run, 0.5)
        captures.write_times(self.root, {"greeting": 90, "another": 7})
        self.assertAlmostEqual(self.minutes().run, 2.0)

    def test_of_a_transcript_in_parts_the_parts_count_that_are_shown(self):
        self.write("tools/book/captures/two.txt", "part one\nrun echo 1\npart two\nrun echo 2\n")
        self.write(
            "src/generated/two.txt",
            "# ANCHOR: one\n$ echo 1\n1\n# ANCHOR_END: one\n"
            "# ANCHOR: two\n$ echo 2\n2\n# ANCHOR_END: two\n",
        )
        captures.write_times(self.root, {"two:one": 600, "two:two": 60})
        self.append(PAGE, "\n```console\n{{#include generated/two.txt:two}}\n```\n")
        self.assertAlmostEqual(self.minutes().run, 2.0)

    def test_a_session_that_takes_more_than_90_minutes(self):
        self.replace(PAGE, "(40 minutes)", "(90 minutes)")
        self.replace(PAGE, STATED, "About 94 minutes: 3 to read, 1 to run, 90 to do.")
        self.assert_finds("session-time", "session 1 takes 93.1 minutes: 90 are the most")

    def test_a_session_whose_pages_say_that_it_takes_more(self):
        self.replace(PAGE, "(40 minutes)", "(80 minutes)")
        self.replace(PAGE, STATED, "About 94 minutes: 3 to read, 1 to run, 90 to do.")
        self.assert_finds("session-time", "session 1 takes 94 minutes by its pages")

    def test_a_session_that_leaves_the_reader_less_than_30_minutes_of_work(self):
        self.replace(PAGE, "(40 minutes)", "(29 minutes)")
        self.replace(PAGE, STATED, "About 33 minutes: 3 to read, 1 to run, 29 to do.")
        self.assert_finds("session-time", "session 1 leaves 29.5 minutes")

    def test_the_table_names_pages_and_sessions(self):
        lines = times.table(
            times.by_session(self.root, pages_of(self.root), sessions.read(self.root))
        )
        self.assertRegex(lines[1], r"^  first\.md +2\.\d +0\.5 +40\.0 +4\d\.\d$")
        self.assertRegex(lines[2], r"^session 1 +2\.\d +0\.5 +40\.0 +4\d\.\d$")


class Parts(SampleChapter):
    def add_part(self, minutes: int, total: int):
        part = f"## Part 2\n\n## Exercise: More ({minutes} minutes)\n\n"
        self.replace(PAGE, "## Self-check", part + "## Self-check")
        self.replace(PAGE, STATED, f"About {total + 4} minutes: 3 to read, 1 to run, {total} to do.")

    def test_two_parts_may_take_more_than_90_minutes_together(self):
        self.add_part(80, 120)
        self.assertEqual(self.problems(), [])

    def test_a_second_part_that_is_too_long(self):
        self.add_part(91, 131)
        self.assert_finds("session-time", "session 1, part 2 takes 93.")

    def test_a_page_can_start_a_part(self):
        self.add_part(5, 45)
        self.replace(PAGE, "## Next", "## Part 3\n\n## Next")
        self.assertEqual(self.problems(), [])
        self.replace(PAGE, "to do.", "to do. Part 2 of the session starts here.")
        self.assert_finds("session-time", "has 4 parts")


class Variants(SampleChapter):
    def add(self, attribute: str, text: str):
        self.append(PAGE, f"\n<div {attribute}>\n\n{text}\n\n</div>\n")

    def minutes(self) -> float:
        return times.counted(self.root, read(self.root / PAGE), {}).sum

    def test_only_the_longer_way_counts(self):
        before = self.minutes()
        self.add('class="on-machine"', "word " * 300)
        self.add('class="in-browser"', "word " * 150)
        self.assertAlmostEqual(self.minutes() - before, 2)
        self.add('class="in-browser"', "word " * 750)
        self.assertAlmostEqual(self.minutes() - before, 5.5, places=1)

    def test_only_one_language_counts(self):
        before = self.minutes()
        self.add('data-only="cpp"', "word " * 150)
        self.add('data-only="python typescript"', "word " * 150)
        self.assertAlmostEqual(self.minutes() - before, 1)

    def test_an_unknown_language(self):
        self.add('data-only="rust"', "Words.")
        self.assert_finds("variant", '"rust" is not one of')

    def test_one_way_inside_the_other(self):
        self.add('class="on-machine"', '<div class="in-browser">\n\nWords.\n\n</div>')
        self.assert_finds("variant", "inside another way")

    def test_a_block_without_blank_lines(self):
        self.append(PAGE, '\n<div class="in-browser">\nWords.\n</div>\n')
        self.assert_finds("variant", "blank line")

    def test_a_command_that_a_visitor_sees(self):
        self.replace(PAGE, "on-machine", "in-browser")
        self.assert_finds("visitor", "cannot follow")

    def test_a_local_address_that_a_visitor_sees(self):
        self.append(PAGE, "\nOpen <http://127.0.0.1:4100>.\n")
        self.assert_finds("visitor", "cannot follow")

    def test_a_figure_needs_its_still_and_its_words(self):
        self.write("src/figures/ring.svg", "<svg></svg>\n")
        figure = '<lab-figure name="ring">\n{{#include figures/ring.svg}}\n</lab-figure>\n'
        self.append(PAGE, "\n" + figure)
        self.assert_finds("diagram-words", "no <details>")
        self.append(PAGE, f"\n<details>\n<summary>Words</summary>\n\n{'word ' * 8}\n\n</details>\n")
        self.assertEqual(self.problems(), [])
        self.replace(PAGE, 'name="ring"', 'name="cap"')
        self.assert_finds("diagram-words", "must include figures/cap.svg")


class OpenQuestions(SampleChapter):
    def test_a_session_without_an_open_question(self):
        self.replace(PAGE, OPEN_QUESTION, "")
        self.assert_finds("open-question", "one or two")

    def test_a_session_with_three_open_questions(self):
        self.replace(PAGE, OPEN_QUESTION, OPEN_QUESTION * 3)
        self.assert_finds("open-question", "one or two")

    def test_one_without_a_discussion(self):
        self.replace(PAGE, "word " * 30, "Who knows?")
        self.assert_finds("open-question", "no <details>")


class SelfCheck(SampleChapter):
    def replace_once(self, old: str, new: str):
        text = (self.root / PAGE).read_text(encoding="utf-8")
        self.assertIn(old, text)
        self.write(PAGE, text.replace(old, new, 1))

    def drop_question(self, words: str):
        before, _, after = (self.root / PAGE).read_text(encoding="utf-8").partition(f"### {words}")
        _, mark, rest = after.partition("### ")
        self.write(PAGE, before + mark + rest)

    def test_what_the_browser_tests_look_at_is_sound(self):
        page = read(ROOT / "tests/browser/sample/chapter.md")
        self.assertEqual(len(self_check.questions(page)), 4)
        self.assertEqual(self_check.check(ROOT, page), [])

    def test_three_questions(self):
        self.drop_question(QUESTIONS[2])
        self.replace(PAGE, "44 minutes: 3", "43 minutes: 2")
        self.assert_finds("self-check", "session 1 has 3 questions: 4 to 6")

    def test_seven_questions(self):
        text = (self.root / PAGE).read_text(encoding="utf-8")
        text, mark, rest = text.partition("## Open questions")
        # The other choice is right in these, so that the answers cannot be guessed.
        copy = text.split("### ")[2].replace("**Wrong.**", "**Right.**").replace("**Right.**", "**Wrong.**", 1)
        for number in (5, 6, 7):
            text += "### " + copy.replace("dies", f"dies {number} times")
        self.write(PAGE, text + mark + rest)
        self.replace(PAGE, "44 minutes: 3", "45 minutes: 4")
        self.assert_finds("self-check", "session 1 has 7 questions")

    def test_less_than_half_about_what_happens(self):
        self.replace_once(QUESTIONS[0], "Who takes over from a dead worker?")
        self.assert_finds("self-check", "less than half")

    def test_one_choice(self):
        text = (self.root / PAGE).read_text(encoding="utf-8")
        start = text.index('<details class="choice">\n<summary>It is lost.')
        end = text.index("</details>", start) + len("</details>")
        self.write(PAGE, text[:start] + text[end:])
        self.assert_finds("self-check", "1 choices can be read")

    def test_a_choice_that_is_not_written_like_the_others(self):
        self.replace_once('class="choice"', 'class="answer"')
        found = [p.what for p in self.problems()]
        self.assertTrue(any("1 choices can be read" in what for what in found), found)

    def test_two_right_choices(self):
        self.replace_once("**Wrong.**", "**Right.**")
        self.assert_finds("self-check", "2 choices are right")

    def test_no_right_choice(self):
        self.replace_once("**Right.**", "**Wrong.**")
        self.assert_finds("self-check", "0 choices are right")

    def test_a_choice_without_a_verdict_in_words(self):
        self.replace_once("**Wrong.** The", "The")
        self.assert_finds("self-check", '"It is lost." is not explained')

    def test_a_choice_without_a_reason(self):
        self.replace_once("**Wrong.** The broker still has it, and knows that.", "**Wrong.** No.")
        self.assert_finds("self-check", "say why it is wrong")

    def test_what_happens_is_not_shown_anywhere(self):
        self.replace_once("Evidence:", "As in")
        self.assert_finds("self-check", "the answer needs evidence")

    def test_a_scenario_that_says_something_else(self):
        self.replace("examples/01-demo/scenarios/dead.txt", "leased to bob", "leased to eve")
        self.assert_finds("self-check", "does not say task 1 leased to bob")

    def test_a_scenario_that_says_so_in_a_remark(self):
        self.write("examples/01-demo/scenarios/dead.txt", "# task 1  leased to bob\n1 s  |  no\n")
        self.assert_finds("self-check", "does not say task 1 leased to bob")

    def test_a_file_that_no_test_compares_with_the_programs(self):
        self.write("examples/01-demo/dead.txt", "task 1  leased to bob\n")
        self.replace(PAGE, "01-demo/scenarios/", "01-demo/")
        self.assert_finds("self-check", "is neither a scenario")

    def test_the_command_of_a_transcript_shows_it_too(self):
        dead = "`examples/01-demo/scenarios/dead.txt` says\n`task 1 leased to bob`"
        self.replace(PAGE, dead, "`echo hello; echo world` says `world`")
        self.assertEqual(self.problems(), [])
        self.replace(PAGE, "says `world`", "says `word`")
        self.assert_finds("self-check", "does not say word")

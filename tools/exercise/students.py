"""Finds the students in a folder of handed-in work, which may be a download from Moodle, Blackboard or Canvas."""

import os
import re
from collections import Counter
from collections.abc import Sequence
from pathlib import Path, PurePath

RESULTS_MARK = ".lab-grades"  # in a folder that `grade` wrote
CLUTTER = re.compile(r"\..*|__MACOSX|__pycache__|node_modules|venv|Thumbs\.db|desktop\.ini|.*Zone\.Identifier"
                     r"|submission_metadata\.yml", re.DOTALL)  # the last is from Gradescope
ARCHIVE = re.compile(r"\.(zip|7z|rar|t[gx]z|tar|(tar\.)?(gz|bz2|xz|zst))$", re.IGNORECASE)
# Moodle exports a folder STUDENT_USER_assignsubmission_KIND, or puts that name and _ before each file.
MOODLE = re.compile(r"(?P<student>.+?)(_(?P<user>\d+))?_assignsubmission_[a-z]*_?(?P<file>.*)")
# Blackboard exports ASSIGNMENT_LOGIN_attempt_TIME_FILE, and a receipt without _FILE. It translates "attempt".
BLACKBOARD = re.compile(r"(?P<student>.+?)_[^_\d]+_\d{4}(-\d\d){5}(_(?P<file>.+)|\.txt)?")
# Canvas exports STUDENT[_LATE]_USER_UPLOAD_FILE, or a page for a typed text or a link. USER and UPLOAD are numbers.
# With anonymous grading, [LATE_]anon_ID precedes UPLOAD. A short UPLOAD could be part of a date, as in
# hw_2026_10_ann.zip, so it counts only before the name of a source file or an export.
CANVAS = re.compile(r"""( (late_)?(?P<anonymous>anon_[a-z\d]{5}) | (?P<student>.+?)(_late)?_(?P<user>\d+) ) _
                        ( (\d{5,} | \d+(?=_(\D.*\.(py|ts|m?js|[ch]pp|h) | course-work.*)$)) _(?P<file>.+)
                        | (text|link)\.html )""", re.IGNORECASE | re.VERBOSE)
REUPLOAD = re.compile(r"(?<=.)(-[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|-\d+)+(?=\.)")

Uploads = dict[Path, re.Match[str]]
Owners = dict[str, tuple[str, str | None]]  # a student's name and user ID, by the stem of each of the student's files


def students_in(folder: Path) -> dict[str, list[Path]]:
    """By name. A file belongs to the student that it is named after, so ann.zip and ann/ are one student's."""
    paths = [path for path in sorted(folder.iterdir(), key=lambda one: one.name.casefold())
             if not CLUTTER.fullmatch(path.name) and not os.path.exists(path / RESULTS_MARK)]
    owners = canvas_owners(uploads_of(CANVAS, paths)) | blackboard_owners(uploads_of(BLACKBOARD, paths))
    owners |= {stem_of(path): (match["student"], match["user"]) for path, match in uploads_of(MOODLE, paths).items()}
    namesakes = Counter(name for name, _ in set(owners.values()))
    students: dict[str, list[Path]] = {}
    for path in paths:
        name, user = owners.get(stem_of(path), (stem_of(path), None))
        students.setdefault(f"{name}_{user}" if user and namesakes[name] > 1 else name, []).append(path)
    return students


def platform_match(name: str) -> re.Match[str] | None:
    """Canvas comes last, because its pattern also fits many of the other platforms' names."""
    return MOODLE.fullmatch(name) or BLACKBOARD.fullmatch(name) or CANVAS.fullmatch(name)


def uploads_of(platform: re.Pattern[str], paths: Sequence[Path]) -> Uploads:
    return {path: match for path in paths if (match := platform_match(path.name)) and match.re is platform}


def blackboard_owners(uploads: Uploads) -> Owners:
    """An assignment's title and a login may both contain _, so this removes only what all names begin with."""
    title = re.sub("[^_]*$", "", os.path.commonprefix([match["student"] for match in uploads.values()]))
    return {stem_of(path): (match["student"].removeprefix(title) or title, None) for path, match in uploads.items()}


def canvas_owners(uploads: Uploads) -> Owners:
    """A folder may be an unpacked upload, but cs_101_20261_ann/ and cs_101_20262_bob/ are two students. So are
    lab_1_20261_queue.py and lab_1_20262_queue.py: Canvas would have renamed one user's second queue.py."""
    users = {match["anonymous"] or match["user"] for match in uploads.values()}
    files = [match["file"] for match in uploads.values() if match["file"]]
    if len(users) == 1 and len(set(files)) < len(files):
        return {}
    folders = Counter(match["user"] for path, match in uploads.items() if path.is_dir())
    return {stem_of(path): (match["anonymous"] or match["student"], match["user"]) for path, match in uploads.items()
            if not path.is_dir() or match["anonymous"] or folders[match["user"]] == 1}


def stem_of(path: Path) -> str:
    if path.is_dir():
        return path.name
    return ARCHIVE.sub("", path.name) if ARCHIVE.search(path.name) else path.stem


def uploaded(path: PurePath) -> PurePath:
    """Without a platform's prefix, and without the -1, -2 or UUID that Canvas adds to a name it has seen before."""
    match = platform_match(path.name)
    if not match or not match["file"]:
        return path
    return path.parent / (REUPLOAD.sub("", match["file"]) if match.re is CANVAS else match["file"])

"""A task's payload, such as {"photo": "wren.jpg", "width": 320}. It stays in the queue while programs are upgraded,
so a worker must be able to decode what older producers wrote."""

import json
import re
from dataclasses import dataclass


@dataclass
class Thumbnail:
    photo: str
    width: int
    # ANCHOR: exercise-thumbnail-Thumbnail
    height: int | None = None
    # ANCHOR_END: exercise-thumbnail-Thumbnail


def is_pixels(value: object) -> bool:
    return type(value) is int and 1 <= value <= 10_000


def is_file_name(value: object) -> bool:
    return isinstance(value, str) and bool(re.fullmatch(r"[\w-][\w.-]{0,99}", value, re.ASCII))


def encode(thumbnail: Thumbnail) -> bytes:
    fields = {"photo": thumbnail.photo, "width": thumbnail.width}
    # ANCHOR: exercise-thumbnail-encode
    if thumbnail.height is not None:
        fields["height"] = thumbnail.height
    # ANCHOR_END: exercise-thumbnail-encode
    return json.dumps(fields).encode()


def decode(payload: bytes) -> Thumbnail | None:
    """None if the payload is invalid. Ignores unknown fields, which a newer producer may send."""
    try:
        fields = json.loads(payload)
    except (ValueError, RecursionError):
        return None
    if not isinstance(fields, dict) or not is_file_name(fields.get("photo")) or not is_pixels(fields.get("width")):
        return None
    # ANCHOR: exercise-thumbnail-decode
    if "height" in fields and not is_pixels(fields["height"]):
        return None
    return Thumbnail(fields["photo"], fields["width"], fields.get("height"))
    # ANCHOR_END: exercise-thumbnail-decode

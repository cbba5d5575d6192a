"""Reads JSON requests by the rules of the course's own servers."""

import json
from typing import Any

import msgspec

Members = tuple[tuple[str, Any], ...]


def check_members(members: Members, decoded: object) -> None:
    if len(dict(members)) < len(members):
        raise ValueError("a member appears twice")
    for name, value in members:
        field = getattr(decoded, name, value)
        if isinstance(field, msgspec.Raw):
            continue
        if value is None or isinstance(value, str) != isinstance(field, str):
            raise ValueError(f"{name} has the wrong type")
        if isinstance(field, list):
            for inner, item in zip(value, field, strict=True):
                check_members(inner, item)


def decode[T](text: str, decoder: msgspec.json.Decoder[T]) -> T:
    """Raises ValueError. With a decoder that is not strict, 5.0 counts as an integer, but "5" and null do not."""
    try:
        decoded = decoder.decode(text)
        check_members(json.loads(text, object_pairs_hook=tuple, parse_int=float), decoded)
    except (msgspec.DecodeError, RecursionError) as error:
        raise ValueError(str(error)) from error
    return decoded

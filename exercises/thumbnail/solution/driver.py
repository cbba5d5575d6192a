"""Passes the checker's calls to thumbnail.py. You do not need to change this file."""

from base64 import b64decode, b64encode
from dataclasses import MISSING, asdict, fields

from calls import Json, serve
from thumbnail import Thumbnail, decode, encode


def encode_job(job: Json) -> str:
    """Thumbnail may have no height yet, or one with any default."""
    names = [one.name for one in fields(Thumbnail) if one.name in job or one.default is MISSING]
    given: Json = {name: job.get(name) for name in names}
    return b64encode(encode(Thumbnail(**given))).decode()


def decode_job(payload: str) -> Json:
    thumbnail = decode(b64decode(payload))
    if thumbnail is None:
        return {}
    job = {"photo": thumbnail.photo, "width": thumbnail.width}
    height = asdict(thumbnail).get("height")
    if type(height) is int and 0 < height < 2**32:  # the checker cannot represent any other
        job["height"] = height
    return {"job": job}


serve(encode=encode_job, decode=decode_job)

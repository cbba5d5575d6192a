"""Just enough HTTP/1.1, with one request per connection."""

import asyncio
import re
import traceback
from http import HTTPStatus

from .api import BadRequest, Request, Response, Route, dispatch, problem
from .options import Options

MAX_HEADER_BYTES = 16 * 2**10
MAX_BODY_BYTES = 2**20
MAX_CONNECTIONS = 512
TRANSFER_TIMEOUT_S = 10  # for a client to send its request, and again to read the response
LOCAL_HOST = re.compile(r"(localhost|127\.0\.0\.1)(:\d+)?", re.IGNORECASE)


class HttpServer:
    def __init__(self, options: Options, routes: list[Route]) -> None:
        self.options = options
        self.routes = routes
        self.connections = 0

    async def start(self) -> asyncio.Server:
        return await asyncio.start_server(self.accept, self.options.listen, self.options.port, limit=MAX_HEADER_BYTES)

    async def accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connections += 1
        try:
            if self.connections <= MAX_CONNECTIONS:
                writer.write(encode(await self.respond(reader, writer)))
                writer.write_eof()
                # Let the client close first. Closing with unread input could discard the response.
                await asyncio.wait_for(disconnected(reader), TRANSFER_TIMEOUT_S)
        except (OSError, asyncio.IncompleteReadError):
            pass  # the client has disconnected, or is too slow
        finally:
            self.connections -= 1
            writer.transport.abort()

    async def respond(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> Response:
        try:
            async with asyncio.timeout(TRANSFER_TIMEOUT_S):
                request = await read_head(reader)
                self.reject_web_pages(request)
                request.body = await read_body(request, reader, writer)
        except BadRequest as error:
            return error.response
        # Run the handler, but cancel it if the client disconnects first.
        handler = asyncio.create_task(self.handle(request))
        watcher = asyncio.create_task(disconnected(reader))
        await asyncio.wait([handler, watcher], return_when=asyncio.FIRST_COMPLETED)
        handler.cancel()
        watcher.cancel()
        await asyncio.wait([handler, watcher])
        if handler.cancelled():
            raise ConnectionResetError
        return handler.result()

    async def handle(self, request: Request) -> Response:
        try:
            return await dispatch(self.routes, request)
        except BadRequest as error:
            return error.response
        except Exception:
            traceback.print_exc()
            return problem(500, "internal", "The route's handler failed; see the server's output.", "unknown")

    def reject_web_pages(self, request: Request) -> None:
        """Any page that is open in your browser can send requests to 127.0.0.1. These headers reveal such a page."""
        if "origin" in request.headers:
            raise BadRequest("Requests from web pages are not allowed.", 403)
        if LOCAL_HOST.fullmatch(self.options.listen) and not LOCAL_HOST.fullmatch(request.headers.get("host", "")):
            raise BadRequest("The Host header must be 127.0.0.1 or localhost.", 421)


async def read_head(reader: asyncio.StreamReader) -> Request:
    try:
        head = await reader.readuntil(b"\r\n\r\n")
    except asyncio.LimitOverrunError:
        raise BadRequest(f"The headers exceed {MAX_HEADER_BYTES} bytes.", 431) from None
    first, *lines = head.decode("latin-1").removesuffix("\r\n\r\n").split("\r\n")
    match = re.fullmatch(r"([A-Z]+) (/[!-~]*) HTTP/1\.[01]", first)
    if not match or not all(re.match(r"[^\s:]+:", line) for line in lines):
        raise BadRequest("Expected an HTTP/1.1 request with a percent-encoded path.")
    headers: dict[str, str] = {}
    for line in lines:
        name, _, value = line.partition(":")
        name, value = name.lower(), value.strip()
        headers[name] = f"{headers[name]}, {value}" if name in headers else value
    if first.endswith("HTTP/1.0"):
        headers.setdefault("host", "localhost")  # only HTTP/1.1 requires the header
    path, _, query = match[2].partition("?")
    return Request(match[1], path, query, headers)


async def read_body(request: Request, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> bytes:
    if request.headers.get("transfer-encoding", "chunked").lower() != "chunked":
        raise BadRequest("Only the chunked transfer encoding is supported.", 501)
    length = request.headers.get("content-length", "0")
    if not re.fullmatch(r"[0-9]{1,18}", length):
        raise BadRequest("Content-Length must be a number.")
    check_body_size(int(length))
    if request.headers.get("expect", "").lower() == "100-continue":  # curl asks before it uploads a file
        writer.write(b"HTTP/1.1 100 Continue\r\n\r\n")
    if "transfer-encoding" in request.headers:
        return await read_chunks(reader)
    return await reader.readexactly(int(length))


async def read_chunks(reader: asyncio.StreamReader) -> bytes:
    """Each chunk follows a line with its size in hexadecimal. The size 0 ends the body."""
    body = bytearray()
    try:
        while size := int((await reader.readuntil(b"\r\n")).partition(b";")[0], 16):
            check_body_size(len(body) + size)
            body += await reader.readexactly(size)
            if await reader.readexactly(2) != b"\r\n":
                raise ValueError("the chunk is longer than its size")
    except (ValueError, asyncio.LimitOverrunError):
        raise BadRequest("The body has a malformed chunk.") from None
    return bytes(body)


def check_body_size(size: int) -> None:
    if size > MAX_BODY_BYTES:
        raise BadRequest(f"The body exceeds {MAX_BODY_BYTES} bytes.", 413)


async def disconnected(reader: asyncio.StreamReader) -> None:
    """Discards input until the other side closes the connection."""
    try:
        while await reader.read(2**16):
            pass
    except OSError:
        pass


def encode(response: Response) -> bytes:
    headers = {"Connection": "close"}
    if response.status != 204:
        headers |= {"Content-Type": "application/octet-stream", "Content-Length": str(len(response.body))}
    lines = [f"HTTP/1.1 {response.status} {HTTPStatus(response.status).phrase}"]
    lines += [f"{name}: {value}" for name, value in (headers | response.headers).items()]
    return "\r\n".join(lines).encode() + b"\r\n\r\n" + response.body

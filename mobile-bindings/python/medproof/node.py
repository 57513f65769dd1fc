"""Carries questions to nodes. What they send is bytes; nothing here believes them."""

from __future__ import annotations

import gzip
import http.client
import io
import ipaddress
import json
import time
import urllib.error
import urllib.parse
import urllib.request
import zlib

from medproof.medproof_mobile import Question, Reply

MAX_REFUSAL_BYTES = 64 * 1_024
MAX_BITS = 0xFFFF_FFFF

#: A leaflet, a picture or the safety list may take this many timeouts while bytes keep arriving.
DOWNLOAD_TIMEOUT_FACTOR = 15


class ResponseTooLargeError(OSError):
    """A response that exceeds the size limit of its request."""


def send(question: Question, timeout_s: float) -> Reply:
    """How one request ended."""
    try:
        return fetch(question, timeout_s)
    except OSError as broken:
        return Reply.BROKEN(str(broken))


def fetch(question: Question, timeout_s: float) -> Reply:
    """Sends one request. Raises ``OSError`` if the connection fails or a limit is exceeded."""
    headers = {} if question.body is None else {"Content-Type": "application/json"}
    is_large = any(path in question.url.partition("?")[0] for path in ("/v1/leaflets/", "/v1/safety"))
    if is_large:
        headers["Accept-Encoding"] = "gzip"
    request = urllib.request.Request(question.url, question.body, headers)
    deadline = time.monotonic() + timeout_s * (DOWNLOAD_TIMEOUT_FACTOR if is_large else 1)
    try:
        with (DIRECT_OPENER if is_loopback(question.url) else OPENER).open(request, timeout=timeout_s) as answer:
            promised = answer.length or 0
            body = read_bounded(answer, question.most_bytes, deadline)
        if len(body) < promised:
            return Reply.BROKEN(f"broke off after {len(body)} of {promised} bytes")
        is_gzip = answer.headers.get("Content-Encoding", "").lower() == "gzip"
        return Reply.ANSWERED(decompress(body, question.most_bytes) if is_gzip else body)
    except urllib.error.HTTPError as refused:
        with refused:
            return refusal(refused, deadline)
    except http.client.HTTPException as broken:
        return Reply.BROKEN(f"no answer: {type(broken).__name__}")


def is_loopback(url: str) -> bool:
    """Returns true if the URL's host is this machine, which a proxy would mistake for its own."""
    try:
        host = urllib.parse.urlsplit(url).hostname or ""
        return host == "localhost" or ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def read_bounded(answer: http.client.HTTPResponse | urllib.error.HTTPError, most: int, deadline: float) -> bytes:
    body = bytearray()
    while part := answer.read1(65_536):
        body += part
        if len(body) > most:
            raise ResponseTooLargeError(f"more than {most} bytes")
        if time.monotonic() > deadline:
            raise TimeoutError("too slow")
    return bytes(body)


def decompress(body: bytes, max_bytes: int) -> bytes:
    """Decompresses gzip. Raises ``OSError`` if it is damaged or expands beyond ``max_bytes``."""
    try:
        with gzip.GzipFile(fileobj=io.BytesIO(body)) as file:
            content = file.read(max_bytes + 1)
    except (EOFError, zlib.error) as damaged:
        raise OSError("damaged gzip") from damaged
    if len(content) > max_bytes:
        raise ResponseTooLargeError(f"more than {max_bytes} bytes")
    return content


def refusal(refused: urllib.error.HTTPError, deadline: float) -> Reply:
    """A refusal without a document, or with one that cannot be read, is a refusal."""
    try:
        problem = json.loads(read_bounded(refused, MAX_REFUSAL_BYTES, deadline))
        code, bits = problem.get("type"), problem.get("bits")
    except (OSError, ValueError, AttributeError, RecursionError, http.client.HTTPException):
        code, bits = None, None
    code = code if isinstance(code, str) and code.isascii() else None
    return Reply.REFUSED(refused.code, code, min(max(bits, 0), MAX_BITS) if type(bits) is int else None)


class NoRedirect(urllib.request.HTTPRedirectHandler):
    """A node that sends the client elsewhere would choose who learns what is asked."""

    def redirect_request(self, *_: object) -> None:
        return None


OPENER = urllib.request.build_opener(NoRedirect)
DIRECT_OPENER = urllib.request.build_opener(NoRedirect, urllib.request.ProxyHandler({}))

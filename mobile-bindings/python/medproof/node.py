"""Carries questions to nodes. What they send is bytes; nothing here believes them."""

from __future__ import annotations

import email.utils
import gzip
import http.client
import io
import ipaddress
import json
import math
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
#: About 1,000 codes. A proof for more of them gets more time.
BYTES_PER_TIMEOUT = 50_000
MIN_PAUSE_S = 1
#: A longer pause would keep recalls from the device.
MAX_PAUSE_S = 60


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
    return send_once(question, timeout_s, None)[0]


def send_once(question: Question, timeout_s: float, api_key: str | None) -> tuple[Reply, float | None]:
    """Works like ``fetch``, and also returns the seconds for which a busy node wants no more requests."""
    if question.body:
        timeout_s *= math.ceil(len(question.body) / BYTES_PER_TIMEOUT)
    headers = {} if question.body is None else {"Content-Type": "application/json"}
    if api_key:
        headers["Authorization"] = f"Bearer {api_key}"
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
            return Reply.BROKEN(f"broke off after {len(body)} of {promised} bytes"), None
        is_gzip = answer.headers.get("Content-Encoding", "").lower() == "gzip"
        return Reply.ANSWERED(decompress(body, question.most_bytes) if is_gzip else body), None
    except urllib.error.HTTPError as refused:
        with refused:
            return refusal(refused, deadline), retry_after_s(refused)
    except http.client.HTTPException as broken:
        return Reply.BROKEN(f"no answer: {type(broken).__name__}"), None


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


def retry_after_s(refused: urllib.error.HTTPError) -> float | None:
    """Reads ``Retry-After``, which has seconds or a date (RFC 9110 section 10.2.3)."""
    if refused.code not in (429, 503):
        return None
    header = refused.headers.get("Retry-After", "").strip()
    try:
        wait_s = float(header) if header.isdecimal() else email.utils.parsedate_to_datetime(header).timestamp() - time.time()
    except (ValueError, OverflowError):
        return None
    return min(max(wait_s, MIN_PAUSE_S), MAX_PAUSE_S)


class NoRedirect(urllib.request.HTTPRedirectHandler):
    """A node that sends the client elsewhere would choose who learns what is asked."""

    def redirect_request(self, *_: object) -> None:
        return None


OPENER = urllib.request.build_opener(NoRedirect)
DIRECT_OPENER = urllib.request.build_opener(NoRedirect, urllib.request.ProxyHandler({}))

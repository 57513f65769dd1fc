"""The way in which requests reach a node. Nothing that a transport returns is trusted."""

from __future__ import annotations

import errno
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from threading import Lock
from urllib.error import URLError

from medproof.api_keys import key_for
from medproof.medproof_mobile import Question, Reply
from medproof.node import ResponseTooLargeError, send_once

#: Sends one request, without following redirects, and reads at most ``question.most_bytes``. Several threads call it.
#: If no complete response arrives, it raises ``OSError`` or returns ``Reply.BROKEN``, whose cause starts with
#: ``timeout``, ``too-large`` or ``offline`` where that applies.
Transport = Callable[[Question], Reply]

# A lock in a field would keep a transport from being copied or pickled.
_PAUSING = Lock()


@dataclass(frozen=True)
class HttpTransport:
    """The standard library's HTTP client. It obeys ``Retry-After``, and repeats a request if the wait fits into ``timeout_s``."""

    timeout_s: float = 4.0
    #: Keys by node address, for servers.
    api_keys: Mapping[str, str] = field(default_factory=dict, kw_only=True, repr=False, hash=False)
    #: The end of the latest pause, and its refusal, for each node and kind of request. Packs and batches have separate quotas.
    _paused: dict[str, tuple[float, Reply]] = field(default_factory=dict, init=False, repr=False, compare=False)

    def __call__(self, question: Question) -> Reply:
        kind = re.sub("(v1/buckets|=).*", r"\1", question.url)
        end_s = time.monotonic() + self.timeout_s
        while True:
            until_s, refusal = self._paused.get(kind, (0, None))
            if refusal is not None and (wait_s := until_s - time.monotonic()) > 0:
                if until_s > end_s:
                    return refusal
                time.sleep(wait_s)
            else:
                reply, pause_s = send_once(question, self.timeout_s, key_for(self.api_keys, question.url))
                if pause_s is None:
                    return reply
                self._pause(kind, pause_s, reply)

    def _pause(self, kind: str, pause_s: float, refusal: Reply) -> None:
        with _PAUSING:
            now_s = time.monotonic()
            for ended in [other for other, (until_s, _) in self._paused.items() if until_s <= now_s]:
                del self._paused[ended]
            self._paused[kind] = (now_s + pause_s, refusal)


def reply_to(transport: Transport, question: Question) -> Reply:
    """Sends one request, and names a failure in the terms that core explains to the person."""
    try:
        return transport(question)
    except OSError as failure:
        match failure.reason if isinstance(failure, URLError) else failure:
            case TimeoutError():
                return Reply.BROKEN("timeout")
            case ResponseTooLargeError():
                return Reply.BROKEN("too-large")
            case OSError(errno=errno.ENETUNREACH):
                return Reply.BROKEN("offline")
        return Reply.BROKEN(str(failure))

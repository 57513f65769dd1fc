"""Keeps concurrent checks from flooding a node with equal requests."""

from __future__ import annotations

from concurrent.futures import Future
from threading import Lock

from medproof.medproof_mobile import Question, Reply
from medproof.transport import Transport


class Dispatcher:
    """A transport that sends equal GET requests once while they overlap."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._running: dict[tuple[str, int], Future[Reply]] = {}
        self._lock = Lock()

    def __call__(self, question: Question) -> Reply:
        if question.body is not None:
            return self._transport(question)
        key = (question.url, question.most_bytes)
        own: Future[Reply] = Future()
        with self._lock:
            shared = self._running.setdefault(key, own)
        if shared is own:
            try:
                own.set_result(self._send(question, key))
            except BaseException as failure:
                own.set_exception(failure)
                raise
        return shared.result()

    def _send(self, question: Question, key: tuple[str, int]) -> Reply:
        try:
            return self._transport(question)
        finally:
            with self._lock:
                del self._running[key]

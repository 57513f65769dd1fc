"""The client, its storage and the request loop that ``MedProof`` and ``Checker`` share."""

from __future__ import annotations

import os
import random
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import CancelledError, ThreadPoolExecutor, wait
from pathlib import Path

from medproof.check_queue import CheckQueue
from medproof.medproof_mobile import CheckRun, Client, Inquiry, Question, Reply
from medproof.transport import Transport, reply_to

MAX_PARALLEL_REQUESTS = 8
CANCEL_POLL_S = 0.05


def system_time_ms() -> int:
    return time.time_ns() // 1_000_000


def shuffled(nodes: Sequence[str]) -> Sequence[str]:
    return random.sample(nodes, len(nodes))


class Session:
    def __init__(
        self,
        anchor: bytes,
        nodes: Sequence[str],
        memory: Path | None,
        transport: Transport,
        now_ms: Callable[[], int],
        order: Callable[[Sequence[str]], Sequence[str]] = shuffled,
    ) -> None:
        self.client = Client.resume(anchor, memory.read_bytes()) if memory and memory.exists() else Client(anchor)
        self.now_ms = now_ms
        self.queue = CheckQueue()
        self._nodes = list(nodes)
        self._memory = memory
        self._transport = transport
        self._order = order
        self._saving = threading.Lock()

    def exchange(
        self,
        source: Inquiry | CheckRun,
        cancel: threading.Event | None = None,
        before_sending: Callable[[], None] = lambda: None,
    ) -> None:
        """Sends requests and passes their replies back until none is left."""
        questions = source.begin(self._nodes, list(self._order(self._nodes)), self.now_ms())
        while questions:
            before_sending()
            questions = source.next(self._send_all(questions, cancel), self.now_ms())
        _raise_if_cancelled(cancel)

    def save(self, state: Callable[[], bytes | None]) -> None:
        """Reads and writes the state under one lock, so that an older state never replaces a newer one."""
        with self._saving:
            if self._memory is None or (content := state()) is None:
                return
            fresh = self._memory.with_name(self._memory.name + ".new")
            with fresh.open("wb") as file:
                file.write(content)
                file.flush()
                os.fsync(file.fileno())
            fresh.replace(self._memory)

    def _send_all(self, questions: list[Question], cancel: threading.Event | None) -> list[Reply]:
        _raise_if_cancelled(cancel)
        threads = ThreadPoolExecutor(MAX_PARALLEL_REQUESTS)
        try:
            futures = [threads.submit(reply_to, self._transport, question) for question in questions]
            while cancel and wait(futures, CANCEL_POLL_S).not_done:
                _raise_if_cancelled(cancel)
            return [future.result() for future in futures]
        finally:
            # A thread cannot be stopped, so a request that is under way runs until its timeout.
            threads.shutdown(wait=False, cancel_futures=True)


def _raise_if_cancelled(cancel: threading.Event | None) -> None:
    if cancel and cancel.is_set():
        raise CancelledError

"""Limits the calls that run at a time."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import CancelledError
from contextlib import contextmanager
from itertools import islice
from threading import Event, Lock, get_ident

from medproof.errors import MedProofError

MAX_RUNNING = 32
MAX_WAITING = 10_000
#: Longer than for a running call, because thousands of threads may poll.
CANCEL_POLL_S = 0.5


class CheckQueue:
    """The calls in order of arrival. The first ones run, and the others wait before any of their timeouts starts."""

    def __init__(self) -> None:
        self._turns: dict[int, Event] = {}
        self._lock = Lock()

    @contextmanager
    def turn(self, language: str, cancel: Event | None) -> Iterator[None]:
        """Waits until this thread may run. Fails with ``verifier.busy`` if the queue is full."""
        thread = get_ident()
        if thread in self._turns:
            # A call from ``on_verdict`` would otherwise wait for its own caller.
            yield
            return
        try:
            with self._lock:
                if len(self._turns) >= MAX_RUNNING + MAX_WAITING:
                    raise MedProofError("verifier.busy", language)
                turn = self._turns[thread] = Event()
                self._start_waiting()
            while not turn.wait(CANCEL_POLL_S if cancel else None):
                if cancel and cancel.is_set():
                    raise CancelledError
            yield
        finally:
            with self._lock:
                self._turns.pop(thread, None)
                self._start_waiting()

    def _start_waiting(self) -> None:
        for turn in islice(self._turns.values(), MAX_RUNNING):
            turn.set()

"""Scans with several readings: the ledger settles what the reader cannot (format.md section 13)."""

from __future__ import annotations

import string
from dataclasses import replace
from typing import Callable

from answers import fits, judge, remember
from client import Client
from gs1 import Reading
from pairing import ScanFault
from scan import MAX_READINGS, keys_of, scan
from scan_forms import TRACE_CODE, Notes, reading_of
from verdict import CANNOT_TELL, DO_NOT_USE, Policy, Verdict, unscanned, untrusted
from wire import Fault

Judged = list[tuple[Reading, Verdict]]


def _exchanged(text: str) -> str:
    return "".join(character.swapcase() if character in string.ascii_letters else character for character in text)


CASES: tuple[Callable[[str], str], ...] = (str.upper, str.lower, _exchanged)


def plausible(text: str) -> list[Reading]:
    """All readings, and those of what was typed in other letter cases."""
    readings = list(scan(text, tolerant=True).readings)
    for reading in list(readings):
        for change in CASES if _is_typed(reading) and reading.form != TRACE_CODE else ():
            other = _changed(reading, change)
            if other and all(known.elements != other.elements for known in readings):
                readings.append(other)
    return readings[:MAX_READINGS]


def _is_typed(reading: Reading) -> bool:
    return any(repair in reading.repairs for repair in ("brackets", "digit-groups", "surrounding-text"))


def _changed(reading: Reading, change: Callable[[str], str]) -> Reading | None:
    notes = Notes(True, [*reading.repairs, "letter-case"])
    try:
        return reading_of(reading.form, [(ai, change(value)) for ai, value in reading.elements], notes)
    except ScanFault:
        return None


def settle_scan(client: Client, text: str, proof: bytes, policy: Policy, now: int) -> tuple[Verdict, Reading | None]:
    """The answer about a scan from one proof about all its readings, and the reading that counts."""
    readings = plausible(text)
    if not readings:
        outcome = scan(text, tolerant=True)
        return unscanned(outcome.result, outcome.code or ""), None
    keys = list(dict.fromkeys(key for reading in readings for key in keys_of(reading)))
    newest, seen = client.newest, dict(client.seen)
    try:
        checked = client.check_proof(proof, keys, now)
    except Fault as fault:
        return untrusted(fault), readings[0]
    judged = [(reading, judge(checked, reading, policy, now, newest, seen)) for reading in readings]
    remember(client, checked)
    return settle(judged)


def settle(judged: Judged) -> tuple[Verdict, Reading | None]:
    """The answer by the verdicts about all readings."""
    alike = len({verdict.overall for _, verdict in judged}) == 1
    bad = alike and judged[0][1].overall == DO_NOT_USE
    fitting = [(reading, verdict) for reading, verdict in judged if fits(verdict)]
    if fitting and (bad or len({_target(reading) for reading, _ in fitting}) == 1):
        # Of several about one pack, the last of those that name the most of it.
        reading, verdict = max(reversed(fitting), key=lambda one: _agreements(one[1]))
        more = ["identifier.read-as"] if len(judged) > 1 else []
        return replace(verdict, reasons=[*verdict.reasons, *more]), reading
    if fitting or not alike:
        return unscanned("ambiguous", "identifier.scan.ambiguous"), None
    registered = [one for one in judged if _is_registered(one[1])]
    reading, verdict = (registered or judged)[0]
    unlisted = verdict.axes["identifier"] == "unknown-product" or "identifier.not-recorded" in verdict.reasons
    absent = not registered and not unlisted
    if bad and absent and _is_typed(reading):
        verdict = Verdict(CANNOT_TELL, ["identifier.typed"], verdict.axes)
    return verdict, reading


def _target(reading: Reading) -> tuple[object, ...]:
    lot = reading.lot if reading.level == "lot" else None
    return reading.level, reading.products, reading.serial, reading.sscc, lot


def _is_registered(verdict: Verdict) -> bool:
    return bool(verdict.axes["identifier"] == "registered")


def _agreements(verdict: Verdict) -> int:
    return [verdict.axes["lot"], verdict.axes["expiry"]].count("match")

"""From scans and a proof to verdicts (format.md sections 11 to 13)."""

from __future__ import annotations

from dataclasses import dataclass

from client import Checked, Client, Head
from gs1 import Reading
from identities import Key, Product
from leaves import INSIDE, PackLeaf, Place
from required import Findings, FoundUnit
from scan import Scan, keys_of, scan
from verdict import Judgement, Policy, Scanned, Verdict, unscanned, untrusted
from wire import Fault


@dataclass(frozen=True)
class Contents:
    """How many of a scanned unit's direct children were scanned too, by their own code or by all that is in them."""

    sscc: str
    generation: int
    children: int
    seen: int
    complete: bool


def answer_scan(client: Client, text: str, proof: bytes, policy: Policy, now: int) -> Verdict:
    """A verdict for one scan: of several readings that of the scan as it stands, if the ledger has it."""
    outcome = scan(text, tolerant=True)
    if outcome.result != "ambiguous" or outcome.readings[0].repairs:
        return answer_scans(client, [text], proof, policy, now)[0][0]
    reading = outcome.readings[0]
    try:
        newest, seen = client.newest, dict(client.seen)
        checked = client.check_proof(proof, keys_of(reading), now)
    except Fault:
        return _unread(outcome)
    verdict = judge(checked, reading, policy, now, newest, seen)
    remember(client, checked)
    return verdict if fits(verdict) else _unread(outcome)


def fits(verdict: Verdict) -> bool:
    """Whether a reading is on the ledger, and the ledger does not contradict its lot or expiry."""
    contradictions = {"agreement.lot-mismatch", "agreement.expiry-mismatch"}
    return verdict.axes["identifier"] == "registered" and contradictions.isdisjoint(verdict.reasons)


def answer_scans(
    client: Client, texts: list[str], proof: bytes, policy: Policy, now: int, bucket: bool = False
) -> tuple[list[Verdict], list[Contents]]:
    """A verdict for each scan, and the contents of the units among them."""
    scans = [scan(text, tolerant=True) for text in texts]
    readings = [_only_reading(outcome) for outcome in scans]
    keys = list(dict.fromkeys(key for reading in readings if reading for key in keys_of(reading)))
    if not keys:
        return [_unread(outcome) for outcome in scans], []
    try:
        newest, seen = client.newest, dict(client.seen)
        check = client.check_bucket if bucket else client.check_proof
        checked = check(proof, keys, now)
    except Fault as fault:
        return [untrusted(fault) if reading else _unread(outcome) for outcome, reading in zip(scans, readings)], []
    verdicts = [
        judge(checked, reading, policy, now, newest, seen) if reading else _unread(outcome)
        for outcome, reading in zip(scans, readings)
    ]
    remember(client, checked)
    return verdicts, _contents(checked, [reading for reading in readings if reading])


def _only_reading(outcome: Scan) -> Reading | None:
    return outcome.readings[0] if outcome.result == "read" else None


def _unread(outcome: Scan) -> Verdict:
    return unscanned(outcome.result, outcome.code or "identifier.scan.ambiguous")


def _findings(checked: Checked, reading: Reading) -> Findings:
    """What was found for all keys of a scan together."""
    found = Findings()
    for key in keys_of(reading):
        found.add(checked.found[key])
    return found


def judge(
    checked: Checked, reading: Reading, policy: Policy, now: int, newest: Head, seen: dict[bytes, int]
) -> Verdict:
    found = _findings(checked, reading)
    superseded = any(seen.get(path, -1) > checked.header.height for path in found.packs)
    main = Product(*reading.products[0]) if reading.products else None
    scanned = Scanned(reading.level, reading.lot, reading.expiry_day, main)
    return Judgement(checked.header, found, scanned, policy, now, newest, superseded).verdict()


def remember(client: Client, checked: Checked) -> None:
    """The newest height at which each pack was seen."""
    for found in checked.found.values():
        for path in found.packs:
            client.seen[path] = max(client.seen.get(path, 0), checked.header.height)


def _contents(checked: Checked, readings: list[Reading]) -> list[Contents]:
    found = [_findings(checked, reading) for reading in readings]
    first = [list(findings.units.items())[:1] for findings, reading in zip(found, readings) if reading.sscc]
    units = {path: unit for findings in found for path, unit in findings.units.items()}
    # A box whose codes name several packs is none of them.
    packs = {path: pack for findings in found if len(findings.packs) == 1 for path, pack in findings.packs.items()}
    places = [pack.place for pack in packs.values() if isinstance(pack, PackLeaf)]
    scanned = dict(entry for entries in first for entry in entries)
    places += [unit.leaf.place for unit in scanned.values()]
    left = {path: unit for path, unit in units.items() if path not in scanned}
    # A unit of which everything was scanned counts as scanned; so then may the one around it.
    while whole := {path: unit for path, unit in left.items() if _seen(unit, places) >= max(1, unit.leaf.children)}:
        places += [unit.leaf.place for unit in whole.values()]
        left = {path: unit for path, unit in left.items() if path not in whole}
    return [_content(unit, _seen(unit, places)) for entries in first for _, unit in entries]


def _seen(unit: FoundUnit, places: list[Place]) -> int:
    here = (INSIDE, unit.sscc, unit.generation)
    return sum((place.kind, place.sscc, place.generation) == here for place in places)


def _content(unit: FoundUnit, seen: int) -> Contents:
    children = unit.leaf.children
    return Contents(f"{unit.sscc:018}", unit.generation, children, seen, seen == children)

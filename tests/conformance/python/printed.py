"""Identifiers in brackets, as printed and typed (format.md section 13)."""

from __future__ import annotations

import re
from dataclasses import dataclass

from gs1 import IDENTIFIERS, Element, Reading, add_element
from identities import DIGITS, SET_82, gs1_check_holds, only
from pairing import ScanFault
from scan_forms import ELEMENT_STRING, SHORT_GTINS, Notes, reading_of

BLANKS = " \t\n\f\r"
STRICT = re.compile(r"\(([0-9]{2,4})\)")
TOLERANT = re.compile(rf"(?:\((?=[^)]{{0,7}}\))[{BLANKS}]*([0-9]{{2,4}})[{BLANKS}]*\)|\[(?=[^\]]{{0,7}}\])[{BLANKS}]*([0-9]{{2,4}})[{BLANKS}]*\])")


@dataclass
class Part:
    """An identifier with its value, and the value without a dash before the next bracket."""

    ai: str
    value: str
    undashed: str


def is_bracketed(data: str, tolerant: bool) -> bool:
    return _opening(data, 0, tolerant) is not None


def read_printed(data: str, tolerant: bool) -> list[Reading]:
    """One reading, or two where a dash before a bracket may belong to the value."""
    parts = _parts(data, tolerant)
    dashed = [part for part in parts if part.undashed != part.value]
    if not dashed:
        return [_reading(parts, False, tolerant)]
    readings: list[Reading] = []
    fault = ScanFault("bad-value")
    is_number = all(len(part.undashed) >= 4 and only(part.undashed, DIGITS) for part in dashed)
    for undashed in [*([] if is_number else [False]), *([True] if tolerant else [])]:
        try:
            readings.append(_reading(parts, undashed, tolerant))
        except ScanFault as found:
            fault = found if not undashed else fault
    if not readings:
        raise fault
    return readings


def _reading(parts: list[Part], undashed: bool, tolerant: bool) -> Reading:
    notes = Notes(tolerant, ["brackets", *(["separator-replaced"] if undashed else [])])
    elements: list[Element] = []
    for part in parts:
        value = part.undashed if undashed else part.value
        if part.ai not in IDENTIFIERS:
            raise ScanFault("unknown-ai")
        if part.ai == "01" and len(value) < 14 and tolerant:
            if len(value) not in SHORT_GTINS or not only(value, DIGITS):
                raise ScanFault("bad-value")
            if not gs1_check_holds(value):
                raise ScanFault("check-digit")
            notes.repair("short-gtin")
            value = value.zfill(14)
        IDENTIFIERS[part.ai].check(value)
        add_element(elements, (part.ai, value))
    return reading_of(ELEMENT_STRING, elements, notes)


def _parts(data: str, tolerant: bool) -> list[Part]:
    parts: list[Part] = []
    opening = _opening(data, 0, tolerant)
    while opening:
        ai, start = opening
        value, end = _value(data, start, tolerant)
        opening = _opening(data, end, tolerant)
        is_dashed = opening is not None and value[-1:] in ("-", ",", ";")
        parts.append(Part(ai, value, value[:-1] if is_dashed else value))
    return parts


def _value(data: str, start: int, tolerant: bool) -> tuple[str, int]:
    """The value from `start` on, and the place of the bracket behind it."""
    value, position = "", start
    while position < len(data):
        opening = _opening(data, position, tolerant)
        if opening and opening[0] in IDENTIFIERS:
            break
        if data[position] == "\\" and data[position + 1 : position + 2] in ("(", ")"):
            position += 1
        if not (tolerant and data[position] in BLANKS):
            value += data[position]
        position += 1
    while tolerant and value and value[-1] not in SET_82:
        value = value[:-1]
    return value, position


def _opening(data: str, position: int, tolerant: bool) -> tuple[str, int] | None:
    """The identifier in brackets at `position`, and the place behind it."""
    match = (TOLERANT if tolerant else STRICT).match(data, position)
    return match and (match[1] or match[tolerant + 1], match.end())

"""Reading a scan, strictly and tolerantly (format.md section 13)."""

from __future__ import annotations

import re
from dataclasses import dataclass, field, replace
from typing import Callable

from free_text import read_free_text
from gs1 import GS, IDENTIFIERS, Element, Identifier, Reading, identifier_at, value_end
from identities import DIGITS, KEY_LOT, KEY_PACK, KEY_PRODUCT, KEY_UNIT, SET_82, Key, Product, gs1_check_holds, only
from keyboards import keyboard_repairs
from pairing import ScanFault
from printed import is_bracketed, read_printed
from scan_faults import reason
from scan_forms import (
    ELEMENT_STRING, LINK_SCHEMES, RS, Notes, headless_fields, is_trace_code, pzn_digits, read_element_string,
    read_envelope, read_gtin, read_headless, read_link, read_pzn, read_trace_code, read_urn, reading_of,
)
from scan_text import cleaned, exchange_names, is_two, without_ean

MAX_SCAN_BYTES = 2_048
MAX_READINGS = 16
MAX_RESTORED_BYTES = 256
MAX_RESTORED_ELEMENTS = 16
MAX_PLACES = 20_000
SYMBOLOGY = re.compile(r"\][ACEFGIJKLOQUXZdez][0-9]")
ELEMENT_STRING_IDS = ("]C1", "]e0", "]d2", "]d8", "]Q3", "]J1")
GTIN_IDS = {"]E0": 13, "]E4": 8, "]I0": 14, "]I1": 14}
AT_ONCE = ("patient-data", "two-keys", "too-many-readings")
REPAIRS = (
    "leading-byte", "trailing-byte", "separator-replaced", "separator-restored", "caps-lock", "keyboard-qwertz",
    "keyboard-azerty", "unmarked", "envelope-end", "short-gtin", "link-word", "keyboard-other", "brackets", "full-width",
    "other-code", "letter-case", "digit-groups", "surrounding-text",
)
RESTORED = frozenset(["01", "10", "11", "17", "21", "7003", "91", "92", "93", *(str(ai) for ai in range(710, 718))])
TAIL_LENGTHS = {"91": (4,), "93": (4,), "92": (44, 88)}


# A character before an identifier, and whether it is a separator: everywhere or nowhere.
Mark = tuple[str, bool] | None


@dataclass(frozen=True)
class Scan:
    """The outcome: `read` with one reading, `ambiguous` with several, `unreadable` with a code."""

    result: str
    code: str | None
    readings: tuple[Reading, ...] = ()


def scan(text: str, tolerant: bool) -> Scan:
    try:
        readings = _read_tolerant(text) if tolerant else [read_strict(text)]
    except ScanFault as fault:
        return Scan("unreadable", fault.code)
    if len(readings) == 1:
        return Scan("read", None, tuple(readings))
    return Scan("ambiguous", None, tuple(readings))


def keys_of(reading: Reading) -> list[Key]:
    """The keys of a reading, sorted by their bytes, each once."""
    products = [Product(scheme, code) for scheme, code in reading.products]
    if reading.sscc is not None:
        keys = [Key(KEY_UNIT, sscc=int(reading.sscc))]
    elif reading.serial is not None:
        keys = [Key(KEY_PACK, product, reading.serial) for product in products]
    elif reading.lot is not None:
        keys = [Key(KEY_LOT, product, reading.lot) for product in products]
    else:
        keys = [Key(KEY_PRODUCT, product) for product in products]
    return sorted(set(keys), key=Key.encode)


def check_length(text: str) -> None:
    if not text:
        raise ScanFault("empty")
    if len(text.encode("utf-8", "surrogatepass")) > MAX_SCAN_BYTES:
        raise ScanFault("too-long")


def split_symbology(text: str) -> tuple[str, str]:
    """The symbology identifier, if there is one, and the data."""
    if not text.startswith("]"):
        return "", text
    if not SYMBOLOGY.match(text):
        raise ScanFault("symbology")
    return text[:3], text[3:]


def read_strict(text: str) -> Reading:
    check_length(text)
    identifier, data = split_symbology(text)
    notes = Notes()
    reading = _read_marked(identifier, data, notes) or _read_link_urn_envelope(data, notes)
    if reading:
        return reading
    if is_bracketed(data, False):
        return read_printed(data, False)[0]
    if identifier and is_trace_code(data):
        return read_trace_code(data, notes)
    raise ScanFault("not-a-medicine-code" if identifier else "no-symbology")


def _read_marked(identifier: str, data: str, notes: Notes) -> Reading | None:
    """Data whose symbology identifier says what they are."""
    if not data and (identifier in ELEMENT_STRING_IDS or identifier in GTIN_IDS):
        raise ScanFault("empty")
    if identifier in ELEMENT_STRING_IDS:
        return read_element_string(data, notes)
    if identifier in GTIN_IDS:
        return read_gtin(data, GTIN_IDS[identifier], notes)
    return None


def _read_link_urn_envelope(data: str, notes: Notes) -> Reading | None:
    if data.startswith(LINK_SCHEMES):
        return read_link(data, notes)
    if data[:4].lower() == "urn:" and data[4:8] == "epc:":
        return read_urn(data, notes)
    if data.startswith("[)>" + RS):
        return read_envelope(data, notes)
    return None


def _read_tolerant(text: str) -> list[Reading]:
    """All steps."""
    check_length(text)
    text, edges = cleaned(text)
    try:
        readings = _without_ean(text)
    except ScanFault as fault:
        readings = _free_text(text, fault)
    return distinct(marked(readings, *edges))


def _free_text(text: str, fault: ScanFault) -> list[Reading]:
    """Step 5."""
    if text.startswith("]") and not SYMBOLOGY.match(text):
        raise fault
    identifier, data = split_symbology(text)
    if identifier in ELEMENT_STRING_IDS or identifier in GTIN_IDS:
        raise fault
    readings, repair = read_free_text(data, fault.reason, _read_as_is)
    return marked(readings, repair)


def _without_ean(text: str) -> list[Reading]:
    """Steps 2 to 4: first without an EAN that ran into the code, if the rest can be read."""
    shorter = without_ean(text)
    if not shorter:
        return _steps(text)
    readings = _readings_or_none(lambda: _steps(text), True) if text.startswith("]") else []
    for other in shorter:
        readings += marked(_readings_or_none(lambda: _steps(other), True), "other-code")
    return readings or _steps(text)


def _steps(text: str) -> list[Reading]:
    """Steps 3 and 4."""
    fault: ScanFault | None = None
    readings: list[Reading] = []
    try:
        readings += _whole(text, True)
    except ScanFault as found:
        if found.reason in AT_ONCE:
            raise
        fault = found
    typed = [] if readings and text.startswith("]") else _typed(text, bool(readings))
    for repairs, other in typed:
        readings += marked(_readings_or_none(lambda: _whole(other, False)), *repairs)
    if fault and not readings:
        if is_two(text):
            raise ScanFault("two-scans")
        readings += _restored(text)
        if readings:
            typed = [] if text.startswith("]") else _typed(text, True)
        for repairs, other in typed:
            readings += marked(_restored(other), *repairs)
        if not readings:
            raise ScanFault(reason(text, fault.reason))
    return readings


def marked(readings: list[Reading], *repairs: str) -> list[Reading]:
    """The readings with more repairs."""
    return [replace(reading, repairs=in_order((*reading.repairs, *repairs))) for reading in readings]


def in_order(repairs: tuple[str, ...]) -> tuple[str, ...]:
    """The repairs, each once, as the page orders them."""
    return tuple(name for name in REPAIRS if name in repairs)


def distinct(readings: list[Reading]) -> list[Reading]:
    """Readings of other form or elements than those before them."""
    result: list[Reading] = []
    for reading in readings:
        if not any((other.form, other.elements) == (reading.form, reading.elements) for other in result):
            result.append(reading)
    if len(result) > MAX_READINGS:
        raise ScanFault("too-many-readings")
    return result


def _typed(text: str, readable: bool) -> list[tuple[tuple[str, ...], str]]:
    """What was typed if the keyboard was another one, with the repairs."""
    exchanged = exchange_names(text)
    if exchanged is None and readable:
        exchanged = exchange_foreign(text)
    more = () if exchanged is None else ("separator-replaced",)
    base = text if exchanged is None else exchanged
    return [((name, *more), other) for name, other in keyboard_repairs(base, readable)]


def _read_as_is(text: str) -> list[Reading]:
    notes = Notes(True)
    identifier, data = split_symbology(text)
    if identifier in ELEMENT_STRING_IDS and is_bracketed(data, True):
        return read_printed(data, True)
    reading = _read_marked(identifier, data, notes) or _read_link_urn_envelope(data, notes)
    if reading:
        return [reading]
    if is_bracketed(data, True):
        return read_printed(data, True)
    if identifier and is_trace_code(data):
        return [read_trace_code(data, notes)]
    return _read_unmarked(data, ["unmarked"] if identifier else [])


def _read_unmarked(data: str, repairs: list[str]) -> list[Reading]:
    """A PZN, an envelope without head, an element string and a trace code; if none is readable, a bare GTIN."""
    pzn, fields = pzn_digits(data), headless_fields(data)
    if pzn is not None:
        return [read_pzn(pzn, Notes(True))]
    if fields is not None:
        return [read_headless(fields, Notes(True))]
    readings: list[Reading] = []
    fault = ScanFault("not-a-medicine-code")
    try:
        readings.append(read_element_string(data, Notes(True, list(repairs))))
    except ScanFault as found:
        fault = found
    if fault.reason == "patient-data":
        raise fault
    if is_trace_code(data):
        readings.append(read_trace_code(data, Notes(True)))
    if not readings and len(data) in (8, 12, 13, 14) and only(data, DIGITS) and gs1_check_holds(data):
        readings.append(read_gtin(data, len(data), Notes(True)))
    if not readings:
        raise fault
    return readings


def _whole(text: str, as_shown: bool) -> list[Reading]:
    """Step 3 for one text."""
    shown, fault = _attempt(text)
    named = exchange_names(text)
    other = named if named is not None or shown or not as_shown else exchange_foreign(text)
    if other is None:
        if fault:
            raise fault
        return shown + _swallowed(text, shown)
    replaced, other_fault = _attempt(other)
    for found in (fault, other_fault):
        if found and found.reason == "patient-data":
            raise found
    if fault and not replaced:
        raise fault
    return shown + marked(replaced, "separator-replaced")


def _attempt(text: str) -> tuple[list[Reading], ScanFault | None]:
    try:
        return _read_as_is(text), None
    except ScanFault as fault:
        return [], fault


def _readings_or_none(read: Callable[[], list[Reading]], at_any_fault: bool = False) -> list[Reading]:
    try:
        return read()
    except ScanFault as fault:
        if fault.reason == "too-many-readings" and not at_any_fault:
            raise
        return []


def _swallowed(text: str, readings: list[Reading]) -> list[Reading]:
    """What the one reading's values may have swallowed."""
    if len(readings) != 1 or readings[0].form != ELEMENT_STRING or "brackets" in readings[0].repairs or GS in text:
        return []
    try:
        others = [other for other in _search(text) if _says_more(other, readings[0])]
        if len(others) == MAX_READINGS:
            raise ScanFault("too-many-readings")
    except ScanFault:
        if text.startswith("]"):
            return []
        raise
    return marked(others, "separator-restored")


def _says_more(other: Reading, reading: Reading) -> bool:
    if other.serial is None:
        return False
    if reading.serial is None:
        return True
    gains_lot = reading.lot is None and other.lot is not None
    return other.expiry_day is not None and (reading.expiry_day is None or gains_lot)


def exchange_foreign(text: str) -> str | None:
    """The one ASCII character outside set 82 that the data hold, exchanged for separators."""
    data = text[3:] if text.startswith("]") else text
    others = {character for character in data if character not in SET_82}
    if len(others) != 1 or not all(other.isascii() and other != GS for other in others):
        return None
    return text[: len(text) - len(data)] + data.replace(others.pop(), GS)


def _restored(text: str) -> list[Reading]:
    """Step 4 for one text."""
    named = exchange_names(text)
    exchanged = exchange_foreign(text) if named is None else named
    readings = marked(_search(text if exchanged is None else exchanged), "separator-restored")
    return readings if exchanged is None else marked(readings, "separator-replaced")


def _search(text: str) -> list[Reading]:
    """Every way to put separators back."""
    try:
        identifier, data = split_symbology(text)
    except ScanFault:
        return []
    if not data and (identifier in ELEMENT_STRING_IDS or identifier in GTIN_IDS):
        return []
    data = data.removeprefix(GS)
    if identifier in GTIN_IDS or len(data.encode()) > MAX_RESTORED_BYTES:
        return []
    return Restoration(data, Notes(True)).readings()


@dataclass
class Restoration:
    """Every way to put separators back into an element string."""

    data: str
    notes: Notes
    steps: int = 0
    readable: list[bool] = field(default_factory=list)

    def readings(self) -> list[Reading]:
        found: list[Reading] = []
        self.readable = [False] * len(self.data) + [True]
        for position in range(len(self.data) - 1, -1, -1):
            self.readable[position] = bool(self._candidates(position))
        self._search(0, [], found)
        return found

    def _candidates(self, position: int) -> list[tuple[Element, int, Mark]]:
        """The elements that may stand here, with the place behind each, from where all can be read, and its mark."""
        identifier = identifier_at(self.data, position)
        if identifier is None:
            return []
        start = position + len(identifier.ai)
        fitting = ((identifier, start, end) for end in self._ends(start, identifier))
        return [found for found in (self._candidate(*place) for place in fitting) if found]

    def _search(self, position: int, elements: list[Element], found: list[Reading], mark: Mark = None) -> None:
        if position == len(self.data):
            self._keep(elements, found)
            return
        for element, following, new in self._candidates(position):
            self.steps += 1
            if self.steps > MAX_PLACES:
                raise ScanFault("too-many-readings")
            contradicts = mark and new and mark[0] == new[0] and mark[1] != new[1]
            if len(elements) < MAX_RESTORED_ELEMENTS and all(ai != element[0] for ai, _ in elements) and not contradicts:
                self._search(following, [*elements, element], found, new or mark)

    def _ends(self, start: int, identifier: Identifier) -> list[int]:
        last = value_end(self.data, start, identifier)
        if identifier.predefined_length is not None:
            return [last]
        return [end for end in range(start + 1, last) if self._may_begin(end) or self._stand_in(end)] + [last]

    def _stand_in(self, position: int) -> int:
        """The length of what stands for a separator here."""
        first = self.data[position : position + 1]
        if first == GS:
            return 1
        if self.data.startswith("029", position) and self._may_begin(position + 3):
            return 3
        return int(first != "" and first.isascii() and not first.isalnum() and self._may_begin(position + 1))

    def _may_begin(self, position: int) -> bool:
        identifier = identifier_at(self.data, position)
        return identifier is not None and identifier.ai in RESTORED

    def _candidate(self, identifier: Identifier, start: int, end: int) -> tuple[Element, int, Mark] | None:
        value = self.data[start:end]
        is_bare = identifier.predefined_length is not None and self.data.startswith("0", end)
        following = end if is_bare else end + self._stand_in(end)
        if not self.readable[following] or len(value) not in TAIL_LENGTHS.get(identifier.ai, (len(value),)):
            return None
        try:
            IDENTIFIERS[identifier.ai].check(value)
        except ScanFault:
            return None
        return (identifier.ai, value), following, self._mark(identifier, start, end)

    def _mark(self, identifier: Identifier, start: int, end: int) -> Mark:
        """The character before the next identifier, and whether it is a separator there."""
        if identifier.predefined_length is not None or end == value_end(self.data, start, identifier):
            return None
        is_separator = self._stand_in(end) == 1
        character = self.data[end if is_separator else end - 1]
        return None if character.isascii() and character.isalnum() else (character, is_separator)

    def _keep(self, elements: list[Element], found: list[Reading]) -> None:
        try:
            reading = reading_of(ELEMENT_STRING, elements, self.notes, pairing=True)
        except ScanFault:
            return
        if reading.crypto_tail != "wrong-length":
            found.append(reading)
        if len(found) > MAX_READINGS:
            raise ScanFault("too-many-readings")

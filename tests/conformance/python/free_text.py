"""Digits in groups, and trace codes inside a text or link (format.md section 13, tolerant step 5)."""

from __future__ import annotations

import contextlib
import re
from typing import TYPE_CHECKING

from gs1 import GS, Reading
from labels import digit_groups, labelled_values, read_labelled, starts_with_label
from pairing import ScanFault
from printed import is_bracketed, read_printed
from scan_forms import LINK_SCHEMES, Notes, read_trace_code, unescape

if TYPE_CHECKING:
    from collections.abc import Callable

TRACE_LENGTH = 20
DRUG_LENGTH = 7
NEAR_TRACE_LENGTH = range(15, 26)
OTHER_BLANK = re.compile(r"[\x80-\xa0\u2000-\u200f\u2028-\u202f\u2060\ufeff]")


def read_free_text(data: str, fault: str, read_as_is: Callable[[str], list[Reading]]) -> tuple[list[Reading], str]:
    """Return the readings and their repair. `fault` is the reason why the earlier steps found nothing."""
    data = OTHER_BLANK.sub(" ", data)
    if fault in {"patient-data", "two-scans", "urn"} or GS in data or is_bracketed(data, tolerant=True):
        raise ScanFault(fault)
    digits = digit_groups(data)
    if digits is None:
        return _link(data, fault) if data.startswith(LINK_SCHEMES) else _text(data, fault), "surrounding-text"
    if len(digits) == TRACE_LENGTH:
        return read_as_is(digits), "digit-groups"
    if digits.startswith("8") and len(digits) % TRACE_LENGTH == 0:
        fault = "two-scans"
    elif digits.startswith("8") and len(digits) in NEAR_TRACE_LENGTH and fault != "no-key":
        fault = "trace-code-length"
    raise ScanFault(fault)


def _link(data: str, fault: str) -> list[Reading]:
    link = data.split("://", 1)[1]
    with contextlib.suppress(ScanFault):
        link = unescape(link.replace("+", " "))
    return _trace(_find_trace_code(link) if fault in {"no-key", "compressed-link", "link"} else None, fault)


def _text(data: str, fault: str) -> list[Reading]:
    values = labelled_values(data)
    if "trace" in values:
        if is_bracketed(values["trace"], tolerant=True):
            return read_printed(values["trace"], tolerant=True)
        digits = digit_groups(values["trace"]) or ""
        if len(digits) == DRUG_LENGTH:
            digits += digit_groups(values.get("21", "")) or ""
        found = _find_trace_code(data)
        return _trace(digits if len(digits) == TRACE_LENGTH else found, "trace-code-length" if digits else "labels")
    if "01" in values:
        return read_labelled(values)
    return _trace(None if "21" in values else _find_trace_code(data), "no-product" if starts_with_label(data) else fault)


def _trace(code: str | None, fault: str) -> list[Reading]:
    if code is None:
        raise ScanFault(fault)
    return [read_trace_code(code, Notes(tolerant=True))]


def _find_trace_code(text: str) -> str | None:
    words = re.findall(r"[0-9A-Za-z]+", text)
    if any(re.match(r"0[0-9]{12}", word) for word in words):
        return None
    groups = [run for run in re.findall(r"[0-9 \t\n\f\r-]+", text) if not run.strip().isdigit()]
    numbers = {digit_groups(piece) or "" for piece in words + groups}
    codes = {number for number in numbers if len(number) == TRACE_LENGTH and number.startswith("8")}
    if len(codes) > 1:
        reason = "two-scans"
        raise ScanFault(reason)
    return codes.pop() if codes else None

"""Why a scan could not be read, in the way that helps most (format.md section 13)."""

from __future__ import annotations

import re

from gs1 import GS, identifier_at, read_elements
from pairing import ScanFault
from scan_text import exchange_names

GENERAL = ("not-a-medicine-code", "no-key", "unknown-ai", "bad-value", "envelope")
SYMBOLOGY = re.compile(r"\][ACEFGIJKLOQUXZdez][0-9]")
CODE_32 = re.compile(r"[0-2][0-9B-DF-HJ-NP-Zb-df-hj-np-z]{5}|[Aa][0-9]{9}")


def reason(text: str, fault: str) -> str:
    """The reason for `text`, with which `fault` is wrong as it stands."""
    text = exchange_names(text) or text
    marked = text.startswith("]")
    if fault not in (*GENERAL, "symbology"):
        return fault
    if marked and not SYMBOLOGY.match(text):
        return "keyboard" if _is_other_keyboard(text) else fault
    data = text[3:] if marked else text
    if not marked and _is_other_keyboard(text):
        return "keyboard"
    if (not marked or text[1] == "A") and CODE_32.fullmatch(data):
        return "code-32"
    if _lacks_separator(data):
        return "separator-lost"
    return "no-product" if fault == "no-key" and _names_no_product(data) else fault


def _is_other_keyboard(text: str) -> bool:
    is_code = re.search(r"[\x00-\x08\x0b\x0e-\x1f\x7f]", text) or len(re.findall("[0-9]", text)) >= 8
    is_prose = re.match(r"[^0-9]*[ \u3000-\U0010ffff]", text)
    return text[1:5] == "d201" if text.isascii() else bool(is_code and not is_prose)


def _lacks_separator(data: str) -> bool:
    position = 0
    while GS not in data and (identifier := identifier_at(data, position)):
        position += len(identifier.ai)
        if identifier.predefined_length is None:
            return len(data[position:].encode()) > identifier.head + identifier.tail_lengths[-1]
        position = min(position + identifier.predefined_length, len(data))
    return GS not in data and data.startswith("[)>")


def _names_no_product(data: str) -> bool:
    try:
        return any(ai in ("10", "17", "21") for ai, _ in read_elements(data))
    except ScanFault:
        return False

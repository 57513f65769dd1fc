"""The text of a scan before it is read: blanks, full-width characters, names of control characters, second codes."""

from __future__ import annotations

import re
from typing import Iterator

from gs1 import GS
from identities import DIGITS, gs1_check_holds, only
from scan_forms import EOT, RS

FULL_WIDTH = {code: code - 0xFEE0 for code in range(0xFF01, 0xFF5F)} | {
    0x3000: " ", ord("【"): "(", ord("〔"): "(", ord("】"): ")", ord("〕"): ")",
}
BLANK = r"[\x00-\x20\x7f-\xa0\u2000-\u200f\u2028-\u202f\u2060\ufeff]"
LEADING = re.compile(BLANK + "*")
TRAILING = re.compile(f"(?:(?![{GS}{RS}{EOT}]){BLANK})*$(?!\n)")
NAMES = [
    (GS, ["GS", "FNC1"], "1D", "29", "^]|␝|\ufffd|↔|□|▯"),
    (RS, ["RS"], "1E", "30", "␞"),
    (EOT, ["EOT"], "04", "4", "␄"),
]
ASCII_BLANKS = " \t\n\f\r"


def cleaned(text: str) -> tuple[str, tuple[str, ...]]:
    """Step 1: the text with usual characters and without blanks around it, and the repairs."""
    usual = text.translate(FULL_WIDTH)
    repairs = ["full-width"] if usual != text else []
    rest = LEADING.sub("", usual, count=1)
    if rest != usual:
        repairs.append("leading-byte")
    end = len(rest)
    while end and re.fullmatch(BLANK, rest[end - 1]) and rest[end - 1] not in (GS, RS, EOT):
        end -= 1
    if end < len(rest):
        repairs.append("trailing-byte")
    return rest[:end], tuple(repairs)


def _name_patterns() -> Iterator[tuple[str, str]]:
    """What stands for each control character."""
    for control, words, hexadecimal, decimal, pictures in NAMES:
        brackets = [f"{one}{word}{other}" for word in words for one, other in ("{}", "<>", "[]", "()")]
        numbers = [f"%{hexadecimal}", f"\\x{hexadecimal}", f"\\u00{hexadecimal}", f"<0x{hexadecimal}>"]
        entities = [f"&#{decimal};", f"&#x{hexadecimal.removeprefix('0')};"]
        for name in (*brackets, *numbers, *entities, *pictures.split("|")):
            yield name.lower(), control


CONTROLS = dict(_name_patterns())
NAME = re.compile("|".join(map(re.escape, CONTROLS)), re.IGNORECASE | re.ASCII)


def exchange_names(text: str) -> str | None:
    """The text with the names of control characters exchanged for them; None where there are none."""
    if not NAME.search(text):
        return None
    return NAME.sub(lambda match: CONTROLS[match[0].lower()], text)


def gtins(text: str) -> list[tuple[int, str]]:
    """The places of `01` with a GTIN behind it, none within another."""
    found: list[tuple[int, str]] = []
    position = 0
    while position + 16 <= len(text):
        gtin = text[position + 2 : position + 16]
        if text.startswith("01", position) and only(gtin, DIGITS) and gs1_check_holds(gtin):
            found.append((position, gtin))
            position += 16
        else:
            position += 1
    return found


def without_ean(text: str) -> list[str]:
    """Step 2: the text without its product's EAN before or behind it, in each way that is possible."""
    places = gtins(text)
    if not places or not (text[0] == "]" or text[0] in DIGITS):
        return []
    at, gtin = places[0]

    def is_ean(digits: str) -> bool:
        is_gtin = len(digits) in (8, 12, 13, 14) and only(digits, DIGITS) and gs1_check_holds(digits)
        return is_gtin and digits.zfill(14)[1:13] == gtin[1:13]

    shorter = []
    start = 3 if text[:at].startswith("]E0") else 0
    for length in (14, 13, 12, 8):
        if start + length <= at and is_ean(text[start : start + length]):
            shorter.append(text[start + length :])
    for length in (13, 12, 8):
        if len(text) - length >= at + 16 and is_ean(text[-length:]):
            shorter.append(_without_identifier(text[:-length]).rstrip(ASCII_BLANKS))
    return shorter


def _without_identifier(text: str) -> str:
    return text[:-3] if re.fullmatch(r"\][^\n][0-9]", text[-3:], re.DOTALL) else text


def is_two(text: str) -> bool:
    """Whether two packs' codes arrived as one, or one code twice."""
    half = len(text) // 2
    is_double = len(text[:half].encode()) >= 8 and text[:half] == text[half:]
    identifiers = len(re.findall(r"(?=\][A-Za-z][0-9])", text[1:]))
    places = gtins(text)
    is_again = any(gtin == places[0][1] or text.startswith("21", at + 16) for at, gtin in places[1:])
    return is_double or identifiers > len(re.findall(r"(?=\|\]e0)", text)) or is_again

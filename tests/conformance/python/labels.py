"""Labelled values and printed expiry dates (format.md section 13, tolerant step 5)."""

from __future__ import annotations

import contextlib
import re

from gs1 import IDENTIFIERS, Reading
from pairing import ScanFault
from scan_forms import ELEMENT_STRING, Notes, reading_of

BLANKS = " \t\n\f\r"
LABELS = {
    "other": "batch size,date of,mfg,mfd,mrp,nn",
    "trace": "trace code,traceability code,追溯码,监管码,溯源码,药品标识码",
    "01": "pc,gtin,ntin,ean,upic,product code,product identification code,商品条码,产品代码",
    "21": "sn,s/n,serial,序列号",
    "10": "lot/batch,batch/lot,lot,batch,b.no,b. no,ch.-b,批号",
    "17": "exp,expiry,expiration,use by,verw. bis,verwendbar bis,有效期至,有效期,失效日期",
}
FIELDS = {name: field for field, names in LABELS.items() for name in names.split(",")}
LATIN = "|".join(re.escape(name) for name in FIELDS if name.isascii())
CHINESE = "|".join(name for name in FIELDS if not name.isascii())
WORD_END = rf"(?![^{BLANKS}:=.#])"
LABEL = re.compile(
    rf"(?:(?:^|(?<=[{BLANKS};,|\x80-\U0010ffff]))({LATIN}){WORD_END}|\(?({CHINESE}))"
    rf"(?:[ \t.#)]|(?:no|nr|number|code|date){WORD_END}|\((?:01|21|10|17)\))*[:=]?[{BLANKS}]*",
    re.IGNORECASE | re.ASCII,
)
VALUE_END = re.compile(r"[\n\r\t|]|; |\([\u3000-\U0010ffff]|(?![年月])[\u3000-\U0010ffff]")
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
ORDERS = ("Ym", "mY", "my", "Ymd", "dmY", "mdY", "ymd", "dmy", "mdy")
DATE_PARTS = {"Y": "20([0-9]{2})", "y": "([0-9]{2})", "m": "([0-9]{1,2}|[A-Za-z]{3,})", "d": "([0-9]{1,2})"}
UNCLEAR = "labels"


def digit_groups(text: str) -> str | None:
    """Return the digits of a text that has only digits, blanks and dashes."""
    digits = re.sub(f"[{BLANKS}-]", "", text)
    return digits if re.fullmatch(r"[0-9]*", digits) else None


def starts_with_label(text: str) -> bool:
    """Return whether the text starts with the label of a value that is read."""
    match = LABEL.match(text)
    return match is not None and _field(match) != "other"


def labelled_values(text: str) -> dict[str, str]:
    """Return each field's value. It is empty if it is unclear."""
    labels = list(LABEL.finditer(text))
    ends = [label.start() for label in labels[1:]] + [len(text)]
    values: dict[str, str] = {}
    for label, end in zip(labels, ends, strict=False):
        value = _value(text[label.end() : end])
        values[_field(label)] = value if values.get(_field(label), value) == value else ""
    return values


def read_labelled(values: dict[str, str]) -> list[Reading]:
    """Return one reading for each day that the expiry date can mean."""
    gtin = digit_groups(values["01"]) or ""
    if len(gtin) not in {13, 14}:
        raise ScanFault(UNCLEAR)
    elements = [("01", gtin.zfill(14))]
    IDENTIFIERS["01"].check(gtin.zfill(14))
    endings = [[("17", day)] for day in _days(values["17"])] if "17" in values else [[]]
    if not endings:
        raise ScanFault(UNCLEAR)
    for ai in (ai for ai in ("21", "10") if ai in values):
        if not re.fullmatch(r"[^ ]+|[0-9 ]+", values[ai]):
            raise ScanFault(UNCLEAR)
        elements.append((ai, values[ai].replace(" ", "")))
        IDENTIFIERS[ai].check(elements[-1][1])
    return [reading_of(ELEMENT_STRING, elements + ending, Notes(tolerant=True)) for ending in endings]


def _field(label: re.Match[str]) -> str:
    return FIELDS[(label[1] or label[2]).lower()]


def _value(text: str) -> str:
    value = VALUE_END.split(text)[0]
    if ":" in value:
        front = value.partition(":")[0]
        value = front[: max(front.rfind(","), front.rfind(";"), 0)]
    value = value.rstrip(BLANKS)
    return value[:-1].rstrip(BLANKS) if value.endswith((",", ";")) else value


def _days(text: str) -> list[str]:
    words = re.findall(r"[0-9]+|[A-Za-z]+", text)
    orders: tuple[str, ...] = ORDERS
    if len(words) == 1 and len(words[0]) in {6, 8}:
        words = [words[0][:-4], words[0][-4:-2], words[0][-2:]]
        orders = ("Ymd", "ymd", "dmy")
    days = []
    for order in orders:
        match = re.fullmatch(" ".join(DATE_PARTS[part] for part in order), " ".join(words))
        if match:
            parts = dict(zip(order.lower(), match.groups(), strict=True))
            name = parts["m"][:3].lower()
            month = str(MONTHS.index(name) + 1) if name in MONTHS else parts["m"]
            day = parts["y"] + month.zfill(2) + parts.get("d", "").zfill(2)
            with contextlib.suppress(ScanFault):
                IDENTIFIERS["17"].check(day)
                days.append(day)
    return list(dict.fromkeys(days))

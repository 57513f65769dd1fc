"""Leaf types 28 to 31 (safety-list.md, "Leaves")."""

from __future__ import annotations

from dataclasses import dataclass

from identities import Product, read_product, read_set_82
from wire import Reader, require

VALUE = "trust.message.value"
SLICES = 256
LOTS_BY_SCOPE = {0: 0, 1: 1, 2: 2, 3: 1, 4: 1}
EXPIRY_SCOPE, SERIAL_SCOPE = 5, 6
EARLIER_EXPIRY = 4
REPORT, LINK = 1, 2
LAST_STATUS = 3


@dataclass(frozen=True)
class SafetyEntry:
    product: Product
    key: bytes
    status: int
    severity: int
    causes: int
    changed: int
    keep_until: int
    expiry_day: int | None
    order_changed: int


@dataclass(frozen=True)
class SafetyAlias:
    product: Product
    canonical: Product


@dataclass(frozen=True)
class SafetyNames:
    product: Product


@dataclass(frozen=True)
class SafetyDirectory:
    revisions: tuple[int, ...]
    leaves: int
    sweep: bytes | None


def read_entry(reader: Reader) -> SafetyEntry:
    start = reader.position
    product = read_product(reader)
    _read_scope(reader)
    measure = reader.u8()
    require(measure <= EARLIER_EXPIRY, VALUE)
    if measure == EARLIER_EXPIRY:
        reader.u32()
    source = reader.u8()
    require(source <= LINK, VALUE)
    if source == LINK:
        read_product(reader)
    require(source == REPORT or measure != EARLIER_EXPIRY, VALUE)
    key = reader.data[start : reader.position]
    status = reader.u8()
    require(status <= LAST_STATUS, VALUE)
    details = (reader.u8(), reader.u16(), reader.u64(), reader.u32())
    expiry_day = reader.u32() if reader.flag() else None
    return SafetyEntry(product, key, status, *details, expiry_day, reader.u64() if source == LINK else 0)


def read_alias(reader: Reader) -> SafetyAlias:
    return SafetyAlias(read_product(reader), read_product(reader))


def read_directory(reader: Reader) -> SafetyDirectory:
    revisions = tuple(reader.uint(3) for _ in range(SLICES))
    return SafetyDirectory(revisions, reader.u32(), reader.hash32() if reader.flag() else None)


def _read_scope(reader: Reader) -> None:
    scope = reader.u8()
    if scope == EXPIRY_SCOPE:
        first, last = reader.u32(), reader.u32()
        require(first <= last, VALUE)
    elif scope == SERIAL_SCOPE:
        read_set_82(reader)
        if reader.flag():
            read_set_82(reader)
    else:
        require(scope in LOTS_BY_SCOPE, VALUE)
        for _ in range(LOTS_BY_SCOPE[scope]):
            read_set_82(reader)

"""Proofs of the safety list (safety-list.md, "Download"). This module does not match lots against entries."""

from __future__ import annotations

import base64
from dataclasses import dataclass
from typing import Any

from bucket import end_of_prefix
from certificate import Certificate, Header, read_certificate, read_header
from identities import Product
from leaves import CHAIN, LeafValue, NewerLeaf, Paths, decode_leaf
from messages import HandOver, read_hand_overs
from safety_leaves import SLICES, VALUE, SafetyAlias, SafetyDirectory, SafetyEntry, SafetyNames
from state import (
    MAX_SUBTREE, MAX_VALUE, PATH_BITS, Answers, EndKind, StateProof, common_bits, read_prefix, read_state_proof,
)
from wire import Fault, Reader, decode_message, require

SAFETY_PROOF = 20
FAMILY = 7
DIRECTORY_KIND = 4
FIRST_RULES_VERSION = 5
MAX_PARTS_BYTES = 8 * 2**20
MIN_BITS, SLICE_BITS, MAX_BITS = 4, 12, 64
MAX_AGE_MS = 300_000
CLOCK_TOLERANCE_MS = 30_000


@dataclass(frozen=True)
class SafetyProof:
    hand_overs: list[HandOver]
    header: Header
    certificate: Certificate
    state: StateProof
    parts: bytes


@dataclass(frozen=True)
class SafetyList:
    """A verified list. `spans` are the paths, as numbers, whose leaves are all known."""

    paths: Paths
    header: Header
    directory: SafetyDirectory | None
    spans: list[range]
    leaves: list[LeafValue]

    def as_json(self, product: Product, newest_height: int, now: int) -> dict[str, Any]:
        directory = None
        if self.directory is not None:
            number = (self._slice(product).start >> (PATH_BITS - SLICE_BITS)) % SLICES
            directory = {"leaves": self.directory.leaves, "revision": self.directory.revisions[number]}
        entries = [_entry_json(leaf) for leaf in self.leaves if isinstance(leaf, SafetyEntry)]
        return {"gap": self.gap(product, newest_height, now), "directory": directory, "entries": entries}

    def gap(self, product: Product, newest_height: int, now: int) -> str | None:
        """Returns the reason why the product may have other entries."""
        if self.header.height < newest_height or now - self.header.time > MAX_AGE_MS:
            return "stale"
        if self.header.time - now > CLOCK_TOLERANCE_MS:
            return "future"
        if self.directory is None or self.directory.sweep is not None:
            return "incomplete"
        canonical = [it.canonical for it in self.leaves if isinstance(it, SafetyAlias) and it.product == product]
        return None if all(self._covers(self._slice(code)) for code in [product, *canonical]) else "missing-slice"

    def _slice(self, product: Product) -> range:
        return _span(self.paths.path(FAMILY, 0, product.encode(), b""), SLICE_BITS)

    def _covers(self, wanted: range) -> bool:
        overlaps = (max(0, min(span.stop, wanted.stop) - max(span.start, wanted.start)) for span in self.spans)
        return sum(overlaps) == wanted.stop - wanted.start


def decode_safety_proof(data: bytes) -> SafetyProof:
    return decode_message(data, SAFETY_PROOF, _read_proof)


def open_list(proof: SafetyProof, paths: Paths) -> SafetyList:
    """Verifies the directory and the parts. The header must be certified, and have the root of `proof.state`."""
    found = SafetyList(paths, proof.header, _directory(proof, paths), [], [])
    reader = Reader(proof.parts)
    while reader.remaining:
        span, leaves = _read_part(reader, paths, proof.header.state_root)
        require(not found.spans or found.spans[-1].stop <= span.start, "trust.message.order")
        found.spans.append(span)
        found.leaves.extend(leaves)
    return found


def _read_proof(reader: Reader) -> SafetyProof:
    chain = (read_hand_overs(reader), read_header(reader), read_certificate(reader))
    return SafetyProof(*chain, read_state_proof(reader), reader.sized(4, 0, MAX_PARTS_BYTES))


def _directory(proof: SafetyProof, paths: Paths) -> SafetyDirectory | None:
    answers = Answers(proof.state)
    value = answers.ask(paths.path(CHAIN, DIRECTORY_KIND, b"", b""))
    answers.check_exact()
    if value is None:
        require(proof.header.rules_version < FIRST_RULES_VERSION, "trust.proof.dangling")
        return None
    leaf = decode_leaf(value)
    if not isinstance(leaf, SafetyDirectory):
        raise _unexpected(leaf)
    return leaf


def _read_part(reader: Reader, paths: Paths, root: bytes) -> tuple[range, list[LeafValue]]:
    start = reader.position
    bits = reader.count(1, MIN_BITS, MAX_BITS, 0)
    prefix = read_prefix(reader, bits)
    require(prefix[0] >> 4 == FAMILY, VALUE)
    count = reader.count(2, 0, MAX_SUBTREE, 2)
    # A subtree starts with the same fields as a part.
    ends = bytes([0, 1, EndKind.SUBTREE]) + reader.data[start : reader.position] if count else b""
    for _ in range(count):
        value = reader.sized(2, 1, MAX_VALUE)
        ends += _path_of(decode_leaf(value), paths) + len(value).to_bytes(2, "big") + value
    restored = Reader(ends + reader.take(reader.u16()))
    state = read_state_proof(restored, bucket=True)
    restored.end()
    require(state.root() == root, "trust.state.root")
    leaves = end_of_prefix(state, prefix, bits).leaves
    is_inside = all(common_bits(leaf.path, prefix) >= bits for leaf in leaves)
    require(len(state.ends) == 1 and is_inside, "trust.proof.superfluous")
    require(count > 0 or len(leaves) < 2, VALUE)
    require(all(leaf.path == _path_of(decode_leaf(leaf.value), paths) for leaf in leaves), VALUE)
    return _span(prefix, bits), [decode_leaf(leaf.value) for leaf in leaves]


def _path_of(leaf: LeafValue, paths: Paths) -> bytes:
    if isinstance(leaf, SafetyEntry):
        return paths.path(FAMILY, 0, leaf.product.encode(), leaf.key)
    if isinstance(leaf, SafetyAlias | SafetyNames):
        code = leaf.product.encode()
        return paths.path(FAMILY, 1 if isinstance(leaf, SafetyAlias) else 2, code, code)
    raise _unexpected(leaf)


def _unexpected(leaf: LeafValue) -> Fault:
    return Fault("trust.newer-client.leaf" if isinstance(leaf, NewerLeaf) else "trust.proof.leaf-type")


def _span(path: bytes, bits: int) -> range:
    size = 1 << (PATH_BITS - bits)
    first = int.from_bytes(path, "big") // size * size
    return range(first, first + size)


def _entry_json(entry: SafetyEntry) -> dict[str, Any]:
    return {
        "key": base64.b64encode(entry.key).decode(), "status": entry.status, "class": entry.severity,
        "causes": entry.causes, "changed": str(entry.changed), "keep_until": entry.keep_until,
        "expiry_day": entry.expiry_day, "order_changed": str(entry.order_changed),
    }

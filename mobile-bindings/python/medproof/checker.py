"""Checks scans against nodes of which it believes none (``docs/reference/client.md``)."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from medproof.lookup import Failure, Lookup, LookupPolicy
from medproof.medproof_mobile import (
    AnchorInfo,
    Client,
    ContractValue,
    Finding,
    Inquiry,
    Leaflet,
    LeafletAlerts,
    Many,
    Opened,
    Purpose,
    Reading,
    Recalled,
    Verdict,
)
from medproof.node import send
from medproof.session import Session, shuffled, system_time_ms


@dataclass(frozen=True)
class Outcome:
    """What came of a check. Without a verdict no node answered and no proof was carried: nothing is said.

    ``node`` is the one whose proof the verdict rests on; without one it rests on the carried proof, or on
    the scan alone. ``proof`` can be kept and carried if ``verdict.axes.trust`` is ``quorum``.
    ``opened`` is what a bundle shows beside the verdict.

    ``reading`` is how the scan was read. Where it has several readings the ledger says which counts; perhaps none does.
    ``code`` has this reading alone: ask about it when somebody has confirmed what ``identifier.typed`` asks.
    """

    verdict: Verdict | None
    node: str | None = None
    proof: bytes | None = None
    lookup: Lookup | None = None
    opened: Opened | None = None
    history_shown: bool = False
    failures: list[Failure] = field(default_factory=list)
    reading: Reading | None = None
    code: str | None = None


@dataclass(frozen=True)
class ManyOutcome:
    """What came of a check of several scans; ``many`` is absent if nodes were asked and none answered."""

    many: Many | None
    node: str | None = None
    proof: bytes | None = None
    history_shown: bool = False
    failures: list[Failure] = field(default_factory=list)


@dataclass(frozen=True)
class LeafletOutcome:
    """The result of a leaflet lookup. ``proof`` is the copy to save, and ``node`` the node that just proved it."""

    leaflet: Leaflet
    node: str | None = None
    proof: bytes | None = None
    failures: list[Failure] = field(default_factory=list)
    #: Safety changes in other languages, and the publisher's status. ``None`` without a leaflet.
    alerts: LeafletAlerts | None = None


class Checker:
    """A memory that cannot be read is an error; to begin anew from the anchor instead would forget the
    newest header and a fork. What was learnt is in the file before an answer is given. One checker, and
    one process, for each memory."""

    def __init__(
        self,
        anchor: bytes,
        nodes: Sequence[str],
        memory: Path,
        *,
        lookup: LookupPolicy = LookupPolicy.BUCKET,
        timeout_s: float = 4.0,
        now_ms: Callable[[], int] = system_time_ms,
        order: Callable[[Sequence[str]], Sequence[str]] = shuffled,
    ) -> None:
        self._session = Session(anchor, nodes, memory, lambda question: send(question, timeout_s), now_ms, order)
        self._lookup = lookup

    @classmethod
    def _sharing(cls, session: Session) -> Checker:
        checker = cls.__new__(cls)
        checker._session = session
        checker._lookup = LookupPolicy.BUCKET
        return checker

    @property
    def _client(self) -> Client:
        return self._session.client

    def anchor(self) -> AnchorInfo:
        """What is trusted, to be shown and compared."""
        return self._client.anchor()

    def fork(self) -> bytes | None:
        """Evidence of a fork, if one was seen."""
        return self._client.fork()

    def check(
        self, scan: str, purpose: Purpose, carried: bytes | None = None, lookup: LookupPolicy | None = None
    ) -> Outcome:
        """Asks the nodes one after the other until one proves an answer; else takes the carried proof.

        ``lookup`` is this check's own, as ``BUNDLE`` where somebody wants to keep the answer.
        """
        allowed = (lookup or self._lookup).value
        return outcome(self._ask(Inquiry.check(self._client, well_formed(scan), purpose, allowed, carried)))

    def check_many(self, scans: Sequence[str], purpose: Purpose) -> ManyOutcome:
        """The verdicts about several scans, such as a pallet and its packs, from one proof: the node learns which."""
        texts = [well_formed(scan) for scan in scans]
        found = self._ask(Inquiry.settle_many(self._client, texts, purpose))
        return ManyOutcome(found.many, found.node, found.proof, found.history_shown, failures(found))

    def check_carried(self, scan: str, purpose: Purpose, proof: bytes) -> Outcome:
        """The verdict from a carried proof alone; no node is asked."""
        return outcome(self._ask(Inquiry.check_carried(self._client, well_formed(scan), purpose, proof)))

    def recalled(self, product: str, lot: str | None) -> Recalled | None:
        """Who recalled a lot, or with ``None`` a whole product, when and why; ``None`` where no node can prove it.

        ``product`` is as ``Reading.products`` has it. Nodes learn no pack.
        """
        return self._ask(Inquiry.recalled(self._client, product, lot)).recalled

    def check_contract_value(self, contract: int, key: str) -> ContractValue:
        """Checks the public value that a ledger contract has under ``key``, or its absence.

        Read ``status`` first: a ``value`` of ``None`` alone does not prove absence. Nodes learn the contract and the key.
        """
        inquiry = Inquiry.contract_value(self._client, contract, key)
        self._ask(inquiry)
        result = inquiry.details().contract_value
        assert result is not None, "this inquiry always has a result"
        return result

    def leaflet(
        self, product: str, lot: str | None, language: str, market: str = "", saved: bytes | None = None
    ) -> LeafletOutcome:
        """Fetches and verifies the current leaflet of a lot. Nodes learn the product, language and market only.

        ``product`` is one of ``Reading.products``. ``saved`` is an earlier ``proof``, used if no node proves anything.
        Raises ``ClientError`` if the product or lot is malformed.
        """
        inquiry = Inquiry.leaflet(self._client, product, lot, language, market, saved)
        self._ask(inquiry)
        return leaflet_outcome(inquiry)

    def leaflet_picture(self, hash: str) -> bytes | None:
        """Fetches one of ``Leaflet.pictures``. Returns ``None`` if no node sends a picture with this hash."""
        return self._ask(Inquiry.leaflet_picture(self._client, hash)).proof

    def _ask(self, inquiry: Inquiry) -> Finding:
        """Carries questions and replies until the finding is there."""
        self._session.exchange(inquiry)
        self._session.save(inquiry.memory)
        return inquiry.finding()


def outcome(found: Finding) -> Outcome:
    lookup = Lookup(found.lookup) if found.lookup else None
    parts = (found.verdict, found.node, found.proof, lookup, found.opened)
    return Outcome(*parts, found.history_shown, failures(found), found.reading, found.code)


def leaflet_outcome(inquiry: Inquiry) -> LeafletOutcome:
    found = inquiry.finding()
    leaflet = inquiry.leaflet_result()
    assert leaflet is not None, "this inquiry always has a result"
    return LeafletOutcome(leaflet, found.node, found.proof, failures(found), inquiry.leaflet_alerts())


def failures(found: Finding) -> list[Failure]:
    return [Failure(fault.node, fault.reason) for fault in found.faults]


def well_formed(scan: str) -> str:
    """Half a character, which only a damaged scan has, is no text to other languages."""
    return scan.encode("utf-8", "replace").decode("utf-8")

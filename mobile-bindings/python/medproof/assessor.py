"""The entry point of the package."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from threading import Event

from medproof import medproof_mobile as core
from medproof.api_keys import are_valid
from medproof.checker import Checker, LeafletOutcome, leaflet_outcome, well_formed
from medproof.dispatcher import Dispatcher
from medproof.errors import MedProofError, with_advice
from medproof.medproof_mobile import Assessment, CheckItem, CheckMode, CheckRun, Choice, ChoiceKind, Overview, Replies
from medproof.records import CheckedMany, CheckOptions, Inspection, Rechecked, Stored
from medproof.session import Session, system_time_ms
from medproof.transport import HttpTransport, Transport


class MedProof:
    """Checks medicines and returns answers that are ready to show. Errors are ``MedProofError``.

    Setting a call's ``cancel`` event makes it raise ``concurrent.futures.CancelledError``.
    """

    def __init__(self, session: Session, language: str) -> None:
        self._session = session
        self.language = language
        #: The lower-level calls, such as timelines. They share this instance's memory and transport.
        self.checker = Checker._sharing(session)

    @classmethod
    def connect(
        cls,
        anchor: bytes,
        nodes: Sequence[str],
        *,
        language: str = "en",
        memory: Path | None = None,
        transport: Transport | None = None,
        now_ms: Callable[[], int] = system_time_ms,
    ) -> MedProof:
        """Reads the anchor and the memory. Sends no request.

        Without a ``memory``, verified recalls and headers are forgotten when the process ends. Use one instance for
        each memory.
        """
        if not all(re.fullmatch(r"https?://\S+", node) for node in nodes):
            raise MedProofError("argument.nodes", language)
        if isinstance(transport, HttpTransport) and not are_valid(transport.api_keys, nodes):
            raise MedProofError("argument.api-keys", language)
        with with_advice(language):
            return cls(Session(anchor, nodes, memory, Dispatcher(transport or HttpTransport()), now_ms), language)

    def check(
        self, scan: str, replies: Replies | None = None, options: CheckOptions | None = None, *, cancel: Event | None = None
    ) -> Assessment:
        """Checks one scan."""
        return self.inspect(scan, replies, options, cancel=cancel).answer

    def inspect(
        self, scan: str, replies: Replies | None = None, options: CheckOptions | None = None, *, cancel: Event | None = None
    ) -> Inspection:
        """Checks one scan, and also returns the evidence."""

        def inspection(run: CheckRun) -> Inspection:
            [report] = run.reports()
            return Inspection(self.assess(Stored(scan, report.facts, replies or Replies())), report)

        options = options or CheckOptions()
        item = CheckItem(scan=well_formed(scan), facts=options.facts, proof=options.proof, saved_proof=options.saved_proof)
        show = options.on_verdict
        on_decided = (lambda run: show(inspection(run).answer)) if show else None
        return inspection(self._execute([item], options.mode, cancel, on_decided))

    def reply(
        self, answer: Assessment, choice: Choice | ChoiceKind, mode: CheckMode | None = None, *, cancel: Event | None = None
    ) -> Assessment:
        """Applies the person's choice. Asks the nodes again only if the answer is too old or the choice names another code.

        That check uses ``mode``, and by default stays anonymous for a saved pack that no node has just proved.
        """
        if isinstance(choice, ChoiceKind):
            choice = self._offered(answer, choice)
        replied = self.assess(Stored(answer.scan, answer.facts, choice.replies))
        if choice.scan is None and not replied.needs_recheck:
            return replied
        usual_mode = CheckMode.ANONYMOUS if choice.replies.saved and answer.source != core.ProofSource.NODE else CheckMode.STANDARD
        options = CheckOptions(mode or usual_mode, answer.facts if choice.scan is None else None)
        return self.check(choice.scan or answer.scan, choice.replies, options, cancel=cancel)

    def assess(self, stored: Stored | Assessment) -> Assessment:
        """Assesses a saved answer at the current time, without any request."""
        with with_advice(self.language):
            return core.assess_local(
                self._latest(stored), stored.replies, self.language, self._session.now_ms(), time.localtime().tm_gmtoff
            )

    def assess_many(self, stored: Sequence[Stored | Assessment]) -> Overview:
        """Assesses saved answers together at the current time, without any request."""
        return self._overview([core.StoredAnswer(facts=self._latest(each), replies=each.replies) for each in stored])

    def check_many(
        self, scans: Sequence[str], replies: Replies | None = None, mode: CheckMode = CheckMode.TOGETHER, *, cancel: Event | None = None
    ) -> CheckedMany:
        """Checks several scans with one proof. The node learns which packs they are."""
        run = self._execute([CheckItem(scan=well_formed(scan)) for scan in scans], mode, cancel)
        answers = [core.StoredAnswer(facts=report.facts, replies=replies or Replies()) for report in run.reports()]
        return CheckedMany(self._overview(answers), run.contents())

    def recheck(
        self, saved: Sequence[Stored | Assessment], mode: CheckMode = CheckMode.ANONYMOUS, *, cancel: Event | None = None
    ) -> Rechecked:
        """Checks saved medicines again, by default without naming a pack. Save the new answers in place of the old ones.

        Even without any, the default mode updates the device's list of all recalls, so that later checks warn offline.
        """
        items = [
            CheckItem(scan=well_formed(each.scan), facts=each.facts, known_to=getattr(each, "known_to", None))
            for each in saved
        ]
        reports = self._execute(items, mode, cancel).reports()
        answers = [
            core.StoredAnswer(facts=report.facts, replies=Replies(**{**vars(before.replies), "saved": True}))
            for report, before in zip(reports, saved, strict=True)
        ]
        return Rechecked(self._overview(answers), [report.change for report in reports])

    def search_recalls(
        self, name: str = "", batch: str = "", limit: int = 50, mode: CheckMode = CheckMode.ANONYMOUS, *, cancel: Event | None = None
    ) -> core.RecallSearch:
        """Updates the device's list of all recalls, unless the mode is offline, and searches it. No node learns the query.

        Without a name and a batch, it lists all.
        """
        if mode != CheckMode.OFFLINE:
            self._execute([], CheckMode.ANONYMOUS, cancel)
        now_ms = self._session.now_ms()
        with with_advice(self.language):
            return core.search_recalls(
                self._session.client, well_formed(name), well_formed(batch), limit, self.language, now_ms, time.localtime().tm_gmtoff
            )

    def assess_batch(self, stored: Stored | Assessment, batch: str) -> Assessment:
        """Assesses an answer whose code names no batch for the printed one, without any request.

        Fails with ``argument.batch`` if the text is no batch number.
        """
        answer = core.StoredAnswer(facts=self._latest(stored), replies=stored.replies)
        with with_advice(self.language):
            return core.assess_batch(answer, well_formed(batch), self.language, self._session.now_ms(), time.localtime().tm_gmtoff)

    def recall_grounds(self, answer: Assessment, batch: str | None = None) -> core.RecallGrounds:
        """Returns the typed cause and risk of an answer's ``recall``, or of one of its ``recalled_batches``."""
        stored = core.StoredAnswer(facts=answer.facts, replies=answer.replies)
        own_batch = answer.recall.batch if answer.recall else None
        with with_advice(self.language):
            return core.recall_grounds(stored, well_formed(batch) if batch else own_batch)

    def leaflet(
        self, answer: Assessment, market: str = "", saved: bytes | None = None, *, cancel: Event | None = None
    ) -> LeafletOutcome | None:
        """Fetches the leaflet for an answer's product and batch, or returns ``None`` if it names no product.

        Nodes learn no batch or pack. ``saved`` is an earlier ``proof``, used if no node proves anything.
        """
        item = answer.item
        if item is None or item.product is None:
            return None
        with with_advice(self.language):
            inquiry = core.Inquiry.leaflet(self._session.client, item.product, item.batch, self.language, well_formed(market), saved)
        return leaflet_outcome(self._look_up(inquiry, cancel))

    def leaflet_picture(self, hash: str, *, cancel: Event | None = None) -> bytes | None:
        """Fetches one of ``Leaflet.pictures``, or returns ``None``. Fetch all of them, or nodes can infer the batch."""
        return self._look_up(core.Inquiry.leaflet_picture(self._session.client, well_formed(hash)), cancel).finding().proof

    def seller(self, domain: str, *, cancel: Event | None = None) -> core.Seller | None:
        """Checks the seller at ``domain``, a lowercase host name. Only ``proved`` vouches for it; ``None`` means no proof at all."""
        return self._look_up(core.Inquiry.seller(self._session.client, well_formed(domain)), cancel).details().seller

    def import_saved(self, saved: core.SavedVerdict) -> str:
        """Converts a verdict that was saved from ``Checker`` into the facts of a ``Stored``."""
        return core.import_saved(saved)

    def with_language(self, language: str) -> MedProof:
        """Returns an entry point for another language that shares this one's session."""
        return MedProof(self._session, language)

    def _offered(self, answer: Assessment, kind: ChoiceKind) -> Choice:
        asked = [choice for choice in answer.question.choices if choice.kind == kind] if answer.question else []
        matching = asked or [choice for choice in answer.alternatives if choice.kind == kind]
        if len(matching) != 1:
            raise MedProofError("argument.choice", self.language)
        return matching[0]

    def _latest(self, stored: Stored | Assessment) -> str:
        with with_advice(self.language):
            return core.with_later_warnings(self._session.client, stored.facts, self._session.now_ms())

    def _overview(self, stored: list[core.StoredAnswer]) -> Overview:
        with with_advice(self.language):
            return core.assess_many_local(stored, self.language, self._session.now_ms(), time.localtime().tm_gmtoff)

    def _execute(
        self, items: list[CheckItem], mode: CheckMode, cancel: Event | None, on_decided: Callable[[CheckRun], None] | None = None
    ) -> CheckRun:
        def notify_once() -> None:
            nonlocal on_decided
            if on_decided and run.is_decided():
                self._save()
                on_decided(run)
                on_decided = None

        with with_advice(self.language):
            run = CheckRun(self._session.client, items, mode)
        self._exchange(run, cancel, notify_once)
        return run

    def _look_up(self, inquiry: core.Inquiry, cancel: Event | None) -> core.Inquiry:
        self._exchange(inquiry, cancel)
        return inquiry

    def _exchange(self, source: core.Inquiry | CheckRun, cancel: Event | None, before_sending: Callable[[], None] = lambda: None) -> None:
        with self._session.queue.turn(self.language, cancel):
            try:
                self._session.exchange(source, cancel, before_sending)
            finally:
                # A cancelled check may already have verified a recall or a fork.
                self._save()

    def _save(self) -> None:
        with with_advice(self.language):
            self._session.save(self._session.client.memory)

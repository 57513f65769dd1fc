"""Errors, storage, cancellation and transports of the entry point."""

import json
import tempfile
import threading
import time
import unittest
from concurrent.futures import CancelledError
from pathlib import Path
from unittest.mock import Mock, patch

from answer_vectors import ANCHOR, VECTORS, Replay
from medproof import (
    Assessment,
    CheckMode,
    CheckOptions,
    ChoiceKind,
    HospitalRecord,
    HttpTransport,
    MedProof,
    MedProofError,
    Purpose,
    Question,
    Replies,
    Reply,
    SavedVerdict,
    Stored,
    Tone,
    to_dict,
)
from medproof.transport import reply_to
from server import serving


class EntryPoint(unittest.TestCase):
    def setUp(self):
        self.recalled = Replay.of_recall()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_errors_have_a_code_and_advice(self):
        medproof = self.recalled.connect()
        calls = {
            "trust.message.truncated": lambda: MedProof.connect(b"M", []),
            "argument.nodes": lambda: MedProof.connect(ANCHOR, ["node.example"]),
            "argument.choice": lambda: medproof.reply(medproof.check(self.recalled.scan), ChoiceKind.READING),
            "argument.batch": lambda: medproof.search_recalls(batch="K1, K2"),
            "storage.failed": lambda: self.recalled.connect(memory=self.folder / "absent/memory").check(self.recalled.scan),
        }
        for code, call in calls.items():
            with self.assertRaisesRegex(MedProofError, r" .*\.$") as raised:
                call()
            self.assertEqual(raised.exception.code, code)

    def test_a_listed_range_covers_a_typed_batch(self):
        replay = Replay(next(case["steps"][0] for case in VECTORS["cases"] if case["name"] == "a listed range, and its lifting"))
        transport = Mock(side_effect=replay.send)
        medproof = replay.connect(transport=transport)
        medproof.check(replay.scan)
        [medicine] = medproof.search_recalls(batch="K15").medicines
        self.assertEqual(medicine.lines[0], "Batch K15 of this medicine is affected.")
        barcode = medproof.check("9504000000028", options=CheckOptions(mode=CheckMode.OFFLINE))
        self.assertEqual(medproof.assess_batch(barcode, "K15").tone, Tone.BAD)
        transport.reset_mock()
        medproof.recheck([])
        self.assertIn("/v1/safety", transport.call_args.args[0].url)

    def test_a_recall_is_saved_before_it_is_first_shown(self):
        memory = self.folder / "memory"
        seen: list[Assessment] = []

        def restart(early):
            offline = CheckOptions(mode=CheckMode.OFFLINE)
            seen.extend([early, self.recalled.connect(memory=memory).check(early.scan, options=offline)])

        self.recalled.connect(memory=memory).check(self.recalled.scan, options=CheckOptions(on_verdict=restart))
        self.assertEqual([answer.tone for answer in seen], [Tone.BAD, Tone.BAD])

    def test_cancelling_does_not_wait_for_the_request(self):
        cancel, release, finished = threading.Event(), threading.Event(), threading.Event()
        self.addCleanup(release.set)

        def stall(question):
            cancel.set()
            release.wait(60)
            finished.set()
            return self.recalled.send(question)

        with self.assertRaises(CancelledError):
            self.recalled.connect(transport=stall).check(self.recalled.scan, cancel=cancel)
        self.assertFalse(finished.is_set())

    def test_limits_are_named_for_core(self):
        def time_out(_):
            raise TimeoutError

        with serving(lambda _: (200, bytes(11))) as (node, _):
            question = Question(node=node, url=node, body=None, most_bytes=10)
            self.assertEqual(reply_to(HttpTransport(60), question), Reply.BROKEN("too-large"))
        self.assertEqual(reply_to(time_out, question), Reply.BROKEN("timeout"))

    def test_medicine_expires_at_the_midnight_of_the_device(self):
        self.addCleanup(time.tzset)
        # 2030-06-30 at 16:00 UTC.
        medproof = MedProof.connect(ANCHOR, ["https://node.example"], now_ms=lambda: 1_909_065_600_000)
        answer = medproof.check("]d201095040000591011730063010A1", options=CheckOptions(mode=CheckMode.OFFLINE))
        for zone, tone in [("UTC", Tone.CANNOT_TELL), ("CST-8", Tone.BAD)]:
            with patch.dict("os.environ", TZ=zone):
                time.tzset()
                self.assertEqual([medproof.assess(answer).tone, medproof.assess_many([answer]).tone], [tone, tone])

    def test_an_imported_recall_survives_json(self):
        medproof = self.recalled.connect()
        scan = self.recalled.scan
        verdict = SavedVerdict(
            scan=scan, overall="do-not-use", reasons=["state.recalled-lot"], lot=None, expiry_day=None, dispensed_day=None, time_ms=1
        )
        stored = Stored(scan, medproof.import_saved(verdict), Replies(purpose=Purpose.BUYER, hospital=HospitalRecord(split=True)))
        read = Stored.from_dict(json.loads(json.dumps(to_dict(stored))))
        self.assertEqual(read, stored)
        self.assertEqual(medproof.assess_many([read]).tone, Tone.BAD)

"""Every outcome by an honest node, and every behaviour of the scripted lying node (``docs/reference/client.md``)."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import io
import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from vectors import report

from medproof import Checker, HttpTransport, Lookup, LookupPolicy, MedProof, Outcome, Purpose, RecallCause, RecallRisk
from medproof.__main__ import main

LIAR = os.environ.get("MEDPROOF_LIAR", "")

#: What must not be believed, and not change the answer of an honest node beside it.
LIES: tuple[str, ...] = (
    *("tampered", "forged-then-error", "other-status", "incomplete", "old", "other-chain", "weak-quorum", "slow"),
    *("cut-off", "false-alarm", "error", "garbage", "too-large", "redirect"),
)


@unittest.skipUnless(LIAR, "MEDPROOF_LIAR names no lying node")
class Liar(unittest.TestCase):
    world: dict[str, Any]
    process: subprocess.Popen[bytes]

    @classmethod
    def setUpClass(cls) -> None:
        cls.process = subprocess.Popen([LIAR], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert cls.process.stdout
        cls.world = json.loads(cls.process.stdout.readline())

    @classmethod
    def tearDownClass(cls) -> None:
        cls.process.communicate()

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def checker(
        self, *behaviours: str, lookup: LookupPolicy = LookupPolicy.BUCKET, memory: Path | None = None
    ) -> Checker:
        nodes = [self.world["nodes"][behaviour] for behaviour in behaviours]
        memory = memory or Path(tempfile.mkdtemp(dir=self.folder)) / "memory"
        anchor = base64.b64decode(self.world["anchor"])
        timeout_s = 4 if "slow" in behaviours else 60
        return Checker(anchor, nodes, memory, lookup=lookup, timeout_s=timeout_s, order=lambda nodes: nodes)

    def ask(
        self, outcome: str, *behaviours: str, lookup: LookupPolicy = LookupPolicy.BUCKET, carried: bytes | None = None
    ) -> Outcome:
        question = self.world["outcomes"][outcome]
        checker = self.checker(*behaviours, lookup=lookup)
        return checker.check(question["scan"], Purpose[question["purpose"].upper()], carried)

    def several(
        self, name: str, *behaviours: str, lookup: LookupPolicy = LookupPolicy.BUCKET, carried: bytes | None = None
    ) -> Outcome:
        checker = self.checker(*behaviours, lookup=lookup)
        return checker.check(self.world["several"][name]["scan"], Purpose.BUYER, carried)

    def test_each_outcome_by_the_honest_node(self) -> None:
        for name, stated in self.world["outcomes"].items():
            found = self.ask(name, "honest")
            assert found.verdict is not None, name
            self.assertEqual((found.verdict.overall, found.verdict.reasons), (stated["overall"], stated["reasons"]))
            self.assertTrue(found.history_shown, name)
            is_hidden = name not in ("not_random", "unknown_product")
            self.assertEqual(found.lookup, Lookup.BUCKET if is_hidden else Lookup.EXACT, name)
        report("outcomes by the honest node", len(self.world["outcomes"]))

    def test_the_entry_point_has_grounds_leaflets_and_sellers(self) -> None:
        anchor = base64.b64decode(self.world["anchor"])
        medproof = MedProof.connect(anchor, [self.world["nodes"]["honest"]], transport=HttpTransport(timeout_s=60))
        answer = medproof.check(self.world["outcomes"]["recalled"]["scan"])
        grounds = medproof.recall_grounds(answer)
        self.assertEqual((grounds.cause, grounds.risk), (RecallCause.CONTAMINATED, RecallRisk.SERIOUS))
        found = medproof.leaflet(answer)
        assert found is not None
        self.assertIsNotNone(medproof.leaflet_picture(found.leaflet.pictures[0]))
        self.assertIsNone(medproof.leaflet(medproof.check("")))
        sellers = [medproof.seller(f"{name}.example") for name in ["shop", "closed", "other"]]
        self.assertEqual([seller and seller.proved for seller in sellers], [True, False, None])

    def test_no_node_forges_or_hides_a_contracts_value(self) -> None:
        cases = self.world["contract_values"]
        for case in cases:
            found = self.checker(*case["nodes"]).check_contract_value(case["contract"], case["key"])
            expected = (case["status"], case["value"], case["frozen"], case["reason"])
            self.assertEqual((found.status, found.value, found.frozen, found.reason), expected, case)
        self.assertTrue(cases)
        report("contract values from the lying node", len(cases))

    def test_no_node_forges_or_hides_a_leaflet(self) -> None:
        cases = self.world["leaflets"]
        for case in cases:
            checker = self.checker(*case["nodes"])
            leaflet = checker.leaflet(case["product"], case["lot"], case["language"], case["market"]).leaflet
            version = leaflet.publication.version if leaflet.publication else None
            text = leaflet.blocks[1].children[0].text if leaflet.blocks else None
            expected = (case["status"], case["version"], case["text"], case["reason"])
            self.assertEqual((leaflet.status, version, text, leaflet.reason), expected, case)
        self.assertTrue(cases)
        report("leaflets from the lying node", len(cases))

    def test_a_saved_leaflet_is_not_current_and_a_changed_picture_is_refused(self) -> None:
        product = self.world["leaflets"][0]["product"]
        online = self.checker("honest").leaflet(product, None, "en")
        offline = self.checker("error").leaflet(product, None, "en", saved=online.proof).leaflet
        self.assertEqual((online.leaflet.is_current, offline.is_current), (True, False))
        self.assertEqual(offline.blocks, online.leaflet.blocks)
        self.assertIsNone(self.checker("tampered").leaflet_picture(offline.pictures[0]))
        picture = self.checker("tampered", "honest").leaflet_picture(offline.pictures[0])
        self.assertEqual(hashlib.sha256(picture or b"").hexdigest(), offline.pictures[0])

    def test_each_behaviour_gets_its_answer_alone_and_beside_an_honest_node(self) -> None:
        for behaviour, stated in self.world["answers"].items():
            alone, beside = self.ask("recalled", behaviour), self.ask("recalled", behaviour, "honest")
            assert beside.verdict is not None, behaviour
            found = (alone.verdict and alone.verdict.overall, beside.verdict.overall)
            self.assertEqual(found, (stated["alone"], stated["beside"]), behaviour)
            # Its leaves are honest: with the honest node's certificate they prove the answer.
            if behaviour in LIES and behaviour != "weak-quorum":
                self.assertEqual(beside.node, self.world["nodes"]["honest"], behaviour)
                self.assertTrue([failure for failure in beside.failures if behaviour in failure.node], behaviour)
        self.assertEqual(set(self.world["nodes"]), set(self.world["answers"]))
        report("behaviours of the lying node", len(self.world["nodes"]))

    def test_a_node_that_was_asked_exactly_has_learnt_the_pack(self) -> None:
        found = self.ask("recalled", "tampered", "honest")
        self.assertEqual((found.node, found.lookup), (self.world["nodes"]["honest"], Lookup.EXACT))

    def test_a_fork_is_no_answer_whoever_else_is_honest(self) -> None:
        found = self.ask("recalled", "honest", "fork")
        assert found.verdict is not None
        self.assertEqual((found.verdict.overall, found.verdict.reasons), ("cannot-tell", ["trust.fork"]))

    def test_a_fork_is_remembered_and_from_then_on_no_node_learns_the_pack(self) -> None:
        scan, memory = self.world["outcomes"]["ok"]["scan"], self.folder / "forked"
        kept = self.ask("ok", "honest").proof
        self.checker("honest", "fork", memory=memory).check(scan, Purpose.HOLDER)
        for behaviour in ("honest", "error"):
            checker = self.checker(behaviour, memory=memory)
            found = checker.check(scan, Purpose.HOLDER, kept)
            assert found.verdict is not None, behaviour
            self.assertEqual((found.verdict.reasons, found.lookup), (["trust.fork"], None), behaviour)
            many = checker.check_many([scan], Purpose.HOLDER)
            assert many.many is not None, behaviour
            self.assertEqual((many.many.verdicts[0].reasons, many.node), (["trust.fork"], None), behaviour)
            self.assertIsNotNone(checker.fork())

    def test_without_a_proof_of_history_or_buckets_the_answer_stands(self) -> None:
        for behaviour in ("no-history", "nosy", "impostor", "renamed"):
            found = self.ask("recalled", behaviour)
            assert found.verdict is not None
            self.assertEqual(found.verdict.overall, "do-not-use")

    def test_each_lie_in_a_bucket_is_refused_and_no_other_lookup_is_used(self) -> None:
        for lie in ("tampered", "incomplete", "weak-quorum", "other-chain", "garbage", "old"):
            found = self.ask("recalled", lie, lookup=LookupPolicy.BUCKET_ONLY)
            assert found.verdict is not None, lie
            self.assertEqual((found.verdict.overall, found.lookup), ("cannot-tell", Lookup.BUCKET), lie)
        nosy = self.ask("recalled", "nosy", lookup=LookupPolicy.BUCKET_ONLY)
        self.assertIsNone(nosy.verdict)
        self.assertIn("proof.bucket", [failure.reason for failure in nosy.failures])

    def test_of_several_readings_the_ledger_says_which_counts(self) -> None:
        for name, stated in self.world["several"].items():
            for behaviours in (["honest"], ["tampered", "honest"], ["error", "honest"]):
                found = self.several(name, *behaviours)
                assert found.verdict is not None, name
                self.assertEqual((found.verdict.overall, found.node), (stated["overall"], self.world["nodes"]["honest"]))
                # What is registered just as it was typed lies in a bucket: no other reading is looked at.
                reasons = [reason for reason in stated["reasons"] if name != "typed" or reason != "identifier.read-as"]
                self.assertEqual(found.verdict.reasons, reasons, name)
                self.assertEqual(found.reading.serial if found.reading else None, stated["serial"], name)
                is_hidden = name in ("typed", "typed_digits") and behaviours == ["honest"]
                self.assertEqual(found.lookup, Lookup.BUCKET if is_hidden else Lookup.EXACT, name)
        report("scans with several readings", len(self.world["several"]))

    def test_no_lie_settles_a_scan_with_several_readings(self) -> None:
        for lie in LIES:
            alone = self.several("recalled", lie)
            self.assertTrue(alone.verdict is None or alone.verdict.overall == "cannot-tell", lie)
        forked = self.several("recalled", "honest", "fork")
        assert forked.verdict is not None
        self.assertEqual(forked.verdict.reasons, ["trust.fork"])
        hidden = self.several("recalled", "honest", lookup=LookupPolicy.BUCKET_ONLY)
        self.assertEqual((hidden.verdict, hidden.failures), (None, []))

    def test_how_a_scan_was_read_is_known_offline_too(self) -> None:
        for lookup in (LookupPolicy.EXACT, LookupPolicy.BUNDLE):
            online = self.several("separators_lost", "honest", lookup=lookup)
            self.assertEqual(online.opened is not None, lookup is LookupPolicy.BUNDLE)
            if online.opened:
                assert online.opened.product is not None
                self.assertEqual(online.opened.product.name_en, "Amoxicillin")
            offline = self.several("separators_lost", "error", carried=online.proof)
            assert offline.verdict is not None
            self.assertEqual((offline.verdict.overall, offline.lookup), ("ok", Lookup.CARRIED))
            self.assertEqual((offline.reading, offline.code), (online.reading, online.code))

    def test_what_was_typed_can_be_confirmed(self) -> None:
        for name in ("typed_and_nowhere", "typed_digits"):
            asked = self.several(name, "honest")
            assert asked.verdict is not None and asked.code is not None
            self.assertEqual(asked.verdict.reasons, ["identifier.typed"])
            confirmed = self.checker("honest").check(asked.code, Purpose.BUYER).verdict
            assert confirmed is not None
            self.assertEqual((confirmed.overall, confirmed.reasons[0]), ("do-not-use", "identifier.absent-pack"))

    def test_what_was_kept_serves_when_no_node_answers(self) -> None:
        for lookup in (LookupPolicy.BUCKET, LookupPolicy.EXACT):
            kept = self.ask("recalled", "honest", lookup=lookup).proof
            found = self.ask("recalled", "error", carried=kept)
            assert found.verdict is not None
            self.assertEqual((found.verdict.overall, found.lookup), ("do-not-use", Lookup.CARRIED))
            self.assertEqual(found.verdict.axes.freshness, "carried")

    def test_what_was_kept_does_not_hide_a_forged_answer(self) -> None:
        for lookup in (LookupPolicy.BUCKET, LookupPolicy.BUNDLE):
            kept = self.ask("ok", "honest", lookup=lookup).proof
            for stated in self.world["kept"]:
                found = self.ask("ok", *stated["nodes"], carried=kept)
                assert found.verdict is not None, stated
                self.assertEqual(found.verdict.overall, stated["overall"], stated)
                self.assertEqual(found.lookup is Lookup.CARRIED, stated["carried"], stated)
        report("answers beside a kept proof", len(self.world["kept"]))

    def test_a_pallet_and_its_packs_are_checked_together(self) -> None:
        pallet = self.world["pallet_1000"]
        for behaviours in (["honest"], ["tampered", "honest"], ["error", "honest"]):
            found = self.checker(*behaviours).check_many(pallet["scans"], Purpose[pallet["purpose"].upper()])
            assert found.many is not None
            self.assertEqual({verdict.overall for verdict in found.many.verdicts}, {pallet["overall"]})
            self.assertEqual(len(found.many.verdicts), len(pallet["scans"]))
            self.assertTrue(found.many.contents[0].complete)
        alone = self.checker("incomplete").check_many(pallet["scans"], Purpose.RECEIVER).many
        self.assertTrue(alone is None or all(verdict.overall == "cannot-tell" for verdict in alone.verdicts))
        self.assertIsNone(self.checker("error").check_many(pallet["scans"], Purpose.RECEIVER).many)

    def test_a_recall_is_told_by_the_first_node_that_proves_it(self) -> None:
        order = self.world["recall"]
        for behaviours in (["honest"], ["tampered", "honest"], ["error", "honest"]):
            found = self.checker(*behaviours).recalled(order["product"], order["lot"])
            assert found is not None and found.sender is not None, behaviours
            self.assertEqual((found.day, found.sender.name_en), (order["day"], order["sender"]))
        self.assertIsNone(self.checker("tampered", "old").recalled(order["product"], order["lot"]))
        self.assertIsNone(self.checker("honest").recalled(order["product"], None))

    def test_what_cannot_be_read_spoils_no_list(self) -> None:
        outcome = self.world["outcomes"]["recalled"]
        scans, purpose = ["hello", outcome["scan"]], Purpose[outcome["purpose"].upper()]
        for behaviours in (["honest"], ["tampered", "honest"]):
            found = self.checker(*behaviours).check_many(scans, purpose)
            assert found.many is not None
            self.assertEqual([verdict.overall for verdict in found.many.verdicts], ["cannot-tell", "do-not-use"])
        nothing = self.checker("error").check_many(["hello"], purpose)
        assert nothing.many is not None
        self.assertEqual((nothing.many.verdicts[0].overall, nothing.failures), ("cannot-tell", []))
        forked = self.checker("honest", "fork").check_many(scans, purpose).many
        assert forked is not None
        self.assertEqual(forked.verdicts[1].axes.trust, "fork")

    def test_the_command_line_saves_no_lie_over_a_proof(self) -> None:
        anchor, kept = self.folder / "chain.mpanchor", self.folder / "pack.mpbundle"
        anchor.write_bytes(base64.b64decode(self.world["anchor"]))
        scan = self.world["outcomes"]["ok"]["scan"]
        line = ["--anchor", f"{anchor}", "--proof", f"{kept}", "--save", f"{kept}", scan]
        kept.write_bytes(self.ask("ok", "honest", lookup=LookupPolicy.BUNDLE).proof or b"")
        before = kept.read_bytes()
        for behaviour, code in [("tampered", 6), ("garbage", 6), ("error", 0)]:
            with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()) as said:
                self.assertEqual(main(["--node", self.world["nodes"][behaviour], *line]), code, behaviour)
            self.assertEqual(kept.read_bytes(), before, behaviour)
            self.assertEqual("not saved" in said.getvalue(), code == 6, behaviour)

    def test_the_command_line_shows_how_a_code_was_read(self) -> None:
        anchor = self.folder / "chain.mpanchor"
        anchor.write_bytes(base64.b64decode(self.world["anchor"]))
        scan = self.world["several"]["typed_in_small_letters"]["scan"]
        with contextlib.redirect_stdout(io.StringIO()) as said:
            line = ["--anchor", f"{anchor}", "--node", self.world["nodes"]["honest"], "--purpose", "buyer", scan]
            self.assertEqual(main(line), 0)
        self.assertIn("(21)ON-THE-SHELF (10)LOT-7A\n", said.getvalue())

    def test_the_command_line_compares_every_outcome(self) -> None:
        file = self.folder / "demo.json"
        demo = {"anchor": self.world["anchor"], "nodes": [self.world["nodes"]["honest"]]}
        file.write_text(json.dumps({**demo, "outcomes": self.world["outcomes"]}), encoding="utf-8")
        with contextlib.redirect_stdout(io.StringIO()) as said:
            self.assertEqual(main(["--demo", str(file)]), 0, said.getvalue())


if __name__ == "__main__":
    unittest.main()

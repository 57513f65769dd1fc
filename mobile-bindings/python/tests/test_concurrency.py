"""Shared requests, the queue, ``Retry-After`` and API keys."""

import unittest
from concurrent.futures import CancelledError, ThreadPoolExecutor, as_completed, wait
from threading import Event, Semaphore
from unittest.mock import patch

from answer_vectors import ANCHOR, Replay
from medproof import CheckOptions, HttpTransport, MedProof, MedProofError, Question, Reply, Tone
from server import serving


class Concurrency(unittest.TestCase):
    def setUp(self):
        self.replay = Replay.of_recall()
        self.sent: list[str] = []
        self.arrived = Semaphore(0)
        self.release = Event()
        self.threads = self.enterContext(ThreadPoolExecutor(40))
        self.addCleanup(self.release.set)
        self.medproof = self.replay.connect(transport=self.stall)

    def stall(self, question):
        self.sent.append(question.url)
        self.arrived.release()
        self.release.wait(60)
        return self.replay.send(question)

    def test_a_shared_request_survives_its_first_caller(self):
        cancel = Event()
        first = self.threads.submit(self.medproof.check, self.replay.scan, cancel=cancel)
        self.assertTrue(self.arrived.acquire(timeout=60))
        second = self.threads.submit(self.medproof.check, self.replay.scan)
        wait([second], 0.2)
        cancel.set()
        self.assertRaises(CancelledError, first.result, 60)
        self.assertEqual(len(self.sent), 1)
        self.release.set()
        self.assertEqual(second.result(60).tone, Tone.BAD)

    def test_a_finished_request_is_not_cached(self):
        self.release.set()
        for _ in range(2):
            self.medproof.leaflet_picture("0" * 64)
        self.assertEqual(len(self.sent), 2)

    @patch("medproof.check_queue.MAX_WAITING", 2)
    def test_the_queue_is_bounded_and_can_be_left(self):
        for number in range(32):
            self.threads.submit(self.medproof.leaflet_picture, f"{number:064}")
            self.assertTrue(self.arrived.acquire(timeout=60))
        cancels = {self.threads.submit(self.medproof.check, self.replay.scan, cancel=it): it for it in (Event(), Event(), Event())}
        refused = next(as_completed(cancels, 60))
        with self.assertRaises(MedProofError) as raised:
            refused.result()
        self.assertEqual(raised.exception.code, "verifier.busy")
        cancelled, waiting = cancels.keys() - {refused}
        cancels[cancelled].set()
        self.assertRaises(CancelledError, cancelled.result, 60)
        self.assertEqual(len(self.sent), 32)
        self.release.set()
        self.assertEqual(waiting.result(60).tone, Tone.BAD)

    @patch.multiple("medproof.check_queue", MAX_RUNNING=1, MAX_WAITING=0)
    def test_a_callback_can_call_again_while_the_queue_is_full(self):
        self.release.set()
        tones: list[Tone] = []
        options = CheckOptions(on_verdict=lambda early: tones.append(self.medproof.check(early.scan).tone))
        self.medproof.check(self.replay.scan, options=options)
        self.assertEqual(tones, [Tone.BAD])


class Http(unittest.TestCase):
    def test_a_short_pause_repeats_the_request(self):
        statuses = [200, 503]
        with serving(lambda _: (statuses.pop(), b""), retry_after="1") as (node, _):
            self.assertEqual(HttpTransport(60)(get(node)), Reply.ANSWERED(b""))

    def test_a_long_pause_stops_only_its_kind_of_request(self):
        paths = ["/v1/buckets/8/aa", "/v1/proofs?pack=1", "/v1/proofs?lot=1", "/v1/buckets/8/bb", "/v1/proofs?pack=2"]
        for header, count in [("9" * 30, 3), ("Fri, 01 Jan 2100 00:00:00 GMT", 3), ("soon", 5)]:
            transport = HttpTransport(20)
            with serving(lambda _: (429, b""), retry_after=header) as (node, asked):
                for path in paths:
                    self.assertEqual(transport(get(node, path)), Reply.REFUSED(429, None, None))
            self.assertEqual(asked, paths[:count])

    def test_a_key_goes_only_to_its_node(self):
        seen: list[str | None] = []
        with serving(lambda _: (200, b""), on_headers=lambda headers: seen.append(headers["Authorization"])) as (node, _):
            keys = {f"{node}/a/": "secret\n", node[:-1]: "port", node.replace("http", "https"): "scheme", f"{node}/c": "a\nb"}
            transport = HttpTransport(60, api_keys=keys)
            for path in ["/a", "/ab", "/a/b", "/c", ""]:
                transport(get(node + path))
        self.assertEqual(seen, ["Bearer secret", None, None, None, None])
        self.assertNotIn("secret", repr({transport}))

    def test_connect_checks_the_keys(self):
        node = "https://a.example"
        MedProof.connect(ANCHOR, [node], transport=HttpTransport(api_keys={"https://A.example:443/": "secret\n"}))
        for keys in [{"https://b.example": "secret"}, {"https://[": "secret"}, {node: " "}, {node: "a\nb"}, {node: "密钥"}]:
            with self.assertRaises(MedProofError) as raised:
                MedProof.connect(ANCHOR, [node], transport=HttpTransport(api_keys=keys))
            self.assertEqual(raised.exception.code, "argument.api-keys")


def get(node: str, path: str = "/v1/proofs") -> Question:
    return Question(node=node, url=node + path, body=None, most_bytes=100)

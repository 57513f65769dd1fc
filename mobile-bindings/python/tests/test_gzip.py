"""Compressed responses to requests for leaflets."""

from __future__ import annotations

import gzip
import unittest

from server import serving

from medproof.medproof_mobile import Question, Reply
from medproof.node import send

TEXT = b"a" * 1_000


class Gzip(unittest.TestCase):
    def test_a_leaflet_is_decompressed_up_to_the_size_limit(self) -> None:
        self.assertEqual(reply_to(gzip.compress(TEXT)), Reply.ANSWERED(TEXT))
        self.assertEqual(reply_to(gzip.compress(TEXT + b"a")), Reply.BROKEN("more than 1000 bytes"))

    def test_damaged_gzip_is_a_failed_request(self) -> None:
        for body in (gzip.compress(TEXT)[:-9], gzip.compress(TEXT)[:10] + b"\xff" * 20, TEXT):
            self.assertIsInstance(reply_to(body), Reply.BROKEN)


def reply_to(body: bytes) -> Reply:
    with serving(lambda _: (200, body), is_gzip=True) as (node, _):
        return send(Question(node=node, url=f"{node}/v1/leaflets/proof", body=None, most_bytes=len(TEXT)), 60)

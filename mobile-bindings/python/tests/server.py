"""A node on this machine that answers as a test tells it to, and notes what was asked."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable, Iterator
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

#: From a path to a status and a body.
Answer = Callable[[str], tuple[int, bytes]]


@contextlib.contextmanager
def serving(
    answer: Answer, is_gzip: bool = False, retry_after: str | None = None, on_headers: Callable[[Message], None] = lambda _: None
) -> Iterator[tuple[str, list[str]]]:
    asked: list[str] = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append(self.path)
            on_headers(self.headers)
            status, body = answer(self.path)
            with contextlib.suppress(OSError):
                self.send_response(status)
                if retry_after:
                    self.send_header("Retry-After", retry_after)
                if status == 302:
                    self.send_header("Location", "http://127.0.0.1:1/")
                if is_gzip and self.headers["Accept-Encoding"] == "gzip":
                    self.send_header("Content-Encoding", "gzip")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            return

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    try:
        yield f"http://127.0.0.1:{server.server_address[1]}", asked
    finally:
        server.shutdown()
        server.server_close()


def with_proof(proof: bytes) -> Answer:
    """A node that has this proof, and no header beyond it."""
    return lambda path: (200, proof) if path.startswith("/v1/proofs") else (404, b"")

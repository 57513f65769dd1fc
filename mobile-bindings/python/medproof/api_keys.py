"""Matches API keys to the addresses of nodes."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from urllib.parse import urlsplit


def are_valid(keys: Mapping[str, str], nodes: Sequence[str]) -> bool:
    """Returns true if every key is well-formed and belongs to one of ``nodes``."""
    try:
        return all(_is_well_formed(key) and _base_url(node) in map(_base_url, nodes) for node, key in keys.items())
    except ValueError:
        return False


def key_for(keys: Mapping[str, str], url: str) -> str | None:
    """Returns the key of the node that serves ``url``. Skips a malformed key, which the HTTP client's error would quote."""
    matching = (key for node, key in keys.items() if _base_url(url).startswith(_base_url(node) + "v1/"))
    return next((key.strip() for key in matching if _is_well_formed(key)), None)


def _is_well_formed(key: object) -> bool:
    return isinstance(key, str) and re.fullmatch("[!-~]+", key.strip()) is not None


def _base_url(address: str) -> str:
    url = urlsplit(address)
    port = url.port or (443 if url.scheme == "https" else 80)
    return f"{url.scheme}://{url.hostname}:{port}{url.path.rstrip('/')}/"

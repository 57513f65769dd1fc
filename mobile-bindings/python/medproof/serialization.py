"""Conversion of results for ``json.dumps``."""

from __future__ import annotations

from datetime import datetime
from enum import Enum
from typing import Any

from medproof.medproof_mobile import Assessment, Overview, RecallSearch
from medproof.records import CheckedMany, Rechecked, Stored


def to_dict(result: Assessment | Overview | Stored | CheckedMany | Rechecked | RecallSearch) -> dict[str, Any]:
    """Converts a result to dictionaries, lists and scalars. Enums become kebab-case text, and times ISO 8601."""
    return {name: _plain(value) for name, value in vars(result).items()}


def _plain(value: Any) -> Any:
    match value:
        case Enum():
            return value.name.lower().replace("_", "-")
        case datetime():
            return value.isoformat(timespec="milliseconds")
        case list():
            return [_plain(item) for item in value]
        case None | str() | int():
            return value
    return to_dict(value)

"""The public values of ledger contracts (format.md section 11)."""

from __future__ import annotations

from typing import Any

from client import Client
from identities import KEY_CONTRACT, MAX_CONTRACT_KEY, Key
from seller import proof_freshness
from verdict import Policy, number, problem, trust_name
from wire import Fault, require

NOT_PROVED: dict[str, Any] = {
    "status": "not-proved", "value": None, "code_hash": None, "owner": None, "frozen": None, "reason": None,
    "trust": "not-checked", "problem": None, "freshness": None, "age_ms": None, "height": None, "time_ms": None,
}


def verify_contract_value(
    client: Client, contract: int, text: str, proof: bytes, policy: Policy, now: int
) -> dict[str, Any]:
    """Verifies a contract's public value under the key `text`, or its absence."""
    if not 1 <= len(text.encode()) <= MAX_CONTRACT_KEY:
        return NOT_PROVED | {"reason": "contract.malformed-key"}
    key = Key(KEY_CONTRACT, contract=contract, text=text)
    try:
        checked = client.check_proof(proof, [key], now)
        require(not checked.found[key].newer, "trust.newer-client.leaf")
    except Fault as fault:
        return NOT_PROVED | {"reason": fault.code, "trust": trust_name(fault.code), "problem": problem(fault)}
    header, found = checked.header, checked.found[key]
    latest = max(now, client.newest.time, header.time)
    freshness, age = proof_freshness(header.time, policy, latest, now, header.height < client.newest.height)
    answer = NOT_PROVED | {
        "trust": "quorum", "freshness": freshness, "age_ms": number(age), "height": number(header.height),
        "time_ms": number(header.time),
    }
    if freshness in ("stale", "future"):
        return answer | {"reason": f"contract.{freshness}"}
    if found.contract is None or found.frozen is None:
        return answer | {"status": "no-contract"}
    answer |= {"code_hash": found.contract.code.hex(), "owner": found.contract.owner, "frozen": found.frozen.frozen}
    return answer | ({"status": "absent"} if found.value is None else {"status": "present", "value": found.value.text})

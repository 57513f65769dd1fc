//! Contracts' code: standard, published on the ledger, or stored on this node for one member.

use crate::{
    automation::contracts::types::{ContractCode, ContractCodeChange},
    domain::members::service::approving,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{
    code::Code,
    db::Table,
    error::{NodeError, Result},
    keyring::{from_hex, to_hex},
};
use medproof_contracts::{Program, cache, standard};
use medproof_core::{
    hash::{Digest, sha256},
    identity::MemberId,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    submit::{Submitter, call::MemberRequest, role},
};
use medproof_rules::{
    Rule,
    body::{Act, Blob, ContractFreeze, ContractPublish, EventBody, number},
    contract::ContractLeaves,
};
use serde_json::json;
use std::sync::Arc;
use tokio::task::block_in_place;

/// Lists the code that `member` can switch on, standard contracts first.
pub fn list(node: &Node, member: MemberId) -> Result<Vec<ContractCode>> {
    let stored = MODULES.under(&node.view(), &member).keys().collect::<Result<Vec<_>>>()?;
    let mut hashes: Vec<_> = standard::ALL.iter().map(|standard| sha256(standard.wasm)).collect();
    let published = LedgerIndex::new(&node.view()).contract_codes()?;
    for hash in published.into_iter().chain(stored.into_iter().map(|(_, hash)| hash)) {
        if !hashes.contains(&hash) {
            hashes.push(hash);
        }
    }
    hashes.iter().map(|hash| describe(node, member, hash)).collect()
}

/// Finds available code by its name or by the start of its hash. A standard contract's name always means that contract.
pub fn find(node: &Node, member: MemberId, name: &str) -> std::result::Result<Digest, Problem> {
    if let Some(standard) = standard::find(name) {
        return Ok(sha256(standard.wasm));
    }
    let is_named = |code: &ContractCode| {
        (name.len() >= MIN_HASH_DIGITS && code.hash.starts_with(&name.to_ascii_lowercase()))
            || code.manifest.as_ref().is_some_and(|manifest| manifest.name == name)
    };
    let hashes: Vec<_> = list(node, member)?.into_iter().filter(is_named).map(|code| code.hash).collect();
    match &hashes[..] {
        [] if (1..MIN_HASH_DIGITS).contains(&name.len())
            && name.bytes().all(|byte| byte.is_ascii_hexdigit())
            && name.contains(|c: char| c.is_ascii_digit()) =>
        {
            Err(invalid::parameter("code").because("invalid.contract-hash").with("expected", MIN_HASH_DIGITS))
        }
        [] | [_] => hashes
            .first()
            .and_then(|hash| from_hex(hash))
            .map(Digest)
            .ok_or_else(|| Problem::new(Rule::ContractCodeAbsent)),
        _ => {
            let short: Vec<_> = hashes.iter().map(|hash| format!("{hash:.12}")).collect();
            Err(invalid::parameter("code").because("invalid.contract-versions").with("expected", short.join(", ")))
        }
    }
}

/// Describes code.
pub fn describe(node: &Node, member: MemberId, hash: &Digest) -> Result<ContractCode> {
    let is_frozen = LedgerIndex::new(&node.view()).is_frozen(hash)?;
    Ok(ContractCode {
        hash: to_hex(&hash.0),
        manifest: program(node, member, hash).ok().and_then(|program| program.manifest().ok().cloned()),
        is_standard: standard::is_approved(hash),
        is_published: is_frozen.is_some(),
        is_frozen: is_frozen == Some(true),
    })
}

/// Returns the compiled program of code that [`find`] or a contract has named.
pub(crate) fn program(node: &Node, member: MemberId, hash: &Digest) -> std::result::Result<Arc<Program>, Problem> {
    cache::get(hash).map_or_else(|| Ok(cache::insert(&wasm(node, member, hash)?)?), Ok)
}

/// Returns a module.
pub fn wasm(node: &Node, member: MemberId, hash: &Digest) -> std::result::Result<Vec<u8>, Problem> {
    if let Some(standard) = standard::ALL.iter().find(|standard| sha256(standard.wasm) == *hash) {
        return Ok(standard.wasm.to_vec());
    }
    let found = LedgerIndex::new(&node.view()).code(hash)?.or(MODULES.get(&node.view(), &(member, *hash))?);
    found.ok_or_else(|| Problem::new(Rule::ContractCodeAbsent))
}

/// Decodes a module from base64.
pub fn decode(text: &str) -> std::result::Result<Vec<u8>, Problem> {
    STANDARD.decode(text).map_err(|cause| NodeError::new(Code::NodeContractInvalid).caused_by(cause).into())
}

/// Makes code available. Code that runs only on a node is stored here; other code needs the validators' approval.
pub fn publish(
    node: &Node,
    call: &MemberRequest<'_>,
    wasm: Vec<u8>,
) -> std::result::Result<ContractCodeChange, Problem> {
    let (member, program) = (call.caller.member, Program::load(&wasm)?);
    let (hash, manifest) = (program.hash(), program.manifest()?);
    let known = describe(node, member, &hash)?;
    let mut approval = None;
    if !known.is_standard && !known.is_published {
        if standard::find(&manifest.name).is_some() {
            return Err(invalid::value("name", &manifest.name, "invalid.contract-name"));
        }
        if manifest.ledger.is_some() {
            super::ledger::require_rules(node)?;
            approval = Some(request_approval(
                node,
                call,
                Act::ContractPublish(ContractPublish { code: Blob(wasm), approval: None }),
            )?);
        } else {
            node.db().write(member, |tx| MODULES.insert(tx, &(member, hash), &wasm))?;
        }
    }
    Ok(ContractCodeChange { code: ContractCode { manifest: Some(manifest.clone()), ..known }, approval })
}

/// Puts a standard contract's code on the ledger, unless it is there.
pub(super) async fn ensure_published(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    hash: &Digest,
) -> std::result::Result<(), Problem> {
    if LedgerIndex::new(&submitter.node.view()).is_frozen(hash)?.is_some() {
        return Ok(());
    }
    let act = Act::ContractPublish(ContractPublish {
        code: Blob(wasm(submitter.node, call.caller.member, hash)?),
        approval: None,
    });
    // The request's ID belongs to the event that follows. Repeating this one is harmless.
    match (MemberRequest { id: Digest::ZERO, ..*call }).submit(submitter, act).await {
        Err(problem) if problem.known() != Some(Code::Rule(Rule::ContractCodePresent)) => Err(problem),
        _ => Ok(()),
    }
}

/// Freezes code as a regulator. Any other freeze, and every unfreeze, returns an approval request.
pub async fn freeze(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    name: &str,
    is_frozen: bool,
) -> std::result::Result<ContractCodeChange, Problem> {
    let member = call.caller.member;
    let code = block_in_place(|| find(submitter.node, member, name))?;
    let (known, mut approval) = (describe(submitter.node, member, &code)?, None);
    if known.is_frozen != is_frozen {
        let act = Act::ContractFreeze(ContractFreeze { code, is_frozen, approval: None });
        if is_frozen && role::is_regulator(submitter.node, call.caller)? {
            if known.is_standard {
                ensure_published(submitter, call, &code).await?;
            }
            MemberRequest { role: Some("regulator"), ..*call }.submit(submitter, act).await?;
        } else {
            approval = Some(request_approval(submitter.node, call, act)?);
        }
    }
    Ok(ContractCodeChange { code: describe(submitter.node, member, &code)?, approval })
}

fn request_approval(
    node: &Node,
    call: &MemberRequest<'_>,
    act: Act,
) -> std::result::Result<serde_json::Value, Problem> {
    // Any of the member's roles may send an approved change.
    let role = call.role(node, number::CONTRACT_PUBLISH, None)?;
    Ok(json!(approving::request(node, call.caller.member, role, EventBody::new(call.id, act))?))
}

/// The code of node contracts, by member and hash.
const MODULES: Table<(MemberId, Digest), Vec<u8>> = Table::new("contract-code");

const MIN_HASH_DIGITS: usize = 8;

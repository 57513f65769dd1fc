//! Events that publish, create, follow, leave and freeze ledger contracts.

use crate::{
    body::{
        EventBody,
        field::{BodyField, fields},
    },
    context::ExecutionContext,
    contract::{
        ContractEffect, ContractLeaves, ContractSettings, Follow, MAX_CONTRACTS_PER_KIND, TRIGGERS, TriggerSet,
    },
    effect::LeafEffect,
    kinds::governance::{Approval, require_approval},
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    encoding::{DecodeError, Reader},
    hash::{Digest, sha256},
    leaf::{ContractId, ContractLeaf, Leaf},
};

/// At most `MAX` bytes. Encoded as length u32 ‖ bytes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "bytes and nothing else")]
pub struct Blob<const MAX: usize>(pub Vec<u8>);

/// Maximum size of a contract's code.
pub const MAX_CODE_BYTES: usize = 65_536;
/// Maximum size of a contract's encoded parameters.
pub const MAX_PARAMETER_BYTES: usize = 8_192;
/// Maximum size of the encoded argument of a call.
pub const MAX_ARGUMENT_BYTES: usize = 4_096;

fields! {
    /// The publication of a contract's code.
    ContractPublish {
        /// The WebAssembly module. The rules do not look into it.
        code: Blob<MAX_CODE_BYTES>,
        /// The validators' approval. Standard contracts have none.
        approval: Option<Approval>,
    }
}

fields! {
    /// A new contract, which its creator follows at once.
    ContractCreate {
        /// An unused number.
        contract: ContractId,
        /// The hash of published code.
        code: Digest,
        /// Whether other members may follow it.
        is_shared: bool,
        /// The contract whose private values it inherits. The creator leaves that contract.
        predecessor: Option<ContractId>,
        /// The creator's events that run it.
        triggers: TriggerSet,
        /// The encoded parameters.
        parameters: Blob<MAX_PARAMETER_BYTES>,
    }
}

fields! {
    /// A member's decision to follow a contract, or to change its triggers.
    ContractFollow {
        /// The contract.
        contract: ContractId,
        /// The member's events that run it.
        triggers: TriggerSet,
    }
}

fields! {
    /// A member's decision to stop following a contract.
    ContractLeave {
        /// The contract.
        contract: ContractId,
    }
}

fields! {
    /// A follower's call to a contract.
    ContractCall {
        /// The contract.
        contract: ContractId,
        /// The encoded argument.
        argument: Blob<MAX_ARGUMENT_BYTES>,
    }
}

fields! {
    /// An order to skip all contracts with this code, or to run them again.
    ContractFreeze {
        /// The code's hash.
        code: Digest,
        /// Whether the code is skipped from now on.
        is_frozen: bool,
        /// The validators' approval. Only a regulator's freeze needs none.
        approval: Option<Approval>,
    }
}

pub(crate) fn publish(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &ContractPublish,
) -> Result<(), ExecutionError> {
    let code = sha256(&fields.code.0);
    require(context.is_frozen(&code)?.is_none(), Rule::ContractCodePresent)?;
    let is_standard = context.contract_runner()?.is_standard(&code);
    if !is_standard || fields.approval.is_some() {
        require_approval(context, body, fields.approval.as_ref(), !is_standard)?;
    }
    context.put(context.paths.contract_code(&code), Leaf::ContractFrozen(false));
    context.put_code(&code, &fields.code.0);
    context.effects.push(LeafEffect::Contract(ContractEffect::Published(code)));
    Ok(())
}

pub(crate) fn create(context: &mut ExecutionContext<'_, '_>, fields: &ContractCreate) -> Result<(), ExecutionError> {
    let ContractCreate { contract, code, is_shared, predecessor, triggers, .. } = *fields;
    require(context.contract(contract)?.is_none(), Rule::ContractPresent)?;
    require_runnable(context, &code)?;
    if let Some(predecessor) = predecessor {
        unfollow(context, predecessor)?;
    }
    context.put(context.paths.contract(contract), Leaf::Contract(ContractLeaf { code, owner: context.sender() }));
    let settings = ContractSettings { secret: context.head.salt, is_shared, predecessor };
    context.put_settings(contract, &settings, &fields.parameters.0);
    context.effects.push(LeafEffect::Contract(ContractEffect::Created(contract)));
    add_follow(context, Follow { contract, triggers })
}

pub(crate) fn follow(context: &mut ExecutionContext<'_, '_>, fields: &ContractFollow) -> Result<(), ExecutionError> {
    let Some(leaf) = context.contract(fields.contract)? else { return refuse(Rule::ContractAbsent) };
    let is_open = leaf.owner == context.sender() || context.settings(fields.contract)?.is_shared;
    require(is_open, Rule::ContractNotShared)?;
    require_runnable(context, &leaf.code)?;
    add_follow(context, Follow { contract: fields.contract, triggers: fields.triggers })
}

pub(crate) fn unfollow(context: &mut ExecutionContext<'_, '_>, contract: ContractId) -> Result<(), ExecutionError> {
    let mut follows = require_follower(context, contract)?;
    follows.retain(|follow| follow.contract != contract);
    context.put_follows(&follows);
    context.effects.push(LeafEffect::Contract(ContractEffect::Left(contract)));
    Ok(())
}

/// Checks that the sender may call the contract. The executor then runs it.
pub(crate) fn check_call(context: &mut ExecutionContext<'_, '_>, fields: &ContractCall) -> Result<(), ExecutionError> {
    require_follower(context, fields.contract)?;
    let Some(leaf) = context.contract(fields.contract)? else { return refuse(Rule::ContractAbsent) };
    require_runnable(context, &leaf.code)
}

pub(crate) fn freeze(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &ContractFreeze,
) -> Result<(), ExecutionError> {
    let Some(is_frozen) = context.is_frozen(&fields.code)? else { return refuse(Rule::ContractCodeAbsent) };
    require(is_frozen != fields.is_frozen, Rule::GovernanceSame)?;
    require_approval(context, body, fields.approval.as_ref(), !(fields.is_frozen && context.is_regulator()))?;
    context.put(context.paths.contract_code(&fields.code), Leaf::ContractFrozen(fields.is_frozen));
    Ok(())
}

fn add_follow(context: &mut ExecutionContext<'_, '_>, new: Follow) -> Result<(), ExecutionError> {
    let mut follows = context.follows(context.sender())?;
    follows.retain(|follow| follow.contract != new.contract);
    follows.push(new.clone());
    follows.sort_by_key(|follow| follow.contract);
    let count = |kind| follows.iter().filter(|follow| follow.triggers.contains(kind)).count();
    let fits = follows.len() <= MAX_FOLLOWS && TRIGGERS.into_iter().all(|kind| count(kind) <= MAX_CONTRACTS_PER_KIND);
    require(fits, Rule::ContractTooMany)?;
    context.put_follows(&follows);
    context.effects.push(LeafEffect::Contract(ContractEffect::Followed(new.contract)));
    Ok(())
}

/// Returns the sender's contracts, which must include `contract`.
fn require_follower(
    context: &mut ExecutionContext<'_, '_>,
    contract: ContractId,
) -> Result<Vec<Follow>, ExecutionError> {
    require(context.contract(contract)?.is_some(), Rule::ContractAbsent)?;
    let follows = context.follows(context.sender())?;
    require(follows.iter().any(|follow| follow.contract == contract), Rule::ContractNotFollowed)?;
    Ok(follows)
}

fn require_runnable(context: &mut ExecutionContext<'_, '_>, code: &Digest) -> Result<(), ExecutionError> {
    let Some(is_frozen) = context.is_frozen(code)? else { return refuse(Rule::ContractCodeAbsent) };
    require(!is_frozen, Rule::ContractFrozen)
}

impl<const MAX: usize> BodyField for Blob<MAX> {
    fn put(&self, out: &mut Vec<u8>) {
        u32::try_from(self.0.len()).unwrap_or(u32::MAX).put(out);
        out.extend_from_slice(&self.0);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let len_bytes = reader.u32()? as usize;
        if len_bytes > MAX {
            return Err(DecodeError::Bounds);
        }
        Ok(Self(reader.take(len_bytes)?.to_vec()))
    }
}

/// Maximum number of contracts that one member follows.
const MAX_FOLLOWS: usize = 32;

//! Governance events and their approval by the validators. These events change the validators, the parameters or the
//! rules version. Approval is also needed to change a regulator's status or another member's keys.
//!
//! ```text
//! approval = flag ‖ (set ‖ signers, if 1)
//! signed   = tag "medproof governance" ‖ chain id 32 ‖ member u32 ‖ key number u16 ‖ lane u16 ‖ counter u48
//!          ‖ not after u64 ‖ kind u16 ‖ tagged("medproof governance", body up to the approval)
//! ```
//!
//! An approval covers the event's number, which can be used only once, so it cannot be replayed. It also covers the
//! event's expiry time, so a sender cannot hold it back and use it after the validators have changed their minds.

use crate::{
    RULES_VERSION,
    body::{
        Act, EventBody,
        field::{BodyField, fields},
    },
    context::ExecutionContext,
    effect::LeafEffect,
    refusal::{ExecutionError, Rule, refuse, require},
};
use medproof_core::{
    anchor::MAX_TRUSTING_PERIOD_MS,
    certificate::{CertificateError, SignerSet},
    encoding::{DecodeError, Reader, WireFormat, put_u48},
    event::EventHeader,
    hash::{DomainTag, tagged},
    keys::{PublicKey, Signature},
    leaf::{ChainParameters, Leaf},
    validators::{Validator, ValidatorSet},
};

fields! {
    /// A manual approval by a quorum of the current validators.
    Approval {
        /// The current validator set.
        set: ValidatorSet,
        /// The validators that signed.
        signers: SignerSet,
    }
}

/// A change of the validator set, effective from the next block.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a kind has these fields in rules version 0")]
pub struct ValidatorSetChangeBody {
    /// The new set.
    pub set: ValidatorSet,
    /// The current set's approval.
    pub approval: Option<Approval>,
    /// One signature of the approval message from each newly added key, in key order.
    pub signatures: Vec<Signature>,
}

fields! {
    /// A change of the chain's parameters.
    ParametersChange {
        /// The complete new parameters.
        parameters: ChainParameters,
        /// The validators' approval.
        approval: Option<Approval>,
    }
}

fields! {
    /// An upgrade of the rules, effective from the next block.
    RulesVersion {
        /// The new version.
        version: u32,
        /// The validators' approval.
        approval: Option<Approval>,
    }
}

/// Returns the bytes that validators sign to approve an event. They cover the event's expiry and the header fields that
/// identify it. They do not cover its time, day, role, salt or body hash.
///
/// Any approval already in the body is ignored.
pub fn approval_message(head: &EventHeader, body: &EventBody) -> Vec<u8> {
    let mut message = DomainTag::Governance.prefix();
    message.extend_from_slice(&head.chain_id.0);
    head.member.put(&mut message);
    head.key_number.put(&mut message);
    message.extend_from_slice(&head.lane.to_be_bytes());
    put_u48(&mut message, head.counter);
    message.extend_from_slice(&head.not_after.0.to_be_bytes());
    body.kind().put(&mut message);
    message.extend_from_slice(&tagged(DomainTag::Governance, &[&up_to_approval(body)]).0);
    message
}

/// Verifies the approval, which must be present if and only if `is_needed`.
///
/// If no approval is needed, the sender must be a regulator.
pub(crate) fn require_approval(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    approval: Option<&Approval>,
    is_needed: bool,
) -> Result<(), ExecutionError> {
    require(approval.is_some() == is_needed, Rule::GovernanceApproval)?;
    let Some(approval) = approval else { return require(context.is_regulator(), Rule::EventSender) };
    let in_force = context.validators_at(&context.paths.validators())?;
    require(in_force.as_ref() == Some(approval.set.hash()), Rule::GovernanceSet)?;
    let message = approval_message(context.head, body);
    match approval.signers.verify(&approval.set, &message) {
        Ok(()) => Ok(()),
        Err(CertificateError::SetLength { .. }) => refuse(Rule::GovernanceSet),
        Err(CertificateError::PowerShort { .. }) => refuse(Rule::GovernancePowerShort),
        Err(_) => refuse(Rule::GovernanceSignature),
    }
}

pub(crate) fn set_validators(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &ValidatorSetChangeBody,
) -> Result<(), ExecutionError> {
    require_approval(context, body, fields.approval.as_ref(), true)?;
    let in_force = fields.approval.as_ref().map(|approval| &approval.set);
    require(in_force != Some(&fields.set), Rule::GovernanceSame)?;
    let message = approval_message(context.head, body);
    for (key, signature) in new_keys(&fields.set, in_force).zip(&fields.signatures) {
        require(key.check_registrable().is_ok(), Rule::KeyRefused)?;
        require(key.verify(&message, signature), Rule::GovernanceNewKey)?;
    }
    context.put(context.paths.validators(), Leaf::Validators(*fields.set.hash()));
    context.effects.push(LeafEffect::Validators(fields.set.clone()));
    Ok(())
}

pub(crate) fn set_parameters(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &ParametersChange,
) -> Result<(), ExecutionError> {
    require_approval(context, body, fields.approval.as_ref(), true)?;
    require(context.parameters()? != fields.parameters, Rule::GovernanceSame)?;
    context.put(context.paths.parameters(), Leaf::Parameters(fields.parameters.clone()));
    context.effects.push(LeafEffect::Parameters(fields.parameters.clone()));
    Ok(())
}

pub(crate) fn set_rules_version(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &RulesVersion,
) -> Result<(), ExecutionError> {
    require_approval(context, body, fields.approval.as_ref(), true)?;
    let present = context.rules_version()?;
    // Upgrades cannot be reversed, so reject versions that this crate does not implement.
    let known = present.saturating_add(1)..=RULES_VERSION;
    require(known.contains(&fields.version), Rule::GovernanceVersion)?;
    context.put(context.paths.rules(), Leaf::Rules(fields.version));
    context.effects.push(LeafEffect::RulesVersion(fields.version));
    Ok(())
}

impl ValidatorSetChangeBody {
    /// Returns the newly added keys, in the order of their signatures.
    pub fn new_keys<'k>(&'k self, in_force: &'k ValidatorSet) -> impl Iterator<Item = &'k PublicKey> {
        new_keys(&self.set, Some(in_force))
    }
}

/// Returns the keys in `set` that are not in the current set.
fn new_keys<'k>(set: &'k ValidatorSet, in_force: Option<&'k ValidatorSet>) -> impl Iterator<Item = &'k PublicKey> {
    let present = in_force.map_or(&[][..], ValidatorSet::validators);
    let is_new = |key: &&PublicKey| !present.iter().any(|validator: &Validator| validator.key == **key);
    set.validators().iter().map(|validator| &validator.key).filter(is_new)
}

/// Returns the action's approval field, if its event kind has one.
pub fn approval_of(act: &mut Act) -> Option<&mut Option<Approval>> {
    Some(match act {
        Act::MemberAdmit(fields) => &mut fields.approval,
        Act::MemberRoles(fields) => &mut fields.approval,
        Act::MemberSuspend(fields) | Act::MemberResume(fields) | Act::MemberExclude(fields) => &mut fields.approval,
        Act::KeyRegister(fields) => &mut fields.approval,
        Act::KeyRevoke(fields) => &mut fields.approval,
        Act::KeyCompromised(fields) => &mut fields.approval,
        Act::Validators(fields) => &mut fields.approval,
        Act::Parameters(fields) => &mut fields.approval,
        Act::RulesVersion(fields) => &mut fields.approval,
        Act::ContractPublish(fields) => &mut fields.approval,
        Act::ContractFreeze(fields) => &mut fields.approval,
        _ => return None,
    })
}

/// Returns the encoded body up to the approval flag.
fn up_to_approval(body: &EventBody) -> Vec<u8> {
    let mut bare = body.clone();
    if let Some(approval) = approval_of(&mut bare.act) {
        *approval = None;
    }
    if let Act::Validators(fields) = &mut bare.act {
        fields.signatures.clear();
    }
    let mut bytes = bare.to_bytes();
    // The encoded body ends with a flag byte that says it has no approval. That byte is not signed, so drop it.
    bytes.pop();
    bytes
}

impl BodyField for ValidatorSetChangeBody {
    fn put(&self, out: &mut Vec<u8>) {
        WireFormat::put(&self.set, out);
        self.approval.put(out);
        self.signatures.iter().for_each(|signature| WireFormat::put(signature, out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let set = WireFormat::get(reader)?;
        let approval: Option<Approval> = BodyField::get(reader)?;
        // One signature follows for each new validator key. To count the new keys, compare with the current validator
        // set, which is part of the approval. Without an approval, read no signatures; the rules reject such a body
        // later.
        let in_force = approval.as_ref().map(|approval| &approval.set);
        let count = in_force.map_or(0, |in_force| new_keys(&set, Some(in_force)).count());
        let signatures = reader.list(count)?;
        Ok(Self { set, approval, signatures })
    }
}

/// Encoded as heartbeat u32 ms ‖ undo days u8 ‖ trusting period u64 ms. Decoding checks the range of each value.
impl BodyField for ChainParameters {
    fn put(&self, out: &mut Vec<u8>) {
        WireFormat::put(self, out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let parameters: Self = WireFormat::get(reader)?;
        let fits = (1_000..=3_600_000).contains(&parameters.heartbeat_ms)
            && parameters.undo_days <= 30
            && (1..=MAX_TRUSTING_PERIOD_MS).contains(&parameters.trusting_period_ms);
        if fits { Ok(parameters) } else { Err(DecodeError::Bounds) }
    }
}

//! Approval requests: changes that are passed between validators for manual signing.
//!
//! ```text
//! a member's node ─► request ─► each validator reviews and signs it locally ─► the member's node ─► event
//! ```
//!
//! A request contains the sequence number of the event to be approved, and each sequence number can be used only once.
//! If a member creates two requests before sending either, the ledger accepts only the first to arrive. A request also
//! expires within a week, so an approval cannot be held back and used when the validators would no longer agree.

use crate::domain::members::types::governance::{ChainParameterValues, ValidatorSummary};
use ed25519_dalek::{Signer, SigningKey};
use medproof_basics::{
    clock,
    code::Code,
    error::{NodeError, Result},
    keyring::{bytes_from_hex, from_hex, public_key, to_hex},
};
use medproof_contracts::{Manifest, Program};
use medproof_core::{
    certificate::SignerSet,
    encoding::WireFormat,
    event::{EventHeader, EventKind, MemberRole},
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{Day, MemberId},
    keys::{KeyNumber, PublicKey, Signature},
    validators::{Validator, ValidatorSet},
};
use medproof_ledger::{
    author::{EventSequence, EventSigningParams},
    genesis_file::Role,
};
use medproof_rules::{
    body::{Act, Approval, EventBody, MemberStatusChange, approval_message, approval_of},
    kind,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// A change, the validator set that must approve it, and the signatures so far. Users exchange it as a JSON file.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ApprovalRequest")]
pub struct ApprovalRequest {
    /// The chain ID. Like all byte strings in an approval request, it is hexadecimal.
    chain: String,
    member: u32,
    role: Role,
    key: u16,
    lane: u16,
    counter: u64,
    /// The event's expiry time, in Unix ms.
    not_after_ms: u64,
    kind: u16,
    /// The event's body, without an approval.
    body: String,
    /// The active validator set.
    validators: String,
    /// The validators' signatures so far, by public key.
    signatures: BTreeMap<String, String>,
}

/// A decoded approval request.
#[derive(Clone, Debug)]
pub struct DecodedRequest {
    /// The event's body, without an approval.
    pub body: EventBody,
    /// The active validator set.
    pub set: ValidatorSet,
    /// The message that validators sign.
    pub message: Vec<u8>,
}

/// The signing progress of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a view")]
pub struct ApprovalProgress {
    /// The voting power of the active validators that have signed.
    pub signed_power: u64,
    /// The total voting power of the active validators.
    pub total_power: u64,
    /// Number of new validators that have not signed.
    pub new_missing: usize,
    /// Whether the request has enough signatures to be sent.
    pub is_complete: bool,
}

impl ApprovalRequest {
    /// Creates a request for the validators in `set` to approve `body` as the event with sequence number `at`. The
    /// event must be sent within a week of `now`.
    pub fn new(
        chain_id: &Digest,
        intent: EventSigningParams,
        at: EventSequence,
        now: UnixMillis,
        body: &EventBody,
        set: &ValidatorSet,
    ) -> Self {
        Self {
            chain: to_hex(&chain_id.0),
            member: intent.member.0,
            role: intent.role,
            key: at.key.0,
            lane: at.lane,
            counter: at.counter,
            not_after_ms: expiry_ms(now),
            kind: intent.kind.0,
            body: to_hex(&body.to_bytes()),
            validators: to_hex(&set.to_wire()),
            signatures: BTreeMap::new(),
        }
    }

    /// Returns the member that sends the event.
    pub const fn member(&self) -> MemberId {
        MemberId(self.member)
    }

    /// Returns the role in which the member sends it.
    pub const fn role(&self) -> Role {
        self.role
    }

    /// Returns the event's key number, lane and counter.
    pub const fn at(&self) -> EventSequence {
        EventSequence { key: KeyNumber(self.key), lane: self.lane, counter: self.counter }
    }

    /// Returns the event's expiry time.
    pub const fn not_after(&self) -> UnixMillis {
        UnixMillis(self.not_after_ms)
    }

    /// Fails if the request has expired.
    pub fn check_not_expired(&self, now: UnixMillis) -> Result {
        if now <= self.not_after() { Ok(()) } else { Err(NodeError::new(Code::ApprovalLate)) }
    }

    /// Decodes the request and checks that it is for this chain.
    pub fn read(&self, chain_id: &Digest) -> Result<DecodedRequest> {
        if from_hex(&self.chain) != Some(chain_id.0) {
            return Err(NodeError::new(Code::ApprovalChain));
        }
        let kind = EventKind(self.kind);
        let body = bytes_from_hex(&self.body).and_then(|bytes| EventBody::decode(kind, &bytes).ok());
        let mut body = body.ok_or_else(|| unreadable("body"))?;
        if approval_of(&mut body.act).is_none_or(|approval| approval.is_some()) {
            return Err(unreadable("kind"));
        }
        let set = bytes_from_hex(&self.validators).and_then(|bytes| ValidatorSet::from_wire(&bytes).ok());
        let set = set.ok_or_else(|| unreadable("validators"))?;
        let message = approval_message(&self.head(*chain_id), &body);
        Ok(DecodedRequest { body, set, message })
    }

    /// Adds the signature of an active or new validator.
    pub fn sign(&mut self, decoded: &DecodedRequest, key: &SigningKey, now: UnixMillis) -> Result {
        self.check_not_expired(now)?;
        // The rules accept an event only in the week before it expires. Refuse an expiry more than a week away, which
        // would let the sender use the approval much later.
        if self.not_after_ms > now.0.saturating_add(WEEK_MS) {
            return Err(unreadable("not_after_ms"));
        }
        let public = public_key(key);
        if !decoded.signers().any(|signer| *signer == public) {
            return Err(NodeError::new(Code::ApprovalOtherKey).with("key", to_hex(&public.0)));
        }
        self.signatures.insert(to_hex(&public.0), to_hex(&key.sign(&decoded.message).to_bytes()));
        Ok(())
    }

    /// Merges the signatures from another copy of this request.
    pub fn joined(mut self, other: Self) -> Result<Self> {
        let bare = |request: &Self| Self { signatures: BTreeMap::new(), ..request.clone() };
        if bare(&self) != bare(&other) {
            return Err(NodeError::new(Code::ApprovalDiffers));
        }
        self.signatures.extend(other.signatures);
        Ok(self)
    }

    /// Verifies all signatures and returns the signing progress.
    pub fn progress(&self, decoded: &DecodedRequest) -> Result<ApprovalProgress> {
        for (key, signature) in &self.signatures {
            let is_good =
                from_hex(key).map(PublicKey).zip(from_hex(signature).map(Signature)).is_some_and(|(key, signature)| {
                    decoded.signers().any(|signer| *signer == key) && key.verify(&decoded.message, &signature)
                });
            // Signatures are looked up by their key's hex string, so require lower case.
            if !is_good || *key != key.to_lowercase() {
                return Err(NodeError::new(Code::ApprovalSignature).with("key", key));
            }
        }
        let signed = decoded.set.validators().iter().filter(|validator| self.signature(&validator.key).is_some());
        let signed_power = signed.map(|validator| u64::from(validator.power)).sum();
        let new_missing = decoded.new_keys().filter(|key| self.signature(key).is_none()).count();
        let is_complete = decoded.set.is_quorum(signed_power) && new_missing == 0;
        Ok(ApprovalProgress { signed_power, total_power: decoded.set.total_power(), new_missing, is_complete })
    }

    /// Returns the event body with the approval attached.
    pub fn approved(&self, decoded: &DecodedRequest) -> Result<EventBody> {
        let progress = self.progress(decoded)?;
        if !progress.is_complete {
            return Err(NodeError::new(Code::ApprovalShort)
                .with("found", progress.signed_power)
                .with("known", progress.total_power)
                .with("missing", progress.new_missing));
        }
        let places = (0_u16..).zip(decoded.set.validators());
        let signed: Vec<_> =
            places.filter_map(|(place, validator)| Some((place, self.signature(&validator.key)?))).collect();
        let new = decoded.new_keys().filter_map(|key| self.signature(key)).collect();
        with_approval(&decoded.body, &decoded.set, &signed, new)
    }

    /// Returns a human-readable summary of the request.
    pub fn view(&self, decoded: &DecodedRequest) -> Value {
        let kind = kind::find(EventKind(self.kind)).map_or("other", |kind| kind.name);
        json!({
            "change": kind,
            "by_member": self.member,
            "as": self.role,
            "not_after": clock::format_time(self.not_after()),
            "says": describe_body(decoded),
            "asked_of": validators_view(decoded.set.validators()),
        })
    }

    /// Returns true if the request holds a signature for `key`. Does not verify the signature; [`Self::progress`] does.
    pub fn is_signed_by(&self, key: &PublicKey) -> bool {
        self.signature(key).is_some()
    }

    fn signature(&self, key: &PublicKey) -> Option<Signature> {
        self.signatures.get(&to_hex(&key.0)).and_then(|text| from_hex(text)).map(Signature)
    }

    /// Builds the part of the event head that the approval covers.
    const fn head(&self, chain_id: Digest) -> EventHeader {
        EventHeader {
            chain_id,
            member: MemberId(self.member),
            key_number: KeyNumber(self.key),
            lane: self.lane,
            counter: self.counter,
            time: UnixMillis(0),
            not_after: self.not_after(),
            salt: [0; 32],
            kind: EventKind(self.kind),
            day: Day(0),
            role: MemberRole(self.role as u8),
            body_hash: Digest::ZERO,
        }
    }
}

impl DecodedRequest {
    /// Returns true if `key` belongs to a validator that this request adds.
    pub fn is_new(&self, key: &PublicKey) -> bool {
        self.new_keys().any(|new| new == key)
    }

    /// Returns the keys of the validators that this request adds, in order.
    fn new_keys(&self) -> impl Iterator<Item = &PublicKey> {
        new_keys(&self.body, &self.set)
    }

    /// Returns the keys that are allowed to sign: those of the active validators and of the validators being added.
    fn signers(&self) -> impl Iterator<Item = &PublicKey> {
        self.set.validators().iter().map(|validator| &validator.key).chain(self.new_keys())
    }
}

/// Returns `body` with an unsigned approval that names the validator set `set`, for use in a dry run. The rules check
/// signatures last, so the dry run reveals any other problem before the validators start signing.
pub fn unsigned(body: &EventBody, set: &ValidatorSet) -> Result<EventBody> {
    let new = new_keys(body, set).map(|_| Signature([0; 64])).collect();
    with_approval(body, set, &[], new)
}

fn with_approval(
    body: &EventBody,
    set: &ValidatorSet,
    signed: &[(u16, Signature)],
    new: Vec<Signature>,
) -> Result<EventBody> {
    let len = u16::try_from(set.validators().len()).map_err(|_| unreadable("validators"))?;
    let signers = SignerSet::new(len, signed).map_err(|cause| unreadable(cause.code()))?;
    let mut body = body.clone();
    if let Act::Validators(change) = &mut body.act {
        change.signatures = new;
    }
    if let Some(approval) = approval_of(&mut body.act) {
        *approval = Some(Approval { set: set.clone(), signers });
    }
    Ok(body)
}

/// Returns the keys of the validators that `body` would add, in order. `in_force` is the current validator set.
fn new_keys<'k>(body: &'k EventBody, in_force: &'k ValidatorSet) -> impl Iterator<Item = &'k PublicKey> {
    let change = match &body.act {
        Act::Validators(change) => Some(change),
        _ => None,
    };
    change.into_iter().flat_map(|change| change.new_keys(in_force))
}

/// Converts validators to their API representation.
pub fn validators_view(validators: &[Validator]) -> Vec<ValidatorSummary> {
    let view = |validator: &Validator| ValidatorSummary { key: to_hex(&validator.key.0), power: validator.power };
    validators.iter().map(view).collect()
}

/// Describes the body field by field, using only the bytes that are signed.
fn describe_body(decoded: &DecodedRequest) -> Value {
    let status_change =
        |fields: &MemberStatusChange| json!({ "member": fields.member.0, "reason": fields.reason as u8 });
    match &decoded.body.act {
        Act::MemberAdmit(fields) => json!({
            "member": fields.member.0,
            "roles": Role::of_bits(fields.roles),
            "name_zh": fields.info.name_zh,
            "name_en": fields.info.name_en,
            "gln": fields.info.gln,
            "domains": fields.info.domains,
            "key": to_hex(&fields.key.0),
        }),
        Act::MemberRoles(fields) => json!({ "member": fields.member.0, "roles": Role::of_bits(fields.roles) }),
        Act::MemberSuspend(fields) | Act::MemberResume(fields) | Act::MemberExclude(fields) => status_change(fields),
        Act::KeyRegister(fields) => json!({
            "member": fields.new.member.0,
            "key": to_hex(&fields.new.key.0),
            "valid_from_ms": fields.new.valid_from.0,
        }),
        Act::KeyRevoke(fields) => json!({ "member": fields.member.0, "number": fields.number.0 }),
        Act::KeyCompromised(fields) => {
            json!({ "member": fields.member.0, "number": fields.number.0, "since_ms": fields.since.0 })
        }
        Act::Validators(fields) => json!({ "validators": validators_view(fields.set.validators()) }),
        Act::Parameters(fields) => json!(ChainParameterValues::from(&fields.parameters)),
        Act::RulesVersion(fields) => json!({ "version": fields.version }),
        Act::ContractPublish(fields) => describe_code(&fields.code.0),
        Act::ContractFreeze(fields) => json!({ "code": to_hex(&fields.code.0), "is_frozen": fields.is_frozen }),
        _ => Value::Null,
    }
}

/// Describes a contract's module. Validators compare its hash with that of their own build of the source.
fn describe_code(wasm: &[u8]) -> Value {
    let (code, manifest) =
        (to_hex(&sha256(wasm).0), Program::load(wasm).and_then(|program| program.manifest().cloned()));
    match manifest {
        Ok(Manifest { name, title, ledger, .. }) => {
            let triggers = ledger.map(|part| part.triggers);
            json!({ "code": code, "name": name, "name_en": title.en, "name_zh": title.zh, "triggers": triggers })
        }
        Err(error) => json!({ "code": code, "invalid": error.to_string() }),
    }
}

fn unreadable(field: &str) -> NodeError {
    NodeError::new(Code::ApprovalUnreadable).with("cause", field)
}

/// Returns the expiry time for a new request: just under a week from `now`, rounded down to a whole hour so that a
/// retry produces the same request.
const fn expiry_ms(now: UnixMillis) -> u64 {
    let latest = now.0.saturating_add(WEEK_MS - CLOCK_SKEW_MS);
    latest - latest % HOUR_MS
}

/// One week. The rules allow an event's expiry time to be at most this far in the future.
const WEEK_MS: u64 = 7 * 24 * HOUR_MS;

const HOUR_MS: u64 = 3_600_000;

/// Allowed clock skew between nodes.
const CLOCK_SKEW_MS: u64 = 60_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_ends_at_the_last_whole_hour_of_its_week() {
        let week_and = |ms: u64| expiry_ms(UnixMillis(1_000 * HOUR_MS + ms)) - 1_000 * HOUR_MS;
        assert_eq!(week_and(0), WEEK_MS - HOUR_MS);
        assert_eq!(week_and(CLOCK_SKEW_MS - 1), WEEK_MS - HOUR_MS);
        assert_eq!((week_and(CLOCK_SKEW_MS), week_and(HOUR_MS - 1)), (WEEK_MS, WEEK_MS));
    }
}

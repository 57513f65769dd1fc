//! The plain-data API: takes bytes, text and numbers, and returns flat records.
//!
//! All bindings call only this layer, so they behave the same in every language. Times and ages are in ms, days count
//! from 1970-01-01 UTC, and names follow `docs/reference/format.md`.

mod bundle;
mod contract;
#[doc(hidden)]
pub mod flat;
mod identifiers;
mod inquiry;
mod leaflet;
mod message;
mod notice;
mod recovery;
mod seller;
mod settle;

pub use bundle::{Happening, MemberInfo, Opened, ProductInfo};
pub use contract::ContractValue;
pub(crate) use identifiers::product_scan;
pub use inquiry::{Attempt, Fault, Finding, Inquiry, InquiryDetails, Question, Reply};
pub use leaflet::{Leaflet, LeafletAlerts, LeafletEdition, LeafletNode, LeafletPublication};
pub use message::read_message;
pub use notice::Recalled;
pub use seller::Seller;
pub use settle::{ManySettled, Settled, scan_codes};

use crate::{
    anchor, client,
    client::TrustError,
    disclosure::Disclosure,
    encoding::{DecodeError, Message, MessageType},
    fork::ForkEvidence,
    header::UnixMillis,
    identity::{ProductCode, ascii},
    leaf::{MemberState, StateCode},
    recalls::RecallMemory,
    safety::NoticeMemory,
    scan,
    succession::RivalSuccessions,
    text, verdict,
    verdict::ItemLevel,
};
use alloc::{string::String, vec::Vec};
use identifiers::{hex, parse_product_and_lot};

#[cfg(feature = "serde")]
use serde::{Deserialize, Serialize};
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// An error with a stable code. If the failed check compared numbers, it also has the expected and actual values.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Problem {
    /// The stable dotted code.
    pub code: &'static str,
    /// The expected value.
    pub expected: Option<u64>,
    /// The actual value.
    pub found: Option<u64>,
}

impl core::fmt::Display for Problem {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code)
    }
}

impl core::error::Error for Problem {}

/// The caller's policy. Unset limits use the defaults for the purpose.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize, Deserialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Policy {
    /// The role of the person who checks the pack: `holder`, `buyer`, `dispenser` or `receiver`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""holder" | "buyer" | "dispenser" | "receiver""#))]
    pub purpose: String,
    /// The source of the proof: `online` if it was fetched from a node, or `carried` if a stored proof is used because
    /// no node responded.
    #[cfg_attr(feature = "typescript", tsify(type = r#""online" | "carried""#))]
    pub mode: String,
    /// Maximum age of a proof from a node, in ms.
    #[cfg_attr(feature = "typescript", tsify(optional, type = "number | bigint"))]
    pub max_age_online_ms: Option<u64>,
    /// Maximum age of a stored proof in `carried` mode, in ms.
    #[cfg_attr(feature = "typescript", tsify(optional, type = "number | bigint"))]
    pub max_age_carried_ms: Option<u64>,
    /// Maximum time a header may be ahead of this device's clock, in ms.
    #[cfg_attr(feature = "typescript", tsify(optional, type = "number | bigint"))]
    pub clock_tolerance_ms: Option<u64>,
}

/// A verdict in flat form.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Verdict {
    /// The overall result: `ok`, `warn`, `do-not-use`, `unknown` or `cannot-tell`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""ok" | "warn" | "do-not-use" | "unknown" | "cannot-tell""#))]
    pub overall: &'static str,
    /// Stable reason codes for the result, in the same order as the fields of [`Axes`].
    pub reasons: Vec<&'static str>,
    /// The detailed result for each aspect that was checked.
    pub axes: Axes,
}

/// The detailed results behind a verdict. Each aspect that is checked, such as trust or freshness, is called an axis.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Axes {
    /// The trust status of the proof.
    #[cfg_attr(
        feature = "typescript",
        tsify(
            type = r#""quorum" | "needs-new-anchor" | "needs-newer-client" | "before-anchor" | "invalid" | "fork" | "not-checked""#
        )
    )]
    pub trust: &'static str,
    /// The check that failed, if the proof is invalid or could not be verified.
    pub problem: Option<Problem>,
    /// The freshness of the proof: `fresh`, `carried` (a stored proof), `stale` or `future`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""fresh" | "carried" | "stale" | "future" | null"#))]
    pub freshness: Option<&'static str>,
    /// Age of the proof's header in ms. If `freshness` is `future`, this is how far the header is ahead of the clock.
    pub age_ms: Option<u64>,
    /// Height of the proof's header.
    pub height: Option<u64>,
    /// Time of the proof's header, in Unix ms.
    pub time_ms: Option<u64>,
    /// The ledger status of the scanned identifier.
    #[cfg_attr(
        feature = "typescript",
        tsify(type = r#""registered" | "absent" | "unknown-product" | "unreadable" | "ambiguous" | "not-proved""#)
    )]
    pub identifier: &'static str,
    /// The level of the scanned item: `pack`, `lot`, `product` or `unit`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""pack" | "unit" | "lot" | "product" | null"#))]
    pub level: Option<&'static str>,
    /// The result of comparing the pack's lot number with the ledger.
    #[cfg_attr(feature = "typescript", tsify(type = r#""match" | "mismatch" | "not-on-pack""#))]
    pub lot: &'static str,
    /// The lot on the ledger.
    pub lot_ledger: Option<String>,
    /// The result of comparing the pack's expiry date with the ledger.
    #[cfg_attr(feature = "typescript", tsify(type = r#""match" | "mismatch" | "not-on-pack""#))]
    pub expiry: &'static str,
    /// The states of the pack and of its enclosing units, lot and product.
    pub states: States,
    /// The last day on which the pack may be used.
    pub expiry_day: Option<u32>,
    /// Whether the expiry day has passed.
    pub expired: Option<bool>,
    /// The member that released the lot.
    pub issuer: Option<Issuer>,
    /// The day the pack entered its current state.
    pub since_day: Option<u32>,
    /// The quantity left in the pack.
    pub quantity_left: Option<u16>,
    /// Number of events in the pack's custody chain.
    pub events: Option<u32>,
}

/// The numeric state codes of a pack and of its enclosing units, lot and product.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct States {
    /// The pack's own state.
    pub pack: Option<u8>,
    /// The worst state among its enclosing units.
    pub unit: Option<u8>,
    /// The lot's state.
    pub lot: Option<u8>,
    /// The product's state.
    pub product: Option<u8>,
    /// The name of the most severe of these states that this client recognises.
    pub effective: Option<&'static str>,
}

/// The member that released the lot.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Issuer {
    /// The member's ID.
    pub member: u32,
    /// Its role at release.
    pub role: u8,
    /// The signing key's status when the lot was released and the pack registered: `valid` or `compromised`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""valid" | "compromised""#))]
    pub key_then: &'static str,
    /// The release key's status at the time of the proof's header: `valid`, `revoked` or `compromised`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""valid" | "revoked" | "compromised""#))]
    pub key_now: &'static str,
    /// The member's current status: `admitted`, `suspended` or `excluded`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""admitted" | "suspended" | "excluded" | null"#))]
    pub member_now: Option<&'static str>,
}

/// The result of verifying several scans against one proof.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Many {
    /// One verdict per scan, in input order.
    pub verdicts: Vec<Verdict>,
    /// For each scanned SSCC, how much of its contents the scans cover.
    pub contents: Vec<Contents>,
}

/// A count of how many items in a logistic unit were scanned.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Contents {
    /// The unit's 18-digit SSCC.
    pub sscc: String,
    /// The generation, which distinguishes reuses of the SSCC.
    pub generation: u32,
    /// Direct children on the ledger.
    pub children: u32,
    /// Number of distinct direct children that count as scanned. A child counts if its own code or all of its contents
    /// were scanned.
    pub seen: u32,
    /// Whether the scans cover the whole unit.
    pub complete: bool,
}

/// The result of applying an update.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Advanced {
    /// The newest trusted height.
    pub height: u64,
    /// Whether the new log was proved to extend the old one.
    pub history_shown: bool,
    /// Whether the newest trusted header changed.
    pub newer: bool,
}

/// Details of the client's trust anchor, for display.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct AnchorInfo {
    /// The chain's name.
    pub name: String,
    /// Whether it is a demonstration chain.
    pub demo: bool,
    /// The anchor's fingerprint.
    pub fingerprint: String,
    /// The anchor's height.
    pub height: u64,
    /// The time of the anchor's header.
    pub time_ms: u64,
}

/// The result of parsing a scan.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct ScanInfo {
    /// The parse outcome: `read` (one interpretation), `ambiguous` or `unreadable`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""read" | "ambiguous" | "unreadable""#))]
    pub result: &'static str,
    /// The reason, if unreadable.
    pub code: Option<&'static str>,
    /// The possible interpretations of the scan. There are several if it is ambiguous.
    pub readings: Vec<Reading>,
}

/// One interpretation of a scan: the identifiers and data parsed from it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Reading {
    /// The level of the scanned item: `pack`, `lot`, `product` or `unit`.
    #[cfg_attr(feature = "typescript", tsify(type = r#""pack" | "lot" | "product" | "unit""#))]
    pub level: &'static str,
    /// Product codes in the form `<scheme number>:<code>`.
    pub products: Vec<String>,
    /// The serial of a pack.
    pub serial: Option<String>,
    /// The 18-digit SSCC of a logistic unit.
    pub sscc: Option<String>,
    /// The lot on the pack.
    pub lot: Option<String>,
    /// The expiry on the pack.
    pub expiry_day: Option<u32>,
    /// The names of the corrections that the parser made to the input.
    pub repairs: Vec<&'static str>,
    /// The status of the code's cryptographic suffix (crypto tail): `absent`, `present` or `wrong-length`. Its contents
    /// are not verified, so there is no `valid` status.
    #[cfg_attr(feature = "typescript", tsify(type = r#""absent" | "present" | "wrong-length""#))]
    pub crypto_tail: &'static str,
    /// The host name, if the scan is a URL. It is untrusted and is never contacted.
    pub host: Option<String>,
}

/// A light client whose methods take plain bytes, text and numbers.
#[derive(Clone, Debug)]
pub struct Client(client::Client, RecallMemory, NoticeMemory);

impl Client {
    /// Creates a client that trusts only the anchor.
    pub fn new(anchor: &[u8]) -> Result<Self, Problem> {
        Ok(Self(
            client::Client::new(anchor::Anchor::from_bytes(anchor)?),
            RecallMemory::default(),
            NoticeMemory::default(),
        ))
    }

    /// Restores the saved state if it belongs to the anchor. Verified recalls also outlast a new anchor of their chain.
    pub fn resume(anchor: &[u8], memory: &[u8]) -> Result<Self, Problem> {
        let anchor = anchor::Anchor::from_bytes(anchor)?;
        let (notices, memory) = NoticeMemory::split(memory)?;
        let (recalls, memory) = RecallMemory::split(memory)?;
        let saved = client::Client::from_bytes(memory)?;
        let is_same_chain = saved.anchor().chain_id() == anchor.chain_id();
        let (recalls, notices) = if is_same_chain { (recalls, notices) } else { Default::default() };
        Ok(Self(saved.under(anchor), recalls, notices))
    }

    /// Returns the serialized client state. Save it before showing a result.
    pub fn memory(&self) -> Vec<u8> {
        self.2.join(self.1.join(self.0.to_bytes()))
    }

    pub(crate) const fn recalls(&self) -> &RecallMemory {
        &self.1
    }

    pub(crate) const fn recalls_mut(&mut self) -> &mut RecallMemory {
        &mut self.1
    }

    pub(crate) fn is_forked(&self) -> bool {
        self.0.forked_at().is_some()
    }

    /// Returns details of the trust anchor.
    pub fn anchor(&self) -> AnchorInfo {
        let anchor = self.0.anchor();
        AnchorInfo {
            name: String::from(anchor.name()),
            demo: anchor.is_demo(),
            fingerprint: anchor.fingerprint(),
            height: anchor.header().height().0,
            time_ms: anchor.header().time().0,
        }
    }

    /// Returns an anchor at the newest trusted header, to ship in place of the current one before that expires. Returns
    /// `None` after a fork.
    pub fn renewed_anchor(&self) -> Option<Vec<u8>> {
        self.0.renewed_anchor().as_ref().map(Message::to_bytes)
    }

    /// Returns the newest trusted height.
    pub fn height(&self) -> u64 {
        self.0.newest().height().0
    }

    /// Returns the size of the verified event log. The next update's consistency proof should start from this size.
    pub fn history_size(&self) -> u64 {
        self.0.history_size().0
    }

    /// Returns the fork evidence, if a fork was detected.
    pub fn fork(&self) -> Option<Vec<u8>> {
        self.0.fork().map(Message::to_bytes).or_else(|| self.0.rival_successions().map(Message::to_bytes))
    }

    /// Applies an update or a recovery update.
    pub fn advance(&mut self, update: &[u8], now_ms: u64) -> Result<Advanced, Problem> {
        let advanced = if MessageType::RecoveryUpdate.is_type_of(update) {
            self.follow(update, now_ms)?
        } else {
            self.0.advance(&client::Update::from_bytes(update)?, UnixMillis(now_ms))?
        };
        Ok(Advanced { height: advanced.height.0, history_shown: advanced.is_history_shown, newer: advanced.is_newer })
    }

    /// Verifies the text of a scan against a proof in full or QR form.
    pub fn verify(&mut self, scan: &str, proof: &[u8], now_ms: u64, policy: &Policy) -> Result<Verdict, Problem> {
        Ok(Verdict::from(&self.judge(scan, proof, now_ms, &policy.validate()?)))
    }

    fn judge(&mut self, scan: &str, proof: &[u8], now_ms: u64, policy: &verdict::Policy) -> verdict::Verdict {
        self.0.verify(&read_scan(scan, false), proof, UnixMillis(now_ms), policy)
    }

    /// Returns the bucket prefix for a scanned pack. Requesting this prefix does not tell the node which pack was
    /// scanned.
    ///
    /// The prefix is the first `bits` bits (32 to 64) of the pack's path, rounded up to whole bytes. Returns `None`
    /// unless the scan identifies exactly one pack key.
    pub fn bucket_prefix(&self, scan: &str, bits: u8) -> Option<Vec<u8>> {
        let prefix = self.0.bucket_prefix(&scan::parse(scan, scan::ParseMode::Tolerant), bits)?;
        Some(prefix.first().as_bytes().iter().take(usize::from(bits).div_ceil(8)).copied().collect())
    }

    /// Verifies one scanned pack against a bucket of its product.
    pub fn verify_bucket(
        &mut self,
        scan: &str,
        bucket: &[u8],
        now_ms: u64,
        policy: &Policy,
    ) -> Result<Verdict, Problem> {
        Ok(Verdict::from(&self.judge_bucket(scan, bucket, now_ms, &policy.validate()?)))
    }

    fn judge_bucket(&mut self, scan: &str, bucket: &[u8], now_ms: u64, policy: &verdict::Policy) -> verdict::Verdict {
        self.0.verify_bucket(&read_scan(scan, false), bucket, UnixMillis(now_ms), policy)
    }

    /// Verifies several scans against one proof.
    pub fn verify_many(
        &mut self,
        scans: &[String],
        proof: &[u8],
        now_ms: u64,
        policy: &Policy,
    ) -> Result<Many, Problem> {
        Ok(Many::from(&self.judge_many(scans, proof, now_ms, &policy.validate()?)))
    }

    fn judge_many(
        &mut self,
        scans: &[String],
        proof: &[u8],
        now_ms: u64,
        policy: &verdict::Policy,
    ) -> client::MultiScanVerdicts {
        let scans: Vec<_> = scans.iter().map(|scan| read_scan(scan, false)).collect();
        self.0.verify_many(&scans, proof, UnixMillis(now_ms), policy)
    }

    /// Checks whether disclosed fields match the record on the ledger. Returns `None` if the record does not exist.
    pub fn verify_record(&mut self, disclosure: &[u8], proof: &[u8], now_ms: u64) -> Result<Option<bool>, Problem> {
        let disclosure = Disclosure::from_bytes(disclosure)?;
        Ok(self.0.verify_record(&disclosure, proof, UnixMillis(now_ms))?.is_committed)
    }
}

/// Parses the text of a scan.
pub fn parse_scan(text: &str, strict: bool) -> ScanInfo {
    let scan = read_scan(text, strict);
    let (result, code, readings) = scan_parts(&scan);
    ScanInfo { result, code, readings: readings.iter().map(Reading::from).collect() }
}

fn read_scan(text: &str, strict: bool) -> scan::Scan {
    scan::parse(text, if strict { scan::ParseMode::Strict } else { scan::ParseMode::Tolerant })
}

/// Splits a scan into its result name, its error code if unreadable, and its possible interpretations.
fn scan_parts(scan: &scan::Scan) -> (&'static str, Option<&'static str>, &[scan::ScanInterpretation]) {
    match scan {
        scan::Scan::Read(reading) => ("read", None, core::slice::from_ref(reading)),
        scan::Scan::Ambiguous(readings) => ("ambiguous", None, readings),
        scan::Scan::Unreadable(error) => ("unreadable", Some(error.code()), &[]),
    }
}

/// Verifies fork evidence and returns the fork's height. The signatures are checked against the validator set included
/// in the evidence.
pub fn check_fork(fork: &[u8]) -> Result<u64, Problem> {
    if MessageType::RivalSuccessions.is_type_of(fork) {
        let rivals = RivalSuccessions::from_bytes(fork)?;
        return if rivals.is_signed() { Ok(rivals.height().0) } else { Err(TrustError::SuccessionInvalid.into()) };
    }
    let fork = ForkEvidence::from_bytes(fork)?;
    fork.verify().map_err(TrustError::from)?;
    Ok(fork.height().0)
}

/// Decodes a message from QR code text or a URL fragment. Returns `None` if the text is neither.
pub fn message_from_text(carried: &str) -> Option<Vec<u8>> {
    text::from_qr_text(carried).or_else(|| text::from_fragment(carried.strip_prefix('#').unwrap_or(carried)))
}

impl Policy {
    fn validate(&self) -> Result<verdict::Policy, Problem> {
        let limits = [self.max_age_online_ms, self.max_age_carried_ms, self.clock_tolerance_ms];
        policy(&self.purpose, &self.mode, limits)
    }
}

/// Builds a policy from names and limits, given in the field order of [`Policy`].
fn policy(purpose: &str, mode: &str, limits: [Option<u64>; 3]) -> Result<verdict::Policy, Problem> {
    let purpose = verdict::Purpose::ALL.into_iter().find(|known| known.name() == purpose);
    let purpose = purpose.ok_or_else(|| Problem::new("policy.purpose"))?;
    let mode = match mode {
        "online" => verdict::ProofOrigin::Online,
        "carried" => verdict::ProofOrigin::Carried,
        _ => return Err(Problem::new("policy.mode")),
    };
    let mut policy = verdict::Policy::new(purpose, mode);
    let [max_age_online_ms, max_age_carried_ms, clock_tolerance_ms] = limits;
    let set = |limit: &mut u64, value: Option<u64>| *limit = value.unwrap_or(*limit);
    set(&mut policy.max_age_online_ms, max_age_online_ms);
    set(&mut policy.max_age_carried_ms, max_age_carried_ms);
    set(&mut policy.clock_tolerance_ms, clock_tolerance_ms);
    Ok(policy)
}

impl Problem {
    pub(crate) fn new(code: &'static str) -> Self {
        Self { code, expected: None, found: None }
    }
}

impl From<TrustError> for Problem {
    fn from(error: TrustError) -> Self {
        let numbers = error.numbers();
        let (expected, found) = (numbers.map(|(expected, _)| expected), numbers.map(|(_, found)| found));
        Self { code: error.code(), expected, found }
    }
}

impl From<DecodeError> for Problem {
    fn from(error: DecodeError) -> Self {
        Self::new(error.code())
    }
}

impl From<&verdict::Verdict> for Verdict {
    fn from(verdict: &verdict::Verdict) -> Self {
        Self { overall: verdict.overall.name(), reasons: verdict.reasons.clone(), axes: Axes::from(verdict) }
    }
}

impl From<&verdict::Verdict> for Axes {
    fn from(verdict: &verdict::Verdict) -> Self {
        Self {
            trust: verdict.trust.name(),
            problem: verdict.trust.error().map(Problem::from),
            freshness: verdict.freshness.map(|freshness| freshness.name()),
            age_ms: verdict.freshness.map(|freshness| freshness.ms()),
            height: verdict.as_of.map(|as_of| as_of.height.0),
            time_ms: verdict.as_of.map(|as_of| as_of.time.0),
            identifier: verdict.identifier.name(),
            level: verdict.identifier.level().map(ItemLevel::name),
            lot: verdict.agreement.lot.name(),
            lot_ledger: verdict.ledger_lot.as_ref().map(|lot| String::from(lot.as_str())),
            expiry: verdict.agreement.expiry.name(),
            states: States::from(&verdict.states),
            expiry_day: verdict.expiry.map(|expiry| expiry.day.0),
            expired: verdict.expiry.map(|expiry| expiry.is_expired),
            issuer: verdict.issuer.as_ref().map(Issuer::from),
            since_day: verdict.pack.map(|pack| pack.since.0),
            quantity_left: verdict.pack.map(|pack| pack.quantity_left),
            events: verdict.pack.map(|pack| pack.events),
        }
    }
}

impl From<&verdict::StatesByLevel> for States {
    fn from(states: &verdict::StatesByLevel) -> Self {
        let number = |state: Option<StateCode>| state.map(|state| state.0);
        Self {
            pack: number(states.pack),
            unit: number(states.unit),
            lot: number(states.lot),
            product: number(states.product),
            effective: states.effective.map(|state| state.name()),
        }
    }
}

impl From<&verdict::IssuerDetails> for Issuer {
    fn from(issuer: &verdict::IssuerDetails) -> Self {
        Self {
            member: issuer.member.0,
            role: issuer.role.0,
            key_then: issuer.key_then.name(),
            key_now: issuer.key_now.name(),
            member_now: issuer.member_now.map(member_state),
        }
    }
}

const fn member_state(state: MemberState) -> &'static str {
    match state {
        MemberState::Admitted => "admitted",
        MemberState::Suspended => "suspended",
        MemberState::Excluded => "excluded",
    }
}

impl From<&client::MultiScanVerdicts> for Many {
    fn from(many: &client::MultiScanVerdicts) -> Self {
        Self {
            verdicts: many.verdicts.iter().map(Verdict::from).collect(),
            contents: many.contents.iter().map(Contents::from).collect(),
        }
    }
}

impl From<&client::UnitScanCount> for Contents {
    fn from(contents: &client::UnitScanCount) -> Self {
        Self {
            sscc: contents.unit.sscc.digits(),
            generation: contents.unit.generation,
            children: contents.children,
            seen: contents.seen,
            complete: contents.is_complete(),
        }
    }
}

impl From<&scan::ScanInterpretation> for Reading {
    fn from(reading: &scan::ScanInterpretation) -> Self {
        let names = ScanIdentifiers::of(&reading.target);
        Self {
            level: names.level.name(),
            products: names.products,
            serial: names.serial.map(String::from),
            sscc: names.sscc,
            lot: reading.lot.as_ref().map(|lot| String::from(lot.as_str())),
            expiry_day: reading.expiry.map(|day| day.0),
            repairs: repairs(reading),
            crypto_tail: reading.crypto_tail.name(),
            host: reading.host.clone(),
        }
    }
}

/// The identifiers in a scan, as text.
struct ScanIdentifiers<'a> {
    level: ItemLevel,
    /// Product codes in the form `<scheme number>:<code>`.
    products: Vec<String>,
    serial: Option<&'a str>,
    sscc: Option<String>,
}

impl<'a> ScanIdentifiers<'a> {
    fn of(target: &'a scan::ScanTarget) -> Self {
        let mut names = Self { level: ItemLevel::Pack, products: Vec::new(), serial: None, sscc: None };
        match target {
            scan::ScanTarget::Pack(packs) => {
                packs.iter().for_each(|pack| names.add(&pack.product));
                names.serial = packs.first().map(|pack| pack.serial.as_str());
            }
            scan::ScanTarget::Lot { products, .. } => {
                names.level = ItemLevel::Lot;
                products.iter().for_each(|product| names.add(product));
            }
            scan::ScanTarget::Product(products) => {
                names.level = ItemLevel::Product;
                products.iter().for_each(|product| names.add(product));
            }
            scan::ScanTarget::Unit(unit) => {
                names.level = ItemLevel::Unit;
                names.sscc = Some(unit.digits());
            }
        }
        names
    }

    fn add(&mut self, product: &ProductCode) {
        let mut code = ascii(&[b'0' + product.scheme() as u8, b':']);
        code.push_str(product.code());
        self.products.push(code);
    }
}

fn repairs(reading: &scan::ScanInterpretation) -> Vec<&'static str> {
    reading.repairs.iter().map(|repair| repair.name()).collect()
}

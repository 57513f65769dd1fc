//! The verified facts about one scan, in a form that a device can store.

use super::{Tone, listed::ListedFacts, reasons};
use crate::{
    coverage::LotKey,
    encoding::Reader,
    identity::Day,
    info::ProductInfo,
    leaf::SafetyEntry,
    plain::{self, Problem, Reading, Verdict},
    recalls::KnownRecall,
    stored::{Stored, stored},
    text,
    verdict::{Purpose, codes},
};
use alloc::{string::String, vec, vec::Vec};

stored! {
    /// Everything that this device has verified about one scan. It does not depend on the purpose or the language.
    pub struct Facts {
        /// The code with which to check again. It stays as it was typed until the ledger confirms a reading.
        scan: String,
        /// The code of the reading that `item` is about.
        code: String,
        /// The verdicts for the scanned item.
        item: Option<Proved>,
        /// A later verdict for the item's batch, if the item itself could not be looked up anonymously.
        batch: Option<Proved>,
        /// The message code that says why the latest check proved nothing.
        failure: Option<String>,
        /// The codes of the readings that the ledger left open.
        choices: Vec<String>,
        names: Option<Names>,
        /// The recalls that cover the item or, if its batch is unknown, might cover it.
        recalls: Vec<KnownRecall>,
        /// Whether a node listed the product's recalled batches in the latest check.
        has_batch_list: bool,
        /// Whether the pack was ever seen as partly dispensed.
        was_split: bool,
        /// Whether a hospital has reported a recall of the batch, and no later proof shows that it is not about this item.
        was_reported: bool,
        /// The product's other recalled or held batches: those that were known at the last proof of a pack whose batch
        /// a hospital can still correct, or all if the register does not know the batch.
        other_lots: Vec<String>,
        /// The entries of the safety list, on a chain that keeps one.
        listed: Option<ListedFacts>,
    }

    /// The result of verifying one proof.
    pub(crate) struct Proved {
        /// One outcome per purpose, or only the holder's.
        outcomes: Vec<StoredOutcome>,
        is_registered: bool,
        lot: Option<String>,
        expiry_day: Option<u32>,
        since_day: Option<u32>,
        /// The time of the header, if a quorum signed it.
        time_ms: Option<u64>,
        /// The device's time at the check if the proof was fresh, or else the header's.
        checked_ms: u64,
        /// Whether a node sent the proof in the latest check.
        is_from_node: bool,
    }

    pub(crate) struct StoredOutcome {
        overall: String,
        reasons: Vec<String>,
    }

    /// The proved names of a product.
    pub(crate) struct Names {
        name_en: String,
        name_zh: String,
        strength: String,
        form: String,
        pack_size: String,
        holder: String,
    }
}

/// A verdict that an application saved without [`Facts`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct SavedVerdict {
    /// The scanned code.
    pub scan: String,
    /// The verdict's overall result.
    pub overall: String,
    /// The verdict's reason codes.
    pub reasons: Vec<String>,
    /// The batch number.
    pub lot: Option<String>,
    /// The expiry date, in days from 1970-01-01.
    pub expiry_day: Option<u32>,
    /// The dispensing date, in days from 1970-01-01.
    pub dispensed_day: Option<u32>,
    /// The time of the proof's header, in Unix ms.
    pub time_ms: Option<u64>,
}

impl Facts {
    /// Encodes the facts as text.
    pub fn encode(&self) -> String {
        let mut bytes = self.tag().to_vec();
        self.store(&mut bytes);
        bytes.pop_if(|_| self.listed.is_none());
        text::to_fragment(&bytes)
    }

    /// Decodes the result of [`Self::encode`]. Nothing is verified again, so the text must come from this device.
    ///
    /// Fails with `argument.facts`.
    pub fn decode(encoded: &str) -> Result<Self, Problem> {
        let mut bytes = text::from_fragment(encoded).unwrap_or_default();
        bytes.extend(bytes.starts_with(FIRST_TAG).then_some(0));
        let mut reader = Reader::new(bytes.get(TAG.len()..).unwrap_or_default());
        let facts = Self::load(&mut reader);
        let is_whole = reader.check(()).is_ok() && reader.rest().is_empty() && bytes.starts_with(facts.tag());
        if is_whole { Ok(facts) } else { Err(Problem::new("argument.facts")) }
    }

    const fn tag(&self) -> &'static [u8] {
        if self.listed.is_some() { TAG } else { FIRST_TAG }
    }

    pub(super) fn unchecked(scan: &str) -> Self {
        Self { scan: scan.into(), code: scan.into(), ..Self::default() }
    }

    /// Returns the scan's reading, unless it has several or none.
    pub(super) fn reading(&self) -> Option<Reading> {
        sole_reading(&self.code)
    }

    pub(super) fn ledger_lot(&self) -> Option<&str> {
        self.item.as_ref()?.lot.as_deref()
    }

    /// Returns true if the item is of a batch that its manufacturer has registered.
    pub(super) fn has_makers_lot(&self) -> bool {
        self.item
            .as_ref()
            .is_some_and(|it| it.lot.is_some() && !it.has(codes::RECORDED) && !it.has(codes::NOT_RECORDED))
    }

    /// Returns the recalls from the leaves of lots and from the safety list.
    pub(super) fn all_recalls(&self) -> Vec<KnownRecall> {
        let mut recalls = self.recalls.clone();
        if let Some(listed) = &self.listed {
            listed.add_recalls(self.reading().as_ref().and_then(|reading| self.lot(reading)), &mut recalls);
        }
        recalls
    }

    pub(super) fn certain_notices(&self) -> impl Iterator<Item = &SafetyEntry> {
        self.listed.iter().flat_map(ListedFacts::active)
    }

    pub(super) fn possible_notices(&self) -> impl Iterator<Item = &SafetyEntry> {
        self.listed.iter().flat_map(|listed| &listed.possible).map(|notice| &notice.entry)
    }

    /// Returns true if the latest check proved that no notice is missing.
    pub(super) fn has_all_notices(&self) -> bool {
        self.listed.as_ref().is_some_and(|listed| listed.is_complete && !listed.is_unchecked)
    }

    pub(super) fn has_dismissed_report(&self) -> bool {
        self.listed.as_ref().is_some_and(ListedFacts::has_dismissed)
    }

    /// Returns the item's batch: the register's, or else the printed one.
    pub(super) fn lot<'a>(&'a self, reading: &'a Reading) -> Option<&'a str> {
        self.ledger_lot().or(reading.lot.as_deref())
    }

    /// Returns true if the register has not confirmed the item's batch, and the scan could mean `lot`: by a similar number,
    /// a typing slip or a lost separator. GS1's field `10` is the batch; a serial or a date can follow it.
    pub(super) fn may_name_lot(&self, lot: &str) -> bool {
        let mut field = b"10".to_vec();
        field.extend(fold_look_alikes(lot));
        let scan = fold_look_alikes(&self.scan);
        let mut tails = (0..scan.len()).filter_map(|start| scan.get(start..)?.strip_prefix(field.as_slice()));
        let is_similar = |printed: String| LotKey::new(&printed).is_similar(&LotKey::new(lot));
        self.ledger_lot().is_none()
            && (tails.any(|tail| matches!(tail, [] | [b'2', b'1', _, ..] | [b'1', b'1' | b'7', _, ..]))
                || self.reading().and_then(|reading| reading.lot).is_some_and(is_similar))
    }
}

impl From<SavedVerdict> for Facts {
    /// Keeps the verdict's warnings. A good verdict is green again only after the next check.
    fn from(mut saved: SavedVerdict) -> Self {
        saved.reasons.truncate(MAX_REASONS);
        let is_unlisted =
            |code: &String| code.starts_with("identifier.absent-") || Tone::of_reason(code) == Tone::Unknown;
        let is_registered = saved.overall != "cannot-tell" && !saved.reasons.iter().any(is_unlisted);
        let item = Proved {
            outcomes: vec![StoredOutcome { overall: saved.overall, reasons: saved.reasons }],
            is_registered,
            lot: saved.lot,
            expiry_day: saved.expiry_day,
            since_day: saved.dispensed_day,
            time_ms: saved.time_ms,
            checked_ms: saved.time_ms.unwrap_or_default(),
            is_from_node: false,
        };
        Self { was_split: item.is_split(), item: Some(item), ..Self::unchecked(&saved.scan) }
    }
}

impl Proved {
    /// Collects the verdicts of one proof, given in the order of [`Purpose::ALL`].
    pub(super) fn new(verdicts: &[Verdict], is_from_node: bool, now_ms: u64) -> Option<Self> {
        let axes = &verdicts.first()?.axes;
        let outcome = |verdict: &Verdict| StoredOutcome {
            overall: verdict.overall.into(),
            reasons: verdict.reasons.iter().copied().map(String::from).collect(),
        };
        Some(Self {
            outcomes: verdicts.iter().map(outcome).collect(),
            is_registered: axes.identifier == "registered",
            lot: axes.lot_ledger.clone(),
            expiry_day: axes.expiry_day.filter(|day| Day(*day) != Day::UNKNOWN_EXPIRY || axes.issuer.is_some()),
            since_day: axes.since_day,
            time_ms: axes.time_ms,
            checked_ms: axes.time_ms.filter(|_| axes.freshness != Some("fresh")).unwrap_or(now_ms),
            is_from_node,
        })
    }

    pub(super) fn outcome(&self, purpose: Purpose) -> Option<&StoredOutcome> {
        self.outcomes.get(purpose as usize).or(self.outcomes.first())
    }

    /// Returns the reasons of the holder's verdict.
    pub(super) fn reasons(&self) -> &[String] {
        self.outcomes.first().map_or(&[], |outcome| &outcome.reasons)
    }

    pub(super) fn has(&self, code: &str) -> bool {
        self.reasons().iter().any(|reason| reason == code)
    }

    /// Returns true if the proof says something about the item.
    pub(super) fn is_conclusive(&self) -> bool {
        self.has(codes::TYPED) || self.outcomes.first().is_some_and(|outcome| outcome.overall != "cannot-tell")
    }

    /// Returns true if the item is registered and its code does not contradict the register.
    pub(super) fn fits(&self) -> bool {
        self.is_registered && !self.has(codes::LOT_MISMATCH) && !self.has(codes::EXPIRY_MISMATCH)
    }

    pub(super) fn is_split(&self) -> bool {
        self.reasons().iter().any(|code| reasons::is_state(code, "partly-dispensed"))
    }
}

impl From<plain::ProductInfo> for Names {
    fn from(info: plain::ProductInfo) -> Self {
        let plain::ProductInfo { name_en, name_zh, strength, form, pack_size, holder, .. } = info;
        Self { name_en, name_zh, strength, form, pack_size, holder }
    }
}

impl From<ProductInfo> for Names {
    fn from(ProductInfo { name_en, name_zh, strength, form, pack_size, holder, .. }: ProductInfo) -> Self {
        Self { name_en, name_zh, strength, form, pack_size, holder }
    }
}

pub(super) fn sole_reading(code: &str) -> Option<Reading> {
    let mut readings = plain::parse_scan(code, false).readings;
    readings.pop().filter(|_| readings.is_empty())
}

/// Keeps only letters and digits, in upper case, and replaces letters that look like digits.
fn fold_look_alikes(text: &str) -> Vec<u8> {
    let fold = |byte: u8| match byte.to_ascii_uppercase() {
        b'O' => b'0',
        b'I' | b'L' => b'1',
        other => other,
    };
    text.bytes().filter(u8::is_ascii_alphanumeric).map(fold).collect()
}

const TAG: &[u8] = b"MPF2";
/// The tag of the first version, which ends before the flag of `listed`.
const FIRST_TAG: &[u8] = b"MPF1";
const MAX_REASONS: usize = 64;

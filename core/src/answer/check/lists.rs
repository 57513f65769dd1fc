//! Updates the device's copy of the safety list for one check, and matches its items.

use crate::{
    answer::{Facts, listed::ListedFacts},
    coverage::{Coverage, ItemLabel},
    identity::{Day, ProductCode, Serial},
    leaf::{SafetyMeasure, SafetyScope, SafetySlice, SafetyStatus},
    plain::{Client, Inquiry, Reading, parse_scan},
    safety::KnownNotice,
    stored::MAX_LIST_LEN,
};
use alloc::{string::String, vec::Vec};

#[derive(Debug, Default)]
pub(super) struct SafetyLists {
    /// The distinct codes in all readings of the scans, ascending.
    codes: Vec<ProductCode>,
    /// Whether to update every slice, so that the requests do not depend on the codes.
    is_whole: bool,
    /// The slices whose copy a current directory has confirmed. `None` before the first directory.
    current: Option<Vec<SafetySlice>>,
    /// Whether the first current directory showed that the list has all older restrictions.
    is_swept: bool,
    has_failed: bool,
}

impl SafetyLists {
    pub(super) fn new<'a>(scans: impl Iterator<Item = &'a str>, is_whole: bool) -> Self {
        let mut codes = Vec::new();
        for reading in scans.flat_map(|scan| parse_scan(scan, false).readings) {
            for code in reading.product_codes() {
                codes.binary_search(&code).err().into_iter().for_each(|at| codes.insert(at, code.clone()));
            }
        }
        Self { codes, is_whole, ..Self::default() }
    }

    /// Plans the lookup of the slices that are still missing. A response can be cut short, or reveal an alias.
    pub(super) fn plan(&self, client: &Client) -> Option<Inquiry> {
        let wanted: Vec<_> = self.codes.iter().flat_map(|code| self.missing(client, code)).collect();
        let is_first_of_whole = self.is_whole && self.current.is_none();
        let is_wanted = |(slice, revision): &(SafetySlice, Option<u32>)| match self.is_whole {
            // The directory will show which of the stored slices have changed.
            true if is_first_of_whole => revision.is_none(),
            true => !self.is_current(*slice),
            false => wanted.contains(slice),
        };
        let slices: Vec<_> = client.slice_revisions().filter(is_wanted).map(|(slice, _)| slice.0).collect();
        ((is_first_of_whole || !slices.is_empty()) && !self.has_failed).then(|| Inquiry::safety_list(client, slices))
    }

    /// Takes a finished lookup.
    pub(super) fn take(&mut self, client: &mut Client, inquiry: &Inquiry) {
        self.has_failed = true;
        let Some((list, is_current)) = inquiry.proved_list() else { return };
        client.learn_list(list, is_current);
        let Some(directory) = list.directory().filter(|_| is_current) else { return };
        let confirmed = client
            .slice_revisions()
            .filter(|(slice, revision)| self.is_current(*slice) || *revision == Some(directory.revision(*slice)));
        let confirmed: Vec<_> = confirmed.map(|(slice, _)| slice).collect();
        self.is_swept |= self.current.is_none() && directory.sweep.is_none();
        if self.is_swept && confirmed.len() == SafetySlice::all().count() {
            client.note_whole_list(list.as_of().time);
        }
        self.current = Some(confirmed);
        self.has_failed = false;
    }

    /// Matches an item against its earlier entries and the device's copy. `earlier_ms` is the time of its previous proof.
    pub(super) fn facts(
        &self,
        client: &Client,
        facts: &Facts,
        has_new_proof: bool,
        earlier_ms: Option<u64>,
    ) -> Option<ListedFacts> {
        if facts.listed.is_none() && client.notices().is_empty() && !client.expects_safety_list() {
            return None;
        }
        let earlier = facts.listed.clone().unwrap_or_default();
        let readings = facts.reading().map_or_else(|| parse_scan(&facts.scan, false).readings, |it| Vec::from([it]));
        let codes: Vec<_> = readings.iter().flat_map(Reading::product_codes).collect();
        let coverage = |notice: &KnownNotice| {
            let is_about = |reading: &Reading| reading.product_codes().any(|code| code == notice.code);
            let each =
                readings.iter().map(|it| if is_about(it) { coverage(facts, it, notice) } else { Coverage::NotCovered });
            each.reduce(|one, other| if one == other { one } else { Coverage::Possibly }).unwrap_or_default()
        };
        let is_pack = readings.iter().all(|reading| reading.serial.is_some());
        let pack_ms = facts.item.as_ref().filter(|it| is_pack && it.is_registered).and_then(|it| it.time_ms);
        let mut known = [earlier.certain, earlier.possible].concat();
        for notice in codes.iter().flat_map(|code| client.notices().notices(&client.paths(), code)) {
            // A report may have come and gone since the item was proved, and its hospital may still recall it.
            let is_missed = notice.entry.status == SafetyStatus::Dismissed
                && notice.entry.key.measure == SafetyMeasure::Recall
                && (pack_ms.is_some()
                    || earlier.is_unchecked
                    || earlier_ms.is_some_and(|time_ms| time_ms < notice.entry.changed.0));
            let is_wanted =
                (notice.entry.status == SafetyStatus::Active || is_missed) && coverage(&notice) != Coverage::NotCovered;
            notice.merge_into(&mut known, is_wanted);
        }
        let is_missing = codes.iter().any(|code| self.missing(client, code).next().is_some());
        let is_unchecked = is_missing && (has_new_proof || earlier.is_unchecked);
        let mut listed = ListedFacts {
            is_unchecked,
            is_complete: self.is_swept && !is_missing,
            whole_ms: client.notices().whole_ms.filter(|_| !codes.is_empty()),
            ..ListedFacts::default()
        };
        let today = client.certified_day();
        let has_seen_active = |notice: &KnownNotice| facts.certain_notices().any(|old| old.key == notice.entry.key);
        for notice in known.into_iter().filter(|it| !it.entry.has_expired(today)) {
            let list = match (notice.entry.status, coverage(&notice)) {
                (SafetyStatus::Dismissed, _)
                    if pack_ms >= Some(notice.entry.changed.0) && !has_seen_active(&notice) =>
                {
                    continue;
                }
                (SafetyStatus::Active | SafetyStatus::Dismissed, Coverage::Covered) => &mut listed.certain,
                (SafetyStatus::Active, Coverage::Possibly) => &mut listed.possible,
                _ => continue,
            };
            // Orders come first, so that no number of reports displaces one.
            list.insert(if notice.entry.key.is_report() { list.len() } else { 0 }, notice);
            listed.is_unchecked |= list.len() > MAX_LIST_LEN;
            list.truncate(MAX_LIST_LEN);
        }
        Some(listed)
    }

    /// Returns true if this check has proved all notices for a reading's codes.
    pub(super) fn is_complete(&self, client: &Client, reading: &Reading) -> bool {
        self.is_swept && reading.product_codes().all(|code| self.missing(client, &code).next().is_none())
    }

    fn missing(&self, client: &Client, code: &ProductCode) -> impl Iterator<Item = SafetySlice> {
        let codes = client.notices().with_canonical(&client.paths(), code);
        let slices = codes.into_iter().map(|code| client.paths().safety_slice(&code));
        slices.filter(|slice| client.expects_safety_list() && !self.is_current(*slice))
    }

    fn is_current(&self, slice: SafetySlice) -> bool {
        self.current.as_ref().is_some_and(|current| current.contains(&slice))
    }
}

/// Lists the recalled batches of a reading's products, for a person who may have mistyped theirs.
pub(super) fn recalled_lots(client: &Client, reading: &Reading) -> Vec<String> {
    let mut lots = Vec::new();
    for code in reading.product_codes() {
        for KnownNotice { entry, .. } in client.notices().notices(&client.paths(), &code) {
            let text = match &entry.key.scope {
                _ if entry.status != SafetyStatus::Active || entry.key.measure > SafetyMeasure::Withdrawal => continue,
                SafetyScope::Lot(lot) => [lot.as_str(), "", ""],
                SafetyScope::Range(first, last) => [first.as_str(), "~", last.as_str()],
                SafetyScope::Prefix(start) => [start.as_str(), "…", ""],
                SafetyScope::Suffix(end) => ["", "…", end.as_str()],
                _ => continue,
            }
            .join("");
            if lots.len() < MAX_LIST_LEN && !lots.contains(&text) {
                lots.push(text);
            }
        }
    }
    lots
}

/// Matches both the printed and the registered values of an item.
fn coverage(facts: &Facts, reading: &Reading, notice: &KnownNotice) -> Coverage {
    let printed = (reading.lot.as_deref(), reading.expiry_day);
    let registered = (facts.ledger_lot(), facts.batch.iter().chain(&facts.item).find_map(|it| it.expiry_day));
    let [one, other] = [(printed, registered), (registered, printed)].map(|(first, second)| {
        let mut label = ItemLabel::of_lot(first.0.or(second.0).unwrap_or_default());
        label.expiry = first.1.or(second.1).map(Day);
        label.serial = reading.serial.as_deref().and_then(|serial| Serial::new(serial).ok());
        notice.coverage(&label)
    });
    match one.max(other) {
        // A manufacturer that registers two similar numbers means two batches.
        Coverage::Possibly if notice.entry.released_expiry.is_some() && facts.has_makers_lot() => Coverage::NotCovered,
        coverage => coverage,
    }
}

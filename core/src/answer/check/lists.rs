//! The slices of the safety list that one check has fetched, and what they say about its items.

use crate::{
    answer::{Facts, listed::ListedFacts},
    coverage::{Coverage, ItemLabel},
    identity::{Day, ProductCode, Serial},
    leaf::{SafetySlice, SafetyStatus},
    plain::{Client, Inquiry, Reading, parse_scan},
    safety::{KnownNotice, NoticeMemory, SafetyList},
    stored::MAX_LIST_LEN,
};
use alloc::vec::Vec;

#[derive(Debug, Default)]
pub(super) struct SafetyLists {
    /// The distinct codes in all readings of the scans, ascending.
    codes: Vec<ProductCode>,
    /// The responses, and whether each is current. The entries of an old one still warn.
    lists: Vec<(SafetyList, bool)>,
    has_failed: bool,
}

impl SafetyLists {
    pub(super) fn new<'a>(scans: impl Iterator<Item = &'a str>) -> Self {
        let mut codes = Vec::new();
        for reading in scans.flat_map(|scan| parse_scan(scan, false).readings) {
            for code in reading.product_codes() {
                codes.binary_search(&code).err().into_iter().for_each(|at| codes.insert(at, code.clone()));
            }
        }
        Self { codes, ..Self::default() }
    }

    /// Plans the lookup of the slices that are still missing. A response can be cut short, or reveal an alias.
    pub(super) fn plan(&self, client: &Client) -> Option<Inquiry> {
        let wanted: Vec<_> = self.codes.iter().flat_map(|code| self.missing(client, code)).collect();
        let slices: Vec<_> = SafetySlice::all().filter(|it| wanted.contains(it)).map(|it| it.0).collect();
        (!slices.is_empty() && !self.has_failed).then(|| Inquiry::safety_list(client, slices))
    }

    /// Takes a finished lookup, and remembers the entries of the scanned products.
    pub(super) fn take(&mut self, client: &mut Client, inquiry: &Inquiry) {
        let list = inquiry.proved_list();
        self.has_failed = !list.as_ref().is_some_and(|(_, is_current)| *is_current);
        self.lists.extend(list);
        let memory = client.notices_mut();
        for notice in self.codes.iter().flat_map(|code| self.notices(code)) {
            memory.learn(notice);
            memory.trim();
        }
    }

    /// Matches an item against its earlier entries, the device's memory and the fetched slices.
    pub(super) fn facts(&self, client: &Client, facts: &Facts, has_new_proof: bool) -> Option<ListedFacts> {
        if facts.listed.is_none() && client.notices().0.is_empty() && !client.expects_safety_list() {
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
        let mut known = NoticeMemory([earlier.certain, earlier.possible].concat());
        // The memory may have a lifting that this item missed. It must not add ended entries of other items.
        let remembered = client.notices().0.iter().filter(|it| codes.contains(&it.code)).cloned();
        for notice in remembered.chain(codes.iter().flat_map(|code| self.notices(code))) {
            if notice.entry.status != SafetyStatus::Active || coverage(&notice) != Coverage::NotCovered {
                known.learn(notice);
            }
        }
        let is_missing = codes.iter().any(|code| self.missing(client, code).next().is_some());
        let is_unchecked = is_missing && (has_new_proof || earlier.is_unchecked);
        let mut listed = ListedFacts { is_unchecked, ..ListedFacts::default() };
        let today = client.certified_day();
        for notice in known.0.into_iter().filter(|it| !it.entry.has_expired(today)) {
            let list = match (notice.entry.status, coverage(&notice)) {
                (SafetyStatus::Active | SafetyStatus::Dismissed, Coverage::Covered) => &mut listed.certain,
                (SafetyStatus::Active, Coverage::Possibly) => &mut listed.possible,
                _ => continue,
            };
            // Orders come first, so that no number of reports displaces one.
            list.insert(if notice.entry.key.is_report { list.len() } else { 0 }, notice);
            listed.is_unchecked |= list.len() > MAX_LIST_LEN;
            list.truncate(MAX_LIST_LEN);
        }
        Some(listed)
    }

    /// Iterates over a code and, if it is an alias, its canonical code.
    fn with_canonical<'a>(&'a self, code: &'a ProductCode) -> impl Iterator<Item = &'a ProductCode> {
        [code].into_iter().chain(self.lists.iter().find_map(|(list, _)| list.canonical(code)))
    }

    fn missing<'a>(&'a self, client: &'a Client, code: &'a ProductCode) -> impl Iterator<Item = SafetySlice> {
        let slices =
            self.with_canonical(code).filter(|_| client.expects_safety_list()).map(|it| client.safety_slice(it));
        slices.filter(|slice| !self.lists.iter().any(|(list, is_current)| *is_current && list.has_slice(*slice)))
    }

    fn notices(&self, code: &ProductCode) -> Vec<KnownNotice> {
        let mut notices = Vec::new();
        for owner in self.with_canonical(code) {
            let entries = self.lists.iter().flat_map(|(list, _)| list.entries_of(owner));
            notices.extend(entries.map(|entry| KnownNotice { code: code.clone(), entry: entry.clone() }));
        }
        notices
    }
}

/// Matches both the printed and the registered values of an item.
fn coverage(facts: &Facts, reading: &Reading, KnownNotice { code, entry }: &KnownNotice) -> Coverage {
    let printed = (reading.lot.as_deref(), reading.expiry_day);
    let registered = (facts.ledger_lot(), facts.batch.iter().chain(&facts.item).find_map(|it| it.expiry_day));
    let [one, other] = [(printed, registered), (registered, printed)].map(|(first, second)| {
        let mut label = ItemLabel::of_lot(first.0.or(second.0).unwrap_or_default());
        label.expiry = first.1.or(second.1).map(Day);
        // A pack has another serial under each of its codes.
        label.serial = reading
            .serial
            .as_deref()
            .filter(|_| *code == entry.key.product)
            .and_then(|serial| Serial::new(serial).ok());
        entry.coverage(&label)
    });
    match one.max(other) {
        // A manufacturer that registers two similar numbers means two batches.
        Coverage::Possibly if entry.released_expiry.is_some() && facts.has_makers_lot() => Coverage::NotCovered,
        coverage => coverage,
    }
}

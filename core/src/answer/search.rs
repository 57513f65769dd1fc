//! Searches the device's copy of the safety list by name and batch. No request depends on the query.
//!
//! A name does not identify a medicine. So a match is only a candidate, and the lack of one never reassures.

use super::{
    Argument, Catalogue, Message, NextStep, Timestamp, Tone,
    assess::medicine,
    date::DAY_MS,
    message::{detail, next, render_sentences, title},
    rules::{KINDS, add_link, add_why, describe, kind_of},
    typed_batch::TypedBatch,
};
use crate::{
    coverage::{Coverage, ItemLabel, narrow},
    identity::ProductCode,
    info::ProductInfo,
    leaf::{SafetyScope, SafetyStatus},
    plain::{Client, Problem},
    safety::KnownNotice,
    verdict::Purpose,
};
use alloc::{string::String, vec::Vec};

records! {
    /// The result of a search for recalls. Show `headline`, `lines`, `medicines` and `next`.
    pub struct RecallSearch {
        /// `warn` if something matches, and otherwise `cannot-tell`.
        pub tone: Tone,
        /// The message code behind the headline.
        pub code: String,
        /// The result in one line.
        pub headline: String,
        /// Its limits, and the date of the list.
        pub lines: Vec<String>,
        /// The step that the person should take.
        pub next: NextStep,
        /// The best matches first, among those orders before reports, and then the newest.
        pub medicines: Vec<ListedMedicine>,
        /// The number of matches, also beyond the limit.
        pub total: u32,
    }

    /// A medicine with current notices.
    pub struct ListedMedicine {
        /// `warn`, or `cannot-tell` if its notices name only other batches than the typed one.
        pub tone: Tone,
        /// Its name and strength, or else its code.
        pub label: String,
        /// The marketing authorisation holder, or nothing.
        pub manufacturer: String,
        /// The comparison with the typed batch, the affected goods, and the cause.
        pub lines: Vec<String>,
    }
}

/// A product that matches.
struct Candidate {
    /// Whether the batch fits, whether the name does, whether there is an order, and the time of the newest notice.
    rank: (Coverage, bool, bool, u64),
    product: ProductCode,
    info: ProductInfo,
    notices: Vec<KnownNotice>,
}

/// Lists up to `limit` medicines with a similar name, or with a notice that names the batch. Without either, lists all.
///
/// An anonymous [`CheckRun`](super::CheckRun) updates the list. Fails with `argument.batch` for a text that is no batch number.
pub fn search_recalls(
    client: &Client,
    (name, batch): (&str, &str),
    limit: u32,
    now: Timestamp,
    catalogue: &dyn Catalogue,
) -> Result<RecallSearch, Problem> {
    let batch = Some(batch.trim()).filter(|it| !it.is_empty()).map(TypedBatch::read).transpose()?;
    let name = fold(name);
    let mut best = Vec::<Candidate>::new();
    let mut total = 0;
    for found in client.notices().products().into_iter().filter_map(|it| candidate(client, it, &name, batch.as_ref())) {
        best.insert(best.partition_point(|it| it.rank >= found.rank), found);
        best.truncate(limit.max(1) as usize);
        total += 1;
    }
    let has_match = best.first().is_some_and(|it| it.rank.0 != Coverage::NotCovered);
    let whole_ms = client.notices().whole_ms;
    let code = match (has_match, name.is_empty() && batch.is_none()) {
        (true, true) => "answer.search.all",
        (true, false) if best.first().is_some_and(|it| it.rank.0 == Coverage::Covered) => "answer.search.batch",
        (true, false) => "answer.search.found",
        (false, _) if whole_ms.is_none() => "answer.search.unavailable",
        (false, true) => "answer.search.empty",
        (false, false) => "answer.search.none",
    };
    let mut lines = Vec::from([detail(code)]);
    if let Some(time_ms) = whole_ms {
        let is_current = time_ms.abs_diff(now.0) < Purpose::Dispenser.default_max_age_carried_ms();
        let local_ms = time_ms.saturating_add_signed(i64::from(catalogue.utc_offset_seconds()) * 1_000);
        let code = if is_current { "answer.search.current" } else { "answer.search.outdated" };
        lines.push(title(code).with_day("day", (local_ms / DAY_MS) as u32));
    } else if has_match {
        lines.push(title("answer.search.unavailable"));
    }
    Ok(RecallSearch {
        tone: if has_match { Tone::Warn } else { Tone::CannotTell },
        code: code.into(),
        headline: title(code).with_count("count", total).render(catalogue),
        lines: render_sentences(&lines, catalogue),
        next: NextStep { title: title("answer.next").render(catalogue), text: next(code).render(catalogue) },
        medicines: best.into_iter().map(|it| it.render(batch.as_ref(), catalogue)).collect(),
        total: total as u32,
    })
}

fn candidate(client: &Client, product: ProductCode, name: &str, batch: Option<&TypedBatch>) -> Option<Candidate> {
    let mut notices = client.notices().notices(&client.paths(), &product);
    notices.retain(|it| it.entry.status == SafetyStatus::Active && !it.entry.has_expired(client.certified_day()));
    let changed_ms = notices.iter().map(|it| it.entry.changed.0).max()?;
    let info = client.notices().names(&client.paths(), &product).unwrap_or_default();
    let is_named = || {
        [&info.name_zh, &info.name_en].iter().any(|it| resembles(name, &fold(it)))
            || fold(&info.holder).contains(name)
            || product.code().contains(name)
    };
    let has_name = if name.is_empty() { batch.is_none() } else { is_named() };
    // The pack may show a brand. But other medicines' notices for all batches say nothing about it.
    let is_telling = |it: &&KnownNotice| match it.entry.key.scope {
        SafetyScope::Lot(_) | SafetyScope::Range(..) => true,
        SafetyScope::Prefix(_) | SafetyScope::Suffix(_) => has_name || name.is_empty(),
        _ => has_name,
    };
    let coverage = match batch {
        Some(batch) => {
            let of_notice = |it: &KnownNotice| batch.coverage(&|lot| it.coverage(&ItemLabel::of_lot(lot.as_str())));
            notices.iter().filter(is_telling).map(of_notice).max()?
        }
        None => Coverage::Possibly,
    };
    let is_enough = coverage == Coverage::Covered || (coverage == Coverage::Possibly && name.is_empty());
    let rank = (coverage, has_name, notices.iter().any(|it| !it.entry.key.is_report()), changed_ms);
    (has_name || is_enough).then_some(Candidate { rank, product, info, notices })
}

impl Candidate {
    fn render(self, batch: Option<&TypedBatch>, catalogue: &dyn Catalogue) -> ListedMedicine {
        let (tone, code) = match self.rank.0 {
            Coverage::Covered => (Tone::Warn, "answer.search.covered"),
            Coverage::Possibly => (Tone::Warn, "answer.search.possibly"),
            Coverage::NotCovered => (Tone::CannotTell, "answer.search.other"),
        };
        let mut lines = Vec::from_iter(batch.map(|it| title(code).with_text("lot", it.lot.as_str())));
        KINDS.iter().for_each(|kind| add_goods(kind, &self.notices, &mut lines));
        for notice in &self.notices {
            add_why(&notice.entry, &mut lines);
            add_link(&notice.entry.key, &mut lines);
        }
        let code = title("answer.field.product").with_text("value", self.product.code());
        let (label, manufacturer) = match medicine(&self.info.into(), catalogue) {
            Some(named) => {
                lines.push(code);
                (named.label, named.manufacturer)
            }
            None => (code.render(catalogue), String::new()),
        };
        ListedMedicine { tone, label, manufacturer, lines: render_sentences(&lines, catalogue) }
    }
}

/// Adds a line for each scope of one kind of notice. Single batches share one.
fn add_goods(kind: &str, notices: &[KnownNotice], lines: &mut Vec<Message>) {
    let mut add = |goods| lines.push(title(kind).with("value", Argument::Message(goods)));
    let mut lots = Vec::<String>::new();
    for key in notices.iter().map(|it| &it.entry.key) {
        match &key.scope {
            _ if kind_of(key) != kind => {}
            SafetyScope::Lot(lot) => {
                let at = lots.binary_search_by(|it| it.as_str().cmp(lot.as_str()));
                at.err().into_iter().for_each(|at| lots.insert(at, lot.as_str().into()));
            }
            scope => add(describe(scope)),
        }
    }
    if !lots.is_empty() {
        add(title("answer.field.batch").with("value", Argument::List(lots)));
    }
}

/// Drops letter case, width, spaces and punctuation.
fn fold(text: &str) -> String {
    let characters = text.chars().take(MAX_NAME_CHARS).map(|it| narrow(it).to_ascii_lowercase());
    characters.filter(|it| it.is_ascii_alphanumeric() || !it.is_ascii()).collect()
}

/// Returns true if the listed text contains the typed one, if they start alike, or if half of the pieces of either are in the other.
fn resembles(typed: &str, listed: &str) -> bool {
    let is_mostly_in = |one: &str, other: &str| {
        let pieces = (0..one.len()).filter_map(|at| one.get(at..at + PIECE_BYTES));
        let found = pieces.clone().filter(|piece| other.contains(piece)).count();
        found > 0 && 2 * found >= pieces.count()
    };
    let has_start = typed.get(..PIECE_BYTES).is_some_and(|start| listed.starts_with(start) && start.is_ascii());
    listed.contains(typed) || has_start || is_mostly_in(typed, listed) || is_mostly_in(listed, typed)
}

/// Two Chinese characters, or six letters.
const PIECE_BYTES: usize = 6;
const MAX_NAME_CHARS: usize = 200;

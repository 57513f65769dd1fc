//! Checks a journal against its hash chain, its balances and its anchors on the ledger.

use super::{
    anchor::{self, Opening},
    batch::signed,
    journal::{self, Balance, Head},
};
use crate::domain::stock::counted::types::{JournalCheck, JournalFault};
use medproof_basics::{db::Readable, error::Result};
use medproof_core::{identity::MemberId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::names::product_text;
use medproof_rules::body::EventBody;
use std::collections::{BTreeMap, BTreeSet};

/// An anchor on the ledger, with the head that it commits to. The head is `None` if the node cannot open the anchor.
type Anchor = (LeafIndex, Option<Head>);

/// The result of reading a journal from its first entry.
struct Replay {
    /// The head after the last entry that is intact.
    head: Head,
    /// The sum of the changes by product, batch and site.
    sums: BTreeMap<(String, String, u64), i64>,
    /// The base units that the opened pack of each balance lacks, by its newest entry.
    lacking: BTreeMap<(String, String, u64), u64>,
    /// The heads at the entries that anchors name.
    anchored: BTreeMap<u64, Head>,
}

/// Checks the journal of `member`. Bookings can go on meanwhile.
pub fn verify(node: &Node, member: MemberId) -> Result<JournalCheck> {
    // Read the anchors first, so that none is newer than the head.
    let anchors = anchors(node, member)?;
    let rows = &node.view();
    let head = Head::read(rows, member)?;
    let has_surplus = journal::stored_entries(rows, member, head.count).next().transpose()?.is_some();
    let balances = journal::balances_in(rows, member, None, None)?;
    let replay = Replay::of(rows, member, head.count, &anchors)?;
    let matched = |head: &Option<Head>| head.filter(|head| replay.anchored.get(&head.count) == Some(head));
    let mut faults = Vec::new();
    if replay.head != head || has_surplus {
        let is_last_changed = replay.head.count == head.count && !has_surplus;
        faults.push(JournalFault::Entry { number: replay.head.count + u64::from(!is_last_changed) });
    } else {
        let unmatched = anchors.iter().filter(|(_, head)| matched(head).is_none());
        faults.extend(unmatched.map(|(event, _)| JournalFault::Anchor { event: event.0 }));
        faults.extend(replay.balance_faults(&balances));
        faults.extend(replay.opened_faults(rows, member)?);
    }
    faults.truncate(MAX_FAULTS);
    Ok(JournalCheck {
        is_intact: faults.is_empty(),
        entries: head.count,
        anchored_entries: anchors
            .iter()
            .filter_map(|(_, head)| matched(head))
            .map(|head| head.count)
            .max()
            .unwrap_or(0),
        anchors: anchors.len() as u64,
        faults,
    })
}

fn anchors(node: &Node, member: MemberId) -> Result<Vec<Anchor>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut anchors = Vec::new();
    for (position, sequence) in anchor::on_ledger(node, &index, member)?.into_iter().zip(0..) {
        let body = index.event(position)?.and_then(|event| EventBody::decode(event.head().kind, event.body()).ok());
        let opens = |opening: &Opening| body.as_ref().is_some_and(|body| body.act == opening.act(member));
        let opening = Opening::read(&node.view(), member, sequence)?.filter(opens);
        anchors.push((position, opening.map(|opening| opening.head)));
    }
    Ok(anchors)
}

impl Replay {
    /// Recomputes the hash chain over at most `count` entries, and stops at the first one that does not fit.
    fn of(rows: &impl Readable, member: MemberId, count: u64, anchors: &[Anchor]) -> Result<Self> {
        let named: BTreeSet<u64> = anchors.iter().filter_map(|(_, head)| head.map(|head| head.count)).collect();
        let mut replay =
            Self { head: Head::EMPTY, sums: BTreeMap::new(), lacking: BTreeMap::new(), anchored: BTreeMap::new() };
        for (value, number) in journal::stored_entries(rows, member, 0).zip(1..=count) {
            let value = value?;
            let Some((hash, json)) = value.split_first_chunk::<32>() else { break };
            let head = replay.head.next(member, json);
            let entry = journal::decode_entry(&value).ok();
            let Some(entry) = entry.filter(|entry| entry.number == number && head.hash.0 == *hash) else { break };
            let key = (entry.product, entry.lot, entry.site);
            let full = entry.units.map(|units| (entry.balance.saturating_mul(units.contents.size()), units.balance));
            replay.lacking.insert(key.clone(), full.map_or(0, |(full, left)| full.saturating_sub(left)));
            let sum = replay.sums.entry(key).or_default();
            *sum = sum.saturating_add(entry.change);
            replay.head = head;
            if named.contains(&number) {
                replay.anchored.insert(number, head);
            }
        }
        Ok(replay)
    }

    /// Compares the contents of the opened packs. A fault states the lacking units as negative numbers.
    fn opened_faults(&self, rows: &impl Readable, member: MemberId) -> Result<Vec<JournalFault>> {
        let mut pairs: BTreeMap<_, _> =
            self.lacking.iter().map(|(key, units)| (key.clone(), (-signed(*units), 0))).collect();
        for row in journal::OPENED.under(rows, &member) {
            let ((_, product, lot, site), units) = row?;
            pairs.entry((product_text(&product), lot.as_str().to_owned(), site.0)).or_default().1 = -signed(units);
        }
        Ok(differences(pairs))
    }

    fn balance_faults(&self, balances: &[Balance]) -> Vec<JournalFault> {
        let mut pairs: BTreeMap<_, _> = self.sums.iter().map(|(key, sum)| (key.clone(), (*sum, 0))).collect();
        for balance in balances {
            let key = (product_text(&balance.product), balance.lot.as_str().to_owned(), balance.site.0);
            pairs.entry(key).or_default().1 = i64::try_from(balance.quantity).unwrap_or(i64::MAX);
        }
        differences(pairs)
    }
}

fn differences(pairs: BTreeMap<(String, String, u64), (i64, i64)>) -> Vec<JournalFault> {
    let differing = pairs.into_iter().filter(|(_, (expected, found))| expected != found);
    let fault =
        |((product, lot, site), (expected, found))| JournalFault::Balance { product, lot, site, expected, found };
    differing.map(fault).collect()
}

const MAX_FAULTS: usize = 100;

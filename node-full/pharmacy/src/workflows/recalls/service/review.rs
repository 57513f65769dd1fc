//! Reopens closed letters that have gained patients through a link, a mapping, a synonym or a correction.

use super::{recipients::RecipientSearch, selection::Selection};
use crate::domain::{
    medicines::service::changes::CHANGED,
    restrictions::{
        letters::{self, medicines::MedicineFinder, store, unidentified},
        matching::Matcher,
    },
};
use medproof_basics::db::{Scope, Table};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::problem::Problem,
    job::{self, Job},
};
use medproof_records::PatientRecordStore;
use std::time::Duration;
use tokio::task::block_in_place;

/// The job that reviews the closed letters about one medicine.
struct Review<'a> {
    node: &'a Node,
    records: &'a PatientRecordStore,
}

/// Reviews the changed medicines, until the node stops.
pub async fn run(node: &Node, records: &PatientRecordStore) {
    loop {
        job::resume_all(node.db(), &Review { node, records }).await;
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Reopens the closed letters whose `lines` have a patient whom nobody has called.
pub(super) fn reopen_letters(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    lines: impl IntoIterator<Item = store::LineInForce>,
) -> Result<(), Problem> {
    let view = node.view();
    let finder = &MedicineFinder::new(LedgerIndex::new(&view), member);
    for entry in lines {
        if store::is_closed(&node.view(), member, &entry.letter)? {
            let letter = store::require(&view, member, &entry.letter)?;
            let selections = &[Selection { news_ms: letter.news_ms(), ..Selection::of_line(finder, &entry.line)? }];
            let search = RecipientSearch { node, records, finder, selections };
            // Nobody has yet seen the questions of a letter that the node has made.
            let is_unseen = letter.changes.iter().all(|change| change.by.is_empty()) && letter.is_received;
            if search.has_uncalled()? || (is_unseen && search.totals()?.unidentified > 0) {
                letters::reopen(node, member, &entry.letter)?;
            }
        }
    }
    Ok(())
}

impl Job for Review<'_> {
    type Key = (MemberId, ProductCode);
    type Intent = u64;
    type Output = ();

    const PENDING: Table<Self::Key, u64> = CHANGED;

    fn scope((member, _): &Self::Key) -> Scope {
        (*member).into()
    }

    async fn advance(&self, (member, product): &Self::Key, _: &u64) -> Result<Option<()>, Problem> {
        block_in_place(|| {
            let view = self.node.view();
            let index = LedgerIndex::new(&view);
            unidentified::refresh_all(self.node, &MedicineFinder::among(index, *member, [product.clone()].into()))?;
            let matcher = Matcher::new(index, *member);
            let lines = matcher.lines(&matcher.goods(product, None)?)?.into_iter().map(|(entry, _)| entry);
            reopen_letters(self.node, self.records, *member, lines).map(Some)
        })
    }
}

const INTERVAL: Duration = Duration::from_secs(2);

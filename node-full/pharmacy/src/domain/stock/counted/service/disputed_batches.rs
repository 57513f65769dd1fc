//! Treats goods as mixed while their sender has booked them under another batch number: the seller of a shipment, or the
//! buyer who returns them.
//!
//! Either party may be wrong. So a recall of the sender's batch blocks them and lists their patients, until the two agree
//! or a count has read the boxes.

use super::{
    batch::Batch,
    writer::{self, Booking, JournalWriter},
};
use crate::domain::{
    medicines::service::{changes, links},
    restrictions::{
        mixed::{self, MIXES, MixSource},
        notices,
    },
    stock::counted::types::EntryKind,
    trade::service::orders::{
        disputes::{self, DisputedArrivals},
        index::{FLOW_CHANGES, SCOPE},
    },
};
use medproof_basics::db::{Scope, Table};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId},
};
use medproof_ledger::node::Node;
use medproof_platform::{
    api::{names, problem::Problem},
    job::Job,
};
use medproof_rules::body::TradeId;
use tokio::task::block_in_place;

/// The job that compares an order's batches after each change in either party's figures.
pub struct BatchComparison<'a>(pub &'a Node);

impl Job for BatchComparison<'_> {
    type Key = (TradeId, Option<MemberId>);
    type Intent = Digest;
    type Output = ();

    const PENDING: Table<Self::Key, Digest> = FLOW_CHANGES;

    fn scope((_, member): &Self::Key) -> Scope {
        member.map_or_else(|| SCOPE.into(), Scope::from)
    }

    async fn advance(&self, (order, _): &Self::Key, _: &Digest) -> Result<Option<()>, Problem> {
        // An older comparison must not overwrite a newer one.
        let _guard = self.0.db().mutex("batch-comparison", order).lock_owned().await;
        block_in_place(|| disputes::of_order(self.0, *order)?.iter().try_for_each(|it| compare(self.0, *order, it)))
            .map(Some)
    }
}

fn compare(node: &Node, order: TradeId, arrivals: &DisputedArrivals) -> Result<(), Problem> {
    let member = arrivals.member;
    let source = MixSource::Order(order);
    let mut ended = MIXES.under(&node.view(), &member).keys().collect::<Result<Vec<_>, _>>()?;
    ended.retain(|key| key.3.1 == source);
    if ended.is_empty() && arrivals.disputes.is_empty() {
        return Ok(());
    }
    let booking = Booking { member, staff: "node", request: Digest::ZERO };
    writer::commit(node, booking, EntryKind::Adjustment, |journal| {
        for dispute in &arrivals.disputes {
            let mut lots = [names::lot(&dispute.shipped_lot)?, names::lot(&dispute.received_lot)?];
            lots.rotate_left(dispute.is_return.into());
            let [shipped, received] = lots;
            for product in links::products(&journal.index, member, &names::product(&dispute.product)?)? {
                for lot in notices::matching_lots(&journal.index, &product, Some(&received))? {
                    let batch = Batch::find(&journal.index, &product, &lot)?;
                    let key = (member, product.clone(), lot, (shipped.clone(), source));
                    ended.retain(|it| *it != key);
                    if !MIXES.contains(journal.tx, &key)? && add_possible(journal, arrivals, &batch, &shipped)? {
                        MIXES.insert(journal.tx, &key, &mixed::UNSORTED)?;
                        changes::note(journal.tx, member, &product)?;
                    }
                }
            }
        }
        for key in &ended {
            MIXES.remove(journal.tx, key)?;
            changes::note(journal.tx, member, &key.1)?;
        }
        Ok(())
    })
    .map(drop)
}

/// Notes that the patients of `batch` since the order may have got `shipped`. Returns false if the goods' codes prove their batch.
fn add_possible(
    journal: &JournalWriter<'_>,
    arrivals: &DisputedArrivals,
    batch: &Batch,
    shipped: &Lot,
) -> Result<bool, Problem> {
    let mut since = journal.live_entries(batch)?;
    since.retain(|it| it.time_ms >= arrivals.ordered_ms);
    journal.add_possible(&since, shipped)?;
    let mut is_typed = !since.is_empty();
    for pack in arrivals.packs.iter().filter(|it| it.product == batch.product && mixed::has_typed_batch(&it.product)) {
        if journal.index.lot_of(pack)?.is_some_and(|it| it.lot == batch.lot) {
            journal.add_possible_box(pack.clone(), shipped)?;
            is_typed = true;
        }
    }
    Ok(is_typed)
}

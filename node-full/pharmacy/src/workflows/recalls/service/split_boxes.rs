//! Counts a box once although a member has it in two parts: the pack with its serial, and the units that a patient has
//! brought back from it or that a stocktake has found in it, which are counted stock.
//!
//! The box counts as the part that is still in stock, so nothing that must be collected drops out of the figures. A supplier
//! cannot tell from which box a customer's loose units are, so it counts them as a pack of their own.

use super::{journeys::Journeys, scope::Scope};
use crate::{
    domain::{
        pack_history::{HistoryReader, has_loose_returns},
        stock::counted::service::{returned_boxes, surplus, totals::PackTotals},
    },
    workflows::recalls::types::progress::RecallCounts,
};
use medproof_basics::error::Result;
use medproof_core::{identity::MemberId, leaf::State};
use medproof_ledger::index::{LedgerIndex, StockStatus};
use medproof_rules::ItemId;

/// The packs of a member from which its returned units can be.
#[derive(Default)]
struct Origins {
    packs: RecallCounts,
    /// The units that they have room for.
    room: u64,
    /// The room in each dispensed pack, in ascending order.
    dispensed_room: Vec<u64>,
}

impl Origins {
    /// Counts the dispensed packs that must have some of the `returned` units, whichever units were dispensed again.
    fn certainly_dispensed(&self, returned: u64) -> u64 {
        let mut dispensed_again = Some(self.room.saturating_sub(returned));
        let certain = self.dispensed_room.iter().filter(|room| {
            dispensed_again = dispensed_again.and_then(|units| units.checked_sub(**room));
            dispensed_again.is_none()
        });
        certain.count() as u64
    }
}

/// Takes the boxes that count twice off `packs` or `totals`. Returns the number of those that are in stock twice.
pub(super) fn merge(
    index: &LedgerIndex<'_>,
    (member, scope): (MemberId, &Scope),
    packs: &mut RecallCounts,
    totals: &mut PackTotals,
) -> Result<u64> {
    let returned = totals.from_serials;
    if returned.packs == 0 {
        return Ok(0);
    }
    let found = origins(index, member, scope)?;
    let certain = found.certainly_dispensed(returned.units);
    let Origins { packs: origins, room, .. } = found;
    let mut twice = returned.packs.min((room + returned.lacking) / returned.size);
    let mut take = |column: &mut u64, count: u64| {
        let merged = twice.min(count).min(*column);
        *column -= merged;
        twice -= merged;
    };
    // The units of several boxes add up to fewer packs. These stand for the dispensed boxes first, so that a patient's
    // return never lowers the number of collected packs.
    take(&mut packs.dispensed, certain);
    take(&mut packs.other, origins.other);
    take(&mut packs.destroyed, origins.destroyed);
    take(&mut packs.returned, origins.returned);
    // If it is unclear which box the units are from, a patient's box stays with its patient.
    take(&mut packs.dispensed, origins.dispensed - certain);
    Ok(totals.remove_returned(twice.min(origins.on_hand + origins.quarantined)))
}

fn origins(index: &LedgerIndex<'_>, member: MemberId, scope: &Scope) -> Result<Origins> {
    let mut journeys = Journeys::new(index);
    let mut histories = HistoryReader::new(index);
    let mut found = Origins::default();
    for (product, lots) in &scope.batches {
        index.each_pack(product, lots, |path, leaf| {
            if leaf.state == State::Active.into() || leaf.is_taken_back() {
                return Ok(());
            }
            let Some(ItemId::Pack(pack)) = index.item(path)?.map(|row| row.name) else { return Ok(()) };
            let surplus = surplus::of_pack(index.view(), &(member, pack.clone()))?;
            if surplus == 0 && !has_loose_returns(index.view(), &pack)? {
                return Ok(());
            }
            let (standing, journey) = (index.pack_standing(path, leaf)?, journeys.read(path)?);
            let is_held = standing.holder == member;
            let history = histories.read(&pack)?;
            let own = history.dispensings.iter().filter(|it| it.head.member == member);
            let room = own.map(|it| u64::from(it.returned)).sum::<u64>().min(history.taken.into()) + surplus;
            let room = room.saturating_sub(returned_boxes::with_patients(index, &(member, pack))?);
            if room > 0 {
                found.room += room;
                if is_held && standing.status == StockStatus::Dispensed {
                    found.dispensed_room.push(room);
                }
                *(if is_held { found.packs.column(standing, &journey) } else { &mut found.packs.returned }) += 1;
            }
            Ok(())
        })?;
    }
    found.dispensed_room.sort_unstable();
    Ok(found)
}

//! The register of a controlled medicine: a period of its stock card, with discarded rests and, on request, patients.

use super::{
    card,
    types::{Register, RegisterEntry, RegisterRecipient},
};
use crate::domain::{
    controlled,
    medicines::service::{corrections::canonical, own},
    prices::Position,
    stock::inventory::service::{balance::Period, book::StockBook},
};
use jiff::Timestamp;
use medproof_basics::{caller::Caller, clock::format_day};
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::{AccessContext, PatientRecordStore};

/// Returns the register. With `records` it names the patients, and logs that in the access log of each.
pub fn read(
    node: &Node,
    caller: &Caller,
    product: &str,
    period: Period,
    records: Option<&PatientRecordStore>,
) -> Result<Register, Problem> {
    let member = caller.member;
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let times = period.times(node);
    let product = canonical(&index, product)?;
    let mut movements = card::movements(&book, member, (&product, None), |_, row| row.time < times.start)?;
    for (_, movement) in &mut movements {
        let quantities = [&mut movement.change, &mut movement.line_balance].into_iter().chain(&mut movement.balance);
        quantities.for_each(|quantity| *quantity = quantity.in_units());
    }
    let opening = match movements.iter().find(|(row, _)| row.time < times.start) {
        Some((_, previous)) => previous.balance.clone(),
        None => Some(own::contents(&index, member, &product)?.quantity(0)),
    };
    movements.retain(|(row, _)| times.contains(&row.time));
    if movements.len() > MAX_ENTRIES {
        return Err(invalid::parameter("from").because("invalid.register-period").with("max", MAX_ENTRIES));
    }
    let mut entries = Vec::new();
    let mut links = Vec::new();
    for (row, movement) in movements.into_iter().rev() {
        let mut discarded = Vec::new();
        for handover in card::handovers(&book, member, &row, &movement)? {
            // A corrected batch repeats its dispensing in a later entry.
            if handover.units > 0 && (row.key.is_serialised || handover.sold_at == Position::Journal(row.position)) {
                discarded.extend(controlled::discarded(book.rows(), member, handover.id)?);
            }
            links.push((entries.len(), handover.link));
        }
        discarded.dedup();
        let leaf = index.lot(&row.key.product, &row.key.lot)?;
        let time = row.time.0.try_into().ok().and_then(|ms| Timestamp::from_millisecond(ms).ok()).unwrap_or_default();
        entries.push(RegisterEntry {
            local_time: node.time_zone().to_datetime(time).strftime("%Y-%m-%d %H:%M").to_string(),
            expiry: leaf.map(|leaf| own::expiry(&index, member, &row.key.product, &leaf)).transpose()?.map(format_day),
            manufacturer: own::info(&index, member, &row.key.product)?.unwrap_or_default().holder,
            movement,
            discarded,
            recipients: Vec::new(),
        });
    }
    let (positions, keys): (Vec<_>, Vec<_>) = links.into_iter().unzip();
    let found = records.map(|records| records.recipients(AccessContext { caller, now: node.clock().now() }, &keys));
    for (position, found) in positions.into_iter().zip(found.transpose()?.unwrap_or_default()) {
        if let Some((entry, found)) = entries.get_mut(position).zip(found) {
            entry.recipients.push(RegisterRecipient {
                patient: found.patient,
                prescription: found.prescription,
                prescriber: found.prescriber,
            });
        }
    }
    Ok(Register { opening, entries })
}

const MAX_ENTRIES: usize = 20_000;

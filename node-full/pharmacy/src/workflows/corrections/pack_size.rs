//! Converts stock that was booked under a wrong pack size.

use super::{
    recorded_size::{self, SizeChanges},
    restated,
};
use crate::domain::{
    controlled,
    medicines::{
        service::{self as medicines, links, own},
        types::{NewMedicine, links::ChangeResult, quantity::PackContents},
    },
    stock::counted::{
        service::{Booking, batch::Batch, checked_text, totals, writer},
        types::EntryKind,
    },
    stock::inventory::service::book::StockBook,
};
use crate::workflows::dispensing::service::resized;
use medproof_basics::{caller::Caller, code::Code};
use medproof_core::hash::Digest;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use medproof_records::PatientRecordStore;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// A request to give a batch the pack size of its medicine.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PackSizeConversion {
    /// The product's code.
    product: String,
    /// The batch number.
    lot: String,
    /// The reason.
    reason: String,
}

/// Changes a medicine's details. Counted batches without loose units take a new pack size at once, and so do their records.
pub async fn change_medicine(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: &MemberRequest<'_>,
    medicine: NewMedicine,
) -> Result<ChangeResult, Problem> {
    let (node, member) = (submitter.node, call.caller.member);
    let product = names::product(&medicine.product)?;
    let size = || own::contents(&LedgerIndex::new(&node.view()), member, &product).map(|it| it.per_pack);
    let before = size()?;
    let result = medicines::change(submitter, call, medicine).await?;
    if size()? != before {
        block_in_place(|| {
            let view = node.view();
            let index = LedgerIndex::new(&view);
            links::products(&index, member, &product)?.iter().try_for_each(|code| {
                let lots = index.lot_numbers_of(code)?;
                lots.iter().try_for_each(|lot| resized::update_counted(node, records, call.caller, (code, lot)))
            })
        })?;
    }
    Ok(result)
}

/// Books the batch again under the medicine's pack size, and returns that. Repeating it changes nothing.
pub async fn convert(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    request: &PackSizeConversion,
) -> Result<PackContents, Problem> {
    let reason = checked_text("reason", Some(&request.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    let node = submitter.node;
    let (product, lot) = (names::product(request.product.trim())?, names::lot(request.lot.trim())?);
    let batch = Batch::find(&LedgerIndex::new(&node.view()), &product, &lot)?;
    // The counted stock goes first, because a ledger without a quorum or on older rules must not hold it up.
    let (contents, changes) = block_in_place(|| convert_counted(node, call.caller, &batch, &reason))?;
    block_in_place(|| {
        resized::update_counted(node, records, call.caller, (&batch.product, &batch.lot))?;
        resized::update_packs(node, records, call.caller, (&batch.product, &batch.lot))
    })?;
    recorded_size::send(submitter, records, call, changes, &reason).await?;
    Ok(contents)
}

/// Converts the batch's counted stock. Returns the medicine's contents, and the changes that its recorded packs need.
fn convert_counted(
    node: &Node,
    caller: &Caller,
    batch: &Batch,
    reason: &str,
) -> Result<(PackContents, SizeChanges), Problem> {
    let member = caller.member;
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let contents = own::contents(&index, member, &batch.product)?;
    let size = contents.per_pack.ok_or_else(|| Problem::new(Code::RequestPackSizeNeeded))?;
    controlled::require_countersigner(&index, member, [&batch.product])?;
    let is_counted = totals::of_batch(book.rows(), batch.key(member)).next().is_some();
    if !is_counted && book.newest_size(&batch.product, &batch.lot)?.is_none() {
        return Err(invalid::value("lot", batch.lot.as_str(), "invalid.correction-batch"));
    }
    let booking = Booking { member, staff: &caller.subject, request: Digest::ZERO };
    writer::commit(node, booking, EntryKind::Adjustment, |journal| {
        recorded_size::note_size(journal, batch, size.get())?;
        let booked = own::batch_contents(journal.tx, &index, &batch.key(member))?.size();
        if !is_counted {
            // Units that come back from its packs later are counted in this size.
            return Ok(own::set_pack_size(journal.tx, &batch.key(member), size)?);
        }
        if booked == contents.size() {
            return Ok(());
        }
        let entries = journal.convert(batch, size, &format!("×{booked} → ×{size} · {reason}"))?;
        restated::relink(journal, batch, &entries)
    })?;
    Ok((contents, recorded_size::changes(&book, member, (&batch.product, &batch.lot))?))
}

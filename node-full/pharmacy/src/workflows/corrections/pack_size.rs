//! Converts stock that was booked under a wrong pack size.

use super::{
    recorded_size::{self, SizeChanges},
    restated,
};
use crate::domain::{
    controlled,
    medicines::{service::own, types::quantity::PackContents},
    stock::counted::{
        service::{Booking, batch::Batch, checked_text, totals, writer},
        types::EntryKind,
    },
    stock::inventory::service::book::StockBook,
};
use medproof_basics::{caller::Caller, code::Code};
use medproof_core::hash::Digest;
use medproof_ledger::node::Node;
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

/// Books the batch again under the medicine's pack size, and returns that. Repeating it changes nothing.
pub async fn convert(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    request: &PackSizeConversion,
) -> Result<PackContents, Problem> {
    let reason = checked_text("reason", Some(&request.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    // The counted stock goes first, because a ledger without a quorum or on older rules must not hold it up.
    let (contents, changes) = block_in_place(|| convert_counted(submitter.node, call.caller, request, &reason))?;
    recorded_size::send(submitter, records, call, changes, &reason).await?;
    Ok(contents)
}

/// Converts the batch's counted stock. Returns the medicine's contents, and the changes that its recorded packs need.
fn convert_counted(
    node: &Node,
    caller: &Caller,
    request: &PackSizeConversion,
    reason: &str,
) -> Result<(PackContents, SizeChanges), Problem> {
    let member = caller.member;
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let batch = Batch::find(&index, &names::product(request.product.trim())?, &names::lot(request.lot.trim())?)?;
    let contents = own::contents(&index, member, &batch.product)?;
    let size = contents.per_pack.ok_or_else(|| Problem::new(Code::RequestPackSizeNeeded))?;
    controlled::require_countersigner(&index, member, [&batch.product])?;
    let is_counted = totals::of_batch(book.rows(), batch.key(member)).next().is_some();
    if !is_counted && book.newest_size(&batch.product, &batch.lot)?.is_none() {
        return Err(invalid::value("lot", batch.lot.as_str(), "invalid.correction-batch"));
    }
    let booking = Booking { member, staff: &caller.subject, request: Digest::ZERO };
    writer::commit(node, booking, EntryKind::Adjustment, |journal| {
        recorded_size::note_size(journal, &batch, size.get())?;
        let booked = own::batch_contents(journal.tx, &index, &batch.key(member))?.size();
        if !is_counted {
            // Units that come back from its packs later are counted in this size.
            return Ok(own::set_pack_size(journal.tx, &batch.key(member), size)?);
        }
        if booked == contents.size() {
            return Ok(());
        }
        let entries = journal.convert(&batch, size, &format!("×{booked} → ×{size} · {reason}"))?;
        restated::relink(journal, &batch, &entries)
    })?;
    Ok((contents, recorded_size::changes(&book, member, (&batch.product, &batch.lot))?))
}

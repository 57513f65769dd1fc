//! Medicine that patients bring back. It can always be booked, and goes on hold.
//!
//! Units from a pack with a serial do not go into that pack again. They become counted stock of its batch, so the return
//! needs no event and has no deadline.

use super::{completed, counted, repeats::mixed_return_warning, scanned_pack, sync, witnessed};
use crate::{
    domain::{
        medicines::service::own,
        pack_history::{DispensingEvent, HistoryReader, LOOSE_RETURNS, UNDONE_OFF_LEDGER, is_in_units},
        stock::counted::{
            service::{
                batch::{Amount, Batch},
                dispensing::Reversal,
                location, repeats,
                writer::{self, JournalWriter},
            },
            types::EntryKind,
        },
        stock::late::LateEntry,
    },
    workflows::dispensing::types::{DispensingRecord, PatientReturn},
};
use medproof_basics::{code::Code, db::Table, error::NodeError};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::problem::Problem,
    submit::{
        actor::{self, RequestActor},
        call::MemberRequest,
    },
};
use medproof_records::PatientRecordStore;
use medproof_rules::{Rule, body::SiteId};

/// Books a return and updates the patient's record.
pub fn book(
    node: &Node,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    request: &PatientReturn,
) -> Result<DispensingRecord, Problem> {
    book_as_of(node, records, call, request, None)
}

/// Like [`book`], for a request that may be a late entry.
pub fn book_as_of(
    node: &Node,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    request: &PatientReturn,
    late: Option<&LateEntry>,
) -> Result<DispensingRecord, Problem> {
    let id = witnessed::parse_id(&request.dispensing)?;
    witnessed::check_return(node, call.caller.member, id, request)?;
    witnessed::require_countersigner(node, call.caller.member, (&id, &request.code), request.quantity.is_none())?;
    let call = actor::ensure_request_id(call)?;
    let reversal =
        |_: &_, contents| Ok(Reversal::OnHold(request.quantity.map(|it| Amount::requested(it, contents)).transpose()?));
    let named = (&id, request.code.as_str(), request.location.as_deref());
    if let Some(done) = counted::reverse(node, records, (call, location::store(node)), named, late, reversal)? {
        return Ok(done);
    }
    let pack = scanned_pack(&LedgerIndex::new(&node.view()), &request.code)?;
    let site = location::location(node, call.caller.member, request.location.as_deref())?;
    RequestActor::save(node.db(), &call, true)?;
    writer::commit(node, counted::booking(&call), EntryKind::PatientReturn, |journal| {
        location::require_known(node, journal.tx, call.caller.member, site)?;
        append(journal, (&pack, &id), site, request, late)
    })?;
    let mut done = completed(node, records, &pack, &id)?;
    let warning = repeats::return_warning(&node.view(), counted::booking(&call));
    done.warnings.extend(warning.or_else(|| mixed_return_warning(node, call.caller.member, &pack, &id)));
    // Omit the record ID, because quality assurance staff can book a return but must not see the patient's record.
    Ok(DispensingRecord { record: None, record_type: None, ..done })
}

/// Updates the records of returns that a crash may have left behind.
pub(super) fn catch_up(node: &Node, records: &PatientRecordStore) -> Result<(), NodeError> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    for key in RECORDS_DUE.all(&view).keys() {
        let key = key?;
        let (member, pack, id, _) = &key;
        if let Some(dispensing) = HistoryReader::new(&index).read(pack)?.find(id) {
            sync::update_record(node, records, &index, pack, dispensing)?;
        }
        node.db().write(*member, |tx| RECORDS_DUE.remove(tx, &key))?;
    }
    Ok(())
}

fn append(
    journal: &mut JournalWriter<'_>,
    (pack, id): (&PackId, &Digest),
    site: SiteId,
    request: &PatientReturn,
    late: Option<&LateEntry>,
) -> Result<(), Problem> {
    let (index, member) = (journal.index, journal.booking.member);
    let history = HistoryReader::new(&index).read(pack)?;
    let dispensing = history
        .find(id)
        .filter(|found| found.head.member == member)
        .ok_or_else(|| Problem::new(Code::NodeUndoUnknown))?;
    // The transaction may see a return that the view lacks.
    let key = (pack.clone(), *id);
    if UNDONE_OFF_LEDGER.contains(journal.tx, &key)? {
        return Err(Problem::new(Rule::UndoNothing));
    }
    let loose = |found: Option<(u16, Digest)>| found.map_or(0, |(units, _)| units);
    let earlier = loose(LOOSE_RETURNS.get(journal.tx, &key)?);
    let outstanding =
        dispensing.outstanding().saturating_add(loose(LOOSE_RETURNS.get(index.view(), &key)?)).saturating_sub(earlier);
    let contents = own::pack_contents_of(&index, member, &pack.product, dispensing.full)?;
    let wanted = request.quantity.map(|quantity| Amount::requested(quantity, contents)?.units(contents)).transpose()?;
    let amount = u16::try_from(wanted.unwrap_or_else(|| outstanding.into())).unwrap_or(u16::MAX);
    if outstanding == 0 || amount > outstanding {
        return Err(Problem::new(if outstanding == 0 { Rule::UndoNothing } else { Rule::QuantityOver }));
    }
    let batch = journal.batch_of_pack(pack, dispensing.full, site)?;
    let units = counted_units(amount, dispensing.full, whole_size(journal, (&batch, site), dispensing)?);
    journal.append_patient_return((&batch, site), (id, Some(pack), dispensing.head.time.0), units, late)?;
    journal.reopen_mixes(&batch, site, dispensing.head.time.0)?;
    set_loose(journal, key, earlier + amount)
}

/// Returns the counted units that a dispensing's full pack stands for.
pub(super) fn whole_size(
    journal: &JournalWriter<'_>,
    (batch, site): (&Batch, SiteId),
    dispensing: &DispensingEvent,
) -> Result<u64, Problem> {
    let size = journal.stock(batch, site)?.contents.size();
    let is_counted_out = is_in_units(journal.tx, journal.booking.member, &dispensing.id)?;
    Ok(if is_counted_out { size.min(dispensing.full.into()) } else { size })
}

/// Converts units of a pack that had `full` of them into counted stock. A whole pack stays one, also if it was registered
/// as one unit or under another size.
pub(super) fn counted_units(amount: u16, full: u16, size: u64) -> u64 {
    if amount == full { size } else { amount.into() }
}

/// Stores the units that have come back from a pack's dispensing, and marks its record as due.
pub(super) fn set_loose(journal: &JournalWriter<'_>, key: (PackId, Digest), units: u16) -> Result<(), Problem> {
    LOOSE_RETURNS.insert(journal.tx, &key, &(units, journal.booking.request))?;
    mark_record_due(journal, key, units)
}

/// Notes that the record of a pack's dispensing must show `units` as taken back, so that a crash cannot lose that.
pub(super) fn mark_record_due(journal: &JournalWriter<'_>, key: (PackId, Digest), units: u16) -> Result<(), Problem> {
    Ok(RECORDS_DUE.insert(journal.tx, &(journal.booking.member, key.0, key.1, units), &())?)
}

/// The returns that the patient's record may not show yet: the pack, the dispensing and the units returned so far.
const RECORDS_DUE: Table<(MemberId, PackId, Digest, u16), ()> = Table::new("loose-return-due");

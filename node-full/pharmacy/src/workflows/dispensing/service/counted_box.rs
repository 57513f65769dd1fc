//! Count on arrival, scan at the counter: a counted outside box is recorded under its serial when it is dispensed.
//!
//! ```text
//! take one box out of the journal and store the job ─► record the pack ─► dispense it like any other
//!                                                       └─ without a quorum: write the record now, and dispense later
//! ```
//!
//! If the ledger refuses the serial, the box goes back into the journal, so it is always counted once.

use super::{Handout, admission::Goods, counted, record::Given};
use crate::{
    domain::{
        medicines::{service::own, types::quantity::PackContents},
        pack_history::undone_off_ledger,
        restrictions::{
            handed_over, mixed, stock_holds,
            usability::{Purpose, Restriction, Usability},
        },
        stock::{
            counted::{
                service::{
                    batch::{Amount, Batch, signed},
                    corrections::Moment,
                    dispensing::{self as journal, Demand},
                    returned_boxes,
                    scan::{self, CountedBox, NamedBatch},
                    scanned_boxes::BOX_ENTRIES,
                    writer::{self, Booking, JournalWriter},
                },
                types::{BatchName, EntryDetails, EntryKind},
            },
            inventory::service::book::Location,
        },
    },
    workflows::{
        dispensing::types::DispensingRecord,
        goods_in::{
            service::adapters,
            types::{DeliveryLine, NewDelivery},
        },
        stocktakes,
    },
};
use medproof_basics::{
    alert::Alert,
    caller::{Caller, StaffRole},
    clock::format_day,
    code::Code,
    db::{Json, Readable, Scope, Table, Transaction},
    error::NodeError,
    identifiers::product_text,
    keyring::to_hex,
};
use medproof_core::{
    hash::Digest,
    header::UnixMillis,
    identity::{MemberId, PackId},
    leaf::{Leaf, State},
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{
    api::{names, problem::Problem, warning::Warning},
    job::{self, Job},
    submit::{Submitter, call::MemberRequest},
};
use medproof_records::DispensingKey;
use medproof_rules::{
    RefusedObjectKind, Rule,
    body::{Capacity, EventBody, SiteId},
};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::{num::NonZeroU16, time::Duration};
use tokio::{task::block_in_place, time::timeout};

/// The job that puts a box on the ledger.
pub struct Identification<'a>(pub Submitter<'a>);

/// A box that has left the journal, with the authority under which it is recorded.
#[derive(Clone, Deserialize, Serialize)]
pub struct Intent {
    delivery: NewDelivery,
    /// The counted batch's product, which may be a code that is linked to the box's.
    product: String,
    lot: String,
    site: u64,
    contents: PackContents,
    request: [u8; 32],
    subject: String,
    staff: Vec<StaffRole>,
    /// The ID, the units and the time of each dispensing that could not wait for the ledger.
    late: Vec<([u8; 32], u16, u64)>,
}

/// Handles the scan of a counted box. Returns `None` if the scan is something else, or once the box is on the ledger.
pub(super) async fn dispense(
    submitter: Submitter<'_>,
    handout: &Handout<'_>,
    warnings: &mut Vec<Warning>,
) -> Result<Option<DispensingRecord>, Problem> {
    let (node, member) = (handout.node, handout.call.caller.member);
    let scanned = scan::unrecorded_pack(&LedgerIndex::new(&node.view()), &handout.request.code)?;
    let Some((pack, _)) = scanned else { return Ok(None) };
    if handout.late.is_none() {
        Usability::new(node, LedgerIndex::new(&node.view()), member).require_box(&pack)?;
    } else if undone_off_ledger(&node.view(), &pack)? > 0 {
        // The paper is for the box that went back to its supplier, and not for another one from the shelf.
        return Ok(None);
    }
    let key = (member, pack);
    if !Identification::PENDING.contains(&node.view(), &key)? {
        let found = block_in_place(|| {
            let find = if handout.late.is_some() { BatchName::find_past_box } else { BatchName::find_box };
            find(handout.batch_name(), &LedgerIndex::new(&node.view()), member, handout.location()?)
        })?;
        let Some(found) = found else { return Ok(None) };
        let _guard = node.db().mutex("returned-box", &key.1).lock_owned().await;
        if let Some(done) = block_in_place(|| begin(handout, &found, warnings))? {
            return Ok(Some(done));
        }
    }
    if let Ok(Err(problem)) = timeout(COMMIT_TIMEOUT, job::run(node.db(), &Identification(submitter), &key)).await {
        tracing::warn!(code = problem.code(), "a counted box is not on the ledger yet");
    }
    block_in_place(|| dispense_late(handout, &key))
}

/// Takes the box out of the journal and stores its job. If the box cannot be recorded, or only an opened one is left,
/// dispenses from the counted stock instead.
fn begin(
    handout: &Handout<'_>,
    CountedBox { pack, named }: &CountedBox,
    warnings: &mut Vec<Warning>,
) -> Result<Option<DispensingRecord>, Problem> {
    let (node, call, batch, site) = (handout.node, handout.call, &named.batch, handout.location()?);
    let (member, view) = (call.caller.member, node.view());
    let index = LedgerIndex::new(&view);
    let stays_counted = stays_counted(handout, pack, named)?;
    let stock = batch.stock(&view, &index, member, site)?;
    let key = (member, pack.clone());
    let given = returned_boxes::used_up(&view, &key, stock.contents, &call.id)?;
    let loose = loose_units(handout, stock.contents, given)?;
    // Check the patient before the books change.
    let units = loose.unwrap_or_else(|| stock.contents.size());
    let goods = Goods {
        product: &batch.product,
        lot: Some(batch.lot.clone()),
        contents: stock.contents,
        units,
        counted_box: Some(pack),
    };
    handout.link(&DispensingKey::new(member, &call.id, &index.paths().pack(pack)), &goods)?;
    let delivery = delivery(&index, member, (pack, batch), (site, stock.contents))?;
    let is_booked = !writer::booked_under(&view, member, &call.id, EntryKind::Dispense)?.is_empty();
    if is_booked
        || stays_counted
        || given > 0
        || stock.free() < stock.contents.size()
        || !adapters::can_record(node, member, &delivery)?
    {
        let amount =
            loose.filter(|_| stock.contents.size() > 1).map_or(Amount::packs(1), |loose| Amount { packs: 0, loose });
        node.db().write(member, |tx| {
            returned_boxes::note_dispensing(tx, &key, call.id)?;
            // A late entry says where the box was, which a move may have changed since.
            if handout.late.is_some() && given > 0 { Ok(()) } else { returned_boxes::note_move(tx, &key, site) }
        })?;
        let allows_shortfall = handout.late.is_some() && handout.request.allow_shortfall;
        return counted::book(handout, Demand { allows_shortfall, ..handout.demand(named, site, amount) }, Some(pack))
            .map(Some);
    }
    warnings.extend((stock.held > 0).then_some(Warning::PartOnHold));
    let intent = Intent {
        delivery,
        product: product_text(&batch.product),
        lot: batch.lot.as_str().to_owned(),
        site: site.0,
        contents: stock.contents,
        request: call.step(b"box").id.0,
        subject: call.caller.subject.clone(),
        staff: call.caller.staff.clone(),
        late: Vec::new(),
    };
    let booking = Booking { request: Digest::ZERO, ..counted::booking(&call) };
    writer::commit(node, booking, EntryKind::Receipt, |journal| {
        if Identification::PENDING.contains(journal.tx, &key)? {
            return Ok(());
        }
        let entry =
            journal.append(EntryKind::Receipt, batch, site, -signed(stock.contents.size()), serial_details(pack))?;
        BOX_ENTRIES.insert(journal.tx, &key, &entry)?;
        let time_ms = handout.late.map_or(journal.now.0, |late| late.time_ms);
        for other in mixed::others(&journal.index, member, (&batch.product, &batch.lot), time_ms)? {
            mixed::add_box(journal.tx, member, pack, &other)?;
        }
        Ok(Identification::PENDING.insert(journal.tx, &key, &intent)?)
    })?;
    Ok(None)
}

/// Returns the units to take from a box of which `given` are gone, or `None` for the whole box.
fn loose_units(handout: &Handout<'_>, contents: PackContents, given: u64) -> Result<Option<u64>, Problem> {
    let left = contents.size().saturating_sub(given);
    match handout.amount_from(contents)?.map(|units| u64::from(units.get())) {
        _ if left == 0 => Err(Problem::new(Rule::State(State::Dispensed, RefusedObjectKind::Pack))),
        None => Ok((given > 0).then_some(left)),
        Some(units) if units <= left => Ok(Some(units)),
        Some(_) if contents.per_pack.is_some() => Err(Problem::new(Rule::QuantityOver)),
        Some(_) => Err(Problem::new(Code::RequestPackSizeNeeded)),
    }
}

/// Refuses a box that must not be handed out. A late entry stays in the journal instead, as it does after a count.
fn stays_counted(handout: &Handout<'_>, pack: &PackId, named: &NamedBatch) -> Result<bool, Problem> {
    let NamedBatch { batch, printed_expiry, .. } = named;
    let member = handout.call.caller.member;
    let view = handout.node.view();
    if let Some(late) = handout.late {
        let counted = Moment::late(late).next_count(&view, &(batch.key(member), handout.location()?))?;
        let location = Location::of_site(handout.node, handout.location()?);
        let size = own::batch_contents(&view, &LedgerIndex::new(&view), &batch.key(member))?.size();
        return Ok(counted.is_some()
            || stocktakes::service::is_running(&view, member, location)?
            || handout.require_usable((&batch.product, &batch.lot), size, late).is_err());
    }
    batch.require_usable(handout.node, member, Purpose::HandOut, *printed_expiry)?;
    stock_holds::on_box(&LedgerIndex::new(&view), member, pack)?.map_or(Ok(false), |_| Err(Restriction::Hold.problem()))
}

/// Describes the box as a delivery of one pack, under the spelling of its batch that the ledger has for its own code.
fn delivery(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (pack, batch): (&PackId, &Batch),
    (site, contents): (SiteId, PackContents),
) -> Result<NewDelivery, Problem> {
    let leaf = index.lot(&batch.product, &batch.lot)?.ok_or_else(|| Problem::new(Rule::LotAbsent))?;
    let line = DeliveryLine {
        code: product_text(&pack.product),
        serial: Some(pack.serial.as_str().to_owned()),
        lot: Some(batch.lot.as_str().to_owned()),
        expiry: Some(format_day(own::printed_expiry(index, member, &batch.product, &leaf)?)),
        units_per_pack: Some(contents.per_pack.unwrap_or(NonZeroU16::MIN)),
        location: Some(site.0.to_string()),
        ..DeliveryLine::default()
    };
    Ok(NewDelivery { lines: vec![line], confirmed: true, ask_later: true, ..NewDelivery::default() })
}

/// Adds the dispensing to the box's job and writes its record. Returns `None` if the job has ended.
fn dispense_late(handout: &Handout<'_>, key: &(MemberId, PackId)) -> Result<Option<DispensingRecord>, Problem> {
    let Handout { node, records, call, .. } = handout;
    let (member, pack) = key;
    let Some(intent) = Identification::PENDING.get(&node.view(), key)? else { return Ok(None) };
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let batch = intent.batch(&index)?;
    batch.require_usable(node, *member, Purpose::HandOut, None)?;
    let wanted = handout.amount_from(intent.contents)?;
    let link = DispensingKey::new(*member, &call.id, &index.paths().pack(pack));
    let units = wanted.map_or_else(|| intent.left(), NonZeroU16::get).into();
    handout.link(
        &link,
        &Goods {
            product: &batch.product,
            lot: Some(batch.lot.clone()),
            contents: intent.contents,
            units,
            counted_box: Some(pack),
        },
    )?;
    let added = node.db().write(*member, |tx| {
        let Some(mut intent) = Identification::PENDING.get(tx, key)? else { return Ok(None) };
        let late = intent.add(call.id, wanted, node.clock().now())?;
        Identification::PENDING.insert(tx, key, &intent)?;
        Ok::<_, Problem>(Some(late))
    })?;
    let Some((amount, time_ms)) = added else { return Ok(None) };
    let given = Given {
        member: *member,
        product: &batch.product,
        pack: Some(pack),
        lot: &batch.lot,
        time: UnixMillis(handout.late.map_or(time_ms, |late| late.time_ms)),
        amount: (amount, intent.contents.unit),
        is_one_unit: amount == 1,
    };
    let record = records.record_dispensing(handout.context(), &link, |patient| given.to_fhir(&index, patient))?;
    Ok(Some(DispensingRecord {
        id: to_hex(&call.id.0),
        event: String::new(),
        ledger: Some("pending".into()),
        time_ms,
        amount,
        returned: 0,
        quantity: intent.contents.quantity(amount),
        returned_quantity: intent.contents.quantity(0),
        warnings: vec![Warning::SerialNotChecked],
        staff: Some(call.caller.subject.clone()),
        record: record.map(|record| record.to_string()),
        record_type: record.map_or(Ok(None), |record| records.record_type(record))?.map(|kind| kind.name().to_owned()),
        counted: None,
        late: handout.late.cloned(),
        prescription_check: None,
    }))
}

/// Returns true if the job of a box will send the dispensing of this request.
pub(super) fn is_waiting(rows: &impl Readable, member: MemberId, request: &Digest) -> Result<bool, NodeError> {
    let intents = Identification::PENDING.under(rows, &member).values().collect::<Result<Vec<_>, _>>()?;
    Ok(intents.iter().flat_map(|intent| &intent.late).any(|(id, ..)| *id == request.0))
}

impl Intent {
    fn batch(&self, index: &LedgerIndex<'_>) -> Result<Batch, Problem> {
        Batch::find(index, &names::product(&self.product)?, &names::lot(&self.lot)?)
    }

    /// Returns the units that are still in the box.
    fn left(&self) -> u16 {
        self.contents.per_pack.map_or(1, NonZeroU16::get) - self.late.iter().map(|late| late.1).sum::<u16>()
    }

    /// Adds a dispensing unless it is a retry, and returns its units and time.
    fn add(&mut self, id: Digest, wanted: Option<NonZeroU16>, now: UnixMillis) -> Result<(u16, u64), Problem> {
        if let Some((_, amount, time_ms)) = self.late.iter().find(|(earlier, ..)| *earlier == id.0) {
            return Ok((*amount, *time_ms));
        }
        let left = self.left();
        let amount = wanted.map_or(left, NonZeroU16::get);
        if left == 0 || amount > left {
            return Err(Problem::new(if left == 0 {
                Rule::State(State::Dispensed, RefusedObjectKind::Pack)
            } else {
                Rule::QuantityOver
            }));
        }
        self.late.push((id.0, amount, now.0));
        Ok((amount, now.0))
    }
}

impl Job for Identification<'_> {
    type Key = (MemberId, PackId);
    type Intent = Json<Intent>;
    /// The intent, and the ledger's refusal if there was one.
    type Output = (Intent, Option<Problem>);

    const PENDING: Table<(MemberId, PackId), Json<Intent>> = Table::new("counted-box-job");

    fn scope((member, _): &Self::Key) -> Scope {
        (*member).into()
    }

    async fn advance(&self, (member, pack): &Self::Key, intent: &Intent) -> Result<Option<Self::Output>, Problem> {
        let caller =
            Caller { subject: intent.subject.clone(), member: *member, staff: intent.staff.clone(), purpose: None };
        let call = MemberRequest { caller: &caller, role: None, id: Digest(intent.request) };
        // An earlier run may have dispensed the pack, which a second plan would take for a suspect one.
        let is_begun =
            intent.late.first().map(|late| MemberRequest { id: Digest(late.0), ..call }.sent_before(self.0.node));
        let mut result = if is_begun.transpose()?.flatten().is_some() {
            Ok(())
        } else {
            adapters::record(self.0, call, &intent.delivery).await
        };
        for (id, amount, _) in &intent.late {
            if result.is_ok() {
                result = self.send_late(MemberRequest { id: Digest(*id), ..call }, pack, *amount).await;
            }
        }
        match result {
            Err(problem) if problem.is_server_error() => Err(problem),
            result => Ok(Some((intent.clone(), result.err()))),
        }
    }

    fn finish(
        &self,
        tx: &Transaction<'_>,
        (member, pack): &Self::Key,
        (intent, refusal): Self::Output,
    ) -> Result<(), Problem> {
        let Some(refusal) = refusal else { return Ok(()) };
        let node = self.0.node;
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let path = index.paths().pack(pack);
        let is_recorded = matches!(index.leaf(&path)?, Some(Leaf::Pack(leaf)) if index.pack_whereabouts(&path, &leaf)?.member == *member);
        if is_recorded {
            for (id, amount, _) in &intent.late {
                handed_over::queue(
                    tx,
                    &(*member, pack.clone(), Digest(*id)),
                    (SiteId(node.config().member.site), *amount),
                )?;
            }
        } else {
            let booking = Booking { member: *member, staff: &intent.subject, request: Digest::ZERO };
            writer::append_once(tx, node, booking, EntryKind::Receipt, |journal| put_back(journal, pack, &intent))?;
        }
        if intent.late.is_empty() {
            return Ok(());
        }
        let item = json!({ "product": product_text(&pack.product), "serial": pack.serial.as_str(), "lot": intent.lot });
        let details = json!({ "item": item, "refusal": refusal.code(), "subject": intent.subject });
        Ok(Alert::new("stock", Code::NodeStockSerialRefused.as_str(), node.clock().now(), details)?
            .for_member(*member)
            .save(tx)?)
    }
}

impl Identification<'_> {
    async fn send_late(&self, call: MemberRequest<'_>, pack: &PackId, amount: u16) -> Result<(), Problem> {
        if call.sent_before(self.0.node)?.is_some() {
            return Ok(());
        }
        let site = SiteId(self.0.node.config().member.site);
        let act = handed_over::dispensing(&LedgerIndex::new(&self.0.node.view()), pack, (site, amount))?;
        call.send(self.0, EventBody::new(call.id, act), Some(Capacity::Holder)).await.map(drop)
    }
}

/// Counts a refused box again, and books what patients got from it.
fn put_back(journal: &mut JournalWriter<'_>, pack: &PackId, intent: &Intent) -> Result<(), Problem> {
    let (batch, site) = (intent.batch(&journal.index)?, SiteId(intent.site));
    journal.append(EntryKind::Receipt, &batch, site, signed(intent.contents.size()), serial_details(pack))?;
    BOX_ENTRIES.remove(journal.tx, &(journal.booking.member, pack.clone()))?;
    for (id, amount, _) in &intent.late {
        let details = EntryDetails { serial: serial_details(pack).serial, ..journal::details(&Digest(*id)) };
        journal.append(EntryKind::Dispense, &batch, site, -i64::from(*amount), details)?;
    }
    Ok(())
}

fn serial_details(pack: &PackId) -> EntryDetails {
    EntryDetails { serial: Some(pack.serial.as_str().to_owned()), ..EntryDetails::default() }
}

/// The time that the counter waits for the ledger.
const COMMIT_TIMEOUT: Duration = Duration::from_secs(3);

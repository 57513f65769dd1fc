//! Finds the packs of a receipt's scanned line, and takes them back if that line is reversed.

use crate::{
    domain::stock::{counted::service::writer::JournalWriter, notes::MovementNote},
    workflows::goods_in::service::receipts::BY_PACK,
};
use medproof_basics::{
    alert::Alert,
    caller::{Caller, StaffRole},
    code::Code,
    db::{Json, Scope, Table},
    identifiers::product_text,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference},
    node::Node,
};
use medproof_platform::{
    api::problem::Problem,
    countersigner,
    job::Job,
    submit::{
        Submitter,
        actor::{RequestActor, ensure_request_id},
        call::MemberRequest,
    },
};
use medproof_rules::{
    ItemId,
    body::{Act, Capacity, EventBody, TakeBack},
};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The job that takes the packs of a reversed line off the ledger.
pub struct LineReversal<'a>(pub Submitter<'a>);

/// The packs, with the authority under which they are taken back.
#[derive(Deserialize, Serialize)]
pub struct Intent {
    serials: Vec<String>,
    reason: String,
    subject: String,
    staff: Vec<StaffRole>,
}

/// Lists the packs of a batch that came with the receipt `number`, unless they have been taken back.
pub(super) fn packs(
    journal: &JournalWriter<'_>,
    number: u64,
    (product, lot): &(ProductCode, Lot),
) -> Result<Vec<PackId>, Problem> {
    let mut packs = Vec::new();
    for pack in of_batch(&journal.index, product, lot)? {
        let receipt = BY_PACK.get(journal.tx, &(journal.booking.member, pack.clone()))?;
        packs.extend((receipt == Some(number)).then_some(pack));
    }
    Ok(packs)
}

/// Lists the packs of a batch that have not been taken back.
pub(crate) fn of_batch(index: &LedgerIndex<'_>, product: &ProductCode, lot: &Lot) -> Result<Vec<PackId>, Problem> {
    let mut packs = Vec::new();
    index.each_pack(product, std::slice::from_ref(lot), |path, leaf| {
        if let Some(ItemId::Pack(pack)) = index.item(path)?.map(|row| row.name)
            && !leaf.is_taken_back()
        {
            packs.push(pack);
        }
        Ok(())
    })?;
    Ok(packs)
}

/// Stores the job, if the rules allow it now.
pub(super) fn reverse(
    node: &Node,
    journal: &JournalWriter<'_>,
    caller: &Caller,
    packs: &[PackId],
    reason: String,
) -> Result<(), Problem> {
    let Some(PackId { product, .. }) = packs.first() else { return Ok(()) };
    let call = ensure_request_id(MemberRequest { caller, role: None, id: Digest::ZERO })?;
    let serials = packs.iter().map(|pack| pack.serial.as_str().to_owned()).collect();
    let intent = Intent { serials, reason, subject: caller.subject.clone(), staff: caller.staff.clone() };
    call.check(node, intent.act(&journal.index, product)?).map_err(|problem| problem.advise("advice.receipt-moved"))?;
    RequestActor::insert(journal.tx, &call, false)?;
    Ok(LineReversal::PENDING.insert(journal.tx, &(caller.member, product.clone(), call.id), &intent)?)
}

impl Intent {
    fn act(&self, index: &LedgerIndex<'_>, product: &ProductCode) -> Result<Act, Problem> {
        let serials = self.serials.iter().filter_map(|serial| Serial::new(serial).ok());
        let packs: Vec<_> =
            serials.map(|serial| ItemReference::Pack(PackId { product: product.clone(), serial })).collect();
        Ok(Act::TakeBack(TakeBack { items: items::resolve(index, Capacity::Holder, &packs)?.items }))
    }
}

impl Job for LineReversal<'_> {
    type Key = (MemberId, ProductCode, Digest);
    type Intent = Json<Intent>;
    type Output = ();

    const PENDING: Table<Self::Key, Json<Intent>> = Table::new("line-reversal-job");

    fn scope((member, ..): &Self::Key) -> Scope {
        (*member).into()
    }

    async fn advance(&self, (member, product, id): &Self::Key, intent: &Intent) -> Result<Option<()>, Problem> {
        let node = self.0.node;
        let caller =
            Caller { subject: intent.subject.clone(), member: *member, staff: intent.staff.clone(), purpose: None };
        let call = MemberRequest { caller: &caller, role: None, id: *id };
        if call.sent_before(node)?.is_some() {
            return Ok(Some(()));
        }
        let body = EventBody::new(*id, intent.act(&LedgerIndex::new(&node.view()), product)?);
        let second = countersigner::find(&node.view(), *member, id)?;
        let sending = async {
            MovementNote::Document(vec![intent.reason.clone()]).save(node.db(), &call).await?;
            call.send(self.0, body, Some(Capacity::Holder)).await
        };
        let Err(problem) = countersigner::scope(second, sending).await else { return Ok(Some(())) };
        if problem.is_server_error() {
            return Err(problem);
        }
        let details =
            json!({ "item": { "product": product_text(product) }, "refusal": problem.code(), "reason": intent.reason });
        let alert = Alert::new("stock", Code::NodeStockNotReversed.as_str(), node.clock().now(), details)?;
        node.db().write(*member, |tx| alert.for_member(*member).save(tx))?;
        Ok(Some(()))
    }
}

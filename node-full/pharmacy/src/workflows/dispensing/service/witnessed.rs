//! The steps after a dispensing that a controlled medicine's register shows: its reversal, and a discarded rest.

use super::scanned_pack;
use crate::{
    domain::{
        controlled::{self, DiscardedRest},
        medicines::{
            service::{mass, own},
            types::quantity::{BaseUnit, Quantity},
        },
        pack_history::HistoryReader,
        stock::counted::service::{batch::Amount, dispensing::Dispensing},
        trade::service::orders::checked_text,
    },
    workflows::dispensing::types::{DiscardRequest, DispensingRecord, PatientReturn, UndoDispensingRequest},
};
use medproof_basics::{code::Code, keyring::from_hex};
use medproof_core::{
    coverage::narrow,
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, problem::Problem},
    countersigner,
    submit::{Submitter, actor::ensure_request_id, call::MemberRequest},
};
use medproof_records::PatientRecordStore;
use medproof_rules::body::SiteId;

/// Like [`super::undo`], and keeps the reason for the stock card. An undo that needs a second person needs a reason too.
pub async fn undo(
    submitter: Submitter<'_>,
    records: &PatientRecordStore,
    (call, site): (MemberRequest<'_>, SiteId),
    request: &UndoDispensingRequest,
    reason: Option<&str>,
) -> Result<DispensingRecord, Problem> {
    let (node, member) = (submitter.node, call.caller.member);
    let id = parse_id(&request.dispensing)?;
    controlled::require_intact(node, member, id)?;
    let reason = reason.map(|text| checked_text("reason", text)).transpose()?;
    if request.amount.is_none()
        && let Some((product, _, quantity)) = outstanding(node, member, &id, &request.code)?
    {
        if reason.is_none() && controlled::needs_undo_reason(&LedgerIndex::new(&node.view()), member, &product)? {
            return Err(invalid::parameter("reason").because("invalid.undo-reason"));
        }
        // Store the reason first, so that a crash leaves no undo without it.
        if quantity.value > 0 {
            node.db().write(member, |tx| controlled::UNDO_REASONS.set(tx, &(member, id), reason.as_ref()))?;
        }
    }
    super::reverse(submitter, records, (call, site), request, reason.is_some()).await
}

/// Records that a part of a dispensed unit was not used, and was destroyed. No stock moves. A second entry replaces the first.
pub fn discard(node: &Node, call: MemberRequest<'_>, request: &DiscardRequest) -> Result<DiscardedRest, Problem> {
    let member = call.caller.member;
    let id = parse_id(&request.dispensing)?;
    let key = (member, id, ensure_request_id(call)?.id);
    if let Some(earlier) = controlled::DISCARDED.get(&node.view(), &key)? {
        return Ok(earlier);
    }
    let amount = checked_text("amount", &request.amount.chars().map(narrow).collect::<String>())?;
    let (product, lot, quantity) =
        outstanding(node, member, &id, &request.code)?.ok_or_else(|| Problem::new(Code::NodeUndoUnknown))?;
    if quantity.value == 0 {
        return Err(invalid::parameter("dispensing").because("invalid.discarded-none"));
    }
    let strength = own::info(&LedgerIndex::new(&node.view()), member, &product)?.unwrap_or_default().strength;
    let unreadable = || invalid::value("amount", &amount, "invalid.discarded-amount");
    if compare(&amount, &strength, &quantity).ok_or_else(unreadable)? == Rest::Exceeds {
        return Err(invalid::value("amount", &amount, "invalid.discarded-over").with("expected", strength));
    }
    controlled::require_countersigner_for(&LedgerIndex::new(&node.view()), member, [(&product, Some(&lot), None)])?;
    let staff = call.caller.subject.clone();
    let rest = DiscardedRest {
        amount,
        is_replaced: false,
        time_ms: node.clock().now().0,
        staff,
        countersigner: countersigner::current(),
    };
    node.db().write(member, |tx| controlled::DISCARDED.insert(tx, &key, &rest))?;
    Ok(rest)
}

/// The size of a discarded rest, compared with the contents of some units.
#[derive(PartialEq, Eq)]
enum Rest {
    Fits,
    Exceeds,
    Unknown,
}

/// Compares a mass, a volume or a count with what was dispensed. Returns `None` if it is none of these.
fn compare(amount: &str, strength: &str, dispensed: &Quantity) -> Option<Rest> {
    let [amount, strength] = [amount, strength].map(|text| text.to_lowercase().replace("毫升", "ml"));
    let units = dispensed.value.unsigned_abs();
    let (number, unit) = amount.split_at(amount.find(char::is_alphabetic)?);
    // Counts and volumes are read like grams.
    let read = |unit: &str| mass::parse(&[number.trim(), unit].concat());
    if dispensed.contents.unit.is_named(unit) {
        return Some(if read("g")?.div_ceil(mass::parse("1g")?) > units { Rest::Exceeds } else { Rest::Fits });
    }
    let (rest, strength) = match unit {
        "ml" => (read("g")?, strength.replace(['g', '克'], "?").replace("ml", "g")),
        "iu" | "u" | "units" | "单位" | "国际单位" => return read("g").map(|_| Rest::Unknown),
        _ => (read(unit)?, strength),
    };
    // A concentration does not tell one unit's contents.
    let is_known = !strength.contains('/') && !matches!(dispensed.contents.unit, BaseUnit::Pack | BaseUnit::Bottle);
    let contents = mass::find_all(&strength).into_iter().filter(|_| is_known);
    let results = contents.map(|each| if rest > each.saturating_mul(units) { Rest::Exceeds } else { Rest::Fits });
    Some(results.reduce(|one, other| if one == other { one } else { Rest::Unknown }).unwrap_or(Rest::Unknown))
}

/// Refuses to take back the units that a discarded rest came from.
pub(super) fn check_return(node: &Node, member: MemberId, id: Digest, request: &PatientReturn) -> Result<(), Problem> {
    let Err(refusal) = controlled::require_intact(node, member, id) else { return Ok(()) };
    let Some((part, (product, _, all))) = request.quantity.zip(outstanding(node, member, &id, &request.code)?) else {
        return Err(refusal);
    };
    let kept = all.contents.quantity(all.value - Amount::requested(part, all.contents)?.units(all.contents)?);
    let strength = own::info(&LedgerIndex::new(&node.view()), member, &product)?.unwrap_or_default().strength;
    let amount = controlled::discarded(&node.view(), member, id)?.pop().map(|rest| rest.amount).unwrap_or_default();
    match compare(&amount, &strength, &kept).filter(|_| kept.value > 0) {
        Some(Rest::Fits) => Ok(()),
        Some(Rest::Unknown) => Err(invalid::value("dispensing", &amount, "invalid.return-discarded")),
        Some(Rest::Exceeds) | None => Err(refusal),
    }
}

/// Refuses to reverse the dispensing of a controlled medicine without the second person. `is_whole` shows them its quantity.
pub(super) fn require_countersigner(
    node: &Node,
    member: MemberId,
    (id, code): (&Digest, &str),
    is_whole: bool,
) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    if controlled::lacks_countersigner(&index, member)?
        && let Some((product, lot, quantity)) = outstanding(node, member, id, code)?
    {
        return controlled::require_countersigner_for(
            &index,
            member,
            [(&product, Some(&lot), is_whole.then_some(quantity))],
        );
    }
    Ok(())
}

/// Returns the batch of one of the member's dispensings, and the quantity that has not come back.
fn outstanding(
    node: &Node,
    member: MemberId,
    id: &Digest,
    code: &str,
) -> Result<Option<(ProductCode, Lot, Quantity)>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    if let Some(found) = Dispensing::find(&view, member, id)? {
        let (_, batch) = found.entry_and_batch(node)?;
        let contents = own::batch_contents(&view, &index, &batch.key(member))?;
        let quantity = contents.quantity(u64::from(found.amount - found.returned) * found.factor(contents));
        return Ok(Some((batch.product, batch.lot, quantity)));
    }
    let Ok(pack) = scanned_pack(&index, code) else { return Ok(None) };
    let Some(leaf) = index.lot_of(&pack)? else { return Ok(None) };
    let history = HistoryReader::new(&index).read(&pack)?;
    let Some(found) = history.find(id).filter(|it| it.head.member == member) else { return Ok(None) };
    let quantity = own::pack_contents_of(&index, member, &pack.product, found.full)?.quantity(found.outstanding());
    Ok(Some((pack.product, leaf.lot, quantity)))
}

pub(super) fn parse_id(text: &str) -> Result<Digest, Problem> {
    from_hex(text).map(Digest).ok_or_else(|| invalid::parameter("dispensing"))
}

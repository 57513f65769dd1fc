//! The medicines that a member treats as controlled, and the rule that they need a second person.

use super::{
    medicines::{
        service::{corrections::canonical, links},
        types::quantity::Quantity,
    },
    settings,
};
use medproof_basics::{
    alert::Alert,
    caller::Caller,
    code::Code,
    db::{Json, Readable, Table},
    error::NodeError,
    identifiers::product_text,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    countersigner,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// A request to mark a medicine as controlled, or to remove the mark.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ControlledChange {
    /// Any code of the medicine.
    pub product: String,
    /// Whether it is controlled.
    pub is_controlled: bool,
}

/// A member's controlled medicines.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ControlledMedicines {
    /// Their product codes. A mark also covers linked codes.
    pub products: Vec<String>,
    /// The same with the linked codes.
    #[serde(default)]
    pub codes: Vec<String>,
}

/// The part of a dispensed unit that was not used, and was destroyed.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct DiscardedRest {
    /// The amount with its unit, such as `5 mg`.
    pub amount: String,
    /// True if a later entry states the amount instead.
    pub is_replaced: bool,
    /// The time of the entry, in Unix ms.
    pub time_ms: u64,
    /// The person who entered it.
    pub staff: String,
    /// The second person who confirmed it.
    pub countersigner: Option<String>,
}

/// Lists the controlled medicines.
pub fn list(node: &Node, member: MemberId) -> Result<ControlledMedicines, NodeError> {
    let view = node.view();
    let mut list = ControlledMedicines { products: Vec::new(), codes: Vec::new() };
    for key in CONTROLLED.under(&view, &member).keys() {
        let (_, product) = key?;
        list.codes.extend(links::products(&LedgerIndex::new(&view), member, &product)?.iter().map(product_text));
        list.products.push(product_text(&product));
    }
    Ok(list)
}

/// Sets or removes the mark. Removing it needs the second person.
pub fn set(node: &Node, member: MemberId, change: &ControlledChange) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = canonical(&index, change.product.trim())?;
    require_countersigner(&index, member, (!change.is_controlled).then_some(&product))?;
    let codes = links::products(&index, member, &product)?;
    node.db().write(member, |tx| {
        if change.is_controlled {
            return Ok(CONTROLLED.insert(tx, &(member, product), &())?);
        }
        Ok(codes.into_iter().try_for_each(|code| CONTROLLED.remove(tx, &(member, code)))?)
    })
}

/// Refuses to change a controlled medicine's details without the second person. Its pack size decides the units in stock.
pub fn admit_change(node: &Node, member: MemberId, product: &str) -> Result<(), Problem> {
    require_countersigner(&LedgerIndex::new(&node.view()), member, [&names::product(product)?])
}

/// Lists the entries about a dispensing's discarded rest, oldest first. Each replaces those before it.
pub(crate) fn discarded(
    rows: &impl Readable,
    member: MemberId,
    dispensing: Digest,
) -> Result<Vec<DiscardedRest>, NodeError> {
    let mut entries = DISCARDED.under(rows, &(member, dispensing)).values().collect::<Result<Vec<_>, _>>()?;
    entries.sort_by_key(|rest| rest.time_ms);
    entries.iter_mut().rev().skip(1).for_each(|rest| rest.is_replaced = true);
    Ok(entries)
}

/// Returns true if undoing a dispensing of the product needs a reason.
pub(crate) fn needs_undo_reason(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
) -> Result<bool, Problem> {
    Ok(settings::read(index.view(), member)?.requires_countersigner && is_controlled(index, member, product)?)
}

/// Refuses to reverse a dispensing of which a part was discarded.
pub(crate) fn require_intact(node: &Node, member: MemberId, id: Digest) -> Result<(), Problem> {
    let is_zero = |amount: &str| amount.contains('0') && !amount.contains(|c| matches!(c, '1'..='9'));
    if let Some(rest) = discarded(&node.view(), member, id)?.pop().filter(|it| !is_zero(&it.amount)) {
        return Err(invalid::value("dispensing", &rest.amount, "invalid.undo-discarded"));
    }
    Ok(())
}

/// Refuses to switch the second person off without one. If no colleague could confirm, raises an alert instead.
pub fn admit_switch_off(node: &Node, caller: &Caller, has_colleague: bool) -> Result<(), Problem> {
    if !lacks_countersigner(&LedgerIndex::new(&node.view()), caller.member)? {
        return Ok(());
    }
    if has_colleague {
        return Err(Problem::new(Code::RequestCountersignerNeeded).because("invalid.countersigner-setting"));
    }
    let details = json!({ "subject": caller.subject });
    let alert = Alert::new("stock", Code::NodeStockUnwitnessed.as_str(), node.clock().now(), details)?;
    Ok(node.db().write(caller.member, |tx| alert.for_member(caller.member).save(tx))?)
}

/// Returns true if the member asks for a second person, and the running request has none.
pub(crate) fn lacks_countersigner(index: &LedgerIndex<'_>, member: MemberId) -> Result<bool, NodeError> {
    Ok(countersigner::current().is_none() && settings::read(index.view(), member)?.requires_countersigner)
}

/// Refuses a change to a controlled medicine without the second person that the member asks for.
pub(crate) fn require_countersigner<'a>(
    index: &LedgerIndex<'_>,
    member: MemberId,
    products: impl IntoIterator<Item = &'a ProductCode>,
) -> Result<(), Problem> {
    require_countersigner_for(index, member, products.into_iter().map(|product| (product, None, None)))
}

/// Like [`require_countersigner`]. The refusal lists the batches and quantities, so that the second person can check them.
pub(crate) fn require_countersigner_for<'a>(
    index: &LedgerIndex<'_>,
    member: MemberId,
    goods: impl IntoIterator<Item = (&'a ProductCode, Option<&'a Lot>, Option<Quantity>)>,
) -> Result<(), Problem> {
    if !lacks_countersigner(index, member)? {
        return Ok(());
    }
    let mut listed = Vec::new();
    for (product, lot, quantity) in goods {
        let line = json!({ "product": product_text(product), "lot": lot.map(Lot::as_str), "quantity": quantity });
        listed.extend(is_controlled(index, member, product)?.then_some(line));
    }
    let Some(first) = listed.first().and_then(|line| line.get("product")).cloned() else { return Ok(()) };
    Err(Problem::new(Code::RequestCountersignerNeeded).extra("product", first).extra("goods", listed))
}

pub(crate) fn is_controlled(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
) -> Result<bool, NodeError> {
    for code in links::products(index, member, product)? {
        if CONTROLLED.contains(index.view(), &(member, code))? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The reason for which each dispensing was undone.
pub(crate) const UNDO_REASONS: Table<(MemberId, Digest), String> = Table::new("undo-reason");
/// The discarded rests, by dispensing and request.
pub(crate) const DISCARDED: Table<(MemberId, Digest, Digest), Json<DiscardedRest>> = Table::new("discarded-rest");
const CONTROLLED: Table<(MemberId, ProductCode), ()> = Table::new("controlled-medicine");

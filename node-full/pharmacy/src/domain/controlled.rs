//! The medicines that a member treats as controlled, and the rule that they need a second person.

use super::{
    medicines::service::{corrections::canonical, links},
    settings,
};
use medproof_basics::{code::Code, db::Table, error::NodeError, identifiers::product_text};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, countersigner};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
}

/// Lists the controlled medicines.
pub fn list(node: &Node, member: MemberId) -> Result<ControlledMedicines, NodeError> {
    let products = CONTROLLED
        .under(&node.view(), &member)
        .keys()
        .map(|key| Ok(product_text(&key?.1)))
        .collect::<Result<_, NodeError>>()?;
    Ok(ControlledMedicines { products })
}

/// Sets or removes the mark.
pub fn set(node: &Node, member: MemberId, change: &ControlledChange) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = canonical(&index, change.product.trim())?;
    let codes = links::products(&index, member, &product)?;
    node.db().write(member, |tx| {
        if change.is_controlled {
            return Ok(CONTROLLED.insert(tx, &(member, product), &())?);
        }
        Ok(codes.into_iter().try_for_each(|code| CONTROLLED.remove(tx, &(member, code)))?)
    })
}

/// Returns true if the member asks for a second person, and the running request has none.
pub(crate) fn lacks_countersigner(index: &LedgerIndex<'_>, member: MemberId) -> Result<bool, NodeError> {
    Ok(countersigner::current().is_none() && settings::read(index.view(), member)?.requires_countersigner)
}

/// Refuses to take a controlled medicine out of stock without the second person that the member asks for.
pub(crate) fn require_countersigner<'a>(
    index: &LedgerIndex<'_>,
    member: MemberId,
    products: impl IntoIterator<Item = &'a ProductCode>,
) -> Result<(), Problem> {
    if !lacks_countersigner(index, member)? {
        return Ok(());
    }
    for product in products {
        for code in links::products(index, member, product)? {
            if CONTROLLED.contains(index.view(), &(member, code))? {
                return Err(Problem::new(Code::RequestCountersignerNeeded).extra("product", product_text(product)));
            }
        }
    }
    Ok(())
}

const CONTROLLED: Table<(MemberId, ProductCode), ()> = Table::new("controlled-medicine");

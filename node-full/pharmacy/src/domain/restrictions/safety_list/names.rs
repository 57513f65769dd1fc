//! Puts the names of listed products into the safety list.

use super::{leaves, upkeep};
use crate::domain::restrictions::letters::{orders, store, types::RecallLetter};
use medproof_basics::{db::Table, error, identifiers::product_text};
use medproof_core::{
    identity::{MemberId, ProductCode},
    info::ProductInfo,
    leaf::{SafetyEntry, SafetyKey, SafetyStatus},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, submit::Submitter};
use medproof_rules::{
    body::{Act, ListName},
    safety::name_leaf,
};

/// Sends a product's names on the ledger or, if it has none there, those in a letter of one of the node's members.
pub(super) async fn publish(
    submitter: Submitter<'_>,
    product: &ProductCode,
    entries: &[SafetyEntry],
) -> Result<(), Problem> {
    let node = submitter.node;
    let keys: Vec<_> = entries.iter().filter(|it| it.status == SafetyStatus::Active).map(|it| it.key.clone()).collect();
    let Some(key) = keys.first().cloned() else { return Ok(()) };
    let registered = LedgerIndex::new(&node.view()).product_info(product)?.filter(|it| *it != ProductInfo::default());
    if let Some(info) = registered {
        if is_new(&LedgerIndex::new(&node.view()), product, &info)? {
            upkeep::send(submitter, Act::ListName(ListName { key, info })).await?;
        }
        return Ok(());
    }
    for member in node.author().members() {
        let Some((letter, fields)) = in_letter(node, member, product, &keys)? else { continue };
        orders::send(submitter, member, &letter, Act::ListName(fields)).await?;
        if letter.is_by_regulator {
            node.db().write(member, |tx| NAMED.insert(tx, &(member, product.clone()), &()))?;
        }
    }
    Ok(())
}

fn in_letter(
    node: &Node,
    member: MemberId,
    product: &ProductCode,
    keys: &[SafetyKey],
) -> error::Result<Option<(RecallLetter, ListName)>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let is_unnamed = leaves::names(&index, product)?.is_none();
    for entry in store::lines_with(&view, member, product_text(product))? {
        let Some(info) = entry.line.stated_names() else { continue };
        let letter = store::require(&view, member, &entry.letter)?;
        let may_replace = letter.is_by_regulator && !NAMED.contains(&view, &(member, product.clone()))?;
        if !(is_unnamed || may_replace) || !is_new(&index, product, &info)? {
            continue;
        }
        for key in keys {
            if letter.is_by_regulator || leaves::supporters(&index, key)?.contains(member) {
                return Ok(Some((letter, ListName { key: key.clone(), info })));
            }
        }
    }
    Ok(None)
}

fn is_new(index: &LedgerIndex<'_>, product: &ProductCode, info: &ProductInfo) -> error::Result<bool> {
    Ok(index.leaf(&index.paths().safety_name(product))? != Some(name_leaf(product, info)))
}

/// The products that a regulator has named. It replaces other names only once, or two regulators would never stop.
const NAMED: Table<(MemberId, ProductCode), ()> = Table::new("safety-named");

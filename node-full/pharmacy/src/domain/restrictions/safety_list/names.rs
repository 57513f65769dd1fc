//! Puts the names of listed products into the safety list.

use super::{leaves, upkeep};
use crate::domain::{
    medicines::service::{corrections, own},
    restrictions::letters::{orders, store, types::RecallLetter},
};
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
use tokio::task::block_in_place;

/// Sends a product's names on the ledger or, if it has none there, those in a letter of one of the node's members.
/// A regulator's letter also outranks the name that a hospital has typed.
pub(super) async fn publish(
    submitter: Submitter<'_>,
    product: &ProductCode,
    entries: &[SafetyEntry],
) -> Result<(), Problem> {
    let node = submitter.node;
    let keys: Vec<_> = entries.iter().filter(|it| it.status == SafetyStatus::Active).map(|it| it.key.clone()).collect();
    let Some(key) = keys.first().cloned() else { return Ok(()) };
    let registered = LedgerIndex::new(&node.view()).product_info(product)?.filter(|it| *it != ProductInfo::default());
    let is_typed = own::product_recorder(&LedgerIndex::new(&node.view()), product)?.is_some();
    for member in node.author().members().into_iter().filter(|_| is_typed || registered.is_none()) {
        let Some((letter, fields)) = in_letter(node, member, product, &keys)? else { continue };
        orders::send(submitter, member, &letter, Act::ListName(fields)).await?;
        if letter.is_by_regulator {
            node.db().write(member, |tx| NAMED.insert(tx, &(member, product.clone(), letter.id.clone()), &()))?;
        }
    }
    let Some(info) = registered else { return Ok(()) };
    let may_be_regulators = is_typed && keys.iter().any(|key| !key.is_report());
    if is_new(&LedgerIndex::new(&node.view()), product, &info)?
        && !(may_be_regulators && block_in_place(|| is_from_letter(node, product))?)
    {
        upkeep::send(submitter, Act::ListName(ListName { key, info })).await?;
    }
    Ok(())
}

/// Returns true if the list has names that the product has never had on the ledger.
fn is_from_letter(node: &Node, product: &ProductCode) -> Result<bool, Problem> {
    let Some(listed) = leaves::names(&LedgerIndex::new(&node.view()), product)? else { return Ok(false) };
    let mut details = corrections::history(node, &product_text(product))?.changes.into_iter().filter_map(|it| it.info);
    Ok(!details.any(|info| name_leaf(product, &info.into()) == name_leaf(product, &listed)))
}

fn in_letter(
    node: &Node,
    member: MemberId,
    product: &ProductCode,
    keys: &[SafetyKey],
) -> error::Result<Option<(RecallLetter, ListName)>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let listed = leaves::names(&index, product)?;
    let typed = index.product_info(product)?.filter(|info| *info != ProductInfo::default());
    let is_unnamed = listed.is_none() && typed.is_none();
    let shown = typed.map(|typed| listed.unwrap_or(typed));
    for entry in store::lines_with(&view, member, product_text(product))? {
        let Some(info) = entry.line.stated_names() else { continue };
        let letter = store::require(&view, member, &entry.letter)?;
        let may_replace = letter.is_by_regulator
            && shown.as_ref().is_none_or(|shown| leaves::is_other_medicine(&info, shown))
            && !NAMED.contains(&view, &(member, product.clone(), letter.id.clone()))?;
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

/// The products that a regulator's letter has named. It replaces other names only once, or two regulators would never stop.
const NAMED: Table<(MemberId, ProductCode, String), ()> = Table::new("safety-letter-named");

//! The codes that look like a recalled medicine, and about which the member has not decided.
//!
//! Finding them searches all medicines, which is too slow for each dispensing. So they are stored when a recall appears.

use super::{
    letters::{store as letters, types::RecallLetter},
    restricted::{self, RestrictedLots},
};
use crate::domain::medicines::service::{links, own};
use medproof_basics::{db::Table, error::Result};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::projection::Projected;
use medproof_rules::body::number;
use std::collections::{BTreeSet, HashSet};

/// A restricted batch, or without a number a whole medicine.
pub(crate) type RestrictedBatch = (ProductCode, Option<Lot>);

/// The recalls that have been compared with all medicines.
#[derive(Default)]
pub(super) struct LookalikeSearch {
    compared: HashSet<(MemberId, RestrictedBatch)>,
    /// The size of the log at the last run.
    position: u64,
}

impl LookalikeSearch {
    /// Compares new recalls with all medicines, or all recalls if a hospital has recorded a new medicine.
    pub(super) fn refresh(&mut self, node: &Node) -> Result {
        let rows = Projected::read(node, &[&RestrictedLots])?;
        if !rows.index().of_kinds_since(&[number::PRODUCT_RECORD], LeafIndex(self.position), 1)?.is_empty() {
            self.compared.clear();
        }
        self.position = rows.position();
        for member in node.author().members() {
            for key in restricted_batches(&rows, member)?.into_iter().map(|batch| (member, batch)) {
                if !self.compared.contains(&key) {
                    store(node, member, &key.1)?;
                    self.compared.insert(key);
                }
            }
        }
        Ok(())
    }
}

/// Stores the code that looks like the medicine of a restricted batch, if there is one.
pub(super) fn store(node: &Node, member: MemberId, (product, lot): &RestrictedBatch) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let Some(info) = own::info(&index, member, product)? else { return Ok(()) };
    let Some(other) = links::lookalike(&index, member, (product, &info), lot.as_ref())? else { return Ok(()) };
    let key = (member, other, product.clone());
    if LOOKALIKES.contains(&view, &key)? {
        return Ok(());
    }
    node.db().write(member, |tx| LOOKALIKES.insert(tx, &key, &()))
}

/// Lists the medicines that have had a restriction and that `product` may be another code of.
pub(super) fn undecided(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<Vec<ProductCode>> {
    let mut found = Vec::new();
    for key in LOOKALIKES.under(index.view(), &(member, product.clone())).keys() {
        let (_, _, other) = key?;
        found.extend((!links::is_decided(index, member, product, &other)?).then_some(other));
    }
    Ok(found)
}

/// Lists the member's undecided pairs: a code, and the restricted medicine that it looks like.
pub(crate) fn questions(index: &LedgerIndex<'_>, member: MemberId) -> Result<Vec<(ProductCode, ProductCode)>> {
    let mut pairs = Vec::new();
    for key in LOOKALIKES.under(index.view(), &member).keys() {
        let (_, product, other) = key?;
        pairs.extend((!links::is_decided(index, member, &product, &other)?).then_some((product, other)));
    }
    Ok(pairs)
}

/// Lists the restricted lots on the ledger and the member's letters. `rows` must include [`RestrictedLots`].
pub(crate) fn restricted_batches(rows: &Projected, member: MemberId) -> Result<BTreeSet<RestrictedBatch>> {
    let on_ledger = restricted::all(rows)?.into_iter().map(|(product, lot)| (product, Some(lot)));
    Ok(on_ledger.chain(letters::in_force(rows, member)?.iter().flat_map(of_letter)).collect())
}

/// Lists the batches that a letter names. A wider rule stands for the whole medicine.
pub(super) fn of_letter(letter: &RecallLetter) -> Vec<RestrictedBatch> {
    let mut batches = Vec::new();
    for line in &letter.lines {
        let mut lots: Vec<_> = line.batches().map(Some).collect();
        lots.extend((lots.len() < line.rules.len()).then_some(None));
        batches.extend(line.codes().flat_map(|product| lots.iter().map(move |lot| (product.clone(), lot.clone()))));
    }
    batches
}

/// A member, a code, and the restricted medicine that it looks like.
const LOOKALIKES: Table<(MemberId, ProductCode, ProductCode), ()> = Table::new("recall-lookalike");

//! The codes that look like a recalled medicine, and about which the member has not decided.
//!
//! Finding them searches all medicines, which is too slow for each dispensing. So they are stored when a recall appears.

use super::{
    letters::{
        foreign,
        medicines::MedicineFinder,
        store as letters,
        types::{LetterLine, RecallLetter},
        unidentified,
    },
    restricted::{self, RestrictedBatch, RestrictedLots},
};
use crate::domain::medicines::service::{links, own};
use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::{
    identity::{MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{history, projection::Projected};
use medproof_rules::body::number;
use std::collections::{BTreeSet, HashSet};

/// The recalls that have been compared with all medicines.
#[derive(Default)]
pub(super) struct LookalikeSearch {
    compared: HashSet<(MemberId, RestrictedBatch)>,
    /// The products that have had a recall or withdrawal of all batches.
    products: BTreeSet<ProductCode>,
    /// The size of the log at the last run.
    position: u64,
    /// The revision of each member's own details at the last run.
    revisions: Vec<u64>,
}

impl LookalikeSearch {
    /// Compares new recalls with all medicines, or all recalls if a hospital has recorded or corrected a medicine.
    pub(super) fn refresh(&mut self, node: &Node) -> Result {
        let rows = Projected::read(node, &[&RestrictedLots])?;
        let has_new = |kind| rows.index().of_kinds_since(&[kind], LeafIndex(self.position), 1).map(|it| !it.is_empty());
        let has_new_batch = has_new(number::LOT_RECORD)?;
        let revisions = node.author().members().into_iter().map(|member| own::revision(&rows, member));
        let revisions = revisions.collect::<Result<Vec<_>>>()?;
        let is_corrected = revisions != self.revisions || has_new(number::PRODUCT_CHANGE)?;
        if is_corrected || has_new(number::PRODUCT_RECORD)? {
            self.compared.clear();
        }
        let kinds = [number::PRODUCT_WITHDRAW, number::PRODUCT_RECALL, number::PRODUCT_RECALL_REASON];
        for position in rows.index().of_kinds_since(&kinds, LeafIndex(self.position), MAX_PRODUCT_RECALLS)? {
            let act = history::act_at(&rows.index(), position)?;
            self.products.extend(history::product_and_lot(&act).map(|(product, _)| product.clone()));
            self.compared.retain(|(_, (_, lot))| lot.is_some());
        }
        let changed = self.changed_products(&rows.index())?.filter(|_| !is_corrected);
        self.revisions = revisions;
        self.position = rows.position();
        for member in node.author().members() {
            let finder = MedicineFinder::new(rows.index(), member);
            let has_changed = changed.as_ref().is_none_or(|products| !products.is_empty());
            let whole = self.products.iter().map(|product| (product.clone(), None));
            let (mut new, mut old) = (Vec::new(), Vec::new());
            for key in restricted_batches(&rows, member)?.into_iter().chain(whole).map(|batch| (member, batch)) {
                let is_new = !self.compared.contains(&key);
                if is_new || has_changed {
                    let letter = foreign::letter(&finder, &key.1)?;
                    for line in letter.lines.iter().filter(|_| is_new || has_new_batch) {
                        finder
                            .under_other_names(line)?
                            .into_iter()
                            .try_for_each(|other| save(node, member, other, &key.1.0))?;
                    }
                    if is_new { &mut new } else { &mut old }.push(letter);
                }
                if is_new {
                    store(node, member, &key.1)?;
                    self.compared.insert(key);
                }
            }
            unidentified::refresh(node, &finder, &new)?;
            if has_changed {
                old.extend(letters::in_force(&rows, member)?);
                let among = changed.clone().map(|products| MedicineFinder::among(rows.index(), member, products));
                unidentified::refresh(node, &among.unwrap_or(finder), &old)?;
            }
        }
        Ok(())
    }

    /// Lists the products with a new batch or new details. Returns `None` if there are many.
    fn changed_products(&self, index: &LedgerIndex<'_>) -> Result<Option<BTreeSet<ProductCode>>> {
        let kinds = [number::LOT_RECORD, number::LOT_RELEASE, number::PRODUCT_CHANGE];
        let positions = index.of_kinds_since(&kinds, LeafIndex(self.position), MAX_NEW_BATCHES)?;
        if positions.len() >= MAX_NEW_BATCHES {
            return Ok(None);
        }
        let mut products = BTreeSet::new();
        for position in positions {
            if let Some((product, _)) = history::product_and_lot(&history::act_at(index, position)?) {
                products.insert(links::canonical(index, product)?);
            }
        }
        Ok(Some(products))
    }
}

/// Stores the code that looks like the medicine of a restricted batch, if there is one.
pub(super) fn store(node: &Node, member: MemberId, (product, lot): &RestrictedBatch) -> Result {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let Some(info) = own::info(&index, member, product)? else { return Ok(()) };
    let Some(other) = links::lookalike(&index, member, (product, &info), lot.as_ref())? else { return Ok(()) };
    save(node, member, other, product)
}

/// Notes that staff have included a product in a line, or taken that back. A later measure for the line's other kind of
/// code then reaches it too. Only a link makes that certain, because a line can be about several medicines.
pub(super) fn set_included(
    tx: &Transaction<'_>,
    member: MemberId,
    line: &LetterLine,
    product: &ProductCode,
    is_included: bool,
) -> Result {
    for code in line.codes().filter(|code| code.scheme() != product.scheme()) {
        if is_included {
            links::reopen(tx, member, product, &code)?;
        }
        LOOKALIKES.set(tx, &(member, product.clone(), code), is_included.then_some(&()))?;
    }
    Ok(())
}

fn save(node: &Node, member: MemberId, code: ProductCode, restricted: &ProductCode) -> Result {
    let key = (member, code, restricted.clone());
    if LOOKALIKES.contains(&node.view(), &key)? {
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

const MAX_NEW_BATCHES: usize = 1_000;
const MAX_PRODUCT_RECALLS: usize = 1_000_000;
/// A member, a code, and the restricted medicine that it looks like.
const LOOKALIKES: Table<(MemberId, ProductCode, ProductCode), ()> = Table::new("recall-lookalike");

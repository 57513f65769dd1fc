//! Finds the lines that may mean goods although they share no name, by their [profiles](super::profile).

use super::{
    keys::is_decided,
    profile::MedicineProfile,
    store::{self, LineInForce},
    types::LetterLine,
};
use crate::domain::{medicines::service::own, restrictions::goods::Goods};
use medproof_basics::error::Result;
use medproof_core::identity::MemberId;
use medproof_ledger::index::LedgerIndex;
use std::{collections::BTreeSet, slice};

/// A line with its hints, for comparing it with many goods.
pub(crate) struct HintedLine {
    line: LetterLine,
    hints: BTreeSet<String>,
}

impl HintedLine {
    pub(crate) fn new(line: &LetterLine) -> Self {
        Self { line: line.clone(), hints: line.hints() }
    }

    /// Returns true if the line may mean goods under another name. Their batch need not be on the ledger.
    pub(crate) fn may_mean(&self, index: &LedgerIndex<'_>, member: MemberId, goods: &Goods) -> Result<bool> {
        let find = |hint: String| Ok(Vec::from_iter(self.hints.contains(&hint).then_some(&self.line)));
        Ok(!hinted(index, member, goods, find, |line| line)?.is_empty())
    }
}

/// Lists the lines in force that may mean goods under another name.
pub(crate) fn lines(index: &LedgerIndex<'_>, member: MemberId, goods: &Goods) -> Result<Vec<LineInForce>> {
    hinted(index, member, goods, |hint| store::lines_with_hint(index.view(), member, hint), |entry| &entry.line)
}

fn hinted<T>(
    index: &LedgerIndex<'_>,
    member: MemberId,
    goods: &Goods,
    find: impl Fn(String) -> Result<Vec<T>>,
    line_of: fn(&T) -> &LetterLine,
) -> Result<Vec<T>> {
    let known = goods.products.iter().map(|product| own::info(index, member, product)).collect::<Result<Vec<_>>>()?;
    let mut found = Vec::new();
    for info in known.iter().flatten().chain(&goods.info) {
        let Some(profile) = MedicineProfile::of(slice::from_ref(info), "") else { continue };
        for signs in profile.wanted_signs() {
            for (hint, batch_len) in signs.hints(goods.label.lot.as_ref()) {
                for entry in find(hint)? {
                    let line = line_of(&entry);
                    if line.profile.as_ref().is_some_and(|stated| stated.may_mean(&profile, batch_len))
                        && !is_decided(index, member, (line, ""), &goods.products, None)?
                    {
                        found.push(entry);
                    }
                }
            }
        }
    }
    Ok(found)
}

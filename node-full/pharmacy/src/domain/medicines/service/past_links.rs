//! A member's links as they were at an earlier time, so that linking codes never changes a report about the past.

use super::links::{LINK_CHANGES, MAIN_CODES, canonical};
use medproof_basics::{db::Readable, error::Result};
use medproof_core::{
    header::UnixMillis,
    identity::{MemberId, ProductCode},
};
use medproof_ledger::index::LedgerIndex;
use std::{collections::BTreeMap, ops::Range};

/// The links at one time, between canonical codes. Those of earlier releases have no date, and always applied.
#[derive(Default)]
pub(crate) struct PastLinks {
    main_codes: BTreeMap<ProductCode, ProductCode>,
    linked: BTreeMap<ProductCode, Vec<ProductCode>>,
}

impl PastLinks {
    /// Reads the links without the changes from `end` on.
    pub(crate) fn before(index: &LedgerIndex<'_>, member: MemberId, end: UnixMillis) -> Result<Self> {
        let mut stored = BTreeMap::new();
        for row in LINK_CHANGES.under(index.view(), &member).from(&(member, end)) {
            let ((.., code), main) = row?;
            stored.entry(code).or_insert(main);
        }
        for row in MAIN_CODES.under(index.view(), &member) {
            let ((_, code), main) = row?;
            stored.entry(code).or_insert(Some(main));
        }
        let mut links = Self::default();
        for (code, main) in stored.into_iter().filter_map(|(code, main)| Some((code, main?))) {
            let main = canonical(index, &main)?;
            // A code that has become an alias has no stock of its own.
            if code != main && canonical(index, &code)? == code {
                links.linked.entry(main.clone()).or_default().push(code.clone());
                links.main_codes.insert(code, main);
            }
        }
        Ok(links)
    }

    /// Returns the code that stood for the whole medicine.
    pub(crate) fn main_code<'a>(&'a self, code: &'a ProductCode) -> &'a ProductCode {
        self.main_codes.get(code).unwrap_or(code)
    }

    /// Lists the codes of a medicine, starting with `code`.
    pub(crate) fn products(&self, code: &ProductCode) -> Vec<ProductCode> {
        let main = self.main_code(code);
        let others = self.linked.get(main).into_iter().flatten().chain([main]).filter(|other| *other != code);
        [code].into_iter().chain(others).cloned().collect()
    }
}

/// Lists the times at which the member linked or separated codes.
pub(crate) fn changes(rows: &impl Readable, member: MemberId, times: Range<UnixMillis>) -> Result<Vec<UnixMillis>> {
    let found = LINK_CHANGES.under(rows, &member).from(&(member, times.start)).before(&(member, times.end));
    found.keys().map(|key| Ok(key?.1)).collect()
}

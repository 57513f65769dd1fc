//! The products that a letter probably means: it may mean them, and it has their maker or one of their batch numbers.
//!
//! Devices know only codes, so the node reports these goods as on hold until a pharmacist has decided.

use super::{medicines::MedicineFinder, types::LetterLine};
use crate::domain::restrictions::matching::Matcher;
use medproof_basics::{
    db::{Readable, Table},
    error::Result,
};
use medproof_core::identity::{MemberId, ProductCode};
use std::collections::BTreeSet;

/// Lists the stored products. Staff may have decided about some of them since.
pub(crate) fn products(rows: &impl Readable, member: MemberId) -> Result<BTreeSet<ProductCode>> {
    LETTERS.under(rows, &member).keys().map(|key| Ok(key?.1)).collect()
}

/// Searches the finder's products.
pub(super) fn find(finder: &MedicineFinder<'_>, line: &LetterLine) -> Result<BTreeSet<ProductCode>> {
    let mut found = BTreeSet::new();
    for product in finder.possible(line)?.into_iter().filter(|product| finder.searches(product)) {
        let own = finder.profile(&[product.clone()].into(), None, "")?;
        let has_maker = own.zip(line.profile.as_ref()).is_some_and(|(own, stated)| stated.has_maker_of(&own));
        let scopes = if has_maker { line.scopes() } else { line.numbered_scopes() };
        if !Matcher::new(finder.index, finder.member).covered_lots(&product, &scopes)?.is_empty() {
            found.insert(product);
        }
    }
    Ok(found)
}

/// A member, a product, and a letter that probably means it.
pub(super) const LETTERS: Table<(MemberId, ProductCode, String), ()> = Table::new("letter-probable");

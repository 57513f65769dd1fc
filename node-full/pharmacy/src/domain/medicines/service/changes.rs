//! Notes the medicines whose earlier dispensings may now meet a recall: after a new link or mapping, or a correction.

use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::identity::{MemberId, ProductCode};

/// Notes a change of a product.
pub(crate) fn note(tx: &Transaction<'_>, member: MemberId, product: &ProductCode) -> Result {
    let key = (member, product.clone());
    CHANGED.insert(tx, &key, &CHANGED.get(tx, &key)?.map_or(0, |count| count.wrapping_add(1)))
}

/// The products that wait for a review. The count shows a running review that it has missed a change.
pub(crate) const CHANGED: Table<(MemberId, ProductCode), u64> = Table::new("medicine-changed");

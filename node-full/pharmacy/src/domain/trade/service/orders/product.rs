//! The code under which goods are compared with the lines of an order.

use crate::domain::medicines::service::links;
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{names, problem::Problem};

/// Returns the code that all codes of one product share in the orders of a buyer, including those that it has linked.
/// Every comparison of goods, invoices or filters with order lines uses it.
pub(crate) fn product_key(
    index: &LedgerIndex<'_>,
    buyer: MemberId,
    code: &ProductCode,
) -> Result<ProductCode, Problem> {
    Ok(links::main_code_of_pack(index, buyer, code)?)
}

/// Like [`product_key`], for a code as text.
pub(crate) fn product_key_text(index: &LedgerIndex<'_>, buyer: MemberId, code: &str) -> Result<String, Problem> {
    Ok(names::product_text(&product_key(index, buyer, &names::product(code)?)?))
}

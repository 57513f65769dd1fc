//! The hospital's own codes, costs and selling prices in a list.

use crate::{
    cell::{Cell, RawRow},
    columns::ColumnLayout,
    error::{Code, ListError, Result},
    heading::{ColumnKind, bracketed},
};
use medproof_core::{
    coverage::narrow,
    hash::sha256,
    identity::{ProductCode, ProductCodeScheme},
};
use std::collections::{BTreeMap, BTreeSet};

/// The codes and prices of a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ListedTerms {
    /// The hospital's own codes, by the index of their product.
    pub own_codes: BTreeMap<usize, BTreeSet<String>>,
    /// The selling prices, by the index of their product.
    pub prices: BTreeMap<usize, Vec<ListedPrice>>,
    /// The costs, by the index of their lot.
    pub costs: BTreeMap<usize, Vec<ListedPrice>>,
}

/// The price in one row, or in several that follow each other.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "plain data")]
pub struct ListedPrice {
    /// The first row.
    pub row: u32,
    /// The price in ten-thousandths.
    pub amount: u64,
    /// The unit that it is for. Without one, that is a pack.
    pub per: Option<String>,
    /// The quantity that has this price, in `unit`.
    pub quantity: u64,
    /// The unit of the quantity.
    pub unit: Option<String>,
}

impl ListedPrice {
    /// Reads a row's cost or selling price. It is for the row's unit, unless the heading names one, as in `进价(元/盒)`.
    /// A row with a serial has no quantity, and weighs one pack.
    pub(crate) fn read(
        columns: &ColumnLayout,
        record: &RawRow,
        field: ColumnKind,
        (quantity, unit): (Option<u64>, Option<&str>),
    ) -> Result<Option<Self>> {
        let cell = columns.find(field).and_then(|index| record.cells.get(index));
        let Some(cell) = cell.filter(|cell| !cell.is_empty()) else { return Ok(None) };
        let name = columns.name(field);
        let error = || ListError::new(Code::NotePrice).with("column", name).with("found", cell.display_text());
        let amount = amount(cell).ok_or_else(|| error().in_row(record.number))?;
        let stated =
            bracketed(name).and_then(|text| ["/", "／", "per ", "每"].iter().find_map(|sign| text.split_once(sign)));
        let per = stated.map(|(_, unit)| unit.trim()).or(unit).map(String::from);
        let (quantity, unit) = quantity.map_or((1, None), |quantity| (quantity, unit.map(String::from)));
        Ok(Some(Self { row: record.number, amount, per, quantity, unit }))
    }

    pub(crate) fn add_to(self, prices: &mut Vec<Self>) {
        match prices.last_mut().filter(|it| (it.amount, &it.per, &it.unit) == (self.amount, &self.per, &self.unit)) {
            Some(last) => last.quantity += self.quantity,
            None => prices.push(self),
        }
    }
}

/// Makes the product code of a medicine without a barcode: a national code of XX, which ISO 3166 leaves to users.
/// An own code that does not fit, such as one in Chinese, is hashed.
pub fn own_product(own: &str) -> Result<ProductCode> {
    let national = |code: &str| ProductCode::new(ProductCodeScheme::National, &format!("XX{code}"));
    let hash = || sha256(own.as_bytes()).0.iter().take(10).fold(0, |sum, byte| sum << 8 | u128::from(*byte));
    national(own).or_else(|_| national(&format!("{:020X}", hash()))).map_err(|_| ListError::new(Code::NoProduct))
}

/// Removes what people write around a price's digits: full width, a currency sign, and the commas of `1,200.00`.
pub fn plain_price(text: &str) -> String {
    let text: String = text.chars().map(narrow).collect();
    let text = text.trim().trim_matches(['¥', '￥', '$', '€', '£', '元', ' ']).replace('。', ".");
    let is_grouped = text.rsplit_once(',').is_some_and(|(_, rest)| rest.find('.') == Some(3));
    if is_grouped { text.replace(',', "") } else { text }
}

/// Rounds a cell to ten-thousandths. A spreadsheet may save `12,50`, but the meaning of `1,200` depends on the country.
fn amount(cell: &Cell) -> Option<u64> {
    let text = plain_price(&cell.display_text());
    let text =
        if text.rsplit_once(',').is_some_and(|(_, rest)| rest.len() < 3) { text.replace(',', ".") } else { text };
    let number = text.parse::<f64>().ok().filter(|number| (0.0..1e9).contains(number))?;
    format!("{:.0}", number * 1e4).parse().ok()
}

//! The document of an order: validation of new ones, parsing of free-form ones, and payable amounts.

use super::product_key;
use crate::domain::{
    money::{Money, currency, minor_digits},
    trade::types::orders::{NewOrder, NewOrderLine},
};
use medproof_basics::{clock, text};
use medproof_core::identity::MemberId;
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{invalid, names, names::product_text, problem::Problem};
use medproof_rules::Rule;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{collections::BTreeSet, num::NonZeroU32};

/// The private contents of an order or an invoice.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(super) struct OrderDocument {
    /// The number that the buyer gave. A generated number is not stored, because both parties can derive it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) number: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) currency: Option<String>,
    /// The agreed day of delivery, `YYYY-MM-DD`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) delivery_date: Option<String>,
    /// The lines. Empty if a free-form document has none that the node can read.
    pub(super) lines: Vec<NewOrderLine>,
}

impl OrderDocument {
    /// Validates a new order.
    pub(super) fn new(index: &LedgerIndex<'_>, buyer: MemberId, new: &NewOrder) -> Result<Self, Problem> {
        if !(1..=MAX_LINES).contains(&new.lines.len()) {
            return Err(invalid::parameter("lines").because("invalid.order-lines").with("most", MAX_LINES));
        }
        let (mut lines, mut products) = (Vec::new(), BTreeSet::new());
        for line in &new.lines {
            let code = names::product(line.product.trim())?;
            // The supplier reads the document, so it has the ledger's code.
            let product = match index.product(&code)? {
                Some((canonical, _)) => canonical,
                None if new.supplier.member.is_none() || line.name.is_some() => code,
                None => {
                    let problem = Problem::new(Rule::ProductAbsent).because("invalid.order-product");
                    return Err(problem.with("value", code.code()));
                }
            };
            if !products.insert(product_key(index, buyer, &product)?) {
                return Err(invalid::value("lines", &line.product, "invalid.order-duplicate"));
            }
            let price = line.price.as_deref().map(Money::typed).transpose()?;
            let name = line.name.as_deref().map(|name| checked_text("name", name)).transpose()?;
            let (product, price) = (product_text(&product), price.map(|price| price.to_string()));
            lines.push(NewOrderLine { product, name, quantity: line.quantity, price });
        }
        let currency = new.currency.as_deref().map(currency).transpose()?;
        if currency.is_none() && lines.iter().any(|line| line.price.is_some()) {
            return Err(invalid::parameter("currency").because("invalid.no-currency"));
        }
        let delivery_date = new.delivery_date.as_deref().map(date).transpose()?;
        Ok(Self { number: new.number.as_deref().map(number).transpose()?, currency, delivery_date, lines })
    }

    /// Reads the document of an `order` step: either one with `lines`, or a single line such as `{product, packs}`.
    ///
    /// Returns no lines if any line is unreadable, because a comparison with the others would be wrong.
    pub(super) fn read(document: &Value) -> Self {
        let lines = match document.get("lines") {
            Some(Value::Array(lines)) if lines.len() <= MAX_LINES => lines.iter().map(read_line).collect(),
            Some(_) => None,
            None => read_line(document).map(|line| vec![line]),
        };
        Self {
            number: text_field(document, "number").and_then(|text| number(text).ok()),
            currency: text_field(document, "currency").and_then(|text| currency(text).ok()),
            delivery_date: text_field(document, "delivery_date").and_then(|text| date(text).ok()),
            lines: lines.unwrap_or_default(),
        }
    }
}

/// Returns a line's price multiplied by its quantity, rounded to the currency's minor unit.
pub(crate) fn amount(line: &NewOrderLine, currency: Option<&str>) -> Option<Money> {
    Some(Money::parse(line.price.as_deref()?)?.times(line.quantity).rounded(minor_digits(currency)))
}

/// Returns the sum of the lines' amounts, if there are lines and each has a price.
pub(super) fn total(lines: &[NewOrderLine], currency: Option<&str>) -> Option<Money> {
    lines.first()?;
    lines.iter().try_fold(Money::default(), |sum, line| Some(sum.plus(amount(line, currency)?)))
}

/// Trims a name or reason, and rejects it if it is empty, too long or has control characters.
pub fn checked_text(name: &str, value: &str) -> Result<String, Problem> {
    limited_text(name, value, MAX_TEXT_CHARS)
}

pub(super) fn text_field<'a>(document: &'a Value, name: &str) -> Option<&'a str> {
    document.get(name)?.as_str()
}

fn limited_text(name: &str, value: &str, max_chars: usize) -> Result<String, Problem> {
    let value = value.trim();
    text::check_name(name, value)?;
    if !(1..=max_chars).contains(&value.chars().count()) {
        return Err(invalid::parameter(name).because("invalid.order-text").with("most", max_chars));
    }
    Ok(value.to_owned())
}

pub(super) fn number(text: &str) -> Result<String, Problem> {
    limited_text("number", text, MAX_NUMBER_CHARS)
}

fn date(text: &str) -> Result<String, Problem> {
    names::day(text.trim()).map(clock::format_day)
}

fn read_line(line: &Value) -> Option<NewOrderLine> {
    let quantity = line.get("packs").or_else(|| line.get("quantity"))?.as_u64()?;
    Some(NewOrderLine {
        product: product_text(&names::product(text_field(line, "product")?).ok()?),
        name: text_field(line, "name").and_then(|name| checked_text("name", name).ok()),
        quantity: NonZeroU32::new(quantity.try_into().ok()?)?,
        price: text_field(line, "price").filter(|price| Money::parse(price).is_some()).map(str::to_owned),
    })
}

const MAX_LINES: usize = 1_000;
const MAX_TEXT_CHARS: usize = 200;

/// Maximum length of an order number. It is shorter than an ID, so the two cannot be confused.
const MAX_NUMBER_CHARS: usize = 40;

//! The document of an order: validation of new ones, parsing of free-form ones, exact prices and payable amounts.

use super::product_key;
use crate::domain::trade::types::orders::{NewOrder, NewOrderLine};
use medproof_basics::{clock, text};
use medproof_core::identity::MemberId;
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::{invalid, names, names::product_text, problem::Problem};
use medproof_rules::Rule;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{collections::BTreeSet, fmt, num::NonZeroU32};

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

/// An exact amount of money.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Money {
    /// The amount in units of 10^-[`MAX_DECIMALS`].
    units: u128,
    /// The number of decimal places to show.
    decimals: usize,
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
                None if new.supplier.member.is_none() => code,
                None => {
                    let problem = Problem::new(Rule::ProductAbsent).because("invalid.order-product");
                    return Err(problem.with("value", code.code()));
                }
            };
            if !products.insert(product_key(index, buyer, &product)?) {
                return Err(invalid::value("lines", &line.product, "invalid.order-duplicate"));
            }
            let price = line.price.as_deref().map(str::trim);
            if let Some(price) = price.filter(|price| Money::parse(price).is_none()) {
                return Err(invalid::value("price", price, "invalid.price"));
            }
            let name = line.name.as_deref().map(|name| checked_text("name", name)).transpose()?;
            let (product, price) = (product_text(&product), price.map(str::to_owned));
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

impl Money {
    /// Parses a non-negative decimal number with a point, such as `12.50`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let is_valid = (1..=MAX_WHOLE_DIGITS).contains(&whole.len())
            && fraction.len() <= MAX_DECIMALS
            && whole.bytes().chain(fraction.bytes()).all(|byte| byte.is_ascii_digit());
        let units = is_valid.then(|| format!("{whole}{fraction:0<MAX_DECIMALS$}"))?.parse().ok()?;
        Some(Self { units, decimals: fraction.len() })
    }

    /// Returns the amount in ten-thousandths, if it fits.
    pub(crate) fn ten_thousandths(self) -> Option<i64> {
        self.units.try_into().ok()
    }

    /// Multiplies by a quantity. The limits on digits and lines keep products and their sums below 2^96.
    fn times(self, quantity: NonZeroU32) -> Self {
        Self { units: self.units * u128::from(quantity.get()), ..self }
    }

    /// Rounds half up to `decimals` places.
    fn rounded(self, decimals: usize) -> Self {
        let step: u128 = (decimals..MAX_DECIMALS).map(|_| 10).product();
        Self { units: (self.units + step / 2) / step * step, decimals }
    }

    fn plus(self, other: Self) -> Self {
        Self { units: self.units + other.units, decimals: self.decimals.max(other.decimals) }
    }
}

impl fmt::Display for Money {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let digits = format!("{:0width$}", self.units, width = MAX_DECIMALS + 1);
        let (whole, fraction) = digits.split_at(digits.len() - MAX_DECIMALS);
        match self.decimals {
            0 => formatter.write_str(whole),
            decimals => write!(formatter, "{whole}.{fraction:.decimals$}"),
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

fn number(text: &str) -> Result<String, Problem> {
    limited_text("number", text, MAX_NUMBER_CHARS)
}

fn currency(text: &str) -> Result<String, Problem> {
    let code = text.trim().to_ascii_uppercase();
    let is_valid = code.len() == 3 && code.bytes().all(|byte| byte.is_ascii_uppercase());
    if is_valid { Ok(code) } else { Err(invalid::value("currency", text, "invalid.currency")) }
}

/// Returns the number of decimal places of a currency's minor unit.
fn minor_digits(currency: Option<&str>) -> usize {
    let is_listed = |codes: &str| codes.split(' ').any(|code| Some(code) == currency);
    MINOR_DIGITS.iter().find(|(_, codes)| is_listed(codes)).map_or(2, |(digits, _)| *digits)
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

/// The ISO 4217 currencies whose minor unit does not have two decimal places.
const MINOR_DIGITS: [(usize, &str); 3] = [
    (0, "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF"),
    (3, "BHD IQD JOD KWD LYD OMR TND"),
    (4, "CLF UYW"),
];

const MAX_LINES: usize = 1_000;
const MAX_DECIMALS: usize = 4;
const MAX_WHOLE_DIGITS: usize = 12;
const MAX_TEXT_CHARS: usize = 200;

/// Maximum length of an order number. It is shorter than an ID, so the two cannot be confused.
const MAX_NUMBER_CHARS: usize = 40;

//! Exact prices and amounts.

use medproof_lists::plain_price;
use medproof_platform::api::{invalid, problem::Problem};
use std::{fmt, num::NonZeroU32};

/// An exact amount of money.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Money {
    /// The amount in units of 10^-[`MAX_DECIMALS`].
    units: u128,
    /// The number of decimal places to show.
    decimals: usize,
}

/// The exact value of one base unit, as a fraction of the currency's minor unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct UnitValue {
    numerator: i128,
    denominator: i128,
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

    /// Parses a price that a person typed, also with a Chinese input method.
    pub(crate) fn typed(text: &str) -> Result<Self, Problem> {
        Self::parse(&plain_price(text)).ok_or_else(|| invalid::value("price", text.trim(), "invalid.price"))
    }

    /// Returns the amount in ten-thousandths, if it fits.
    pub(crate) fn ten_thousandths(self) -> Option<i64> {
        self.units.try_into().ok()
    }

    /// Multiplies by a quantity. The limits on digits and lines keep products and their sums below 2^96.
    pub(crate) fn times(self, quantity: NonZeroU32) -> Self {
        Self { units: self.units * u128::from(quantity.get()), ..self }
    }

    /// Rounds half up to `decimals` places.
    pub(crate) fn rounded(self, decimals: usize) -> Self {
        let step: u128 = (decimals..MAX_DECIMALS).map(|_| 10).product();
        Self { units: (self.units + step / 2) / step * step, decimals }
    }

    /// Shows the decimal places of `currency`, and more if the price needs them.
    pub(crate) fn as_price(self, currency: &str) -> Self {
        let is_exact = |decimals: &usize| self.rounded(*decimals).units == self.units;
        Self { decimals: (minor_digits(Some(currency))..MAX_DECIMALS).find(is_exact).unwrap_or(MAX_DECIMALS), ..self }
    }

    /// Returns the mean of some prices, if there are any.
    pub(crate) fn average(prices: &[Self], currency: &str) -> Option<Self> {
        let count = prices.len() as u128;
        let units = (prices.iter().map(|it| it.units).sum::<u128>() + count / 2).checked_div(count)?;
        Some(Self { units, decimals: MAX_DECIMALS }.as_price(currency))
    }

    pub(crate) fn plus(self, other: Self) -> Self {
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

impl UnitValue {
    /// Divides an amount in minor units by a number of base units.
    pub(crate) fn of_amount(amount: i128, units: i64) -> Self {
        Self { numerator: amount, denominator: units.max(1).into() }
    }

    /// Divides the price of a pack by its size.
    pub(crate) fn of_pack(price: Money, size: u64, currency: &str) -> Self {
        let numerator = price.units.try_into().unwrap_or(i128::MAX);
        Self { numerator, denominator: i128::from(size.max(1)) * minor_unit(currency) }
    }

    /// Returns the value of `units` in minor units. Halves are rounded away from zero.
    pub(crate) fn times(self, units: i64) -> i128 {
        let exact = self.numerator.saturating_mul(units.into());
        exact.saturating_add(exact.signum() * (self.denominator / 2)) / self.denominator
    }

    /// Returns the price of a pack of `size` units, with as many decimals as it needs.
    pub(crate) fn per_pack(self, size: u64, currency: &str) -> Money {
        let scaled = Self { numerator: self.numerator.saturating_mul(minor_unit(currency)), ..self };
        Money { units: scaled.times(size.try_into().unwrap_or(0)).unsigned_abs(), decimals: 0 }.as_price(currency)
    }
}

/// Formats an amount in minor units, such as 1250 fen as `12.50`.
pub(crate) fn format_amount(amount: i128, currency: &str) -> String {
    let units = amount.saturating_mul(minor_unit(currency)).unsigned_abs();
    format!("{}{}", if amount < 0 { "-" } else { "" }, Money { units, decimals: minor_digits(Some(currency)) })
}

/// Checks an ISO 4217 code.
pub(crate) fn currency(text: &str) -> Result<String, Problem> {
    let code = text.trim().to_ascii_uppercase();
    let is_valid = code.len() == 3 && code.bytes().all(|byte| byte.is_ascii_uppercase());
    if is_valid { Ok(code) } else { Err(invalid::value("currency", text, "invalid.currency")) }
}

/// Returns the number of decimal places of a currency's minor unit.
pub(crate) fn minor_digits(currency: Option<&str>) -> usize {
    let is_listed = |codes: &str| codes.split(' ').any(|code| Some(code) == currency);
    MINOR_DIGITS.iter().find(|(_, codes)| is_listed(codes)).map_or(2, |(digits, _)| *digits)
}

/// Returns a currency's minor unit in the units of [`Money`].
fn minor_unit(currency: &str) -> i128 {
    (minor_digits(Some(currency))..MAX_DECIMALS).map(|_| 10).product()
}

/// The ISO 4217 currencies whose minor unit does not have two decimal places.
const MINOR_DIGITS: [(usize, &str); 3] = [
    (0, "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF"),
    (3, "BHD IQD JOD KWD LYD OMR TND"),
    (4, "CLF UYW"),
];

const MAX_DECIMALS: usize = 4;
const MAX_WHOLE_DIGITS: usize = 12;

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn parts_of_a_pack_are_rounded_to_the_minor_unit() {
        for (price, size, currency, units, expected) in [
            ("10", 3, "CNY", 1, "3.33"),
            ("10", 3, "CNY", -2, "-6.67"),
            ("0.0150", 1, "CNY", 1, "0.02"),
            ("0", 1, "CNY", 7, "0.00"),
            ("125", 10, "JPY", 1, "13"),
            ("1.2345", 1, "KWD", 1, "1.235"),
        ] {
            let value = UnitValue::of_pack(Money::parse(price).unwrap(), size, currency);
            assert_eq!(format_amount(value.times(units), currency), expected);
        }
        assert_eq!(UnitValue::of_amount(1_000, 30).per_pack(10, "CNY").to_string(), "3.3333");
        assert_eq!(UnitValue::of_amount(2_500, 20).per_pack(10, "CNY").to_string(), "12.50");
    }
}

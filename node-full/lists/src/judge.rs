//! Judges whether a column's values fit its heading.

use crate::{
    date,
    error::Code,
    heading::{ColumnKind, Heading},
    sample::{
        ColumnValues, count_digits, is_code_like, is_date, is_digits, is_duration, is_gtin, is_number, is_pack_code,
        is_word,
    },
    scan,
    units::{self, TemperatureScale},
    value::{is_national_code, is_scientific},
};

/// The result of comparing a column's values with its heading.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The values fit this field.
    Fits(ColumnKind),
    /// The heading names this field, but the values do not fit. The code is that of the question to ask.
    Doubt(ColumnKind, Code),
    /// The column holds something that is not imported.
    Unused,
}

/// Judges a column. A few invalid values do not count against it, because their rows are refused one by one.
pub(crate) fn judge(heading: &Heading, values: &ColumnValues<'_>) -> Verdict {
    let field = heading.field;
    let fits_if = |fits| if fits { Verdict::Fits(field) } else { Verdict::Doubt(field, Code::ColumnValues) };
    match field {
        ColumnKind::Other => Verdict::Unused,
        _ if values.is_empty() => Verdict::Fits(field),
        _ if heading.is_contradictory => Verdict::Doubt(field, Code::ColumnValues),
        ColumnKind::Product | ColumnKind::Code => identifier(heading, values),
        ColumnKind::Name | ColumnKind::NameZh | ColumnKind::NameEn | ColumnKind::Holder | ColumnKind::Form => {
            fits_if(!values.mostly(is_code_like))
        }
        ColumnKind::Strength | ColumnKind::PackSize => amount(heading, values),
        ColumnKind::MinCelsius | ColumnKind::MaxCelsius => temperature(heading, values),
        ColumnKind::OutsideMinutes if !units::allows_minutes(&heading.text) => Verdict::Doubt(field, Code::ColumnUnit),
        ColumnKind::Lot => fits_if(is_lot(heading, values)),
        ColumnKind::Expiry if values.mostly(is_duration) => Verdict::Unused,
        ColumnKind::Expiry => fits_if(values.any(|text| count_digits(text) >= 4 || date::read(text).is_some())),
        ColumnKind::Serial => fits_if(is_serial(heading, values)),
        _ => Verdict::Fits(field),
    }
}

/// Judges a column of product codes or pack codes. The values decide which of the two it is.
fn identifier(heading: &Heading, values: &ColumnValues<'_>) -> Verdict {
    let field = heading.field;
    // A mistyped or rounded code shows what the column is meant for, but only under a clear heading.
    let is_damaged = |text: &str| is_scientific(text) || !heading.is_vague && count_digits(text) >= 7;
    if values.cells.iter().any(|cell| is_national_code(&cell.display_text())) {
        Verdict::Doubt(ColumnKind::Product, Code::ColumnNationalCode)
    } else if values.mostly(is_pack_code) {
        // Under a heading for product codes, 20 digits may be an insurance code instead of a trace code.
        let is_clear = field == ColumnKind::Code || !values.mostly(|text| text.len() == 20);
        if is_clear { Verdict::Fits(ColumnKind::Code) } else { Verdict::Doubt(ColumnKind::Code, Code::ColumnValues) }
    } else if values.mostly(is_gtin) {
        Verdict::Fits(if values.any(is_pack_code) { field } else { ColumnKind::Product })
    } else if values.mostly(|text| is_gtin(text) || is_pack_code(text) || is_damaged(text))
        || field == ColumnKind::Code && values.mostly(|text| !is_digits(text) && scan::read(text).is_ok())
    {
        Verdict::Fits(field)
    } else if heading.may_be_name && !values.mostly(is_code_like) {
        Verdict::Fits(ColumnKind::Name)
    } else {
        Verdict::Doubt(field, Code::ColumnValues)
    }
}

/// Judges a column of strengths or pack sizes.
fn amount(heading: &Heading, values: &ColumnValues<'_>) -> Verdict {
    let has_directions = values.mostly(is_direction);
    if heading.is_vague && heading.field == ColumnKind::Strength {
        let has_amounts = values.mostly(units::has_measure) || units::amount_unit(&heading.text).is_some();
        if has_directions || !has_amounts {
            return Verdict::Unused;
        }
    }
    if has_directions || values.mostly(is_gtin) {
        Verdict::Doubt(heading.field, Code::ColumnValues)
    } else if values.any(is_number) && units::has_unknown_unit(&heading.text) {
        Verdict::Doubt(heading.field, Code::ColumnUnit)
    } else {
        Verdict::Fits(heading.field)
    }
}

/// Judges a column of storage temperatures. Without a unit, they must be plausible in °C.
fn temperature(heading: &Heading, values: &ColumnValues<'_>) -> Verdict {
    let (fahrenheit, highest) = match heading.field {
        ColumnKind::MinCelsius => (ColumnKind::MinFahrenheit, 30.0),
        _ => (ColumnKind::MaxFahrenheit, 40.0),
    };
    let is_too_warm = |text: &str| text.replace(',', ".").parse::<f32>().is_ok_and(|degrees| degrees > highest);
    match TemperatureScale::of(&heading.text) {
        Some(TemperatureScale::Fahrenheit) => Verdict::Fits(fahrenheit),
        None if values.any(is_too_warm) => Verdict::Doubt(heading.field, Code::ColumnUnit),
        _ => Verdict::Fits(heading.field),
    }
}

fn is_serial(heading: &Heading, values: &ColumnValues<'_>) -> bool {
    // Under S/N, row numbers may continue from an earlier page.
    let is_row_number = |text: &str| text.len() <= 5 && is_digits(text) && !text.starts_with('0');
    !(values.is_counter() || heading.is_vague && values.mostly(is_row_number) || is_other_data(values))
}

fn is_lot(heading: &Heading, values: &ColumnValues<'_>) -> bool {
    // Under 批次, small numbers count deliveries. Under a clear heading, one or two of them may be real lots.
    let is_counter = values.is_counter() && (heading.is_vague || values.cells.len() > 2);
    !(is_counter && values.mostly(|text| text.len() <= 2) || is_other_data(values))
}

/// Returns true for a column of dates, GTINs or names, which the syntax of lots and serials would let through.
fn is_other_data(values: &ColumnValues<'_>) -> bool {
    let is_full_date = |text: &str| text.len() == 10 && is_date(text);
    values.all(|text| text.len() >= 13 && is_gtin(text)) || values.all(is_full_date) || values.all(is_word)
}

/// Returns true for directions such as `1 three times daily`.
fn is_direction(text: &str) -> bool {
    let text = text.to_lowercase();
    let mut words = text.split(|c: char| !c.is_alphanumeric());
    words.any(|word| DIRECTION_WORDS.split(' ').any(|known| known == word))
        || ["一日", "每日", "每天", "每次", "一次1", "一次2", "次/日", "次/天"].iter().any(|word| text.contains(word))
}

const DIRECTION_WORDS: &str = "daily times once twice every take needed bid tid qid qd bd tds od prn nocte täglich";

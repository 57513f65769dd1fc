//! Units in headings and cells: `Strength (mg)`, `Max temp (°F)`.

use crate::{
    cell::Cell,
    error::{Code, ListError, Result},
    heading::{ColumnKind, bracketed, normalize},
};

/// The scale of a temperature.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TemperatureScale {
    Celsius,
    Fahrenheit,
}

impl TemperatureScale {
    /// Returns the scale that a heading or cell names.
    pub(crate) fn of(text: &str) -> Option<Self> {
        let text = text.to_lowercase();
        let last = text.split(|c: char| !c.is_ascii_alphabetic()).rfind(|word| !word.is_empty());
        let names = |letter, words: [&str; 4]| last == Some(letter) || words.iter().any(|word| text.contains(word));
        if names("f", ["℉", "fahrenheit", "华氏", "tempf"]) || ["minf", "maxf"].contains(&&*text) {
            Some(Self::Fahrenheit)
        } else {
            names("c", ["℃", "celsius", "摄氏", "tempc"]).then_some(Self::Celsius)
        }
    }
}

/// Parses a temperature into tenths of a degree Celsius. A unit in the cell overrides the column's `scale`.
pub(crate) fn decicelsius(cell: &Cell, scale: TemperatureScale) -> Result<i16> {
    let text = cell.display_text().replace(',', ".").replace('−', "-");
    let number = text.trim_end_matches(['°', 'º', 'C', 'F', ' ', '℃', '℉']).parse::<f32>().ok();
    let number = number.filter(|number| number.abs() < 1_000.0);
    let number = number.ok_or_else(|| ListError::new(Code::Number).with("found", cell.display_text()))?;
    let celsius = match TemperatureScale::of(&text).unwrap_or(scale) {
        TemperatureScale::Celsius => number,
        TemperatureScale::Fahrenheit => (number - 32.0) / 1.8,
    };
    Ok((celsius * 10.0).round() as i16)
}

/// Returns the unit of amount in a heading's brackets, such as `mg/ml`.
pub(crate) fn amount_unit(heading: &str) -> Option<&str> {
    let is_unit = |part: &str| {
        let part = part.trim_matches(|c: char| c.is_ascii_digit() || c == ' ').to_lowercase();
        AMOUNT_UNITS.split(' ').any(|unit| unit == part)
    };
    bracketed(heading).filter(|unit| unit.split('/').all(is_unit))
}

/// Returns true if a heading's brackets hold neither a unit of amount nor a translation of the heading.
pub(crate) fn has_unknown_unit(heading: &str) -> bool {
    amount_unit(heading).is_none() && bracketed(heading).is_some_and(|text| ColumnKind::from_heading(text).is_none())
}

/// Returns true if a number in `text` is followed by a unit of mass, volume or activity.
pub(crate) fn has_measure(text: &str) -> bool {
    let text = text.to_lowercase();
    let mut after_numbers = text.split(|c: char| c.is_ascii_digit()).skip(1);
    after_numbers.any(|rest| MEASURES.split(' ').any(|unit| rest.trim_start().starts_with(unit)))
}

/// Returns true unless a heading's brackets hold something other than minutes.
pub(crate) fn allows_minutes(heading: &str) -> bool {
    bracketed(heading).is_none_or(|unit| ["min", "mins", "minutes", "分", "分钟"].contains(&&*normalize(unit)))
}

const MEASURES: &str = "mg g mcg µg μg ug ml iu ui u mmol meq % 毫 克 微 万 单位";

const AMOUNT_UNITS: &str = "mg g kg mcg µg μg ug ml l iu u units mmol meq % dose doses tablet tablets tabs capsule capsules caps \
    vial vials ampoules pcs 毫克 克 微克 毫升 升 单位 万单位 片 粒 支 袋 瓶 丸 盒";

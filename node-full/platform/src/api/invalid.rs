//! Errors that explain why a parameter is invalid. They all have the code `request.parameter`, with the explanation in
//! the `detail` field.

use super::problem::Problem;
use medproof_basics::{code::Code, error::NodeError, text::printable_name};
use medproof_core::identity::{IdentityError, is_cset82};

/// Reports an invalid parameter. If the parameter's value has a fixed format, the error also describes that format.
pub fn parameter(name: &str) -> Problem {
    let problem = Problem::new(Code::RequestParameter).with("name", name);
    let choices = |choices: &str| problem.clone().because("invalid.choice").with("expected", choices);
    match name {
        "key" | "follows" | "dispensing" => problem.because("invalid.hex").with("expected", 64),
        "signature" => problem.because("invalid.hex").with("expected", 128),
        "advice" | "trade" => problem.because("invalid.trade"),
        "serials" | "ser" => problem.because("invalid.serial"),
        "gtin" | "reqGLN" => problem.because("invalid.gs1-key"),
        "country" => problem.because("invalid.country"),
        "exp" => problem.because("invalid.short-date"),
        "severity" => choices("0, 1, 2, 3"),
        "depth" => choices("1, 2, 3"),
        "dates" => choices("dmy, mdy, ymd"),
        _ => problem,
    }
}

/// Reports a required parameter that is absent.
pub fn missing(name: &str) -> Problem {
    parameter(name).because("invalid.missing")
}

/// Reports that `text` is an invalid value for the parameter `name`. `cause` is the key of the message that explains
/// why.
pub fn value(name: &str, text: &str, cause: &'static str) -> Problem {
    let mut shown: String = text.chars().take(MAX_QUOTED_CHARS).collect();
    if shown.len() < text.len() {
        shown.push('…');
    }
    parameter(name).because(cause).with("value", printable_name(&shown))
}

/// Explains why `text` is not a valid code of `kind` (GTIN, PZN or SSCC). `digits` is the expected number of digits.
///
/// `is_valid` checks a candidate; it is used to find the right check digit.
pub fn numeric_code(name: &str, text: &str, kind: &str, digits: &str, is_valid: impl Fn(&str) -> bool) -> Problem {
    let problem = |cause| value(name, text, cause).with("kind", kind);
    if !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return problem("invalid.digits");
    }
    let stem = text.get(..text.len().saturating_sub(1)).unwrap_or_default();
    match (0..10).find(|digit| is_valid(&format!("{stem}{digit}"))) {
        Some(digit) => problem("invalid.check-digit").with("expected", digit),
        // The length is right but no check digit is valid. This happens for a PZN whose checksum is 10.
        None if text.len().to_string() == digits => problem("invalid.value"),
        None => problem("invalid.length").with("expected", digits).with("found", text.len()),
    }
}

/// Explains why `text` is not a lot number or serial number.
pub fn opaque_text(name: &str, text: &str, error: IdentityError) -> Problem {
    match text.chars().find(|c| !u8::try_from(*c).is_ok_and(is_cset82)) {
        Some(c) => value(name, text, "invalid.character").with("found", printable_name(&c.to_string())),
        None if error == IdentityError::Length => value(name, text, "invalid.text-length").with("found", text.len()),
        None => value(name, text, "invalid.value"),
    }
}

/// Converts a list error to a node error.
pub fn to_node_error(cause: &medproof_lists::ListError) -> NodeError {
    cause.values().iter().fold(NodeError::new(cause.code()), |error, (name, value)| error.with(name, value))
}

const MAX_QUOTED_CHARS: usize = 40;

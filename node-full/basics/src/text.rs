//! Rejects control and bidirectional characters in names, and removes them from terminal output.
//!
//! The node rejects these characters in new input. The ledger's rules must keep accepting some of them so that old
//! chains still replay, so the node also replaces them when it displays text.

use crate::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::info::{MemberInfo, ProductInfo};
use medproof_epcis::text::code_point;
pub use medproof_epcis::text::{is_unsafe_in_name, is_unsafe_in_text};
use medproof_rules::body::Act;
use serde_json::value::RawValue;
use std::collections::BTreeMap;

/// Fails if `name` contains a control or bidirectional character. The error mentions `field`.
pub fn check_name(field: &str, name: &str) -> Result {
    name.chars().find(|c| is_unsafe_in_name(*c)).map_or(Ok(()), |c| Err(unsafe_character_error(field, c)))
}

/// Replaces every character that is unsafe in a name with U+FFFD.
pub fn printable_name(name: &str) -> String {
    name.replace(is_unsafe_in_name, "\u{fffd}")
}

/// Replaces characters that are unsafe on a terminal with U+FFFD. This includes a lone carriage return, which would
/// overwrite the line.
pub fn printable(text: &str) -> String {
    text.replace("\r\n", "\n").replace(|c| c == '\r' || is_unsafe_in_text(c), "\u{fffd}")
}

/// Makes compact JSON safe for a terminal without changing its value.
pub fn printable_json(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len());
    for c in json.chars() {
        if is_unsafe_in_name(c) {
            escaped.push_str(&format!("\\u{:04x}", u32::from(c)));
        } else {
            escaped.push(c);
        }
    }
    escaped
}

/// Fails if an action would put a name with unsafe characters on the ledger.
pub fn check_act(act: &Act) -> Result {
    let found = match act {
        Act::ProductRegister(act) => unsafe_in_product(&act.info),
        Act::ProductChange(act) => unsafe_in_product(&act.info),
        Act::ProductRecord(act) | Act::ProductTakeOver(act) => unsafe_in_product(&act.info),
        Act::ListName(act) => unsafe_in_product(&act.info),
        Act::ProductDispute(act) => act.info.as_ref().and_then(unsafe_in_product),
        Act::MemberAdmit(act) => unsafe_in_member(&act.info),
        Act::MemberChange(act) => unsafe_in_member(&act.info),
        _ => None,
    };
    found.map_or(Ok(()), |(field, c)| Err(unsafe_character_error(field, c)))
}

/// Searches a product's fields for an unsafe character. Returns the first affected field and the character.
pub fn unsafe_in_product(info: &ProductInfo) -> Option<(&'static str, char)> {
    first_unsafe([
        ("name_zh", &info.name_zh),
        ("name_en", &info.name_en),
        ("holder", &info.holder),
        ("form", &info.form),
        ("strength", &info.strength),
        ("pack_size", &info.pack_size),
        ("approval_number", &info.approval_number),
        ("atc", &info.atc),
    ])
}

/// Checks every key and string of a JSON document for unsafe characters. Ignores malformed JSON, which the caller's
/// parser will reject.
///
/// Strings nested under one of the `NAME_KEYS` are checked as names. All others get the less strict check for free
/// text.
pub fn check_json(json: &str) -> Result {
    find_in_json(json.trim_start(), false, MAX_DEPTH)
        .map_or(Ok(()), |(path, c)| Err(unsafe_character_error(path.trim_start_matches('.'), c)))
}

fn find_in_json(json: &str, is_name: bool, depth: usize) -> Option<(String, char)> {
    let depth = depth.checked_sub(1)?;
    match json.as_bytes().first()? {
        b'"' => {
            let is_unsafe = if is_name { is_unsafe_in_name } else { is_unsafe_in_text };
            let text: String = serde_json::from_str(json).ok()?;
            // Allow surrounding tabs and line breaks: they are often pasted along with a name, and the request handlers
            // trim them.
            text.trim_matches(['\t', '\n', '\r']).chars().find(|c| is_unsafe(*c)).map(|c| (String::new(), c))
        }
        b'[' => serde_json::from_str::<Vec<&RawValue>>(json).ok()?.iter().enumerate().find_map(|(index, element)| {
            find_in_json(element.get(), is_name, depth).map(|(path, c)| (format!("[{index}]{path}"), c))
        }),
        b'{' => serde_json::from_str::<BTreeMap<String, &RawValue>>(json).ok()?.iter().find_map(|(key, member)| {
            let in_key = key.chars().find(|c| is_unsafe_in_name(*c)).map(|c| (String::new(), c));
            let is_name = is_name || NAME_KEYS.contains(&key.as_str());
            let (path, c) = in_key.or_else(|| find_in_json(member.get(), is_name, depth))?;
            Some((format!(".{key}{path}"), c))
        }),
        _ => None,
    }
}

fn unsafe_in_member(info: &MemberInfo) -> Option<(&'static str, char)> {
    let domains = info.domains.iter().map(|domain| ("domains", domain));
    first_unsafe(
        [("name_zh", &info.name_zh), ("name_en", &info.name_en), ("gln", &info.gln)].into_iter().chain(domains),
    )
}

fn first_unsafe<'t>(fields: impl IntoIterator<Item = (&'static str, &'t String)>) -> Option<(&'static str, char)> {
    fields.into_iter().find_map(|(field, text)| Some((field, text.chars().find(|c| is_unsafe_in_name(*c))?)))
}

fn unsafe_character_error(field: &str, c: char) -> NodeError {
    let field: String = field.chars().take(MAX_FIELD_CHARS).collect();
    NodeError::new(Code::RequestCharacter).with("name", printable_name(&field)).with("cause", code_point(c))
}

/// The JSON keys, in this API and in FHIR, whose values are displayed on a single line.
const NAME_KEYS: [&str; 3] = ["name", "display", "lotNumber"];

/// The maximum JSON nesting depth to check. It is deeper than any request parser accepts.
const MAX_DEPTH: usize = 130;

const MAX_FIELD_CHARS: usize = 120;

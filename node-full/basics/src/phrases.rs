//! Short texts that have no error code: command output and prompts, table headings, and explanations of invalid input.
//!
//! `phrases.json` has each phrase in English and Chinese. They are kept out of the message catalogue, because every
//! client downloads the catalogue.

use crate::messages::Language;
use std::{collections::BTreeMap, fmt::Display, sync::LazyLock};

/// Renders the phrase `key`, replacing each `{placeholder}` with its value. An unknown key renders as itself.
pub fn phrase(key: &str, values: &[(&str, &dyn Display)], language: Language) -> String {
    let Some([english, chinese]) = PHRASES.get(key) else { return key.to_owned() };
    let template = if language == Language::Chinese { chinese } else { english };
    // Fill all placeholders in a single pass over the template, so that braces inside a value are never treated as a
    // placeholder.
    let mut parts = template.split('{');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for (name, rest) in parts.filter_map(|part| part.split_once('}')) {
        text.extend(values.iter().find(|(known, _)| *known == name).map(|(_, value)| value.to_string()));
        text.push_str(rest);
    }
    text
}

/// The name under which an error can store a phrase key among its placeholder values. That phrase then provides the
/// error's detail text.
pub const CAUSE_PHRASE: &str = "cause_phrase";

static PHRASES: LazyLock<BTreeMap<String, [String; 2]>> =
    LazyLock::new(|| serde_json::from_str(include_str!("phrases.json")).unwrap_or_default());

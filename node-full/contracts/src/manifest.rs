//! A contract's description: `contract.toml` in its source, and the custom section `medproof` in its module.

use crate::{EntryPoint, invalid, parameters::ContractParameter};
use medproof_basics::{error::Result, messages::Language, text};
use medproof_rules::{
    contract::{ContractMessage, TRIGGERS, TriggerSet},
    kind,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use wasmparser::{Parser, Payload};

/// A contract's name, triggers, parameters, queries and sentences.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ContractManifest")]
pub struct Manifest {
    /// A short name of lower-case letters, digits and hyphens.
    pub name: String,
    /// The name shown to staff.
    pub title: BilingualText,
    /// One or two sentences about its effect.
    pub description: BilingualText,
    /// Present if it runs on the ledger. In a node contract, this is the part that the contract calls.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ledger: Option<LedgerPart>,
    /// Present if it is a node contract.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub node: Option<NodePart>,
    /// The fields of the form that switches it on.
    #[serde(default)]
    pub parameters: Vec<ContractParameter>,
    /// The questions that it answers.
    #[serde(default)]
    pub queries: Vec<ContractQuery>,
    /// Its sentences by key. `{name}` is a placeholder; `{name:product}` and `{name:member}` show a name for a code.
    #[serde(default)]
    pub messages: BTreeMap<String, BilingualText>,
}

/// A text in English and Chinese.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BilingualText {
    /// The English text.
    pub en: String,
    /// The Chinese text.
    pub zh: String,
}

/// The settings of a contract's part on the ledger.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LedgerPart {
    /// The kinds of a follower's events that run it, such as `receive`.
    #[serde(default)]
    pub triggers: Vec<String>,
    /// Whether other members may follow it, and so share its parameters and state.
    #[serde(default)]
    pub shared: bool,
}

/// The settings of a node contract.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NodePart {
    /// The kinds of events after which it runs.
    #[serde(default)]
    pub triggers: Vec<String>,
    /// The interval at which it also runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timer_minutes: Option<u32>,
    /// The data that it sees.
    #[serde(default)]
    pub reads: Vec<NodeData>,
}

/// The data that a node contract can see.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum NodeData {
    /// Stock and reorder levels.
    Stock,
    /// Orders, receipts and invoices.
    Orders,
}

/// A question that a contract answers.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ContractQuery {
    /// Its name.
    pub name: String,
    /// Its label.
    pub label: BilingualText,
    /// The fields of its argument.
    #[serde(default)]
    pub parameters: Vec<ContractParameter>,
}

impl BilingualText {
    /// Builds both texts with one function.
    pub fn new(text: impl Fn(Language) -> String) -> Self {
        Self { en: text(Language::English), zh: text(Language::Chinese) }
    }

    /// Returns the text in `language`.
    pub fn get(&self, language: Language) -> &str {
        if language == Language::Chinese { &self.zh } else { &self.en }
    }
}

impl Manifest {
    /// Parses and validates `contract.toml`.
    pub fn from_toml(text: &str) -> Result<Self> {
        toml::from_str::<Self>(text).map_err(|error| invalid(format_args!("contract.toml: {error}")))?.validated()
    }

    /// Reads and validates the manifest of a module.
    pub fn of_module(wasm: &[u8]) -> Result<Self> {
        for payload in Parser::new(0).parse_all(wasm) {
            if let Payload::CustomSection(section) = payload.map_err(invalid)?
                && section.name() == SECTION
            {
                return serde_json::from_slice::<Self>(section.data()).map_err(invalid)?.validated();
            }
        }
        Err(invalid("the module has no manifest; build it with `medproof contract build`"))
    }

    /// Appends the manifest to a module.
    pub fn append_to(&self, wasm: &mut Vec<u8>) -> Result {
        let json = serde_json::to_vec(self).map_err(invalid)?;
        // A custom section is 0 ‖ size ‖ name ‖ data. The size is LEB128, here padded to five bytes.
        let size = 1 + SECTION.len() + json.len();
        wasm.push(0);
        wasm.extend((0..5).map(|byte| (size >> (7 * byte)) as u8 & 0x7f | if byte < 4 { 0x80 } else { 0 }));
        wasm.push(SECTION.len() as u8);
        wasm.extend(SECTION.bytes().chain(json));
        Ok(())
    }

    /// Returns the ledger triggers. Returns `None` if one of them cannot run a contract.
    pub fn ledger_triggers(&self) -> Option<TriggerSet> {
        let names = self.ledger.iter().flat_map(|part| &part.triggers);
        TriggerSet::new(names.map(|name| Some(kind::find_by_name(name)?.number)).collect::<Option<Vec<_>>>()?)
    }

    /// Renders a message. `name_of` maps a placeholder's type, such as `product`, and its value to a name.
    pub fn render(
        &self,
        message: &ContractMessage,
        language: Language,
        name_of: &dyn Fn(&str, &str) -> Option<String>,
    ) -> String {
        let Some(template) = self.messages.get(&message.key) else {
            let values = message.values.iter().map(|(name, value)| format!(" {name}={value}"));
            return text::printable_name(&format!("{}{}", message.key, values.collect::<String>()));
        };
        let mut parts = template.get(language).split('{');
        let mut sentence = parts.next().unwrap_or_default().to_owned();
        for (placeholder, rest) in parts.map(|part| part.split_once('}').unwrap_or(("", part))) {
            let (name, value_type) = placeholder.split_once(':').unwrap_or((placeholder, ""));
            let value = message.values.iter().find(|(known, _)| known == name).map_or("?", |(_, value)| value);
            sentence.push_str(name_of(value_type, value).as_deref().unwrap_or(value));
            sentence.push_str(rest);
        }
        text::printable_name(&sentence)
    }

    /// Lists the functions that the module must export.
    pub(crate) fn entry_points(&self) -> impl Iterator<Item = EntryPoint> {
        let (event, node) =
            (self.ledger.as_ref().map(|_| EntryPoint::Event), self.node.as_ref().map(|_| EntryPoint::Node));
        [event, node, self.queries.first().map(|_| EntryPoint::Query)].into_iter().flatten()
    }

    fn validated(self) -> Result<Self> {
        self.check_places()
            .and_then(|()| self.check_fields())
            .map_err(|cause| invalid(format_args!("contract.toml: {cause}")))?;
        Ok(self)
    }

    fn check_places(&self) -> std::result::Result<(), String> {
        if self.ledger_triggers().is_none() {
            let allowed: Vec<_> = TRIGGERS.into_iter().filter_map(kind::find).map(|kind| kind.name).collect();
            return Err(format!("the triggers of a ledger contract are {}", allowed.join(", ")));
        }
        let Some(node) = &self.node else {
            return self.ledger.as_ref().map(drop).ok_or_else(|| "`[ledger]` or `[node]` is missing".into());
        };
        if let Some(name) = node.triggers.iter().find(|name| kind::find_by_name(name).is_none()) {
            return Err(format!("`{name}` is not a kind of event"));
        }
        if node.timer_minutes == Some(0) || (node.timer_minutes.is_none() && node.triggers.is_empty()) {
            return Err("`[node]` needs triggers, or `timer_minutes` of at least 1".into());
        }
        if self.ledger.as_ref().is_some_and(|ledger| !ledger.shared || !ledger.triggers.is_empty()) {
            return Err("the ledger part of a node contract needs `shared = true` and no triggers".into());
        }
        Ok(())
    }

    fn check_fields(&self) -> std::result::Result<(), String> {
        check_names([&self.name])?;
        check_names(self.messages.keys())?;
        check_names(self.queries.iter().map(|query| &query.name))?;
        let placeholders =
            self.messages.values().flat_map(|text| [&text.en, &text.zh]).flat_map(|text| text.split('{').skip(1));
        let mut types = placeholders.filter_map(|rest| Some(rest.split_once('}')?.0.split_once(':')?.1));
        if let Some(unknown) = types.find(|name| !["product", "member"].contains(name)) {
            return Err(format!("a placeholder has the type `{unknown}`; the types are `product` and `member`"));
        }
        let mut texts: Vec<_> = [&self.title, &self.description].into_iter().chain(self.messages.values()).collect();
        texts.extend(self.queries.iter().map(|query| &query.label));
        for form in self.queries.iter().map(|query| &query.parameters).chain([&self.parameters]) {
            check_names(form.iter().map(|parameter| &parameter.name))?;
            texts.extend(form.iter().map(|parameter| &parameter.label));
            if let Some(parameter) = form.iter().find(|parameter| !parameter.has_valid_default()) {
                return Err(format!("the default of `{}` does not fit its type or range", parameter.name));
            }
        }
        let is_valid = |text: &String| {
            (1..=MAX_TEXT_CHARS).contains(&text.chars().count()) && !text.contains(text::is_unsafe_in_name)
        };
        match texts.into_iter().find(|text| !is_valid(&text.en) || !is_valid(&text.zh)) {
            Some(text) => {
                Err(format!("each text needs one line of 1 to {MAX_TEXT_CHARS} characters in both languages: {text:?}"))
            }
            None => Ok(()),
        }
    }
}

/// Checks that the names are well-formed and distinct.
fn check_names<'a>(names: impl IntoIterator<Item = &'a String>) -> std::result::Result<(), String> {
    let mut seen = BTreeSet::new();
    for name in names {
        let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-' || c == '_';
        if !(1..=MAX_NAME_BYTES).contains(&name.len()) || !name.chars().all(is_allowed) {
            return Err(format!("`{name}` must have 1 to {MAX_NAME_BYTES} lower-case letters, digits, `-` or `_`"));
        }
        if !seen.insert(name) {
            return Err(format!("`{name}` is declared twice"));
        }
    }
    Ok(())
}

const SECTION: &str = "medproof";
const MAX_NAME_BYTES: usize = 40;
const MAX_TEXT_CHARS: usize = 400;

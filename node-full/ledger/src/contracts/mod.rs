//! The node's side of ledger contracts: their programs, their sentences, and the attachments of outgoing events.

mod attachment;

pub use attachment::OverrideRequest;
pub(crate) use attachment::attachment_for;

use crate::index::LedgerIndex;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    identifiers::parse_product,
    messages::Language,
};
use medproof_contracts::{Manifest, Program, cache, manifest::BilingualText};
use medproof_core::{hash::Digest, identity::MemberId, leaf::ContractId};
use medproof_rules::{
    Refusal, Rule,
    contract::{ContractLeaves, ContractMessage, ContractRefusal},
};
use std::sync::Arc;

/// Returns the program of published code.
pub fn program(mut index: LedgerIndex<'_>, code: &Digest) -> Result<Arc<Program>> {
    match cache::get(code) {
        Some(program) => Ok(program),
        None => cache::insert(&index.code(code)?.ok_or_else(|| NodeError::new(Rule::ContractCodeAbsent))?),
    }
}

/// Returns the manifest of published code, or `None` if the code or its manifest is invalid.
pub fn manifest(index: LedgerIndex<'_>, code: &Digest) -> Option<Manifest> {
    program(index, code).ok()?.manifest().ok().cloned()
}

/// Renders a contract's message in both languages, with the names of products and members. Without a manifest, the
/// result is the message's key.
pub fn sentence(index: LedgerIndex<'_>, manifest: Option<&Manifest>, message: &ContractMessage) -> BilingualText {
    BilingualText::new(|language| match manifest {
        Some(manifest) => manifest.render(message, language, &|kind, value| name(index, kind, value, language)),
        None => medproof_basics::text::printable_name(&message.key),
    })
}

/// Converts a refusal to an error. If a contract caused it, the error carries the contract's name and sentence.
pub fn refusal_error(index: LedgerIndex<'_>, refusal: Refusal, details: Option<&ContractRefusal>) -> NodeError {
    let error = NodeError::from(refusal);
    let Some(details) = details else { return error };
    let manifest = manifest(index, &details.code);
    let title = manifest.as_ref().map(|manifest| manifest.title.clone()).unwrap_or_default();
    let error = error.with(CONTRACT, details.contract.0).with("name", title.en).with("name.zh", title.zh);
    match &details.cause {
        Ok(message) => {
            let sentence = sentence(index, manifest.as_ref(), message);
            let about = ["product", "lot"]
                .into_iter()
                .filter_map(|name| Some((name, &message.values.iter().find(|(known, _)| known == name)?.1)));
            let error = about.fold(error, |error, (name, value)| error.with(name, value));
            error.with("sentence", sentence.en).with("sentence.zh", sentence.zh)
        }
        Err(cause) => error.with("cause", cause),
    }
}

/// Returns the contract whose refusal or failure `error` reports.
pub fn refusing_contract(error: &NodeError) -> Option<ContractId> {
    let is_of_contract = matches!(error.code(), Code::Rule(Rule::ContractRefused | Rule::ContractFailed));
    let (_, number) = error.values().iter().find(|(name, _)| is_of_contract && *name == CONTRACT)?;
    number.parse().ok().map(ContractId)
}

/// Returns the name of a product or member. It falls back to the other language.
fn name(index: LedgerIndex<'_>, kind: &str, value: &str, language: Language) -> Option<String> {
    let (english, chinese, strength) = match kind {
        "product" => {
            index.product_info(&parse_product(value)?).ok()?.map(|it| (it.name_en, it.name_zh, it.strength))?
        }
        "member" => {
            index.member(MemberId(value.parse().ok()?)).ok()?.map(|it| (it.name_en, it.name_zh, String::new()))?
        }
        _ => return None,
    };
    let names = if language == Language::Chinese { [chinese, english] } else { [english, chinese] };
    let name = names.into_iter().find(|name| !name.is_empty())?;
    Some(if name.contains(&strength) { name } else { format!("{name} {strength}") })
}

const CONTRACT: &str = "contract";

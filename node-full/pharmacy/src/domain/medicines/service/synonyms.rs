//! Stores the generic names that a member's staff have given to brands and abbreviations.

use super::super::types::synonyms::{MedicineSynonym, MedicineSynonyms};
use medproof_basics::{
    db::{Json, Readable, Table, Transaction},
    error::Result,
    search::medicine_keys::{bare_label, label},
};
use medproof_core::{identity::MemberId, info::ProductInfo};
use medproof_ledger::node::Node;

/// Lists the member's synonyms.
pub fn list(node: &Node, member: MemberId) -> Result<MedicineSynonyms> {
    Ok(MedicineSynonyms { synonyms: SYNONYMS.under(&node.view(), &member).values().collect::<Result<_>>()? })
}

pub(crate) fn generic_name(rows: &impl Readable, member: MemberId, name: &str) -> Result<Option<String>> {
    for key in [label(name), bare_label(name)] {
        if let Some(found) = SYNONYMS.get(rows, &(member, key))? {
            return Ok(Some(found.generic_name));
        }
    }
    Ok(None)
}

/// Adds a product's generic name to its details, in brackets, for comparing them with a recall.
pub(crate) fn expand(rows: &impl Readable, member: MemberId, info: &ProductInfo) -> Result<ProductInfo> {
    let mut expanded = info.clone();
    for name in [&info.name_zh, &info.name_en].into_iter().filter(|name| !name.is_empty()) {
        if let Some(generic) = generic_name(rows, member, name)? {
            let field = if generic.is_ascii() { &mut expanded.name_en } else { &mut expanded.name_zh };
            *field = format!("{field} ({generic})");
        }
    }
    Ok(expanded)
}

pub(crate) fn save(tx: &Transaction<'_>, member: MemberId, synonym: &MedicineSynonym) -> Result {
    SYNONYMS.set(tx, &(member, label(&synonym.name)), Some(synonym).filter(|it| !it.generic_name.is_empty()))
}

const SYNONYMS: Table<(MemberId, String), Json<MedicineSynonym>> = Table::new("medicine-synonym");

//! Stores the generic names that a member's staff have given to brands and abbreviations.

use super::super::types::synonyms::{MedicineSynonym, MedicineSynonyms};
use medproof_basics::{
    db::{IndexEntries, Json, Readable, Table, Terminated, Transaction},
    error::Result,
    search::medicine_keys::{NAME, bare_label, label, of_name},
};
use medproof_core::{identity::MemberId, info::ProductInfo};
use medproof_ledger::node::Node;
use std::collections::BTreeSet;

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
    if !has_any(rows, member)? {
        return Ok(expanded);
    }
    for name in [&info.name_zh, &info.name_en].into_iter().filter(|name| !name.is_empty()) {
        if let Some(generic) = generic_name(rows, member, name)? {
            let field = if generic.is_ascii() { &mut expanded.name_en } else { &mut expanded.name_zh };
            *field = format!("{field} ({generic})");
        }
    }
    Ok(expanded)
}

/// Adds the keys of the brands that staff have given one of these generic names, for a letter that states only the brand.
pub(crate) fn with_brands(rows: &impl Readable, member: MemberId, keys: BTreeSet<String>) -> Result<BTreeSet<String>> {
    let mut found = BTreeSet::new();
    for key in keys.iter().filter(|key| key.starts_with(NAME)) {
        for row in BY_GENERIC_NAME.under(rows, &(member, Terminated(key.clone()))).keys() {
            found.extend(of_name(&row?.2).into_iter().next());
        }
    }
    found.extend(keys);
    Ok(found)
}

pub(crate) fn save(tx: &Transaction<'_>, member: MemberId, synonym: &MedicineSynonym) -> Result {
    SYNONYMS.set(tx, &(member, label(&synonym.name)), Some(synonym).filter(|it| !it.generic_name.is_empty()))
}

fn has_any(rows: &impl Readable, member: MemberId) -> Result<bool> {
    Ok(SYNONYMS.under(rows, &member).limit(1).keys().next().transpose()?.is_some())
}

fn index_synonym((member, label): &(MemberId, String), synonym: &MedicineSynonym, entries: &mut IndexEntries) {
    for key in of_name(&synonym.generic_name).into_iter().filter(|key| key.starts_with(NAME)) {
        entries.add(BY_GENERIC_NAME, &(*member, Terminated(key), label.clone()), &());
    }
}

const SYNONYMS: Table<(MemberId, String), Json<MedicineSynonym>> =
    Table::new("medicine-synonym").with_indexes(index_synonym);
const BY_GENERIC_NAME: Table<(MemberId, Terminated, String), ()> = Table::new("medicine-synonym-generic");

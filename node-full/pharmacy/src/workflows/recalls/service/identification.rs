//! Takes a pharmacist's answer about a name in patients' records.

use super::review;
use crate::domain::{
    medicines::{
        service::{changes, synonyms},
        types::synonyms::MedicineSynonym,
    },
    restrictions::letters::{medicines::MedicineFinder, store, unidentified},
    trade::service::orders::checked_text,
};
use medproof_basics::search::{medicine_keys, name_kind::NameKinds};
use medproof_core::identity::MemberId;
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use medproof_records::PatientRecordStore;

/// Stores or removes a synonym, and reopens the closed letters that gain a patient.
pub fn identify(
    node: &Node,
    records: &PatientRecordStore,
    member: MemberId,
    new: &MedicineSynonym,
) -> Result<MedicineSynonym, Problem> {
    let stated = new.generic_name.trim();
    let generic_name = if stated.is_empty() { String::new() } else { checked_text("generic_name", stated)? };
    let synonym = MedicineSynonym { name: checked_text("name", &new.name)?, generic_name, ..*new };
    let view = node.view();
    let keys = medicine_keys::of_name(stated);
    let finder = MedicineFinder::new(LedgerIndex::new(&view), member);
    let mut products = finder.meant_by(&keys)?;
    let mut lines = Vec::new();
    for key in keys {
        lines.extend(store::lines_with(&view, member, key)?);
    }
    // A mistyped name would take the records off every list.
    if products.is_empty() && lines.is_empty() && !stated.is_empty() && !new.confirmed {
        return Err(invalid::value("generic_name", stated, "invalid.synonym-unknown").extra("is_confirmable", true));
    }
    let is_brand = NameKinds::of([&synonym.name]).is_only_brand();
    if is_brand && medicine_keys::label(stated) == medicine_keys::label(&synonym.name) && !new.confirmed {
        return Err(invalid::value("generic_name", stated, "invalid.synonym-brand").extra("is_confirmable", true));
    }
    // The name may be that of a recalled product, or the only one in a letter.
    let keys = medicine_keys::of_name(&synonym.name);
    products.extend(finder.meant_by(&keys)?);
    for key in keys {
        lines.extend(store::lines_with(&view, member, key)?);
    }
    let is_correction = synonyms::generic_name(&view, member, &synonym.name)?.is_some();
    node.db().write(member, |tx| {
        products.iter().try_for_each(|product| changes::note(tx, member, product))?;
        synonyms::save(tx, member, &synonym)
    })?;
    if is_correction {
        unidentified::refresh_all(node, &MedicineFinder::new(LedgerIndex::new(&node.view()), member))?;
    }
    review::reopen_letters(node, records, member, lines)?;
    Ok(synonym)
}

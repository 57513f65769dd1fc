//! Builds the patient's record of a dispensing, for any kind of stock.

use crate::domain::{
    medicines::{
        service::{own, record_name},
        types::quantity::BaseUnit,
    },
    restrictions::mixed,
};
use medproof_basics::{error::Result, messages::Language};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, PackId, ProductCode},
};
use medproof_ledger::index::LedgerIndex;
use medproof_records::{DispensedBatch, DispensedPack, POSSIBLE_BATCH, ResourceId, add_codings, record_for_product};
use serde_json::{Value, json};

/// The medicine that a patient got.
pub(super) struct Given<'a> {
    pub(super) member: MemberId,
    /// The code under which the batch is on the ledger.
    pub(super) product: &'a ProductCode,
    pub(super) pack: Option<&'a PackId>,
    pub(super) lot: &'a Lot,
    pub(super) time: UnixMillis,
    pub(super) amount: (u16, BaseUnit),
    /// Whether it is one base unit. Only that can be a vaccination; a box of ten doses is a dispensing.
    pub(super) is_one_unit: bool,
}

impl Given<'_> {
    /// Builds the `MedicationDispense` or `Immunization`, with the member's own name and expiry date.
    pub(super) fn to_fhir(&self, index: &LedgerIndex<'_>, patient: ResourceId) -> Result<Value> {
        let info = own::info(index, self.member, self.product)?;
        let name = &record_name(info.as_ref());
        let leaf = index.lot(self.product, self.lot)?;
        let expiry = leaf.map(|leaf| own::expiry(index, self.member, self.product, &leaf)).transpose()?;
        let patient = &patient.to_string();
        let (lot, time) = (Some(self.lot.as_str()), self.time);
        let mut resource = match self.pack {
            Some(pack) => DispensedPack { patient, pack, name, lot, expiry, time }.to_fhir(),
            None => DispensedBatch { patient, product: self.product, name, lot, expiry, time }.to_fhir(),
        };
        if let Value::Object(members) = &mut resource {
            let (value, unit) = self.amount;
            members.insert("quantity".into(), json!({ "value": value, "unit": unit.name(1, Language::English) }));
        }
        if let Some(info) = info {
            add_codings(&mut resource, &info.atc);
            resource = if self.is_one_unit { record_for_product(resource, &info) } else { resource };
        }
        for other in mixed::others(index, self.member, (self.product, self.lot), time.0)? {
            if let Value::Object(members) = &mut resource
                && let Value::Array(extensions) = members.entry("extension").or_insert_with(|| json!([]))
            {
                extensions.push(json!({ "url": POSSIBLE_BATCH, "valueString": other.as_str() }));
            }
        }
        Ok(resource)
    }
}

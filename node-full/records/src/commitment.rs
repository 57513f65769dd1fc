//! Commitments to a record's fields. The ledger stores each commitment under a random record ID (see `format.md`,
//! "Disclosed records").
//!
//! Each field has its own salt, derived from a secret that is stored and erased with the record: `salt =
//! SHA-256("medproof record salt" ‖ secret 32 ‖ index u16)`. Undisclosed fields therefore cannot be guessed, and the
//! ledger reveals neither the patient nor the pack.

use crate::resource::FhirResource;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring,
};
use medproof_core::{
    disclosure::{self, DisclosedRecordField, Disclosure, MAX_VALUE_BYTES},
    hash::Digest,
    log::{InMemoryLog, LeafIndex},
};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

/// A record's ledger ID and the secret for its salts.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct CommitmentKey {
    record: [u8; 32],
    secret: [u8; 32],
}

impl CommitmentKey {
    /// Generates an ID and a secret. Fails if a field is too large to commit to.
    pub(crate) fn new(resource: &FhirResource) -> Result<Self> {
        if let Some(element) = resource.elements().find(|element| element.value.len() > MAX_VALUE_BYTES) {
            let error = NodeError::new(Code::RecordElementSize).with("name", crate::element::shortened(&element.path));
            return Err(error.with("most", MAX_VALUE_BYTES));
        }
        Ok(Self { record: keyring::random()?, secret: keyring::random()? })
    }

    /// Returns the record's ledger ID.
    pub(crate) const fn record(&self) -> &[u8; 32] {
        &self.record
    }

    /// Computes the commitment that goes on the ledger.
    pub(crate) fn digest(&self, resource: &FhirResource) -> Digest {
        let log = self.log(resource);
        disclosure::commitment(&self.record, count(&log), &log.root())
    }

    /// Returns the selected fields with their inclusion proofs. A field is selected if `names` contains its path or the
    /// path of an enclosing element.
    pub(crate) fn disclose(&self, resource: &FhirResource, names: &[&str]) -> Result<Disclosure> {
        let log = self.log(resource);
        let is_under = |path: &str, name: &str| {
            path.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
        };
        if let Some(name) = names.iter().find(|name| !resource.elements().any(|element| is_under(&element.path, name)))
        {
            return Err(NodeError::new(Code::RecordField).with("name", crate::element::shortened(name)));
        }
        let chosen = (0..).zip(resource.elements());
        let chosen = chosen.filter(|(_, element)| names.iter().any(|name| is_under(&element.path, name)));
        let fields = chosen.map(|(index, element)| {
            Some(DisclosedRecordField {
                index,
                name: element.path.clone(),
                value: element.value.clone().into_bytes(),
                salt: self.salt(index),
                proof: log.inclusion_proof(LeafIndex(u64::from(index)), log.size())?,
            })
        });
        let fields: Option<Vec<DisclosedRecordField>> = fields.collect();
        let disclosure = fields.and_then(|fields| Disclosure::new(self.record, count(&log), fields).ok());
        disclosure.ok_or_else(|| NodeError::new(Code::RecordDamaged))
    }

    fn log(&self, resource: &FhirResource) -> InMemoryLog {
        let mut log = InMemoryLog::new();
        for (index, element) in (0..).zip(resource.elements()) {
            log.append(disclosure::field_leaf(&self.salt(index), &element.path, element.value.as_bytes()));
        }
        log
    }

    fn salt(&self, index: u16) -> [u8; 32] {
        let hash = Sha256::new_with_prefix(SALT).chain_update(self.secret).chain_update(index.to_be_bytes());
        hash.finalize().into()
    }
}

/// Returns the field count. It fits in a `u16`, because a document has at most 1,000 elements.
fn count(log: &InMemoryLog) -> u16 {
    log.size().0 as u16
}

const SALT: &str = "medproof record salt";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::FhirResourceType;

    fn resource(note: &str) -> FhirResource {
        let text = format!(
            r#"{{"resourceType":"MedicationDispense","id":"x","meta":{{"versionId":"7"}},"status":"completed",
            "medicationCodeableConcept":{{"text":"Amoxicillin","coding":[{{"code":"J01CA04"}}]}},"note":[{{"text":"{note}"}}],
            "subject":{{"reference":"Patient/000102030405060708090a0b0c0d0e0f"}}}}"#
        );
        FhirResource::read(FhirResourceType::MedicationDispense, &text).expect("a resource")
    }

    #[test]
    fn disclosed_fields_match_the_commitment_and_reveal_nothing_else() {
        let resource = resource("secret");
        let key = CommitmentKey::new(&resource).expect("committed");
        for (names, count) in
            [(&["status"][..], 1), (&["medicationCodeableConcept"], 2), (&["note", "status"], 2), (&["note[0]"], 1)]
        {
            let disclosure = key.disclose(&resource, names).expect("disclosed");
            assert_eq!(disclosure.fields().len(), count, "{names:?}");
            assert_eq!(disclosure.commitment(), Ok(key.digest(&resource)));
        }
        let shown = format!("{:?}", key.disclose(&resource, &["status"]).expect("disclosed"));
        assert!(!shown.contains("secret") && !shown.contains("0001020304"));
        for name in ["stat", "meta", "id", "medication", ""] {
            let error = key.disclose(&resource, &[name]).expect_err(name);
            assert_eq!(error.code().as_str(), "record.field");
        }
    }

    #[test]
    fn identical_records_have_unrelated_commitments() {
        let resource = resource("x");
        let (one, two) = (CommitmentKey::new(&resource).expect("one"), CommitmentKey::new(&resource).expect("two"));
        assert_ne!(one.record(), two.record());
        assert_ne!(one.digest(&resource), two.digest(&resource));
        assert_ne!(one.salt(0), one.salt(1));
    }

    #[test]
    fn oversized_element_is_named_in_the_error() {
        let error = CommitmentKey::new(&resource(&"n".repeat(5_000))).expect_err("too long");
        assert_eq!(error.to_string(), "record.element-size name=`note[0].text` most=`4096`");
    }
}

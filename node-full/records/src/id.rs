//! Resource IDs on this node.

use crate::kind::FhirResourceType;
use medproof_basics::{
    code::Code,
    db::{Codec, CodecError},
    error::{NodeError, Result},
    keyring,
};
use medproof_core::{encoding::Reader, hash::Digest};
use sha2::{Digest as _, Sha256};
use std::{fmt, str::FromStr};

/// A resource ID: 16 random bytes for a patient, followed by 16 more for a record about that patient. All rows about
/// one patient therefore have adjacent keys. For a standalone medication (one not contained in a record), the patient
/// bytes are zero.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ResourceId {
    patient: [u8; 16],
    record: Option<[u8; 16]>,
}

impl ResourceId {
    /// The lowest ID, which sorts before all others.
    pub(crate) const MIN: Self = Self { patient: [0; 16], record: None };

    /// Derives the ID of a new patient. A retried request gets the same ID.
    pub(crate) fn new_patient(request_id: &Digest) -> Result<Self> {
        Ok(Self { patient: derive_bytes(request_id)?, record: None })
    }

    /// Derives the ID of a new record about this patient.
    pub(crate) fn new_record(self, request_id: &Digest) -> Result<Self> {
        Ok(Self { record: Some(derive_bytes(request_id)?), ..self })
    }

    /// Derives the ID of a new standalone medication.
    pub(crate) fn new_medicine(request_id: &Digest) -> Result<Self> {
        Self::MIN.new_record(request_id)
    }

    /// Returns the ID of the patient that the resource belongs to. For a patient, this is the ID itself.
    pub const fn patient(self) -> Self {
        Self { record: None, ..self }
    }

    /// Returns true if this is a patient's ID.
    pub const fn is_patient(self) -> bool {
        self.record.is_none()
    }

    /// Returns true if this is a standalone medication's ID.
    pub(crate) fn is_medicine(self) -> bool {
        !self.is_patient() && self.patient() == Self::MIN
    }

    /// Returns true if this is the ID of a record about a patient.
    pub(crate) fn is_record(self) -> bool {
        !self.is_patient() && !self.is_medicine()
    }

    /// Returns true if a resource of `kind` can have this ID.
    pub(crate) fn fits(self, kind: FhirResourceType) -> bool {
        match kind {
            FhirResourceType::Patient => self.is_patient(),
            FhirResourceType::Medication => self.is_medicine(),
            _ => self.is_record(),
        }
    }

    /// Returns the key prefix of the resource's rows.
    pub(crate) fn to_bytes(self) -> Vec<u8> {
        [&self.patient[..], self.record.as_ref().map_or(&[], |record| &record[..])].concat()
    }

    /// Returns the bytes of the patient's ID.
    pub(crate) const fn patient_bytes(self) -> [u8; 16] {
        self.patient
    }

    /// Parses an ID from its bytes.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (patient, record) = bytes.split_first_chunk()?;
        let record = if record.is_empty() { None } else { Some(record.try_into().ok()?) };
        Some(Self { patient: *patient, record })
    }
}

/// An ID has no length prefix, so fewer than 16 bytes may follow it in a key.
impl Codec for ResourceId {
    fn encode(&self, out: &mut Vec<u8>) {
        out.extend(self.to_bytes());
    }

    fn decode(reader: &mut Reader<'_>) -> std::result::Result<Self, CodecError> {
        let patient = reader.array()?;
        let record = if reader.rest().len() < 16 { None } else { Some(reader.array()?) };
        Ok(Self { patient, record })
    }
}

/// Derives 16 bytes from a request's idempotency digest, or returns random bytes if the digest is zero.
fn derive_bytes(request_id: &Digest) -> Result<[u8; 16]> {
    let bytes = if *request_id == Digest::ZERO { keyring::random()? } else { Sha256::digest(request_id.0).into() };
    Ok(*bytes.first_chunk().unwrap_or(&[0; 16]))
}

impl FromStr for ResourceId {
    type Err = NodeError;

    fn from_str(text: &str) -> Result<Self> {
        let bytes = keyring::bytes_from_hex(text);
        bytes.and_then(|bytes| Self::from_bytes(&bytes)).ok_or_else(|| NodeError::new(Code::RequestNotFound))
    }
}

impl fmt::Display for ResourceId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&keyring::to_hex(&self.to_bytes()))
    }
}

impl fmt::Debug for ResourceId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}

//! The cause and the risk of a recall, as values for programs.

use crate::{ClientError, StoredAnswer};
use medproof_core::answer::{self, Facts, RecallCause, RecallGrounds, RecallRisk};

/// The cause and the risk of a recall.
#[uniffi::remote(Record)]
pub struct RecallGrounds {
    /// The cause, if one is stated.
    pub cause: Option<RecallCause>,
    /// The most serious class that is stated.
    pub risk: Option<RecallRisk>,
}

/// The cause of a recall.
#[uniffi::remote(Enum)]
pub enum RecallCause {
    /// A quality defect.
    Quality,
    /// Contaminated, or not sterile.
    Contaminated,
    /// Too much, too little, or a different medicine.
    Contents,
    /// A wrong label or leaflet.
    Label,
    /// Damaged packs.
    Damaged,
    /// Wrong storage or transport.
    Storage,
    /// Falsified packs.
    Falsified,
    /// Side effects.
    SideEffects,
}

/// The possible harm from recalled medicine.
#[uniffi::remote(Enum)]
pub enum RecallRisk {
    /// Class 1: death or lasting harm.
    Serious,
    /// Class 2: temporary harm.
    Temporary,
    /// Class 3: harm is not likely.
    Unlikely,
}

/// Returns the grounds of an answer's recall, or those of one of its recalled batches.
#[uniffi::export]
pub fn recall_grounds(stored: StoredAnswer, batch: Option<String>) -> Result<RecallGrounds, ClientError> {
    Ok(answer::recall_grounds(&Facts::decode(&stored.facts)?, &stored.replies.into(), batch.as_deref())?)
}

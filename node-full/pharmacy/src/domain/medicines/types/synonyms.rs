//! The brands and abbreviations in patients' records, with their generic names.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The meaning of a name in patients' records or in stock. Recalls use it; prescriptions do not.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct MedicineSynonym {
    /// The name in the records, or their code if they have no name. Case and amounts do not matter.
    pub name: String,
    /// The generic name. An empty one removes the entry.
    pub generic_name: String,
    /// True accepts a generic name that no medicine or recall letter here has.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub confirmed: bool,
}

/// A member's synonyms.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct MedicineSynonyms {
    /// The entries, by name.
    pub synonyms: Vec<MedicineSynonym>,
}

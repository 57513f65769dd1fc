//! The choices that each member makes for its own pharmacy.

use super::money;
use medproof_basics::{
    db::{Json, Readable, Table},
    error::NodeError,
};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, problem::Problem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A member's settings.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PharmacySettings {
    /// Whether each dispensing to a patient is compared with their prescriptions.
    pub checks_prescriptions: bool,
    /// The number of days for which a prescription without an end date is valid.
    pub prescription_days: u16,
    /// False while nobody has chosen `prescription_days`.
    #[serde(default)]
    pub is_validity_chosen: bool,
    /// Whether receiving a controlled medicine, or taking it out of stock, needs a second person.
    pub requires_countersigner: bool,
    /// The ISO 4217 code of the currency. Prices in another one count as missing.
    pub currency: String,
}

/// A change of settings. A field that is left out keeps its value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SettingsChange {
    /// Whether each dispensing to a patient is compared with their prescriptions.
    pub checks_prescriptions: Option<bool>,
    /// The number of days for which a prescription without an end date is valid, from 1 to 3,650.
    pub prescription_days: Option<u16>,
    /// Whether receiving a controlled medicine, or taking it out of stock, needs a second person.
    pub requires_countersigner: Option<bool>,
    /// The ISO 4217 code of the currency.
    pub currency: Option<String>,
}

/// Returns a member's current settings.
pub fn get(node: &Node, member: MemberId) -> Result<PharmacySettings, NodeError> {
    read(&node.view(), member)
}

/// Reads a member's settings in a view or a transaction.
pub(crate) fn read(rows: &impl Readable, member: MemberId) -> Result<PharmacySettings, NodeError> {
    let stored = SETTINGS.get(rows, &member)?.unwrap_or_else(|| PharmacySettings {
        checks_prescriptions: false,
        prescription_days: DEFAULT_PRESCRIPTION_DAYS,
        is_validity_chosen: false,
        requires_countersigner: false,
        currency: "CNY".into(),
    });
    let is_validity_chosen = stored.is_validity_chosen || stored.prescription_days != DEFAULT_PRESCRIPTION_DAYS;
    Ok(PharmacySettings { is_validity_chosen, ..stored })
}

/// Changes a member's settings, and returns all of them.
pub fn change(node: &Node, member: MemberId, change: &SettingsChange) -> Result<PharmacySettings, Problem> {
    if let Some(days) = change.prescription_days.filter(|days| !(1..=MAX_PRESCRIPTION_DAYS).contains(days)) {
        let problem = invalid::value("prescription_days", &days.to_string(), "invalid.prescription-days");
        return Err(problem.with("max", MAX_PRESCRIPTION_DAYS));
    }
    let currency = change.currency.as_deref().map(money::currency).transpose()?;
    node.db().write(member, |tx| {
        let old = read(tx, member)?;
        let new = PharmacySettings {
            checks_prescriptions: change.checks_prescriptions.unwrap_or(old.checks_prescriptions),
            prescription_days: change.prescription_days.unwrap_or(old.prescription_days),
            is_validity_chosen: old.is_validity_chosen || change.prescription_days.is_some(),
            requires_countersigner: change.requires_countersigner.unwrap_or(old.requires_countersigner),
            currency: currency.unwrap_or(old.currency),
        };
        SETTINGS.insert(tx, &member, &new)?;
        Ok(new)
    })
}

const SETTINGS: Table<MemberId, Json<PharmacySettings>> = Table::new("pharmacy-settings");
const DEFAULT_PRESCRIPTION_DAYS: u16 = 90;
const MAX_PRESCRIPTION_DAYS: u16 = 3_650;

//! The authenticated caller of a request, with staff roles and purpose of use.

use serde::{Deserialize, Serialize};

/// The authenticated caller, as identified by the token.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a caller has exactly these fields")]
pub struct Caller {
    /// The name that the token issuer gave to the person or client application.
    pub subject: String,
    /// The member organisation that the caller acts for.
    pub member: medproof_core::identity::MemberId,
    /// The caller's staff roles at that member.
    pub staff: Vec<StaffRole>,
    /// The caller's stated reason for accessing data (HL7 purpose of use).
    pub purpose: Option<PurposeOfUse>,
}

/// The role of a person or client application in its organisation, as stated in the token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, clap::ValueEnum)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum StaffRole {
    /// Administers medicines on a ward.
    Nurse,
    /// Dispenses medicines.
    Pharmacist,
    /// Receives, stores and ships goods.
    GoodsIn,
    /// Quality assurance: releases and recalls.
    Qa,
    /// Maintains patient records.
    Records,
    /// Reads logs and statistics.
    Auditor,
    /// Runs the node.
    Admin,
    /// Works for the regulatory authority.
    Regulator,
    /// A patient, with access to their own records.
    Patient,
    /// An automated client, such as a warehouse system, pharmacy system or scanner.
    Machine,
}

/// The HL7 v3 purpose of use for accessing personal data or a pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, clap::ValueEnum)]
#[serde(rename_all = "UPPERCASE")]
#[value(rename_all = "UPPER")]
#[non_exhaustive]
pub enum PurposeOfUse {
    /// Treatment.
    Treat,
    /// Emergency treatment.
    Etreat,
    /// Healthcare operations.
    Hoperat,
    /// At the patient's request.
    Patrqt,
}

impl Caller {
    /// Returns the caller's own patient ID if this is a patient's token. Such a caller can see only that patient's
    /// data.
    pub fn own_patient(&self) -> Option<&str> {
        self.staff.contains(&StaffRole::Patient).then_some(&self.subject)
    }
}

impl StaffRole {
    /// All roles.
    pub const ALL: [Self; 10] = [
        Self::Nurse,
        Self::Pharmacist,
        Self::GoodsIn,
        Self::Qa,
        Self::Records,
        Self::Auditor,
        Self::Admin,
        Self::Regulator,
        Self::Patient,
        Self::Machine,
    ];

    /// Returns the name used in tokens.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Nurse => "nurse",
            Self::Pharmacist => "pharmacist",
            Self::GoodsIn => "goods-in",
            Self::Qa => "qa",
            Self::Records => "records",
            Self::Auditor => "auditor",
            Self::Admin => "admin",
            Self::Regulator => "regulator",
            Self::Patient => "patient",
            Self::Machine => "machine",
        }
    }

    /// Returns the default purpose for tokens with this role.
    pub const fn default_purpose(self) -> PurposeOfUse {
        match self {
            Self::Nurse | Self::Pharmacist => PurposeOfUse::Treat,
            Self::Patient => PurposeOfUse::Patrqt,
            _ => PurposeOfUse::Hoperat,
        }
    }
}

impl PurposeOfUse {
    /// All purposes.
    pub const ALL: [Self; 4] = [Self::Treat, Self::Etreat, Self::Hoperat, Self::Patrqt];

    /// Returns the code used in tokens.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Treat => "TREAT",
            Self::Etreat => "ETREAT",
            Self::Hoperat => "HOPERAT",
            Self::Patrqt => "PATRQT",
        }
    }
}

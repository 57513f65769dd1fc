//! The authenticated caller of a request, with staff roles and purpose of use.

use serde::{Deserialize, Serialize};

/// Who calls, by the token that was shown.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a caller is these things")]
pub struct Caller {
    /// The person or program, as the issuer names it.
    pub subject: String,
    /// The member that it acts for.
    pub member: medproof_core::identity::MemberId,
    /// What it is there.
    pub staff: Vec<Staff>,
    /// Why it calls.
    pub purpose: Option<Purpose>,
}

/// What a person or program is in its organisation; stands in the token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, clap::ValueEnum)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Staff {
    /// Gives medicines on a ward.
    Nurse,
    /// Dispenses.
    Pharmacist,
    /// Receives, stores, sends.
    GoodsIn,
    /// Answers for quality: releases, recalls.
    Qa,
    /// Keeps patients' records.
    Records,
    /// Reads logs and figures.
    Auditor,
    /// Runs the node.
    Admin,
    /// Works for the authority.
    Regulator,
    /// A patient, for the patient's own records.
    Patient,
    /// A program: warehouse system, pharmacy system, scanner.
    Machine,
}

/// Why a person's data or a pack is touched: purpose of use, HL7 v3.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, clap::ValueEnum)]
#[serde(rename_all = "UPPERCASE")]
#[value(rename_all = "UPPER")]
#[non_exhaustive]
pub enum Purpose {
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
    /// The name of the one patient whose data the caller may see, where the token was made for a patient.
    pub fn own_patient(&self) -> Option<&str> {
        self.staff.contains(&Staff::Patient).then_some(&self.subject)
    }
}

impl Staff {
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

    /// Its name in tokens.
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

    /// The purpose of a token for which none was named.
    pub const fn usual_purpose(self) -> Purpose {
        match self {
            Self::Nurse | Self::Pharmacist => Purpose::Treat,
            Self::Patient => Purpose::Patrqt,
            _ => Purpose::Hoperat,
        }
    }
}

impl Purpose {
    /// All purposes.
    pub const ALL: [Self; 4] = [Self::Treat, Self::Etreat, Self::Hoperat, Self::Patrqt];

    /// Its code in tokens.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Treat => "TREAT",
            Self::Etreat => "ETREAT",
            Self::Hoperat => "HOPERAT",
            Self::Patrqt => "PATRQT",
        }
    }
}

//! The roles that a member organisation can have on the ledger.

use clap::ValueEnum;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An organisation's role on the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "lowercase")]
#[repr(u8)]
pub enum Role {
    /// Admits, suspends, recalls.
    Regulator = 1,
    /// Registers products, lots and packs.
    Manufacturer = 2,
    /// Buys and sells.
    Wholesaler = 3,
    /// Receives, dispenses, keeps patients' records.
    Hospital = 4,
    /// Receives and dispenses.
    Pharmacy = 5,
}

impl Role {
    /// All roles, in numeric order.
    pub const ALL: [Self; 5] = [Self::Regulator, Self::Manufacturer, Self::Wholesaler, Self::Hospital, Self::Pharmacy];

    /// Returns this role's bit in the bitmask of roles that the ledger stores for each member organisation.
    pub const fn bit(self) -> u16 {
        1 << (self as u8 - 1)
    }

    /// Encodes roles as a bit set.
    pub fn bits(roles: &[Self]) -> u16 {
        roles.iter().fold(0, |bits, role| bits | role.bit())
    }

    /// Returns the known roles in a bit set.
    pub fn of_bits(bits: u16) -> Vec<Self> {
        Self::ALL.into_iter().filter(|role| bits & role.bit() != 0).collect()
    }
}

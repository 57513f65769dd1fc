//! The caller's policy: the purpose of the check, the source of the proof and its maximum age.

/// The role of the person checking the pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize), serde(rename_all = "kebab-case"))]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[repr(u8)]
#[expect(clippy::exhaustive_enums, reason = "the verdict table has one column for each")]
pub enum Purpose {
    /// A patient who was given the pack.
    Holder = 0,
    /// Someone about to buy it.
    Buyer = 1,
    /// Someone about to give it to a patient.
    Dispenser = 2,
    /// Someone taking delivery.
    Receiver = 3,
}

impl Purpose {
    /// All purposes, in the order of the table's columns.
    pub const ALL: [Self; 4] = [Self::Holder, Self::Buyer, Self::Dispenser, Self::Receiver];

    /// Returns the stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Holder => "holder",
            Self::Buyer => "buyer",
            Self::Dispenser => "dispenser",
            Self::Receiver => "receiver",
        }
    }

    /// Returns the default maximum age of a stored proof ([`ProofOrigin::Carried`]): 15 min for dispensers and receivers,
    /// otherwise 24 h.
    pub const fn default_max_age_carried_ms(self) -> u64 {
        match self {
            Self::Holder | Self::Buyer => 24 * 3_600_000,
            Self::Dispenser | Self::Receiver => 15 * 60_000,
        }
    }
}

/// The source of a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "a proof comes from a node or it does not")]
pub enum ProofOrigin {
    /// Just fetched from a node.
    Online,
    /// Stored earlier, for example in a cache or a QR code. Used only if no node responded.
    Carried,
}

/// The caller's policy. Times are in ms.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Policy {
    /// The role of the person checking the pack.
    pub purpose: Purpose,
    /// The source of the proof.
    pub mode: ProofOrigin,
    /// Maximum age of a proof from a node.
    pub max_age_online_ms: u64,
    /// Maximum age of a stored proof ([`ProofOrigin::Carried`]).
    pub max_age_carried_ms: u64,
    /// Maximum time a header may be ahead of this device's clock.
    pub clock_tolerance_ms: u64,
    /// Whether the verdict also carries those for the default policy of every purpose.
    pub(crate) has_all_purposes: bool,
}

impl Policy {
    /// Creates the default policy. Proofs from a node may be 5 min old, and the clock tolerance is 30 s. The age limit
    /// for stored proofs depends on `purpose`.
    pub const fn new(purpose: Purpose, mode: ProofOrigin) -> Self {
        Self {
            purpose,
            mode,
            max_age_online_ms: 5 * 60_000,
            max_age_carried_ms: purpose.default_max_age_carried_ms(),
            clock_tolerance_ms: 30_000,
            has_all_purposes: false,
        }
    }

    /// Asks for the verdicts of all purposes, so that the proof is verified only once.
    pub(crate) const fn with_all_purposes(self) -> Self {
        Self { has_all_purposes: true, ..self }
    }

    /// Returns the maximum proof age for the policy's mode.
    pub const fn max_age_ms(&self) -> u64 {
        match self.mode {
            ProofOrigin::Online => self.max_age_online_ms,
            ProofOrigin::Carried => self.max_age_carried_ms,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mode_sets_the_limit() {
        for purpose in Purpose::ALL {
            let minutes = if matches!(purpose, Purpose::Holder | Purpose::Buyer) { 24 * 60 } else { 15 };
            assert_eq!(Policy::new(purpose, ProofOrigin::Online).max_age_ms(), 5 * 60_000);
            assert_eq!(Policy::new(purpose, ProofOrigin::Carried).max_age_ms(), minutes * 60_000);
            assert_eq!(Policy::new(purpose, ProofOrigin::Carried).clock_tolerance_ms, 30_000);
        }
    }

    #[test]
    fn purposes_are_the_columns_of_the_table() {
        assert_eq!(Purpose::ALL.map(|purpose| purpose as usize), [0, 1, 2, 3]);
        assert_eq!(Purpose::ALL.map(Purpose::name), ["holder", "buyer", "dispenser", "receiver"]);
    }
}

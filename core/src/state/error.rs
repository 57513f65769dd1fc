//! State proof errors.

/// The reason a well-formed state proof is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum StateProofError {
    /// A node has one empty child, and its other child is empty or a leaf. A correctly built tree never has this shape.
    Forged,
    /// The proof's root is not the expected one.
    Root,
    /// The proof gives only the hash of a requested leaf's value, instead of the value itself.
    Withheld,
    /// The proof does not cover one of the requested paths.
    Incomplete,
    /// The proof contains a terminal node that no requested path needs.
    Superfluous,
    /// A value is empty or longer than [`MAX_VALUE_BYTES`](super::MAX_VALUE_BYTES).
    ValueLength,
}

impl StateProofError {
    /// Returns the stable reason code.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Forged => "trust.state.forged",
            Self::Root => "trust.state.root",
            Self::Withheld => "trust.state.withheld",
            Self::Incomplete => "trust.proof.incomplete",
            Self::Superfluous => "trust.proof.superfluous",
            Self::ValueLength => "trust.state.value-length",
        }
    }
}

impl core::fmt::Display for StateProofError {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(self.code())
    }
}

impl core::error::Error for StateProofError {}

#[cfg(test)]
mod tests {
    use super::StateProofError::{Forged, Incomplete, Root, Superfluous, ValueLength, Withheld};
    use std::{collections::BTreeSet, string::ToString};

    #[test]
    fn codes_are_distinct() {
        let errors = [Forged, Root, Withheld, Incomplete, Superfluous, ValueLength];
        let codes: BTreeSet<_> = errors.iter().map(ToString::to_string).collect();
        assert_eq!(codes.len(), errors.len());
        assert!(codes.iter().all(|code| code.starts_with("trust.state.") || code.starts_with("trust.proof.")));
    }
}

//! Argon2id password hashes and badge codes.

use argon2::{Argon2, PasswordHasher, PasswordVerifier};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring::{self, to_hex},
};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// A password hash in the PHC string format.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(transparent)]
pub(super) struct HashedPassword(String);

impl HashedPassword {
    pub(super) fn new(password: &str) -> Result<Self> {
        let hash = Argon2::default().hash_password(password.as_bytes());
        hash.map(|hash| Self(hash.to_string())).map_err(|_| NodeError::new(Code::NodeRandom))
    }

    /// Returns a dummy hash that matches no password.
    pub(super) fn dummy() -> Self {
        Self(DUMMY_HASH.into())
    }

    pub(super) fn matches(&self, password: &str) -> bool {
        Argon2::default().verify_password(password.as_bytes(), self.0.as_str()).is_ok()
    }
}

/// Rejects a password that has an invalid length, equals the old one or contains the account name.
pub(super) fn check(new: &str, name: &str, old: &str) -> Result {
    let count = new.chars().count();
    let is_guessable = new == old || new.to_lowercase().contains(&name.to_lowercase());
    if !(MIN_LENGTH..=MAX_LENGTH).contains(&count) || is_guessable {
        return Err(NodeError::new(Code::AccountPassword).with("least", MIN_LENGTH));
    }
    Ok(())
}

/// Generates an initial password that is easy to read aloud and type: 60 bits in three groups.
pub(super) fn generate() -> Result<String> {
    let groups = (0..3).map(|_| keyring::random_readable_text(4)).collect::<Result<Vec<String>>>()?;
    Ok(groups.join("-"))
}

/// Generates a badge code: 125 bits, in upper case so that its QR code is small.
pub(super) fn new_badge() -> Result<String> {
    Ok(format!("{BADGE_PREFIX}{}", keyring::random_readable_text(25)?).to_uppercase())
}

/// Hashes a badge code for storage. The hash cannot be used to log in.
pub(super) fn hash_of_badge(code: &str) -> String {
    to_hex(&Sha256::digest(code.trim().to_uppercase()))
}

/// Prefix that distinguishes badge codes from other scanned codes.
const BADGE_PREFIX: &str = "MPB";

const MIN_LENGTH: usize = 10;
const MAX_LENGTH: usize = 256;

/// A hash with Argon2's default parameters that matches no password.
const DUMMY_HASH: &str =
    "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn dummy_hash_has_the_same_parameters_as_real_hashes() {
        let hash = HashedPassword::new("a password").expect("hashed");
        assert!(hash.matches("a password") && !hash.matches("another"));
        let parameters = |hash: &HashedPassword| hash.0.rsplitn(3, '$').last().map(str::to_owned);
        assert_eq!(parameters(&hash), parameters(&HashedPassword::dummy()));
        assert!(
            argon2::password_hash::phc::PasswordHash::new(DUMMY_HASH).is_ok() && !HashedPassword::dummy().matches("")
        );
    }

    #[test]
    fn generated_passwords_and_badges_are_valid_and_unique() {
        let [first, second] = [generate().expect("made"), generate().expect("made")];
        assert_ne!(first, second);
        assert_eq!(check(&first, "Anna", &second), Ok(()));
        let badge = new_badge().expect("made");
        assert_eq!((badge.len(), badge.starts_with("MPB")), (28, true));
        assert_eq!(hash_of_badge(&badge), hash_of_badge(&format!(" {}\n", badge.to_lowercase())));
    }
}

//! Secret keys, each stored as a hexadecimal file that only its owner can read.

use crate::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use ed25519_dalek::{Signer, SigningKey};
use medproof_core::{
    hash::Digest,
    identity::MemberId,
    keys::{KeyNumber, PublicKey, Signature, registration_message},
};
use std::{
    fs,
    path::{Path, PathBuf},
};

/// A key with which a member organisation signs events.
#[derive(Clone)]
pub struct MemberKey {
    /// The member that owns it.
    pub member: MemberId,
    /// The number that distinguishes this key from the member's other keys.
    pub number: KeyNumber,
    key: SigningKey,
}

impl MemberKey {
    /// Builds a member's key from its secret.
    pub fn new(member: MemberId, number: KeyNumber, secret: &[u8; 32]) -> Self {
        Self { member, number, key: SigningKey::from_bytes(secret) }
    }

    /// Returns the secret.
    pub fn secret(&self) -> [u8; 32] {
        self.key.to_bytes()
    }

    /// Returns the public key.
    pub fn public(&self) -> PublicKey {
        public_key(&self.key)
    }

    /// Signs `message`.
    pub fn sign(&self, message: &[u8]) -> Signature {
        Signature(self.key.sign(message).to_bytes())
    }

    /// Signs the message that registers this key on the ledger. For a key in the genesis, `chain_id` is zero.
    pub fn register(&self, chain_id: &Digest) -> Signature {
        self.sign(&registration_message(chain_id, self.member, self.number, &self.public()))
    }
}

impl std::fmt::Debug for MemberKey {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "key {} of member {}", self.number.0, self.member.0)
    }
}

/// Returns the public key of a signing key.
pub fn public_key(key: &SigningKey) -> PublicKey {
    PublicKey(key.verifying_key().to_bytes())
}

/// Returns 32 random bytes from the operating system.
pub fn random() -> Result<[u8; 32]> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes).map_err(|cause| NodeError::new(Code::NodeRandom).caused_by(cause))?;
    Ok(bytes)
}

/// Generates `count` (at most 32) random letters and digits that are easy to read and type. Each has five bits of
/// entropy.
pub fn random_readable_text(count: usize) -> Result<String> {
    // No `i`, `l`, `o` or `u`, as in Crockford's base32.
    const ALPHABET: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";
    let to_char = |byte: &u8| ALPHABET.get(usize::from(byte % 32)).copied().map(char::from);
    Ok(random()?.iter().take(count).filter_map(to_char).collect())
}

/// Returns the path of a member's key file in `keys`.
pub fn member_file(keys: &Path, member: MemberId, number: KeyNumber) -> PathBuf {
    keys.join(format!("member-{}-{}.key", member.0, number.0))
}

/// Loads all member keys in `keys`, sorted by member and number.
pub fn member_keys(keys: &Path) -> Result<Vec<MemberKey>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(keys).map_err(|cause| NodeError::file(keys, &cause))? {
        let path = entry.map_err(|cause| NodeError::file(keys, &cause))?.path();
        if let Some((member, number)) = path.file_name().and_then(|name| parse_member_file(name.to_str()?)) {
            found.push(MemberKey::new(member, number, &read_secret(&path)?));
        }
    }
    found.sort_by_key(|key| (key.member, key.number));
    Ok(found)
}

/// Reads the secret from a key file.
pub fn read_secret(path: &Path) -> Result<[u8; 32]> {
    let text = folder::read_private(path)?;
    let text = String::from_utf8_lossy(&text);
    from_hex(text.trim()).ok_or_else(|| NodeError::contents(path, "64 hexadecimal digits were expected"))
}

/// Writes a key file; an existing one is never overwritten.
pub fn write_secret(path: &Path, secret: &[u8; 32]) -> Result {
    folder::write_once(path, format!("{}\n", to_hex(secret)).as_bytes())?
        .then_some(())
        .ok_or_else(|| NodeError::new(Code::NodeKeyExists).with("path", path.display()))
}

/// Returns the secret in the node's key file `name`, generating it if it does not exist. Concurrent callers all get the
/// same secret.
pub fn secret_or_new(folder: &DataFolder, name: &str) -> Result<[u8; 32]> {
    let path = folder.keys().join(name);
    if !path.exists() {
        folder::write_once(&path, format!("{}\n", to_hex(&random()?)).as_bytes())?;
    }
    read_secret(&path)
}

/// Encodes bytes as lower-case hexadecimal.
pub fn to_hex(bytes: &[u8]) -> String {
    hex::encode(bytes)
}

/// Decodes exactly `N` bytes from hexadecimal.
pub fn from_hex<const N: usize>(text: &str) -> Option<[u8; N]> {
    bytes_from_hex(text)?.try_into().ok()
}

/// Decodes bytes from hexadecimal.
pub fn bytes_from_hex(text: &str) -> Option<Vec<u8>> {
    hex::decode(text).ok()
}

fn parse_member_file(name: &str) -> Option<(MemberId, KeyNumber)> {
    let (member, number) = name.strip_prefix("member-")?.strip_suffix(".key")?.split_once('-')?;
    Some((MemberId(member.parse().ok()?), KeyNumber(number.parse().ok()?)))
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn keys_are_found_by_their_names_and_never_overwritten() {
        let folder = tempfile::tempdir().expect("a folder");
        for (member, number) in [(7, 2), (1, 1), (7, 1)] {
            let file = member_file(folder.path(), MemberId(member), KeyNumber(number));
            write_secret(&file, &random().expect("random")).expect("written");
            assert_eq!(write_secret(&file, &[0; 32]).map_err(|error| error.code().as_str()), Err("node.key.exists"));
        }
        write_secret(&folder.path().join("store.key"), &[1; 32]).expect("written");
        let keys = member_keys(folder.path()).expect("read");
        let numbers: Vec<_> = keys.iter().map(|key| (key.member.0, key.number.0)).collect();
        assert_eq!(numbers, [(1, 1), (7, 1), (7, 2)]);
    }

    #[test]
    fn concurrent_key_creation_yields_one_key() {
        let temp_dir = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(temp_dir.path());
        folder.create().expect("made");
        let secrets: Vec<[u8; 32]> = std::thread::scope(|scope| {
            let makers: Vec<_> = (0..8).map(|_| scope.spawn(|| secret_or_new(&folder, "one.key"))).collect();
            makers.into_iter().map(|maker| maker.join().expect("ended").expect("a key")).collect()
        });
        assert!(secrets.iter().all(|secret| Some(secret) == secrets.first()));
        assert_eq!(fs::read_dir(folder.keys()).expect("read").count(), 1, "nothing is left beside it");
    }

    #[test]
    fn a_registration_is_accepted_by_core() {
        let key = MemberKey::new(MemberId(3), KeyNumber(1), &random().expect("random"));
        let signature = key.register(&Digest::ZERO);
        let checked = key.public().check_registration(&Digest::ZERO, MemberId(3), KeyNumber(1), &signature);
        assert_eq!(checked, Ok(()));
    }

    #[test]
    fn hexadecimal_is_exact() {
        assert_eq!(from_hex::<2>("00ff"), Some([0, 255]));
        assert_eq!(from_hex::<2>("00f"), None);
        assert_eq!(from_hex::<2>("00fg"), None);
        assert_eq!(from_hex::<1>("é"), None);
        assert_eq!(from_hex::<1>("+f"), None);
        assert_eq!(to_hex(&[0, 255]), "00ff");
    }
}

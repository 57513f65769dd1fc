//! Unit test fixtures: keys, validator sets, headers and certificates.

use crate::{
    certificate::{Certificate, SignerSet, precommit_message},
    hash::{Digest, sha256},
    header::{Header, HeaderFields, Height, UnixMillis},
    keys::{PublicKey, Signature},
    log::{LogHash, TreeSize},
    state::NodeHash,
    validators::{Validator, ValidatorSet},
};
use alloc::vec::Vec;
use ed25519_dalek::{Signer, SigningKey};

/// Returns signing keys sorted by public key.
pub(crate) fn signing_keys(count: u8) -> Vec<SigningKey> {
    let mut keys: Vec<SigningKey> = (1..=count).map(|seed| SigningKey::from_bytes(&[seed; 32])).collect();
    keys.sort_by_key(public_key);
    keys
}

pub(crate) fn public_key(key: &SigningKey) -> PublicKey {
    PublicKey(key.verifying_key().to_bytes())
}

pub(crate) fn sign(key: &SigningKey, message: &[u8]) -> Signature {
    Signature(key.sign(message).to_bytes())
}

/// Builds a validator set with the given voting powers and dummy keys.
pub(crate) fn set(powers: &[u32]) -> ValidatorSet {
    let keys = (1..).map(|number| PublicKey([number; 32]));
    of(keys.zip(powers))
}

/// Builds a validator set with the given voting powers and the keys from [`signing_keys`].
pub(crate) fn signing_set(powers: &[u32]) -> ValidatorSet {
    of(signing_keys(powers.len() as u8).iter().map(public_key).zip(powers))
}

fn of<'a>(validators: impl Iterator<Item = (PublicKey, &'a u32)>) -> ValidatorSet {
    let validators = validators.map(|(key, power)| Validator { key, power: *power });
    ValidatorSet::new(validators.collect()).expect("distinct keys, sorted")
}

/// Builds a header for `set`, with a distinct value in every other field.
pub(crate) fn fields(set: &ValidatorSet) -> HeaderFields {
    HeaderFields {
        chain_id: sha256(b"chain"),
        height: Height(7),
        time: UnixMillis(1_767_225_600_000),
        set_hash: *set.hash(),
        next_set_hash: *set.hash(),
        parent_hash: sha256(b"parent"),
        log_size: TreeSize(9),
        log_root: LogHash::leaf(b"log"),
        state_root: NodeHash::from_bytes(sha256(b"state").0),
        rules_version: 3,
    }
}

/// Builds a certificate signed by the validators at `indices` in a set of `count` keys.
pub(crate) fn certify(header: &Header, count: u8, indices: &[u16]) -> Certificate {
    let keys = if indices.is_empty() { Vec::new() } else { signing_keys(count) };
    let message = precommit_message(header.chain_id(), header.height(), 0, &header.hash());
    let signed = |index: &u16| Some((*index, sign(keys.get(usize::from(*index))?, &message)));
    let signatures: Vec<_> = indices.iter().filter_map(signed).collect();
    let signers = SignerSet::new(count.into(), &signatures).expect("ascending places");
    Certificate::new(header.height(), 0, header.hash(), signers)
}

/// Returns `digest` with one bit flipped.
pub(crate) fn flip_bit(digest: Digest) -> Digest {
    let mut bytes = digest.0;
    bytes[31] ^= 1;
    Digest(bytes)
}

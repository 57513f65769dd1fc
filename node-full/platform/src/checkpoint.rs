//! The log head as a signed note (C2SP tlog-checkpoint), with witness cosignatures (C2SP tlog-cosignature).
//!
//! The node signs the note with a dedicated key, not a validator key.

use base64::{Engine, engine::general_purpose::STANDARD};
use ed25519_dalek::{Signer, SigningKey};
use medproof_basics::{
    error::Result,
    keyring::{self, public_key, to_hex},
};
use medproof_core::{
    hash::sha256,
    keys::{PublicKey, Signature},
};
use medproof_ledger::node::Node;
use medproof_store::StoreView;
use std::fmt;

/// A checkpoint with its signature lines.
#[derive(Clone, Debug)]
pub struct Checkpoint {
    /// The number of log entries that the checkpoint covers.
    pub size: u64,
    pub(crate) text: String,
    pub(crate) signatures: String,
}

/// A verifier key in signed-note format: `name+hash+base64(algorithm ‖ key)`.
#[derive(Debug)]
pub struct VerifierKey {
    pub(crate) name: String,
    algorithm: u8,
    key: PublicKey,
}

impl Checkpoint {
    /// Builds a checkpoint of the log in `view`, signed by `node`.
    pub(crate) fn of(node: &Node, view: &StoreView) -> Result<Self> {
        let verifier = VerifierKey::of(node)?;
        let text =
            format!("{}\n{}\n{}\n", verifier.name, view.log_size().0, STANDARD.encode(view.log_root().as_bytes()));
        let signature = [&verifier.hash()[..], &signing_key(node)?.sign(text.as_bytes()).to_bytes()].concat();
        Ok(Self {
            size: view.log_size().0,
            text,
            signatures: format!("{}{}\n", verifier.line_start(), STANDARD.encode(signature)),
        })
    }
}

impl VerifierKey {
    /// Returns the key that verifies `node`'s checkpoints.
    pub fn of(node: &Node) -> Result<Self> {
        Ok(Self {
            name: format!("medproof/{}", to_hex(&node.ledger().chain_id().0)),
            algorithm: ED25519,
            key: public_key(&signing_key(node)?),
        })
    }

    /// Parses a witness's verifier key. Accepts the plain Ed25519 algorithm ID as well as the cosignature one, because
    /// some witnesses publish their key that way.
    pub(crate) fn of_witness(text: &str) -> Option<Self> {
        let mut parts = text.splitn(3, '+');
        let (name, bytes) = (parts.next()?.to_owned(), STANDARD.decode(parts.nth(1)?).ok()?);
        let [algorithm @ (ED25519 | COSIGNATURE), key @ ..]: [u8; 33] = bytes.try_into().ok()? else { return None };
        let read = Self { name, algorithm, key: PublicKey(key) };
        (read.to_string() == text).then_some(Self { algorithm: COSIGNATURE, ..read })
    }

    /// Returns true if `line` is this witness's cosignature over a checkpoint's `text`.
    pub(crate) fn has_cosigned(&self, text: &str, line: &str) -> bool {
        let verified = || {
            let bytes = STANDARD.decode(line.strip_prefix(&self.line_start())?).ok()?;
            let (time, signature) = bytes.strip_prefix(&self.hash())?.split_first_chunk()?;
            let message = format!("cosignature/v1\ntime {}\n{text}", u64::from_be_bytes(*time));
            Some(self.key.verify(message.as_bytes(), &Signature(signature.try_into().ok()?)))
        };
        verified() == Some(true)
    }

    fn line_start(&self) -> String {
        format!("\u{2014} {} ", self.name)
    }

    /// Returns the first four bytes of SHA-256(name ‖ newline ‖ algorithm ‖ key), as in C2SP signed-note.
    fn hash(&self) -> [u8; 4] {
        let [a, b, c, d, ..] = sha256(&[self.name.as_bytes(), &[b'\n', self.algorithm], &self.key.0].concat()).0;
        [a, b, c, d]
    }
}

impl fmt::Display for Checkpoint {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}\n{}", self.text, self.signatures)
    }
}

impl fmt::Display for VerifierKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = STANDARD.encode([&[self.algorithm][..], &self.key.0].concat());
        write!(formatter, "{}+{}+{key}", self.name, to_hex(&self.hash()))
    }
}

fn signing_key(node: &Node) -> Result<SigningKey> {
    keyring::secret_or_new(node.folder(), medproof_ledger::successor::CHECKPOINT_KEY)
        .map(|secret| SigningKey::from_bytes(&secret))
}

const ED25519: u8 = 1;
const COSIGNATURE: u8 = 4;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    /// Returns variants of `text` with each character replaced or removed, and truncated at each position.
    fn damaged(text: &str) -> Vec<String> {
        let at = |(at, old): (usize, char)| {
            let (before, after) = (&text[..at], &text[at + old.len_utf8()..]);
            ["", "A", "+", " ", "\n", "药"]
                .map(|new| [before, new, after].concat())
                .into_iter()
                .chain([before.to_owned()])
        };
        text.char_indices().flat_map(at).filter(|changed| changed != text).collect()
    }

    #[test]
    fn rejects_modified_key_line_or_text() {
        let secret = SigningKey::from_bytes(&[7; 32]);
        let written =
            VerifierKey { name: "w.example".into(), algorithm: COSIGNATURE, key: public_key(&secret) }.to_string();
        let (witness, text) = (VerifierKey::of_witness(&written).expect("a key"), "log\n1\nAAAA\n");
        let signature = secret.sign(format!("cosignature/v1\ntime 5\n{text}").as_bytes()).to_bytes();
        let line =
            witness.line_start() + &STANDARD.encode([&witness.hash()[..], &5_u64.to_be_bytes(), &signature].concat());
        assert!(witness.has_cosigned(text, &line));
        assert!(damaged(&written).iter().all(|key| VerifierKey::of_witness(key).is_none()));
        assert!(!damaged(&line).iter().any(|line| witness.has_cosigned(text, line)));
        assert!(!damaged(text).iter().any(|text| witness.has_cosigned(text, &line)));
    }
}

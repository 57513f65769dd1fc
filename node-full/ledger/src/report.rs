//! The status report that each node sends to its peers once a second. No vote or verdict depends on it.
//!
//! ```text
//! report = "MPST" ‖ JSON
//! claim  = a signature over "medproof node claim" ‖ chain id 32 ‖ node name 32
//! ```
//!
//! The network layer authenticates the sending node, and the claims prove which validator and member own it. Older
//! versions of this software read the first four bytes as an oversized event count and drop the message.

use crate::index::LedgerIndex;
use ed25519_dalek::{Signer, SigningKey};
use medproof_basics::keyring::{MemberKey, from_hex, public_key, to_hex};
use medproof_consensus::NodeName;
use medproof_core::{
    hash::Digest,
    identity::MemberId,
    keys::{KeyNumber, PublicKey, Signature},
    leaf::Leaf,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A status report with claims: signatures that prove who owns the sending node.
#[derive(Debug, Deserialize, Serialize)]
pub struct SignedReport {
    pub(crate) report: StatusReport,
    /// The validator's public key and its signature over the claim, both in hex.
    validator: (String, String),
    /// The member id, the key number of the member's signing key, and that key's signature over the claim.
    member: Option<(u32, u16, String)>,
}

/// A node's self-reported status.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct StatusReport {
    /// The height of the newest block.
    pub height: u64,
    /// The node's clock, in Unix ms.
    pub time_ms: u64,
    /// Whether the node's validator key is signing.
    pub signing: SigningStatus,
    /// The node's software version.
    pub version: String,
    /// The newest rules version that the node's software implements.
    pub rules_version: u32,
    /// The [short names](short_name) of the connected peers. Older versions do not send them.
    pub connections: Option<BTreeSet<u32>>,
    /// The height at which a restored validator last voted.
    pub voted_height: Option<u64>,
}

/// Signing state of the node's validator key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum SigningStatus {
    /// The validator is signing.
    Yes,
    /// The key will sign again once the chain has passed the height at which the key last voted.
    Later,
    /// The node is not signing.
    #[serde(other)]
    No,
}

/// The member that runs a node, and the node's validator key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct NodeOwner {
    /// The member that the node belongs to.
    pub member: Option<u32>,
    /// The validator key in hex, whether or not it is in the active set.
    pub validator: Option<String>,
}

impl SignedReport {
    /// Attaches signatures over `claim`, which prove who owns the node, to a report.
    pub fn new(report: StatusReport, claim: &[u8], validator: &SigningKey, member: Option<&MemberKey>) -> Self {
        Self {
            report,
            validator: (to_hex(&public_key(validator).0), to_hex(&validator.sign(claim).to_bytes())),
            member: member.map(|key| (key.member.0, key.number.0, to_hex(&key.sign(claim).0))),
        }
    }

    /// Encodes the report for sending.
    pub fn to_bytes(&self) -> Vec<u8> {
        [MAGIC, &serde_json::to_vec(self).unwrap_or_default()].concat()
    }

    /// Parses a report. Returns `None` for any other message.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let signed: Self =
            serde_json::from_slice(bytes.strip_prefix(MAGIC).filter(|json| json.len() <= MAX_BYTES)?).ok()?;
        // Validate the version, because it is printed to terminals and logs.
        let version = &signed.report.version;
        (version.len() <= 32 && version.bytes().all(|byte| byte.is_ascii_graphic())).then_some(signed)
    }

    /// Returns the validator and the member that signed `claim`.
    pub(crate) fn owner(&self, claim: &[u8], index: &LedgerIndex<'_>) -> NodeOwner {
        let member = self.member.as_ref().filter(|(member, number, signature)| {
            let leaf = index.leaf(&index.paths().key(MemberId(*member), KeyNumber(*number)));
            matches!(leaf, Ok(Some(Leaf::Key(key))) if key.revoked_at.is_none() && is_signed(&key.key, claim, signature))
        });
        NodeOwner { member: member.map(|(member, ..)| *member), validator: self.validator(claim) }
    }

    fn validator(&self, claim: &[u8]) -> Option<String> {
        let (key, signature) = &self.validator;
        from_hex(key).filter(|key| is_signed(&PublicKey(*key), claim, signature)).map(|key| to_hex(&key))
    }
}

/// Builds the message that a key signs to claim ownership of `node`.
pub fn claim(chain_id: &Digest, node: NodeName) -> Vec<u8> {
    [&b"medproof node claim"[..], &chain_id.0, &node.0].concat()
}

/// Returns the first four bytes of a node's name. Full names would exceed the report size that older versions accept.
pub const fn short_name(NodeName([a, b, c, d, ..]): NodeName) -> u32 {
    u32::from_be_bytes([a, b, c, d])
}

fn is_signed(key: &PublicKey, claim: &[u8], signature: &str) -> bool {
    from_hex(signature).is_some_and(|signature| key.verify(claim, &Signature(signature)))
}

const MAGIC: &[u8] = b"MPST";
const MAX_BYTES: usize = 4_096;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn claim_is_bound_to_node_and_chain() {
        let (key, own) = (SigningKey::from_bytes(&[1; 32]), claim(&Digest::ZERO, NodeName([2; 32])));
        let sent = |version: &str| {
            let report = StatusReport {
                height: 1,
                time_ms: 1,
                signing: SigningStatus::Yes,
                version: version.into(),
                rules_version: 1,
                connections: Some((u32::MAX - 255..=u32::MAX).collect()),
                voted_height: None,
            };
            SignedReport::new(report, &own, &key, None).to_bytes()
        };
        let read = SignedReport::from_bytes(&sent("0.1.0")).expect("a report");
        assert_eq!(read.validator(&own), Some(to_hex(&public_key(&key).0)));
        assert_eq!(read.validator(&claim(&Digest::ZERO, NodeName([3; 32]))), None);
        assert_eq!(read.validator(&claim(&Digest([1; 32]), NodeName([2; 32]))), None);
        assert!(SignedReport::from_bytes(&sent("\u{1b}[2J")).is_none());
        assert!(crate::block::split(&sent("0.1.0")).is_err(), "no program takes it for events");
    }
}

//! The paper key: the secret of the recovery key. No file of the node, its kit or its backup holds it.

use crate::{
    code::{grouped, normalize},
    restore::audit,
    service::BackupService,
    staging::Staging,
};
use ed25519_dalek::SigningKey;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::DataFolder,
    keyring,
};
use medproof_core::{hash::sha256, keys::PublicKey};
use medproof_ledger::{node::Node, recovery_key};
use medproof_server::audit::service::AuditLog;

/// 40 random letters and digits. The length tells it apart from the recovery code.
pub struct PaperKey(String);

impl PaperKey {
    /// Generates a key.
    pub fn generate() -> Result<Self> {
        Ok(Self(keyring::random_readable_text(LEN / 2)? + &keyring::random_readable_text(LEN / 2)?))
    }

    /// Reads a key as people type it.
    pub fn parse(text: &str) -> Result<Self> {
        let key = normalize(text);
        if key.len() == LEN {
            Ok(Self(key))
        } else {
            Err(NodeError::new(Code::NodePaperKeyLength).with("count", key.len()))
        }
    }

    /// Formats the key in groups of four.
    pub fn to_text(&self) -> String {
        grouped(&self.0)
    }

    /// Returns the public half.
    pub fn public_key(&self) -> PublicKey {
        keyring::public_key(&self.signing_key())
    }

    /// Fails unless the node in `data` has committed to this key.
    pub fn check(&self, data: &DataFolder) -> Result {
        recovery_key::require_key(data, &self.signing_key())
    }

    /// Like [`Self::check`], for the node in an unpacked kit.
    pub fn check_staged(&self, staging: &Staging) -> Result {
        self.check(&staging.folder)
    }

    /// Signs the successions that wait in `data`.
    pub fn sign(&self, data: &DataFolder) -> Result {
        recovery_key::sign(data, &self.signing_key())
    }

    fn signing_key(&self) -> SigningKey {
        SigningKey::from_bytes(&sha256(format!("medproof paper key {}", self.0).as_bytes()).0)
    }
}

/// Commits the node to the public half of a paper key. Refuses to replace an earlier one, unless `replace` is true.
pub fn adopt_paper_key(node: &Node, backup: &BackupService, log: &AuditLog, key: PublicKey, replace: bool) -> Result {
    if !replace && recovery_key::commitment(node.folder())?.is_some() {
        return Err(NodeError::new(Code::NodePaperKeyExists));
    }
    if !recovery_key::is_applicable(node)? {
        return Err(NodeError::new(Code::NodePaperKeyShared));
    }
    backup.update_kit()?;
    audit(log, "paper-key new")?;
    recovery_key::commit(node, key)?;
    // Clients may pin the key from now on, so the operator must get to see it. The node retries both copies.
    let _ = recovery_key::renew(node);
    let _ = backup.update_kit();
    Ok(())
}

/// Prepares the node for signing its successions. The kit gets them first, so that no later recovery signs a rival.
pub fn prepare_succession(node: &Node, backup: &BackupService, log: &AuditLog) -> Result {
    BackupService::require_not_replaced(node.folder())?;
    backup.update_kit()?;
    audit(log, "paper-key sign")
}

const LEN: usize = 40;

#[cfg(test)]
mod tests {
    use super::PaperKey;

    #[test]
    fn a_key_that_is_typed_from_paper_is_the_generated_one() -> super::Result {
        let key = PaperKey::generate()?;
        let typed = key.to_text().replace('-', " ").replace('0', "O").replace('1', "l");
        assert_eq!(PaperKey::parse(&typed)?.public_key(), key.public_key());
        Ok(())
    }
}

//! Creates a node's first administrator with a one-time code.

use super::{ACCOUNTS, AccountStore, AuthenticatedUser, SCOPE, StoredAccount, check_name, parse_staff, password};
use crate::auth::types::setup::SetupRequest;
use medproof_basics::{
    caller::StaffRole,
    code::Code,
    db::Readable,
    error::{NodeError, Result},
    keyring::random_readable_text,
};
use medproof_core::identity::MemberId;
use sha2::{Digest, Sha256};

impl AccountStore {
    /// Generates the set-up code, unless an account exists. Only its hash is kept, in memory, so a restart replaces it.
    pub(crate) fn open_setup(&self) -> Result<Option<String>> {
        if has_accounts(&self.db.read())? {
            return Ok(None);
        }
        let code = random_readable_text(CODE_CHARS)?;
        Ok(self.setup_code.set(hash_of_code(&code)).is_ok().then_some(code))
    }

    /// Returns true if a set-up code exists and can still be used.
    pub fn is_setup_open(&self) -> Result<bool> {
        Ok(self.setup_code.get().is_some() && !has_accounts(&self.db.read())?)
    }

    /// Creates the first account, as an administrator of `member`.
    pub(crate) async fn add_first(&self, member: MemberId, request: &SetupRequest) -> Result<AuthenticatedUser> {
        self.check_setup_code(&self.db.read(), &request.code)?;
        let name = check_name(&request.name)?;
        password::check(&request.password, name, "")?;
        let mut staff = parse_staff(&[&request.staff[..], &[StaffRole::Admin.name().to_owned()]].concat())?;
        staff.sort_unstable();
        staff.dedup();
        let account = StoredAccount {
            name: name.to_owned(),
            member: member.0,
            staff,
            password: self.hash(&request.password).await?,
            is_initial: false,
            badge: None,
            is_closed: false,
            openid: None,
        };
        // Check again in the transaction, so that only one of several concurrent requests succeeds.
        self.db.write(SCOPE, |tx| self.check_setup_code(tx, &request.code).and_then(|()| account.save(tx)))?;
        Ok(AuthenticatedUser { caller: account.caller(), is_initial: false, account })
    }

    fn check_setup_code(&self, source: &impl Readable, code: &str) -> Result {
        if has_accounts(source)? {
            return Err(NodeError::new(Code::AccountSetupDone));
        }
        // Compare hashes, so that timing reveals nothing about the code.
        let is_correct = self.setup_code.get() == Some(&hash_of_code(code));
        if is_correct { Ok(()) } else { Err(NodeError::new(Code::AccountSetupCode)) }
    }
}

/// Returns true if any account exists. Accounts are closed but never deleted, so this never becomes false again.
fn has_accounts(source: &impl Readable) -> Result<bool> {
    Ok(ACCOUNTS.all(source).first()?.is_some())
}

fn hash_of_code(code: &str) -> [u8; 32] {
    Sha256::digest(code.trim()).into()
}

/// The length of a set-up code: 160 bits.
const CODE_CHARS: usize = 32;

//! Login sessions, keyed by the hash of their renewal secret. Tokens carry that hash as the session ID.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring::{self, to_hex},
};
use sha2::{Digest, Sha256};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// The active login sessions, by session ID.
#[derive(Default)]
pub(super) struct SessionStore(Mutex<HashMap<String, Session>>);

struct Session {
    /// The normalized account name.
    name: String,
    begun_ms: u64,
    renewed_ms: u64,
}

impl SessionStore {
    pub(super) fn begin(&self, name: String, now_ms: u64) -> Result<String> {
        let renewal = to_hex(&keyring::random()?);
        let mut open = self.lock_live(now_ms);
        let own = || open.iter().filter(|(_, session)| session.name == name);
        if own().count() >= MAX_PER_ACCOUNT
            && let Some(oldest) = own().min_by_key(|(_, session)| session.renewed_ms).map(|(id, _)| id.clone())
        {
            open.remove(&oldest);
        }
        open.insert(id(&renewal), Session { name, begun_ms: now_ms, renewed_ms: now_ms });
        Ok(renewal)
    }

    /// Resets the session's idle timeout and returns the normalized name of the session's account.
    pub(super) fn renew(&self, renewal: &str, now_ms: u64) -> Result<String> {
        let mut open = self.lock_live(now_ms);
        let session = open.get_mut(&id(renewal)).ok_or_else(|| NodeError::new(Code::TokenExpired))?;
        session.renewed_ms = now_ms;
        Ok(session.name.clone())
    }

    /// Returns true if the session with this id has neither ended nor expired.
    pub(super) fn is_live(&self, id: &str, now_ms: u64) -> bool {
        self.lock().get(id).is_some_and(|session| session.is_live(now_ms))
    }

    pub(super) fn end(&self, renewal: &str) {
        self.lock().remove(&id(renewal));
    }

    /// Ends all sessions of an account.
    pub(super) fn end_all(&self, name: &str) {
        self.lock().retain(|_, session| session.name != name);
    }

    /// Locks the sessions and removes those that have expired.
    fn lock_live(&self, now_ms: u64) -> MutexGuard<'_, HashMap<String, Session>> {
        let mut open = self.lock();
        open.retain(|_, session| session.is_live(now_ms));
        open
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, Session>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Session {
    const fn is_live(&self, now_ms: u64) -> bool {
        self.begun_ms + MAX_DURATION_MS > now_ms && self.renewed_ms + IDLE_TIMEOUT_MS > now_ms
    }
}

/// Returns the session ID for a renewal secret.
pub(crate) fn id(renewal: &str) -> String {
    to_hex(&Sha256::digest(renewal))
}

/// Maximum sessions per account. A login beyond this limit ends the least recently renewed session.
const MAX_PER_ACCOUNT: usize = 256;

/// Maximum session duration: the length of one work shift.
const MAX_DURATION_MS: u64 = 12 * 3_600_000;

/// A session and its token expire after this long without renewal.
const IDLE_TIMEOUT_MS: u64 = 3_600_000;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_session_lasts_while_it_is_renewed_and_no_longer_than_a_shift() {
        let sessions = SessionStore::default();
        let renewal = sessions.begin("anna".into(), 0).expect("begun");
        let mut now_ms = 0;
        while let Ok(name) = sessions.renew(&renewal, now_ms) {
            assert_eq!(name, "anna");
            now_ms += IDLE_TIMEOUT_MS / 2;
        }
        assert!((MAX_DURATION_MS..MAX_DURATION_MS + IDLE_TIMEOUT_MS).contains(&now_ms), "{now_ms}");
        let idle = sessions.begin("anna".into(), 0).expect("begun");
        assert!(sessions.is_live(&id(&idle), IDLE_TIMEOUT_MS - 1) && !sessions.is_live(&id(&idle), IDLE_TIMEOUT_MS));
        assert!(sessions.renew(&idle, IDLE_TIMEOUT_MS).is_err());
    }

    #[test]
    fn too_many_logins_end_only_the_accounts_own_oldest_session() {
        let sessions = SessionStore::default();
        let begin = |name: &str, now_ms| id(&sessions.begin(name.into(), now_ms).expect("begun"));
        let (other, oldest) = (begin("bo", 0), begin("anna", 1));
        let newer: Vec<String> = (0..MAX_PER_ACCOUNT).map(|_| begin("anna", 2)).collect();
        assert!(sessions.is_live(&other, 3) && !sessions.is_live(&oldest, 3));
        assert!(newer.iter().all(|id| sessions.is_live(id, 3)));
    }
}

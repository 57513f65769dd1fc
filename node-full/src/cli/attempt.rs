//! Makes it safe to rerun a command that got no final response. The command takes effect only once.
//!
//! Idempotency keys are derived from a random seed. The seed is saved in the data folder's `unfinished/` before the
//! first request, and deleted after the last response. A leftover seed is discarded after an hour, or when a different
//! command changes something. Otherwise the second "lock" in "lock, unlock, lock" could be mistaken for a retry of the
//! first.

use super::output::OutputMessage;
use medproof_basics::{
    clock::Clock,
    error::Result,
    folder,
    keyring::{random, to_hex},
};
use medproof_core::{hash::sha256, header::UnixMillis};
use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

/// One run of a command.
pub(super) struct CommandAttempt {
    path: PathBuf,
    /// `None` until the command prepares its first state-changing request.
    state: Mutex<Option<AttemptState>>,
}

struct AttemptState {
    seed: [u8; 32],
    time: UnixMillis,
    /// The seed file, locked while the command runs. `None` if the same command is already running or the folder is not
    /// writable.
    file: Option<File>,
    is_resumed: bool,
    requests: u64,
    is_unanswered: bool,
    has_changed: bool,
}

impl CommandAttempt {
    /// Creates an attempt. `command` must fully describe the command line.
    pub(super) fn new(data: &Path, command: &str) -> Self {
        Self { path: data.join("unfinished").join(to_hex(&sha256(command.as_bytes()).0)), state: Mutex::default() }
    }

    /// Returns the idempotency key for the next request. It depends on `body`, so editing a file between runs changes
    /// the key.
    pub(super) fn key(&self, body: &[u8]) -> Result<String> {
        self.with(|state| {
            (state.requests, state.is_unanswered) = (state.requests + 1, true);
            to_hex(&sha256(&[&state.seed[..], &state.requests.to_be_bytes(), &sha256(body).0].concat()).0)
        })
    }

    /// Records that the node definitively accepted or refused the last request.
    pub(super) fn answered(&self, succeeded: bool) -> Result {
        self.with(|state| (state.is_unanswered, state.has_changed) = (false, state.has_changed || succeeded))
    }

    /// Returns random bytes that stay the same across reruns.
    pub(super) fn stable_random(&self) -> Result<[u8; 32]> {
        self.with(|state| sha256(&state.seed).0)
    }

    /// Ends the attempt. Keeps the seed if a request is still unanswered, and deletes it otherwise. Returns a notice
    /// for the user if the command is unfinished or was resumed.
    pub(super) fn end(&self) -> Option<OutputMessage> {
        let state =
            self.state.lock().unwrap_or_else(PoisonError::into_inner).take().filter(|state| state.file.is_some())?;
        if state.is_unanswered || (state.is_resumed && state.requests == 0) {
            return Some(OutputMessage::new("cli.unfinished"));
        }
        // Ignore a failure to remove the seed, because it expires anyway.
        let _ = fs::remove_file(&self.path);
        if state.has_changed && !state.is_resumed {
            for other in fs::read_dir(self.path.parent()?).ok()?.flatten().map(|entry| entry.path()) {
                let _ = Some(&other)
                    .filter(|other| other.extension().is_none())
                    .and_then(|other| locked(other))
                    .map(|_lock| fs::remove_file(&other));
            }
        }
        let seconds = Clock::wall().now().0.saturating_sub(state.time.0) / 1_000;
        state.is_resumed.then(|| OutputMessage::new("cli.resumed").with("seconds", seconds))
    }

    fn with<T>(&self, work: impl FnOnce(&mut AttemptState) -> T) -> Result<T> {
        let mut slot = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        let state = slot.take().map_or_else(|| self.begin(), Ok)?;
        Ok(work(slot.insert(state)))
    }

    fn begin(&self) -> Result<AttemptState> {
        let (seed, now) = (random()?, Clock::wall().now());
        let new = AttemptState {
            seed,
            time: now,
            file: None,
            is_resumed: false,
            requests: 0,
            is_unanswered: false,
            has_changed: false,
        };
        if let Some(file) = locked(&self.path) {
            if let Some((seed, time)) = read(&self.path).filter(|(_, time)| time.0.abs_diff(now.0) < SEED_LIFETIME_MS) {
                return Ok(AttemptState { seed, time, file: Some(file), is_resumed: true, ..new });
            }
            let _ = fs::remove_file(&self.path);
        }
        let _ = self.path.parent().map(fs::create_dir);
        let is_stored = folder::write_once(&self.path, &[&seed[..], &now.0.to_be_bytes()].concat()) == Ok(true);
        // If the file could not be locked, another run may be using the seed. Two runs must never share a seed, so
        // generate a new one.
        Ok(match is_stored.then(|| locked(&self.path)).flatten() {
            None => AttemptState { seed: random()?, ..new },
            file => AttemptState { file, ..new },
        })
    }
}

fn locked(path: &Path) -> Option<File> {
    File::open(path).ok().filter(|file| file.try_lock().is_ok())
}

fn read(path: &Path) -> Option<([u8; 32], UnixMillis)> {
    let bytes = fs::read(path).ok()?;
    let (seed, time) = bytes.split_first_chunk()?;
    Some((*seed, UnixMillis(u64::from_be_bytes(time.try_into().ok()?))))
}

const SEED_LIFETIME_MS: u64 = 3_600_000;

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    /// Runs a single-request command and returns its key.
    fn run(data: &Path, command: &str, is_answered: bool) -> String {
        let attempt = CommandAttempt::new(data, command);
        let key = attempt.key(b"A1").unwrap();
        if is_answered {
            attempt.answered(true).unwrap();
        }
        attempt.end();
        key
    }

    #[test]
    fn key_is_reused_until_the_request_gets_a_response() {
        let data = tempfile::tempdir().unwrap();
        let keys = |is_answered| ["lock", "ship"].map(|command| run(data.path(), command, is_answered));
        let first = keys(false);
        assert_eq!([keys(false), keys(true)], [first.clone(), first.clone()]);
        assert!(keys(true).iter().all(|key| !first.contains(key)));
    }

    #[test]
    fn key_changes_after_another_change_after_an_hour_and_in_a_concurrent_run() {
        let place = tempfile::tempdir().unwrap();
        let data = place.path();
        let first = run(data, "lock", false);
        run(data, "unlock", true);
        let second = run(data, "lock", false);
        assert_ne!(first, second);
        let attempt = CommandAttempt::new(data, "lock");
        let (seed, time) = read(&attempt.path).unwrap();
        fs::write(&attempt.path, [&seed[..], &(time.0 - SEED_LIFETIME_MS).to_be_bytes()].concat()).unwrap();
        let third = attempt.key(b"A1").unwrap();
        assert_ne!(second, third);
        assert_ne!(run(data, "lock", true), third);
    }
}

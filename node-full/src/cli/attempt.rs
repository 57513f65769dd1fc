//! Makes it safe to rerun a command that got no final response: it takes effect only once.
//!
//! Idempotency keys are derived from a random seed, stored in the data folder's `unfinished/` from before the first
//! request until the last response. The seed is discarded after an hour, or when a new command changes something, so
//! that "lock, unlock, lock" ends up locked.

use super::output::Told;
use medproof_core::{hash::sha256, header::UnixMillis};
use medproof_node::{
    api::fault::Result,
    ledger::{
        clock::Clock,
        folder,
        keyring::{random, to_hex},
    },
};
use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

/// One run of a command.
pub(super) struct Attempt {
    path: PathBuf,
    /// None until the command changes something.
    begun: Mutex<Option<Begun>>,
}

struct Begun {
    seed: [u8; 32],
    time: UnixMillis,
    /// Locked while the command runs. None if the same command is already running or the folder is not writable.
    file: Option<File>,
    is_resumed: bool,
    calls: u64,
    is_unanswered: bool,
    has_changed: bool,
}

impl Attempt {
    /// Creates an attempt. `command` must fully describe the command line.
    pub(super) fn new(data: &Path, command: &str) -> Self {
        Self { path: data.join("unfinished").join(to_hex(&sha256(command.as_bytes()).0)), begun: Mutex::default() }
    }

    /// Returns the idempotency key for the next request. It depends on `body`, so editing a file between runs changes
    /// the key.
    pub(super) fn key(&self, body: &[u8]) -> Result<String> {
        self.with(|begun| {
            (begun.calls, begun.is_unanswered) = (begun.calls + 1, true);
            to_hex(&sha256(&[&begun.seed[..], &begun.calls.to_be_bytes(), &sha256(body).0].concat()).0)
        })
    }

    /// Records that the node definitively accepted or refused the last request.
    pub(super) fn answered(&self, is_done: bool) -> Result {
        self.with(|begun| (begun.is_unanswered, begun.has_changed) = (false, begun.has_changed || is_done))
    }

    /// Returns random bytes that stay the same across reruns.
    pub(super) fn chance(&self) -> Result<[u8; 32]> {
        self.with(|begun| sha256(&begun.seed).0)
    }

    /// Retains or discards the seed, and returns a notice for the user if there is one.
    pub(super) fn end(&self) -> Option<Told> {
        let begun =
            self.begun.lock().unwrap_or_else(PoisonError::into_inner).take().filter(|begun| begun.file.is_some())?;
        if begun.is_unanswered || (begun.is_resumed && begun.calls == 0) {
            return Some(Told::new("cli.unfinished"));
        }
        // A seed that cannot be removed expires.
        let _ = fs::remove_file(&self.path);
        if begun.has_changed && !begun.is_resumed {
            for other in fs::read_dir(self.path.parent()?).ok()?.flatten().map(|entry| entry.path()) {
                let _ = Some(&other)
                    .filter(|other| other.extension().is_none())
                    .and_then(|other| locked(other))
                    .map(|_lock| fs::remove_file(&other));
            }
        }
        let seconds = Clock::wall().now().0.saturating_sub(begun.time.0) / 1_000;
        begun.is_resumed.then(|| Told::new("cli.resumed").with("seconds", seconds))
    }

    fn with<T>(&self, work: impl FnOnce(&mut Begun) -> T) -> Result<T> {
        let mut slot = self.begun.lock().unwrap_or_else(PoisonError::into_inner);
        let begun = slot.take().map_or_else(|| self.begin(), Ok)?;
        Ok(work(slot.insert(begun)))
    }

    fn begin(&self) -> Result<Begun> {
        let (seed, now) = (random()?, Clock::wall().now());
        let new = Begun {
            seed,
            time: now,
            file: None,
            is_resumed: false,
            calls: 0,
            is_unanswered: false,
            has_changed: false,
        };
        if let Some(file) = locked(&self.path) {
            if let Some((seed, time)) = read(&self.path).filter(|(_, time)| time.0.abs_diff(now.0) < KEPT_MS) {
                return Ok(Begun { seed, time, file: Some(file), is_resumed: true, ..new });
            }
            let _ = fs::remove_file(&self.path);
        }
        let _ = self.path.parent().map(fs::create_dir);
        let is_kept = folder::write_once(&self.path, &[&seed[..], &now.0.to_be_bytes()].concat()) == Ok(true);
        // Without the lock another run may have taken the seed, and two runs never share one.
        Ok(match is_kept.then(|| locked(&self.path)).flatten() {
            None => Begun { seed: random()?, ..new },
            file => Begun { file, ..new },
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

const KEPT_MS: u64 = 3_600_000;

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    /// Runs a single-request command and returns its key.
    fn run(data: &Path, command: &str, is_answered: bool) -> String {
        let attempt = Attempt::new(data, command);
        let key = attempt.key(b"A1").unwrap();
        if is_answered {
            attempt.answered(true).unwrap();
        }
        attempt.end();
        key
    }

    #[test]
    fn a_key_is_used_until_its_call_is_answered() {
        let data = tempfile::tempdir().unwrap();
        let keys = |is_answered| ["lock", "ship"].map(|command| run(data.path(), command, is_answered));
        let first = keys(false);
        assert_eq!([keys(false), keys(true)], [first.clone(), first.clone()]);
        assert!(keys(true).iter().all(|key| !first.contains(key)));
    }

    #[test]
    fn a_command_is_a_new_one_after_another_change_after_an_hour_and_beside_itself() {
        let place = tempfile::tempdir().unwrap();
        let data = place.path();
        let first = run(data, "lock", false);
        run(data, "unlock", true);
        let second = run(data, "lock", false);
        assert_ne!(first, second);
        let attempt = Attempt::new(data, "lock");
        let (seed, time) = read(&attempt.path).unwrap();
        fs::write(&attempt.path, [&seed[..], &(time.0 - KEPT_MS).to_be_bytes()].concat()).unwrap();
        let third = attempt.key(b"A1").unwrap();
        assert_ne!(second, third);
        assert_ne!(run(data, "lock", true), third);
    }
}

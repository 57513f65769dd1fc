//! Copies a validator's signing state and consensus log, so that another machine can continue as if after a crash.

use crate::{
    folder_identity,
    role::{LOG_FILE, STATE_FILE},
};
use std::{
    fs::{self, File},
    io::{self, Write},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

/// The contents of a validator's signing folder. A missing file is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "stored by the caller")]
pub struct SigningCopy {
    /// The signing state.
    pub state: Vec<u8>,
    /// The engine's write-ahead log, which has the current height.
    pub log: Vec<u8>,
}

impl SigningCopy {
    /// Reads `folder`. Returns an empty copy if the folder is itself a copy that may not sign.
    pub fn read(folder: &Path) -> io::Result<Self> {
        if folder_identity::is_copy(folder)? {
            return Ok(Self::default());
        }
        let read = |name| match fs::read(folder.join(name)) {
            Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
            bytes => bytes,
        };
        Ok(Self { state: read(STATE_FILE)?, log: read(LOG_FILE)? })
    }

    /// Writes the files into the empty `folder`, which may then sign.
    ///
    /// The caller must have proof that the copy has the key's last signature, and that the original can never sign again.
    pub fn install(&self, folder: &Path) -> io::Result<()> {
        for (name, bytes) in [(LOG_FILE, &self.log), (STATE_FILE, &self.state)] {
            if !bytes.is_empty() {
                let mut file = File::options().write(true).create_new(true).mode(0o600).open(folder.join(name))?;
                file.write_all(bytes)?;
                file.sync_all()?;
            }
        }
        folder_identity::mark(folder)
    }
}

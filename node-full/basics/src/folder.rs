//! The data folder's layout and file permissions.

use crate::{
    code::Code,
    error::{NodeError, Result},
};
use std::{
    fs::{self, File, OpenOptions},
    io::{self, Write},
    os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
};

/// The data folder of one node.
#[derive(Clone, Debug)]
pub struct DataFolder(PathBuf);

impl DataFolder {
    /// Creates a handle to the folder at `path`, which need not exist yet.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }

    /// Returns the folder's path.
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Returns the path of the configuration file.
    pub fn config(&self) -> PathBuf {
        self.0.join("config.toml")
    }

    /// Returns the path of the genesis file.
    pub fn genesis(&self) -> PathBuf {
        self.0.join("genesis.bin")
    }

    /// Returns the path of the node's copy of the shared network file.
    pub fn network(&self) -> PathBuf {
        self.0.join("network.toml")
    }

    /// Returns the path of the peers file. For each peer, it records the member organisation that the peer last claimed
    /// to belong to.
    pub fn peers(&self) -> PathBuf {
        self.0.join("peers.json")
    }

    /// Returns the path of the file in which `medproof peer` records added and removed nodes.
    pub fn peer_changes(&self) -> PathBuf {
        self.0.join("peers.toml")
    }

    /// Returns the path of the trust anchor file to ship with light clients.
    pub fn anchor(&self) -> PathBuf {
        self.0.join("anchor.mpanchor")
    }

    /// Returns the file that marks a restored ledger whose continuous backup no longer runs.
    pub fn backup_detached(&self) -> PathBuf {
        self.0.join("backup.detached")
    }

    /// Returns the folder of secret keys, which backups never include.
    pub fn keys(&self) -> PathBuf {
        self.0.join("keys")
    }

    /// Returns the folder with the keys of all members of a demo chain.
    pub fn demo_keys(&self) -> PathBuf {
        self.0.join("demo-keys")
    }

    /// Returns the path of the store, which holds blocks, state, indexes and documents.
    pub fn store(&self) -> PathBuf {
        self.0.join("ledger.redb")
    }

    /// Returns the folder with the last signed vote and the consensus engine's log. Backups never include it.
    pub fn signing(&self) -> PathBuf {
        self.0.join("signing")
    }

    /// Returns the path of the file with the newest block header that this node has seen. Backups never include it.
    pub fn newest(&self) -> PathBuf {
        self.0.join("newest.header")
    }

    /// Returns the path of the file with the running node's addresses.
    pub fn run_file(&self) -> PathBuf {
        self.0.join("run.json")
    }

    /// Returns the path of the file with the first-run set-up link.
    pub fn setup_link(&self) -> PathBuf {
        self.path().join("setup-link.txt")
    }

    /// Returns the folder with every version of the widget that the node has served.
    pub fn widgets(&self) -> PathBuf {
        self.path().join("widgets")
    }

    /// Creates the folder and its subfolders, accessible only to their owner.
    pub fn create(&self) -> Result {
        for folder in [self.0.clone(), self.keys(), self.signing()] {
            let created = fs::DirBuilder::new().recursive(true).mode(0o700).create(&folder);
            created.map_err(|cause| NodeError::file(&folder, &cause))?;
        }
        Ok(())
    }
}

/// A temporary folder on the same disk as the data folder. It is removed on drop. If a crash leaves it behind, the next
/// run of the same task removes it.
pub struct TaskTempDir {
    path: PathBuf,
    _lock: File,
}

impl TaskTempDir {
    /// Creates the temporary folder for the task named `work`. Fails if another process is running that task.
    pub fn new(folder: &DataFolder, work: &str) -> Result<Self> {
        let path = folder.0.join(format!("{work}.unfinished"));
        let locked = || -> io::Result<File> {
            let lock = File::create(path.with_extension("lock"))?;
            lock.try_lock()?;
            if path.exists() {
                fs::remove_dir_all(&path)?;
            }
            fs::create_dir(&path).map(|()| lock)
        };
        Ok(Self { _lock: locked().map_err(|cause| NodeError::file(&path, &cause))?, path })
    }

    /// Returns the path of `name` in the folder.
    pub fn file(&self, name: &str) -> PathBuf {
        self.path.join(name)
    }
}

impl Drop for TaskTempDir {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.path);
    }
}

/// Renames `from` to `to`, replacing any existing file, and syncs the parent folder to disk.
pub fn replace(from: &Path, to: &Path) -> Result {
    fs::rename(from, to)
        .and_then(|()| File::open(folder_of(to))?.sync_all())
        .map_err(|cause| NodeError::file(to, &cause))
}

/// Atomically writes a file that only its owner can read.
pub fn write_private(path: &Path, contents: &[u8]) -> Result {
    write_atomically(path, contents, 0o600)
}

/// Atomically writes a world-readable file.
pub fn write_public(path: &Path, contents: &[u8]) -> Result {
    write_atomically(path, contents, 0o644)
}

/// Reads a secret file. Fails if other users have access to it, or if another user owns it.
pub fn read_private(path: &Path) -> Result<Vec<u8>> {
    let metadata = fs::metadata(path).map_err(|cause| NodeError::file(path, &cause))?;
    let mode = metadata.permissions().mode() & 0o777;
    if mode & 0o077 != 0 {
        return Err(NodeError::new(Code::NodeKeyMode).with("path", path.display()).with("mode", format!("{mode:o}")));
    }
    if metadata.uid() != rustix::process::geteuid().as_raw() {
        return Err(NodeError::new(Code::NodeKeyOwner).with("path", path.display()));
    }
    fs::read(path).map_err(|cause| NodeError::file(path, &cause))
}

/// Reads a file.
pub fn read(path: &Path) -> Result<Vec<u8>> {
    fs::read(path).map_err(|cause| NodeError::file(path, &cause))
}

/// Fails with `code` if `path` certainly does not exist. Other faults are left to the read that follows.
pub fn require_present(path: &Path, code: Code) -> Result {
    if matches!(path.try_exists(), Ok(false)) { Err(NodeError::new(code).with("path", path.display())) } else { Ok(()) }
}

/// Reads a TOML file. Errors include the line number.
pub fn read_toml<T: serde::de::DeserializeOwned>(path: &Path) -> Result<T> {
    let text = String::from_utf8(read(path)?).map_err(|cause| NodeError::invalid_file(path, cause))?;
    toml::from_str(&text).map_err(|cause| {
        // An error about the file as a whole, such as a missing field, has no line.
        let before = cause.span().filter(|span| span.end > 0).and_then(|span| text.get(..span.start));
        let line = before.map(|before| format!("line {}: ", before.split('\n').count()));
        NodeError::contents(path, line.unwrap_or_default() + cause.message()).with_source(cause)
    })
}

/// Creates a file that only its owner can read. Returns false if the file already exists. If several writers race,
/// exactly one succeeds.
pub fn write_once(path: &Path, contents: &[u8]) -> Result<bool> {
    let written = || {
        let temporary = write_temporary(path, contents, 0o600)?;
        let linked = fs::hard_link(&temporary, path);
        fs::remove_file(&temporary)?;
        match linked {
            Err(cause) if cause.kind() == io::ErrorKind::AlreadyExists => return Ok(false),
            linked => linked?,
        }
        File::open(folder_of(path))?.sync_all()?;
        Ok(true)
    };
    written().map_err(|cause| NodeError::file(path, &cause))
}

fn write_atomically(path: &Path, contents: &[u8], mode: u32) -> Result {
    replace(&write_temporary(path, contents, mode).map_err(|cause| NodeError::file(path, &cause))?, path)
}

/// Writes a uniquely named temporary file next to `path`.
fn write_temporary(path: &Path, contents: &[u8], mode: u32) -> io::Result<PathBuf> {
    let mut random_bytes = [0; 8];
    getrandom::fill(&mut random_bytes)?;
    let mut temporary = path.as_os_str().to_owned();
    temporary.push(format!(".{:016x}.new", u64::from_be_bytes(random_bytes)));
    let temporary = PathBuf::from(temporary);
    let mut file = OpenOptions::new().write(true).create_new(true).mode(mode).open(&temporary)?;
    file.write_all(contents).and_then(|()| file.sync_all()).inspect_err(|_| drop(fs::remove_file(&temporary)))?;
    Ok(temporary)
}

/// Returns a file's parent folder, or the current directory for a bare name.
pub fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| *folder != Path::new("")).unwrap_or(Path::new("."))
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn bare_name_has_the_current_directory_as_parent() {
        assert_eq!(folder_of(Path::new("proof")), Path::new("."));
        assert_eq!(folder_of(Path::new("a/proof")), Path::new("a"));
        assert_eq!(folder_of(Path::new("/proof")), Path::new("/"));
    }

    #[test]
    fn a_secret_that_others_may_read_is_refused() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("secret");
        write_private(&path, b"x").expect("written");
        assert_eq!(read_private(&path), Ok(b"x".to_vec()));
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).expect("changed");
        assert_eq!(read_private(&path).map_err(|error| error.code().as_str()), Err("node.key.mode"));
    }
}

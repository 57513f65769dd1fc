//! The data folder: what lies where, and who may read it.

use crate::api::{
    code::Code,
    fault::{Fault, Result},
};
use std::{
    fs::{self, File, OpenOptions},
    io::{self, Write},
    os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
};

/// The data folder of one node.
#[derive(Clone, Debug)]
pub struct Folder(PathBuf);

impl Folder {
    /// The folder at `path`, there or not.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// The configuration.
    pub fn config(&self) -> PathBuf {
        self.0.join("config.toml")
    }

    /// The beginning of the chain.
    pub fn genesis(&self) -> PathBuf {
        self.0.join("genesis.bin")
    }

    /// The node's copy of the file that the members pass round.
    pub fn network(&self) -> PathBuf {
        self.0.join("network.toml")
    }

    /// Whose the other nodes are, as they last reported.
    pub fn peers(&self) -> PathBuf {
        self.0.join("peers.json")
    }

    /// What light clients are shipped with.
    pub fn anchor(&self) -> PathBuf {
        self.0.join("anchor.mpanchor")
    }

    /// Secret keys, of which backups have none.
    pub fn keys(&self) -> PathBuf {
        self.0.join("keys")
    }

    /// Keys of all members of a demonstration chain.
    pub fn demo_keys(&self) -> PathBuf {
        self.0.join("demo-keys")
    }

    /// Blocks, state, indexes and documents.
    pub fn store(&self) -> PathBuf {
        self.0.join("ledger.redb")
    }

    /// What was signed last, and the engine's own log; never in a backup.
    pub fn signing(&self) -> PathBuf {
        self.0.join("signing")
    }

    /// The newest header that this node has seen; never in a backup.
    pub fn newest(&self) -> PathBuf {
        self.0.join("newest.header")
    }

    /// Where the running node listens.
    pub fn run_file(&self) -> PathBuf {
        self.0.join("run.json")
    }

    /// Makes the folder and those in it, for nobody but their owner.
    pub fn create(&self) -> Result {
        for folder in [self.0.clone(), self.keys(), self.signing()] {
            let made = fs::DirBuilder::new().recursive(true).mode(0o700).create(&folder);
            made.map_err(|cause| Fault::file(&folder, &cause))?;
        }
        Ok(())
    }
}

/// An empty folder for one piece of work, on the disk of the data folder. It goes when it is dropped, or with the next try.
pub struct Scratch {
    path: PathBuf,
    _lock: File,
}

impl Scratch {
    /// Refuses while another process does the work of this name.
    pub fn new(folder: &Folder, work: &str) -> Result<Self> {
        let path = folder.0.join(format!("{work}.unfinished"));
        let locked = || -> io::Result<File> {
            let lock = File::create(path.with_extension("lock"))?;
            lock.try_lock()?;
            if path.exists() {
                fs::remove_dir_all(&path)?;
            }
            fs::create_dir(&path).map(|()| lock)
        };
        Ok(Self { _lock: locked().map_err(|cause| Fault::file(&path, &cause))?, path })
    }

    /// A name in it.
    pub fn file(&self, name: &str) -> PathBuf {
        self.path.join(name)
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.path);
    }
}

/// Puts one file in the place of another, durably.
pub(super) fn replace(from: &Path, to: &Path) -> Result {
    fs::rename(from, to).and_then(|()| File::open(folder_of(to))?.sync_all()).map_err(|cause| Fault::file(to, &cause))
}

/// Writes a file that only its owner reads, in one step: whole or not at all.
pub fn write_private(path: &Path, contents: &[u8]) -> Result {
    write_whole(path, contents, 0o600)
}

/// Writes a file that everybody may read, in one step.
pub fn write_public(path: &Path, contents: &[u8]) -> Result {
    write_whole(path, contents, 0o644)
}

/// Reads a secret file; refuses one that others may read or that another user owns.
pub fn read_private(path: &Path) -> Result<Vec<u8>> {
    let about = fs::metadata(path).map_err(|cause| Fault::file(path, &cause))?;
    let mode = about.permissions().mode() & 0o777;
    if mode & 0o077 != 0 {
        return Err(Fault::new(Code::NodeKeyMode).with("path", path.display()).with("mode", format!("{mode:o}")));
    }
    if Some(about.uid()) != own_user() {
        return Err(Fault::new(Code::NodeKeyOwner).with("path", path.display()));
    }
    fs::read(path).map_err(|cause| Fault::file(path, &cause))
}

/// Reads a file.
pub fn read(path: &Path) -> Result<Vec<u8>> {
    fs::read(path).map_err(|cause| Fault::file(path, &cause))
}

/// Reads a TOML file. A fault names the line.
pub fn read_toml<T: serde::de::DeserializeOwned>(path: &Path) -> Result<T> {
    let text = String::from_utf8(read(path)?).map_err(|cause| Fault::invalid_file(path, cause))?;
    toml::from_str(&text).map_err(|cause| {
        // What the whole file lacks is in no line.
        let before = cause.span().filter(|span| span.end > 0).and_then(|span| text.get(..span.start));
        let line = before.map(|before| format!("line {}: ", before.split('\n').count()));
        Fault::contents(path, line.unwrap_or_default() + cause.message()).with_source(cause)
    })
}

/// The user that this process runs as.
fn own_user() -> Option<u32> {
    fs::metadata("/proc/self").ok().map(|about| about.uid())
}

/// Writes a file that only its owner reads, unless there is one: answers whether it did. Of several who write at a time,
/// one does.
pub fn write_once(path: &Path, contents: &[u8]) -> Result<bool> {
    let written = || {
        let beside = written_beside(path, contents, 0o600)?;
        let linked = fs::hard_link(&beside, path);
        fs::remove_file(&beside)?;
        match linked {
            Err(cause) if cause.kind() == io::ErrorKind::AlreadyExists => return Ok(false),
            linked => linked?,
        }
        File::open(folder_of(path))?.sync_all()?;
        Ok(true)
    };
    written().map_err(|cause| Fault::file(path, &cause))
}

fn write_whole(path: &Path, contents: &[u8], mode: u32) -> Result {
    replace(&written_beside(path, contents, mode).map_err(|cause| Fault::file(path, &cause))?, path)
}

/// Writes a new file beside `path`, under a name that nobody else takes.
fn written_beside(path: &Path, contents: &[u8], mode: u32) -> io::Result<PathBuf> {
    let mut chance = [0; 8];
    getrandom::fill(&mut chance)?;
    let mut beside = path.as_os_str().to_owned();
    beside.push(format!(".{:016x}.new", u64::from_be_bytes(chance)));
    let beside = PathBuf::from(beside);
    let mut file = OpenOptions::new().write(true).create_new(true).mode(mode).open(&beside)?;
    file.write_all(contents).and_then(|()| file.sync_all()).inspect_err(|_| drop(fs::remove_file(&beside)))?;
    Ok(beside)
}

/// The folder that a file lies in; of a bare name, the one that the program runs in.
pub(super) fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| *folder != Path::new("")).unwrap_or(Path::new("."))
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn every_file_lies_in_a_folder() {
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
        assert_eq!(read_private(&path).map_err(|fault| fault.code().as_str()), Err("node.key.mode"));
    }
}

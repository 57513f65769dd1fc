//! Detects a signing state that was copied out of the folder in which it was created.
//!
//! A copied signing state might be out of date, and its contents cannot reveal that. However, a folder that was copied
//! or unpacked from an archive gets a new inode number and creation time. A marker file next to the state records the
//! original values for comparison. Restoring an entire disk image is not detected.
//!
//! ```text
//! file = inode u64, decimal ‖ " " ‖ creation time in Unix nanoseconds, or "-" ‖ newline
//! ```

use std::{
    fs::{self, File},
    io::{self, Write},
    os::unix::fs::MetadataExt,
    path::Path,
    time::UNIX_EPOCH,
};

/// Returns true if the signing state in `folder` was created in another folder.
///
/// Returns false if there is no marker file. After moving a stopped node for good, an operator can therefore delete the
/// marker to confirm the move.
pub(crate) fn is_copy(folder: &Path) -> io::Result<bool> {
    match fs::read_to_string(folder.join(MARKER_FILE)) {
        Ok(mark) => Ok(!FolderId::parse(&mark).is_some_and(|id| id.matches(FolderId::of(folder)))),
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(cause) => Err(cause),
    }
}

/// Writes the marker for `folder` unless it already has one.
pub(crate) fn ensure_marked(folder: &Path) -> io::Result<()> {
    if folder.join(MARKER_FILE).exists() { Ok(()) } else { mark(folder) }
}

/// The identity of a folder in its file system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct FolderId {
    inode: u64,
    /// The creation time, which not every file system provides.
    created_ns: Option<u128>,
}

impl FolderId {
    fn of(folder: &Path) -> io::Result<Self> {
        let metadata = fs::metadata(folder)?;
        let created = metadata.created().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok());
        Ok(Self { inode: metadata.ino(), created_ns: created.map(|time| time.as_nanos()) })
    }

    fn parse(text: &str) -> Option<Self> {
        let (number, created) = text.trim_end().split_once(' ')?;
        let created_ns = if created == "-" { None } else { Some(created.parse().ok()?) };
        Some(Self { inode: number.parse().ok()?, created_ns })
    }

    fn matches(self, found: io::Result<Self>) -> bool {
        let is_same = |found: Self| {
            let times = self.created_ns.zip(found.created_ns);
            self.inode == found.inode && times.is_none_or(|(then, now)| then == now)
        };
        found.is_ok_and(is_same)
    }
}

/// Writes the marker that binds the signing state to `folder`.
pub(crate) fn mark(folder: &Path) -> io::Result<()> {
    let id = FolderId::of(folder)?;
    let created = id.created_ns.map_or_else(|| "-".to_owned(), |created| created.to_string());
    let mut file = File::create(folder.join(MARKER_FILE))?;
    file.write_all(format!("{} {created}\n", id.inode).as_bytes())?;
    file.sync_all()?;
    File::open(folder)?.sync_all()
}

/// Name of the marker file in the signing state's folder.
const MARKER_FILE: &str = "place";

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn detects_a_copied_folder_but_not_a_renamed_one() {
        let above = tempfile::tempdir().unwrap();
        let [home, copy, renamed] = ["home", "copy", "renamed"].map(|name| above.path().join(name));
        fs::create_dir(&home).unwrap();
        fs::create_dir(&copy).unwrap();
        ensure_marked(&home).unwrap();
        assert!(!is_copy(&home).unwrap());
        fs::copy(home.join(MARKER_FILE), copy.join(MARKER_FILE)).unwrap();
        ensure_marked(&copy).unwrap();
        assert!(is_copy(&copy).unwrap());
        fs::rename(&home, &renamed).unwrap();
        assert!(!is_copy(&renamed).unwrap());
        // An operator deletes the marker file to confirm that the folder was moved for good. The folder then no longer
        // counts as a copy.
        fs::remove_file(copy.join(MARKER_FILE)).unwrap();
        ensure_marked(&copy).unwrap();
        assert!(!is_copy(&copy).unwrap());
        fs::write(copy.join(MARKER_FILE), "nonsense").unwrap();
        assert!(is_copy(&copy).unwrap());
    }

    #[test]
    fn unknown_creation_time_is_not_compared() {
        let id = FolderId { inode: 7, created_ns: Some(9) };
        let untimed = FolderId { created_ns: None, ..id };
        assert!(id.matches(Ok(untimed)) && untimed.matches(Ok(id)));
        assert!(!id.matches(Ok(FolderId { created_ns: Some(8), ..id })));
        assert_eq!(FolderId::parse("7 -\n"), Some(untimed));
    }
}

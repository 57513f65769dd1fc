//! Detects a signing state that was copied out of the folder in which it was created.
//!
//! A copied state may be out of date, and its contents cannot reveal that. However, a copied or unpacked folder has a
//! different inode number and creation time, so both are recorded in a marker file next to the state. Restoring an
//! entire disk image is not detected.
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

/// Returns true if the state in `folder` was created in another folder. A state without a marker is not treated as a
/// copy, so an operator who permanently moves a stopped node deletes the marker.
pub(crate) fn is_copy(folder: &Path) -> io::Result<bool> {
    match fs::read_to_string(folder.join(PLACE_FILE)) {
        Ok(mark) => Ok(!Place::parse(&mark).is_some_and(|place| place.may_be(Place::of(folder)))),
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(cause) => Err(cause),
    }
}

/// Writes the marker for `folder` unless it already has one.
pub(crate) fn settle(folder: &Path) -> io::Result<()> {
    if folder.join(PLACE_FILE).exists() { Ok(()) } else { mark(folder) }
}

/// The identity of a folder in its file system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Place {
    number: u64,
    /// The creation time, which not every file system provides.
    made_ns: Option<u128>,
}

impl Place {
    fn of(folder: &Path) -> io::Result<Self> {
        let about = fs::metadata(folder)?;
        let made = about.created().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok());
        Ok(Self { number: about.ino(), made_ns: made.map(|time| time.as_nanos()) })
    }

    fn parse(text: &str) -> Option<Self> {
        let (number, made) = text.trim_end().split_once(' ')?;
        let made_ns = if made == "-" { None } else { Some(made.parse().ok()?) };
        Some(Self { number: number.parse().ok()?, made_ns })
    }

    fn may_be(self, found: io::Result<Self>) -> bool {
        let is_same = |found: Self| {
            let times = self.made_ns.zip(found.made_ns);
            self.number == found.number && times.is_none_or(|(then, now)| then == now)
        };
        found.is_ok_and(is_same)
    }
}

/// Writes the marker that binds the signing state to `folder`.
pub(crate) fn mark(folder: &Path) -> io::Result<()> {
    let place = Place::of(folder)?;
    let made = place.made_ns.map_or_else(|| "-".to_owned(), |made| made.to_string());
    let mut file = File::create(folder.join(PLACE_FILE))?;
    file.write_all(format!("{} {made}\n", place.number).as_bytes())?;
    file.sync_all()?;
    File::open(folder)?.sync_all()
}

/// Name of the marker file in the signing state's folder.
const PLACE_FILE: &str = "place";

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_copy_is_not_home_and_a_renamed_folder_is() {
        let above = tempfile::tempdir().unwrap();
        let [home, copy, renamed] = ["home", "copy", "renamed"].map(|name| above.path().join(name));
        fs::create_dir(&home).unwrap();
        fs::create_dir(&copy).unwrap();
        settle(&home).unwrap();
        assert!(!is_copy(&home).unwrap());
        fs::copy(home.join(PLACE_FILE), copy.join(PLACE_FILE)).unwrap();
        settle(&copy).unwrap();
        assert!(is_copy(&copy).unwrap());
        fs::rename(&home, &renamed).unwrap();
        assert!(!is_copy(&renamed).unwrap());
        // Deleting the marker confirms a permanent move.
        fs::remove_file(copy.join(PLACE_FILE)).unwrap();
        settle(&copy).unwrap();
        assert!(!is_copy(&copy).unwrap());
        fs::write(copy.join(PLACE_FILE), "nonsense").unwrap();
        assert!(is_copy(&copy).unwrap());
    }

    #[test]
    fn a_time_that_is_not_known_is_not_compared() {
        let place = Place { number: 7, made_ns: Some(9) };
        let untimed = Place { made_ns: None, ..place };
        assert!(place.may_be(Ok(untimed)) && untimed.may_be(Ok(place)));
        assert!(!place.may_be(Ok(Place { made_ns: Some(8), ..place })));
        assert_eq!(Place::parse("7 -\n"), Some(untimed));
    }
}

//! The notes, places and photos that come with public reports, in encrypted files outside the ledger.
//!
//! | file | contents |
//! |---|---|
//! | `keys/reports/ID.key` | the report's own secret |
//! | `reports/text/ID` | note, place and the hash of the photo ticket, sealed by that secret |
//! | `reports/photos/ID` | the photo, sealed by that secret |
//!
//! Erasure destroys the secret first, so a copy of `reports/` no longer opens. Backups, snapshots and PostgreSQL are
//! made from the ledger file and never see these files.

use crate::{
    epoch::destroy,
    seal::{RowLocation, RowSecret},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
    keyring,
};
use medproof_core::header::UnixMillis;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::{
    fs::{self, DirEntry, File},
    io,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};
use zeroize::Zeroizing;

/// The store for the private parts of reports. It has no state of its own; a file lock serializes writers.
#[derive(Debug)]
pub struct ReportStore {
    root: PathBuf,
    keys: PathBuf,
}

/// The ID of a report's alert: its time and random bytes, in hexadecimal. It is safe to use as a file name.
#[derive(Clone, Copy, Debug)]
pub struct ReportId<'a> {
    text: &'a str,
    time: UnixMillis,
}

/// The text that a reporter typed.
#[derive(Clone, Default, Deserialize, Serialize)]
pub struct ReportText {
    /// The reporter's description.
    pub note: Option<String>,
    /// The place where the reporter got the pack.
    pub place: Option<String>,
}

#[derive(Deserialize, Serialize)]
struct StoredText {
    text: ReportText,
    ticket_hash: Option<[u8; 32]>,
}

impl<'a> ReportId<'a> {
    /// Parses an ID. Returns `None` for any other text.
    pub fn parse(text: &'a str) -> Option<Self> {
        let (time, random) = text.split_once('-')?;
        keyring::from_hex::<8>(random)?;
        Some(Self { text, time: UnixMillis(u64::from_be_bytes(keyring::from_hex(time)?)) })
    }

    /// Returns the time at which the report's private parts are erased.
    pub const fn erase_at(self) -> UnixMillis {
        UnixMillis(self.time.0.saturating_add(ReportStore::KEEP_DAYS as u64 * DAY_MS))
    }

    const fn age_ms(self, now: UnixMillis) -> u64 {
        now.0.saturating_sub(self.time.0)
    }
}

impl ReportStore {
    /// The retention period, in days.
    pub const KEEP_DAYS: u32 = 180;

    /// The maximum size of one photo.
    pub const MAX_PHOTO_BYTES: usize = 1 << 20;

    /// Creates a handle to the store in a data folder.
    pub fn new(folder: &DataFolder) -> Self {
        Self { root: folder.path().join("reports"), keys: folder.keys().join("reports") }
    }

    /// Stores a new report's text and the ticket that allows its photo. Returns false if the store is full.
    pub fn create(&self, id: ReportId<'_>, text: ReportText, ticket: Option<&str>) -> Result<bool> {
        let _lock = self.lock()?;
        if entries(&self.keys)?.len() >= MAX_REPORTS {
            return Ok(false);
        }
        let stored = StoredText { text, ticket_hash: ticket.map(hash) };
        let json = Zeroizing::new(serde_json::to_vec(&stored).map_err(|_| NodeError::new(Code::NodeStore))?);
        let secret = RowSecret::generate()?;
        keyring::write_secret(&self.key_file(id), secret.as_bytes())?;
        self.write(TEXT, id, &secret, &json).map(|()| true)
    }

    /// Returns true if another photo fits within the total and the daily limit.
    pub fn has_room_for_photo(&self, now: UnixMillis) -> Result<bool> {
        let (mut total, mut today) = (Self::MAX_PHOTO_BYTES as u64, Self::MAX_PHOTO_BYTES as u64);
        for entry in entries(&self.root.join(PHOTOS))? {
            let len_bytes = entry.metadata().map_or(0, |metadata| metadata.len());
            total += len_bytes;
            if id_in(&entry.file_name().to_string_lossy()).is_some_and(|id| id.age_ms(now) < DAY_MS) {
                today += len_bytes;
            }
        }
        Ok(total <= MAX_TOTAL_PHOTO_BYTES && today <= MAX_DAILY_PHOTO_BYTES)
    }

    /// Stores a report's only photo. Calls `prepare` for its bytes once the ticket is accepted. Storing the same photo
    /// again succeeds, so that a client can retry.
    pub fn add_photo(
        &self,
        id: ReportId<'_>,
        ticket: &str,
        now: UnixMillis,
        prepare: impl FnOnce() -> Result<Vec<u8>>,
    ) -> Result {
        let refused = || NodeError::new(Code::ReportTicket);
        let _lock = self.lock()?;
        let stored = self.stored_text(id, now)?.ok_or_else(refused)?;
        if stored.ticket_hash != Some(hash(ticket)) || id.age_ms(now) > TICKET_LIFETIME_MS {
            return Err(refused());
        }
        let photo = prepare()?;
        if let Some(earlier) = self.photo(id, now)? {
            return if earlier == photo { Ok(()) } else { Err(refused()) };
        }
        if !self.has_room_for_photo(now)? {
            return Err(NodeError::new(Code::ReportPhotosFull));
        }
        self.write(PHOTOS, id, &self.secret(id)?, &photo)
    }

    /// Returns a report's text, or `None` if it was erased, has expired or was never stored.
    pub fn text(&self, id: ReportId<'_>, now: UnixMillis) -> Result<Option<ReportText>> {
        Ok(self.stored_text(id, now)?.map(|stored| stored.text))
    }

    /// Returns true if a photo is stored for the report.
    pub fn has_photo(&self, id: ReportId<'_>) -> bool {
        self.file(PHOTOS, id).exists()
    }

    /// Returns a report's photo, or `None` if it was erased, has expired or was never stored.
    pub fn photo(&self, id: ReportId<'_>, now: UnixMillis) -> Result<Option<Vec<u8>>> {
        Ok(self.read(PHOTOS, id, now)?.map(|photo| photo.to_vec()))
    }

    /// Erases a report's text and photo. Returns true if anything was stored.
    pub fn erase(&self, id: ReportId<'_>) -> Result<bool> {
        let _lock = self.lock()?;
        let mut files = vec![self.key_file(id), self.file(TEXT, id), self.file(PHOTOS, id)];
        files.retain(|file| file.exists());
        files.iter().try_for_each(|file| destroy(file))?;
        Ok(!files.is_empty())
    }

    /// Erases everything that is past the retention period, including files that a crash left behind.
    pub fn erase_expired(&self, now: UnixMillis) -> Result {
        for folder in self.folders() {
            for entry in entries(&folder)? {
                if id_in(&entry.file_name().to_string_lossy()).is_some_and(|id| id.erase_at() <= now) {
                    let _lock = self.lock()?;
                    destroy(&entry.path())?;
                }
            }
        }
        Ok(())
    }

    fn stored_text(&self, id: ReportId<'_>, now: UnixMillis) -> Result<Option<StoredText>> {
        // The parser's own error could quote the text, so it is left out.
        let parse = |json: Zeroizing<Vec<u8>>| serde_json::from_slice(&json).map_err(|_| self.damaged(TEXT, id));
        self.read(TEXT, id, now)?.map(parse).transpose()
    }

    fn read(&self, part: &'static str, id: ReportId<'_>, now: UnixMillis) -> Result<Option<Zeroizing<Vec<u8>>>> {
        let file = self.file(part, id);
        if id.erase_at() <= now || !self.key_file(id).exists() || !file.exists() {
            return Ok(None);
        }
        let opened = self.secret(id)?.open(location(part, id), &folder::read(&file)?);
        opened.map(Some).ok_or_else(|| self.damaged(part, id))
    }

    fn write(&self, part: &'static str, id: ReportId<'_>, secret: &RowSecret, contents: &[u8]) -> Result {
        folder::write_private(&self.file(part, id), &secret.seal(location(part, id), contents)?)
    }

    fn secret(&self, id: ReportId<'_>) -> Result<RowSecret> {
        keyring::read_secret(&self.key_file(id)).map(RowSecret::new)
    }

    /// Creates the folders if needed and takes the writers' lock, which lasts until the file is dropped.
    fn lock(&self) -> Result<File> {
        let locked = || -> io::Result<File> {
            for folder in self.folders() {
                fs::DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
            }
            let file = File::create(self.root.join("lock"))?;
            file.lock().map(|()| file)
        };
        locked().map_err(|cause| NodeError::file(&self.root, &cause))
    }

    /// Returns the folders in the order of erasure: secrets first.
    fn folders(&self) -> [PathBuf; 3] {
        [self.keys.clone(), self.root.join(TEXT), self.root.join(PHOTOS)]
    }

    fn key_file(&self, id: ReportId<'_>) -> PathBuf {
        self.keys.join(format!("{}.key", id.text))
    }

    fn file(&self, part: &str, id: ReportId<'_>) -> PathBuf {
        self.root.join(part).join(id.text)
    }

    fn damaged(&self, part: &str, id: ReportId<'_>) -> NodeError {
        NodeError::contents(&self.file(part, id), "it does not open with its key")
    }
}

fn location<'a>(part: &'static str, id: ReportId<'a>) -> RowLocation<'a> {
    RowLocation { table: part, key: id.text.as_bytes() }
}

fn hash(ticket: &str) -> [u8; 32] {
    Sha256::digest(ticket).into()
}

fn id_in(file_name: &str) -> Option<ReportId<'_>> {
    ReportId::parse(file_name.split('.').next()?)
}

/// Lists a folder. A missing folder is empty.
fn entries(folder: &Path) -> Result<Vec<DirEntry>> {
    match fs::read_dir(folder).and_then(Iterator::collect) {
        Err(cause) if cause.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        listed => listed.map_err(|cause| NodeError::file(folder, &cause)),
    }
}

const TEXT: &str = "text";
const PHOTOS: &str = "photos";

const DAY_MS: u64 = 86_400_000;
const TICKET_LIFETIME_MS: u64 = 3_600_000;

/// Maximum number of reports with stored private parts.
const MAX_REPORTS: usize = 10_000;

const MAX_TOTAL_PHOTO_BYTES: u64 = 512 << 20;

/// The limit for photos of the last 24 hours, so that a flood needs more than a week to fill the store.
const MAX_DAILY_PHOTO_BYTES: u64 = 64 << 20;

//! The folder or S3 prefix that holds a node's continuous backup. The store key encrypts everything in it.
//!
//! | object | contents |
//! |---|---|
//! | `medproof-backup-1` | nothing; it marks the location and the format's version |
//! | `changes/POSITION` | a [`Segment`] |
//! | `full/POSITION/…`, `index/POSITION` | a full backup, see [`crate::full_backup`] |
//! | `head` | the node's last [`Heartbeat`] |
//! | `standby` | the standby's last [`StandbyReport`] |

use crate::segment::{Segment, object_name, position_in};
use medproof_basics::{
    code::Code,
    config::ObjectStoreConfig,
    error::{NodeError, Result},
    folder::DataFolder,
};
use medproof_ledger::{
    genesis_file,
    node::store_key,
    objects::{ObjectCipher, ObjectStorageClient},
};
use medproof_store::FeedPosition;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{fs, path::Path, time::Duration};

/// A client for one node's backup.
pub(crate) struct Repository {
    pub(crate) objects: ObjectStorageClient,
    cipher: ObjectCipher,
    pub(crate) storage: ObjectStoreConfig,
    /// The only [`Self::id`] that the location may have.
    pinned_id: Option<Vec<u8>>,
}

/// The node's sign of life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub(crate) struct Heartbeat {
    /// The position after the last segment. It exposes missing segments at the end.
    pub(crate) next: FeedPosition,
    /// The time up to which the backup is complete, in Unix ms.
    pub(crate) complete_ms: u64,
    /// The epoch of the node's oldest key for patient records.
    pub(crate) records_epoch: u32,
    pub(crate) state: WriterState,
}

/// The state of the node that writes the backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum WriterState {
    Running,
    Stopped,
    /// The operator has turned this backup off.
    TurnedOff,
}

/// A standby's statement that it has caught up.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
pub(crate) struct StandbyReport {
    pub(crate) time_ms: u64,
    /// The epoch of its oldest key for patient records.
    pub(crate) records_epoch: u32,
    /// The newest rules version that its program knows. Earlier releases did not say.
    #[serde(default)]
    pub(crate) rules_version: u32,
}

impl Repository {
    /// Creates a client with the keys in `data`, without contacting the storage.
    pub(crate) fn new(storage: &ObjectStoreConfig, data: &DataFolder) -> Result<Self> {
        let mut storage = storage.clone();
        for file in [&mut storage.secret_file, &mut storage.authorities].into_iter().flatten() {
            *file = data.path().join(&*file);
        }
        if local_folder(&storage.url).is_some_and(|folder| !folder.exists()) {
            return Err(NodeError::new(Code::NodeBackupAbsent).with("address", &storage.url));
        }
        let cipher = ObjectCipher::new(store_key(data)?.as_bytes(), &genesis_file::stored(data)?.chain_id());
        Ok(Self { objects: ObjectStorageClient::new(&storage)?, cipher, storage, pinned_id: None })
    }

    /// Repeats slow uploads early. The caller must expect to find its own segment at a position that is taken.
    pub(crate) fn with_early_upload_retry(self) -> Result<Self> {
        Ok(Self { objects: ObjectStorageClient::with_early_upload_retry(&self.storage)?, ..self })
    }

    /// Marks the location as this node's, and tests everything that the backup needs from it.
    pub(crate) fn claim(&self) -> Result {
        self.objects.probe().map_err(|error| self.explain_failed_probe(error))?;
        self.objects.create(MARKER, self.cipher.encrypt(MARKER, &[])?)?;
        self.require_marker()
    }

    /// Refuses the node's other backups from now on. A share that is mounted again can hide the present one.
    pub(crate) fn pinned(self) -> Result<Self> {
        Ok(Self { pinned_id: Some(self.id()?), ..self })
    }

    /// Fails unless the location holds this node's backup.
    pub(crate) fn require_marker(&self) -> Result {
        let id = self.id()?;
        let is_other = self.pinned_id.as_ref().is_some_and(|pinned| *pinned != id);
        if is_other { Err(self.error(Code::NodeBackupAbsent)) } else { Ok(()) }
    }

    /// Returns the sealed marker, whose random nonce tells this backup from the node's other ones.
    pub(crate) fn id(&self) -> Result<Vec<u8>> {
        let marker = self.objects.get(MARKER)?.ok_or_else(|| self.error(Code::NodeBackupAbsent))?;
        self.cipher.open(MARKER, &marker).map(|_| marker.to_vec()).ok_or_else(|| self.error(Code::NodeBackupForeign))
    }

    /// Returns the position of the last segment of `near`'s term or a later one. Lists backwards from `near` in growing
    /// steps, because a busy day leaves too many segments to list them all.
    pub(crate) fn last_segment(&self, near: FeedPosition) -> Result<Option<FeedPosition>> {
        let mut distance = LIST_STEP;
        loop {
            let from = FeedPosition { number: near.number.saturating_sub(distance), ..near };
            // A listing excludes its starting name. A prefix of that name sorts just before it.
            let mut after = object_name(CHANGES, from);
            after.pop();
            let last = self.objects.list_tail(CHANGES, &after)?.iter().rev().find_map(|name| position_in(name));
            if last.is_some() || from.number == 0 {
                return Ok(last);
            }
            distance = distance.saturating_mul(LIST_STEP);
        }
    }

    /// Returns the positions of all segments, in ascending order.
    pub(crate) fn segment_positions(&self) -> Result<Vec<FeedPosition>> {
        Ok(self.objects.list(CHANGES, "")?.iter().filter_map(|name| position_in(name)).collect())
    }

    pub(crate) fn segment(&self, start: FeedPosition) -> Result<Option<Segment>> {
        self.read(&object_name(CHANGES, start), Segment::decode)
    }

    /// Stores a segment. Returns false if its position is taken.
    pub(crate) fn create_segment(&self, start: FeedPosition, segment: &Segment) -> Result<bool> {
        let name = object_name(CHANGES, start);
        self.while_mounted(|| self.objects.create(&name, self.cipher.encrypt(&name, &segment.encode())?))
    }

    /// Deletes the segments that end at or before `end`. The last one of each term stays, because it is the fence.
    pub(crate) fn delete_segments_before(&self, end: FeedPosition) -> Result {
        let positions = self.segment_positions()?;
        let pairs = positions.iter().zip(positions.iter().skip(1));
        let mut old = pairs.filter(|(start, next)| start.term == next.term && **next <= end);
        old.try_for_each(|(start, _)| self.objects.delete(&object_name(CHANGES, *start)))
    }

    pub(crate) fn read_json<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>> {
        self.read(name, |bytes| serde_json::from_slice(bytes).ok())
    }

    pub(crate) fn write_json(&self, name: &str, value: &impl Serialize) -> Result {
        let sealed = self.cipher.encrypt(name, serde_json::json!(value).to_string().as_bytes())?;
        self.while_mounted(|| self.objects.replace(name, sealed))
    }

    /// Returns the last heartbeat, unless it is missing or damaged.
    pub(crate) fn heartbeat(&self) -> Result<Option<Heartbeat>> {
        unless_damaged(self.read_json(HEAD))
    }

    /// Returns true if the node has gone on without this backup.
    pub(crate) fn is_turned_off(&self) -> Result<bool> {
        Ok(self.heartbeat()?.is_some_and(|heartbeat| heartbeat.state == WriterState::TurnedOff))
    }

    /// Builds an error about this repository.
    pub(crate) fn error(&self, code: Code) -> NodeError {
        NodeError::new(code).with("address", &self.storage.url)
    }

    /// Names the feature of the storage that is in the way, if it is a known one.
    fn explain_failed_probe(&self, error: NodeError) -> NodeError {
        if let Some(cause) = local_folder(&self.storage.url).and_then(hard_link_error) {
            return self.error(Code::NodeBackupLinks).caused_by(cause);
        }
        if error.code() != Code::NodeObjects {
            return error;
        }
        // Under a retention period, S3 gives this answer to an upload without a checksum.
        let is_locked = cause_of(&error).contains("<Code>InvalidRequest</Code>");
        self.error(if is_locked { Code::NodeBackupLocked } else { Code::NodeBackupFailing })
            .with("cause", cause_of(&error))
    }

    fn read<T>(&self, name: &str, decode: impl Fn(&[u8]) -> Option<T>) -> Result<Option<T>> {
        let Some(sealed) = self.objects.get(name)? else { return Ok(None) };
        let value = self.cipher.open(name, &sealed).and_then(|plain| decode(&plain));
        value.map(Some).ok_or_else(|| self.objects.error(Code::NodeBackupDamaged, name))
    }

    /// Checks a folder's marker around `write`. If a share is unmounted, writes succeed on the disk below it.
    fn while_mounted<T>(&self, write: impl FnOnce() -> Result<T>) -> Result<T> {
        let check = || local_folder(&self.storage.url).map_or(Ok(()), |_| self.require_marker());
        check()?;
        let written = write()?;
        check().map(|()| written)
    }
}

/// Returns the error if `folder` takes a file, but no hard link to it.
fn hard_link_error(folder: &Path) -> Option<std::io::Error> {
    let file = folder.join(format!("link-test-{}", std::process::id()));
    let link = file.with_extension("link");
    fs::write(&file, []).ok()?;
    let error = fs::hard_link(&file, &link).err();
    for path in [file, link] {
        // A leftover empty file does no harm.
        let _ = fs::remove_file(path);
    }
    error
}

/// Returns the system's text for an error, or else its code.
pub(crate) fn cause_of(error: &NodeError) -> &str {
    error.values().iter().find(|(name, _)| *name == "cause").map_or(error.code().as_str(), |(_, cause)| cause)
}

/// Treats a damaged object as a missing one.
pub(crate) fn unless_damaged<T>(read: Result<Option<T>>) -> Result<Option<T>> {
    read.or_else(|error| if error.code() == Code::NodeBackupDamaged { Ok(None) } else { Err(error) })
}

/// Returns the folder that `url` names, or `None` for a bucket.
pub(crate) fn local_folder(url: &str) -> Option<&Path> {
    url.starts_with('/').then(|| Path::new(url))
}

pub(crate) const HEAD: &str = "head";
pub(crate) const STANDBY: &str = "standby";
pub(crate) const CHANGES: &str = "changes";
pub(crate) const MARKER: &str = "medproof-backup-1";

/// The factor by which a listing reaches further back each time that it finds nothing.
const LIST_STEP: u64 = 8;

pub(crate) const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(2);

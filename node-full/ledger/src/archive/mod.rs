//! The archive: a copy of the chain in object storage.
//!
//! | name | holds | sealed with |
//! |---|---|---|
//! | `archive` | a random id of this archive | `keys/objects.key` |
//! | `blocks/HEIGHT` | the blocks from that height on; the next object begins where it ends | the same |
//! | `snapshots/HEIGHT`, `parts/HEIGHT-ID/N` | a snapshot's list of parts, and the parts | the same |
//! | `epcis/NODE/EVENT` | one EPCIS event | that node's `keys/store.key` |
//! | `log/tile/…`, `log/checkpoint` | the public log (C2SP tlog-tiles) | nothing |
//! | `probe/…` | test objects | nothing |
//!
//! Only `log/checkpoint` and test objects are ever overwritten.

mod blocks;
mod offload;
mod segment;
mod snapshot;
mod tiles;

use crate::{
    lag::ReplicationLag,
    objects::{ObjectCipher, ObjectStorageClient},
};
use medproof_basics::{
    code::Code,
    config::{self, ServerRole},
    error::Result,
    folder::DataFolder,
    keyring,
};
use medproof_core::hash::Digest;
use medproof_store::{RowWrite, Store};
use std::sync::{Arc, Mutex};

/// A client for one chain's archive in object storage.
pub struct ArchiveClient {
    /// The object storage.
    pub objects: ObjectStorageClient,
    /// The `[objects]` section of the configuration.
    pub settings: config::ObjectStoreConfig,
    /// The replication lag of the object storage.
    pub lag: ReplicationLag,
    folder: DataFolder,
    chain_id: Digest,
    /// The most recently fetched segment, cached because most readers go through events in order.
    fetched: Mutex<Option<Arc<offload::CachedSegment>>>,
}

impl ArchiveClient {
    /// Validates the settings without contacting the server.
    pub fn new(settings: &config::ObjectStoreConfig, folder: &DataFolder, chain_id: Digest) -> Result<Self> {
        let (objects, lag) = (ObjectStorageClient::new(settings)?, ReplicationLag::new(NAME, settings.pause()));
        Ok(Self {
            objects,
            settings: settings.clone(),
            lag,
            folder: folder.clone(),
            chain_id,
            fetched: Mutex::default(),
        })
    }

    /// Returns the archive's id if this node can open it. A writer creates the archive if there is none.
    pub fn id(&self) -> Result<Vec<u8>> {
        if self.writes() && self.objects.get(ID)?.is_none() {
            keyring::secret_or_new(&self.folder, KEY)?;
            self.create(ID, &keyring::random()?)?;
        }
        let id = self.require(ID)?;
        if self.writes() && self.create(ID, &id)? {
            return Err(self.objects.error(Code::NodeObjectsOverwrites, ID));
        }
        Ok(id)
    }

    /// Checks that the node can open and list the archive. A writer, or a node that `captures` EPCIS events, also
    /// writes a test object.
    pub fn probe(&self, captures: bool) -> Result {
        self.id()?;
        self.newest_snapshot()?.map(|name| self.require(&name)).transpose()?;
        if self.writes() || captures { self.objects.probe_writing() } else { Ok(()) }
    }

    /// Fails if there is no archive at the location, for example because it is mistyped.
    pub fn require_exists(&self) -> Result {
        self.require(ID).map(drop)
    }

    /// Checks that what `store` has recorded about the archive is still true. Call this before using the archive, and
    /// again after every error.
    pub fn connect(&self, store: &Store) -> Result {
        let (id, view) = (self.id()?, store.view());
        if view.row(ID_TABLE, ID.as_bytes())?.as_ref() != Some(&id) {
            // This is not the archive that the node used before. Events that the node has offloaded exist only in the
            // previous archive, so refuse to switch if there are any.
            if view.moved_before().0 > 0 {
                return Err(self.objects.error(Code::NodeObjectsDiffers, ID));
            }
            store.replace_rows(
                &[segment::TABLE, SENT_TABLE],
                &[RowWrite { table: ID_TABLE, key: ID.into(), value: Some(id) }],
            )?;
        }
        self.forget_lost(store)
    }

    /// Returns true if this node uploads to the archive.
    pub fn writes(&self) -> bool {
        self.settings.role == ServerRole::Write
    }

    fn get(&self, name: &str) -> Result<Option<Vec<u8>>> {
        let Some(object) = self.objects.get(name)? else { return Ok(None) };
        let opened = if self.folder.keys().join(KEY).exists() { self.seal()?.open(name, &object) } else { None };
        opened.map(Some).ok_or_else(|| self.objects.error(Code::NodeObjectsSealed, name))
    }

    fn require(&self, name: &str) -> Result<Vec<u8>> {
        self.get(name)?.ok_or_else(|| self.objects.error(Code::NodeObjectsAbsent, name))
    }

    fn create(&self, name: &str, bytes: &[u8]) -> Result<bool> {
        self.objects.create(name, self.seal()?.encrypt(name, bytes)?)
    }

    fn seal(&self) -> Result<ObjectCipher> {
        Ok(ObjectCipher::new(&keyring::read_secret(&self.folder.keys().join(KEY))?, &self.chain_id))
    }
}

/// Returns true for a name of the form `folder/HEIGHT`.
fn is_named_by_height(name: &str) -> bool {
    name.split_once('/').is_some_and(|(_, height)| height.len() == 20 && height.parse::<u64>().is_ok())
}

/// The table that tracks EPCIS uploads to this archive. For each member, it holds the sequence number of the last
/// uploaded event.
pub const SENT_TABLE: &str = "archive-epcis";

const ID_TABLE: &str = "archive-id";
const ID: &str = "archive";
const KEY: &str = "objects.key";
const NAME: &str = "objects";

//! Snapshots of the ledger at one block, which spare a new node from executing all earlier blocks.
//!
//! The validators' certificates cover a snapshot's headers, log and state, and the new node verifies them starting from
//! its own genesis. No certificate covers the index, so the node has to trust that the holders of `keys/objects.key`
//! wrote it correctly. A node's private rows, such as patients and accounts, are never in a snapshot.

use super::{ArchiveClient, ID_TABLE, offload::can_offload, segment};
use crate::{chain::tip, index::tables, reindex};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, TaskTempDir},
    keyring,
};
use medproof_core::{header::Height, log::LeafIndex};
use medproof_store::{
    STORE_VERSION, SUCCESSOR_TABLE, Store, StoreError, StoreKey, StoreOptions, StoreVersion, named_table,
};
use serde::{Deserialize, Serialize};

/// The list of a snapshot's parts. It is written last, so a snapshot exists only once it is complete.
#[derive(Deserialize, Serialize)]
struct SnapshotManifest {
    /// The format version of the store from which the parts were exported.
    version: u16,
    /// Pack events before this log index are stored only in the archive's blocks.
    moved_before: u64,
    /// The table name and the object name of each part.
    parts: Vec<(String, String)>,
}

impl ArchiveClient {
    /// Stores a snapshot of the newest block, unless one exists, and returns its height.
    pub fn snapshot(&self, store: &Store, progress: &mut dyn FnMut(u64)) -> Result<Height> {
        self.connect(store)?;
        self.catch_up(store)?;
        let view = store.view();
        let height = tip(&view)?.height();
        let name = format!("{FOLDER}/{:020}", height.0);
        if self.get(&name)?.is_some() {
            return Ok(height);
        }
        // Two attempts to write a snapshot at the same height can contain different certificates and segment lists.
        // Give each attempt a random folder name, so that their parts are never mixed.
        let prefix = format!("parts/{:020}-{}", height.0, keyring::random_readable_text(10)?);
        let (moved_before, mut parts) = (segment::log_size(&view, segment::last_archived_height(&view)?)?, Vec::new());
        let stays = |index: LeafIndex, event: &[u8]| index.0 >= moved_before || !can_offload(event);
        view.export(&shared_tables(), stays, |table, part| {
            let name = format!("{prefix}/{:08}", parts.len());
            self.create(&name, &part)?;
            parts.push((table.to_owned(), name));
            progress(parts.len() as u64);
            Ok::<_, NodeError>(())
        })?;
        self.create(
            &name,
            serde_json::json!(SnapshotManifest { version: STORE_VERSION.0, moved_before, parts })
                .to_string()
                .as_bytes(),
        )?;
        Ok(height)
    }

    /// Restores the newest snapshot into the node's ledger, which must not be open, and returns the snapshot's height.
    /// Does nothing if the ledger already has blocks or there is no snapshot.
    pub fn begin_from_snapshot(&self, key: &StoreKey, wants_items: bool) -> Result<Option<Height>> {
        // Keep the existing store open until this function returns. That locks it, so no node can start on it while it
        // is being replaced.
        let old = Store::open(&self.folder.store(), key, &StoreOptions::default())?;
        let genesis = tip(&old.view())?.clone();
        let newest = self.newest_snapshot()?;
        let Some(name) = newest.filter(|_| genesis.height() == Height(0)) else { return Ok(None) };
        let manifest: SnapshotManifest = serde_json::from_slice(&self.require(&name)?)
            .map_err(|_| self.objects.error(Code::NodeObjectsSealed, &name))?;
        if manifest.parts.iter().any(|(table, _)| table == SUCCESSOR_TABLE) {
            // The genesis does not vouch for a successor chain, so its blocks are replayed.
            return Ok(None);
        }
        let scratch = TaskTempDir::new(&self.folder, "snapshot")?;
        let path = scratch.file("ledger");
        self.import(&name, &manifest, &Store::create(&path, key, &StoreOptions::default())?, wants_items)?;
        let new = Store::open(&path, key, &StoreOptions::default()).map_err(|cause| match cause {
            StoreError::Damaged { .. } => self.objects.error(Code::NodeObjectsDiffers, &name),
            cause => cause.into(),
        })?;
        if new.view().header(Height(0))? != Some(genesis) || !new.check(&mut |_| {}).is_clean() {
            return Err(self.objects.error(Code::NodeObjectsDiffers, &name));
        }
        new.copy_rows(&old.view(), |table| !shared_tables().contains(&table))?;
        folder::replace(&path, &self.folder.store())?;
        Ok(Some(tip(&new.view())?.height()))
    }

    /// Returns the name of the newest snapshot's manifest. Ignores objects that no node has written.
    pub(super) fn newest_snapshot(&self) -> Result<Option<String>> {
        Ok(self.objects.list(FOLDER, "")?.into_iter().rfind(|name| super::is_named_by_height(name)))
    }

    fn import(&self, name: &str, manifest: &SnapshotManifest, store: &Store, wants_items: bool) -> Result {
        if manifest.version > STORE_VERSION.0 {
            return Err(StoreError::NewerVersion { found: StoreVersion(manifest.version), known: STORE_VERSION }.into());
        }
        for (table, part) in &manifest.parts {
            match named_table(table) {
                // Reject private tables, so that a snapshot's author cannot inject accounts into this node.
                Some(named) if !shared_tables().contains(&named) => {
                    return Err(self.objects.error(Code::NodeObjectsDiffers, name));
                }
                Some(named) if !wants_items && tables::ITEM_TABLES.contains(&named) => {}
                _ => store.import(table, &self.require(part)?)?,
            }
        }
        store.move_events(&[], LeafIndex(manifest.moved_before))?;
        if wants_items { Ok(()) } else { reindex::drop_items(store) }
    }
}

fn shared_tables() -> Vec<&'static str> {
    [&tables::ITEM_TABLES[..], &tables::EVENT_TABLES, &[tables::WITHOUT_ITEMS, segment::TABLE, ID_TABLE]].concat()
}

const FOLDER: &str = "snapshots";

//! Background uploads to the archive, and restoring a stopped node from it.

use super::sealed_events::EncryptedEventArchive;
use medproof_basics::{
    blocking,
    clock::Clock,
    code::Code,
    config::{Config, ServerRole},
    error::{NodeError, Result},
    folder::DataFolder,
};
use medproof_core::header::Height;
use medproof_ledger::{
    archive::ArchiveClient,
    chain::tip,
    genesis_file,
    node::{Node, store_key},
};
use medproof_platform::witnesses::WitnessClient;
use serde::Serialize;
use std::sync::Arc;

/// The result of [`fetch`].
#[derive(Debug, Serialize)]
pub struct FetchSummary {
    /// The height of the snapshot that the ledger started from, if any.
    pub snapshot: Option<u64>,
    /// The ledger's new height.
    pub height: u64,
    /// Number of the node's own EPCIS events that were restored.
    pub epcis_events: usize,
    /// The total size of the objects read.
    pub bytes: u64,
}

/// Replicates to the archive until the node stops.
pub async fn run(node: Arc<Node>, witnesses: Arc<WitnessClient>) {
    let Some(archive) = node.archive() else { return };
    let mut published = None;
    loop {
        let (node, witnesses, before) = (Arc::clone(&node), Arc::clone(&witnesses), published.take());
        let end = blocking::detached(move || replicate_once(&node, &witnesses, before)).await;
        archive.lag.record(&end.map(|(height, checkpoint)| {
            published = Some(checkpoint);
            height
        }));
        tokio::time::sleep(archive.settings.pause()).await;
    }
}

/// Stores a snapshot of the node's newest block.
pub fn snapshot(node: &Node, progress: &mut dyn FnMut(u64)) -> Result<Height> {
    archive_of(node)?.snapshot(node.ledger().store(), progress)
}

/// Brings a stopped node's ledger up to date from the archive. If `may_skip` is set, an empty ledger starts from a
/// snapshot.
pub fn fetch(folder: &DataFolder, may_skip: bool, progress: &mut dyn FnMut(u64)) -> Result<FetchSummary> {
    let config = Config::load(folder)?;
    let archive = ArchiveClient::new(
        config.objects.as_ref().ok_or_else(not_set)?,
        folder,
        genesis_file::stored(folder)?.chain_id(),
    )?;
    archive.require_exists()?;
    let wants_items = config.postgres_role() != Some(ServerRole::Read);
    let snapshot = if may_skip { archive.begin_from_snapshot(&store_key(folder)?, wants_items)? } else { None };
    // Open the node without the rollback check, which requires the ledger to contain the newest header that the node
    // has ever seen. A ledger restored from a backup lacks that header until this fetch completes.
    let node = Node::open_at(folder.clone(), config, Clock::wall(), None)?;
    archive.connect(node.ledger().store())?;
    archive.replay(node.ledger(), progress)?;
    let epcis_events = EncryptedEventArchive::new(&node, &archive)?.fetch()?;
    let (height, bytes) = (tip(&node.view())?.height().0, archive.objects.fetched_bytes());
    Ok(FetchSummary { snapshot: snapshot.map(|height| height.0), height, epcis_events, bytes })
}

/// Runs one replication round, and returns the last stored height and the published checkpoint. `published` is the
/// previous round's checkpoint, or `None` if that round failed.
fn replicate_once(node: &Node, witnesses: &WitnessClient, published: Option<String>) -> Result<(Height, String)> {
    let (archive, store, checkpoint) = (archive_of(node)?, node.ledger().store(), witnesses.checkpoint()?);
    let mut published = published.map_or_else(|| archive.connect(store).map(|()| String::new()), Ok)?;
    let (height, text) = (archive.catch_up(store)?, checkpoint.to_string());
    if archive.writes() && text != published && archive.publish(&store.view(), checkpoint.size, text.clone())? {
        published = text;
    }
    EncryptedEventArchive::new(node, archive)?.store()?;
    archive.move_out(store, node.clock().now())?;
    Ok((height, published))
}

fn archive_of(node: &Node) -> Result<&Arc<ArchiveClient>> {
    node.archive().ok_or_else(not_set)
}

fn not_set() -> NodeError {
    NodeError::new(Code::CliNotSet).with("key", "objects")
}

//! Uploads the change feed, and notices when another node has taken the repository over.

use super::{BackupService, REPLACED_MARKER, lock, recording_feed};
use crate::{
    kit::{file_names, records_epoch},
    repository::{HEAD, HEARTBEAT_INTERVAL, Heartbeat, Repository, WriterState},
    segment::Segment,
    settings::BackupSettings,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder,
};
use medproof_store::FeedPosition;
use std::{collections::BTreeSet, time::Instant};

/// The connection to the repository. It is dropped after any error, because the repository may have changed since.
pub(super) type Uploader = Option<Connection>;

pub(super) struct Connection {
    repository: Repository,
    /// The position of the next segment.
    next: FeedPosition,
    complete_ms: u64,
    last_heartbeat: Option<Instant>,
    /// The key files at the last check of the kit.
    key_files: BTreeSet<String>,
}

impl BackupService {
    /// Uploads all pending changes, and publishes the outcome.
    pub(super) fn upload(&self, writer_state: WriterState) {
        self.upload_with(&mut lock(&self.uploader), writer_state);
    }

    pub(super) fn upload_with(&self, uploader: &mut Uploader, writer_state: WriterState) {
        let Some(settings) = self.progress.settings() else { return };
        let mut attempt = || {
            let mut connection = uploader.take().map_or_else(|| self.connect(&settings), Ok)?;
            while !self.upload_pending(&mut connection, &settings, writer_state)? {
                let taken = connection.next;
                connection = self.connect(&settings)?;
                if connection.next <= taken {
                    // The storage does not list the segment yet.
                    return Err(connection.repository.error(Code::NodeBackupDamaged));
                }
            }
            *uploader = Some(connection);
            Ok(())
        };
        let error: Option<NodeError> = attempt().err();
        let replaced = error.clone().filter(|error| error.code() == Code::NodeBackupReplaced);
        if replaced.is_some()
            && let Err(error) = folder::write_public(&self.node.folder().path().join(REPLACED_MARKER), &[])
        {
            tracing::error!(%error, "this node was replaced, but could not record that");
        }
        self.progress.update(|state| {
            match (&state.upload_error, &error) {
                (None, Some(error)) => tracing::error!(%error, "the continuous backup is failing"),
                (Some(_), None) => tracing::info!("the continuous backup works again"),
                _ => {}
            }
            state.failed_uploads += u64::from(error.is_some());
            state.upload_error = error;
            state.failure = state.failure.take().or(replaced);
        });
    }

    /// Finds where the repository ends, and checks that this store wrote that end.
    fn connect(&self, settings: &BackupSettings) -> Result<Connection> {
        let repository = Repository::new(&settings.storage, self.node.folder())?.with_early_upload_retry()?;
        let view = self.node.view();
        let feed = recording_feed(&view)?;
        let repository = repository.pinned()?;
        require_own(&repository, settings)?;
        let oldest = FeedPosition { number: feed.first, ..feed.next };
        let mut end = FeedPosition { number: 0, ..feed.next };
        if let Some(start) = repository.last_segment(oldest)? {
            let segment = repository.segment(start)?.ok_or_else(|| repository.error(Code::NodeBackupDamaged))?;
            end = segment.end(start);
            let from = start.max(oldest);
            if end > feed.next
                || !view.changes(from.number, MAX_SEGMENT_BYTES)?.starts_with(segment.changes_from(start, from))
            {
                return Err(NodeError::new(Code::NodeBackupReplaced));
            }
        }
        if end < oldest {
            tracing::warn!("the backup has lost changes: a new full backup follows");
            self.node.ledger().store().add_feed_gap()?;
        }
        Ok(Connection {
            repository,
            next: end.max(oldest),
            complete_ms: 0,
            last_heartbeat: None,
            key_files: BTreeSet::new(),
        })
    }

    /// Returns false if the next position is taken: by a fence, or by an upload whose response was lost.
    fn upload_pending(
        &self,
        connection: &mut Connection,
        settings: &BackupSettings,
        state: WriterState,
    ) -> Result<bool> {
        loop {
            let (now_ms, view) = (self.node.clock().now().0, self.node.view());
            let changes = view.changes(connection.next.number, MAX_SEGMENT_BYTES)?;
            let is_last = connection.next.number + changes.len() as u64 == recording_feed(&view)?.next.number;
            drop(view);
            self.save_new_keys(connection, settings);
            let segment = Segment { complete_ms: if is_last { now_ms } else { 0 }, changes };
            if !segment.changes.is_empty() {
                if !connection.repository.create_segment(connection.next, &segment)? {
                    return Ok(false);
                }
                connection.next = segment.end(connection.next);
                self.confirm(connection);
            }
            connection.complete_ms = connection.complete_ms.max(segment.complete_ms);
            let is_own = self.send_heartbeat(connection, settings, state)?;
            if is_last || !is_own {
                return Ok(is_own);
            }
        }
    }

    /// Adds new keys to the kit before the backup gets changes that need them. A failure becomes a warning, because an
    /// outdated kit is no reason to stop the backup.
    fn save_new_keys(&self, connection: &mut Connection, settings: &BackupSettings) {
        if let Ok(names) = file_names(&self.node.folder().keys())
            && names != connection.key_files
        {
            connection.key_files = names;
            let _ = self.refresh_kit(settings, 0);
        }
    }

    /// Writes a heartbeat if one is due. Returns false if the next position is taken.
    fn send_heartbeat(
        &self,
        connection: &mut Connection,
        settings: &BackupSettings,
        state: WriterState,
    ) -> Result<bool> {
        if state == WriterState::Running
            && connection.last_heartbeat.is_some_and(|at| at.elapsed() < HEARTBEAT_INTERVAL)
        {
            return Ok(true);
        }
        let (repository, next) = (&connection.repository, connection.next);
        if repository.segment(next)?.is_some() {
            return Ok(false);
        }
        require_own(repository, settings)?;
        let records_epoch = records_epoch(self.node.folder()).unwrap_or(0);
        let feed = recording_feed(&self.node.view())?;
        let complete_ms = if self.progress.lock().has_gap(&feed) { 0 } else { connection.complete_ms };
        repository.write_json(HEAD, &Heartbeat { next, complete_ms, records_epoch, state })?;
        connection.last_heartbeat = Some(Instant::now());
        self.confirm(connection);
        Ok(true)
    }

    fn confirm(&self, connection: &Connection) {
        self.progress.update(|state| {
            state.uploaded = Some(connection.next);
            state.contacts += 1;
        });
        self.node.ledger().store().discard_changes(connection.next.number);
    }
}

/// Fails unless `repository` is this node's. A synchronous backup refuses a copy, because the original would go on
/// claiming to be complete.
fn require_own(repository: &Repository, settings: &BackupSettings) -> Result {
    repository.require_marker()?;
    if settings.synchronous && !repository.is_original(settings)? {
        return Err(repository.error(Code::NodeBackupCopy));
    }
    Ok(())
}

/// The size at which a segment takes no further change.
const MAX_SEGMENT_BYTES: usize = 8 << 20;

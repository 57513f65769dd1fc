//! Turns the continuous backup on and off, and changes its settings.

use super::{BackupService, lock, maintenance::Maintenance, recording_feed};
use crate::{
    code::RecoveryCode,
    kit::Kit,
    repository::{Repository, STANDBY, WriterState, local_folder},
    restore::audit,
    settings::BackupSettings,
};
use medproof_basics::{
    code::Code,
    config::ObjectStoreConfig,
    error::{NodeError, Result},
    folder::{self, DataFolder, TaskTempDir, folder_of},
};
use medproof_ledger::chain::is_backup_synchronous;
use medproof_records::PatientRecordStore;
use medproof_server::{audit::service::AuditLog, auth::service::token};
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, DirBuilder},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    sync::Arc,
};

/// New settings, with the S3 credentials that the node stores among its keys.
#[derive(Clone, Deserialize, Serialize)]
pub struct SetupRequest {
    /// The settings. The node fills in the identity and the paths of the credentials.
    pub settings: BackupSettings,
    /// The secret access key.
    pub secret: Option<String>,
    /// The server's CA certificates, in PEM.
    pub authorities: Option<String>,
}

impl BackupService {
    /// Starts or changes the backup, and returns once the kit and a full backup exist. An unusable location or kit leaves
    /// the current backup as it is.
    pub fn set_up(&self, request: &SetupRequest, log: &AuditLog, progress: &mut dyn FnMut(u64)) -> Result {
        self.require_not_paused()?;
        let (mut maintenance, data) = (lock(&self.maintenance), self.node.folder());
        prepare_locations(data, &request.settings)?;
        let scratch = TaskTempDir::new(data, "backup-setup")?;
        let repository = Repository::new(&request.save_credentials(data, &absolute(&scratch.file(""))?)?, data)?;
        repository.claim()?;
        let new_term = self.new_term(&repository, &request.settings)?;
        self.create_keys()?;
        // Write the kit now to find out whether that works. It gets the settings below.
        self.create_kit(&request.settings.kit)?;
        if new_term.is_some() {
            self.disconnect(false)?;
        }
        let storage = request.save_credentials(data, Path::new("keys"))?;
        let settings = BackupSettings { identity: repository.identity()?, storage, ..request.settings.clone() };
        self.switch_to(&settings, new_term)?;
        *maintenance = Maintenance::default();
        repository.objects.delete(STANDBY)?;
        self.create_kit(&settings.kit)?;
        self.refresh_kit(&settings, 0)?;
        // Test the upload before writes start to depend on it.
        self.flush()?;
        self.apply_mode()?;
        audit(log, "backup setup")?;
        self.make_full_backup(&repository, progress).map(drop)
    }

    /// Ends the backup and leaves its data in place. A synchronous backup must learn of this, unless `is_lost`.
    pub fn turn_off(&self, is_lost: bool, log: &AuditLog) -> Result {
        self.require_not_paused()?;
        let _held = lock(&self.maintenance);
        let is_detached = is_backup_synchronous(&self.node.view())? || self.node.folder().backup_detached().exists();
        if self.progress.settings().is_none() && !is_detached {
            return Err(NodeError::new(Code::NodeBackupOff));
        }
        self.disconnect(is_lost)?;
        audit(log, "backup off")
    }

    /// Returns the term in which to start writing to `repository`, or `None` if the node writes to it already.
    fn new_term(&self, repository: &Repository, new: &BackupSettings) -> Result<Option<u64>> {
        let Some(last) = repository.segment_positions()?.pop() else {
            // An empty repository may be a new disk at the old location. The current term then ends in it, and reusing
            // that term would make those last segments look like another node's.
            return Ok(Some(self.node.view().feed()?.map_or(1, |feed| feed.next.term + 1)));
        };
        if repository
            .heartbeat()?
            .is_some_and(|head| head.state == WriterState::TurnedOff && head.next.term >= last.term)
        {
            return Ok(Some(last.term + 1));
        }
        let is_current = match self.progress.settings().filter(|_| recording_feed(&self.node.view()).is_ok()) {
            Some(old) => {
                repository.is_original(&old)?
                    || (!old.synchronous && is_same_location(&old.storage.url, &new.storage.url))
            }
            None => false,
        };
        if is_current { Ok(None) } else { Err(repository.error(Code::NodeBackupTaken)) }
    }

    /// Creates the keys that the node would otherwise create later, so that a copy of the first kit stays current.
    fn create_keys(&self) -> Result {
        token::issuer(&self.node)?;
        medproof_basics::keyring::secret_or_new(self.node.folder(), medproof_ledger::successor::CHECKPOINT_KEY)?;
        PatientRecordStore::create_first_key(self.node.folder(), &**self.node.ledger())
    }

    fn create_kit(&self, path: &Path) -> Result {
        let _held = lock(&self.kit);
        Kit::create(path, self.node.folder())
    }

    fn switch_to(&self, settings: &BackupSettings, new_term: Option<u64>) -> Result {
        let (mut uploader, store) = (lock(&self.uploader), self.node.ledger().store());
        if let Some(term) = new_term {
            store.start_feed(term)?;
            store.add_feed_gap()?;
        }
        settings.save(self.node.folder())?;
        *uploader = None;
        self.progress.update(|state| {
            (state.settings, state.is_urgent) = (Some(Arc::new(settings.clone())), true);
            (state.uploaded, state.full_backup_error, state.standby_warning) = (None, None, None);
            state.newest_full = None;
        });
        Ok(())
    }

    fn disconnect(&self, is_lost: bool) -> Result {
        if is_lost {
            self.node.ledger().abandon_synchronous_backup()?;
        }
        self.set_synchronous(false)?;
        let mut uploader = lock(&self.uploader);
        self.upload_with(&mut uploader, WriterState::TurnedOff);
        self.failure().map_or(Ok(()), Err)?;
        BackupSettings::remove(self.node.folder())?;
        self.progress.update(|state| state.settings = None);
        self.node.backup_health().set_oldest_records_epoch(None);
        Ok(self.node.ledger().store().stop_feed()?)
    }
}

impl SetupRequest {
    /// Writes the credentials into `place`, which may be relative to `data`, and returns the settings that name them.
    fn save_credentials(&self, data: &DataFolder, place: &Path) -> Result<ObjectStoreConfig> {
        let save = |name: &str, text: &Option<String>| {
            let path = place.join(name);
            text.as_ref()
                .map(|text| folder::write_private(&data.path().join(&path), text.as_bytes()).map(|()| path))
                .transpose()
        };
        Ok(ObjectStoreConfig {
            secret_file: save("backup-s3.secret", &self.secret)?,
            authorities: save("backup-s3.pem", &self.authorities)?,
            ..self.settings.storage.clone()
        })
    }
}

/// Creates the folders. Fails unless node, backup and kit are apart, or if the kit would replace another file.
fn prepare_locations(data: &DataFolder, settings: &BackupSettings) -> Result {
    let backup = local_folder(&settings.storage.url).map(create_folder).transpose()?;
    let (node, kit) = (absolute(data.path())?, create_folder(folder_of(&settings.kit))?);
    if kit.starts_with(&node)
        || backup
            .is_some_and(|backup| kit.starts_with(&backup) || backup.starts_with(&node) || node.starts_with(&backup))
    {
        return Err(NodeError::new(Code::NodeBackupTogether));
    }
    let code = RecoveryCode::load_or_create(data)?;
    if settings.kit.exists() && Kit::read(&settings.kit, &code).is_err() {
        return Err(NodeError::new(Code::NodeKitTaken).with("path", settings.kit.display()));
    }
    Ok(())
}

/// Returns true if both URLs name one bucket or folder, also through a symbolic link.
fn is_same_location(left: &str, right: &str) -> bool {
    let resolve = |url| fs::canonicalize(local_folder(url)?).ok();
    left == right || resolve(left).is_some_and(|folder| Some(folder) == resolve(right))
}

/// Creates a folder unless it exists, but not its parent, which may be a mistyped or unmounted share.
fn create_folder(path: &Path) -> Result<PathBuf> {
    if !path.is_dir() {
        DirBuilder::new().mode(0o700).create(path).map_err(|cause| NodeError::file(path, &cause))?;
    }
    absolute(path)
}

fn absolute(path: &Path) -> Result<PathBuf> {
    fs::canonicalize(path).map_err(|cause| NodeError::file(path, &cause))
}

//! The subfolder in which a node is rebuilt. Its files move up into the data folder only after the takeover, so a standby
//! or an interrupted recovery cannot be started as a node.

use crate::{
    code::RecoveryCode,
    kit::{Kit, external_files, file_names},
    settings::BackupSettings,
};
use medproof_basics::{
    code::Code,
    config::Config,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, File},
    net::SocketAddr,
    path::{self, PathBuf},
};

/// The place of the kit and the backup, and the settings that differ on this machine.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct RecoverySource {
    /// The full path of the kit.
    pub kit: PathBuf,
    /// The backup's location, if it is not the one in the kit.
    pub from: Option<String>,
    /// The S3 endpoint, if it is not the one in the kit.
    pub endpoint: Option<String>,
    /// The full backup to use alone, without later changes. The newest is 1.
    pub full_backup: Option<std::num::NonZeroUsize>,
    /// The API's listen address.
    pub api: Option<SocketAddr>,
    /// The consensus listen address.
    pub address: Option<SocketAddr>,
}

/// The subfolder, locked against other processes.
pub struct Staging {
    data: DataFolder,
    pub(crate) folder: DataFolder,
    pub(crate) source: RecoverySource,
    _lock: File,
}

impl Staging {
    /// Returns true if `data` holds a standby or an unfinished recovery.
    pub fn exists(data: &DataFolder) -> bool {
        subfolder(data).path().join(SOURCE_FILE).exists() && !data.genesis().exists()
    }

    /// Unpacks a kit for the empty data folder `data`, or for one with an earlier attempt, whose addresses stay.
    pub fn create(data: &DataFolder, mut source: RecoverySource, code: &RecoveryCode) -> Result<Self> {
        let kit = Kit::read(&source.kit, code)?;
        let is_used = || [data.genesis(), data.store(), data.keys()].iter().any(|path| path.exists());
        if !Self::exists(data) && is_used() {
            return Err(NodeError::new(Code::NodeRecoveryOccupied).with("path", data.path().display()));
        }
        let folder = subfolder(data);
        folder.create()?;
        if let Ok(earlier) = folder::read_toml::<RecoverySource>(&folder.path().join(SOURCE_FILE)) {
            (source.api, source.address) = (source.api.or(earlier.api), source.address.or(earlier.address));
        }
        let staging = Self { _lock: lock(data)?, data: data.clone(), folder, source };
        if RecoveryCode::load(&staging.folder).is_ok_and(|known| known.to_text() != code.to_text()) {
            // The earlier attempt used another node's kit.
            staging.clear()?;
        }
        staging.unpack(&kit)?;
        Ok(staging)
    }

    /// Opens the standby in `data`, once no other process uses it.
    pub fn open(data: &DataFolder) -> Result<Self> {
        let require = || {
            Self::exists(data)
                .then_some(())
                .ok_or_else(|| NodeError::new(Code::NodeStandbyAbsent).with("path", data.path().display()))
        };
        require()?;
        let (_lock, folder) = (lock(data)?, subfolder(data));
        require()?;
        Ok(Self { _lock, data: data.clone(), source: folder::read_toml(&folder.path().join(SOURCE_FILE))?, folder })
    }

    /// Returns the backup's settings as they apply on this machine.
    pub(crate) fn settings(&self) -> Result<BackupSettings> {
        let mut settings = BackupSettings::load(&self.folder)?.ok_or_else(|| NodeError::new(Code::NodeBackupOff))?;
        let RecoverySource { kit, from, endpoint, .. } = self.source.clone();
        settings.kit = kit;
        settings.storage.url = from.unwrap_or(settings.storage.url);
        settings.storage.endpoint = endpoint.or(settings.storage.endpoint);
        Ok(settings)
    }

    /// Reads the kit again, because the node replaces it when its keys or settings change.
    pub(crate) fn refresh(&self) -> Result {
        self.read_kit()?.unpack(&self.folder)
    }

    /// Starts again from the kit alone.
    pub(crate) fn reset(&self) -> Result {
        let kit = self.read_kit()?;
        self.clear()?;
        self.unpack(&kit)
    }

    /// Applies this machine's addresses, and points the configuration to the kit's copy of each file that is missing here.
    pub(crate) fn adapt_config(&self) -> Result {
        self.edit_config(|config| {
            config.api.listen = self.source.api.unwrap_or(config.api.listen);
            config.consensus.listen = self.source.address.unwrap_or(config.consensus.listen);
            for (name, path) in external_files(config) {
                let (copy, target) = (self.folder.path().join(&name), self.data.path().join(&name));
                if !path.exists() && copy.exists() {
                    let created = fs::create_dir_all(folder::folder_of(&target)).and_then(|()| path::absolute(&target));
                    *path = created.map_err(|cause| NodeError::file(&target, &cause))?;
                    folder::replace(&copy, path)?;
                }
            }
            Ok(())
        })
    }

    /// Moves the node into the data folder. The genesis goes last, because it marks the folder as complete.
    pub(crate) fn activate(self) -> Result {
        let is_wanted = |name: &String| ![SOURCE_FILE, "genesis.bin", "recovered"].contains(&name.as_str());
        for name in file_names(self.folder.path())?.into_iter().filter(is_wanted) {
            let target = self.data.path().join(&name);
            if target.exists() {
                let suffix = medproof_basics::keyring::random_readable_text(6)?;
                folder::replace(&target, &self.data.path().join(format!("{name}.before-recovery-{suffix}")))?;
            }
            folder::replace(&self.folder.path().join(name), &target)?;
        }
        folder::replace(&self.folder.genesis(), &self.data.genesis())?;
        self.remove()
    }

    /// Saves the configuration only if `edit` changes it, because saving drops its comments.
    fn edit_config(&self, edit: impl FnOnce(&mut Config) -> Result) -> Result {
        let old = Config::load(&self.folder)?;
        let mut new = old.clone();
        edit(&mut new)?;
        if new == old { Ok(()) } else { new.save(&self.folder) }
    }

    fn read_kit(&self) -> Result<Kit> {
        Kit::read(&self.source.kit, &RecoveryCode::load(&self.folder)?)
    }

    fn unpack(&self, kit: &Kit) -> Result {
        kit.unpack(&self.folder)?;
        let path = self.folder.path().join(SOURCE_FILE);
        let text = toml::to_string(&self.source).map_err(|cause| NodeError::invalid_file(&path, cause))?;
        folder::write_private(&path, text.as_bytes())
    }

    fn clear(&self) -> Result {
        self.remove().and_then(|()| self.folder.create())
    }

    fn remove(&self) -> Result {
        fs::remove_dir_all(self.folder.path()).map_err(|cause| NodeError::file(self.folder.path(), &cause))
    }
}

fn subfolder(data: &DataFolder) -> DataFolder {
    DataFolder::new(data.path().join("replica"))
}

fn lock(data: &DataFolder) -> Result<File> {
    let path = data.path().join("replica.lock");
    File::create(&path).and_then(|file| file.lock().map(|()| file)).map_err(|cause| NodeError::file(&path, &cause))
}

const SOURCE_FILE: &str = "source.toml";

/// The name of the task whose temporary folder holds a rehearsal.
pub const REHEARSAL_TASK: &str = "rehearsal";

//! `backup.toml`, which `medproof backup setup` writes.

use medproof_basics::{
    config::ObjectStoreConfig,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use serde::{Deserialize, Serialize};
use std::{
    fs,
    num::NonZeroU32,
    path::{Path, PathBuf},
};

/// The settings of the continuous backup.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct BackupSettings {
    /// The full path of the recovery kit.
    pub kit: PathBuf,
    /// Whether the node waits for the backup before it signs or acknowledges anything.
    pub synchronous: bool,
    /// The interval between full backups.
    pub full_every_hours: NonZeroU32,
    /// The number of full backups to keep.
    pub keep: NonZeroU32,
    /// Facts that tell the repository from a copy of it.
    pub identity: Vec<String>,
    /// The identity in the kit from which this node was recovered. The node may overwrite that kit.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub recovered_identity: Vec<String>,
    /// The repository. Its files are relative to the data folder.
    pub storage: ObjectStoreConfig,
}

impl BackupSettings {
    /// Reads the settings, if the continuous backup is set up.
    pub fn load(data: &DataFolder) -> Result<Option<Self>> {
        let path = data.path().join(SETTINGS_FILE);
        path.exists().then(|| folder::read_toml(&path)).transpose()
    }

    pub(crate) fn save(&self, data: &DataFolder) -> Result {
        let path = data.path().join(SETTINGS_FILE);
        let text = toml::to_string(self).map_err(|cause| NodeError::invalid_file(&path, cause))?;
        folder::write_private(&path, format!("# Change this file with `medproof backup setup`.\n{text}").as_bytes())?;
        remove_if_present(&data.backup_detached())
    }

    pub(crate) fn remove(data: &DataFolder) -> Result {
        remove_if_present(&data.path().join(SETTINGS_FILE))?;
        remove_if_present(&data.backup_detached())
    }
}

fn remove_if_present(path: &Path) -> Result {
    if path.exists() { fs::remove_file(path).map_err(|cause| NodeError::file(path, &cause)) } else { Ok(()) }
}

pub(crate) const SETTINGS_FILE: &str = "backup.toml";

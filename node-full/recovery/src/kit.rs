//! The recovery kit: a node's keys, configuration and genesis in one encrypted file.
//!
//! ```text
//! file  = "MPKIT1\n" ‖ object sealed with the recovery code
//! plain = for each file: length u32 ‖ path within the data folder ‖ length u32 ‖ contents
//! ```

use crate::{
    code::RecoveryCode,
    settings::{BackupSettings, SETTINGS_FILE},
};
use medproof_basics::{
    code::Code,
    config::Config,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use medproof_core::encoding::Reader;
use medproof_ledger::chain::SUCCESSOR_EXTENSION;
use medproof_records::{destroy_key_file, epoch_in_file_name};
use medproof_store::{field, put_field};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, DirBuilder, File},
    io::{ErrorKind, Read},
    os::unix::fs::DirBuilderExt,
    path::{Component, Path, PathBuf},
};

/// The contents of files by their path within the data folder.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Kit(BTreeMap<String, Vec<u8>>);

impl Kit {
    /// Reads and decrypts a kit.
    pub(crate) fn read(path: &Path, code: &RecoveryCode) -> Result<Self> {
        let mut bytes = Vec::new();
        let read = File::open(path).and_then(|file| file.take(MAX_KIT_BYTES).read_to_end(&mut bytes));
        read.map_err(|cause| NodeError::file(path, &cause))?;
        let error = |code| NodeError::new(code).with("path", path.display());
        let sealed = bytes.strip_prefix(MAGIC).ok_or_else(|| error(Code::NodeKitFormat))?;
        let plain = code.cipher().open(OBJECT_NAME, sealed).ok_or_else(|| error(Code::NodeKitSealed))?;
        Self::decode(&plain).ok_or_else(|| error(Code::NodeKitFormat))
    }

    /// Writes the kit of `data` to `path`, on top of the kit that may be there.
    pub(crate) fn create(path: &Path, data: &DataFolder) -> Result {
        let old = if path.exists() { Self::read(path, &RecoveryCode::load(data)?)? } else { Self::default() };
        old.update(path, data, 0)
    }

    /// Brings the kit up to date with `data`, and removes the records keys below epoch `min_epoch` from it.
    ///
    /// Fails if the kit is gone, because a new one could land on the node's own disk below an unmounted share. Also fails
    /// if the kit now names another backup, so that two nodes do not take turns at it.
    pub(crate) fn refresh(settings: &BackupSettings, data: &DataFolder, min_epoch: u32) -> Result {
        let old = Self::read(&settings.kit, &RecoveryCode::load(data)?)?;
        let named = old.0.get(SETTINGS_FILE).and_then(|bytes| toml::from_slice::<BackupSettings>(bytes).ok());
        if named.is_some_and(|named| ![&settings.identity, &settings.recovered_identity].contains(&&named.identity)) {
            return Err(NodeError::new(Code::NodeKitShared).with("path", settings.kit.display()));
        }
        old.update(&settings.kit, data, min_epoch)
    }

    /// Adds and replaces files. One that disappears from `data` stays, because that may be the start of the disaster.
    fn update(&self, path: &Path, data: &DataFolder, min_epoch: u32) -> Result {
        let (mut new, code) = (self.clone(), RecoveryCode::load(data)?);
        new.add_node(data)?;
        new.0.retain(|name, _| name.strip_prefix("keys/").and_then(epoch_in_file_name).is_none_or(|n| n >= min_epoch));
        if new == *self {
            return Ok(());
        }
        folder::write_private(path, &[MAGIC, &code.cipher().encrypt(OBJECT_NAME, &new.encode())?].concat())?;
        tracing::info!(path = %path.display(), "the recovery kit was replaced: replace its copies too");
        Ok(())
    }

    /// Writes the files into `data`, and destroys the records keys there that newer ones have replaced.
    pub(crate) fn unpack(&self, data: &DataFolder) -> Result {
        for (name, contents) in &self.0 {
            let path = data.path().join(name);
            if fs::read(&path).ok().as_ref() != Some(contents) {
                let created = DirBuilder::new().recursive(true).mode(0o700).create(folder::folder_of(&path));
                created.map_err(|cause| NodeError::file(&path, &cause))?;
                folder::write_private(&path, contents)?;
            }
        }
        let oldest = self.0.keys().filter_map(|name| epoch_in_file_name(name.strip_prefix("keys/")?)).min();
        let mut replaced = records_key_names(data)?.into_iter().filter(|name| epoch_in_file_name(name) < oldest);
        replaced.try_for_each(|name| destroy_key_file(&data.keys().join(name)))
    }

    /// Writes the records keys that `data` lacks.
    pub(crate) fn restore_records_keys(&self, data: &DataFolder) -> Result {
        for (name, contents) in &self.0 {
            let path = data.path().join(name);
            if name.strip_prefix("keys/").and_then(epoch_in_file_name).is_some() && !path.exists() {
                folder::write_private(&path, contents)?;
                tracing::warn!(path = %path.display(), "a key for patients' records was restored from the recovery kit");
            }
        }
        Ok(())
    }

    fn add_node(&mut self, data: &DataFolder) -> Result {
        for name in file_names(data.path())? {
            if TOP_LEVEL.contains(&name.as_str()) || name.ends_with(SUCCESSOR_EXTENSION) {
                self.add(&data.path().join(&name), name)?;
            }
        }
        let mut config = Config::load(data)?;
        external_files(&mut config).try_for_each(|(name, path)| self.add(path, name))
    }

    fn add(&mut self, path: &Path, name: String) -> Result {
        if name == REPORT_KEYS {
            return Ok(());
        }
        if path.is_dir() {
            return file_names(path)?.iter().try_for_each(|file| self.add(&path.join(file), format!("{name}/{file}")));
        }
        match fs::read(path) {
            Ok(contents) if contents.starts_with(&DESTROYED_KEY) => {}
            Ok(contents) => drop(self.0.insert(name, contents)),
            Err(cause) if cause.kind() == ErrorKind::NotFound => {}
            Err(cause) => return Err(NodeError::file(path, &cause)),
        }
        Ok(())
    }

    fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for (name, contents) in &self.0 {
            put_field(&mut bytes, name.as_bytes());
            put_field(&mut bytes, contents);
        }
        bytes
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (mut reader, mut kit) = (Reader::new(bytes), Self::default());
        let stays_inside = |name: &&str| Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
        while !reader.rest().is_empty() {
            let name = str::from_utf8(field(&mut reader).ok()?).ok().filter(stays_inside)?;
            kit.0.insert(name.to_owned(), field(&mut reader).ok()?.to_vec());
        }
        Some(kit)
    }
}

/// Returns the certificates and secrets that `config` refers to, each with its path in the kit.
pub(crate) fn external_files(config: &mut Config) -> impl Iterator<Item = (String, &mut PathBuf)> {
    let mut files = vec![
        ("tls-certificate.pem", &mut config.api.tls_certificate),
        ("tls-key.pem", &mut config.api.tls_key),
        ("openid-secret", &mut config.login.openid_secret),
        ("openid-authorities.pem", &mut config.login.openid_authorities),
    ];
    if let Some(postgres) = &mut config.postgres {
        files.push(("postgres-password", &mut postgres.password_file));
        files.push(("postgres-authorities.pem", &mut postgres.authorities));
    }
    if let Some(objects) = &mut config.objects {
        files.push(("objects-secret", &mut objects.secret_file));
        files.push(("objects-authorities.pem", &mut objects.authorities));
    }
    files.into_iter().filter_map(|(name, path)| Some((format!("recovered/{name}"), path.as_mut()?)))
}

/// Returns the names of the key files for patient records.
pub fn records_key_names(data: &DataFolder) -> Result<Vec<String>> {
    Ok(file_names(&data.keys())?.into_iter().filter(|name| epoch_in_file_name(name).is_some()).collect())
}

/// Returns the epoch of the oldest key for patient records, or 0 if there is none. It increases when an erasure ends.
pub(crate) fn records_epoch(data: &DataFolder) -> Result<u32> {
    Ok(records_key_names(data)?.iter().filter_map(|name| epoch_in_file_name(name)).min().unwrap_or(0))
}

/// Lists a folder without its hidden and half-written files.
pub(crate) fn file_names(folder: &Path) -> Result<BTreeSet<String>> {
    let entries = fs::read_dir(folder).and_then(Iterator::collect::<std::io::Result<Vec<_>>>);
    let entries = entries.map_err(|cause| NodeError::file(folder, &cause))?;
    let names = entries.iter().filter_map(|entry| entry.file_name().into_string().ok());
    Ok(names.filter(|name| !name.starts_with('.') && !name.ends_with(".new")).collect())
}

const TOP_LEVEL: [&str; 10] = [
    "anchor.mpanchor",
    "config.toml",
    "demo-keys",
    "genesis.bin",
    "genesis.toml",
    "keys",
    "network.toml",
    "peers.toml",
    "widgets",
    SETTINGS_FILE,
];

/// The keys of public reports' notes and photos. A copy would outlive their erasure.
const REPORT_KEYS: &str = "keys/reports";

/// The contents of a key file between being overwritten and being deleted.
const DESTROYED_KEY: [u8; 64] = [b'0'; 64];

const MAGIC: &[u8] = b"MPKIT1\n";
const OBJECT_NAME: &str = "recovery kit";
const MAX_KIT_BYTES: u64 = 256 << 20;

#[cfg(test)]
mod tests {
    use super::Kit;

    #[test]
    fn a_kit_cannot_name_a_file_outside_the_data_folder() {
        for (name, is_valid) in [("keys/a", true), ("../a", false), ("/etc/a", false), ("keys/../../a", false)] {
            let kit = Kit([(name.to_owned(), vec![1, 2])].into());
            assert!(Kit::decode(&kit.encode()) == is_valid.then_some(kit), "{name}");
        }
    }

    #[test]
    fn a_mutated_kit_is_refused_or_decoded_exactly() {
        let good = Kit([("keys/a".to_owned(), vec![7; 5])].into()).encode();
        for bytes in crate::segment::tests::mutations(&good) {
            assert!(Kit::decode(&bytes).is_none_or(|kit| kit.encode() == bytes));
        }
    }
}

//! Keeps every version of the widget that this node has served.
//!
//! A shop's page pins the hash of the widget's script, so it must get the same bytes after an upgrade of the node. Each
//! version is saved as `widgets/VERSION` in the data folder and served at `/widget/VERSION/`. `VERSION` is the start of
//! the script's hash; `demo-web/src/shops/embed.ts` derives it in the same way.

use super::pages::StaticPages;
use bytes::Bytes;
use medproof_basics::{
    error::{NodeError, Result},
    folder,
};
use std::{fs, path::Path};

/// Adds the current widget to `archive`, and serves all versions in it. Only logs a failure, because the node's other
/// work does not depend on the archive.
pub(super) fn serve_all_versions(pages: &mut StaticPages, archive: &Path) {
    let files = pages.files_in(CURRENT);
    let integrity = files.iter().find(|(name, _)| name == "integrity.txt");
    let Some(version) = integrity.and_then(|(_, integrity)| version(integrity)) else { return };
    if let Err(error) = save(archive, &version, &files).and_then(|()| pages.add_folder(archive, "widget/")) {
        tracing::warn!(%error, "shops that pin another version of the widget may not be able to load it");
    }
    for (name, contents) in files {
        pages.insert(&format!("widget/{version}/{name}"), contents);
    }
}

/// Returns the first letters and digits of the hash in an `integrity` attribute.
fn version(integrity: &[u8]) -> Option<String> {
    let hash = integrity.strip_prefix(b"sha384-")?.iter().filter(|byte| byte.is_ascii_alphanumeric());
    let version: String = hash.take(VERSION_LEN).copied().map(char::from).collect();
    (version.len() == VERSION_LEN).then_some(version)
}

/// Saves a version unless it exists. Writes to a hidden folder first, so that a crash leaves no partial version.
fn save(archive: &Path, version: &str, files: &[(String, Bytes)]) -> Result {
    let (target, partial) = (archive.join(version), archive.join(".partial"));
    if target.exists() {
        return Ok(());
    }
    if partial.exists() {
        fs::remove_dir_all(&partial).map_err(|cause| NodeError::file(&partial, &cause))?;
    }
    fs::create_dir_all(&partial).map_err(|cause| NodeError::file(&partial, &cause))?;
    files.iter().try_for_each(|(name, contents)| folder::write_public(&partial.join(name), contents))?;
    folder::replace(&partial, &target)
}

/// The folder of the current widget among the pages.
const CURRENT: &str = "widget/v1/";

const VERSION_LEN: usize = 16;

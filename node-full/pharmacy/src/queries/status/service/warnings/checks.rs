//! Checks of the chain's time, the disk, the backup, keys, the certificate and the anchors, with their thresholds.

use super::CheckInput;
use crate::queries::status::service::{DAY_MS, age};
use medproof_basics::{
    clock::{FUTURE_TOLERANCE_MS, format_second, require_not_ahead},
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use medproof_core::{
    anchor::Anchor,
    encoding::Message,
    header::{Height, UnixMillis},
};
use medproof_ledger::{anchors, backup, chain::tip, recovery_key};
use medproof_platform::tls::TlsCertificate;
use std::{fs, path::Path};

pub(super) fn chain_time(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    require_not_ahead(tip(&input.view)?.time(), input.now, FUTURE_TOLERANCE_MS).map(|()| None)
}

pub(super) fn disk(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    require_disk_space(input.folder).map(|()| None)
}

pub(super) fn backup(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    if input.folder.backup_detached().exists() {
        return Err(NodeError::new(Code::NodeBackupDetached));
    }
    let days = backup_age_ms(input)? / DAY_MS;
    Ok((days >= MAX_DAYS_WITHOUT_BACKUP).then(|| NodeError::new(Code::NodeBackupOld).with("count", days)))
}

pub(super) fn records_key(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    medproof_records::PatientRecordStore::require_key(input.folder, &input.view).map(|()| None)
}

pub(super) fn erasure(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    Ok(medproof_records::is_erasure_running(input.folder).then(|| NodeError::new(Code::NodeErasureRunning)))
}

pub(super) fn certificate(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    let Some(validity) = input.certificate.map(TlsCertificate::validity) else { return Ok(None) };
    expiry(Code::NodeCertificateExpiry, validity.end, notice_ms(age(validity.end, validity.start)), input.now)
}

/// Warns if the automatic renewal is overdue. It is never an error, because the next block renews the anchor.
pub(super) fn anchor_in_use(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    let anchor = read_anchor(&input.folder.anchor())?;
    expiry(Code::NodeAnchorExpiry, anchors::end(&anchor), anchors::margin_ms(&anchor) / 2, input.now)
        .or_else(|expired| Ok(Some(expired)))
}

pub(super) fn anchor_of_pages(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    let Some(anchor) = pages_anchor(input)? else { return Ok(None) };
    expiry(Code::NodeAnchorOfPages, anchors::end(&anchor), notice_ms(anchor.trusting_period_ms()), input.now)
}

pub(super) fn succession(input: &CheckInput<'_>) -> Result<Option<NodeError>> {
    Ok((!recovery_key::unsigned(input.folder)?.is_empty()).then(|| NodeError::new(Code::NodePaperKeyUnsigned)))
}

/// Returns the end of the anchor that the node's pages use.
pub(crate) fn anchor_expiry(input: &CheckInput<'_>) -> Result<UnixMillis> {
    Ok(anchors::end(&pages_anchor(input)?.map_or_else(|| anchors::stored(input.folder), Ok)?))
}

/// Returns the time since the last backup, or since the chain began if there is none.
pub(crate) fn backup_age_ms(input: &CheckInput<'_>) -> Result<u64> {
    // A backup that a fast clock dated would silence the warning until that date.
    let last = backup::last_in(&input.view)?.filter(|time| age(*time, input.now) < DAY_MS);
    let began = input.view.header(Height(0))?.map(|first| first.time());
    Ok(last.or(began).map_or(0, |since| age(input.now, since)))
}

/// Checks that the disk has space for new events and for a copy of the ledger.
pub fn require_disk_space(data: &DataFolder) -> Result {
    let (free_bytes, ledger_bytes) = disk_usage(data)?;
    require_free_space(data, free_bytes, ledger_bytes)
}

/// Returns the free bytes on the ledger's disk, and the ledger's size.
pub(crate) fn disk_usage(data: &DataFolder) -> Result<(u64, u64)> {
    let disk = rustix::fs::statvfs(data.store()).or_else(|_| rustix::fs::statvfs(data.path()));
    let disk = disk.map_err(|cause| NodeError::file(data.path(), &cause.into()))?;
    Ok((disk.f_bavail.saturating_mul(disk.f_frsize), fs::metadata(data.store()).map_or(0, |file| file.len())))
}

fn require_free_space(data: &DataFolder, free_bytes: u64, ledger_bytes: u64) -> Result {
    let required = MIN_FREE_BYTES.saturating_add(ledger_bytes);
    if free_bytes >= required {
        return Ok(());
    }
    let (found, known) = (free_bytes / MIB, required.div_ceil(MIB));
    Err(NodeError::new(Code::CliDisk).with("path", data.path().display()).with("found", found).with("known", known))
}

/// Reads the operator's own anchor in `api.web_dir`, which the node cannot renew.
fn pages_anchor(input: &CheckInput<'_>) -> Result<Option<Anchor>> {
    let path = input.config.api.web_dir.as_ref().map(|pages| pages.join("anchor.mpanchor"));
    path.filter(|path| path.exists()).as_deref().map(read_anchor).transpose()
}

fn read_anchor(path: &Path) -> Result<Anchor> {
    Anchor::from_bytes(&folder::read(path)?).map_err(|cause| NodeError::invalid_file(path, cause))
}

/// Returns a warning from `notice_ms` before `end`, and an error from `end` on.
fn expiry(code: Code, end: UnixMillis, notice_ms: u64, now: UnixMillis) -> Result<Option<NodeError>> {
    let cause = NodeError::new(code).with("found", format_second(end));
    if now >= end { Err(cause) } else { Ok((age(end, now) < notice_ms).then_some(cause)) }
}

/// Returns the notice period. ACME clients renew when a third of the lifetime is left, so a quarter means they failed.
fn notice_ms(lifetime_ms: u64) -> u64 {
    (lifetime_ms / 4).min(30 * DAY_MS)
}

const MAX_DAYS_WITHOUT_BACKUP: u64 = 7;

/// Free space required in addition to a copy of the ledger.
const MIN_FREE_BYTES: u64 = 1 << 30;

const MIB: u64 = 1 << 20;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_disk_with_room_for_a_copy_of_the_ledger_suffices() {
        let place = tempfile::tempdir().expect("a folder");
        let data = DataFolder::new(place.path());
        for (free, ledger, suffices) in [
            (MIN_FREE_BYTES, 0, true),
            (MIN_FREE_BYTES - 1, 0, false),
            (MIN_FREE_BYTES, 1, false),
            (3 * MIN_FREE_BYTES, 2 * MIN_FREE_BYTES, true),
            (0, u64::MAX, false),
        ] {
            assert_eq!(super::require_free_space(&data, free, ledger).is_ok(), suffices, "{free} {ledger}");
        }
        let error = super::require_free_space(&data, 5 * MIB + 1, MIB + 1).expect_err("too little");
        assert_eq!(error.code().as_str(), "cli.disk");
        assert!(error.to_string().ends_with("found=`5` known=`1026`"), "{error}");
        let absent = DataFolder::new(place.path().join("absent"));
        assert_eq!(require_disk_space(&absent).map_err(|error| error.code().as_str()), Err("node.file"));
    }
}

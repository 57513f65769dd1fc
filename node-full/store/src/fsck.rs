//! Offline integrity check that also works on damaged stores.

use crate::{
    check::{CheckProgress, CheckReport, SECTIONS, SectionChecker, StoreSection},
    disk::FileDisk,
    error::{DamageKind, StoreError},
    record::RecordId,
    scratch::CopyOnWriteDisk,
    sealed::{FileHeader, HEADER_BYTES, StoreKey},
    store::{StoreOptions, load},
    wal::FileWalFolder,
};
use std::{
    panic::{AssertUnwindSafe, catch_unwind},
    path::Path,
    sync::Arc,
};

/// Checks the store at `path` section by section, without modifying it.
///
/// Once the storage engine has read a damaged page, all its further operations fail. The store is therefore reopened
/// for each section.
pub fn fsck(path: &Path, key: &StoreKey, progress: &mut dyn FnMut(CheckProgress)) -> Result<CheckReport, StoreError> {
    let mut report = CheckReport::default();
    for copy in [0, 1] {
        report.record(FileHeader::read_copy(&FileDisk::open(path)?, copy * HEADER_BYTES).map(|_| 1));
    }
    for section in SECTIONS {
        match check_section(path, key, section, progress) {
            Err(StoreError::Damaged { record: record @ (RecordId::Engine | RecordId::Wal), fault: kind }) => {
                report.record(Err(StoreError::damaged(record, kind)));
                break;
            }
            found @ (Ok(_) | Err(StoreError::Damaged { .. })) => report.record(found),
            Err(error) => return Err(error),
        }
    }
    Ok(report)
}

fn check_section(
    path: &Path,
    key: &StoreKey,
    section: StoreSection,
    progress: &mut dyn FnMut(CheckProgress),
) -> Result<u64, StoreError> {
    let disk = Arc::new(CopyOnWriteDisk::over(FileDisk::open(path)?)?);
    // If the file mixes pages from different commits, each page still passes authentication, but the inconsistency can
    // make the storage engine panic.
    let checked = catch_unwind(AssertUnwindSafe(|| {
        let (store, _) = load(disk, Some(&*FileWalFolder::of(path)?), key, &StoreOptions::default())?;
        SectionChecker::run(&store.view(), section, progress)
    }));
    checked.unwrap_or(Err(StoreError::damaged(RecordId::Engine, DamageKind::Contradicts)))
}

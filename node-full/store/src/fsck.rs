//! Offline integrity check that also works on damaged stores.

use crate::{
    check::{Check, Progress, Report, SECTIONS, Section},
    disk::FileDisk,
    error::{DamageKind, StoreError},
    record::Record,
    scratch::ScratchDisk,
    sealed::{FileHeader, HEADER_BYTES, StoreKey},
    store::{Options, Store},
};
use std::{
    panic::{AssertUnwindSafe, catch_unwind},
    path::Path,
    sync::Arc,
};

/// Checks the store at `path` section by section, without modifying it.
///
/// The engine fails every operation after the first damaged page, so the store is reopened for each section.
pub fn fsck(path: &Path, key: &StoreKey, progress: &mut dyn FnMut(Progress)) -> Result<Report, StoreError> {
    let mut report = Report::default();
    for copy in [0, 1] {
        report.record(FileHeader::read_copy(&FileDisk::open(path)?, copy * HEADER_BYTES).map(|_| 1));
    }
    for section in SECTIONS {
        match check_section(path, key, section, progress) {
            Err(StoreError::Damaged { record: Record::Engine, fault: kind }) => {
                report.record(Err(StoreError::damaged(Record::Engine, kind)));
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
    section: Section,
    progress: &mut dyn FnMut(Progress),
) -> Result<u64, StoreError> {
    let disk = Arc::new(ScratchDisk::over(FileDisk::open(path)?)?);
    // If the file mixes old and new pages, each page still authenticates, but the engine may panic on a state that it
    // considers impossible.
    let checked = catch_unwind(AssertUnwindSafe(|| {
        let store = Store::open_unchecked(disk, key, &Options::default())?;
        Check::run(&store.view(), section, progress)
    }));
    checked.unwrap_or(Err(StoreError::damaged(Record::Engine, DamageKind::Contradicts)))
}

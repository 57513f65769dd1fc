//! Shows where the bytes of a dispensing go.

use crate::results::{BenchResults, PerformanceTarget};
use medproof_basics::folder::DataFolder;
use medproof_ledger::node::store_key;
use medproof_store::{Store, StoreOptions};
use std::{cmp::Reverse, fs, os::unix::fs::MetadataExt};

/// Prints each table's share, and adds the totals to `results`. The node must be stopped.
pub(super) fn measure(folder: &DataFolder, dispensings: u64, results: &mut BenchResults) {
    let each = |total: u64| total as f64 / dispensings as f64;
    let file_bytes = fs::metadata(folder.store()).unwrap().blocks() * 512;
    let store = Store::open(&folder.store(), &store_key(folder).unwrap(), &StoreOptions::default()).unwrap();
    let mut tables = store.table_sizes().unwrap();
    tables.sort_by_key(|it| Reverse(it.page_bytes));
    println!("{:<32}{:>8}{:>12}{:>12}", "for each dispensing", "rows", "data bytes", "page bytes");
    for it in tables.iter().filter(|it| each(it.data_bytes) >= MIN_SHOWN_BYTES) {
        println!("{:<32}{:>8.2}{:>12.0}{:>12.0}", it.name, each(it.rows), each(it.data_bytes), each(it.page_bytes));
    }
    for (name, bytes) in [
        ("keys and values for each dispensing", tables.iter().map(|it| it.data_bytes).sum()),
        ("used pages for each dispensing", tables.iter().map(|it| it.page_bytes).sum()),
    ] {
        results.add(name, (each(bytes) / 1e3, "KB"), PerformanceTarget::None, None);
    }
    results.add("disk for each dispensing", (each(file_bytes) / 1e3, "KB"), PerformanceTarget::AtMost(3.5), None);
}

const MIN_SHOWN_BYTES: f64 = 5.0;

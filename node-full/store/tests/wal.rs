//! Tests for the write-ahead log and the changes that wait in memory.

use crate::support::{MARKER, ReferenceChain, Rng, changes, key};
use medproof_store::{
    DamageKind, HeaderRef, RecordId, RowRange, RowWrite, Store, StoreError, StoreOptions, StoreView, fsck, migrate,
};
use std::{
    collections::BTreeMap,
    fs,
    ops::{Bound, RangeBounds},
    path::{Path, PathBuf},
    thread,
};
use tempfile::TempDir;

type Rows = BTreeMap<Vec<u8>, Vec<u8>>;

fn create(folder: &TempDir, cache_bytes: usize) -> Store {
    Store::create(&folder.path().join("store"), &key(), &StoreOptions { cache_bytes, newest: None }).unwrap()
}

fn open(folder: &TempDir) -> Result<Store, StoreError> {
    Store::open(&folder.path().join("store"), &key(), &StoreOptions::default())
}

fn files(folder: &TempDir) -> Vec<PathBuf> {
    let mut paths: Vec<_> = fs::read_dir(folder.path()).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths
}

/// Copies the files of an open store, which gives what a kill would leave.
fn copy(folder: &TempDir) -> TempDir {
    let copy = tempfile::tempdir().unwrap();
    for path in files(folder) {
        fs::copy(&path, copy.path().join(path.file_name().unwrap())).unwrap();
    }
    copy
}

/// Returns the files of a store that was killed with three blocks in its log, and its newest header.
fn killed() -> (TempDir, Option<HeaderRef>) {
    let (folder, mut chain, mut rng) = (tempfile::tempdir().unwrap(), ReferenceChain::new(), Rng(3));
    let store = create(&folder, 8 << 20);
    for _ in 0..3 {
        chain.commit(&store, changes(&mut rng, &mut Vec::new(), 20, 0), 3);
    }
    (copy(&folder), store.view().mark())
}

fn version(path: &Path) -> [u8; 2] {
    let bytes = fs::read(path).unwrap();
    [bytes[9], bytes[4096 + 9]]
}

/// Returns a key of up to 10 bytes, from so few values that keys repeat and are prefixes of each other.
fn random_key(rng: &mut Rng) -> Vec<u8> {
    let start = vec![0; 7 * rng.below(2) as usize];
    start.into_iter().chain((0..rng.below(4)).map(|_| [0, 1, 2, 9, 255][rng.below(5) as usize])).collect()
}

fn compare(view: &StoreView, model: &Rows, rng: &mut Rng) {
    let mut bound = || match rng.below(5) {
        0 => Bound::Unbounded,
        1 | 2 => Bound::Included(random_key(rng)),
        _ => Bound::Excluded(random_key(rng)),
    };
    let (from, to) = (bound(), bound());
    let range = RowRange { from, to, reverse: rng.below(2) == 0, limit: [0, 1, 7, 1000][rng.below(4) as usize] };
    let mut expected =
        Vec::from_iter(model.iter().filter(|(key, _)| (range.from.as_ref(), range.to.as_ref()).contains(*key)));
    if range.reverse {
        expected.reverse();
    }
    expected.truncate(range.limit);
    assert!(view.rows("t", &range).unwrap().iter().map(|(key, value)| (key, value)).eq(expected), "{range:?}");
    let key = random_key(rng);
    assert_eq!(view.row("t", &key).unwrap().as_ref(), model.get(&key));
}

#[test]
fn every_view_keeps_matching_a_map_through_flushes_and_reopening() {
    let (folder, mut rng, mut model) = (tempfile::tempdir().unwrap(), Rng(9), Rows::new());
    let store = create(&folder, 256 << 10);
    let mut earlier = (store.view(), model.clone());
    for step in 0..500 {
        let mut rows = Vec::new();
        for _ in 0..=rng.below(12) {
            let (key, value) = (random_key(&mut rng), vec![step as u8; rng.below(900) as usize]);
            let value = (rng.below(3) > 0).then_some(value);
            match &value {
                Some(value) => model.insert(key.clone(), value.clone()),
                None => model.remove(&key),
            };
            rows.push(RowWrite { table: "t", key, value });
        }
        let view = store.put_rows(&rows).unwrap();
        for _ in 0..6 {
            compare(&view, &model, &mut rng);
        }
        compare(&earlier.0, &earlier.1, &mut rng);
        if step % 60 == 0 {
            earlier = (view, model.clone());
        }
        if step == 300 {
            store.replace_rows(&["t"], &[]).unwrap();
            model.clear();
        }
    }
    let longest = files(&folder).iter().take(2).map(|log| fs::metadata(log).unwrap().len()).max();
    assert!(longest < Some(160 << 10), "the log's files are reused: {longest:?}");
    drop((store, earlier));
    let all = open(&folder).unwrap().view().rows("t", &RowRange::prefix(&[], usize::MAX)).unwrap();
    assert!(all.into_iter().eq(model));
}

#[test]
fn concurrent_writers_each_see_their_rows_and_all_survive() {
    let folder = tempfile::tempdir().unwrap();
    let store = create(&folder, 8 << 20);
    let write = |writer: u8| {
        for number in 0..40 {
            let row = RowWrite { table: "t", key: vec![writer, number], value: Some(vec![number]) };
            assert_eq!(store.put_rows(&[row]).unwrap().row("t", &[writer, number]).unwrap(), Some(vec![number]));
        }
    };
    thread::scope(|scope| (0..8).for_each(|writer| drop(scope.spawn(move || write(writer)))));
    let recovered = open(&copy(&folder)).unwrap();
    assert_eq!(recovered.view().rows("t", &RowRange::prefix(&[], usize::MAX)).unwrap().len(), 320);
}

#[test]
fn the_file_has_version_3_only_while_it_needs_the_log() {
    let (folder, newest) = killed();
    let path = folder.path().join("store");
    assert_eq!((files(&folder).len(), version(&path)), (3, [3, 3]));
    let before: Vec<_> = files(&folder).iter().map(|path| fs::read(path).unwrap()).collect();
    assert!(!before.concat().windows(MARKER.len()).any(|window| window == MARKER.as_bytes()));
    let checked = fsck(&path, &key(), &mut |_| {}).unwrap().checked;
    assert!(files(&folder).iter().map(|path| fs::read(path).unwrap()).eq(before), "a check changes nothing");
    let store = open(&folder).unwrap();
    assert_eq!((store.view().mark(), files(&folder).len(), version(&path)), (newest, 1, [2, 2]));
    // The check covered the file headers, and the blocks, events and leaves in the log.
    assert_eq!(checked, 2 + 3 + 9 + store.view().counts().unwrap().leaves);
    store.put_rows(&[RowWrite { table: "t", key: vec![1], value: Some(vec![2]) }]).unwrap();
    assert_eq!((files(&folder).len(), version(&path)), (3, [3, 3]));
    drop(store);
    assert_eq!((files(&folder).len(), version(&path)), (1, [2, 2]));
}

#[test]
fn a_flipped_bit_in_the_log_never_loses_a_block_silently() {
    let ((good, newest), mut rng, mut refused) = (killed(), Rng(4), 0);
    for flip in 0..120 {
        let folder = copy(&good);
        let log = &files(&folder)[usize::from(flip % 8 == 0)];
        let mut bytes = fs::read(log).unwrap();
        // Aim at the markers, the first length and the last record too.
        let within = [0..48, 512..560, 4096..4100, bytes.len() - 40..bytes.len()];
        let range = within.into_iter().nth(flip % 7).filter(|range| range.end <= bytes.len()).unwrap_or(0..bytes.len());
        bytes[range.start + rng.below(range.len() as u64) as usize] ^= 1 << rng.below(8);
        fs::write(log, bytes).unwrap();
        let report = fsck(&folder.path().join("store"), &key(), &mut |_| {}).unwrap();
        match open(&folder) {
            Ok(store) => assert_eq!((store.view().mark(), report.damage), (newest, Vec::new()), "flip {flip}"),
            Err(error) => {
                assert_eq!((error.code(), report.damage), ("store.damaged.wal", vec![error.clone()]));
                refused += 1;
            }
        }
    }
    assert!((30..120).contains(&refused), "{refused}");
}

#[test]
fn a_missing_or_shortened_log_is_damage_and_stays_untouched() {
    let (good, _) = killed();
    let len_bytes = fs::metadata(&files(&good)[0]).unwrap().len();
    let cases =
        [(None, DamageKind::Absent), (Some(0), DamageKind::Absent), (Some(len_bytes - 1), DamageKind::Contradicts)];
    for (kept_bytes, fault) in cases {
        let folder = copy(&good);
        let log = &files(&folder)[0];
        match kept_bytes {
            Some(len_bytes) => fs::File::options().write(true).open(log).unwrap().set_len(len_bytes).unwrap(),
            None => fs::remove_file(log).unwrap(),
        }
        assert_eq!(open(&folder).err(), Some(StoreError::Damaged { record: RecordId::Wal, fault }));
        let migrated = || migrate(&folder.path().join("store"), &key(), &mut |_| {}).map_err(|error| error.code());
        assert_eq!(migrated(), Err("store.damaged.wal"));
        fs::copy(&files(&good)[0], log).unwrap();
        assert_eq!((migrated(), version(&folder.path().join("store"))), (Ok(None), [2, 2]));
        assert!(open(&folder).is_ok(), "it opens once the log is back");
    }
}

#[test]
fn a_torn_sector_of_markers_is_accepted_only_with_intact_records() {
    let (good, newest) = killed();
    let damage = |fault| Err(StoreError::Damaged { record: RecordId::Wal, fault });
    for (zeroed, cut, expected) in
        [(4096, 0, Ok(newest)), (4200, 0, damage(DamageKind::Malformed)), (4096, 1, damage(DamageKind::Contradicts))]
    {
        let folder = copy(&good);
        let log = &files(&folder)[0];
        let mut bytes = fs::read(log).unwrap();
        bytes[..zeroed].fill(0);
        fs::write(log, &bytes[..bytes.len() - cut]).unwrap();
        assert_eq!(open(&folder).map(|store| store.view().mark()), expected);
    }
}

fn put_row(store: &Store, key: u8) {
    store.put_rows(&[RowWrite { table: "t", key: vec![key], value: Some(vec![key]) }]).unwrap();
}

#[test]
fn an_older_copy_of_the_log_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let store = create(&folder, 8 << 20);
    put_row(&store, 1);
    let mixed = copy(&folder);
    put_row(&store, 2);
    let path = mixed.path().join("store");
    fs::copy(folder.path().join("store"), &path).unwrap();
    let damage = StoreError::Damaged { record: RecordId::Wal, fault: DamageKind::Contradicts };
    assert_eq!(open(&mixed).err(), Some(damage.clone()));
    assert_eq!(fsck(&path, &key(), &mut |_| {}).unwrap().damage, [damage]);
}

#[test]
fn a_write_after_the_log_was_deleted_saves_everything() {
    for deleted in 0..2 {
        let folder = tempfile::tempdir().unwrap();
        let store = create(&folder, 8 << 20);
        put_row(&store, 1);
        fs::remove_file(&files(&folder)[deleted]).unwrap();
        for count in 2..4 {
            put_row(&store, count);
            let rows = open(&copy(&folder)).unwrap().view().rows("t", &RowRange::prefix(&[], 9)).unwrap();
            assert_eq!(rows.len(), usize::from(count));
        }
    }
}

#[test]
fn a_new_store_in_its_place_leaves_the_log_of_a_moved_store_alone() {
    let (folder, newest) = killed();
    let moved = folder.path().join("moved");
    fs::rename(folder.path().join("store"), &moved).unwrap();
    ReferenceChain::new().commit(&create(&folder, 1 << 20), BTreeMap::new(), 1);
    assert_eq!(Store::open(&moved, &key(), &StoreOptions::default()).unwrap().view().mark(), newest);
}

#[test]
fn a_revision_changes_with_its_table_only() {
    let folder = tempfile::tempdir().unwrap();
    let store = create(&folder, 1 << 20);
    let put = |table| store.put_rows(&[RowWrite { table, key: vec![1], value: Some(vec![2]) }]).unwrap().revision("t");
    let (empty, written) = (store.view().revision("t"), put("t"));
    assert_eq!(put("other"), written);
    let cleared = store.replace_rows(&["t"], &[]).unwrap().revision("t");
    let elsewhere = create(&tempfile::tempdir().unwrap(), 1 << 20).view().revision("t");
    assert!(empty != written && written != cleared && elsewhere != empty);
}

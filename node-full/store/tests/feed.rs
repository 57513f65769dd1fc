//! Tests for the change feed.

use crate::support::{ReferenceChain, Rng, changes, key};
use medproof_store::{RowWrite, SUCCESSOR_TABLE, Store, StoreOptions, StoreView};

fn contents(view: &StoreView) -> Vec<(String, Vec<u8>)> {
    let mut parts = Vec::new();
    let exported = view.export::<medproof_store::StoreError>(
        &["own"],
        |_, _| true,
        |table, part| {
            parts.push((table.to_owned(), part));
            Ok(())
        },
    );
    exported.map(|()| parts).unwrap()
}

#[test]
fn a_backup_and_the_later_changes_give_the_same_store() {
    let (folder, mut chain, mut rng) = (tempfile::tempdir().unwrap(), ReferenceChain::new(), Rng(11));
    let (at, options) = (|name| folder.path().join(name), StoreOptions { cache_bytes: 256 << 10, newest: None });
    let (mut store, mut known) = (Store::create(&at("store"), &key(), &options).unwrap(), Vec::new());
    store.start_feed(1).unwrap();
    chain
        .commit(&store, changes(&mut rng, &mut known, 50, 0), 2)
        .backup_to(&at("backup"), &key(), &mut |_| {})
        .unwrap();
    Store::restore(&at("backup"), &at("replica"), &key()).unwrap();
    let (replica, mut applied) = (Store::open(&at("replica"), &key(), &options).unwrap(), 1);
    assert_eq!(replica.view().feed(), Ok(None));
    for _ in 0..120 {
        match rng.below(8) {
            0 => {
                drop(store);
                store = Store::open(&at("store"), &key(), &options).unwrap();
            }
            1 => {
                let next = store.view().feed().unwrap().unwrap().next;
                replica.apply_changes(&store.view().changes(applied, usize::MAX).unwrap(), next).unwrap();
                assert!(contents(&replica.view()) == contents(&store.view()));
                applied = next.number;
                store.discard_changes(applied);
            }
            2..5 => drop(chain.commit(&store, changes(&mut rng, &mut known, 30, 5), 2)),
            _ => {
                let (key, value) = (vec![rng.below(6) as u8], (rng.below(3) > 0).then(|| rng.value()));
                store.put_rows(&[RowWrite { table: "own", key, value }]).unwrap();
            }
        }
    }
    assert!(applied > 50 && store.view().feed().unwrap().unwrap().first > 1);
    assert!(replica.check(&mut |_| {}).is_clean());

    store.replace_rows(&["own"], &[]).unwrap();
    let feed = store.view().feed().unwrap().unwrap();
    assert_eq!(feed.complete_from, feed.next.number);
    assert!(replica.apply_changes(&store.view().changes(applied, usize::MAX).unwrap(), feed.next).is_err());
}

#[test]
fn an_import_cannot_declare_a_successor_chain() {
    let folder = tempfile::tempdir().unwrap();
    let store = Store::create(&folder.path().join("store"), &key(), &StoreOptions::default()).unwrap();
    assert!(store.import("handover", &[]).is_ok() && store.import(SUCCESSOR_TABLE, &[]).is_err());
}

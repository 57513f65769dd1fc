//! Tests that imported and remote data is accepted only if it matches the store's headers.

use crate::support::{ReferenceChain, Rng, changes, key, logged_event};
use medproof_core::{header::Height, log::LeafIndex};
use medproof_store::{
    DamageKind, RecordId, RemoteEventReader, RemoteSources, Store, StoreError, StoreOptions, StoreView,
};
use std::{path::Path, sync::Arc};

fn filled(path: &Path) -> Store {
    let (store, mut chain, mut rng) =
        (Store::create(path, &key(), &StoreOptions::default()).unwrap(), ReferenceChain::new(), Rng(1));
    for events in [0, 3, 3] {
        chain.commit(&store, changes(&mut rng, &mut Vec::new(), 20, 0), events);
    }
    store
}

#[test]
fn modified_or_truncated_part_fails_the_check() {
    let (folder, mut rng, mut parts) = (tempfile::tempdir().unwrap(), Rng(2), Vec::new());
    let store = filled(&folder.path().join("old"));
    let collect_part = |table: &str, part| {
        parts.push((table.to_owned(), part));
        Ok::<_, StoreError>(())
    };
    store.view().export(&[], |_, _| true, collect_part).unwrap();
    let passes = |parts: &[(String, Vec<u8>)]| {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("new");
        let new = Store::create(&path, &key(), &StoreOptions::default()).unwrap();
        let imported = parts.iter().try_for_each(|(table, part)| new.import(table, part));
        drop(new);
        let opened = imported.and_then(|()| Store::open(&path, &key(), &StoreOptions::default()));
        opened.is_ok_and(|new| new.check(&mut |_| {}).is_clean())
    };
    assert!(passes(&parts));
    for round in 0..20 * parts.len() {
        let mut changed = parts.clone();
        let (table, part) = &mut changed[round % parts.len()];
        let (table, at) = (table.clone(), rng.below(part.len() as u64) as usize);
        if rng.below(4) == 0 {
            part.truncate(at)
        } else {
            part[at] ^= 1 << rng.below(8)
        }
        assert!(!passes(&changed), "{table} at {at}");
    }
}

/// A remote that always returns the block's first event.
struct FirstEventOnlyReader;

impl RemoteEventReader for FirstEventOnlyReader {
    fn event(&self, _: &StoreView, height: Height, _: u32) -> Result<Vec<u8>, StoreError> {
        Ok(logged_event(height.0, 0).event)
    }
}

#[test]
fn remote_events_are_verified_against_the_log() {
    let (folder, moved) = (tempfile::tempdir().unwrap(), [LeafIndex(0), LeafIndex(1)]);
    let store = filled(&folder.path().join("store"));
    let before = store.view();
    assert_eq!(store.move_events(&moved, LeafIndex(3)).unwrap().event(moved[0]), Err(StoreError::Away("objects")));
    assert!(store.check(&mut |_| {}).is_clean());
    let store = store.with_remote(RemoteSources { rows: None, events: Some(Arc::new(FirstEventOnlyReader)) }).unwrap();
    assert_eq!(store.view().event(moved[0]), before.event(moved[0]));
    assert_eq!(
        store.view().event(moved[1]),
        Err(StoreError::Damaged { record: RecordId::Event(moved[1]), fault: DamageKind::Contradicts })
    );
}

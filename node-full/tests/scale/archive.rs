//! Tests of an archive kept in a local directory. Damaged, missing or forged objects are rejected and never harm a
//! ledger.

use super::cluster::create_cluster;
use crate::testnet::NodeHandle;
use medproof_basics::config::{ObjectStoreConfig, PostgresConfig, ServerRole};
use medproof_core::{log::LeafIndex, state::Path};
use medproof_ledger::index::LedgerIndex;
use medproof_server::replication;
use medproof_store::{StoreError, put_field};
use std::{fs, path::PathBuf};

/// Two stopped nodes that share an archive. `old` has written a snapshot and later blocks to the archive, and `new` has
/// no blocks yet.
struct ArchiveFixture {
    old: NodeHandle,
    new: NodeHandle,
    archive: PathBuf,
    _temp_dir: tempfile::TempDir,
}

impl ArchiveFixture {
    fn new() -> Self {
        let temp_dir = tempfile::tempdir().unwrap();
        let ([old, new], archive) = (create_cluster(temp_dir.path()), temp_dir.path().join("档案 1"));
        fs::create_dir(&archive).unwrap();
        for (node, role) in [(&old, ServerRole::Write), (&new, ServerRole::Read)] {
            node.configure(|config| {
                config.objects =
                    Some(ObjectStoreConfig { url: archive.display().to_string(), role, ..ObjectStoreConfig::default() })
            });
        }
        let running = old.serve();
        old.stock();
        old.run_workload(0);
        old.json("objects snapshot");
        old.run_workload(1);
        drop(running);
        let node = old.open();
        node.archive().unwrap().catch_up(node.ledger().store()).unwrap();
        assert_eq!(new.error_code("objects fetch --network network.toml"), "node.objects.sealed");
        new.copy_key(&old, "objects.key");
        Self { old, new, archive, _temp_dir: temp_dir }
    }

    /// Runs `check` while the first file in `folder` is corrupted or deleted.
    fn with_corrupted_file<T>(
        &self,
        folder: &str,
        corrupt: impl Fn(&[u8]) -> Option<Vec<u8>>,
        check: impl FnOnce() -> T,
    ) -> T {
        let mut path = self.archive.join(folder);
        while path.is_dir() {
            path = fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()).min().unwrap();
        }
        let original = fs::read(&path).unwrap();
        corrupt(&original).map_or_else(|| fs::remove_file(&path), |bytes| fs::write(&path, bytes)).unwrap();
        let seen = check();
        fs::write(path, original).unwrap();
        seen
    }
}

#[test]
fn new_node_rejects_damaged_objects_and_preserves_local_rows() {
    let pair = ArchiveFixture::new();
    let ArchiveFixture { old, new, .. } = &pair;
    let own = medproof_store::RowWrite { table: "own", key: vec![1], value: Some(vec![2]) };
    new.open().ledger().store().put_rows(&[own]).unwrap();
    for (folder, line) in [("parts", "objects fetch"), ("blocks", "objects fetch --replay")] {
        assert_eq!(
            pair.with_corrupted_file(folder, |bytes| Some(bytes[..bytes.len() - 1].to_vec()), || new.error_code(line)),
            "node.objects.sealed"
        );
        assert_eq!(pair.with_corrupted_file(folder, |_| None, || new.error_code(line)), "node.objects.absent");
    }
    for stray in ["blocks/Thumbs.db", "snapshots/Thumbs.db"] {
        fs::write(pair.archive.join(stray), "not from a node").unwrap();
    }
    let fetched = new.json("objects fetch");
    assert!(fetched["snapshot"].as_u64().unwrap() < fetched["height"].as_u64().unwrap());
    assert_eq!(new.json("objects fetch")["snapshot"], serde_json::Value::Null);
    new.json("fsck");
    let (old, new) = (old.open(), new.open());
    assert_eq!((new.view().mark(), new.view().row("own", &[1])), (old.view().mark(), Ok(Some(vec![2]))));
    assert_eq!(LedgerIndex::new(&new.view()).stock(None, None), LedgerIndex::new(&old.view()).stock(None, None));
    assert_eq!(new.view().rows_under("epcis-event", &[]), Ok(Vec::new()));
}

#[test]
fn archive_key_holder_cannot_forge_the_state() {
    let pair = ArchiveFixture::new();
    let node = pair.old.open();
    let (mut part, (path, mut value)) =
        (Vec::new(), node.view().leaves_from(&Path::new([9; 32]), 1).unwrap().remove(0));
    *value.last_mut().unwrap() ^= 1;
    [&path.as_bytes()[..], &value].iter().for_each(|field| put_field(&mut part, field));
    node.ledger().store().import("leaf", &part).unwrap();
    node.ledger().store().put_rows(&[]).unwrap();
    replication::objects::snapshot(&node, &mut |_| {}).unwrap();
    assert_eq!(pair.new.error_code("objects fetch"), "node.objects.differs");
    assert_eq!(pair.new.open().view().log_size().0, 0);
}

#[test]
fn events_are_evicted_only_once_archived_and_index_is_rebuilt() {
    let pair = ArchiveFixture::new();
    pair.old.configure(|config| config.objects.as_mut().unwrap().keep_days = Some(1));
    let node = pair.old.open();
    let (before, archive, store, mut now) =
        (node.view(), node.archive().unwrap(), node.ledger().store(), node.clock().now());
    archive.move_out(store, now).unwrap();
    now.0 += 86_400_000;
    fs::rename(pair.archive.join("blocks"), pair.archive.join("aside")).unwrap();
    assert!(archive.move_out(store, now).is_err());
    assert_eq!(node.view().moved_before().0, 0);
    // The writer uploads the lost objects again.
    archive.connect(store).and_then(|()| archive.catch_up(store)).and_then(|_| archive.move_out(store, now)).unwrap();
    let gone: Vec<_> =
        (0..before.log_size().0).map(LeafIndex).filter(|place| node.view().own_event(*place) == Ok(None)).collect();
    assert_eq!(gone.len(), 4, "two registrations and two dispenses");
    assert_eq!(
        pair.with_corrupted_file("blocks", |_| None, || node.view().event(gone[0])),
        Err(StoreError::Away("objects"))
    );
    assert!(gone.iter().all(|place| node.view().event(*place) == before.event(*place)));
    let steps = before.rows_under("step", &[]).unwrap();
    drop((before, node));

    // No PostgreSQL server is needed here, because opening a node does not connect to the database.
    let reader = PostgresConfig {
        url: format!("host='{}'", pair.archive.display()),
        role: ServerRole::Read,
        ..PostgresConfig::default()
    };
    pair.old.configure(|config| config.postgres = Some(reader));
    assert_eq!(pair.old.open().view().rows("step", &medproof_store::RowRange::prefix(&[], 1)), Ok(Vec::new()));
    pair.old.configure(|config| config.postgres = None);
    assert_eq!(pair.old.open().view().rows_under("step", &[]), Ok(steps));

    pair.old.configure(|config| config.objects.as_mut().unwrap().url += "/aside");
    assert_eq!(
        pair.old.error_code("objects snapshot"),
        "node.objects.differs",
        "another archive lacks the moved events"
    );
    pair.old.configure(|config| config.objects.as_mut().unwrap().url = "bucket/prefix".into());
    assert_eq!(pair.old.error_code("run"), "node.objects.url");
    assert_eq!(pair.old.error_code("backup gs://bucket/name"), "node.objects.url");
    pair.old.configure(|config| {
        config.postgres = Some(PostgresConfig { url: "mysql://db".into(), ..PostgresConfig::default() })
    });
    assert!(pair.old.output("run").contains("invalid connection string"));
}

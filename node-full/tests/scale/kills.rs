//! Kills servers at random moments under load: a validator that reads from PostgreSQL and S3, a follower that writes to
//! them, two PostgreSQL servers, and the S3 server.
//!
//! `cargo xtask faults servers` runs this test with 100 kills.

use super::{cluster::create_cluster, expected, move_partition};
use crate::{
    rng::{SeededRng, env_or, report_count},
    servers::{postgres::PostgresServer, s3::S3Server},
    testnet::wait_until,
};
use medproof_basics::config::{
    self,
    ServerRole::{Read, Write},
};
use medproof_core::log::LeafIndex;
use medproof_ledger::objects::ObjectStorageClient;
use std::{sync::Arc, thread, time::Duration};

#[test]
fn rows_objects_and_ledger_agree_after_kills() {
    let ([Some(mut first), Some(mut second)], Some(mut s3)) =
        ([(); 2].map(|()| PostgresServer::start(&["--jit=off"])), S3Server::start())
    else {
        return;
    };
    let (index, mut rng, kills) =
        (tempfile::tempdir().unwrap(), SeededRng::new("servers"), env_or("MEDPROOF_SERVER_KILLS", 5));
    let [validator, writer, auditor] = create_cluster(index.path());
    let moving = config::ObjectStoreConfig { keep_days: Some(0), ..s3.settings(Read) };
    validator.configure(|config| (config.postgres, config.objects) = (Some(first.settings(Read)), Some(moving)));
    writer.configure(|config| {
        (config.postgres, config.objects) = (Some(first.settings(Write)), Some(s3.settings(Write)))
    });
    auditor.configure(|config| config.objects = Some(s3.settings(Read)));
    let mut nodes = [validator.serve(), writer.serve()];
    [&validator, &auditor].iter().for_each(|node| node.copy_key(&writer, "objects.key"));
    validator.stock();
    writer.wait_for_gauge("postgres_height", validator.height());
    move_partition(&first, &second);

    let alive = Arc::new(());
    let (node, watched) = (validator.clone(), Arc::downgrade(&alive));
    let load = thread::spawn(move || {
        (0..10_000).take_while(|_| watched.strong_count() > 0).inspect(|round| node.run_workload(*round)).count()
    });
    for kill in 0..kills as usize {
        // Wait for progress, so that each kill interrupts work.
        writer.wait_for_gauge("postgres_height", validator.height() + 1);
        thread::sleep(Duration::from_millis(rng.below(1_000)));
        let [one, other] = &mut nodes;
        [one, other, &mut first.server, &mut second.server, &mut s3.server][kill % 5].kill();
        thread::sleep(Duration::from_millis(rng.below(300)));
        first.run();
        second.run();
        s3.run();
        nodes
            .iter_mut()
            .zip([&validator, &writer])
            .for_each(|(server, node)| server.run_until(|| node.get("/health/live").is_some()));
    }
    drop(alive);
    let (rounds, height, objects) =
        (load.join().unwrap(), validator.height(), ObjectStorageClient::new(&s3.settings(Read)).unwrap());
    ["postgres_height", "objects_height"].iter().for_each(|gauge| writer.wait_for_gauge(gauge, height));
    wait_until("each EPCIS event is stored once", || {
        objects.list("epcis", "").unwrap().len() == rounds
            && first.rows("SELECT count(*) FROM medproof.epcis_events") == [rounds.to_string()]
    });
    validator.wait_for_gauge("objects_height", height);
    wait_until("the checkpoint is the newest", || {
        objects.get("log/checkpoint").unwrap().unwrap() == writer.get("/checkpoint").unwrap().1
    });
    nodes.iter_mut().for_each(|node| node.stop());
    assert_eq!(nodes[1].log().matches("copies its whole index").count(), 1, "the writer went on where it was");

    // A node that replays only the blocks in the S3 bucket must get the same ledger, and its index must match
    // PostgreSQL.
    auditor.json("objects fetch --replay --network network.toml");
    let opened = [&validator, &writer, &auditor].map(|node| node.open());
    let [lean, whole, replayed] = opened.each_ref().map(|node| node.view());
    assert_eq!([lean.state_root(), whole.state_root()], [replayed.state_root(); 2]);
    assert!(lean.moved_before().0 > 0);
    for index in (0..whole.log_size().0).map(LeafIndex) {
        assert_eq!(lean.event(index).unwrap(), replayed.event(index).unwrap());
    }
    let rows = expected::rows(&first, &replayed);
    expected::tiles(&s3.files(), &whole);
    let segments = objects.list("blocks", "").unwrap().len();
    assert_eq!(segments, replayed.rows_under("archive-blocks", &[]).unwrap().len(), "a block is stored twice");
    assert_eq!(
        first.rows("SELECT packs FROM medproof.stock ORDER BY standing"),
        [3 * rounds, 17 * rounds].map(|packs| packs.to_string())
    );
    for (subject, count) in [
        ("kills", kills as usize),
        ("calls, each recorded once", 3 * rounds),
        ("rows that agree", rows),
        ("objects with blocks", segments),
    ] {
        report_count("servers", subject, count);
    }
}

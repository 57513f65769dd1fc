//! Measures a new node joining a long chain from S3, both from a snapshot and by replaying every block.

use crate::{
    meter::Stopwatch,
    producer::BlockProducer,
    results::{BenchResults, PerformanceTarget},
    scale::WorkloadSize,
    servers::s3::S3Server,
    world::BenchData,
};
use medproof_basics::{
    clock::Clock,
    config::{Config, ServerRole},
};
use medproof_ledger::node::Node;
use medproof_server::replication::objects;

#[tokio::main]
pub(crate) async fn measure(scale: &WorkloadSize, results: &mut BenchResults) {
    let Some(s3) = S3Server::start() else { return };
    let (world, dir) = (BenchData::new(scale, 1), tempfile::tempdir().unwrap());
    let config = |role| Config { objects: Some(s3.settings(role)), ..Config::default() };
    let mut producer = BlockProducer::new(&world, &dir.path().join("old"), config(ServerRole::Write));
    let ways = [("by a snapshot", true), ("by replaying", false)];
    let folders = ways.map(|(way, _)| producer.copy_folder(&dir.path().join(way), &config(ServerRole::Read)));
    let mut first = world.catalogue().into_iter().flatten().chain(world.registrations());
    for height in 1..=scale.events {
        let act = first.next().map_or_else(|| producer.update(&world, 1, world.packs), |(_, act)| act);
        producer.block([act]).await;
        // Take the snapshot shortly before the last block, as would happen in practice.
        if height == scale.events - scale.events / 100 {
            let meter = Stopwatch::for_this_process();
            objects::snapshot(&producer.node, &mut |_| {}).unwrap();
            results.add(
                "storing all blocks and a snapshot",
                (meter.elapsed().wall_s, "s"),
                PerformanceTarget::None,
                None,
            );
        }
    }
    producer.node.archive().unwrap().catch_up(producer.node.ledger().store()).unwrap();
    for ((way, may_skip), folder) in ways.into_iter().zip(folders) {
        let (meter, name) = (Stopwatch::for_this_process(), format!("joining {} blocks {way}", scale.events));
        let (fetched, timing) = (objects::fetch(&folder, may_skip, &mut |_| {}).unwrap(), meter.elapsed());
        let mark = Node::open(folder, Config::default(), Clock::wall()).unwrap().view().mark();
        assert_eq!((mark, fetched.snapshot.is_some()), (producer.node.view().mark(), may_skip));
        results.add(&name, (timing.wall_s, "s"), PerformanceTarget::None, Some(timing));
        results.add(&format!("{name}, fetched"), (fetched.bytes as f64 / 1e6, "MB"), PerformanceTarget::None, None);
    }
}

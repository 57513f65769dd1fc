//! Measures a new node joining a long chain from S3, both from a snapshot and by replaying every block.

use crate::{
    figure::{Bound, Figures},
    maker::Maker,
    meter::Meter,
    scale::Scale,
    servers::s3::S3,
    world::World,
};
use medproof_node::{
    ledger::{
        clock::Clock,
        config::{Config, ServerRole},
        node::Node,
    },
    service::mirror::objects,
};

#[tokio::main]
pub(crate) async fn measure(scale: &Scale, figures: &mut Figures) {
    let Some(s3) = S3::start() else { return };
    let (world, place) = (World::new(scale, 1), tempfile::tempdir().unwrap());
    let config = |role| Config { objects: Some(s3.settings(role)), ..Config::default() };
    let mut maker = Maker::new(&world, &place.path().join("old"), config(ServerRole::Write));
    let ways = [("by a snapshot", true), ("by replaying", false)];
    let folders = ways.map(|(way, _)| maker.twin(&place.path().join(way), &config(ServerRole::Read)));
    let mut first = world.catalogue().into_iter().flatten().chain(world.registrations());
    for height in 1..=scale.events {
        let act = first.next().map_or_else(|| maker.update(&world, 1, world.packs), |(_, act)| act);
        maker.block([act]).await;
        // Take the snapshot a little before the tip, as would happen in practice.
        if height == scale.events - scale.events / 100 {
            let meter = Meter::own();
            objects::snapshot(&maker.node, &mut |_| {}).unwrap();
            figures.add("storing all blocks and a snapshot", (meter.took().wall_s, "s"), Bound::None, None);
        }
    }
    maker.node.archive().unwrap().catch_up(maker.node.ledger().store()).unwrap();
    for ((way, may_skip), folder) in ways.into_iter().zip(folders) {
        let (meter, name) = (Meter::own(), format!("joining {} blocks {way}", scale.events));
        let (fetched, took) = (objects::fetch(&folder, may_skip, &mut |_| {}).unwrap(), meter.took());
        let mark = Node::open(folder, Config::default(), Clock::wall()).unwrap().view().mark();
        assert_eq!((mark, fetched.snapshot.is_some()), (maker.node.view().mark(), may_skip));
        figures.add(&name, (took.wall_s, "s"), Bound::None, Some(took));
        figures.add(&format!("{name}, fetched"), (fetched.bytes as f64 / 1e6, "MB"), Bound::None, None);
    }
}

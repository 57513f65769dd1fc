//! Generates seeded random leaflet documents, lists and proofs.

use super::GenerateFromSeed;
use crate::rng::Rng;
use medproof_core::{
    event::MemberRole,
    identity::{Day, MemberId},
    leaflet::{Document, Edition, LeafletEntry, LeafletList, LeafletProof, LeafletVersion, MAX_SPAN, Node, NodeKind},
};

impl GenerateFromSeed for Document {
    fn seeded(rng: &mut Rng) -> Self {
        Self::new(rng.list(1, 3, |rng| node(rng, NodeKind::Box, 4))).expect("a well-formed tree")
    }
}

fn node(rng: &mut Rng, parent: NodeKind, levels_left: u8) -> Node {
    let kind = rng.one_of(parent.child_kinds());
    let mut new = Node::new(kind, Vec::new());
    match kind {
        NodeKind::Heading => new.level = rng.one_of(&[1, 2, 6]),
        NodeKind::Cell | NodeKind::HeaderCell => {
            [new.columns, new.rows] = [(); 2].map(|()| rng.one_of(&[1, 2, MAX_SPAN]))
        }
        NodeKind::Text | NodeKind::Item => new.text = text(rng),
        NodeKind::Picture => (new.text, new.file) = (text(rng), rng.maybe(GenerateFromSeed::seeded)),
        _ => {}
    }
    if levels_left > 0 && !kind.child_kinds().is_empty() {
        new.children = rng.list(1, 2, |rng| node(rng, kind, levels_left - 1));
    }
    new
}

impl GenerateFromSeed for LeafletList {
    fn seeded(rng: &mut Rng) -> Self {
        let [version, withdrawn_safety_version] = [(); 2].map(|()| LeafletVersion(rng.number()));
        Self { version, withdrawn_safety_version, entries: rng.list(0, 3, entry) }
    }
}

fn entry(rng: &mut Rng) -> LeafletEntry {
    LeafletEntry {
        edition: Edition::new(rng.one_of(&["en", "fil", "zh-hans"]), rng.one_of(&["", "CN"])).expect("an edition"),
        lots: rng.list(0, 3, GenerateFromSeed::seeded),
        version: LeafletVersion(rng.number()),
        safety_version: LeafletVersion(rng.number()),
        day: Day(rng.number()),
        publisher: MemberId(rng.number()),
        role: MemberRole(rng.number()),
        publisher_zh: text(rng),
        publisher_en: text(rng),
        document: GenerateFromSeed::seeded(rng),
        photo: rng.maybe(GenerateFromSeed::seeded),
    }
}

impl GenerateFromSeed for LeafletProof {
    fn seeded(rng: &mut Rng) -> Self {
        Self {
            proof: rng.list(1, 60, Rng::number),
            list: rng.list(0, 60, Rng::number),
            edition: rng.number(),
            documents: rng.list(0, 8, |rng| rng.list(1, 20, Rng::number)),
        }
    }
}

fn text(rng: &mut Rng) -> String {
    rng.text("a 1<µ片", 0, 12)
}

//! Leaflets from lying nodes and from saved copies, and the limits of their format.

use super::{NOW_MS, TestDevice};
use medproof_core::{
    client::{Client, LeafletError, LeafletQuery},
    encoding::{DecodeError, Message, WireFormat},
    hash::sha256,
    header::UnixMillis,
    leaflet::{Document, Edition, LeafletEntry, LeafletList, LeafletProof, MAX_DEPTH, MAX_NODES, Node, NodeKind},
    plain::{Inquiry, Leaflet},
    verdict::ProofOrigin,
};
use medproof_tests::{
    liar::{
        LyingNodeChains,
        NodeBehaviour::{self, Error, Fork, Honest, Old, Tampered},
        leaflet_cases, respond,
    },
    stock::{LOT, product_code},
};

#[test]
fn no_node_forges_or_hides_a_leaflet() {
    let world = LyingNodeChains::new(NOW_MS);
    for case in leaflet_cases() {
        let inquiry = Inquiry::leaflet(&case.product, case.lot, case.language, "", None).unwrap();
        let found = TestDevice::new(&world).run(inquiry, &case.nodes).leaflet_result().unwrap();
        let version = found.publication.as_ref().map(|publication| publication.version);
        assert_eq!(
            (found.status, version, dose(&found), found.reason),
            (case.status, case.version, case.text, case.reason),
            "{case:?}"
        );
        assert_eq!(found.is_current, case.reason.is_none());
    }
}

#[test]
fn requests_are_the_same_for_every_lot() {
    let world = LyingNodeChains::new(NOW_MS);
    let [first, second] = [LOT, "LOT-EXPIRED"].map(|lot| {
        let mut device = TestDevice::new(&world);
        let inquiry = Inquiry::leaflet(&product(), Some(lot), "en", "", None).unwrap();
        (device.run(inquiry, &[Tampered, Honest]).leaflet_result().unwrap(), device.sent)
    });
    assert_ne!(dose(&first.0), dose(&second.0));
    assert_eq!((first.1, first.0.pictures), (second.1, second.0.pictures));
}

#[test]
fn a_saved_copy_opens_without_a_node_but_is_never_current() {
    let world = LyingNodeChains::new(NOW_MS);
    let open = |saved: NodeBehaviour, nodes: &[NodeBehaviour]| {
        let inquiry = Inquiry::leaflet(&product(), Some(LOT), "zh", "", Some(message(&world, saved, "en"))).unwrap();
        TestDevice::new(&world).run(inquiry, nodes).leaflet_result().unwrap()
    };
    for (node, reason) in [(Error, "leaflet.no-answer"), (Tampered, "leaflet.mismatch")] {
        let found = open(Old, &[node]);
        assert_eq!(
            (dose(&found), found.is_current, found.reason),
            (Some("Take 2 tablets a day."), false, Some(reason))
        );
        assert_eq!(found.time_ms, Some(world.old.block.header.time().0));
    }
    assert_eq!(dose(&open(Old, &[Honest])), Some("一日 1 片。"));
    assert_eq!(open(Tampered, &[Error]).status, "not-proved");
    assert_eq!(open(Old, &[Fork, Honest]).status, "not-proved");
}

#[test]
fn parts_of_honest_answers_cannot_be_mixed() {
    let world = LyingNodeChains::new(NOW_MS);
    let [honest, old, french] = [(Honest, "en"), (Old, "en"), (Honest, "fr")]
        .map(|(node, language)| LeafletProof::from_bytes(&message(&world, node, language)).unwrap());
    let [general, own_lot] = [0, 1].map(|index| honest.documents[index].clone());
    let with = |documents: &[&Vec<u8>]| LeafletProof {
        documents: documents.iter().copied().cloned().collect(),
        ..honest.clone()
    };
    let forgeries = [
        with(&[&old.documents[1], &own_lot]),
        LeafletProof { proof: honest.proof.clone(), ..old },
        french,
        with(&[&own_lot, &general]),
        with(&[&general]),
        with(&[&general, &own_lot, &general]),
        LeafletProof { edition: 99, ..with(&[]) },
    ];
    let mut client = Client::new(world.anchor.clone());
    for (index, forged) in forgeries.iter().enumerate() {
        let result = client.verify_leaflets(&query(), &forged.to_bytes(), UnixMillis(NOW_MS), ProofOrigin::Online);
        assert_eq!(result, Err(LeafletError::Mismatch), "{index}");
    }
}

#[test]
fn only_the_newest_header_counts_and_no_changed_byte_changes_the_text() {
    let mut world = LyingNodeChains::new(NOW_MS);
    let (mut client, earlier) = (Client::new(world.anchor.clone()), message(&world, Honest, "en"));
    let mut verify =
        |bytes: &[u8], now_ms| client.verify_leaflets(&query(), bytes, UnixMillis(now_ms), ProofOrigin::Online);
    let honest = verify(&earlier, NOW_MS).unwrap();
    for offset in 0..earlier.len() {
        let mut changed = earlier.clone();
        changed[offset] ^= 1;
        // The client has cached the header's certificate, so it ignores changes to that.
        assert!(verify(&changed, NOW_MS).ok().is_none_or(|found| found == honest), "byte {offset}");
        assert!(verify(&earlier[..offset], NOW_MS).is_err());
    }
    assert_eq!(verify(&earlier, NOW_MS - 3_600_000), Err(LeafletError::Future));
    world.advance(NOW_MS + 30_000);
    verify(&message(&world, Honest, "en"), NOW_MS + 30_000).unwrap();
    assert_eq!(verify(&earlier, NOW_MS + 30_000), Err(LeafletError::Stale));
}

#[test]
fn a_picture_must_have_its_hash() {
    let world = LyingNodeChains::new(NOW_MS);
    let mut device = TestDevice::new(&world);
    let leaflet = device.run(Inquiry::leaflet(&product(), None, "en", "", None).unwrap(), &[Honest]).leaflet_result();
    let hash = &leaflet.unwrap().pictures[0];
    assert_eq!(device.ask(Inquiry::leaflet_picture(hash), &[Tampered]).proof, None);
    let honest = respond(&world, Honest, "v1/leaflets/picture", "", &[]).body;
    assert_eq!(device.ask(Inquiry::leaflet_picture(hash), &[Tampered, Honest]).proof, Some(honest));
}

#[test]
fn the_language_counts_before_the_market() {
    let proof = LeafletProof::from_bytes(&message(&LyingNodeChains::new(NOW_MS), Honest, "en")).unwrap();
    let mut list = LeafletList::from_wire(&proof.list).unwrap();
    let editions = [("fi", "FI"), ("zh-hant", ""), ("zh-hans", "CN"), ("en", "US"), ("en", "")];
    let entry = |(language, market)| LeafletEntry {
        edition: Edition::new(language, market).unwrap(),
        ..list.entries[0].clone()
    };
    list.entries = editions.map(entry).to_vec();
    for (language, market, expected) in [
        ("zh-Hans-SG", "", 2),
        ("zh", "CN", 2),
        ("zh-Hant", "CN", 1),
        ("en_US", "us", 3),
        ("en", "FI", 4),
        ("fil", "", 4),
    ] {
        assert_eq!(list.choose_edition(language, market), Some(expected), "{language} {market}");
    }
    for (language, market) in
        [("e", ""), ("EN", ""), ("engl", ""), ("zh-cn", ""), ("zhxhans", ""), ("en", "cn"), ("en", "C")]
    {
        assert_eq!(Edition::new(language, market), None, "{language} {market}");
    }
}

#[test]
fn documents_keep_their_limits() {
    let paragraph = |children| Node::new(NodeKind::Paragraph, children);
    let nested = |depth| (1..depth).fold(paragraph(Vec::new()), |node, _| Node::new(NodeKind::Box, vec![node]));
    let breaks = |count| paragraph(vec![Node::new(NodeKind::Break, Vec::new()); count]);
    let picture = |byte| Node { file: Some(sha256(&[byte])), ..Node::new(NodeKind::Picture, Vec::new()) };
    for (block, expected) in [
        (nested(MAX_DEPTH), None),
        (nested(MAX_DEPTH + 1), Some(DecodeError::Bounds)),
        (breaks(MAX_NODES - 1), None),
        (breaks(MAX_NODES), Some(DecodeError::Bounds)),
        (paragraph((0..=100).map(picture).collect()), Some(DecodeError::Bounds)),
        (paragraph(vec![Node::text(&"x".repeat(60_000)); 17]), Some(DecodeError::Bounds)),
        (paragraph(vec![Node::text("\u{1b}[2J")]), Some(DecodeError::Text)),
        (Node::text("outside a block"), Some(DecodeError::Value)),
        (Node { text: "would be lost".into(), ..paragraph(Vec::new()) }, Some(DecodeError::Value)),
    ] {
        assert_eq!(Document::new(vec![block]).err(), expected);
    }
    assert_eq!(Document::from_wire(&vec![NodeKind::Box as u8; 1_000_000]), Err(DecodeError::Bounds));
}

fn message(world: &LyingNodeChains, node: NodeBehaviour, language: &str) -> Vec<u8> {
    respond(world, node, "v1/leaflets/proof", &format!("product={}&language={language}", product()), &[]).body
}

fn query() -> LeafletQuery {
    LeafletQuery { product: product_code(1), language: "en".into(), market: String::new() }
}

fn product() -> String {
    format!("1:{}", product_code(1).code())
}

fn dose(leaflet: &Leaflet) -> Option<&str> {
    Some(&leaflet.blocks.get(1)?.children[0].text)
}

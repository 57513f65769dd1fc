//! Tests of the simulated dishonest node: each `NodeBehaviour` misbehaves as its name says, and `NodeBehaviour::Honest` gives
//! the expected verdicts.

use medproof_core::plain::{Client, Policy, Seller};
use medproof_core::{encoding::Message, verdict::Overall};
use medproof_tests::liar::{
    AMBIGUOUS_SCANS, BlockProducingChains, EXPECTED_VERDICTS, LyingNodeChains, NodeBehaviour, OUTCOMES, respond,
    settle, verify_scan,
};
use medproof_tests::stock::product_code;

const NOW_MS: u64 = 1_795_000_000_000;

fn recalled() -> String {
    OUTCOMES.iter().find(|outcome| outcome.name == "recalled").expect("an outcome").scan()
}

#[test]
fn the_honest_node_gives_each_outcome() {
    let world = LyingNodeChains::new(NOW_MS);
    for outcome in &OUTCOMES {
        let verdict = verify_scan(&world, NodeBehaviour::Honest, &outcome.scan(), outcome.purpose, NOW_MS);
        assert_eq!(verdict.overall, outcome.overall, "{}: {:?}", outcome.name, verdict.reasons);
        assert_eq!(verdict.axes.trust, "quorum", "{}", outcome.name);
    }
}

#[test]
fn the_honest_node_settles_scans_with_several_readings() {
    let world = LyingNodeChains::new(NOW_MS);
    for case in &AMBIGUOUS_SCANS {
        let settled = settle(&world, &case.text(), NOW_MS);
        let serial = settled.reading.and_then(|reading| reading.serial);
        let found = (settled.verdict.overall, settled.verdict.reasons.last().copied(), serial.as_deref());
        assert_eq!(found, (case.overall, Some(case.reason), case.serial), "{}", case.name);
    }
}

#[test]
fn the_page_lists_the_answers_that_clients_are_tested_for() {
    let page = include_str!("../../docs/reference/client.md");
    for (behaviour, alone, with_honest) in EXPECTED_VERDICTS {
        let row = page.lines().find(|line| line.starts_with(&format!("| `{}` |", behaviour.name())));
        let answers = format!(" | {} | {with_honest} |", alone.unwrap_or("no answer"));
        assert!(row.is_some_and(|row| row.ends_with(&answers)), "{behaviour:?}: {row:?}");
    }
}

#[test]
fn each_lie_is_refused_by_its_own_check() {
    let world = LyingNodeChains::new(NOW_MS);
    for (behaviour, code) in [
        (NodeBehaviour::Tampered, "trust.state.root"),
        (NodeBehaviour::Incomplete, "trust.proof.incomplete"),
        (NodeBehaviour::OtherChain, "trust.header.other-chain"),
        (NodeBehaviour::WeakQuorum, "trust.certificate.power-short"),
        (NodeBehaviour::Garbage, "trust.message.magic"),
        (NodeBehaviour::CutOff, "trust.message.truncated"),
    ] {
        let verdict = verify_scan(&world, behaviour, &recalled(), "holder", NOW_MS);
        let found = verdict.axes.problem.map(|problem| problem.code);
        assert_eq!((verdict.overall, found), (Overall::CannotTell.name(), Some(code)), "{}", behaviour.name());
    }
    let old = verify_scan(&world, NodeBehaviour::Old, &recalled(), "holder", NOW_MS);
    assert_eq!((old.overall, old.axes.freshness), (Overall::CannotTell.name(), Some("stale")));
}

#[test]
fn forged_then_error_forges_buckets_and_fails_exact_proofs() {
    let world = LyingNodeChains::new(NOW_MS);
    let mut client = Client::new(&world.anchor.to_bytes()).expect("an anchor");
    let prefix = client.bucket_prefix(&recalled(), 44).expect("a pack");
    let hex: String = prefix.iter().map(|byte| format!("{byte:02x}")).collect();
    let path = format!("v1/buckets/44/{}", &hex[..11]);
    let query = format!("product=1:{}", product_code(1).code());
    let bucket = respond(&world, NodeBehaviour::ForgedThenError, &path, &query, &[]);
    let policy = Policy {
        purpose: "holder".into(),
        mode: "online".into(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    };
    let verdict = client.verify_bucket(&recalled(), &bucket.body, NOW_MS, &policy).expect("a policy");
    let found = verdict.axes.problem.map(|problem| problem.code);
    assert_eq!((bucket.status, found), (200, Some("trust.state.root")));
    assert_eq!(respond(&world, NodeBehaviour::ForgedThenError, "v1/proofs", "code=0&have=0", &[]).status, 500);
    assert_eq!(respond(&world, NodeBehaviour::ForgedThenError, "v1/updates", "from=0&size=0", &[]).status, 200);
}

/// Requests the seller bundle for `domain` from a node with `behaviour`, and verifies it. The client first gets an
/// update from the honest node. That step is skipped for `WeakQuorum`, because a client that already knew the header
/// would not check the weak certificate.
fn verify_seller_bundle(world: &LyingNodeChains, behaviour: NodeBehaviour, domain: &str) -> Seller {
    let mut client = Client::new(&world.anchor.to_bytes()).expect("an anchor");
    let update = respond(world, NodeBehaviour::Honest, "v1/updates", "from=0&size=0", &[]).body;
    if behaviour != NodeBehaviour::WeakQuorum {
        client.advance(&update, NOW_MS).expect("an honest update");
    }
    let bundle = respond(world, behaviour, "v1/bundles", &format!("seller={domain}&have=0"), &[]).body;
    let (purpose, mode) = ("buyer".into(), "online".into());
    let policy = Policy { purpose, mode, max_age_online_ms: None, max_age_carried_ms: None, clock_tolerance_ms: None };
    client.verify_seller(domain, &bundle, NOW_MS, &policy).expect("a policy")
}

#[test]
fn no_node_can_lend_a_shop_another_sellers_name() {
    let world = LyingNodeChains::new(NOW_MS);
    let honest = verify_seller_bundle(&world, NodeBehaviour::Honest, "shop.example");
    assert_eq!((honest.proved, honest.info.map(|info| info.name_en).as_deref()), (true, Some("Example Pharmacy")));
    for (behaviour, domain, reason) in [
        (NodeBehaviour::Honest, "closed.example", "seller.suspended"),
        (NodeBehaviour::Impostor, "closed.example", "seller.other-domain"),
        (NodeBehaviour::Impostor, "rogue.example", "seller.other-domain"),
        (NodeBehaviour::Renamed, "rogue.example", "seller.other-information"),
        (NodeBehaviour::Tampered, "closed.example", "trust.state.root"),
        (NodeBehaviour::Old, "closed.example", "seller.stale"),
        (NodeBehaviour::Old, "shop.example", "seller.stale"),
        (NodeBehaviour::OtherChain, "shop.example", "trust.header.other-chain"),
        (NodeBehaviour::Fork, "shop.example", "trust.fork"),
        (NodeBehaviour::WeakQuorum, "shop.example", "trust.certificate.power-short"),
        (NodeBehaviour::CutOff, "shop.example", "trust.message.truncated"),
        (NodeBehaviour::Garbage, "shop.example", "trust.message.magic"),
        (NodeBehaviour::Error, "shop.example", "trust.message.magic"),
    ] {
        let found = verify_seller_bundle(&world, behaviour, domain);
        assert_eq!((found.proved, found.reason), (false, Some(reason)), "{} {domain}", behaviour.name());
    }
    let unknown_seller = respond(&world, NodeBehaviour::Honest, "v1/bundles", "seller=nobody.example", &[]);
    assert_eq!(unknown_seller.status, 404);
}

#[test]
fn two_honest_looking_headers_of_one_height_are_a_fork() {
    let world = LyingNodeChains::new(NOW_MS);
    let mut client = Client::new(&world.anchor.to_bytes()).expect("an anchor");
    let update = |behaviour, client: &Client| {
        let query = format!("from={}&size={}", client.height(), client.history_size());
        respond(&world, behaviour, "v1/updates", &query, &[]).body
    };
    let honest = update(NodeBehaviour::Honest, &client);
    let advanced = client.advance(&honest, NOW_MS).expect("an honest update");
    assert!(advanced.newer && advanced.history_shown);
    let fork = update(NodeBehaviour::Fork, &client);
    assert_eq!(client.advance(&fork, NOW_MS).expect_err("a fork").code, "trust.fork");
    assert!(client.fork().is_some());
}

#[test]
fn client_follows_the_advancing_world() {
    let mut world = LyingNodeChains::new(NOW_MS);
    let mut client = Client::new(&world.anchor.to_bytes()).expect("an anchor");
    for minutes in 0..3 {
        let now = NOW_MS + minutes * 60_000;
        world.advance(now);
        let query = format!("from={}&size={}", client.height(), client.history_size());
        let update = respond(&world, NodeBehaviour::Honest, "v1/updates", &query, &[]).body;
        assert!(client.advance(&update, now).expect("an honest update").newer);
    }
}

#[test]
fn a_fork_shows_when_a_block_is_due_between_the_requests_of_one_scan() {
    let world = LyingNodeChains::new(NOW_MS);
    // The next block is due 15 s after the chains are created. Each pair below gives the time of the first request and
    // the delay before the second, in ms.
    for arrival in [[NodeBehaviour::Fork, NodeBehaviour::Honest], [NodeBehaviour::Honest, NodeBehaviour::Fork]] {
        for (first_ms, gap_ms) in [(14_999, 1), (14_000, 1_499), (15_000, 1), (600_000, 1_499)] {
            let mut running = BlockProducingChains::new(world.clone());
            let updates = [(arrival[0], first_ms), (arrival[1], first_ms + gap_ms)].map(|(behaviour, after_ms)| {
                respond(&running.at(NOW_MS + after_ms), behaviour, "v1/updates", "", &[]).body
            });
            let mut client = Client::new(&world.anchor.to_bytes()).expect("an anchor");
            let now = NOW_MS + first_ms + gap_ms;
            client.advance(&updates[0], now).expect("the first header");
            let second = client.advance(&updates[1], now).map(drop).map_err(|problem| problem.code);
            assert_eq!(second, Err("trust.fork"), "{arrival:?} at {first_ms}");
        }
    }
}

#[test]
fn the_world_stays_fresh_with_pauses_and_without() {
    for (step_ms, oldest_ms) in [(3_000, 20_000), (500, 240_000)] {
        let mut running = BlockProducingChains::new(LyingNodeChains::new(NOW_MS));
        for now in (NOW_MS..NOW_MS + 360_000).step_by(step_ms) {
            assert!(running.at(now).age_ms(now) < oldest_ms, "every {step_ms} ms");
        }
    }
}

#[test]
fn a_bucket_that_would_be_too_large_names_the_bits_to_use() {
    let world = LyingNodeChains::new(NOW_MS);
    let client = Client::new(&world.anchor.to_bytes()).expect("an anchor");
    let mut bits = 32;
    let response = loop {
        let prefix = client.bucket_prefix(&recalled(), bits).expect("a pack");
        let hex: String = prefix.iter().map(|byte| format!("{byte:02x}")).collect();
        let path = format!("v1/buckets/{bits}/{}", &hex[..usize::from(bits).div_ceil(4)]);
        let query = format!("product=1:{}", product_code(1).code());
        let response = respond(&world, NodeBehaviour::Honest, &path, &query, &[]);
        if response.status == 200 {
            break response;
        }
        let problem: serde_json::Value = serde_json::from_slice(&response.body).expect("a problem");
        assert_eq!(problem["type"], "proof.bucket-size");
        bits = u8::try_from(problem["bits"].as_u64().expect("bits")).expect("a small number");
    };
    assert!(bits > 32 && !response.body.is_empty());
}

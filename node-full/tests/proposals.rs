//! Block proposals and the event pool while consensus is stalled.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::{ME, TestNode};
use medproof_basics::{
    clock::Clock,
    config::Config,
    folder::DataFolder,
    keyring::{self, MemberKey},
};
use medproof_consensus::{Block, BlockOrigin, BlockValidity, Chain, NodeName, Round};
use medproof_core::{encoding::Message, event::Event, hash::Digest, header::UnixMillis, keys::KeyNumber};
use medproof_ledger::{
    author::EventSigningParams,
    block::{join, split},
    chain::signing_set,
    genesis_file::{GenesisFile, GenesisValidatorEntry, MemberEntry, Role},
    index::LedgerIndex,
    node::{self, Node},
};
use medproof_rules::{
    RULES_VERSION,
    body::{Act, AuditLogCommitment, EventBody, RulesVersion, TradeId, TradeStep},
};
use medproof_server::{events::service::in_flight::InFlightEvents, members::service::approval::ApprovalRequest};
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn stale_proposal_is_rebuilt() {
    let mut server = TestNode::created_hours_ago(1).await;
    server.stop_consensus().await;
    let (ledger, clock) = (server.node.ledger(), server.node.clock());
    let height = ledger.next().await.expect("a height").height;
    let start = clock.now();
    let mut proposed = Vec::new();
    for later_ms in [0, 4_000, 11_000] {
        clock.set(UnixMillis(start.0 + later_ms));
        let header = ledger.propose(height, Round(0)).await.expect("a block").header;
        // Other validators accept a block time that is off by less than ten seconds.
        assert!(clock.now().0.abs_diff(header.time().0) < 10_000, "{later_ms}");
        proposed.push(header.hash());
    }
    assert_eq!(proposed[0], proposed[1], "one that is fresh is proposed again");
    assert_ne!(proposed[1], proposed[2]);
}

/// The node's clock runs ahead and is then set back. Block times must still be strictly increasing.
#[tokio::test(flavor = "multi_thread")]
async fn chain_continues_after_clock_is_set_back() {
    let server = TestNode::created_hours_ago(48).await;
    let (node, start) = (&server.node, server.node.clock().now());
    let mut times = Vec::new();
    for (first, hour) in [(1, 0), (2, 24), (3, 1)] {
        node.clock().set(UnixMillis(start.0 + hour * 3_600_000));
        let anchor = Act::AuditAnchor(AuditLogCommitment { first, last: first, head: Digest([7; 32]) });
        let sent = tokio::time::timeout(Duration::from_secs(120), node.submit_act(ME, Role::Hospital, anchor)).await;
        times.push(sent.expect("in time").expect("accepted").time);
    }
    assert!(times.is_sorted_by(|earlier, later| earlier < later), "{times:?}");
}

/// Creates a node on a chain with two validators, neither of which is running.
fn node_with_two_validators() -> (Node, tempfile::TempDir) {
    let temp_dir = tempfile::tempdir().expect("a folder");
    let folder = DataFolder::new(temp_dir.path().join("data"));
    // Start an hour in the past, because an injected clock cannot advance past the real time.
    let now = jiff::Timestamp::now() - jiff::SignedDuration::from_hours(1);
    let (member, first) = node::founding_keys(&folder, ME).expect("keys");
    let mut file = GenesisFile::new("Region", now);
    file.members.push(MemberEntry::new(&member, &Role::ALL, "Hospital"));
    let second = keyring::to_hex(&MemberKey::new(ME, KeyNumber(2), &[9; 32]).public().0);
    file.validators.extend([first, second].map(|key| GenesisValidatorEntry { key, power: 1 }));
    node::init_with(&folder, file).expect("made");
    let config = Config::load(&folder).expect("read");
    let clock = Clock::injected(UnixMillis(now.as_millisecond().try_into().expect("after 1970")));
    (Node::open(folder, config, clock).expect("opened"), temp_dir)
}

/// If the validators cannot agree on a block in time, later rounds propose smaller blocks, and eventually an empty one.
#[tokio::test(flavor = "multi_thread")]
async fn blocks_become_smaller_from_round_to_round() {
    let (node, _temp_dir) = node_with_two_validators();
    let (ledger, clock) = (node.ledger(), node.clock());
    let height = ledger.next().await.expect("a height").height;
    let anchor = |first| {
        EventBody::new(Digest::ZERO, Act::AuditAnchor(AuditLogCommitment { first, last: first, head: Digest([7; 32]) }))
    };
    for first in 1..=4 {
        let event = node.sign(ME, Role::Hospital, &anchor(first)).expect("signed");
        ledger.gossiped(NodeName([0; 32]), join(&[event]).into()).await;
    }
    let (start, mut counts) = (clock.now(), Vec::new());
    // The limit of 10,000 events halves each round: it is 4 in round 11 and 2 in round 12.
    for (number, round) in [0, 11, 12, 20].into_iter().enumerate() {
        clock.set(UnixMillis(start.0 + 6_000 * number as u64));
        let block = ledger.propose(height, Round(round)).await.expect("a block");
        counts.push(split(&block.body).expect("a body").len());
    }
    assert_eq!(counts, [4, 4, 2, 0]);
}

/// Peers can gossip anything. The pool accepts only events that a member signed and that are not on the ledger yet.
#[tokio::test(flavor = "multi_thread")]
async fn pool_ignores_forged_and_committed_events() {
    let mut server = TestNode::stocked(1).await;
    let anchor = |first| {
        EventBody::new(Digest::ZERO, Act::AuditAnchor(AuditLogCommitment { first, last: first, head: Digest([7; 32]) }))
    };
    let sign = |first| server.node.sign(ME, Role::Hospital, &anchor(first)).expect("signed");
    let (known, fresh) = (sign(1), sign(2));
    server.node.submit(known.clone()).await.expect("accepted");
    server.stop_consensus().await;
    let mut forged = fresh.to_bytes();
    *forged.last_mut().expect("a signature") ^= 1;
    let forged = Event::from_bytes(&forged).expect("well-formed");
    let ledger = server.node.ledger();
    let gossip = async |event: &Event| {
        ledger.gossiped(NodeName([0; 32]), join(std::slice::from_ref(event)).into()).await;
        ledger.pool().len()
    };
    assert_eq!((gossip(&forged).await, gossip(&known).await), (0, 0));
    assert_eq!((gossip(&fresh).await, gossip(&fresh).await), (1, 1));
}

/// A node demands an upgrade only if the validators have approved a newer rules version. A peer cannot halt the node
/// just by sending a block that claims a newer version.
#[tokio::test(flavor = "multi_thread")]
async fn only_approved_newer_rules_require_an_upgrade() {
    let mut server = TestNode::created_hours_ago(1).await;
    server.stop_consensus().await;
    let (node, ledger, view) = (&server.node, server.node.ledger(), server.node.view());
    let (height, now) = (ledger.next().await.unwrap().height, node.clock().now());
    let check_block = async |version, is_approved| {
        let mut body = EventBody::new(Digest::ZERO, Act::RulesVersion(RulesVersion { version, approval: None }));
        let intent = EventSigningParams { member: ME, role: Role::Regulator, kind: body.kind() };
        let at = node.author().next_to_approve(ME, &|path| LedgerIndex::new(&view).leaf(path)).unwrap();
        let chain_id = node.genesis().chain_id();
        let mut request = ApprovalRequest::new(&chain_id, intent, at, now, &body, &signing_set(&view).unwrap());
        if is_approved {
            let proposal = request.read(&chain_id).unwrap();
            request.sign(&proposal, &node::validator_key(node.folder()).unwrap().key, now).unwrap();
            body = request.approved(&proposal).unwrap();
        }
        let event = node.author().sign_at(at, request.not_after(), intent, body.to_bytes()).unwrap();
        let mut fields = ledger.propose(height, Round(0)).await.unwrap().header.fields().unwrap();
        fields.rules_version = RULES_VERSION + 1;
        let block = Block { header: (&fields).into(), body: join(&[event]).into() };
        ledger.check(&block, BlockOrigin::Synced).await.map_err(|error| error.to_string())
    };
    assert_eq!(check_block(RULES_VERSION + 1, false).await, Ok(BlockValidity::Invalid));
    assert_eq!(check_block(RULES_VERSION, true).await, Ok(BlockValidity::Invalid));
    assert!(check_block(RULES_VERSION + 1, true).await.unwrap_err().starts_with("node.rules-newer"));
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_request_is_not_reported_as_lost_quorum() {
    let server = TestNode::created_hours_ago(1).await;
    for first in 1..100 {
        let body = EventBody::new(
            Digest::ZERO,
            Act::AuditAnchor(AuditLogCommitment { first, last: first, head: Digest([7; 32]) }),
        );
        // The test needs a request that times out. Even with a timeout of zero, the block is sometimes committed first,
        // so keep trying until a request does time out.
        let sent = InFlightEvents::default().send(&server.node, (ME, Role::Hospital), &body, Duration::ZERO).await;
        if let Some(code) = sent.err().map(|error| error.code().as_str()).filter(|code| *code != "node.busy") {
            return assert_eq!(code, "node.slow");
        }
    }
    panic!("no call was slow");
}

/// A restarted node signs the same order request again, with a different counter and trade ID. Only one of the
/// resulting events may be recorded.
#[tokio::test(flavor = "multi_thread")]
async fn an_order_that_was_signed_twice_counts_once() {
    let server = TestNode::region(&Default::default()).await;
    let sent = |trade| {
        let step = TradeStep {
            trade: TradeId([trade; 32]),
            follows: None,
            counterparty: medproof_core::identity::MemberId(14),
        };
        let body = EventBody::new(Digest([1; 32]), Act::Order(step)).with_documents(vec![Digest([trade; 32])]);
        server.node.submit(server.node.sign(medproof_demo::HOSPITAL, Role::Hospital, &body).unwrap())
    };
    let (first, second) = tokio::join!(sent(1), sent(2));
    let codes = [first, second, sent(3).await].map(|sent| sent.err().map(|error| error.code().as_str()));
    assert_eq!(codes, [None, Some("request.key-reused"), Some("request.key-reused")]);
}

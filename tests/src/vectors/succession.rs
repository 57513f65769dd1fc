//! Vectors for following a recovery.

use super::advance::case;
use crate::{
    ledger::{GENESIS_MS, Ledger, TRUSTING_PERIOD_MS, TestValidators},
    succession::{PAPER, THIEF, signed_by},
};
use medproof_core::{
    client::RecoveryUpdate,
    encoding::Message,
    handover::ValidatorSetChange,
    header::Height,
    plain::Client,
    succession::{RecoveryCommitment, Succession, SuccessionStep},
};
use serde_json::Value;

/// A chain, with everything that its node sends to clients.
#[derive(Clone)]
struct Node {
    ledger: Ledger,
    steps: Vec<SuccessionStep>,
    hand_overs: Vec<ValidatorSetChange>,
    recovery_key: &'static str,
    shows_commitment: bool,
}

impl Node {
    fn new(name: &str, validators: usize) -> Self {
        let ledger = Ledger::new(name, TestValidators::new("first", &vec![1; validators]));
        Self { ledger, steps: Vec::new(), hand_overs: Vec::new(), recovery_key: PAPER, shows_commitment: true }.after(1)
    }

    fn after(&self, blocks: usize) -> Self {
        let mut node = self.clone();
        (0..blocks).for_each(|_| drop(node.ledger.seal(1_000)));
        node
    }

    fn handed_over(&self, label: &str, validators: usize) -> Self {
        let mut node = self.clone();
        node.hand_overs.push(node.ledger.hand_over(1_000, TestValidators::new(label, &vec![1; validators])));
        node
    }

    fn stolen(&self) -> Self {
        Self { recovery_key: THIEF, ..self.clone() }
    }

    fn recovered(&self, validator: &str) -> Self {
        let mut node = self.clone();
        let succession = node.ledger.succeed(node.steps.len() as u32 + 1, validator, node.recovery_key);
        node.steps.push(SuccessionStep { hand_overs: node.hand_overs.split_off(0), succession });
        node
    }

    fn with(&self, change: impl FnOnce(Succession) -> Succession) -> Self {
        let mut node = self.clone();
        let last = node.steps.last_mut().expect("a succession");
        last.succession = change(last.succession.clone());
        node
    }

    fn update(&self) -> RecoveryUpdate {
        let mut ledger = self.ledger.clone();
        let block = ledger.seal(1_000);
        RecoveryUpdate {
            steps: self.steps.clone(),
            successor_height: self.steps.last().map_or(Height(0), |step| step.succession.header.height()),
            commitment: self.shows_commitment.then(|| ledger.commitment(self.recovery_key)),
            update: ledger.update(self.hand_overs.clone(), &block, None),
        }
    }
}

/// Builds two vectors for a client with the anchor of `start`. The second restarts before the last update.
fn story(name: &str, start: &Node, replies: &[(&Node, &str)]) -> [Value; 2] {
    let anchor = start.ledger.anchor().to_bytes();
    let (updates, codes): (Vec<_>, Vec<_>) = replies.iter().map(|(node, code)| (node.update(), *code)).unzip();
    let updates = Vec::from_iter(&updates);
    let last = updates.len() - 1;
    let state = memory_after(&anchor, &updates[..last]);
    let memory = state.as_slice();
    [
        case(&format!("succession/{name}"), &anchor, None, &updates, NOW_MS, &codes),
        case(&format!("succession/{name}-restarted"), &anchor, Some(memory), &updates[last..], NOW_MS, &codes[last..]),
    ]
}

/// Returns the light client's own memory, without the device's recalls and gaps.
fn memory_after(anchor: &[u8], updates: &[&RecoveryUpdate]) -> Vec<u8> {
    let mut client = Client::new(anchor).expect("an anchor");
    for update in updates {
        let _ = client.advance(&update.to_bytes(), NOW_MS);
    }
    let state = client.memory();
    state[state.windows(5).position(|part| part == b"MPRF\x0d").expect("a memory")..].to_vec()
}

pub(super) fn cases() -> Vec<Value> {
    let start = Node::new("succession", 1);
    let anchor = start.ledger.anchor().to_bytes();
    let update = start.recovered("second").update();
    let late =
        case("succession/late", &anchor, None, &[&update], NOW_MS + TRUSTING_PERIOD_MS, &["trust.needs-new-anchor"]);
    [followed(&start), forged(&start), replayed(&start), quorums(&start), vec![late], old_keys(&start), renewed(&start)]
        .concat()
}

fn followed(start: &Node) -> Vec<Value> {
    let lost = start.after(5);
    let second = start.recovered("second");
    let third = second.after(1).handed_over("rotated", 1).recovered("third");
    let rotated = start.handed_over("rotated", 1).recovered("second");
    let thief = start.handed_over("thief", 1).stolen();
    [
        story("first-contact", start, &[(&second, FOLLOWED), (&second, TAKEN)]),
        story("lost-heights-again", start, &[(&lost, TAKEN), (&second, FOLLOWED), (&second.after(4), TAKEN)]),
        story("anchor-in-lost-blocks", &lost, &[(&second, FOLLOWED), (&second.after(3), TAKEN)]),
        story("after-a-hand-over", start, &[(&rotated, FOLLOWED), (&rotated, TAKEN)]),
        story("two-at-once", start, &[(&third, FOLLOWED), (&third, TAKEN)]),
        story("later-anchor", &second, &[(&second, TAKEN), (&third, FOLLOWED)]),
        story(
            "overrides-a-thief",
            start,
            &[(start, TAKEN), (&start.after(1).handed_over("thief", 1), TAKEN), (&second, FOLLOWED)],
        ),
        story("thief-came-first", start, &[(&thief, TAKEN), (&second, INVALID)]),
    ]
    .concat()
}

fn forged(start: &Node) -> Vec<Value> {
    let second = start.recovered("second");
    let recovery_key = start.ledger.commitment(THIEF).recovery_key;
    let uncommitted = |old: Succession| {
        signed_by(
            THIEF,
            Succession { commitment: RecoveryCommitment { recovery_key, ..old.commitment.clone() }, ..old },
        )
    };
    let without_key = Node { shows_commitment: false, ..start.handed_over("rotated", 1) };
    let refused = |name: &str, node: Node, code| story(name, start, &[(&node, code), (&second, FOLLOWED)]);
    [
        story("retired-validator-key", start, &[(&without_key, TAKEN), (&start.stolen().recovered("x"), INVALID)]),
        refused("other-signer", second.with(|old| signed_by(THIEF, old)), INVALID),
        refused("uncommitted-key", second.with(uncommitted), INVALID),
        refused(
            "other-set",
            second.with(|old| Succession { set: TestValidators::new(THIEF, &[1]).set, ..old }),
            INVALID,
        ),
        refused("other-generation", second.with(|old| Succession { generation: 2, ..old }), INVALID),
        refused("same-validator", start.recovered("first"), INVALID),
        refused("other-chain", Node::new("other", 1).recovered("second"), "trust.header.other-chain"),
        refused("unsigned", Node { steps: Vec::new(), ..second.clone() }, UNKNOWN),
        story(
            "stolen-validator-key",
            start,
            &[(start, TAKEN), (&start.stolen(), TAKEN), (&start.stolen().recovered("x"), INVALID)],
        ),
    ]
    .concat()
}

fn replayed(start: &Node) -> Vec<Value> {
    let second = start.recovered("second");
    let third = second.recovered("third");
    let rival = start.recovered("rival");
    let mut reversed = third.clone();
    reversed.steps.reverse();
    [
        story("old-key", start, &[(&second, FOLLOWED), (&start.after(9), UNKNOWN)]),
        story("replayed", start, &[(&third, FOLLOWED), (&second.after(9), UNKNOWN)]),
        story("replayed-to-later-anchor", &third, &[(&second.after(9), UNKNOWN)]),
        story("reversed", start, &[(&reversed, "trust.message.order")]),
        story("rivals", start, &[(&second, FOLLOWED), (&rival, FORK), (&second, FORK)]),
        story("earlier-rival", start, &[(&third, FOLLOWED), (&rival, FORK)]),
        story(
            "forged-rival",
            start,
            &[(&second, FOLLOWED), (&rival.with(|old| signed_by(THIEF, old)), INVALID), (&second, TAKEN)],
        ),
        story(
            "thiefs-rival",
            start,
            &[(&second, FOLLOWED), (&start.stolen().recovered("x"), INVALID), (&second, TAKEN)],
        ),
    ]
    .concat()
}

fn quorums(start: &Node) -> Vec<Value> {
    let four = Node::new("succession", 4);
    let grown = start.handed_over("grown", 4);
    let sold = grown.handed_over("another hospital", 1);
    [
        story("four-validators", &four, &[(&four, TAKEN), (&four.recovered("second"), QUORUM)]),
        story("grown-since", start, &[(&grown, TAKEN), (&start.recovered("second"), QUORUM)]),
        story("grown-and-shrunk-since", start, &[(&sold, TAKEN), (&start.recovered("second"), QUORUM)]),
        story(
            "shrunk-before",
            &four,
            &[(&four.stolen(), TAKEN), (&four.after(1).handed_over("one", 1).recovered("x"), FOLLOWED)],
        ),
    ]
    .concat()
}

/// Builds the vectors of a second recovery that has only the first validator's commitment.
fn old_keys(start: &Node) -> Vec<Value> {
    let second = start.recovered("second");
    let third = |label: &str| {
        let commitment = start.ledger.commitment(label);
        second.recovered("third").with(|old| signed_by(label, Succession { commitment, ..old }))
    };
    let honest = third(PAPER);
    let grown = second.handed_over("grown", 4);
    [
        story("old-keys", start, &[(&second, FOLLOWED), (&honest, FOLLOWED), (&honest, TAKEN)]),
        story("old-keys-stolen", start, &[(&second, FOLLOWED), (&third(THIEF), INVALID)]),
        story("old-keys-grown-since", start, &[(&second, FOLLOWED), (&grown, TAKEN), (&honest, QUORUM)]),
        story("old-keys-later-anchor", &second, &[(&second, TAKEN), (&honest, UNKNOWN)]),
    ]
    .concat()
}

/// Builds the vectors of a client that takes an update from `seen`, then a new anchor, then an update from `node`.
fn renewed(start: &Node) -> Vec<Value> {
    let renew = |name: &str, seen: &Node, anchor: &Node, node: &Node, code: &str| {
        let memory = memory_after(&start.ledger.anchor().to_bytes(), &[&seen.update()]);
        let name = format!("succession/new-anchor-{name}");
        case(&name, &anchor.ledger.anchor().to_bytes(), Some(memory.as_slice()), &[&node.update()], NOW_MS, &[code])
    };
    let other_key = |node: &Node| node.stolen().recovered("x");
    let later = start.after(3);
    let rotated = start.handed_over("rotated", 1).after(1);
    let second = start.recovered("second").after(1);
    let third = second.recovered("third");
    let other = Node::new("other", 1);
    vec![
        renew("follows", start, &later, &later.recovered("second"), FOLLOWED),
        renew("keeps-pin", start, &later, &other_key(&later), INVALID),
        renew("after-hand-over", &rotated, &rotated, &other_key(&rotated), INVALID),
        renew("after-succession", &second, &second, &other_key(&second), INVALID),
        renew("of-replaced-validator", &second, &later, &other_key(&later), INVALID),
        renew("of-replaced-successor", &third, &second, &other_key(&second), INVALID),
        renew("replayed", &third, &third, &second.after(9), UNKNOWN),
        renew("unknown-validator", start, &second, &other_key(&second), FOLLOWED),
        renew("other-chain", start, &other, &other_key(&other), FOLLOWED),
    ]
}

/// Returns the evidence of a client that has seen two rivals.
pub(super) fn rivals() -> Vec<u8> {
    let start = Node::new("succession", 1);
    let mut client = Client::new(&start.ledger.anchor().to_bytes()).expect("an anchor");
    for validator in ["second", "rival"] {
        let _ = client.advance(&start.recovered(validator).update().to_bytes(), NOW_MS);
    }
    client.fork().expect("evidence")
}

const NOW_MS: u64 = GENESIS_MS + 60_000;

// The log is empty, so only a succession leaves the history unproved.
const FOLLOWED: &str = "not-shown";
const TAKEN: &str = "shown";
const UNKNOWN: &str = "trust.hand-over.missing";
const INVALID: &str = "trust.succession.invalid";
const QUORUM: &str = "trust.succession.quorum";
const FORK: &str = "trust.fork";

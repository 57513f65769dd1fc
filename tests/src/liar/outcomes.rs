//! The verdicts expected from the honest node and from each lying one, shared by the tests in every language.

use super::{
    LyingNodeChains, NodeBehaviour, respond,
    world::{SELLERS, pallet_serials},
};
use crate::{
    ledger::GENESIS_MS,
    stock::{LOT, gtin, unit_scan},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_core::{
    encoding::Message,
    plain::{Client, Policy, Settled, Verdict, scan_codes},
};
use serde_json::{Map, Value, json};

/// A query to the honest node and its expected verdict.
#[derive(Clone, Copy, Debug)]
pub struct VerdictCase {
    pub name: &'static str,
    /// The product number, serial and lot of the scanned pack, or `None` to scan the pallet.
    pub pack: Option<(u32, &'static str, &'static str)>,
    pub purpose: &'static str,
    pub overall: &'static str,
}

const fn outcome(
    name: &'static str,
    pack: (u32, &'static str, &'static str),
    purpose: &'static str,
    overall: &'static str,
) -> VerdictCase {
    VerdictCase { name, pack: Some(pack), purpose, overall }
}

/// One case for each verdict that a user may see.
pub const OUTCOMES: [VerdictCase; 12] = [
    outcome("ok", (1, "GIVEN-OUT", LOT), "holder", "ok"),
    outcome("ok_buyer", (1, "ON-THE-SHELF", LOT), "buyer", "ok"),
    outcome("not_given_out", (1, "ON-THE-SHELF", LOT), "holder", "warn"),
    outcome("recalled", (1, "CALLED-BACK", "LOT-RECALLED"), "holder", "do-not-use"),
    outcome("expired", (1, "TOO-LATE", "LOT-EXPIRED"), "dispenser", "do-not-use"),
    outcome("dispensed", (1, "GIVEN-OUT", LOT), "buyer", "do-not-use"),
    outcome("absent", (1, "NEVER-MADE", LOT), "buyer", "do-not-use"),
    outcome("unknown_product", (77, "GIVEN-OUT", LOT), "holder", "unknown"),
    outcome("in_transit", (1, "ON-ITS-WAY", LOT), "receiver", "ok"),
    outcome("quarantined", (1, "LOCKED-AWAY", LOT), "dispenser", "do-not-use"),
    outcome("wrong_lot", (1, "GIVEN-OUT", "LOT-OTHER"), "holder", "do-not-use"),
    outcome("not_random", (2, "1001", LOT), "dispenser", "ok"),
];

impl VerdictCase {
    /// Returns the scanned text.
    pub fn scan(&self) -> String {
        self.pack.map_or_else(|| unit_scan(1), |(n, serial, lot)| format!("]d201{}21{serial}\u{1d}10{lot}", gtin(n)))
    }
}

/// An ambiguous or hand-typed scan with its expected verdict. The client resolves the scan using a proof from the
/// honest node.
#[derive(Clone, Copy, Debug)]
pub struct AmbiguousScan {
    pub name: &'static str,
    /// The scan text. `#` is a placeholder for the GTIN of product 1, and `|` for the GS1 group separator.
    pub scan: &'static str,
    pub overall: &'static str,
    /// The last reason code in the expected verdict.
    pub reason: &'static str,
    /// The serial that the client should settle on, or `None` if it should not choose one.
    pub serial: Option<&'static str>,
}

const fn ambiguous(
    name: &'static str,
    scan: &'static str,
    (overall, reason): (&'static str, &'static str),
    serial: Option<&'static str>,
) -> AmbiguousScan {
    AmbiguousScan { name, scan, overall, reason, serial }
}

/// Scans that were altered by a scanner, a keyboard layout or manual typing. Each is verified with the purpose `buyer`.
pub const AMBIGUOUS_SCANS: [AmbiguousScan; 9] = [
    ambiguous("typed", "(01)#(21)ON-THE-SHELF(10)LOT-7A", ("ok", READ_AS), Some("ON-THE-SHELF")),
    ambiguous("typed_in_small_letters", "(01)#(21)on-the-shelf(10)lot-7a", ("ok", READ_AS), Some("ON-THE-SHELF")),
    ambiguous("typed_and_nowhere", "(01)#(21)ON-THE-SHELV", ("cannot-tell", "identifier.typed"), Some("ON-THE-SHELV")),
    ambiguous("typed_digits", "(01)#(21)4711", ("cannot-tell", "identifier.typed"), Some("4711")),
    ambiguous("separators_lost", "]d201#10LOT-7A21ON-THE-SHELF", ("ok", READ_AS), Some("ON-THE-SHELF")),
    ambiguous("recalled", "(01)#(21)called-back(10)lot-recalled", ("do-not-use", READ_AS), Some("CALLED-BACK")),
    ambiguous("keyboard", "01#21KY47UM|", ("ok", READ_AS), Some("KZ47UM")),
    ambiguous("keyboard_both", "01#21KY90TH|", ("cannot-tell", "identifier.scan.ambiguous"), None),
    ambiguous("keyboard_and_nowhere", "01#21KY11AA|", ("do-not-use", "identifier.absent-pack"), Some("KY11AA")),
];

const READ_AS: &str = "identifier.read-as";

impl AmbiguousScan {
    /// Returns the scanned text with its placeholders expanded.
    pub fn text(&self) -> String {
        self.scan.replace('#', &gtin(1)).replace('|', "\u{1d}")
    }
}

/// Cases for a client that has a cached proof of a good pack, as (behaviours of its nodes, expected verdict).
///
/// The client uses the cached proof only if no node sends a proof. If a node sends a forged proof and no other node
/// sends a valid one, the verdict is `cannot-tell`, even if a later request fails.
pub const CACHED_PROOF_CASES: [(&[NodeBehaviour], &str); 23] = [
    (&[NodeBehaviour::Error], "ok"),
    (&[NodeBehaviour::FalseAlarm], "ok"),
    (&[NodeBehaviour::CutOff], "ok"),
    (&[NodeBehaviour::TooLarge], "ok"),
    (&[NodeBehaviour::Redirect], "ok"),
    (&[NodeBehaviour::Slow], "ok"),
    (&[NodeBehaviour::Error, NodeBehaviour::Redirect], "ok"),
    (&[NodeBehaviour::ForgedThenError], "cannot-tell"),
    (&[NodeBehaviour::Tampered], "cannot-tell"),
    (&[NodeBehaviour::OtherStatus], "cannot-tell"),
    (&[NodeBehaviour::Incomplete], "cannot-tell"),
    (&[NodeBehaviour::Old], "cannot-tell"),
    (&[NodeBehaviour::OtherChain], "cannot-tell"),
    (&[NodeBehaviour::WeakQuorum], "cannot-tell"),
    (&[NodeBehaviour::Garbage], "cannot-tell"),
    (&[NodeBehaviour::ForgedThenError, NodeBehaviour::Error], "cannot-tell"),
    (&[NodeBehaviour::Error, NodeBehaviour::ForgedThenError], "cannot-tell"),
    (&[NodeBehaviour::ForgedThenError, NodeBehaviour::Redirect], "cannot-tell"),
    (&[NodeBehaviour::ForgedThenError, NodeBehaviour::CutOff], "cannot-tell"),
    (&[NodeBehaviour::ForgedThenError, NodeBehaviour::Old], "cannot-tell"),
    (&[NodeBehaviour::Tampered, NodeBehaviour::Error], "cannot-tell"),
    (&[NodeBehaviour::ForgedThenError, NodeBehaviour::Honest], "ok"),
    (&[NodeBehaviour::Error, NodeBehaviour::Honest], "ok"),
];

/// The expected verdicts for a recalled pack. Each entry has a node behaviour, the verdict if the client asks only that
/// node, and the verdict if it also asks an honest node. `None` means that there is no verdict, because the node sent
/// no proof at all.
pub const EXPECTED_VERDICTS: [(NodeBehaviour, Option<&str>, &str); NodeBehaviour::ALL.len()] = [
    (NodeBehaviour::Honest, Some("do-not-use"), "do-not-use"),
    (NodeBehaviour::Tampered, Some("cannot-tell"), "do-not-use"),
    (NodeBehaviour::ForgedThenError, Some("cannot-tell"), "do-not-use"),
    (NodeBehaviour::OtherStatus, Some("cannot-tell"), "do-not-use"),
    (NodeBehaviour::Incomplete, Some("cannot-tell"), "do-not-use"),
    (NodeBehaviour::Old, Some("cannot-tell"), "do-not-use"),
    (NodeBehaviour::OtherChain, Some("cannot-tell"), "do-not-use"),
    (NodeBehaviour::Fork, Some("warn"), "cannot-tell"),
    (NodeBehaviour::FalseAlarm, None, "do-not-use"),
    (NodeBehaviour::WeakQuorum, Some("cannot-tell"), "do-not-use"),
    (NodeBehaviour::NoHistory, Some("do-not-use"), "do-not-use"),
    (NodeBehaviour::Slow, None, "do-not-use"),
    (NodeBehaviour::CutOff, None, "do-not-use"),
    (NodeBehaviour::Error, None, "do-not-use"),
    (NodeBehaviour::Garbage, Some("cannot-tell"), "do-not-use"),
    (NodeBehaviour::TooLarge, None, "do-not-use"),
    (NodeBehaviour::Redirect, None, "do-not-use"),
    (NodeBehaviour::Nosy, Some("do-not-use"), "do-not-use"),
    (NodeBehaviour::Impostor, Some("do-not-use"), "do-not-use"),
    (NodeBehaviour::Renamed, Some("do-not-use"), "do-not-use"),
];

/// Describes the nodes, the anchor and all test cases as JSON.
pub fn describe(world: &LyingNodeChains, base: &str, now_ms: u64) -> Value {
    let node = |behaviour: NodeBehaviour| (behaviour.name().to_owned(), json!(format!("{base}/{}/", behaviour.name())));
    let honest = OUTCOMES.iter().map(|outcome| {
        let verdict = verify_scan(world, NodeBehaviour::Honest, &outcome.scan(), outcome.purpose, now_ms);
        (outcome.name.to_owned(), question(&outcome.scan(), outcome.purpose, &verdict))
    });
    let pallet: Vec<String> = pallet_serials()
        .map(|serial| format!("]d201{}21{serial}\u{1d}10{LOT}", gtin(3)))
        .chain([unit_scan(1)])
        .collect();
    let recalled =
        OUTCOMES.iter().find(|outcome| outcome.name == "recalled").map_or_else(String::new, VerdictCase::scan);
    let lies = [
        NodeBehaviour::Tampered,
        NodeBehaviour::Incomplete,
        NodeBehaviour::Old,
        NodeBehaviour::OtherChain,
        NodeBehaviour::WeakQuorum,
    ];
    let lies = lies.map(|behaviour| {
        let verdict = verify_scan(world, behaviour, &recalled, "holder", now_ms);
        (behaviour.name().to_owned(), question(&recalled, "holder", &verdict))
    });
    let case = AMBIGUOUS_SCANS.iter().map(|case| {
        let settled = settle(world, &case.text(), now_ms);
        let mut question = question(&case.text(), "buyer", &settled.verdict);
        question["serial"] = json!(settled.reading.and_then(|reading| reading.serial));
        (case.name.to_owned(), question)
    });
    let cached_cases = CACHED_PROOF_CASES.map(|(nodes, overall)| {
        let is_carried = overall == "ok" && !nodes.contains(&NodeBehaviour::Honest);
        let nodes: Vec<_> = nodes.iter().map(|node| node.name()).collect();
        json!({ "nodes": nodes, "overall": overall, "carried": is_carried })
    });
    let answers = EXPECTED_VERDICTS
        .map(|(node, alone, with_honest)| (node.name().to_owned(), json!({ "alone": alone, "beside": with_honest })));
    let order = &world.recall;
    json!({
        "address": base,
        "nodes": NodeBehaviour::ALL.map(node).into_iter().collect::<Map<_, _>>(),
        "anchor": STANDARD.encode(world.anchor.to_bytes()),
        "fingerprint": world.anchor.fingerprint(),
        "genesis_ms": GENESIS_MS,
        "outcomes": honest.collect::<Map<_, _>>(),
        "pallet_1000": { "scans": pallet, "purpose": "receiver", "overall": "ok" },
        "recall": { "product": order.product(), "lot": order.lot(), "day": order.day(), "sender": SELLERS[0].info().name_en },
        "lies": lies.into_iter().collect::<Map<_, _>>(),
        "answers": answers.into_iter().collect::<Map<_, _>>(),
        "kept": cached_cases,
        "contract_values": super::contract_value_cases().iter().map(super::ContractValueCase::to_json).collect::<Vec<_>>(),
        "leaflets": super::leaflet_cases().iter().map(super::LeafletCase::to_json).collect::<Vec<_>>(),
        "several": case.collect::<Map<_, _>>(),
    })
}

/// Requests a single-pack proof for `scan` from the node with the given behaviour, and verifies it with a client that
/// knows only the anchor.
pub fn verify_scan(
    world: &LyingNodeChains,
    behaviour: NodeBehaviour,
    scan: &str,
    purpose: &str,
    now_ms: u64,
) -> Verdict {
    let code: String = scan.bytes().map(|byte| format!("%{byte:02x}")).collect();
    let proof = respond(world, behaviour, "v1/proofs", &format!("code={code}&have=0"), &[]).body;
    client(world).verify(scan, &proof, now_ms, &online(purpose)).expect("a known purpose")
}

/// Resolves an ambiguous scan. Requests a proof for all interpretations of the scan from the honest node, and verifies
/// it with a client that knows only the anchor.
pub fn settle(world: &LyingNodeChains, scan: &str, now_ms: u64) -> Settled {
    let body = json!({ "codes": scan_codes(scan), "have": 0 }).to_string();
    let proof = respond(world, NodeBehaviour::Honest, "v1/proofs", "", body.as_bytes()).body;
    client(world).settle(scan, &proof, now_ms, &online("buyer")).expect("a known purpose")
}

fn client(world: &LyingNodeChains) -> Client {
    Client::new(&world.anchor.to_bytes()).expect("the anchor was made here")
}

fn online(purpose: &str) -> Policy {
    Policy {
        purpose: purpose.into(),
        mode: "online".into(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    }
}

fn question(scan: &str, purpose: &str, verdict: &Verdict) -> Value {
    let problem = verdict.axes.problem.as_ref().map(|problem| problem.code);
    json!({ "scan": scan, "purpose": purpose, "overall": verdict.overall, "reasons": verdict.reasons, "problem": problem })
}

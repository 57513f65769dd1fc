//! Test vectors for proofs of the safety list. Each case states its error, or its gap and number of entries.

use super::{case::base64, valid::case_on_modified_ledger};
use crate::{
    ledger::{CertifiedHeader, Ledger, TestValidators},
    safety::{NOW, recall},
    stock::{self, LOT, gtin, pack_scan, product_code},
};
use medproof_core::{
    anchor::Anchor,
    client::{Client, Update},
    coverage::ItemLabel,
    encoding::{Message, WireFormat},
    header::UnixMillis,
    identity::{Day, Lot, Serial},
    leaf::{
        self, Leaf, SafetyDirectory, SafetyEntry, SafetyMeasure, SafetyScope, SafetySlice, SafetySource, SafetyStatus,
        State,
    },
    safety::{SafetyGap, SafetyList, SafetyProof},
    state::{Path, Prefix},
};
use serde_json::{Value, json};

pub(super) fn cases() -> Vec<Value> {
    let chain = Chain::new(|_| {});
    [good(&chain), gaps(&chain), lies(&chain), malformed(&chain), bad_leaves()].concat()
}

/// Returns single proofs under rules version 5. `released_verifier.py` finds them by the start of their names.
pub(super) fn scan_cases() -> Vec<Value> {
    let case = |name: &str, state: State, listed_lot: &str| {
        case_on_modified_ledger(name, &pack_scan(1, "S1"), |ledger| {
            ledger.start_safety_list();
            ledger.put_lot(1, leaf::Lot { state: state.into(), ..stock::lot() });
            ledger.put_safety_entry(recall(1, listed_lot));
        })
    };
    vec![
        case("listed/other-lot", State::Active, "B1").gives("ok", &["state.active"]),
        case("listed/recalled-lot", State::Recalled, LOT).gives("do-not-use", &["state.recalled-lot"]),
    ]
}

fn good(chain: &Chain) -> Vec<Value> {
    let whole = chain.ledger.prove_safety_list(&chain.block, &Vec::from_iter(SafetySlice::all()), usize::MAX);
    vec![
        chain.case(1, &whole).gives("good/whole-list", None, 9),
        chain.case(1, &chain.prove(&[1])).gives("good/every-scope-and-names", None, 8),
        chain.case(2, &chain.prove(&[2])).gives("good/one-leaf", None, 1),
        chain.case(3, &chain.prove(&[3])).gives("good/empty-slice", None, 0),
        chain.case(4, &chain.prove(&[2, 4])).gives("good/alias", None, 1),
        chain.with_parts(2, chain.halves(2).concat()).gives("good/two-halves", None, 1),
        chain.aged(300_000).gives("good/five-minutes-old", None, 1),
    ]
}

fn gaps(chain: &Chain) -> Vec<Value> {
    let missing = Some("missing-slice");
    let [first_half, second_half] = chain.halves(3);
    let mut later = chain.ledger.clone();
    let block = later.seal(1_000);
    let overtaken = Case { updates: vec![later.update(Vec::new(), &block, None)], ..chain.honest() };
    let sweeping = Chain::with_directory(Leaf::SafetyDirectory(SafetyDirectory::new(Some(Path::new([1; 32])))));
    let older_rules = Chain::new(|ledger| {
        remove_directory(ledger);
        ledger.rules_version = 4;
    });
    vec![
        chain.with_parts(2, Vec::new()).gives("gap/no-parts", missing, 0),
        chain.case(2, &chain.prove(&[3])).gives("gap/other-slice", missing, 0),
        chain.case(4, &chain.prove(&[4])).gives("gap/alias-alone", missing, 0),
        chain.with_parts(3, first_half).gives("gap/first-half", missing, 0),
        chain.with_parts(3, second_half).gives("gap/second-half", missing, 0),
        chain.aged(300_001).gives("gap/old", Some("stale"), 1),
        chain.aged(-3_600_000).gives("gap/future", Some("future"), 1),
        overtaken.gives("gap/below-the-newest-header", Some("stale"), 1),
        sweeping.honest().gives("gap/sweeping", Some("incomplete"), 1),
        older_rules.case(3, &older_rules.prove(&[3])).gives("gap/older-rules", Some("incomplete"), 0),
    ]
}

fn lies(chain: &Chain) -> Vec<Value> {
    const ROOT: &str = "trust.state.root";
    let Chain { ledger, block, .. } = chain;
    let dropped = |n: u32| {
        let path = ledger.paths().safety_entry(&recall(n, "A1").key);
        chain.with_parts(n, Chain::new(|forged| forged.remove(&path)).prove(&[n]).parts)
    };
    let lifted = Chain::new(|it| it.put_safety_entry(SafetyEntry { status: SafetyStatus::Lifted, ..recall(1, "A1") }));
    let without_list = Chain::new(remove_directory);
    let denied = SafetyProof { directory: without_list.prove(&[]).directory, ..chain.prove(&[]) };
    let with_paths = |paths: &[Path]| {
        chain.case(2, &SafetyProof { directory: ledger.tree.prove(paths).expect("few paths"), ..chain.prove(&[]) })
    };
    let [directory, rules] = [ledger.paths().safety_directory(), ledger.paths().rules()];
    // The true proof of an absent neighbour has only the hash of the slice's leaf.
    let prefix = chain.prefix(2);
    let hidden = part(&prefix, &ledger.tree.prove(&[*prefix.first()]).expect("one path").to_wire());
    let unsigned = SafetyProof { certificate: ledger.quorum.certify(&block.header, &[0, 1]), ..chain.prove(&[2]) };
    vec![
        dropped(1).fails("lie/dropped-entry", ROOT),
        dropped(2).fails("lie/dropped-only-entry", ROOT),
        chain.with_parts(1, lifted.prove(&[1]).parts).fails("lie/lifted-entry", ROOT),
        chain.with_parts(2, hidden).fails("lie/hidden-value", "trust.state.withheld"),
        chain.case(2, &denied).fails("lie/no-directory", ROOT),
        without_list.honest().fails("lie/certified-without-directory", "trust.proof.dangling"),
        with_paths(&[rules]).fails("lie/another-leaf-as-directory", "trust.proof.incomplete"),
        with_paths(&[rules, directory]).fails("lie/more-than-the-directory", "trust.proof.superfluous"),
        chain.case(2, &unsigned).fails("lie/no-quorum", "trust.certificate.power-short"),
    ]
}

fn malformed(chain: &Chain) -> Vec<Value> {
    let parts = chain.prove(&[1]).parts;
    let [first_half, second_half] = chain.halves(2);
    let of_prefix = |byte: u8, bits: u8| chain.bucket(&Prefix::new(&Path::new([byte; 32]), bits));
    let rows = [
        ("repeated", parts.repeat(2), "order"),
        ("descending", [second_half, first_half].concat(), "order"),
        ("cut-off", parts[..parts.len() - 1].to_vec(), "truncated"),
        ("prefix-of-3-bits", of_prefix(0x70, 3), "bounds"),
        ("prefix-of-65-bits", of_prefix(0x70, 65), "bounds"),
        ("other-family", of_prefix(0x80, 12), "value"),
        ("count-above-the-limit", [&parts[..3], &[4, 1][..], &parts[5..]].concat(), "bounds"),
        ("subtree-with-count-0", chain.bucket(&chain.prefix(1)), "value"),
    ];
    let mut trailing = chain.honest();
    trailing.proof.push(0);
    let mut cases = vec![trailing.fails("message/trailing", "trust.message.trailing")];
    for (name, parts, code) in rows {
        cases.push(chain.with_parts(1, parts).fails(&format!("part/{name}"), &format!("trust.message.{code}")));
    }
    cases
}

/// Returns cases in which the validators have certified a value that does not belong there.
fn bad_leaves() -> Vec<Value> {
    const MALFORMED: &str = "trust.proof.leaf";
    const OTHER_TYPE: &str = "trust.proof.leaf-type";
    // `fields` are scope, measure, source and status.
    let entry = |fields: &[u8]| [vec![0, 28], product_code(2).to_wire(), fields.to_vec(), vec![0; 16]].concat();
    let rows = [
        ("scope-7", entry(&[7, 0, 0, 0]), MALFORMED),
        ("reversed-days", entry(&[5, 0, 0, 0, 2, 0, 0, 0, 1, 0, 0, 0]), MALFORMED),
        ("measure-5", entry(&[0, 5, 0, 0, 0, 1, 1, 0]), MALFORMED),
        ("ordered-expiry", entry(&[0, 4, 0, 0, 0, 1, 0, 0]), MALFORMED),
        ("source-3", entry(&[0, 0, 3, 0]), MALFORMED),
        ("status-4", entry(&[0, 0, 0, 4]), MALFORMED),
        ("at-another-path", entry(&[0, 0, 0, 0]), "trust.message.value"),
        ("alias-of-nothing", [vec![0, 29], product_code(2).to_wire()].concat(), MALFORMED),
        ("names-without-texts", [vec![0, 31], product_code(2).to_wire()].concat(), MALFORMED),
        ("other-type", Leaf::Rules(5).to_value(), OTHER_TYPE),
        ("newer", vec![0, 200], "trust.newer-client.leaf"),
    ];
    let mut cases = vec![Chain::with_directory(Leaf::Rules(5)).honest().fails("leaf/directory-type", OTHER_TYPE)];
    for (name, value, code) in rows {
        let chain = Chain::new(|ledger| {
            let path = ledger.paths().safety_entry(&recall(2, "A1").key);
            ledger.put_value(path, value);
        });
        cases.push(chain.honest().fails(&format!("leaf/{name}"), code));
    }
    cases
}

/// A list in which product 1 has names and eight entries, 2 has one entry, 3 has nothing, and 4 is an alias of 2.
struct Chain {
    anchor: Anchor,
    ledger: Ledger,
    block: CertifiedHeader,
}

impl Chain {
    fn new(change: impl FnOnce(&mut Ledger)) -> Self {
        let mut ledger = Ledger::new("safety", TestValidators::new("safety", &[1; 4]));
        let anchor = ledger.anchor();
        ledger.start_safety_list();
        entries().into_iter().for_each(|entry| ledger.put_safety_entry(entry));
        let path = ledger.paths().safety_name(&product_code(1));
        ledger.put_listed(path, &Leaf::SafetyName(product_code(1), Box::new(stock::amoxicillin())));
        let path = ledger.paths().safety_alias(&product_code(4));
        ledger.put_listed(path, &Leaf::SafetyAlias(product_code(4), product_code(2)));
        change(&mut ledger);
        let block = ledger.seal(1_000);
        Self { anchor, ledger, block }
    }

    fn with_directory(leaf: Leaf) -> Self {
        Self::new(|ledger| {
            let path = ledger.paths().safety_directory();
            ledger.put(path, &leaf);
        })
    }

    fn prove(&self, products: &[u32]) -> SafetyProof {
        let slices = Vec::from_iter(products.iter().map(|n| self.ledger.paths().safety_slice(&product_code(*n))));
        self.ledger.prove_safety_list(&self.block, &slices, usize::MAX)
    }

    fn case(&self, product: u32, proof: &SafetyProof) -> Case {
        Case { anchor: self.anchor.clone(), updates: Vec::new(), product, proof: proof.to_bytes(), now: NOW }
    }

    fn honest(&self) -> Case {
        self.case(2, &self.prove(&[2]))
    }

    fn aged(&self, age_ms: i64) -> Case {
        Case { now: UnixMillis(self.block.header.time().0.saturating_add_signed(age_ms)), ..self.honest() }
    }

    fn with_parts(&self, product: u32, parts: Vec<u8>) -> Case {
        self.case(product, &SafetyProof { parts, ..self.prove(&[]) })
    }

    fn prefix(&self, product: u32) -> Prefix {
        Prefix::new(&self.ledger.paths().safety_alias(&product_code(product)), SafetySlice::PREFIX_BITS)
    }

    fn bucket(&self, prefix: &Prefix) -> Vec<u8> {
        part(prefix, &self.ledger.tree.prove_bucket(prefix, &[]).expect("few leaves").to_wire())
    }

    /// Splits a slice of at most one leaf into two parts.
    fn halves(&self, product: u32) -> [Vec<u8>; 2] {
        [0_u8, 8].map(|bit| {
            let mut path = *self.prefix(product).first().as_bytes();
            path[1] |= bit;
            self.bucket(&Prefix::new(&Path::new(path), SafetySlice::PREFIX_BITS + 1))
        })
    }
}

struct Case {
    anchor: Anchor,
    updates: Vec<Update>,
    product: u32,
    proof: Vec<u8>,
    now: UnixMillis,
}

impl Case {
    fn gives(&self, name: &str, expected_gap: Option<&str>, count: usize) -> Value {
        let list = self.verify().expect(name);
        let gap = list.check(&product_code(self.product), &ItemLabel::default(), self.now).gap.map(|gap| match gap {
            SafetyGap::Incomplete => "incomplete",
            SafetyGap::MissingSlice(_) => "missing-slice",
            SafetyGap::Stale => "stale",
            SafetyGap::Future => "future",
            other => panic!("{name}: {other:?}"),
        });
        let entries = Vec::from_iter(SafetySlice::all().flat_map(|slice| list.entries(slice)).map(describe));
        assert_eq!((gap, entries.len()), (expected_gap, count), "{name}");
        let slice = leaf::LeafPathBuilder::new(self.anchor.chain_id()).safety_slice(&product_code(self.product));
        let directory = list.directory().map(|it| json!({ "leaves": it.leaves, "revision": it.revision(slice) }));
        self.to_json(name, json!({ "gap": gap, "directory": directory, "entries": entries }))
    }

    fn fails(&self, name: &str, code: &str) -> Value {
        assert_eq!(self.verify().err(), Some(code), "{name}");
        self.to_json(name, json!(code))
    }

    fn verify(&self) -> Result<SafetyList, &'static str> {
        let mut client = Client::new(self.anchor.clone());
        for update in &self.updates {
            client.advance(update, self.now).expect("an honest update");
        }
        client.verify_safety_list(&self.proof, self.now).map_err(|error| error.code())
    }

    fn to_json(&self, name: &str, expect: Value) -> Value {
        let updates = Vec::from_iter(self.updates.iter().map(|update| base64(&update.to_bytes())));
        json!({
            "name": name, "anchor": base64(&self.anchor.to_bytes()), "updates": updates, "gtin": gtin(self.product),
            "proof": base64(&self.proof), "now_ms": self.now.0.to_string(), "expect": expect,
        })
    }
}

fn describe(entry: &SafetyEntry) -> Value {
    json!({
        "key": base64(&entry.key.to_wire()), "status": entry.status as u8, "class": entry.severity,
        "causes": entry.causes, "changed": entry.changed.0.to_string(), "keep_until": entry.keep_until.0,
        "expiry_day": entry.released_expiry.map(|day| day.0), "order_changed": entry.order_changed.0.to_string(),
    })
}

fn entries() -> Vec<SafetyEntry> {
    use SafetyMeasure::{Expiry, Lock, Quarantine, Recall, Withdrawal};
    use SafetySource::{Link, Order, Report};
    use SafetyStatus::{Active, Dismissed, Exempt, Lifted};
    let lot = |text: &str| Lot::new(text).expect("a lot");
    let serial = || Serial::new("S1").expect("a serial");
    let exempt = SafetyEntry { status: Exempt, released_expiry: Some(Day(21_000)), ..recall(1, "A1") };
    let mut entries = vec![exempt, recall(2, "A1")];
    for (scope, measure, source, status) in [
        (SafetyScope::All, Withdrawal, Order, Lifted),
        (SafetyScope::Range(lot("K10"), lot("K20")), Recall, Order, Active),
        (SafetyScope::Prefix(lot("K")), Lock, Link(product_code(2)), Dismissed),
        (SafetyScope::Suffix(lot("X")), Expiry(Day(20_500)), Report, Active),
        (SafetyScope::Expiry(Day(21_000), Day(21_000)), Quarantine, Order, Active),
        (SafetyScope::Serial(serial(), None), Recall, Report, Active),
        (SafetyScope::Serial(serial(), Some(lot("A1"))), Recall, Order, Active),
    ] {
        let key = leaf::SafetyKey { product: product_code(1), scope, measure, source };
        let order_changed = UnixMillis(if key.linked_order().is_some() { 7 } else { 0 });
        entries.push(SafetyEntry { key, status, order_changed, causes: 0x104, ..recall(1, "A1") });
    }
    entries
}

fn remove_directory(ledger: &mut Ledger) {
    let path = ledger.paths().safety_directory();
    ledger.remove(&path);
}

/// Encodes a part with the count 0.
fn part(prefix: &Prefix, proof: &[u8]) -> Vec<u8> {
    [prefix.to_wire(), vec![0, 0], (proof.len() as u16).to_be_bytes().to_vec(), proof.to_vec()].concat()
}

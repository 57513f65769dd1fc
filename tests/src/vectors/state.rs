//! State proofs that prove less than they appear to, in full and compact form.

use super::case::VectorCase;
use crate::{
    ledger::{CertifiedHeader, Ledger, TestValidators, parse_unambiguous},
    stock::{self, pack_id, pack_scan, product_code},
};
use medproof_core::{
    anchor::Anchor,
    client::scan_keys,
    encoding::{Message, WireFormat},
    identity::{PackId, ProductCode, ProductCodeScheme, Serial},
    leaf::{Leaf, Product, State},
    proof::{Proof, QrProof},
    state::{NodeHash, Path, StateProof, TerminalNodeContents, ValueHash},
};
use serde_json::Value;

pub(super) fn cases() -> Vec<Value> {
    let fixture = StateProofFixture::new();
    let mut cases = hidden(&fixture);
    cases.extend(order(&fixture));
    cases.extend(compact(&fixture));
    cases.extend(aliases());
    cases.extend(newer());
    cases
}

/// Builds proofs that contain a leaf in a format that only a newer client can read. Extra leaves in such a proof are
/// not rejected as superfluous, because a newer client might need them.
fn newer() -> Vec<Value> {
    let mut ledger = Ledger::new("newer beside", TestValidators::new("newer beside", &[1]));
    let anchor = ledger.anchor();
    ledger.add_product(1);
    ledger.add_pack(1, "S5");
    let path = ledger.paths().pack(&pack_id(1, "N"));
    ledger.put_value(path, vec![0, 77]);
    let block = ledger.seal(60_000);
    let fixture = StateProofFixture { ledger, anchor, block };
    let scan = pack_scan(1, "N");
    let proof = fixture.proof(&scan);
    let queried: Vec<Path> = proof.state().leaves().map(|(path, _)| path).collect();
    let more = [queried.as_slice(), &[fixture.ledger.paths().pack(&pack_id(1, "S5"))]].concat();
    let more = fixture.ledger.tree.prove(&more).expect("paths");
    let short = QrProof::from_proof(&proof).expect("has a short form").to_bytes();
    // Compute the offset of the flag for a validator set change. It follows the message prelude, the key and the fixed
    // header fields. After the flag come the round, the single signature and then the leaf values (answers).
    let flag_at = 7 + 1 + scan_keys(&parse_unambiguous(&scan))[0].to_wire().len() + 8 + 8 + 32 + 8 + 32 + 4;
    let answers_at = flag_at + 1 + 4 + 2 + 1 + 64;
    let mut end = answers_at + 1;
    for _ in 0..short[answers_at] {
        end += 2 + usize::from(u16::from_be_bytes([short[end], short[end + 1]]));
    }
    let left_over =
        [&short[..answers_at], &[short[answers_at] + 1], &short[answers_at + 1..end], &[0, 0], &short[end..]].concat();
    let set_hash = fixture.ledger.quorum.set.hash();
    let flagged = [&short[..flag_at], &[1], set_hash.0.as_slice(), &short[flag_at + 1..]].concat();
    let newer = "trust.newer-client.leaf";
    vec![
        fixture.case("state/newer-leaf-and-more", &scan, fixture.with(&scan, more)).gives("cannot-tell", &[newer]),
        fixture.case("qr-newer/answer-left-over", &scan, left_over).fails(newer),
        fixture.case("qr-newer/cut", &scan, short[..short.len() - 1].to_vec()).fails(newer),
        fixture.case("qr-newer/trailing", &scan, [short.as_slice(), &[0]].concat()).fails(newer),
        fixture.case("qr-newer/next-set-repeated", &scan, flagged).fails("trust.message.value"),
    ]
}

/// A sealed ledger with enough packs for proofs of several depths.
struct StateProofFixture {
    ledger: Ledger,
    anchor: Anchor,
    block: CertifiedHeader,
}

impl StateProofFixture {
    fn new() -> Self {
        let mut ledger = Ledger::new("state proofs", TestValidators::new("state proofs", &[1]));
        let anchor = ledger.anchor();
        ledger.add_product(1);
        (0..20).for_each(|n| ledger.add_pack(1, &format!("S{n}")));
        let block = ledger.seal(60_000);
        Self { ledger, anchor, block }
    }

    fn proof(&self, scan: &str) -> Proof {
        self.ledger.prove(&self.block, &[scan])
    }

    fn case(&self, name: &str, scan: &str, proof: Vec<u8>) -> VectorCase {
        VectorCase::new(name, &self.anchor, scan, proof, self.block.header.time().0 + 1_000)
    }

    fn with(&self, scan: &str, state: StateProof) -> Vec<u8> {
        let CertifiedHeader { header, certificate } = self.block.clone();
        Proof::new(scan_keys(&parse_unambiguous(scan)), Vec::new(), header, certificate, state)
            .expect("parts")
            .to_bytes()
    }
}

/// Splits an encoded state proof into its terminal nodes and the remaining bytes, which hold the sibling hashes.
fn parts(state: &StateProof) -> (Vec<Vec<u8>>, Vec<u8>) {
    let ends: Vec<Vec<u8>> = state
        .ends()
        .map(|end| {
            let prefix = &end.path.as_bytes()[..usize::from(end.depth_bits).div_ceil(8)];
            match end.terminal {
                TerminalNodeContents::Nothing => [&[0, end.depth_bits], prefix].concat(),
                TerminalNodeContents::Leaf(value) => {
                    let len = (value.len() as u16).to_be_bytes();
                    [&[1, end.depth_bits], end.path.as_bytes().as_slice(), &len, value].concat()
                }
                TerminalNodeContents::Other(hash) => other(end.depth_bits, &end.path, &hash),
                _ => panic!("no subtree is expected"),
            }
        })
        .collect();
    let bytes = state.to_wire();
    let tail = bytes[2 + ends.concat().len()..].to_vec();
    assert_eq!(bytes, joined(&ends, &tail), "the proof is taken apart rightly");
    (ends, tail)
}

fn joined(ends: &[Vec<u8>], tail: &[u8]) -> Vec<u8> {
    [&(ends.len() as u16).to_be_bytes(), ends.concat().as_slice(), tail].concat()
}

fn other(depth_bits: u8, path: &Path, hash: &ValueHash) -> Vec<u8> {
    [&[2, depth_bits], path.as_bytes().as_slice(), hash.as_bytes().as_slice()].concat()
}

/// Replaces each leaf in turn with its hash. The root still matches, but the value is withheld.
fn hidden(fixture: &StateProofFixture) -> Vec<Value> {
    let scan = pack_scan(1, "S3");
    let proof = fixture.proof(&scan);
    let (ends, tail) = parts(proof.state());
    let mut cases = Vec::new();
    for (index, end) in proof.state().ends().enumerate() {
        let TerminalNodeContents::Leaf(value) = end.terminal else { panic!("every path is present") };
        let mut modified = ends.clone();
        modified[index] = other(end.depth_bits, &end.path, &ValueHash::of(value));
        let state = StateProof::from_wire(&joined(&modified, &tail)).expect("well-formed");
        assert_eq!(state.root(), proof.state().root());
        let case = fixture.case(&format!("state/withheld-{index}"), &scan, fixture.with(&scan, state));
        cases.push(case.fails("trust.proof.incomplete"));
    }
    cases
}

/// Builds proofs with two defects each. A wrong root is reported before missing leaves, and missing leaves before
/// superfluous ones.
fn order(fixture: &StateProofFixture) -> Vec<Value> {
    let scan = pack_scan(1, "S3");
    let paths = fixture.ledger.paths();
    let queried: Vec<Path> = fixture.proof(&scan).state().leaves().map(|(path, _)| path).collect();
    let more = [queried.as_slice(), &[paths.pack(&pack_id(1, "S5"))]].concat();
    let prove = |paths: &[Path]| fixture.ledger.tree.prove(paths).expect("paths");
    let mut fields = fixture.block.header.fields().expect("this version");
    fields.state_root = NodeHash::from_bytes([1; 32]);
    let header = medproof_core::header::Header::from(&fields);
    let certificate = fixture.ledger.quorum.certify(&header, &[0]);
    let rootless = |state: StateProof| {
        let keys = scan_keys(&parse_unambiguous(&scan));
        Proof::new(keys, Vec::new(), header.clone(), certificate.clone(), state).expect("parts").to_bytes()
    };
    let both = [&queried[1..], &more[queried.len()..]].concat();
    vec![
        fixture.case("state/other-root-and-superfluous", &scan, rootless(prove(&more))).fails("trust.state.root"),
        fixture
            .case("state/other-root-and-incomplete", &scan, rootless(prove(&queried[1..])))
            .fails("trust.state.root"),
        fixture
            .case("state/incomplete-and-superfluous", &scan, fixture.with(&scan, prove(&both)))
            .fails("trust.proof.incomplete"),
    ]
}

/// A terminal node in a compact proof, as (depth, encoded fields). The fields are empty if the node is a queried leaf.
type CompactTerminalNode = (u8, Vec<u8>);

/// Builds invalid compact proofs, whose terminal nodes do not match the queried paths.
fn compact(fixture: &StateProofFixture) -> Vec<Value> {
    let mut cases = Vec::new();
    for (label, scan) in [("present", pack_scan(1, "S3")), ("absent", pack_scan(1, "NONE"))] {
        let proof = fixture.proof(&scan);
        let (_, tail) = parts(proof.state());
        let queried: Vec<Path> = proof.state().leaves().map(|(path, _)| path).collect();
        let ends: Vec<CompactTerminalNode> = proof
            .state()
            .ends()
            .map(|end| match end.terminal {
                TerminalNodeContents::Leaf(_) => (end.depth_bits, Vec::new()),
                TerminalNodeContents::Nothing => (end.depth_bits, vec![0]),
                TerminalNodeContents::Other(hash) => {
                    (end.depth_bits, [&[2], end.path.as_bytes().as_slice(), hash.as_bytes()].concat())
                }
                _ => panic!("no subtree is expected"),
            })
            .collect();
        let short = QrProof::from_proof(&proof).expect("has a short form").to_bytes();
        let honest = short_state(ends.len() as u8, &ends, &tail);
        let head = short.strip_suffix(honest.as_slice()).expect("the short form ends with the compact proof");
        let mut add = |name: &str, compact: Vec<u8>, code: &str| {
            let case = fixture.case(&format!("compact/{label}-{name}"), &scan, [head, compact.as_slice()].concat());
            cases.push(case.fails(code));
        };
        let modified = |index: usize, to: CompactTerminalNode| {
            let mut modified = ends.clone();
            modified[index] = to;
            short_state(modified.len() as u8, &modified, &tail)
        };
        let count = ends.len();
        let bounds = "trust.message.bounds";
        add("no-ends", short_state(0, &[], &tail), bounds);
        add("one-end-less", short_state(count as u8 - 1, &ends[..count - 1], &tail), bounds);
        let more = [ends.as_slice(), &[(3, Vec::new())]].concat();
        add("one-end-more", short_state(count as u8 + 1, &more, &tail), bounds);
        if queried.len() > 1 {
            add("all-under-one-end", short_state(1, &[(0, Vec::new())], &[]), "trust.message.value");
        }
        add("last-end-above-all", modified(count - 1, (0, ends[count - 1].1.clone())), "trust.message.order");
        add("trailing", [honest.as_slice(), &[0]].concat(), "trust.message.trailing");
        let mut zero = honest.clone();
        let len = zero.len();
        zero[len - 32..].fill(0);
        add("empty-sibling", zero, "trust.state.empty-sibling");
        let Some(absent) = ends.iter().position(|(_, fields)| !fields.is_empty()) else { continue };
        let depth = ends[absent].0;
        let pack = fixture.ledger.paths().pack(&pack_id(1, "NONE"));
        let others = |path: &Path| [&[2], path.as_bytes().as_slice(), &[7; 32]].concat();
        for kind in [1, 3, 255] {
            add(&format!("kind-{kind}"), modified(absent, (depth, vec![kind])), "trust.message.value");
        }
        add("other-is-asked", modified(absent, (depth, others(&pack))), "trust.message.value");
        add("other-is-elsewhere", modified(absent, (depth, others(&queried[0]))), "trust.message.value");
        // Alter the proof to claim that the path of an absent leaf ends in an empty node, so that the proof no longer
        // hashes to a signed root.
        add("other-of-nothing", modified(absent, (depth, vec![0])), "trust.state.forged");
    }
    cases
}

fn short_state(count: u8, ends: &[CompactTerminalNode], tail: &[u8]) -> Vec<u8> {
    let ends: Vec<u8> = ends.iter().flat_map(|(depth, fields)| [&[*depth], fields.as_slice()].concat()).collect();
    [&[count], ends.as_slice(), tail].concat()
}

/// Builds cases for a pack alias that points to a pack of a different product than the scanned one. The proof must also
/// contain the leaf of that other product.
fn aliases() -> Vec<Value> {
    let ledger_with = |recalled: bool| {
        let mut ledger = Ledger::new("alias product", TestValidators::new("alias product", &[1]));
        let anchor = ledger.anchor();
        ledger.add_product(1);
        ledger.add_product(2);
        if recalled {
            ledger.put_product(2, Product { state: State::Recalled.into(), ..stock::product() });
        }
        ledger.add_pack(2, "S2");
        let chain_id = ledger.chain_id;
        let paths = medproof_core::leaf::LeafPathBuilder::new(&chain_id);
        let china = ProductCode::new(ProductCodeScheme::China, "8100001").expect("a code");
        ledger.put(paths.product(&china), &Leaf::ProductAlias(product_code(1)));
        let alias = PackId { product: china, serial: Serial::new("0000000000123").expect("a serial") };
        ledger.put(paths.pack(&alias), &Leaf::PackAlias(pack_id(2, "S2")));
        let block = ledger.seal(60_000);
        StateProofFixture { ledger, anchor, block }
    };
    let scan = "81000010000000000123";
    let mut cases = Vec::new();
    for (name, recalled) in [("active", false), ("recalled", true)] {
        let fixture = ledger_with(recalled);
        let proof = fixture.proof(scan);
        let product = fixture.ledger.paths().product(&product_code(2));
        let queried: Vec<Path> = proof.state().leaves().map(|(path, _)| path).filter(|path| *path != product).collect();
        let without = fixture.ledger.tree.prove(&queried).expect("paths");
        let case = fixture.case(&format!("alias/other-product-{name}"), scan, proof.to_bytes());
        cases.push(if recalled {
            case.gives("do-not-use", &["state.recalled-product"])
        } else {
            case.gives("ok", &["state.active"])
        });
        let case = fixture.case(&format!("alias/other-product-{name}-hidden"), scan, fixture.with(scan, without));
        cases.push(case.fails("trust.proof.incomplete"));
    }
    cases
}

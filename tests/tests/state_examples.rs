//! The worked examples of format.md for the state tree and the event log.
//!
//! `cargo test -p medproof-tests --test state_examples -- --nocapture` prints them.

#![allow(clippy::unwrap_used, reason = "tests")]

use medproof_core::{
    encoding::{Reader, WireFormat},
    log::{InMemoryLog, LeafIndex, LogHash, TreeSize},
    state::{BucketProof, InMemoryTree, NodeHash, Path, Prefix, StateProof, ValueHash, compress, expand},
};
use std::fs;

const B: Path = Path::new([0x99; 32]);
const C: Path = Path::new([0x44; 32]);
const D: Path = Path::new([0x66; 32]);
const NOWHERE: Path = Path::new([0x00; 32]);
const NEAR_B: Path = Path::new([0x88; 32]);

fn tree() -> InMemoryTree {
    let mut tree = InMemoryTree::new();
    tree.update([(B, b"b"), (C, b"c"), (D, b"d")].map(|(path, value)| (path, Some(value.to_vec()))).to_vec()).unwrap();
    tree
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn examples() -> Vec<(&'static str, String)> {
    let tree = tree();
    let proof = |queried: &[Path]| tree.prove(queried).unwrap();
    let both = proof(&[C, NEAR_B]);
    let keys = [(C, Some(b"c".as_slice())), (NEAR_B, None)];
    let leaf = |path: &Path, value: &[u8]| hex(NodeHash::leaf(path, &ValueHash::of(value)).as_bytes());

    let mut log = InMemoryLog::new();
    for entry in [b"a", b"b", b"c", b"d", b"e"] {
        log.append(LogHash::leaf(entry));
    }
    let root_at = |size| hex(log.root_at(TreeSize(size)).unwrap().as_bytes());
    vec![
        ("leaf B", leaf(&B, b"b")),
        ("leaf C", leaf(&C, b"c")),
        ("leaf D", leaf(&D, b"d")),
        ("state root", hex(tree.root().as_bytes())),
        ("C is present", hex(&proof(&[C]).to_wire())),
        ("nothing at 00…", hex(&proof(&[NOWHERE]).to_wire())),
        ("another leaf at 88…", hex(&proof(&[NEAR_B]).to_wire())),
        ("C and 88… at once", hex(&both.to_wire())),
        ("bucket of the prefix 01", hex(&tree.prove_bucket(&Prefix::new(&C, 2), &[]).unwrap().to_wire())),
        ("compact form of C and 88… at once", hex(&compress(&both, &keys).unwrap())),
        ("log root of 3", root_at(3)),
        ("log root of 5", root_at(5)),
        ("entry 2 of 5", hex(&log.inclusion_proof(LeafIndex(2), TreeSize(5)).unwrap().to_wire())),
        ("from 3 to 5", hex(&log.consistency_proof(TreeSize(3), TreeSize(5)).unwrap().to_wire())),
    ]
}

#[test]
fn examples_appear_in_format_md() {
    let page = fs::read_to_string("../docs/reference/format.md").expect("the page");
    let text: String = page.lines().filter_map(longest_hex).collect();
    let mut absent = Vec::new();
    for (name, hex) in examples() {
        println!("{name}\n    {hex}");
        if !text.contains(&hex) {
            absent.push(name);
        }
    }
    assert_eq!(absent, Vec::<&str>::new());
}

/// Returns the longest hexadecimal word in a line of an example. The other words on the line are explanation.
fn longest_hex(line: &str) -> Option<&str> {
    let is_hex = |word: &&str| word.chars().all(|digit| digit.is_ascii_hexdigit());
    line.split_whitespace().filter(is_hex).rev().max_by_key(|word| word.len())
}

#[test]
fn the_examples_verify() {
    let tree = tree();
    for queried in [&[C][..], &[NOWHERE], &[NEAR_B], &[C, NEAR_B]] {
        let proof = StateProof::from_wire(&tree.prove(queried).unwrap().to_wire()).unwrap();
        assert_eq!(proof.verify_root(&tree.root()), Ok(()));
        assert_eq!(proof.check_exact(queried), Ok(()));
    }
    let bucket = Prefix::new(&C, 2);
    let proof = BucketProof::from_wire(&tree.prove_bucket(&bucket, &[]).unwrap().to_wire()).unwrap();
    assert_eq!(proof.as_state_proof().verify_root(&tree.root()), Ok(()));
    assert_eq!(proof.check_exact(&bucket, &[]), Ok(()));
    let keys = [(C, Some(b"c".as_slice())), (NEAR_B, None)];
    let proof = tree.prove(&[C, NEAR_B]).unwrap();
    let compact = compress(&proof, &keys).unwrap();
    assert_eq!(expand(&keys, &mut Reader::new(&compact)), Ok(proof));
}

//! The safety list: what it matches, and that no node can make it clear a listed item.

use medproof_core::{
    coverage::{Coverage, ItemLabel},
    encoding::Message,
    header::UnixMillis,
    identity::{Day, Lot, Serial},
    leaf::{Leaf, SafetyDirectory, SafetyScope, SafetySlice, SafetyStatus},
    safety::{SafetyGap, SafetyList, SafetyProof},
    state::Path,
};
use medproof_tests::{
    safety::{ListedChain, NOW, check_parts, recall, seed_parts},
    stock::product_code,
};

fn verify(chain: &ListedChain, proof: &SafetyProof) -> Result<SafetyList, &'static str> {
    chain.client.clone().verify_safety_list(&proof.to_bytes(), NOW).map_err(|error| error.code())
}

/// Seals a block, and proves the slices of these products.
fn proof_of(chain: &mut ListedChain, products: &[u32]) -> SafetyProof {
    let block = chain.seal();
    chain.prove(&block, &Vec::from_iter(products.iter().map(|n| chain.slice(*n))), usize::MAX)
}

fn check(chain: &ListedChain, proof: &SafetyProof, n: u32, lot: &str) -> (Option<Coverage>, Option<SafetyGap>) {
    let list = verify(chain, proof).unwrap();
    let check = list.check(&product_code(n), &ItemLabel::of_lot(lot), NOW);
    let found = (check.matches.iter().map(|it| it.0).max(), check.gap);
    assert_eq!(check.is_clear(), found == (None, None));
    found
}

#[test]
fn the_device_matches_every_scope_itself() {
    use Coverage::{Covered, Possibly};
    let lot = |text| Lot::new(text).unwrap();
    for (scope, expected) in [
        (SafetyScope::All, Some(Covered)),
        (SafetyScope::Lot(lot("AB12")), Some(Covered)),
        (SafetyScope::Lot(lot("AB-12")), Some(Possibly)),
        (SafetyScope::Lot(lot("AB13")), None),
        (SafetyScope::Range(lot("AB10"), lot("AB20")), Some(Covered)),
        (SafetyScope::Range(lot("AB13"), lot("AB20")), None),
        (SafetyScope::Range(lot("9"), lot("X")), Some(Possibly)),
        (SafetyScope::Prefix(lot("AB")), Some(Covered)),
        (SafetyScope::Suffix(lot("AB")), None),
        (SafetyScope::Expiry(Day(0), Day(1)), Some(Possibly)),
        (SafetyScope::Serial(Serial::new("S1").unwrap(), Some(lot("X9"))), None),
    ] {
        assert!(scope.to_recall_scope().is_none_or(|it| SafetyScope::from_recall_scope(&it) == Some(scope.clone())));
        let [mut entry, mut lifted] = [recall(1, "A1"), recall(1, "ab12")];
        entry.key.scope = scope.clone();
        lifted.status = SafetyStatus::Lifted;
        let mut chain = ListedChain::new([entry, lifted]);
        let proof = proof_of(&mut chain, &[1, 2]);
        assert_eq!(check(&chain, &proof, 1, "ab12"), (expected, None), "{scope:?}");
        assert_eq!(check(&chain, &proof, 2, "ab12"), (None, None));
    }
}

#[test]
fn an_alias_needs_the_slice_of_its_canonical_code() {
    let mut chain = ListedChain::new([recall(1, "A1")]);
    let path = chain.ledger.paths().safety_alias(&product_code(2));
    chain.ledger.put(path, &Leaf::SafetyAlias(product_code(2), product_code(1)));
    let [alone, both] = [&[2][..], &[1, 2]].map(|products| proof_of(&mut chain, products));
    assert_eq!(check(&chain, &alone, 2, "A1"), (None, Some(SafetyGap::MissingSlice(chain.slice(1)))));
    assert_eq!(check(&chain, &both, 2, "A1"), (Some(Coverage::Covered), None));
}

#[test]
fn a_serial_under_an_alias_is_never_cleared() {
    let mut entry = recall(1, "A1");
    entry.key.scope = SafetyScope::Serial(Serial::new("S1").unwrap(), None);
    let mut chain = ListedChain::new([entry]);
    let path = chain.ledger.paths().safety_alias(&product_code(2));
    chain.ledger.put(path, &Leaf::SafetyAlias(product_code(2), product_code(1)));
    let proof = proof_of(&mut chain, &[1, 2]);
    let list = verify(&chain, &proof).unwrap();
    let mut label = ItemLabel::default();
    label.serial = Serial::new("S2").ok();
    assert_eq!([1, 2].map(|code| list.check(&product_code(code), &label, NOW).is_clear()), [true, false]);
}

#[test]
fn a_node_cannot_drop_an_entry_serve_an_old_slice_or_deny_the_list() {
    for others in 0..3 {
        let mut chain = ListedChain::new((0..others).map(|it| recall(1, &format!("B{it}"))));
        let old = proof_of(&mut chain, &[1]);
        let entry = recall(1, "A1");
        chain.ledger.put(chain.ledger.paths().safety_entry(&entry.key), &Leaf::SafetyEntry(entry));
        let new = proof_of(&mut chain, &[1]);
        assert_eq!(check(&chain, &new, 1, "A1"), (Some(Coverage::Covered), None));
        let with_parts = |parts| SafetyProof { parts, ..new.clone() };
        assert_eq!(verify(&chain, &with_parts(old.parts.clone())), Err("trust.state.root"));
        assert_eq!(verify(&chain, &with_parts(new.parts.repeat(2))), Err("trust.message.order"));
        for parts in [Vec::new(), proof_of(&mut chain.clone(), &[2]).parts] {
            assert_eq!(check(&chain, &with_parts(parts), 1, "A1").1, Some(SafetyGap::MissingSlice(chain.slice(1))));
        }
        let directory = chain.ledger.tree.prove(&[chain.ledger.paths().rules()]).unwrap();
        assert!(verify(&chain, &SafetyProof { directory, ..new.clone() }).is_err());
        let list = verify(&chain, &old).unwrap();
        for (time, gap) in [(NOW.0 + 300_000, SafetyGap::Stale), (NOW.0 - 3_600_000, SafetyGap::Future)] {
            assert_eq!(list.check(&product_code(1), &ItemLabel::of_lot("A1"), UnixMillis(time)).gap, Some(gap));
        }
        chain.client.verify_safety_list(&new.to_bytes(), NOW).unwrap();
        assert_eq!(check(&chain, &old, 1, "A1"), (None, Some(SafetyGap::Stale)));
    }
}

#[test]
fn a_list_clears_nothing_during_the_sweep_or_with_an_unknown_leaf() {
    let mut chain = ListedChain::new([recall(1, "A1")]);
    let path = chain.ledger.paths().safety_directory();
    chain.ledger.put(path, &Leaf::SafetyDirectory(SafetyDirectory::new(Some(Path::new([0; 32])))));
    let sweeping = proof_of(&mut chain, &[1]);
    assert_eq!(check(&chain, &sweeping, 1, "A1"), (Some(Coverage::Covered), Some(SafetyGap::Incomplete)));
    chain.ledger.put_value(chain.ledger.paths().safety_alias(&product_code(1)), vec![0, 200]);
    let newer = proof_of(&mut chain, &[1]);
    assert!(verify(&chain, &newer).unwrap_err().starts_with("trust.newer-client"));
    chain.ledger.remove(&path);
    let without = proof_of(&mut chain, &[2]);
    assert!(verify(&chain, &without).is_err());
    let older_rules = chain.ledger.seal(1_000);
    assert_eq!(check(&chain, &chain.prove(&older_rules, &[chain.slice(2)], 1), 2, "A1").1, Some(SafetyGap::Incomplete));
}

#[test]
fn a_long_list_comes_in_whole_slices() {
    let mut chain = ListedChain::new((0..3_000_u32).map(|it| recall(it.saturating_sub(1_500), &format!("L{it}"))));
    let block = chain.seal();
    let mut wanted = Vec::from_iter(SafetySlice::all());
    let mut counts = Vec::new();
    while !wanted.is_empty() {
        let list = verify(&chain, &chain.prove(&block, &wanted, 500)).unwrap();
        counts.push(SafetySlice::all().flat_map(|slice| list.entries(slice)).count());
        assert!(list.has_slice(wanted[0]));
        wanted.retain(|slice| !list.has_slice(*slice));
    }
    assert!(counts.len() > 1 && counts.iter().sum::<usize>() == 3_000, "{counts:?}");
    // Product 0 needs several parts, and each of them counts.
    let whole = chain.prove(&block, &[chain.slice(0)], 1);
    let mut start = 0;
    while start < whole.parts.len() {
        let number = |at: usize| usize::from(u16::from_be_bytes([whole.parts[at], whole.parts[at + 1]]));
        let at = start + 1 + usize::from(whole.parts[start]).div_ceil(8);
        let at = (0..number(at)).fold(at + 2, |at, _| at + 2 + number(at));
        let end = at + 2 + number(at);
        let cut = SafetyProof { parts: [&whole.parts[..start], &whole.parts[end..]].concat(), ..whole.clone() };
        assert!(!cut.parts.is_empty());
        assert_eq!(check(&chain, &cut, 0, "X").1, Some(SafetyGap::MissingSlice(chain.slice(0))));
        start = end;
    }
}

#[test]
fn no_flipped_bit_hides_an_entry() {
    for parts in seed_parts() {
        for bit in 0..parts.len() * 8 {
            let mut flipped = parts.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            check_parts(&flipped);
        }
    }
}

//! Test vectors with unknown state codes, and with leaves in a format that only a newer client can read. Both are
//! tested at every position where they can occur in a proof.

use super::valid::case_on_modified_ledger;
use crate::{
    ledger::Ledger,
    stock::{self, LOT, gtin, pack_id, pack_scan, parent, product_code, unit, unit_scan},
};
use medproof_core::{
    identity::{MemberId, PackId, ProductCode, ProductCodeScheme, Serial},
    keys::KeyNumber,
    leaf::{self, HoldFlags, Leaf, Member, Pack, PriorState, State, StateCode, UnitLocation},
};
use serde_json::Value;

pub(super) fn cases() -> Vec<Value> {
    let newer = "trust.newer-client.leaf";
    let pack = pack_scan(1, "S1");
    let lot_scan = format!("]d201{}10{LOT}", gtin(1));
    let with = |ledger: &mut Ledger, change: fn(&mut Pack)| {
        let mut leaf = stock::pack(ledger, 1, MemberId(4));
        change(&mut leaf);
        ledger.put_pack(1, "S1", leaf);
    };
    let holder = stock::commitment(MemberId(3));
    let member = |state: u8| Member {
        state,
        roles: 2,
        newest_key: KeyNumber(1),
        info_hash: medproof_core::hash::sha256(b"member"),
    };
    let china = || ProductCode::new(ProductCodeScheme::China, "8100001").expect("a code");
    let trace = "81000010000000000123";
    let aliased = || PackId { product: china(), serial: Serial::new("0000000000123").expect("a serial") };
    let put_newer = |ledger: &mut Ledger, path| ledger.put_value(path, vec![1]);
    vec![
        case_on_modified_ledger("newer/lot", &pack, |ledger| {
            let path = ledger.paths().lot(&product_code(1), &stock::lot().lot);
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/lot-scan", &lot_scan, |ledger| {
            let path = ledger.paths().lot(&product_code(1), &stock::lot().lot);
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/product-of-a-pack", &pack, |ledger| {
            let path = ledger.paths().product(&product_code(1));
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/product-and-no-pack", &pack_scan(1, "NONE"), |ledger| {
            let path = ledger.paths().product(&product_code(1));
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/product-behind-an-alias", trace, |ledger| {
            let (at, product) = (ledger.paths().product(&china()), ledger.paths().product(&product_code(1)));
            ledger.put(at, &Leaf::ProductAlias(product_code(1)));
            put_newer(ledger, product);
            ledger.add_pack(1, "0000000000123");
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/pack-behind-an-alias", trace, |ledger| {
            let (at, pack) = (ledger.paths().product(&china()), ledger.paths().pack(&aliased()));
            ledger.put(at, &Leaf::ProductAlias(product_code(1)));
            ledger.put(pack, &Leaf::PackAlias(pack_id(1, "S1")));
            let target = ledger.paths().pack(&pack_id(1, "S1"));
            put_newer(ledger, target);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/head", &unit_scan(1), |ledger| {
            let path = ledger.paths().unit_head(stock::sscc(1));
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/unit", &unit_scan(1), |ledger| {
            ledger.put_unit(1, 1, unit(1, UnitLocation::Holder(holder)));
            let path = ledger.paths().unit(parent(1, 1));
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/unit-above-a-pack", &pack_scan(1, "D1"), |ledger| {
            ledger.add_nested(1, "D1", 1, 2);
            let path = ledger.paths().unit(parent(2, 1));
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/member", &pack, |ledger| {
            let path = ledger.paths().member(MemberId(2));
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/release-key", &pack, |ledger| {
            let path = ledger.paths().key(MemberId(2), KeyNumber(1));
            put_newer(ledger, path);
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/registering-key", &pack, |ledger| {
            let path = ledger.paths().key(MemberId(2), KeyNumber(2));
            put_newer(ledger, path);
            with(ledger, |leaf| leaf.registering_key = KeyNumber(2));
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/member-state-0", &pack, |ledger| {
            let path = ledger.paths().member(MemberId(2));
            ledger.put(path, &Leaf::Member(member(0)));
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/member-state-4", &pack, |ledger| {
            let path = ledger.paths().member(MemberId(2));
            ledger.put(path, &Leaf::Member(member(4)));
        })
        .gives("cannot-tell", &[newer]),
        case_on_modified_ledger("newer/lot-state", &pack, |ledger| {
            ledger.put_lot(1, leaf::Lot { state: StateCode(13), ..stock::lot() });
        })
        .gives("cannot-tell", &[newer]),
        // An unknown state in `prior` does not affect the verdict. It is only the state that an undo or a release would
        // restore, not the pack's current state.
        case_on_modified_ledger("newer/state-before-an-undo", &pack, |ledger| {
            with(ledger, |leaf| {
                let place = stock::commitment(MemberId(3));
                leaf.prior = Some(PriorState::Undo { state: StateCode(13), quantity: 30, place });
            });
        })
        .gives("ok", &["state.active"]),
        case_on_modified_ledger("newer/state-before-a-hold", &pack, |ledger| {
            with(ledger, |leaf| {
                leaf.state = State::Locked.into();
                leaf.prior = Some(PriorState::Held { state: StateCode(13), holds: HoldFlags::new(1).expect("a bit") });
            });
        })
        .gives("do-not-use", &["state.locked-pack"]),
        // One product code in the scan leads to a recalled pack, and a second code leads to a leaf that this client
        // cannot read. That leaf could be an alias of the recalled pack, so the verdict does not claim that the codes
        // identify different packs.
        case_on_modified_ledger(
            "newer/pack-beside-a-recalled-one",
            &format!("]d201{}21S1\u{1d}7113400930000001", gtin(1)),
            |ledger| {
                ledger.add_pack_in(1, "S1", State::Recalled);
                let france = ProductCode::new(ProductCodeScheme::National, "FR3400930000001").expect("a code");
                let path =
                    ledger.paths().pack(&PackId { product: france, serial: Serial::new("S1").expect("a serial") });
                put_newer(ledger, path);
            },
        )
        .gives("do-not-use", &[newer, "state.recalled-pack"]),
        case_on_modified_ledger(
            "newer/states-of-two-packs",
            &format!("]d201{}21S1\u{1d}7113400930000001", gtin(1)),
            |ledger| {
                ledger.add_pack_in(1, "S1", State::Recalled);
                let france = ProductCode::new(ProductCodeScheme::National, "FR3400930000001").expect("a code");
                let path =
                    ledger.paths().pack(&PackId { product: france, serial: Serial::new("S1").expect("a serial") });
                ledger.put(path, &Leaf::PackAlias(pack_id(1, "S2")));
                let leaf = Pack { state: StateCode(13), ..stock::pack(ledger, 1, MemberId(4)) };
                ledger.put_pack(1, "S2", leaf);
            },
        )
        .gives("do-not-use", &[newer, "agreement.codes-differ", "state.recalled-pack"]),
    ]
}

//! Test vectors for ambiguous scans whose proof covers only the first interpretation. Clients that do not know the
//! other interpretations request such proofs.

use super::case::VectorCase;
use crate::{
    ledger::{Ledger, TestValidators},
    stock::gtin,
};
use medproof_core::encoding::Message;
use serde_json::Value;

pub(super) fn cases() -> Vec<Value> {
    let mut ledger = Ledger::new("settle", TestValidators::new("settle", &[1; 4]));
    let anchor = ledger.anchor();
    ledger.add_product(1);
    ledger.add_pack(1, "KZ47UM");
    let block = ledger.seal(60_000);
    let now = block.header.time().0 + 1_000;
    let case = |name: &str, serial: &str| {
        let scan = format!("01{}21{serial}\u{1d}17280531", gtin(1));
        let proof = ledger.prove(&block, &[&format!("]d2{scan}")]).to_bytes();
        VectorCase::new(&format!("several-readings/{name}"), &anchor, &scan, proof, now)
    };
    vec![
        case("first-registered", "KZ47UM").gives("ok", &["state.active"]),
        case("first-absent", "KY47UM").gives("cannot-tell", &["identifier.scan.ambiguous"]),
    ]
}

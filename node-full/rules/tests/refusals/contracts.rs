//! Refusals of the events that manage and run contracts.

use super::TriggeredRefusalCodes;
use crate::{
    contracts::{STANDARD, call, create, follow, freeze, publish, refuse_all, shipped_with_contract},
    ledger::{CLINIC, HOSPITAL, REGULATOR, receive},
};
use medproof_rules::contract::RunError;

pub(super) fn contracts(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = shipped_with_contract(refuse_all);
    coverage.expect_code("rules.contract.refused", ledger.refusal_code(HOSPITAL, receive(ledger.held(&["S1"]))));
    ledger.contract = |_, _| Err(RunError::Failed("a trap".into()));
    coverage.expect_code("rules.contract.failed", ledger.refusal_code(HOSPITAL, call(1)));
    coverage.expect_code("rules.contract.code-present", ledger.refusal_code(CLINIC, publish(STANDARD)));
    coverage.expect_code("rules.contract.code-absent", ledger.refusal_code(REGULATOR, freeze(b"other", true)));
    coverage.expect_code("rules.contract.present", ledger.refusal_code(CLINIC, create(1, None)));
    coverage.expect_code("rules.contract.absent", ledger.refusal_code(CLINIC, follow(9)));
    coverage.expect_code("rules.contract.not-shared", ledger.refusal_code(CLINIC, follow(1)));
    coverage.expect_code("rules.contract.not-followed", ledger.refusal_code(CLINIC, call(1)));
    coverage.expect_code("rules.contract.not-followed", ledger.refusal_code(CLINIC, create(2, Some(1))));
    (2..=4).for_each(|number| drop(ledger.apply_ok(HOSPITAL, create(number, None))));
    coverage.expect_code("rules.contract.too-many", ledger.refusal_code(HOSPITAL, create(5, None)));
    ledger.apply_ok(HOSPITAL, create(5, Some(4)));
    ledger.apply_ok(REGULATOR, freeze(STANDARD, true));
    for act in [call(1), follow(4), create(6, Some(5))] {
        coverage.expect_code("rules.contract.frozen", ledger.refusal_code(HOSPITAL, act));
    }
}

//! Limits the work that contracts add to a block that this node builds.
//!
//! Bundles over a quota stay in the pool, and later bundles pass them. So recalls and dispensing, which run no contract,
//! never wait behind a queue of slow or failing runs.

use crate::{index::LedgerIndex, pool::EventBundle};
use medproof_core::identity::MemberId;
use medproof_rules::{body::number, contract::ContractLeaves};
use std::collections::HashMap;

/// The contract work of one block, by sender.
pub(super) struct ContractQuota<'a> {
    index: LedgerIndex<'a>,
    /// Whether a member's events of a kind run a contract.
    is_triggered: HashMap<(MemberId, u16), bool>,
    used: HashMap<MemberId, u64>,
    total: u64,
    max_per_member: u64,
    max_total: u64,
}

impl<'a> ContractQuota<'a> {
    /// Limits the number of bundles that are taken from the pool, so that other bundles still fit.
    pub(super) fn of_bundles(index: LedgerIndex<'a>) -> Self {
        Self::new(index, MAX_MEMBER_BUNDLES, MAX_BUNDLES)
    }

    /// Limits the fuel after which no more bundles are started.
    pub(super) fn of_fuel(index: LedgerIndex<'a>) -> Self {
        Self::new(index, MAX_MEMBER_FUEL, MAX_FUEL)
    }

    fn new(index: LedgerIndex<'a>, max_per_member: u64, max_total: u64) -> Self {
        Self { index, is_triggered: HashMap::new(), used: HashMap::new(), total: 0, max_per_member, max_total }
    }

    /// Returns true if the bundle runs no contract, or its sender has quota left.
    pub(super) fn admits(&mut self, bundle: &EventBundle) -> bool {
        self.total == 0
            || self.sender(bundle).is_none_or(|member| {
                self.total < self.max_total && self.used.get(&member).is_none_or(|used| *used < self.max_per_member)
            })
    }

    /// Charges the bundle's sender, if the bundle runs a contract.
    pub(super) fn charge(&mut self, bundle: &EventBundle, amount: u64) {
        if let Some(member) = (amount > 0).then(|| self.sender(bundle)).flatten() {
            *self.used.entry(member).or_default() += amount;
            self.total += amount;
        }
    }

    /// Returns the sender of the bundle's first event that runs a contract.
    fn sender(&mut self, bundle: &EventBundle) -> Option<MemberId> {
        let mut heads = bundle.events().iter().map(|event| (event.head().member, event.head().kind));
        let found = heads.find(|&(member, kind)| {
            // If the state is unreadable, executing the bundle reports the error.
            let look_up = || self.index.triggered(member, kind).is_ok_and(|contracts| !contracts.is_empty());
            kind == number::CONTRACT_CALL || *self.is_triggered.entry((member, kind.0)).or_insert_with(look_up)
        });
        found.map(|(member, _)| member)
    }
}

const MAX_MEMBER_BUNDLES: u64 = 64;
const MAX_BUNDLES: u64 = 512;

/// One run that exhausts its budget uses up a member's quota.
const MAX_MEMBER_FUEL: u64 = 1_900_000;
const MAX_FUEL: u64 = 8_000_000;

//! Generates SSCCs: extension digit ‖ company prefix ‖ serial reference ‖ check digit.
//!
//! A long prefix leaves too few digits for random references, so the node counts. It starts at a random reference,
//! which makes collisions with the member's other systems less likely.

use super::check_count;
use crate::workflows::labels::types::{GenerateSsccs, GeneratedSsccs};
use medproof_basics::{
    db::{Json, Table},
    keyring,
};
use medproof_core::identity::{MemberId, Sscc};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, problem::Problem};
use serde::{Deserialize, Serialize};

/// The references that this node has used for one member, extension digit and prefix.
#[derive(Deserialize, Serialize)]
struct Counter {
    start: u64,
    used: u64,
}

/// Returns SSCCs that this node has not returned to `member` before and that are not on the ledger.
pub fn generate(node: &Node, member: MemberId, request: &GenerateSsccs) -> Result<GeneratedSsccs, Problem> {
    let GenerateSsccs { company_prefix, extension, count } = request;
    check_count("count", *count)?;
    if !(4..=12).contains(&company_prefix.len()) || !company_prefix.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(invalid::value("company_prefix", company_prefix, "invalid.company-prefix"));
    }
    if *extension > 9 {
        return Err(invalid::parameter("extension").because("invalid.choice").with("expected", "0–9"));
    }
    let stem = format!("{extension}{company_prefix}");
    let digits = 17 - stem.len();
    let capacity = (0..digits).fold(1_u64, |capacity, _| capacity * 10);
    let key = (member, stem.clone());
    node.db().write(COUNTERS.name(), |tx| {
        let mut counter = match COUNTERS.get(tx, &key)? {
            Some(counter) => counter,
            None => {
                let start =
                    keyring::random()?.iter().fold(0, |start, byte| (start * 256 + u64::from(*byte)) % capacity);
                Counter { start, used: 0 }
            }
        };
        let view = node.view();
        let index = LedgerIndex::new(&view);
        let mut ssccs = Vec::with_capacity(*count);
        while ssccs.len() < *count {
            if counter.used >= capacity {
                return Err(invalid::value("count", company_prefix, "invalid.ssccs-used").with("found", ssccs.len()));
            }
            let reference = (counter.start + counter.used) % capacity;
            counter.used += 1;
            let sscc = (0..10).find_map(|check| Sscc::new(&format!("{stem}{reference:0digits$}{check}")).ok());
            if let Some(sscc) = sscc
                && index.unit(sscc)?.is_none()
            {
                ssccs.push(sscc.digits());
            }
        }
        COUNTERS.insert(tx, &key, &counter)?;
        Ok(GeneratedSsccs { ssccs })
    })
}

/// The counters, by member and by extension digit followed by company prefix.
const COUNTERS: Table<(MemberId, String), Json<Counter>> = Table::new("sscc-counter");

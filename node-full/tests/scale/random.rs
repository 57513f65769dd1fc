//! Sends random requests about a few packs and logistic units in the demo region. The ledger rules reject many of these
//! requests.

use crate::{rng::SeededRng, test_node::TestNode};
use medproof_core::identity::{MemberId, ProductCode, Sscc};
use medproof_demo::HOSPITAL;
use medproof_ledger::genesis_file::Role;
use medproof_rules::body::{Act, ProductRegister};
use medproof_server::access::{PurposeOfUse, StaffRole};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::collections::BTreeSet;

pub(super) const GTIN: &str = "09504000059149";
const PACKS: u64 = 40;

pub(super) struct RandomWorkload {
    rng: SeededRng,
    /// The paths of the accepted requests.
    pub(super) accepted: BTreeSet<String>,
}

impl RandomWorkload {
    pub(super) async fn begin(node: &TestNode, seed: u64) -> Self {
        let (mut random, mut info) =
            (Self { rng: SeededRng(seed), accepted: BTreeSet::new() }, crate::goods::amoxicillin());
        info.name_en = r#"O'Brien's "best"; \N -- 100%"#.into();
        let product = ProductCode::from_gtin14(GTIN).unwrap();
        let act = ProductRegister { product, info, random_serials: true };
        node.node.submit_act(HOSPITAL, Role::Hospital, Act::ProductRegister(act)).await.unwrap();
        for lot in 0..2 {
            random
                .post(
                    node,
                    HOSPITAL,
                    "/v1/lots",
                    &json!({ "product": GTIN, "lot": format!("R{lot}"), "expiry": calendar::expiry_date() }),
                )
                .await;
        }
        random
    }

    pub(super) async fn send_requests(&mut self, node: &TestNode, count: usize) {
        for _ in 0..count {
            let (pack, unit) = (self.rng.below(PACKS), self.rng.below(4));
            let item = scans()[if self.rng.below(4) == 0 { PACKS + self.rng.below(4) } else { pack } as usize].clone();
            let (path, body) = match self.rng.below(16) {
                0..=2 => (
                    "packs/register".into(),
                    json!({ "product": GTIN, "lot": format!("R{}", unit % 2), "serials": [format!("S{pack}")] }),
                ),
                3..=5 => ("units/pack".into(), json!({ "sscc": sscc(unit), "items": [item] })),
                6 => ("units/unpack".into(), json!({ "sscc": sscc(unit) })),
                _ => (
                    format!("packs/{}", PACK_ACTIONS[self.rng.below(PACK_ACTIONS.len() as u64) as usize]),
                    json!([item]),
                ),
            };
            // Try both members, since either may hold the item.
            for (member, other) in [(HOSPITAL, "14"), (MemberId(14), "13")] {
                self.post(node, member, &format!("/v1/{}", path.replace("OTHER", other)), &body).await;
            }
        }
    }

    pub(super) async fn post(&mut self, node: &TestNode, member: MemberId, path: &str, body: &Value) {
        let (token, before) = (
            node.token_of(member, &[StaffRole::Machine, StaffRole::Qa], PurposeOfUse::Treat),
            node.node.view().log_size(),
        );
        let response = node.call("POST", path, Some(&token), &body.to_string()).await;
        assert!(response.status.as_u16() < 500, "{path}: {}", response.text());
        self.accepted.extend((node.node.view().log_size() > before).then(|| path.to_owned()));
    }
}

/// Returns the scans of all packs, followed by those of the units.
pub(super) fn scans() -> Vec<String> {
    (0..PACKS)
        .map(|pack| format!("(01){GTIN}(21)S{pack}"))
        .chain((0..4).map(|unit| format!("(00){}", sscc(unit))))
        .collect()
}

fn sscc(unit: u64) -> String {
    (0..10).map(|check| format!("0950400099999999{unit}{check}")).find(|digits| Sscc::new(digits).is_ok()).unwrap()
}

const PACK_ACTIONS: [&str; 11] = [
    "ship?consignee=OTHER",
    "ship?consignee=OTHER",
    "receive",
    "receive",
    "put-away",
    "dispense",
    "undo",
    "quarantine",
    "release",
    "take-back",
    "stolen",
];

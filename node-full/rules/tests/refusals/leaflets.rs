//! Refusals of the events that publish and withdraw leaflets.

use super::TriggeredRefusalCodes;
use crate::{
    leaflets::{SOURCE, apply, draft, file, ledger_with_source, publish, withdraw},
    ledger::{HOSPITAL, MANUFACTURER, member_info},
};
use medproof_core::{
    hash::sha256,
    leaflet::{LeafletList, LeafletVersion},
};
use medproof_rules::body::{LeafletOriginal, LeafletPublish};

pub(super) fn leaflets(coverage: &mut TriggeredRefusalCodes) {
    let (mut ledger, mut list) = (ledger_with_source(), LeafletList::default());
    let invented = LeafletList { version: LeafletVersion(7), ..list.clone() };
    coverage.expect_code("rules.leaflet.outdated", ledger.refusal_code(MANUFACTURER, publish(draft(&invented, &[]))));
    for lot in ["A", "B", "C", "D", "E", "F", "G", "H"] {
        list = apply(&mut ledger, MANUFACTURER, publish(draft(&list, &[lot])));
    }
    let valid = || draft(&list, &["A"]);
    for (code, act) in [
        ("rules.leaflet.too-many", publish(draft(&list, &["I"]))),
        ("rules.leaflet.outdated", publish(draft(&LeafletList::default(), &[]))),
        ("rules.leaflet.outdated", withdraw(&invented, 1)),
        ("rules.leaflet.outdated", publish(LeafletPublish { publisher: member_info("1"), ..valid() })),
        ("rules.leaflet.file", publish(LeafletPublish { photo: Some(sha256(SOURCE)), ..valid() })),
        (
            "rules.leaflet.file",
            publish(LeafletPublish { original: Some(LeafletOriginal::new("a.pdf", b"%PDF")), ..valid() }),
        ),
        ("rules.leaflet.absent", withdraw(&list, 9)),
    ] {
        coverage.expect_code(code, ledger.refusal_code(MANUFACTURER, act));
    }
    for act in [file(b"x"), publish(valid()), withdraw(&list, 1)] {
        ledger.force_rules(3);
        coverage.expect_code("rules.issuer.other", ledger.refusal_code(HOSPITAL, act.clone()));
        ledger.force_rules(2);
        coverage.expect_code("rules.event.kind", ledger.refusal_code(MANUFACTURER, act));
    }
}

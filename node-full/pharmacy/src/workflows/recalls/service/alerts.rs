//! Raises alerts for other hospitals' recall reports and disputes, and for a used-up quota of reports.

use crate::domain::{
    medicines::{
        service::{links, own},
        types::MedicineInfo,
    },
    restrictions::{letters::types::LineRule, matching::Matcher, safety_list::leaves},
    stock::has_had,
};
use medproof_basics::{
    alert::Alert, clock::format_day, code::Code, db::Transaction, error::Result, identifiers::product_text, role::Role,
};
use medproof_core::{
    identity::{Lot, MemberId, ProductCode},
    leaf::{SafetyKey, SafetyMeasure, SafetySource},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    history,
    projection::{Cursor, Projection, events_of},
};
use medproof_rules::{
    Rule,
    body::{Act, number},
};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The projection from reports and disputes to alerts.
pub struct HospitalAlerts<'a>(pub &'a Node);

impl Projection for HospitalAlerts<'_> {
    fn cursor(&self) -> Cursor {
        Cursor::new("hospital-alert-cursor", "hospital-alerts")
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(
            index,
            &[number::LOT_REPORT, number::PRODUCT_DISPUTE, number::NOTICE_SET, number::NOTICE_END],
            first,
            limit,
        )
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let event = history::event_at(index, LeafIndex(position))?;
        let (sender, act) = (event.head().member, history::act_of(&event)?);
        for member in self.0.author().members() {
            let is_regulator = self.0.roles(member).is_ok_and(|roles| roles.contains(&Role::Regulator));
            if matches!(act, Act::NoticeSet(_))
                && (is_regulator || member == sender)
                && leaves::remaining_reports(self.0, index, sender)? == 0
            {
                let details = json!({ "reporter": sender.0 });
                let alert = Alert::new("stock", Code::from(Rule::SafetyQuota).as_str(), self.0.clock().now(), details)?;
                alert.for_member(member).save_unless_duplicate(tx)?;
            }
            let Some((code, mut details)) = finding(index, &act, (member, sender), is_regulator)? else { continue };
            if let (true, Value::Object(details)) = (is_regulator, &mut details) {
                details.insert("reporter".into(), sender.0.into());
            }
            Alert::new("stock", code.as_str(), self.0.clock().now(), details)?.for_member(member).save(tx)?;
        }
        Ok(())
    }
}

/// Returns the alert for `member`, if it should get one.
fn finding(
    index: &LedgerIndex<'_>,
    act: &Act,
    (member, sender): (MemberId, MemberId),
    is_regulator: bool,
) -> Result<Option<(Code, Value)>> {
    let item = |product: &ProductCode, lot: &Lot| json!({ "product": product_text(product), "lot": lot.as_str() });
    Ok(match act {
        Act::LotReport(report) if member != sender => {
            let mut is_concerned =
                is_regulator || index.lot(&report.product, &report.lot)?.is_some_and(|leaf| leaf.issuer == member);
            for product in links::products(index, member, &report.product)? {
                is_concerned |= has_had(index, member, &product, Some(&report.lot))?;
            }
            let details = json!({ "item": item(&report.product, &report.lot), "severity": report.severity as u8, "cause": report.reason as u8 });
            is_concerned.then_some((Code::NodeRecallReported, details))
        }
        Act::NoticeSet(notice) if is_regulator && member != sender => unmirrored_report(index, sender, &notice.keys)?
            .map(|product| {
                let item = json!({ "product": product_text(product) });
                let details = json!({ "item": item, "severity": notice.severity as u8, "cause": notice.reason as u8 });
                (Code::NodeRecallReported, details)
            }),
        Act::NoticeEnd(end) if end.is_for_all => {
            let Some(key) = end.keys.iter().find(|key| key.linked_order().is_some()) else { return Ok(None) };
            let details = json!({ "item": { "product": product_text(&key.product) } });
            leaves::supporters(index, key)?.contains(member).then_some((Code::NodeLinkDismissed, details))
        }
        Act::ProductDispute(dispute) => {
            let recorders = [
                own::product_recorder(index, &dispute.product)?,
                own::batch_recorder(index, &dispute.product, &dispute.lot)?,
            ];
            let details = json!({
                "item": item(&dispute.product, &dispute.lot),
                "disputed_expiry": dispute.expiry.map(format_day),
                "disputed_details": dispute.info.as_ref().map(MedicineInfo::from),
            });
            (is_regulator || member == sender || recorders.contains(&Some(member)))
                .then_some((Code::NodeDetailsDisputed, details))
        }
        _ => None,
    })
}

/// Returns a reported product, unless the keys cover a lot on the ledger. That lot's own report raises the alert.
fn unmirrored_report<'a>(
    index: &LedgerIndex<'_>,
    sender: MemberId,
    keys: &'a [SafetyKey],
) -> Result<Option<&'a ProductCode>> {
    let mut reported = BTreeMap::<_, Vec<_>>::new();
    for key in keys.iter().filter(|key| key.source == SafetySource::Report && key.measure == SafetyMeasure::Recall) {
        reported.entry(&key.product).or_default().push(LineRule::from(&key.scope).scope());
    }
    for (product, scopes) in &reported {
        if !Matcher::new(*index, sender).covered_lots(product, scopes)?.is_empty() {
            return Ok(None);
        }
    }
    Ok(reported.into_keys().next())
}

//! Verdicts for clients that cannot verify proofs themselves. Such clients must trust this node, and the response says
//! so.

use super::undoable::undoable;
use crate::domain::stock::counted::service::{batch::Batch, returned_boxes};
use crate::{
    domain::{
        medicines::service::own,
        restrictions::{
            boxes, handed_over, stock_holds,
            usability::{Restriction, Usability},
        },
        scanned,
        stock::counted::service::scan,
        suspects::service as suspects,
    },
    workflows::packs::types::{NodeVerdict, VerdictList},
};
use medproof_basics::{code::Code, identifiers::parse_product};
use medproof_core::scan::ScanTarget;
use medproof_core::{
    anchor::Anchor,
    encoding::Message,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId},
    plain::{Client, ManySettled, Policy, Settled, scan_codes},
    proof::{LookupKey, MAX_KEYS, Proof},
    scan::{ParseMode, parse},
    verdict::codes,
};
use medproof_epcis::case_number;
use medproof_ledger::{
    chain::tip,
    index::LedgerIndex,
    items::{CanonicalItem, ItemReference},
    node::Node,
    proofs,
};
use medproof_platform::{
    api::{names::product_text, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use medproof_store::StoreView;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

/// Returns a verdict for each scan. `purpose` is a purpose name from the client library, such as `dispenser`.
///
/// A check before dispensing raises an alert for each suspect pack, unless `is_lookup` is set.
pub fn verdicts(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    scans: &[String],
    (purpose, is_lookup): (&str, bool),
    now: UnixMillis,
) -> Result<VerdictList, Problem> {
    proofs::check_scan_count(scans.len())?;
    let (view, anchor) = (submitter.node.view(), submitter.node.anchors().in_use());
    let index = LedgerIndex::new(&view);
    let scans = &scans.iter().map(|scan| code_to_prove(&index, scan, now)).collect::<Result<Vec<_>, _>>()?;
    let many = VerdictContext { view: &view, anchor: &anchor, purpose, now }.settle(scans)?;
    if purpose == "dispenser" && !is_lookup {
        raise_alerts(submitter.node, call, scans, &many);
    }
    let responses = many
        .settled
        .iter()
        .zip(scans)
        .map(|(settled, scan)| verdict_response(submitter, call, (settled, scan), purpose));
    let verdicts = responses.collect::<Result<_, _>>()?;
    Ok(VerdictList { verdicts, contents: json!(many.contents), height: tip(&view)?.height().0 })
}

/// Returns the substitute SSCC for the label of a case, and any other scan unchanged. A label whose printed date has
/// passed also stays, so that its verdict says so.
fn code_to_prove(index: &LedgerIndex<'_>, scan: &str, now: UnixMillis) -> Result<String, Problem> {
    let case = scanned::labelled_case(index, &parse(scan, ParseMode::Tolerant).plausible())?;
    let case = case.filter(|(_, label)| label.expiry.is_none_or(|day| now.0 < day.end_ms()));
    Ok(case.map_or_else(|| scan.to_owned(), |(sscc, _)| case_number::scan_text(sscc)))
}

/// Raises alerts for the suspect packs. A failure is only logged, because staff need the verdicts in any case.
fn raise_alerts(node: &Node, call: &MemberRequest<'_>, scans: &[String], many: &ManySettled) {
    let is_sound = |settled: &Settled| {
        let has = |code: &'static str| settled.verdict.reasons.contains(&code);
        has(codes::ACTIVE) && ![codes::LOT_MISMATCH, codes::EXPIRY_MISMATCH, codes::CODES_DIFFER].into_iter().any(has)
    };
    let doubtful = scans.iter().zip(&many.settled).filter(|(_, settled)| !is_sound(settled));
    let doubtful: Vec<_> = doubtful.map(|(scan, _)| scan.as_str()).collect();
    if let Err(error) = suspects::checked_for_dispensing(node, call.caller, &doubtful) {
        tracing::error!(code = error.code().as_str(), "an alert about a suspect pack was not stored");
    }
}

/// The ledger state, trust anchor, purpose and time used to compute verdicts.
struct VerdictContext<'a> {
    view: &'a StoreView,
    anchor: &'a Anchor,
    purpose: &'a str,
    now: UnixMillis,
}

impl VerdictContext<'_> {
    /// Computes the verdicts for `scans`. Uses several proofs if the scans need more keys than one proof can hold.
    fn settle(&self, scans: &[String]) -> Result<ManySettled, Problem> {
        let key_sets = keys_for_scans(scans)?;
        if scans.len() < 2 || key_sets.iter().flatten().collect::<BTreeSet<_>>().len() <= MAX_KEYS {
            return self.settle_with_one_proof(scans, &key_sets);
        }
        let (first, second) = scans.split_at(scans.len() / 2);
        let (mut many, rest) = (self.settle(first)?, self.settle(second)?);
        many.settled.extend(rest.settled);
        if !many.contents.is_empty() || !rest.contents.is_empty() {
            // A unit and its packs may have ended up in different halves of the list. Check the units' contents again
            // over the whole list, using only the code that was selected for each scan.
            let codes: Vec<String> = many.settled.iter().filter_map(|settled| settled.code.clone()).collect();
            many.contents = self.settle_with_one_proof(&codes, &self::keys_for_scans(&codes)?)?.contents;
        }
        Ok(many)
    }

    fn settle_with_one_proof(&self, scans: &[String], key_sets: &[Vec<LookupKey>]) -> Result<ManySettled, Problem> {
        let proof = proofs::prove(self.view, key_sets, Some(self.anchor.header().height()))?;
        verify_as_client(self.anchor, scans, &proof, self.purpose, self.now)
    }
}

/// Returns the ledger keys to prove for every possible parse of every scan. Fails at the first unreadable scan.
fn keys_for_scans(scans: &[String]) -> Result<Vec<Vec<LookupKey>>, Problem> {
    let mut key_sets = Vec::with_capacity(scans.len());
    for scan in scans {
        let codes = scan_codes(scan);
        for code in if codes.is_empty() { std::slice::from_ref(scan) } else { &codes } {
            key_sets.push(proofs::keys_for_scan(code)?);
        }
    }
    Ok(key_sets)
}

/// Returns the verdict for one scan, checked for the purpose `receiver`.
pub(crate) fn for_receiver(anchor: &Anchor, scan: &str, proof: &Proof, now: UnixMillis) -> Result<Settled, Problem> {
    let mut many = verify_as_client(anchor, &[scan.to_owned()], proof, "receiver", now)?;
    many.settled.pop().ok_or_else(|| Problem::new(Code::NodeState))
}

/// Verifies a proof like a client that has only the anchor.
fn verify_as_client(
    anchor: &Anchor,
    scans: &[String],
    proof: &Proof,
    purpose: &str,
    now: UnixMillis,
) -> Result<ManySettled, Problem> {
    let mut client = Client::new(&anchor.to_bytes()).map_err(|_| Problem::new(Code::NodeState))?;
    let policy = Policy {
        purpose: purpose.into(),
        mode: "online".into(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    };
    let many = client.settle_many(scans, &proof.to_bytes(), now.0, &policy);
    many.map_err(|problem| Problem::new(Code::RequestBody).with("cause", problem.code))
}

fn verdict_response(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    (settled, scan): (&Settled, &str),
    purpose: &str,
) -> Result<NodeVerdict, Problem> {
    let mut verdict = if let Value::Object(members) = json!(settled.verdict) { members } else { Map::new() };
    verdict.extend(own_findings(submitter.node, call.caller.member, (settled, scan), purpose)?);
    let item = canonical(submitter.node, scan)?;
    if let (Some(CanonicalItem::Pack(pack)), Some(Value::Object(axes))) = (&item, verdict.get_mut("axes")) {
        axes.extend(
            shortened_expiry(submitter.node, call.caller.member, pack)?.map(|day| ("expiry_day".into(), day.0.into())),
        );
    }
    let waiting = item.as_ref().map(|item| submitter.outbox.waiting(item)).transpose()?.flatten();
    let undoable = match &item {
        Some(CanonicalItem::Pack(pack)) => undoable(submitter.node, call, pack)?,
        _ => None,
    };
    let [waiting, undoable] = [waiting, undoable].map(|kind| kind.map(|kind| kind.0));
    Ok(NodeVerdict { verdict, reading: json!(settled.reading), waiting, undoable })
}

/// Returns the fields of a verdict that only the member's own books can give: its notices, links, holds and dates, and
/// the counted batches from which an unrecorded box may be.
fn own_findings(
    node: &Node,
    member: MemberId,
    (settled, scan): (&Settled, &str),
    purpose: &str,
) -> Result<Map<String, Value>, Problem> {
    let (view, mut fields) = (node.view(), Map::new());
    let index = LedgerIndex::new(&view);
    let Some(reading) = &settled.reading else { return Ok(fields) };
    let usability = Usability::new(node, index, member);
    let scanned = ScannedBox::read(&index, member, scan, purpose)?;
    let stated = settled.verdict.axes.lot_ledger.as_ref().or(reading.lot.as_ref()).and_then(|lot| Lot::new(lot).ok());
    let lot = stated.or_else(|| scanned.as_ref()?.lot.clone());
    let mut found = Vec::new();
    let mut reasons = Vec::new();
    if let Some(ScannedBox { pack, returned, .. }) = &scanned {
        reasons.extend(boxes::is_suspect(&index, member, pack)?.then_some(Code::NodeStockSuspect.as_str()));
        found.extend(usability.recalled_serials(&pack.product)?.find(&pack.serial).cloned());
        found.extend(handed_over::has_absent_units(&index, member, pack)?.then_some(Restriction::Hold));
        if index.canonical_pack(pack)?.is_none() {
            found.extend(stock_holds::on_box(&index, member, pack)?.map(|_| Restriction::Hold));
        }
        let batches = scan::batches_of_box(&index, member, pack, lot.as_ref())?;
        let describe = |batch: &Batch| json!({ "product": product_text(&batch.product), "lot": batch.lot.as_str() });
        let lots: Vec<_> = batches.iter().chain(returned).map(describe).collect();
        fields.extend((!lots.is_empty()).then(|| ("counted_lots".to_owned(), json!(lots))));
    }
    for product in reading.products.iter().filter_map(|product| parse_product(product)) {
        found.extend(usability.restrictions_of_record(&product, lot.as_ref())?);
    }
    let is_returned = found.is_empty() && scanned.is_some_and(|scanned| scanned.returned.is_some());
    let is_in_verdict = settled.verdict.overall == "do-not-use" || settled.verdict.axes.lot_ledger.is_some();
    found.retain(|restriction| !(restriction.is_direct() && is_in_verdict));
    let is_suspect = !reasons.is_empty();
    if found.is_empty() && !is_suspect && !is_returned {
        return Ok(fields);
    }
    let is_outdated = |reason: &str| reason == codes::ACTIVE || (is_returned && reason.starts_with("state.dispensed"));
    let proved = settled.verdict.reasons.iter().copied().filter(|reason| !is_outdated(reason));
    reasons.extend(found.iter().map(|restriction| restriction.code().as_str()).chain(proved));
    let notice = found.iter().find_map(|found| if let Restriction::Notice(id) = found { Some(id) } else { None });
    let overall = match settled.verdict.overall {
        _ if is_returned && !is_suspect => "warn",
        _ if is_suspect || purpose != "receiver" || found.iter().any(Restriction::prevents_receipt) => "do-not-use",
        "ok" => "warn",
        proved => proved,
    };
    fields.extend([("overall".to_owned(), json!(overall)), ("reasons".to_owned(), json!(reasons))]);
    fields.extend(notice.map(|id| ("recall_notice".to_owned(), json!(id))));
    Ok(fields)
}

/// A scanned pack, with what the member's books say about it.
struct ScannedBox {
    pack: PackId,
    /// The batch that it was scanned with before.
    lot: Option<Lot>,
    /// Its counted stock, if it came back from a patient and may be dispensed again.
    returned: Option<Batch>,
}

impl ScannedBox {
    fn read(index: &LedgerIndex<'_>, member: MemberId, scan: &str, purpose: &str) -> Result<Option<Self>, Problem> {
        let Ok(reading) = scanned::read_new(index, scan) else { return Ok(None) };
        let ScanTarget::Pack(packs) = &reading.target else { return Ok(None) };
        let pack = scanned::known_pack(index, packs)?;
        let returned = match returned_boxes::available(index, member, &pack, None)? {
            Some((batch, _))
                if purpose == "dispenser" && scanned::printed_data_mismatch(index, &reading)?.is_none() =>
            {
                Some(batch)
            }
            _ => None,
        };
        Ok(Some(Self { lot: boxes::batch(index, member, &pack)?, pack, returned }))
    }
}

/// Returns the member's own expiry date for a pack, if it is earlier than the ledger's.
fn shortened_expiry(node: &Node, member: MemberId, pack: &PackId) -> Result<Option<Day>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let Some(leaf) = index.lot_of(pack)? else { return Ok(None) };
    Ok(Some(own::expiry(&index, member, &pack.product, &leaf)?).filter(|own| *own < leaf.expiry))
}

/// Returns the registered pack or unit for a scan.
fn canonical(node: &Node, scan: &str) -> Result<Option<CanonicalItem>, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    Ok(match scanned::subject(&index, scan) {
        Ok(ItemReference::Pack(pack)) => index.canonical_pack(&pack)?.map(CanonicalItem::Pack),
        Ok(ItemReference::Unit(sscc)) => index.unit(sscc)?.map(CanonicalItem::Unit),
        Err(_) => None,
    })
}

//! Verdicts for programs that cannot verify themselves. They trust this node, and the answer says so.

use super::{call::Call, scanned, services::Services, undoable::undoable};
use crate::{
    api::{
        code::Code,
        packs::{GivenVerdict, Verdicts},
        problem::Problem,
    },
    ledger::{
        index::Index,
        items::{Canonical, Subject},
        proofs,
    },
};
use medproof_core::{
    anchor::Anchor,
    encoding::Message,
    header::UnixMillis,
    plain::{Client, ManySettled, Policy, Settled, scan_codes},
    proof::Proof,
};
use serde_json::{Map, Value, json};

/// A verdict about each scan, for a `purpose` as clients name it.
pub(crate) fn verdicts(
    services: &Services,
    call: &Call<'_>,
    scans: &[String],
    purpose: &str,
    now: UnixMillis,
) -> Result<Verdicts, Problem> {
    // Each reading of a scan is a code of its own; a scan that has none answers with what is wrong.
    let mut questions = Vec::with_capacity(scans.len());
    for scan in scans {
        let codes = scan_codes(scan);
        for code in if codes.is_empty() { std::slice::from_ref(scan) } else { &codes } {
            questions.push(proofs::questions(code)?);
        }
    }
    let anchor = services.node.anchors().in_use();
    let proof = proofs::prove(&services.node.view(), &questions, Some(anchor.header().height()))?;
    let many = settled(&anchor, scans, &proof, purpose, now)?;
    let given = many.settled.iter().zip(scans).map(|(settled, scan)| given(services, call, settled, scan));
    let verdicts = given.collect::<Result<_, _>>()?;
    Ok(Verdicts { verdicts, contents: json!(many.contents), height: proof.header().height().0 })
}

/// Judges one scan for the purpose `receiver`.
pub(crate) fn for_receiver(anchor: &Anchor, scan: &str, proof: &Proof, now: UnixMillis) -> Result<Settled, Problem> {
    let mut many = settled(anchor, &[scan.to_owned()], proof, "receiver", now)?;
    many.settled.pop().ok_or_else(|| Problem::new(Code::NodeState))
}

/// The node asks itself as a client that has nothing but the anchor.
fn settled(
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

fn given(services: &Services, call: &Call<'_>, settled: &Settled, scan: &str) -> Result<GivenVerdict, Problem> {
    let verdict = if let Value::Object(members) = json!(settled.verdict) { members } else { Map::new() };
    let item = canonical(services, scan)?;
    let waiting = item.as_ref().map(|item| services.outbox.waiting(item)).transpose()?.flatten();
    let undoable = match &item {
        Some(Canonical::Pack(pack)) => undoable(services, call, pack)?,
        _ => None,
    };
    let [waiting, undoable] = [waiting, undoable].map(|kind| kind.map(|kind| kind.0));
    Ok(GivenVerdict { verdict, reading: json!(settled.reading), waiting, undoable })
}

/// The registered pack or unit that a scan names.
fn canonical(services: &Services, scan: &str) -> Result<Option<Canonical>, Problem> {
    let view = services.node.view();
    let index = Index::new(&view);
    Ok(match scanned::subject(&index, scan) {
        Ok(Subject::Pack(pack)) => index.canonical_pack(&pack)?.map(Canonical::Pack),
        Ok(Subject::Unit(sscc)) => index.unit(sscc)?.map(Canonical::Unit),
        Err(_) => None,
    })
}

//! `medproof query`, `prove` and `verify`. Verdicts are computed locally from proof bytes by the core crate.

use super::{
    CommandContext,
    node_client::{NodeClient, typed},
    output::{CommandError, CommandOutput, INPUT_FILE, OutputMessage, Printer, Result},
    patient,
    problem::ProblemDetails,
    serials::{prefix_ssccs, read_json},
    table::table,
};
use clap::{Args, ValueEnum};
use medproof_basics::{
    clock::{Clock, format_day},
    code::Code,
    error::NodeError,
    folder,
    messages::{self, Language},
};
use medproof_core::{
    anchor::Anchor,
    encoding::Message,
    event::EventKind,
    identity::Day,
    plain::{Client, Policy, Reading, Recalled, Settled, Verdict, message_from_text, scan_codes},
    scan::{ParseMode, parse},
    verdict::codes::{NOT_RECORDED, READ_AS, UNKNOWN_PRODUCT},
};
use medproof_epcis::case_number;
use medproof_ledger::anchors;
use medproof_server::{
    epcis::service::capture::EventCommitmentProof, events::service::outbox, http::path_segment,
    packs::types::VerdictList, public::types::proof::Timeline,
};
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

/// Query the running node about a scan, and verify its proof locally.
#[derive(Debug, Args)]
pub(crate) struct QueryCommand {
    /// The code, as a scanner reads it or as printed on the pack.
    scan: String,
    /// Who the verdict is for.
    #[arg(long, value_enum, default_value_t = VerdictAudience::Dispenser)]
    purpose: VerdictAudience,
}

/// Save the proof for a scan or an EPCIS event.
#[derive(Debug, Args)]
pub(crate) struct ProveCommand {
    /// The code, as a scanner reads it or as printed on the pack. With `--event`, give the event's ID instead.
    scan: String,
    /// Prove that a captured EPCIS event is on the ledger; the file also holds the event.
    #[arg(long)]
    event: bool,
    /// The member that captured the event; defaults to the node's own.
    #[arg(long, requires = "event")]
    member: Option<u32>,
    /// The file to write.
    #[arg(short, long, value_name = "FILE")]
    out: PathBuf,
}

/// Check a saved proof, offline.
#[derive(Debug, Args)]
pub(crate) struct VerifyCommand {
    /// The anchor file; check its fingerprint first.
    #[arg(long, value_name = "FILE")]
    anchor: PathBuf,
    /// The code, as a scanner reads it or as printed on the pack.
    #[arg(long, required_unless_present_any = ["event", "record"])]
    scan: Option<String>,
    /// The proof: bytes, or the text of its QR code.
    #[arg(long, value_name = "FILE")]
    proof: PathBuf,
    /// The proof is for an EPCIS event.
    #[arg(long, conflicts_with_all = ["scan", "purpose", "carried"])]
    event: bool,
    /// The proof is for a patient record; this file holds the disclosed fields.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["scan", "event", "purpose", "carried"])]
    record: Option<PathBuf>,
    /// Who the verdict is for.
    #[arg(long, value_enum, default_value_t = VerdictAudience::Dispenser)]
    purpose: VerdictAudience,
    /// Accept an older proof, for use offline.
    #[arg(long)]
    carried: bool,
}

/// The audience of a verdict.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum VerdictAudience {
    /// A person who has been given the pack.
    Holder,
    /// A person about to buy the pack.
    Buyer,
    /// A person about to dispense the pack.
    Dispenser,
    /// A person receiving a delivery.
    Receiver,
}

impl QueryCommand {
    pub(crate) fn perform(mut self, context: &CommandContext) -> Result<CommandOutput> {
        self.scan = prefix_ssccs(vec![self.scan]).concat();
        let node = NodeClient::new(context)?;
        let anchor = anchors::stored(&context.folder)?;
        // Check the outbox before fetching the proof. In this order, an event that moves from the outbox to the ledger
        // between the two requests cannot be missed.
        let waiting = local_refusal(&node, &self.scan)?;
        let (codes, have) = (scan_codes(&self.scan), anchor.header().height().0);
        let combined_proof = match codes.as_slice() {
            [] | [_] => proof(&node, &anchor, ("code", &self.scan))?,
            codes => node.post_for_bytes("/v1/proofs", &json!({ "codes": codes, "have": have }), PROOF)?,
        };
        let (mut client, policy, now) =
            (client(&anchor.to_bytes())?, policy(self.purpose, "online"), Clock::wall().now().0);
        let mut settled = client.settle(&self.scan, &combined_proof, now, &policy).map_err(refused)?;
        // A scan can be parsed into several candidate codes. If the first candidate was selected (because it matches
        // the ledger, or because none does), verify it again with a proof of its own. Scripts rely on getting the same
        // output as for an unambiguous scan.
        if let Some(code) = settled.code.as_ref().filter(|code| **code != self.scan && codes.first() == Some(code)) {
            settled.verdict =
                client.verify(code, &proof(&node, &anchor, ("code", code))?, now, &policy).map_err(refused)?;
        }
        if settled.verdict.overall == "unknown" && settled.verdict.reasons.contains(&UNKNOWN_PRODUCT) {
            settled = labelled_case(&node, (&anchor, &mut client), &self.scan, (now, &policy))?.unwrap_or(settled);
        }
        let code = settled.code.as_deref().unwrap_or(&self.scan);
        if let Some(waiting) = waiting {
            settled.verdict.reasons.insert(0, waiting.as_str());
            // A queued event makes the verdict "do not use". The exception is when the event is a dispensing and the
            // verdict is for the pack's holder, who expects the pack to have been dispensed.
            if !matches!((self.purpose, waiting), (VerdictAudience::Holder, Code::NodeOutboxWaiting)) {
                settled.verdict.overall = "do-not-use";
            }
        }
        let mut answer = verdict_output(&context.output, &settled.verdict, self.purpose);
        answer
            .lines
            .extend(settled.reading.as_ref().filter(|_| settled.verdict.reasons.contains(&READ_AS)).map(read_as));
        let recall = recall_of(&node, &mut client, &settled, (have, now));
        answer.lines.extend(recall.as_ref().filter(|recall| recall.reason != 0).map(|recall| {
            let cause = context.output.title(&OutputMessage::new(format!("recall.reason.{}", recall.reason)));
            context.output.phrase("label.recall-cause", &[("cause", &cause)])
        }));
        // An unregistered code has no timeline.
        let timeline = node.get("/v1/timeline", &[("code", code)]).ok();
        let steps = timeline.as_ref().map(typed::<Timeline>).transpose()?.map_or_else(Vec::new, |found| found.steps);
        // Only a bundle also has the events of the cases that the item was in.
        let unfolded = steps.iter().any(|step| step.unit.is_some()).then(|| {
            let bundle = node.get_bytes("/v1/bundles", &[("code", code), ("have", &have.to_string())], BUNDLE).ok()?;
            client.verify_bundle(code, &bundle, now, &policy).ok()?.timeline
        });
        let events: Vec<_> = match unfolded.flatten() {
            Some(events) => events.iter().map(|it| (format_day(Day(it.day)), it.kind, it.role)).collect(),
            None => steps.into_iter().map(|step| step.entry_view).map(|it| (it.day, it.kind, it.role)).collect(),
        };
        let rows: Vec<_> = events.into_iter().map(|event| step_cells(&context.output, event)).collect();
        if !rows.is_empty() {
            answer.lines.extend(table(&context.output, "columns.timeline", rows));
        }
        if let Value::Object(members) = &mut answer.view {
            members.insert("timeline".into(), json!(timeline));
            members.insert("reading".into(), json!(settled.reading));
            members.extend(recall.map(|recall| ("recall".to_owned(), json!(recall))));
        }
        Ok(answer)
    }
}

impl ProveCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::for_member(context, self.member)?;
        let proof = if self.event {
            fetch_event_proof(&node, &self.scan)?
        } else {
            proof(&node, &anchors::stored(&context.folder)?, ("code", &self.scan))?
        };
        folder::write_public(&self.out, &proof)?;
        let message = OutputMessage::new("cli.proof").with("path", self.out.display()).with("len", proof.len());
        Ok(CommandOutput::message(message, json!({ "path": self.out, "len_bytes": proof.len() })))
    }
}

impl VerifyCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        self.check(context).map_err(|failure| match failure {
            CommandError::Local(fault) if fault.code() == Code::CliAnchor => {
                fault.with(INPUT_FILE, self.anchor.display()).into()
            }
            other => other,
        })
    }

    fn check(&self, context: &CommandContext) -> Result<CommandOutput> {
        let anchor = folder::read(&self.anchor)?;
        if let Some(record) = &self.record {
            return patient::verify(&context.output, &anchor, record, &read_proof(&self.proof)?);
        }
        let Some(code) = &self.scan else { return verify_event_proof(context, &anchor, &self.proof) };
        let mode = if self.carried { "carried" } else { "online" };
        verify_and_format(&context.output, &anchor, code, &read_proof(&self.proof)?, (self.purpose, mode))
    }
}

impl VerdictAudience {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Holder => "holder",
            Self::Buyer => "buyer",
            Self::Dispenser => "dispenser",
            Self::Receiver => "receiver",
        }
    }
}

/// Returns the error code if the scanned item is under a recall notice or a hold, or has an event that is still queued in the
/// node's outbox. Proofs can show neither, because they are not on the ledger.
fn local_refusal(node: &NodeClient, scan: &str) -> Result<Option<Code>> {
    let verdicts = match node.post("/v1/packs/verify", &[("lookup", "true")], &[scan]) {
        // Status 403 means that the node belongs to no member, so it cannot have any queued events.
        Err(CommandError::Refused(problem)) if ProblemDetails::read(&problem).status == Some(403) => return Ok(None),
        answer => typed::<VerdictList>(&answer?)?.verdicts,
    };
    let reasons = verdicts.iter().filter_map(|answer| answer.verdict.get("reasons")?.as_array()).flatten();
    let is_reason = |code: &Code| reasons.clone().any(|reason| reason == code.as_str());
    if let Some(code) = [
        Code::NodeNoticeRecalled,
        Code::NodeStockSuspect,
        Code::NodeStockSimilarLot,
        Code::NodeStockSimilarMedicine,
        Code::NodeStockHeld,
    ]
    .into_iter()
    .find(is_reason)
    {
        return Ok(Some(code));
    }
    Ok(verdicts.first().and_then(|verdict| verdict.waiting).map(|kind| outbox::refusal(EventKind(kind)).code()))
}

/// Verifies a scan of an unknown product as the label of a case. Returns `None` unless it names exactly one case.
fn labelled_case(
    node: &NodeClient,
    (anchor, client): (&Anchor, &mut Client),
    scan: &str,
    (now, policy): (u64, &Policy),
) -> Result<Option<Settled>> {
    let readings = parse(scan, ParseMode::Tolerant).plausible();
    let numbers: BTreeSet<_> = readings.iter().filter_map(|reading| case_number::of_scan(&reading.target)).collect();
    let mut cases = Vec::new();
    for code in numbers.into_iter().map(case_number::scan_text) {
        let case = client.settle(&code, &proof(node, anchor, ("code", &code))?, now, policy).map_err(refused)?;
        cases.extend((case.verdict.axes.identifier == "registered").then_some(case));
    }
    Ok(cases.pop().filter(|_| cases.is_empty()))
}

/// Fetches and verifies the recall of a scan's lot or product. The verdict stands without it, so failures are ignored.
fn recall_of(node: &NodeClient, client: &mut Client, settled: &Settled, (have, now): (u64, u64)) -> Option<Recalled> {
    let reading = settled.reading.as_ref().filter(|_| settled.verdict.overall != "ok")?;
    let (product, have) = (reading.products.first()?, have.to_string());
    let lot = settled.verdict.axes.lot_ledger.as_deref().or(reading.lot.as_deref());
    lot.map(Some).into_iter().chain([None]).find_map(|lot| {
        let query = [("product", product.as_str()), ("have", &have)].into_iter().chain(lot.map(|lot| ("lot", lot)));
        let notice = node.get_bytes("/v1/notices", &query.collect::<Vec<_>>(), NOTICE).ok()?;
        client.verify_notice(product, lot, &notice, now).ok()
    })
}

/// Returns the message code for an event kind.
fn kind_code(kind: &str) -> String {
    let code = format!("event-kind.{kind}");
    if messages::find(&code, Language::English).is_some() { code } else { "event-kind.other".into() }
}

/// Fetches a proof for a client that has only the anchor. `about` is the query parameter: `code` or `record`, with its
/// value.
pub(super) fn proof(node: &NodeClient, anchor: &Anchor, about: (&str, &str)) -> Result<Vec<u8>> {
    node.get_bytes("/v1/proofs", &[about, ("have", &anchor.header().height().0.to_string())], PROOF)
}

/// Fetches the proof that a captured event is anchored.
fn fetch_event_proof(node: &NodeClient, id: &str) -> Result<Vec<u8>> {
    node.get_bytes(&format!("/epcis/events/{}/proof", path_segment(id)), &[], "application/json")
}

/// Verifies from a proof file that an EPCIS event is anchored.
fn verify_event_proof(context: &CommandContext, anchor: &[u8], file: &Path) -> Result<CommandOutput> {
    let anchor = Anchor::from_bytes(anchor)
        .map_err(|cause| NodeError::new(Code::CliAnchor).with("cause", cause.code()).with_source(cause))?;
    let anchored: EventCommitmentProof = read_json(context, file)?;
    let shown = anchored.verify(anchor, Clock::wall().now())?;
    let message = OutputMessage::new("cli.anchored").with("height", shown.height.0);
    let view = json!({
        "member": shown.member.0, "day": shown.day.0, "height": shown.height.0, "time_ms": shown.time.0,
    });
    Ok(CommandOutput::message(message, view))
}

/// Reads a proof from a file in binary or text form.
fn read_proof(path: &Path) -> Result<Vec<u8>> {
    let bytes = folder::read(path)?;
    let text = std::str::from_utf8(&bytes).ok().and_then(|text| message_from_text(text.trim_end_matches(['\r', '\n'])));
    Ok(text.unwrap_or(bytes))
}

/// Verifies a proof and formats the verdict.
fn verify_and_format(
    output: &Printer,
    anchor: &[u8],
    scan: &str,
    proof: &[u8],
    (purpose, mode): (VerdictAudience, &str),
) -> Result<CommandOutput> {
    Ok(verdict_output(output, &verdict(anchor, scan, proof, (purpose, mode))?, purpose))
}

/// Computes the verdict for a purpose. `mode` is `online`, or `carried` to accept an older proof offline.
pub(super) fn verdict(
    anchor: &[u8],
    scan: &str,
    proof: &[u8],
    (purpose, mode): (VerdictAudience, &str),
) -> Result<Verdict> {
    Ok(client(anchor)?.verify(scan, proof, Clock::wall().now().0, &policy(purpose, mode)).map_err(refused)?)
}

pub(super) fn client(anchor: &[u8]) -> Result<Client> {
    Ok(Client::new(anchor).map_err(refused)?)
}

pub(super) fn refused(cause: medproof_core::plain::Problem) -> NodeError {
    NodeError::new(Code::CliAnchor).with("cause", cause.code)
}

pub(super) fn policy(purpose: VerdictAudience, mode: &str) -> Policy {
    Policy {
        purpose: purpose.name().into(),
        mode: mode.into(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    }
}

/// Formats the parsed scan as its product code, serial and lot are printed on a pack.
fn read_as(reading: &Reading) -> String {
    let product =
        reading.products.first().map(|product| product.split_once(':').map_or(product.as_str(), |(_, code)| code));
    let parts = [("", product), ("(21)", reading.serial.as_deref()), ("(10)", reading.lot.as_deref())];
    let text = |(name, value): (&str, Option<&str>)| value.map(|value| format!("{name}{value}"));
    format!("  {}", parts.into_iter().filter_map(text).collect::<Vec<_>>().join(" "))
}

fn verdict_output(output: &Printer, verdict: &Verdict, purpose: VerdictAudience) -> CommandOutput {
    // The usual headline for `unknown` says that the product is not registered, which is untrue of a recorded one.
    let is_unrecorded = verdict.overall == "unknown" && verdict.reasons.contains(&NOT_RECORDED);
    let headline =
        if is_unrecorded { NOT_RECORDED.to_owned() } else { format!("overall.{}.{}", verdict.overall, purpose.name()) };
    let reasons = verdict.reasons.iter().filter(|reason| **reason != headline);
    let reasons = reasons.map(|reason| format!("- {}", output.title(&OutputMessage::new(*reason))));
    CommandOutput {
        view: json!(verdict),
        lines: reasons.collect(),
        message: Some(OutputMessage::new(headline)),
        exit: exit_code(verdict.overall),
    }
}

fn exit_code(overall: &str) -> u8 {
    match overall {
        "ok" => 0,
        "warn" => 3,
        "do-not-use" => 4,
        "unknown" => 5,
        _ => 6,
    }
}

fn step_cells(output: &Printer, (day, kind, role): (String, u16, u8)) -> [String; 3] {
    let title = |code: String| output.title(&OutputMessage::new(code));
    [day, title(kind_code(&kind.to_string())), title(format!("role.{role}"))]
}

const BUNDLE: &str = "application/vnd.medproof.bundle";
const NOTICE: &str = "application/vnd.medproof.notice";
pub(super) const PROOF: &str = "application/vnd.medproof.proof";

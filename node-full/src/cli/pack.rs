//! `medproof pack`: registers packs, and records what happens to packs and units.

use super::{
    CommandContext,
    choices::{DESTROY_REASON, PACK_HOLD_REASON, RETURN_REASON, UNDO_KIND},
    confirm::ConfirmationArgs,
    corrections::CorrectBatchArgs,
    dispensing,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    order::{OrderArgs, comparison_line},
    output::{CommandError, CommandOutput, OutputMessage, Printer, Result, item_lines, with_scans},
    problem::{ProblemDetails, is_success},
    progress,
    readings::ReadingsCommand,
    serials::{self, CodeInputArgs},
};
use clap::{Args, Subcommand};
use medproof_basics::{code::Code, error::NodeError, folder};
use medproof_server::{
    dispensing::types::UndoDispensingRequest, labels::service::serials::random as random_serials,
    packs::types::goods::PackRegistration, trade::types::orders::MovementResult,
};
use serde_json::{Value, json};
use std::{
    fs,
    num::NonZeroU16,
    path::{Path, PathBuf},
};

/// Register packs, and record what happens to packs and units.
#[derive(Debug, Subcommand)]
pub(crate) enum PackCommand {
    /// Register serials of a lot; whole codes need `--file`.
    Register(RegisterPacksArgs),
    /// Send to another member.
    Ship {
        /// The receiving member's number.
        #[arg(long)]
        to: u32,
        /// The ID of the despatch advice that the shipment belongs to.
        #[arg(long)]
        trade: Option<String>,
        #[command(flatten)]
        order: OrderArgs,
        #[command(flatten)]
        args: PackActionArgs,
    },
    /// Cancel a shipment that has not arrived.
    ShipCancel(PackActionArgs),
    /// Return to another member.
    Return {
        /// The receiving member's number.
        #[arg(long)]
        to: u32,
        /// The reason: 1 wrong goods, 2 recall, 3 expired, 4 damaged, 5 surplus, 6 quality.
        #[arg(long, value_parser = RETURN_REASON)]
        reason: Option<u8>,
        /// The ID of the trade step that the return belongs to.
        #[arg(long)]
        trade: Option<String>,
        #[command(flatten)]
        args: PackActionArgs,
    },
    /// Ship packs or cases to a company that is not a member; any member can then receive the packs.
    ShipOutside {
        /// The customer's name.
        #[arg(long)]
        customer: Option<String>,
        /// The number of the delivery note.
        #[arg(long)]
        delivery_note: Option<String>,
        #[command(flatten)]
        args: PackActionArgs,
    },
    /// Return packs to a supplier that is not a member.
    ReturnOutside {
        /// The supplier's name; it need not be a member.
        #[arg(long)]
        supplier: Option<String>,
        /// The number of the delivery note.
        #[arg(long)]
        delivery_note: Option<String>,
        /// The reason: 1 wrong goods, 2 recall, 3 expired, 4 damaged, 5 surplus, 6 quality.
        #[arg(long, value_parser = RETURN_REASON)]
        reason: Option<u8>,
        #[command(flatten)]
        args: PackActionArgs,
    },
    /// Receive packs or units that were sent here.
    Receive {
        /// The ID of the despatch advice that the shipment belongs to.
        #[arg(long)]
        trade: Option<String>,
        #[command(flatten)]
        order: OrderArgs,
        #[command(flatten)]
        args: PackActionArgs,
    },
    /// Put into storage.
    PutAway(PackActionArgs),
    /// Issue to a ward.
    WardIssue {
        /// The ward's name or site number.
        #[arg(long, conflicts_with = "site")]
        ward: Option<String>,
        #[command(flatten)]
        args: PackActionArgs,
    },
    /// Dispense to a patient.
    Dispense(PackActionArgs),
    /// List the dispensings from a pack.
    Dispensings {
        /// The code, as a scanner reads it or as printed on the pack.
        scan: String,
    },
    /// Import and show temperature readings.
    #[command(subcommand)]
    Readings(ReadingsCommand),
    /// Take as a sample.
    Sample(PackActionArgs),
    /// Export to another country.
    Export {
        /// The country, two letters.
        #[arg(long)]
        country: String,
        #[command(flatten)]
        args: PackActionArgs,
    },
    /// Record as destroyed; cannot be undone.
    Destroy {
        /// Write off only this many base units of each pack, such as a broken ampoule.
        #[arg(long)]
        units: Option<NonZeroU16>,
        /// The reason: 1 expired, 2 damaged, 3 recalled, 4 returned by a patient, 5 excursion, 6 order of an authority.
        #[arg(long, value_parser = DESTROY_REASON)]
        reason: Option<u8>,
        #[command(flatten)]
        args: PackActionArgs,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
    /// Report as stolen; cannot be undone.
    Stolen {
        #[command(flatten)]
        args: PackActionArgs,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
    /// Undo the last change.
    Undo {
        /// The event kind to undo: 1000 dispensing (the default), 1001 partial dispensing, 1002 sample, 1003 export.
        #[arg(long, value_parser = UNDO_KIND)]
        kind: Option<u16>,
        /// Reverse this dispensing, as listed by `pack dispensings`, and update the patient's record.
        #[arg(long, value_name = "ID", conflicts_with = "kind")]
        dispensing: Option<String>,
        /// The reason for undoing a mistake, for the stock card.
        #[arg(long, conflicts_with = "amount", requires = "dispensing")]
        reason: Option<String>,
        /// Number of units that the patient returns; if omitted, the whole dispensing is undone as a mistake.
        #[arg(long, requires = "dispensing")]
        amount: Option<NonZeroU16>,
        #[command(flatten)]
        args: PackActionArgs,
    },
    /// Deregister packs that were registered by mistake and have not moved; their serials can be reused.
    TakeBack(PackActionArgs),
    /// Correct the batch of a recorded pack, also after dispensing.
    CorrectBatch(CorrectBatchArgs),
    /// Lock packs or units.
    Lock(ActionWithReasonArgs),
    /// Unlock packs or units.
    Unlock(PackActionArgs),
    /// Quarantine packs or units.
    Quarantine(ActionWithReasonArgs),
    /// Release packs or units from quarantine.
    Release(PackActionArgs),
}

/// Serials to register.
#[derive(Debug, Args)]
pub(crate) struct RegisterPacksArgs {
    /// The medicine's code.
    #[arg(long)]
    product: String,
    /// The lot, which has been released.
    #[arg(long)]
    lot: String,
    /// The number of units in a pack, such as tablets; defaults to the number in the medicine's pack size.
    #[arg(long)]
    quantity: Option<NonZeroU16>,
    /// Generate this many random, unguessable serials.
    #[arg(long, conflicts_with_all = ["codes", "file"])]
    count: Option<usize>,
    /// Write the generated serials to this file, one per line.
    #[arg(long, value_name = "FILE", requires = "count")]
    out: Option<PathBuf>,
    #[command(flatten)]
    serials: CodeInputArgs,
}

/// The arguments shared by all pack actions.
#[derive(Debug, Args)]
pub(crate) struct PackActionArgs {
    #[command(flatten)]
    scans: CodeInputArgs,
    /// The site, as a GLN or the member's own number for it; defaults to the node's.
    #[arg(long)]
    site: Option<u64>,
    /// The role to act in, such as `hospital`, or `issuer` for your packs that others hold; defaults to the first permitted role.
    #[arg(long = "as", value_name = "ROLE")]
    role: Option<String>,
}

/// The arguments of a pack action that takes a reason.
#[derive(Debug, Args)]
pub(crate) struct ActionWithReasonArgs {
    /// The reason: 1 quality, 2 suspected falsification, 3 damaged, 4 documents, 5 recall expected, 6 temperature,
    /// 7 inspection.
    #[arg(long, value_parser = PACK_HOLD_REASON)]
    reason: Option<u8>,
    #[command(flatten)]
    args: PackActionArgs,
}

impl PackCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        self.warn_of_unknown_codes(&context.output);
        let mut question = None;
        let (path, extra, args) = match self {
            Self::Register(register) => return register.perform(context),
            Self::Readings(readings) => return readings.perform(context),
            Self::Ship { to, trade, order, args } => ("ship", order.added_to(shipment_params(to, trade)), args),
            Self::ShipOutside { customer, delivery_note, args } => {
                let papers = [optional_param("customer", customer), optional_param("delivery_note", delivery_note)];
                ("ship-outside", papers.concat(), args)
            }
            Self::ShipCancel(args) => ("ship-cancel", Vec::new(), args),
            Self::Return { to, reason, trade, args } => (
                "return",
                shipment_params(to, trade).into_iter().chain(optional_param("reason", reason)).collect(),
                args,
            ),
            Self::ReturnOutside { supplier, delivery_note, reason, args } => {
                let papers =
                    [optional_param("supplier", supplier), optional_param("delivery_note", delivery_note)].concat();
                ("return-outside", [papers, optional_param("reason", reason)].concat(), args)
            }
            Self::Receive { trade, order, args } => ("receive", order.added_to(optional_param("trade", trade)), args),
            Self::PutAway(args) => ("put-away", Vec::new(), args),
            Self::WardIssue { ward, args } => ("ward-issue", optional_param("ward", ward), args),
            Self::Dispense(args) => ("dispense", Vec::new(), args),
            Self::Sample(args) => ("sample", Vec::new(), args),
            Self::Export { country, args } => ("export", vec![("country", country)], args),
            Self::Destroy { units: units @ Some(_), reason, args, confirmation } => {
                question = Some((confirmation, "ask.write-off-partly"));
                ("write-off-partly", [optional_param("units", units), optional_param("reason", reason)].concat(), args)
            }
            Self::Destroy { units: None, reason, args, confirmation } => {
                question = Some((confirmation, "ask.destroy"));
                ("destroy", optional_param("reason", reason), args)
            }
            Self::Stolen { args, confirmation } => {
                question = Some((confirmation, "ask.stolen"));
                ("stolen", Vec::new(), args)
            }
            Self::CorrectBatch(args) => return args.perform(context),
            Self::Dispensings { scan } => return dispensing::list(&context.output, &NodeClient::new(context)?, &scan),
            Self::Undo { dispensing: Some(id), amount, reason, args, .. } => {
                return args.undo_dispensing(context, id, amount, reason);
            }
            Self::Undo { kind, args, .. } => ("undo", optional_param("kind", kind), args),
            Self::TakeBack(args) => ("take-back", Vec::new(), args),
            Self::Lock(ActionWithReasonArgs { reason, args }) => ("lock", optional_param("reason", reason), args),
            Self::Unlock(args) => ("unlock", Vec::new(), args),
            Self::Quarantine(ActionWithReasonArgs { reason, args }) => {
                ("quarantine", optional_param("reason", reason), args)
            }
            Self::Release(args) => ("release", Vec::new(), args),
        };
        args.perform(context, path, extra, question)
    }

    fn warn_of_unknown_codes(&self, output: &Printer) {
        match self {
            Self::Return { reason, .. } | Self::ReturnOutside { reason, .. } => {
                RETURN_REASON.warn_if_unknown(output, "--reason", *reason)
            }
            Self::Destroy { reason, .. } => DESTROY_REASON.warn_if_unknown(output, "--reason", *reason),
            Self::Lock(hold) | Self::Quarantine(hold) => {
                PACK_HOLD_REASON.warn_if_unknown(output, "--reason", hold.reason)
            }
            Self::Undo { kind, .. } => UNDO_KIND.warn_if_unknown(output, "--kind", *kind),
            _ => {}
        }
    }
}

impl PackActionArgs {
    fn undo_dispensing(
        self,
        context: &CommandContext,
        dispensing: String,
        amount: Option<NonZeroU16>,
        reason: Option<String>,
    ) -> Result<CommandOutput> {
        let Ok([code]) = <[String; 1]>::try_from(self.scans.required()?) else {
            return Err(NodeError::new(Code::CliOnePack).into());
        };
        let query =
            [optional_param("site", self.site), optional_param("as", self.role), optional_param("reason", reason)]
                .concat();
        let query: Vec<(&str, &str)> = query.iter().map(|(name, value)| (*name, value.as_str())).collect();
        dispensing::undo(
            &NodeClient::new(context)?,
            &query,
            &UndoDispensingRequest { code, location: None, dispensing, amount },
        )
    }

    fn perform(
        self,
        context: &CommandContext,
        action: &str,
        mut query: Vec<(&'static str, String)>,
        question: Option<(ConfirmationArgs, &str)>,
    ) -> Result<CommandOutput> {
        let scans = serials::prefix_ssccs(self.scans.required()?);
        query.extend(optional_param("site", self.site));
        let node = NodeClient::in_role(context, self.role.as_deref())?;
        let name = if self.role.as_deref() == Some("issuer") { "capacity" } else { "as" };
        query.extend(optional_param(name, self.role));
        let query: Vec<(&str, &str)> = query.iter().map(|(name, value)| (*name, value.as_str())).collect();
        let (output, path) = (&context.output, format!("/v1/packs/{action}"));
        if let Some((confirmation, question)) = question {
            confirmation.require_for(output, question, || items_label(output, &scans, scans.len()))?;
        }
        let bar = progress::bar(scans.len() as u64);
        let mut responses = Vec::new();
        for part in scans.chunks(MAX_ITEMS_PER_REQUEST) {
            responses.push(with_scans(node.post(&path, &query, &part), part)?);
            bar.inc(part.len() as u64);
        }
        bar.finish_and_clear();
        let consignee = query.iter().find(|(name, _)| *name == "consignee").and_then(|(_, number)| number.parse().ok());
        let member = consignee.map(|number| DisplayNameResolver::new(context).member(number)).unwrap_or_default();
        let mut results: Vec<MovementResult> = responses.iter().map(typed).collect::<Result<_>>()?;
        let mut result = summary(&results, &responses, |done| {
            output.phrase(
                &format!("done.{action}"),
                &[("target", &items_label(output, &scans, done)), ("member", &member)],
            )
        });
        let order = results.pop().and_then(|last| last.order);
        result.lines.extend(order.map(|order| comparison_line(output, order)));
        Ok(result)
    }
}

impl RegisterPacksArgs {
    fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let serials = match self.count {
            Some(count) => random_serials(&context.attempt.stable_random()?, count),
            None => self.serials.serials(&self.product, Some(&self.lot))?,
        };
        let node = NodeClient::new(context)?;
        // An existing file is from an interrupted run, which may have registered its serials.
        let new_file = self.out.as_deref().filter(|path| !path.exists());
        // Save the serials before registering them, because they cannot be read back from the ledger.
        if let Some(path) = &self.out {
            let list = (serials.join("\n") + "\n").into_bytes();
            if path.exists() && folder::read(path).ok().as_ref() != Some(&list) {
                return Err(NodeError::new(Code::CliExists).with("path", path.display()).into());
            }
            folder::write_private(path, &list)?;
        }
        let bar = progress::bar(serials.len() as u64);
        let mut receipts = Vec::new();
        for part in serials.chunks(MAX_ITEMS_PER_REQUEST) {
            let (product, lot, quantity) = (self.product.clone(), self.lot.clone(), self.quantity);
            let packs = PackRegistration { product, lot, quantity, serials: part.to_vec() };
            let sent = node.post("/v1/packs/register", &[], &packs);
            if let (Err(failure), Some(path)) = (&sent, &self.out) {
                if new_file.is_some() && is_definite(failure) {
                    keep_registered(path, serials.get(..receipts.len() * MAX_ITEMS_PER_REQUEST).unwrap_or_default())?;
                } else {
                    context
                        .output
                        .note(&context.output.phrase("note.serials-unconfirmed", &[("path", &path.display())]));
                }
            }
            receipts.push(sent?);
            bar.inc(part.len() as u64);
        }
        bar.finish_and_clear();
        let message = OutputMessage::new("cli.registered").with("count", serials.len());
        let message = message.with("name", DisplayNameResolver::new(context).lot(&self.product, Some(&self.lot)));
        let mut view = json!({ "count": serials.len(), "receipts": receipts });
        if let (Some(_), None, Value::Object(members)) = (self.count, &self.out, &mut view) {
            members.insert("serials".into(), json!(serials));
        }
        let lines = if self.count.is_some() && self.out.is_none() { serials } else { Vec::new() };
        Ok(CommandOutput { lines, ..CommandOutput::message(message, view) })
    }
}

/// Returns true if the node has refused a request for good, so that nothing of it is on the ledger.
fn is_definite(failure: &CommandError) -> bool {
    let CommandError::Refused(problem) = failure else { return false };
    ProblemDetails::read(problem).status.is_some_and(|status| matches!(status, 400..=407 | 409..=428))
}

/// Leaves only the registered serials in a file, so that nobody prints the others. Removes it if there are none.
fn keep_registered(path: &Path, registered: &[String]) -> Result<()> {
    if registered.is_empty() {
        return Ok(fs::remove_file(path).map_err(|cause| NodeError::file(path, &cause))?);
    }
    Ok(folder::write_private(path, (registered.join("\n") + "\n").as_bytes())?)
}

/// Summarises how many items succeeded and why the others failed. `responses` has the JSON of `results`.
fn summary(results: &[MovementResult], responses: &[Value], describe: impl FnOnce(usize) -> String) -> CommandOutput {
    let items = results.iter().flat_map(|movement| &movement.result.items);
    let all = items.clone().count();
    let done = items.filter(|item| is_success(item.status)).count();
    let refused = responses.iter().flat_map(|response| item_lines(&ProblemDetails::read(response).items));
    let is_pending = results.iter().any(|movement| movement.result.ledger.as_deref() == Some("pending"));
    let message = is_pending.then(|| OutputMessage::new("cli.pending").with("done", done).with("count", all));
    let lines = (!is_pending).then(|| describe(done)).into_iter().chain(refused).collect();
    let view = json!({ "done": done, "count": all, "answers": responses });
    CommandOutput { view, lines, message, exit: u8::from(done < all) }
}

/// Returns a label for the items that succeeded; `done` is their number. The label is the scanned code if there is only
/// one scan, and a count otherwise.
fn items_label(output: &Printer, scans: &[String], done: usize) -> String {
    match scans {
        // Scanners separate fields with this control character.
        [scan] if done == 1 => scan.replace('\u{1d}', " "),
        _ if done == scans.len() => output.phrase("label.items", &[("count", &done)]),
        _ => output.phrase("label.some-items", &[("done", &done), ("count", &scans.len())]),
    }
}

/// Builds the query parameters for a shipment's consignee and trade.
fn shipment_params(to: u32, trade: Option<String>) -> Vec<(&'static str, String)> {
    [("consignee", to.to_string())].into_iter().chain(optional_param("trade", trade)).collect()
}

fn optional_param(name: &'static str, value: Option<impl ToString>) -> Vec<(&'static str, String)> {
    value.into_iter().map(|value| (name, value.to_string())).collect()
}

/// Maximum number of items that the node accepts in one request.
const MAX_ITEMS_PER_REQUEST: usize = 10_000;

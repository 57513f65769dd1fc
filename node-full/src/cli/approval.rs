//! `medproof approval`: shows, signs and sends requests for the validators' approval.

use super::{
    CommandContext,
    confirm::ConfirmationArgs,
    doctor,
    labels::DisplayNameResolver,
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Result},
    proposal::describe,
    run_file::RunningNodeInfo,
    serials::read_json,
    table::table,
};
use clap::{Args, Subcommand};
use medproof_basics::{
    clock::{self, Clock},
    code::Code,
    error::{self, NodeError},
    folder::{self, DataFolder},
    keyring::{public_key, to_hex},
};
use medproof_contracts::Program;
use medproof_core::{encoding::Message, genesis::Genesis, hash::Digest};
use medproof_ledger::{genesis_file::Role, node::validator_key};
use medproof_rules::body::Act;
use medproof_server::members::service::approval::{ApprovalProgress, ApprovalRequest, DecodedRequest};
use serde::Serialize;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Show, sign and send requests that need the validators' approval.
#[derive(Debug, Subcommand)]
pub(crate) enum ApprovalCommand {
    /// Show a request's contents and who has signed it.
    Show {
        /// The request.
        file: PathBuf,
    },
    /// Sign a request with this data folder's validator key; review the request first.
    Sign {
        /// The request; the signature is written into it.
        file: PathBuf,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
    /// Send an approved request; run this on the requesting member's node.
    Send {
        /// The request; signatures from several copies are merged.
        #[arg(required = true)]
        files: Vec<PathBuf>,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
}

/// The option to request approval instead of making a change directly.
#[derive(Debug, Default, Args)]
pub(crate) struct ApprovalArgs {
    /// Save an approval request in this file instead of making the change.
    #[arg(long = "for-approval", value_name = "FILE")]
    file: Option<PathBuf>,
}

impl ApprovalCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let chain_id = chain_id(&context.folder)?;
        let output = &context.output;
        let read = |file: &Path| read_json::<ApprovalRequest>(context, file);
        match self {
            Self::Show { file } => {
                let request = read(&file)?;
                request_output(context, &request, &request.read(&chain_id)?)
            }
            Self::Sign { file, confirmation } => {
                let mut request = read(&file)?;
                let proposal = request.read(&chain_id)?;
                request.progress(&proposal)?;
                if let Act::ContractPublish(fields) = &proposal.body.act {
                    Program::load(&fields.code.0)?;
                }
                let key = validator_key(&context.folder)?.key;
                if proposal.is_new(&public_key(&key)) {
                    require_vote(&context.folder, &to_hex(&public_key(&key).0))?;
                }
                confirmation.require_for(output, "ask.approval-sign", || describe(context, &proposal).join("\n"))?;
                request.sign(&proposal, &key, Clock::wall().now())?;
                write(&file, &json!(request))?;
                output.note(&output.phrase("done.approval-sign", &[("path", &file.display())]));
                request_output(context, &request, &proposal)
            }
            Self::Send { files, confirmation } => {
                let mut requests = files.iter().map(|file| read(file));
                let first = requests.next().ok_or_else(|| NodeError::new(Code::ApprovalUnreadable))??;
                let merged = requests.try_fold(first, |merged, next| merged.joined(next?))?;
                send(context, &merged, &merged.read(&chain_id)?, &confirmation)
            }
        }
    }
}

impl ApprovalArgs {
    /// Returns true if the change takes effect now, without a request for approval.
    pub(super) const fn is_immediate(&self) -> bool {
        self.file.is_none()
    }

    /// Posts a change to `path`, or saves an approval request for it.
    pub(super) fn post(
        &self,
        node: &NodeClient,
        path: &str,
        body: &impl Serialize,
        report: impl FnOnce(Value) -> Result<CommandOutput>,
    ) -> Result<CommandOutput> {
        match &self.file {
            None => node.post(path, &[], body).and_then(report),
            Some(file) => save_request(file, node.post(path, &[("approval", "request")], body)?),
        }
    }

    /// Takes a request of this member as far as its own node can: signs it if the node is a validator, and sends it if
    /// that is enough. Otherwise saves it in a new file named after `stem`. With `--for-approval`, only saves it.
    pub(super) fn pursue(
        &self,
        context: &CommandContext,
        request: Value,
        stem: &str,
        confirmation: &ConfirmationArgs,
    ) -> Result<CommandOutput> {
        let mut request: ApprovalRequest = typed(&request)?;
        let proposal = request.read(&chain_id(&context.folder)?)?;
        let is_validator = |public| proposal.set.validators().iter().any(|validator| validator.key == public);
        let own = validator_key(&context.folder).ok().map(|own| own.key);
        if let Some(key) = own.filter(|key| self.is_immediate() && is_validator(public_key(key))) {
            request.sign(&proposal, &key, Clock::wall().now())?;
            if request.progress(&proposal)?.is_complete {
                return send(context, &request, &proposal, confirmation);
            }
            confirmation
                .require_for(&context.output, "ask.approval-sign", || describe(context, &proposal).join("\n"))?;
        }
        let file = self.file.clone().unwrap_or_else(|| unused_file(stem));
        let saved = save_request(&file, json!(request))?;
        let mut answer = request_output(context, &request, &proposal)?;
        if let Value::Object(members) = &mut answer.view {
            members.insert("path".into(), file.display().to_string().into());
        }
        Ok(CommandOutput { message: saved.message, ..answer })
    }
}

fn send(
    context: &CommandContext,
    request: &ApprovalRequest,
    proposal: &DecodedRequest,
    confirmation: &ConfirmationArgs,
) -> Result<CommandOutput> {
    request.approved(proposal)?;
    let (output, change) = (&context.output, describe(context, proposal).join("\n"));
    confirmation.require_for(output, "ask.approval-send", || change.clone())?;
    // A regulator's action must be sent by the regulator's staff.
    let is_regulator = request.role() == Role::Regulator;
    let node = if is_regulator { NodeClient::as_regulator(context) } else { NodeClient::new(context) };
    output.recorded("done.approval-send", &[("change", &change)], node?.post("/v1/approvals", &[], request)?)
}

/// Returns `STEM.json`, or `STEM-2.json` and so on if that file exists.
fn unused_file(stem: &str) -> PathBuf {
    let numbered = (2..u32::MAX).map(|number| format!("{stem}-{number}.json"));
    let mut files = [format!("{stem}.json")].into_iter().chain(numbered).map(PathBuf::from);
    files.find(|file| !file.exists()).unwrap_or_default()
}

/// Saves an approval request from the node to `file`.
pub(super) fn save_request(file: &Path, request: Value) -> Result<CommandOutput> {
    if file.exists() {
        return Err(NodeError::new(Code::CliExists).with("path", file.display()).into());
    }
    write(file, &request)?;
    Ok(CommandOutput::message(OutputMessage::new("cli.approval.request").with("path", file.display()), request))
}

fn request_output(
    context: &CommandContext,
    request: &ApprovalRequest,
    proposal: &DecodedRequest,
) -> Result<CommandOutput> {
    let ApprovalProgress { signed_power, total_power, new_missing, is_complete } = request.progress(proposal)?;
    let code = if is_complete { "cli.approval.complete" } else { "cli.approval.open" };
    let message =
        OutputMessage::new(code).with("found", signed_power).with("known", total_power).with("missing", new_missing);
    let mut view = request.view(proposal);
    let labels = DisplayNameResolver::new(context);
    let (member, role) = (labels.member(request.member().0), labels.roles(&[request.role()]));
    let time = clock::format_time(request.not_after());
    let mut lines = describe(context, proposal);
    lines.push(context.output.phrase("change.requester", &[("member", &member), ("role", &role), ("time", &time)]));
    lines.push(String::new());
    lines.extend(signers(context, &labels, request, proposal));
    lines.extend([String::new(), context.output.render(&message)]);
    if let Value::Object(members) = &mut view {
        members.insert("signed_power".into(), signed_power.into());
        members.insert("total_power".into(), total_power.into());
        members.insert("new_missing".into(), new_missing.into());
        members.insert("complete".into(), is_complete.into());
    }
    Ok(CommandOutput::lines(lines, view))
}

/// Lists the current validators, and whether each has signed.
fn signers(
    context: &CommandContext,
    labels: &DisplayNameResolver<'_>,
    request: &ApprovalRequest,
    proposal: &DecodedRequest,
) -> Vec<String> {
    let rows = proposal.set.validators().iter().map(|validator| {
        let key = to_hex(&validator.key.0);
        let signed =
            context.output.phrase(if request.is_signed_by(&validator.key) { "word.yes" } else { "word.no" }, &[]);
        [labels.validator_owner(&key), validator.power.to_string(), signed, key]
    });
    table(&context.output, "columns.signers", rows)
}

/// Fails if the node in `folder` would not vote with `key`.
///
/// Once admitted, such a validator would count towards the total voting power but never sign. That would permanently
/// halt a chain of two or three validators.
fn require_vote(folder: &DataFolder, key: &str) -> error::Result {
    match RunningNodeInfo::find(folder)? {
        None => doctor::signing(folder),
        // The node is running and has locked its signing record, so that record cannot be checked. Compare `key` with
        // the voting key that the node wrote to its run file at startup instead.
        Some(run) if run.votes_with.as_deref() == Some(key) => Ok(()),
        Some(_) => Err(NodeError::new(Code::ApprovalSilent).with("key", key)),
    }
}

/// Reads the chain's ID from the genesis in the data folder.
pub(super) fn chain_id(folder: &DataFolder) -> error::Result<Digest> {
    let path = folder.genesis();
    let genesis = Genesis::from_bytes(&folder::read(&path)?)
        .map_err(|cause| NodeError::contents(&path, cause.code()).with_source(cause))?;
    Ok(genesis.chain_id())
}

fn write(file: &Path, request: &Value) -> error::Result {
    folder::write_public(file, format!("{request:#}\n").as_bytes())
}

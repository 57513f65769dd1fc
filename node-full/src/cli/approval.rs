//! `medproof approval`: requests for the validators' approval, read, signed and sent.

use super::{
    Context, doctor,
    medicine::recorded,
    node_client::NodeClient,
    output::{Answer, Result, Told},
    run_file::RunFile,
};
use clap::{Args, Subcommand};
use medproof_core::{encoding::Message, genesis::Genesis, hash::Digest};
use medproof_node::{
    api::{
        code::Code,
        fault::{self, Fault},
    },
    ledger::{
        clock::Clock,
        folder::{self, Folder},
        genesis_file::Role,
        keyring::{public_key, to_hex},
        node::validator_key,
    },
    service::approval::{Asked, Request, Standing},
};
use serde::Serialize;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Show, sign and send requests that need the validators' approval.
#[derive(Debug, Subcommand)]
pub(crate) enum Approval {
    /// Show what a request asks for, and who has signed it.
    Show {
        /// The request.
        file: PathBuf,
    },
    /// Sign a request with this folder's validator key; read it first.
    Sign {
        /// The request; the signature is written into it.
        file: PathBuf,
    },
    /// Send an approved request; run this on the node of the member that asked.
    Send {
        /// The request; signatures in separate copies add up.
        #[arg(required = true)]
        files: Vec<PathBuf>,
    },
}

/// Whether a change is made at once or asked for.
#[derive(Debug, Args)]
pub(crate) struct ForApproval {
    /// Change nothing: write a request for the validators' approval into this file.
    #[arg(long = "for-approval", value_name = "FILE")]
    file: Option<PathBuf>,
}

impl Approval {
    pub(crate) fn perform(self, context: &Context) -> Result<Answer> {
        let chain_id = chain_id(&context.folder)?;
        match self {
            Self::Show { file } => {
                let request = read(&file)?;
                answer(&request, &request.read(&chain_id)?)
            }
            Self::Sign { file } => {
                let mut request = read(&file)?;
                let asked = request.read(&chain_id)?;
                request.standing(&asked)?;
                let key = validator_key(&context.folder)?.key;
                if asked.is_new(&public_key(&key)) {
                    require_vote(&context.folder, &to_hex(&public_key(&key).0))?;
                }
                request.sign(&asked, &key, Clock::wall().now())?;
                write(&file, &json!(request))?;
                answer(&request, &asked)
            }
            Self::Send { files } => {
                let mut requests = files.iter().map(|file| read(file));
                let first = requests.next().ok_or_else(|| Fault::new(Code::ApprovalUnreadable))??;
                let whole = requests.try_fold(first, |whole, next| whole.joined(next?))?;
                whole.approved(&whole.read(&chain_id)?)?;
                // What is done in the authority's office is sent by its staff.
                let is_office = whole.role() == Role::Regulator;
                let node = if is_office { NodeClient::of_the_authority(context) } else { NodeClient::new(context) };
                recorded(node?.post("/v1/approvals", &[], &whole)?)
            }
        }
    }
}

impl ForApproval {
    /// Makes a change at `path`, or writes down the request for it.
    pub(super) fn post(&self, node: &NodeClient, path: &str, body: &impl Serialize) -> Result<Answer> {
        match &self.file {
            None => recorded(node.post(path, &[], body)?),
            Some(file) => written(file, node.post(path, &[("approval", "request")], body)?),
        }
    }
}

/// Writes a request that the node made into `file`.
pub(super) fn written(file: &Path, request: Value) -> Result<Answer> {
    if file.exists() {
        return Err(Fault::new(Code::CliExists).with("path", file.display()).into());
    }
    write(file, &request)?;
    Ok(Answer::told(Told::new("cli.approval.request").with("path", file.display()), request))
}

fn answer(request: &Request, asked: &Asked) -> Result<Answer> {
    let Standing { signed_power, total_power, new_missing, is_complete } = request.standing(asked)?;
    let code = if is_complete { "cli.approval.complete" } else { "cli.approval.open" };
    let told = Told::new(code).with("found", signed_power).with("known", total_power).with("missing", new_missing);
    let mut view = request.view(asked);
    let mut lines = Vec::new();
    list("", &view, &mut lines);
    if let Value::Object(members) = &mut view {
        members.insert("signed_power".into(), signed_power.into());
        members.insert("total_power".into(), total_power.into());
        members.insert("new_missing".into(), new_missing.into());
        members.insert("complete".into(), is_complete.into());
    }
    Ok(Answer { lines, ..Answer::told(told, view) })
}

/// One line for each value in `value`, named by where it stands.
pub(super) fn list(name: &str, value: &Value, lines: &mut Vec<String>) {
    let below = |part: &str| if name.is_empty() { part.to_owned() } else { format!("{name}.{part}") };
    match value {
        Value::Object(members) => members.iter().for_each(|(part, value)| list(&below(part), value, lines)),
        Value::Array(values) => {
            (1..).zip(values).for_each(|(number, value): (u32, _)| list(&below(&number.to_string()), value, lines));
        }
        Value::String(text) => lines.push(format!("{name}: {text}")),
        other => lines.push(format!("{name}: {other}")),
    }
}

/// Refuses where the node in `folder` would not vote with its `key`: taken in, such a validator is counted and never signs,
/// and a chain of two or three stands still for good.
fn require_vote(folder: &Folder, key: &str) -> fault::Result {
    match RunFile::find(folder)? {
        None => doctor::signing(folder),
        // It has locked the record of what it signed, and decided at its start whether it votes.
        Some(run) if run.votes_with.as_deref() == Some(key) => Ok(()),
        Some(_) => Err(Fault::new(Code::ApprovalSilent).with("key", key)),
    }
}

fn chain_id(folder: &Folder) -> fault::Result<Digest> {
    let path = folder.genesis();
    let genesis = Genesis::from_bytes(&folder::read(&path)?).map_err(|cause| Fault::contents(&path, cause.code()))?;
    Ok(genesis.chain_id())
}

fn read(file: &Path) -> fault::Result<Request> {
    serde_json::from_slice(&folder::read(file)?).map_err(|cause| Fault::contents(file, cause))
}

fn write(file: &Path, request: &Value) -> fault::Result {
    folder::write_public(file, format!("{request:#}\n").as_bytes())
}

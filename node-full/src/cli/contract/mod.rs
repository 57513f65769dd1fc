//! `medproof contract`: writes, publishes and operates contracts.

mod code;
mod instance;
mod proposals;
mod report;
mod settings;
mod source;
mod verify;

use super::{
    CommandContext,
    node_client::NodeClient,
    output::{CommandOutput, Result},
};
use clap::Subcommand;
use code::{DownloadArgs, FreezeArgs, PublishArgs, TrialArgs};
use instance::{CallArgs, ChangeArgs, ContractArgs, EnableArgs, PageOfContractArgs, QueryArgs};
pub(super) use report::activity_text;
use source::{FolderArgs, NewArgs};
use verify::VerifyArgs;

/// Write, publish and operate contracts.
#[derive(Debug, Subcommand)]
pub(crate) enum ContractCommand {
    /// Create a contract's source folder.
    New(NewArgs),
    /// Compile a contract, and print its size and hash.
    Build(FolderArgs),
    /// Build a contract and run its tests.
    Test(FolderArgs),
    /// List what a contract would have done in the last 30 days; changes nothing.
    Try(TrialArgs),
    /// Build, test and publish a contract; a ledger contract needs the validators' approval.
    Publish(PublishArgs),
    /// List the contracts in force, and the code that can be switched on.
    List,
    /// Show a contract with its parameters, state and latest activity.
    Show(ContractArgs),
    /// List a contract's stored values.
    State(PageOfContractArgs),
    /// List what a contract did and why, newest first.
    Activity(PageOfContractArgs),
    /// Ask a contract a question; the answer has no proof.
    Query(QueryArgs),
    /// Fetch a ledger contract's public value, and verify its proof locally.
    Verify(VerifyArgs),
    /// Switch a new contract on.
    Enable(EnableArgs),
    /// Change a contract's parameters or code; its private values carry over.
    Change(ChangeArgs),
    /// Switch on an existing contract, such as one that another member shares.
    Follow(ContractArgs),
    /// Switch a contract off for this member.
    Disable(ContractArgs),
    /// Call a ledger contract.
    Call(CallArgs),
    /// List the proposals of node contracts that wait for a decision.
    Proposals,
    /// Accept a proposal, and carry out its action.
    Accept {
        /// The proposal's number.
        number: u64,
    },
    /// Decline a proposal.
    Decline {
        /// The proposal's number.
        number: u64,
        /// The reason, in words. Do not name a patient.
        #[arg(long)]
        reason: Option<String>,
    },
    /// Save a contract's WebAssembly module for review.
    Download(DownloadArgs),
    /// Stop all contracts with this code; only a regulator needs no approval.
    Freeze(FreezeArgs),
    /// Let frozen code run again; needs the validators' approval.
    Unfreeze(FreezeArgs),
}

impl ContractCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = || NodeClient::new(context);
        match self {
            Self::New(args) => args.create(&context.output),
            Self::Build(args) => args.build(&context.output),
            Self::Test(args) => args.test(&context.output),
            Self::Try(args) => args.perform(context, &node()?),
            Self::Publish(args) => args.perform(context, &node()?),
            Self::List => report::list(context, node()?.get(CONTRACTS_PATH, &[])?),
            Self::Show(args) => args.show(context, &node()?),
            Self::State(args) => args.state(context, &node()?),
            Self::Activity(args) => args.activity(context, &node()?),
            Self::Query(args) => args.perform(context, &node()?),
            Self::Verify(args) => args.perform(context, &node()?),
            Self::Enable(args) => args.perform(context, &node()?),
            Self::Change(args) => args.perform(context, &node()?),
            Self::Follow(args) => args.switch(context, &node()?, "follow"),
            Self::Disable(args) => args.switch(context, &node()?, "leave"),
            Self::Call(args) => args.perform(context, &node()?),
            Self::Proposals => proposals::list(context, &node()?),
            Self::Accept { number } => proposals::accept(context, &node()?, number),
            Self::Decline { number, reason } => proposals::decline(context, &node()?, number, reason),
            Self::Download(args) => args.perform(&context.output, &node()?),
            Self::Freeze(args) => args.perform(context, true),
            Self::Unfreeze(args) => args.perform(context, false),
        }
    }
}

const CONTRACTS_PATH: &str = "/v1/contracts";

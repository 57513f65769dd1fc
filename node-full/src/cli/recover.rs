//! `medproof recover` and `medproof successor`.

use super::{
    CommandContext,
    confirm::{ConfirmationArgs, is_interactive},
    output::{CommandError, CommandOutput, Printer, Result},
    paper_key::SignArgs,
    recovery_report,
    run_file::RunningNodeInfo,
};
use clap::Args;
use medproof_basics::{
    code::Code,
    error::NodeError,
    folder::{self, DataFolder},
};
use medproof_recovery::{RecoveryCode, RecoverySource, Replica, Staging, TakeoverOptions, start_successor};
use serde_json::json;
use std::{
    env, fs, io,
    net::SocketAddr,
    path::{Path, PathBuf},
};

/// Bring a lost node back from its recovery kit and continuous backup, into an empty data folder.
#[derive(Debug, Args)]
pub(crate) struct RecoverCommand {
    #[command(flatten)]
    node: NewNodeArgs,
    #[command(flatten)]
    takeover: TakeoverArgs,
    #[command(flatten)]
    signing: SignArgs,
}

/// Start a successor chain with all data, when the only validator cannot go on.
#[derive(Debug, Args)]
pub(crate) struct SuccessorCommand {
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Debug, Args)]
pub(super) struct KitArgs {
    /// A file with the recovery code. Without it, `MEDPROOF_RECOVERY_CODE` is read, or you are asked.
    #[arg(long, value_name = "FILE")]
    code_file: Option<PathBuf>,
    /// The backup's folder or s3://BUCKET/PREFIX, if it is not where the kit says.
    #[arg(long, value_name = "BACKUP")]
    from: Option<String>,
    /// The URL of the S3 server, if it is not the one in the kit.
    #[arg(long, value_name = "URL")]
    endpoint: Option<String>,
    /// Use only this full backup, without later changes. 1 is the newest, 2 the one before.
    #[arg(long, value_name = "NUMBER")]
    full_backup: Option<std::num::NonZeroUsize>,
}

#[derive(Debug, Args)]
pub(super) struct NewNodeArgs {
    /// The recovery kit. The new node keeps this file up to date.
    #[arg(long, value_name = "FILE")]
    kit: PathBuf,
    #[command(flatten)]
    source: KitArgs,
    /// Serve the API on this address instead of the old node's.
    #[arg(long, value_name = "IP:PORT")]
    api: Option<SocketAddr>,
    /// Listen for other nodes on this address instead of the old node's.
    #[arg(long, value_name = "IP:PORT")]
    address: Option<SocketAddr>,
}

#[derive(Debug, Args)]
pub(super) struct TakeoverArgs {
    /// Take over although the old node may still be running.
    #[arg(long)]
    force: bool,
    /// Go on although parts of the backup, or keys, are missing.
    #[arg(long)]
    accept_loss: bool,
}

impl RecoverCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let key = self.signing.key.given()?;
        let mut replica = Replica::open(self.node.stage(context)?)?;
        key.iter().try_for_each(|key| replica.check_paper_key(key))?;
        let report = replica.take_over(self.takeover.options(false))?;
        // The recovery is complete either way, and the report says how to sign later.
        if (key.is_some() || is_interactive())
            && let Err(CommandError::Local(problem)) = self.signing.sign(context, key)
        {
            let message = context.output.message(&(&problem).into());
            eprintln!("{}\n{}", message.title, message.detail);
        }
        recovery_report::of_takeover(context, &report, "recovery.next-run")
    }
}

impl SuccessorCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        require_node(&context.folder)?;
        RunningNodeInfo::require_stopped(&context.folder)?;
        self.confirmation.require(|| context.output.phrase("recovery.confirm-successor", &[]))?;
        let chain = start_successor(&context.folder)?;
        let mut lines = recovery_report::chain_lines(context, &chain)?;
        lines.push(context.output.phrase("recovery.next-run", &[]));
        Ok(CommandOutput::lines(lines, json!({ "chain": chain })))
    }
}

impl KitArgs {
    pub(super) fn source(&self, kit: &Path) -> Result<RecoverySource> {
        fs::metadata(kit).map_err(|cause| NodeError::file(kit, &cause))?;
        let from = self.from.as_deref().map(location).transpose()?;
        Ok(RecoverySource {
            kit: absolute(kit)?,
            from,
            endpoint: self.endpoint.clone(),
            full_backup: self.full_backup,
            api: None,
            address: None,
        })
    }

    /// Returns true if the backup's place is given, and not taken from the kit.
    pub(super) const fn names_backup(&self) -> bool {
        self.from.is_some()
    }

    /// Returns the code from the file or the environment, or else reads it from standard input.
    pub(super) fn code(&self, output: &Printer) -> Result<RecoveryCode> {
        if let Some(code) = self.given_code()? {
            return Ok(code);
        }
        Ok(RecoveryCode::parse(&prompt(output, "recovery.ask-code"))?)
    }

    pub(super) fn given_code(&self) -> Result<Option<RecoveryCode>> {
        let text = match &self.code_file {
            Some(path) => Some(String::from_utf8_lossy(&folder::read(path)?).into_owned()),
            None => env::var("MEDPROOF_RECOVERY_CODE").ok(),
        };
        Ok(text.as_deref().map(RecoveryCode::parse).transpose()?)
    }
}

impl NewNodeArgs {
    /// Unpacks the kit for the data folder.
    pub(super) fn stage(&self, context: &CommandContext) -> Result<Staging> {
        let source = RecoverySource { api: self.api, address: self.address, ..self.source.source(&self.kit)? };
        Ok(Staging::create(&context.folder, source, &self.source.code(&context.output)?)?)
    }
}

impl TakeoverArgs {
    pub(super) const fn options(&self, is_promotion: bool) -> TakeoverOptions {
        TakeoverOptions { force: self.force, accept_loss: self.accept_loss, is_promotion }
    }
}

/// Reads a secret from standard input. On a terminal, shows the phrase `question` and hides the reply.
pub(super) fn prompt(output: &Printer, question: &str) -> String {
    if is_interactive() {
        eprint!("{} ", output.phrase(question, &[]));
        return console::Term::stderr().read_secure_line().unwrap_or_default();
    }
    io::stdin().lines().next().and_then(io::Result::ok).unwrap_or_default()
}

/// Fails unless `data` holds a node.
pub(super) fn require_node(data: &DataFolder) -> Result<()> {
    require_no_standby(data)?;
    if data.genesis().exists() {
        Ok(())
    } else {
        Err(NodeError::new(Code::CliNoNode).with("path", data.path().display()).into())
    }
}

/// Fails if `data` holds a standby or an unfinished recovery.
pub(super) fn require_no_standby(data: &DataFolder) -> Result<()> {
    if Staging::exists(data) {
        Err(NodeError::new(Code::NodeStandbyFolder).with("path", data.path().display()).into())
    } else {
        Ok(())
    }
}

/// Returns a bucket's URL, or a folder's full path.
pub(super) fn location(text: &str) -> Result<String> {
    let text = text.strip_prefix("file://").unwrap_or(text).trim_end_matches('/');
    Ok(if text.contains("://") { text.to_owned() } else { absolute(Path::new(text))?.display().to_string() })
}

pub(super) fn absolute(path: &Path) -> Result<PathBuf> {
    Ok(std::path::absolute(path).map_err(|cause| NodeError::file(path, &cause))?)
}

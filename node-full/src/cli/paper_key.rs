//! `medproof paper-key`, and the signing step of `medproof recover`.

use super::{
    CommandContext,
    confirm::{ask, is_interactive},
    control::{self, ControlRequest},
    output::{CommandOutput, Result},
    recover::{prompt, require_node},
    recovery_report::time,
};
use clap::{Args, Subcommand};
use medproof_basics::{code::Code, error::NodeError, folder, text::printable};
use medproof_ledger::{notices::RecallInForce, recovery_key};
use medproof_recovery::PaperKey;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum PaperKeyCommand {
    /// Create the paper key. It is shown once and stored nowhere.
    New {
        /// Replace a lost or exposed key. Clients that know the old one need a new anchor after the next recovery.
        #[arg(long)]
        replace: bool,
    },
    /// Check that the key on your paper is the right one.
    Check(KeyArgs),
    /// Sign a successor chain, so that apps and shops follow it with the anchor they have.
    Sign(SignArgs),
}

#[derive(Debug, Args)]
pub(crate) struct KeyArgs {
    /// A file with the paper key. Without it, you are asked.
    #[arg(long, value_name = "FILE")]
    paper_key_file: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct SignArgs {
    #[command(flatten)]
    pub(super) key: KeyArgs,
    /// Confirm that the recovered ledger lacks no recall.
    #[arg(long)]
    recalls_confirmed: bool,
}

impl PaperKeyCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let output = &context.output;
        require_node(&context.folder)?;
        if !matches!(self, Self::New { .. }) && recovery_key::commitment(&context.folder)?.is_none() {
            return Err(NodeError::new(Code::NodePaperKeyAbsent).into());
        }
        match self {
            Self::New { replace } => {
                let key = PaperKey::generate()?;
                control::perform(
                    &context.folder,
                    &ControlRequest::PaperKey { public_key: key.public_key().0, replace },
                )?;
                let line = output.phrase("paper-key.created", &[("key", &key.to_text())]);
                Ok(CommandOutput::lines(vec![line], json!({ "paper_key": key.to_text() })))
            }
            Self::Check(arguments) => {
                read_key(context, arguments.given()?)?;
                Ok(CommandOutput::lines(vec![output.phrase("paper-key.correct", &[])], json!({ "correct": true })))
            }
            Self::Sign(arguments) => {
                let is_signed = arguments.sign(context, arguments.key.given()?)?;
                let is_partial = recovery_key::is_partial(&context.folder)?;
                let phrase = match (is_signed, is_partial) {
                    (false, _) => "paper-key.nothing",
                    (true, false) => "paper-key.signed",
                    (true, true) => "paper-key.partial",
                };
                let line = output.phrase(phrase, &[("path", &context.folder.anchor().display())]);
                Ok(CommandOutput::lines(vec![line], json!({ "signed": is_signed, "partial": is_partial })))
            }
        }
    }
}

impl KeyArgs {
    pub(super) fn given(&self) -> Result<Option<PaperKey>> {
        let bytes = self.paper_key_file.as_deref().map(folder::read).transpose()?;
        Ok(bytes.map(|bytes| PaperKey::parse(&String::from_utf8_lossy(&bytes))).transpose()?)
    }
}

/// Reads the key and checks it. A person who mistypes it can try again.
fn read_key(context: &CommandContext, given: Option<PaperKey>) -> Result<PaperKey> {
    let checked = |key: PaperKey| key.check(&context.folder).map(|()| key);
    if let Some(key) = given {
        return Ok(checked(key)?);
    }
    let typed = || PaperKey::parse(&prompt(&context.output, "paper-key.ask")).and_then(checked);
    for _ in 0..if is_interactive() { MAX_RETRIES } else { 0 } {
        match typed() {
            Ok(key) => return Ok(key),
            Err(problem) => eprintln!("{}", context.output.title(&(&problem).into())),
        }
    }
    Ok(typed()?)
}

impl SignArgs {
    /// Signs the waiting successions once the operator has confirmed the recalls. Returns false if none waits.
    pub(super) fn sign(&self, context: &CommandContext, given: Option<PaperKey>) -> Result<bool> {
        let data = &context.folder;
        let steps = recovery_key::unsigned(data)?;
        let Some(lost_from) = steps.iter().map(|step| step.succession.header.time()).min() else { return Ok(false) };
        if !self.recalls_confirmed {
            confirm_recalls(context, &time(lost_from.0))?;
        }
        let key = read_key(context, given)?;
        control::perform(data, &ControlRequest::Succession)?;
        key.sign(data)?;
        Ok(true)
    }
}

/// Lists the recalls on the ledger, and fails unless a person confirms that none is missing.
fn confirm_recalls(context: &CommandContext, lost_from: &str) -> Result<()> {
    let output = &context.output;
    let recalls: Vec<RecallInForce> =
        serde_json::from_value(control::perform(&context.folder, &ControlRequest::Recalls)?)
            .map_err(|cause| NodeError::new(Code::CliAnswer).caused_by(cause))?;
    eprintln!("{}", output.phrase("paper-key.recalls", &[("time", &lost_from), ("count", &recalls.len())]));
    for RecallInForce { product, name_en, name_zh, lot } in recalls {
        let lot = lot.unwrap_or_else(|| output.phrase("paper-key.all-batches", &[]));
        eprintln!("  {}", printable(&format!("{product}  {lot}  {name_zh} {name_en}")));
    }
    if is_interactive() && ask(&output.phrase("paper-key.confirm", &[])) {
        Ok(())
    } else {
        Err(NodeError::new(Code::NodePaperKeyRecalls).with("found", lost_from).into())
    }
}

const MAX_RETRIES: usize = 2;

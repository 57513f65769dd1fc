//! `medproof contract try`, `publish`, `download`, `freeze` and `unfreeze`, which concern a contract's code.

use super::{
    super::{
        CommandContext,
        approval::ApprovalArgs,
        confirm::ConfirmationArgs,
        node_client::{NodeClient, typed},
        output::{CommandOutput, Printer, Result},
    },
    report,
    settings::SettingArgs,
    source,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use medproof_basics::{code::Code, error::NodeError, folder, keyring::to_hex};
use medproof_contracts::{Manifest, Program, project};
use medproof_core::hash::sha256;
use medproof_server::{
    contracts::types::{ContractCodeChange, ContractTrial, FreezeRequest, NewContractCode, NewContractTrial},
    http::path_segment,
};
use std::path::{Path, PathBuf};

/// A contract to try.
#[derive(Debug, Args)]
pub(crate) struct TrialArgs {
    /// A source folder, a .wasm file, or the name or hash of available code.
    #[arg(default_value = ".")]
    code: String,
    #[command(flatten)]
    settings: SettingArgs,
}

/// Code to publish.
#[derive(Debug, Args)]
pub(crate) struct PublishArgs {
    /// A source folder or a .wasm file.
    #[arg(default_value = ".")]
    source: PathBuf,
    #[command(flatten)]
    approval: ApprovalArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Code to save.
#[derive(Debug, Args)]
pub(crate) struct DownloadArgs {
    /// The code's name, or at least the first eight digits of its hash.
    code: String,
    /// The file to create.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

/// Code to freeze or unfreeze.
#[derive(Debug, Args)]
pub(crate) struct FreezeArgs {
    /// The code's name, or at least the first eight digits of its hash.
    code: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl TrialArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let (path, output) = (Path::new(&self.code), &context.output);
        let is_path = path.exists() || self.code.contains(['/', '.']);
        let wasm = if is_path { load(path)? } else { download(node, &self.code)? };
        let manifest = Program::load(&wasm)?.manifest()?.clone();
        let parameters = self.settings.parse(output, &manifest.parameters)?;
        let new = NewContractTrial { code: None, wasm: Some(STANDARD.encode(&wasm)), parameters };
        let view = node.post("/v1/contract-trials", &[], &new)?;
        let ContractTrial { runs, entries, is_truncated } = typed(&view)?;
        let code = report::code_label(output, &manifest.name, &to_hex(&sha256(&wasm).0));
        let mut lines = vec![output.phrase("contract.trial", &[("code", &code), ("count", &runs)])];
        lines.extend(report::activity(context, &entries));
        lines.extend(is_truncated.then(|| output.phrase("contract.trial-truncated", &[])));
        Ok(CommandOutput::lines(lines, view))
    }
}

impl PublishArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let (wasm, output) = (load(&self.source)?, &context.output);
        let name = Program::load(&wasm)?.manifest()?.name.clone();
        if self.source.is_dir() {
            let tested = source::run_tests(output, &self.source, &wasm)?;
            if tested.exit != 0 {
                return Ok(tested);
            }
        }
        let view = node.post(CODE_PATH, &[], &NewContractCode { wasm: STANDARD.encode(&wasm) })?;
        let ContractCodeChange { code, approval } = typed(&view)?;
        if let Some(request) = approval {
            return self.approval.pursue(context, request, &format!("{name}-approval"), &self.confirmation);
        }
        let (label, hash) = (report::code_label(output, &name, &code.hash), report::short_hash(&code.hash));
        let line = output.phrase("done.contract-available", &[("code", &label), ("hash", &hash)]);
        Ok(CommandOutput::lines(vec![line], view))
    }
}

impl DownloadArgs {
    pub(super) fn perform(self, output: &Printer, node: &NodeClient) -> Result<CommandOutput> {
        if self.out.exists() {
            return Err(NodeError::new(Code::CliExists).with("path", self.out.display()).into());
        }
        let wasm = download(node, &self.code)?;
        folder::write_public(&self.out, &wasm)?;
        Ok(source::module_output(output, &self.out, &wasm))
    }
}

impl FreezeArgs {
    pub(super) fn perform(self, context: &CommandContext, is_frozen: bool) -> Result<CommandOutput> {
        let (wasm, output) = (download(&NodeClient::new(context)?, &self.code)?, &context.output);
        // Code without a valid manifest can be frozen too.
        let name = Manifest::of_module(&wasm).map_or_else(|_| "contract".into(), |manifest| manifest.name);
        let hash = to_hex(&sha256(&wasm).0);
        let label = report::code_label(output, &name, &hash);
        if is_frozen {
            self.confirmation.require_for(output, "ask.contract-freeze", || label.clone())?;
        }
        let path = format!("{CODE_PATH}/{hash}/freeze");
        let view = NodeClient::as_regulator(context)?.post(&path, &[], &FreezeRequest { is_frozen })?;
        let ContractCodeChange { code, approval } = typed(&view)?;
        if let Some(request) = approval {
            let stem = format!("{name}-{}", if is_frozen { "freeze" } else { "unfreeze" });
            return ApprovalArgs::default().pursue(context, request, &stem, &self.confirmation);
        }
        let key = if code.is_frozen { "done.contract-frozen" } else { "done.contract-not-frozen" };
        Ok(CommandOutput::lines(vec![output.phrase(key, &[("code", &label)])], view))
    }
}

/// Returns the hash and manifest of the available code with this name or hash.
pub(super) fn resolve(node: &NodeClient, code: &str) -> Result<(String, Manifest)> {
    let wasm = download(node, code)?;
    Ok((to_hex(&sha256(&wasm).0), Manifest::of_module(&wasm)?))
}

fn download(node: &NodeClient, code: &str) -> Result<Vec<u8>> {
    node.get_bytes(&format!("{CODE_PATH}/{}", path_segment(code)), &[], "application/wasm")
}

/// Builds a source folder, or reads a module's file.
fn load(path: &Path) -> Result<Vec<u8>> {
    Ok(if path.is_dir() { project::build(path) } else { folder::read(path) }?)
}

const CODE_PATH: &str = "/v1/contract-code";

//! `medproof backup`, `restore`, `migrate` and `fsck`: maintenance of the ledger file. A running node performs its own
//! backup.

use super::{
    CommandContext,
    continuous_backup::ContinuousBackupCommand,
    control::{self, ControlRequest},
    output::{CommandError, CommandOutput, OutputMessage, Result},
    progress,
    recover::absolute,
    recovery_report,
    run_file::RunningNodeInfo,
};
use clap::Args;
use medproof_basics::{
    code::Code,
    config::{self, Config},
    error::NodeError,
    folder::{DataFolder, TaskTempDir},
};
use medproof_ledger::{
    node::store_key,
    objects::{self, ObjectStorageClient},
};
use medproof_recovery::{BackupSettings, finish_restore, records_key_names};
use medproof_store::{BackupManifest, CheckProgress, STORE_VERSION, Store, StoreError, StoreSection};
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
};

/// Set up and check the continuous backup, or copy the ledger once; the node may be running.
#[derive(Debug, Args)]
#[command(subcommand_negates_reqs = true)]
pub(crate) struct BackupCommand {
    /// The new folder, or s3://BUCKET/NAME. Keys are not included; back them up separately.
    #[arg(required = true)]
    to: Option<PathBuf>,
    #[command(subcommand)]
    continuous: Option<ContinuousBackupCommand>,
}

/// Restore a backup into a data folder that has the keys but no ledger.
#[derive(Debug, Args)]
pub(crate) struct RestoreCommand {
    /// The folder of the backup, or s3://BUCKET/NAME.
    from: PathBuf,
}

impl BackupCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let data = &context.folder;
        let to = match (self.to, self.continuous) {
            (None, Some(command)) => return command.perform(context),
            (Some(to), None) => to,
            _ => return Err(context.output.invalid_argument("recovery.folder-or-command", &[])),
        };
        let manifest = match bucket(data, &to)? {
            None => into_folder(context, absolute(&to)?)?,
            Some(bucket) => {
                objects::backup::require_free(&bucket)?;
                let scratch = TaskTempDir::new(data, "backup")?;
                let copy = absolute(&scratch.file("copy"))?;
                let manifest = control::perform(data, &ControlRequest::Copy(copy.clone()))?;
                objects::backup::send(&bucket, &copy)?;
                control::perform(data, &ControlRequest::Sent)?;
                manifest
            }
        };
        let names = records_key_names(data)?;
        let needs = context.output.phrase("recovery.needs-keys", &[("names", &context.output.list(&names))]);
        let mut lines = Vec::from_iter((!names.is_empty()).then_some(needs));
        let is_continuous = matches!(BackupSettings::load(data), Ok(Some(_)));
        lines.push(context.output.phrase(if is_continuous { "recovery.single-copy" } else { "recovery.suggest" }, &[]));
        Ok(CommandOutput {
            lines,
            ..CommandOutput::message(OutputMessage::new("cli.backup").with("path", to.display()), manifest)
        })
    }
}

impl RestoreCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let data = &context.folder;
        RunningNodeInfo::require_stopped(data)?;
        let key = store_key(data)?;
        let restore = |from: &Path| {
            Store::restore(from, &data.store(), &key).map_err(|error| match error {
                StoreError::Exists => NodeError::from(error),
                _ => with_path(error.into(), &self.from),
            })
        };
        let manifest = match bucket(data, &self.from)? {
            None => {
                fs::read_dir(&self.from).map_err(|cause| NodeError::file(&self.from, &cause))?;
                restore(&self.from)?
            }
            Some(_) if data.store().exists() => return Err(NodeError::from(StoreError::Exists).into()),
            Some(bucket) => {
                let scratch = TaskTempDir::new(data, "restore")?;
                objects::backup::fetch(&bucket, &scratch.file("copy"))?;
                restore(&scratch.file("copy"))?
            }
        };
        complete_restore(context, view(&manifest))
    }
}

/// Checks the restored ledger, and adds the findings to the manifest's `view`.
fn complete_restore(context: &CommandContext, mut view: Value) -> Result<CommandOutput> {
    let ((contents, chain), output) = (finish_restore(&context.folder)?, &context.output);
    let mut lines = recovery_report::contents_lines(output, &contents);
    lines.extend(recovery_report::loss_lines(output, &contents, contents.block_time_ms));
    if let Some(chain) = &chain {
        lines.extend(recovery_report::chain_lines(context, chain)?);
    }
    if context.folder.backup_detached().exists() {
        let message = output.message(&(&NodeError::new(Code::NodeBackupDetached)).into());
        lines.push(format!("{}\n  {}", message.title, message.next));
    }
    if let Value::Object(fields) = &mut view {
        let problems = contents.key_problems.iter().map(|problem| output.view(&problem.into())).collect();
        fields.extend([
            ("contents".into(), json!(contents)),
            ("chain".into(), json!(chain)),
            ("problems".into(), problems),
        ]);
    }
    let message = OutputMessage::new("cli.restore").with("path", context.folder.path().display());
    Ok(CommandOutput { lines, ..CommandOutput::message(message, view) })
}

/// Copies the ledger to a folder.
///
/// If the node is running, its errors are all reported as `CliBackupFailed`, because scripts rely on that code. The
/// error's `cause` value has the details.
fn into_folder(context: &CommandContext, to: PathBuf) -> Result<Value> {
    let is_running = RunningNodeInfo::find(&context.folder)?.is_some();
    let result =
        control::perform(&context.folder, &ControlRequest::Backup(to.clone())).map_err(|failure| match failure {
            CommandError::Local(fault) if fault.code() == Code::from(&StoreError::Exists) => {
                with_path(fault, &to).into()
            }
            other => other,
        });
    match result {
        Err(CommandError::Local(error)) if is_running && error.code() != Code::CliBackupFailed => {
            let rendered = context.output.message(&(&with_path(error, &context.folder.store())).into());
            let cause = format!("{} ({})", rendered.title, rendered.detail.trim_end_matches(['.', '。']));
            Err(NodeError::new(Code::CliBackupFailed).with("cause", cause).into())
        }
        done => done,
    }
}

/// Adds `path` to a store error that has no path yet. The store does not know its own path.
pub(super) fn with_path(fault: NodeError, path: &Path) -> NodeError {
    let has_path = fault.values().iter().any(|(name, _)| *name == "path");
    if matches!(fault.code(), Code::Store(_)) && !has_path { fault.with("path", path.display()) } else { fault }
}

/// Returns the S3 bucket named by `location`, or `None` if `location` is a folder. The server and key come from the
/// `[objects]` configuration section.
fn bucket(data: &DataFolder, location: &Path) -> Result<Option<ObjectStorageClient>> {
    let Some(url) = location.to_str().filter(|location| location.contains("://")) else { return Ok(None) };
    Ok(Some(ObjectStorageClient::new(&config::ObjectStoreConfig {
        url: url.into(),
        ..Config::load(data)?.objects.unwrap_or_default()
    })?))
}

/// Migrates the ledger to the store format of this binary, and keeps the old file as a backup.
pub(crate) fn migrate(context: &CommandContext) -> Result<CommandOutput> {
    let data = &context.folder;
    RunningNodeInfo::require_stopped(data)?;
    let bar = progress::counter();
    let migrated = medproof_store::migrate(&data.store(), &store_key(data)?, &mut |rows| bar.set_position(rows));
    bar.finish_and_clear();
    let known = STORE_VERSION.0;
    let migrated = migrated.map_err(|error| match error {
        StoreError::Exists => with_path(error.into(), &data.store().with_extension("v1")),
        _ => error.into(),
    });
    let Some(done) = migrated? else {
        return Ok(CommandOutput::message(
            OutputMessage::new("cli.migrate.same").with("known", known),
            json!({ "version": known }),
        ));
    };
    let message = OutputMessage::new("cli.migrate").with("found", done.from.0).with("known", known);
    let view = json!({ "from": done.from.0, "version": known, "backup": done.backup });
    Ok(CommandOutput::message(message.with("path", done.backup.display()), view))
}

/// Recomputes and checks every hash in the ledger.
pub(crate) fn fsck(context: &CommandContext) -> Result<CommandOutput> {
    let data = &context.folder;
    RunningNodeInfo::require_stopped(data)?;
    let bar = progress::bar(0);
    let mut show = |progress: CheckProgress| {
        bar.set_message(name(progress.section));
        bar.set_length(progress.total);
        bar.set_position(progress.done);
    };
    let report = medproof_store::fsck(&data.store(), &store_key(data)?, &mut show).map_err(NodeError::from)?;
    bar.finish_and_clear();
    let found: Vec<NodeError> = report.damage.iter().cloned().map(NodeError::from).collect();
    let damage: Vec<Value> = found.iter().map(|error| context.output.view(&error.into())).collect();
    let lines = found.iter().map(|error| context.output.detail(&error.into())).collect();
    let view = json!({ "checked": report.checked, "damage": damage });
    let code = if report.is_clean() { "cli.fsck" } else { "cli.fsck.damage" };
    let message = OutputMessage::new(code).with("count", report.checked);
    Ok(CommandOutput { lines, exit: u8::from(!report.is_clean()), ..CommandOutput::message(message, view) })
}

/// Converts a manifest to JSON.
pub(super) fn view(manifest: &BackupManifest) -> Value {
    json!({
        "height": manifest.newest.map(|mark| mark.height.0),
        "entries": manifest.entries,
        "leaves": manifest.leaves,
        "file_bytes": manifest.file_bytes,
    })
}

const fn name(section: StoreSection) -> &'static str {
    match section {
        StoreSection::Chain => "chain",
        StoreSection::Log => "log",
        StoreSection::State => "state",
        StoreSection::Rows => "rows",
        _ => "",
    }
}

//! `medproof backup setup`, `status`, `verify` and `off`.

use super::{
    CommandContext,
    control::{self, ControlRequest},
    output::{CommandOutput, Result},
    recover::{KitArgs, absolute, location},
    recovery_report::{self, time},
    run_file::RunningNodeInfo,
};
use clap::{Args, Subcommand};
use medproof_basics::{
    code::Code,
    config::ObjectStoreConfig,
    error::NodeError,
    folder::{self, DataFolder, TaskTempDir},
    http_client,
};
use medproof_ledger::recovery_key;
use medproof_pharmacy::queries::status::types::NodeWarning;
use medproof_recovery::{
    BackupSettings, BackupStatus, REHEARSAL_TASK, RecoveryCode, RecoverySource, Replica, SetupRequest, Staging,
    storage_properties,
};
use serde_json::{Value, json};
use std::{
    env, fs,
    num::NonZeroU32,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

#[derive(Debug, Subcommand)]
pub(super) enum ContinuousBackupCommand {
    /// Back up every change from now on, and write the recovery kit. Repeat it to change the settings.
    Setup(SetupArgs),
    /// Show how current the continuous backup and the standby are.
    Status,
    /// Rehearse a recovery from the kit and the backup, without touching the node.
    Verify {
        /// The recovery kit. By default, this node's kit and code are used.
        #[arg(long, value_name = "FILE")]
        kit: Option<PathBuf>,
        #[command(flatten)]
        source: KitArgs,
    },
    /// Stop the continuous backup. Its files stay.
    Off {
        /// Confirm that a synchronous backup is lost for good, and that nobody will recover from it or promote its standby.
        #[arg(long)]
        force: bool,
    },
}

#[derive(Debug, Args)]
pub(super) struct SetupArgs {
    /// A folder on another machine or disk, or s3://BUCKET/PREFIX.
    to: String,
    /// The file for the recovery kit, apart from the node and from the backup.
    #[arg(long, value_name = "FILE")]
    kit: PathBuf,
    /// Wait for the backup before each answer and signature. A recovery then loses nothing and keeps the anchor, but the
    /// node only serves proofs while the backup is out of reach. A standby needs this.
    #[arg(long)]
    synchronous: bool,
    /// Stop waiting for a backup that is synchronous now.
    #[arg(long, conflicts_with = "synchronous")]
    asynchronous: bool,
    /// Hours between full backups; at first 24.
    #[arg(long, value_name = "HOURS")]
    full_every: Option<NonZeroU32>,
    /// The number of full backups to keep; at first 7.
    #[arg(long, value_name = "COUNT")]
    keep: Option<NonZeroU32>,
    /// The URL of the S3 server.
    #[arg(long, env = "AWS_ENDPOINT_URL", value_name = "URL")]
    endpoint: Option<String>,
    /// The S3 region.
    #[arg(long, env = "AWS_REGION")]
    region: Option<String>,
    /// The S3 access key ID.
    #[arg(long, env = "AWS_ACCESS_KEY_ID", value_name = "ID")]
    key_id: Option<String>,
    /// A file with the S3 secret key. Without it, `AWS_SECRET_ACCESS_KEY` is read.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// A PEM file with the CA certificates of the S3 server.
    #[arg(long, value_name = "FILE")]
    authorities: Option<PathBuf>,
}

impl ContinuousBackupCommand {
    pub(super) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (data, output) = (&context.folder, &context.output);
        if !matches!(self, Self::Verify { kit: Some(_), .. }) {
            super::recover::require_node(data)?;
        }
        match self {
            Self::Setup(arguments) => arguments.perform(context),
            Self::Status => status(context),
            Self::Verify { kit, source } => verify(context, kit.as_deref(), &source),
            Self::Off { force } => {
                control::perform(data, &ControlRequest::BackupOff { force })?;
                Ok(CommandOutput::lines(vec![output.phrase("recovery.off", &[])], json!({ "off": true })))
            }
        }
    }
}

impl SetupArgs {
    fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (data, output) = (&context.folder, &context.output);
        control::perform(data, &ControlRequest::BackupSetup(Box::new(self.request(data)?)))?;
        let (status, code) = (BackupStatus::read(data)?, RecoveryCode::load(data)?.to_text());
        let mut lines = status_lines(context, &status)?;
        lines.push(output.phrase("recovery.code", &[("code", &code), ("path", &RecoveryCode::path(data).display())]));
        Ok(CommandOutput::lines(lines, json!({ "backup": status_view(&status), "recovery_code": code })))
    }

    /// Builds the request. The mode and the schedule stay as they are unless an option changes them.
    fn request(self, data: &DataFolder) -> Result<SetupRequest> {
        let old = BackupSettings::load(data)?;
        let settings = BackupSettings {
            kit: absolute(&self.kit)?,
            synchronous: self.synchronous || (!self.asynchronous && old.as_ref().is_some_and(|old| old.synchronous)),
            full_every_hours: self.full_every.or(old.as_ref().map(|old| old.full_every_hours)).unwrap_or(DEFAULT_HOURS),
            keep: self.keep.or(old.map(|old| old.keep)).unwrap_or(DEFAULT_KEEP),
            identity: Vec::new(),
            recovered_identity: Vec::new(),
            storage: ObjectStoreConfig { url: location(&self.to)?, ..ObjectStoreConfig::default() },
        };
        let mut request = SetupRequest { settings, secret: None, authorities: None };
        if self.to.starts_with("s3://") {
            let secret = self.secret_file.as_deref().map(http_client::secret).transpose()?;
            request.secret = secret.or_else(|| env::var("AWS_SECRET_ACCESS_KEY").ok());
            if self.key_id.is_none() || request.secret.is_none() {
                return Err(NodeError::new(Code::NodeBackupCredentials).into());
            }
            let authorities = self.authorities.as_deref().map(folder::read).transpose()?;
            request.authorities = authorities.map(|pem| String::from_utf8_lossy(&pem).into_owned());
            let storage = &mut request.settings.storage;
            (storage.endpoint, storage.region, storage.key_id) = (self.endpoint, self.region, self.key_id);
        }
        Ok(request)
    }
}

fn verify(context: &CommandContext, kit: Option<&Path>, arguments: &KitArgs) -> Result<CommandOutput> {
    let data = &context.folder;
    let (source, code): (RecoverySource, _) = match kit {
        Some(kit) => (arguments.source(kit)?, arguments.code(&context.output)?),
        None => {
            let settings = BackupSettings::load(data)?.ok_or_else(|| NodeError::new(Code::NodeBackupOff))?;
            (arguments.source(&settings.kit)?, arguments.given_code()?.map_or_else(|| RecoveryCode::load(data), Ok)?)
        }
    };
    fs::create_dir_all(data.path()).map_err(|cause| NodeError::file(data.path(), &cause))?;
    let scratch = TaskTempDir::new(data, REHEARSAL_TASK)?;
    let report = Replica::open(Staging::create(&DataFolder::new(scratch.file("node")), source, &code)?)?.rehearse()?;
    // A backup that the node no longer writes to restores well, but without the node's newer work.
    let mut warnings = backup_warnings(context)?;
    warnings.retain(|warning| !warning.code.starts_with("node.standby."));
    let in_use = BackupSettings::load(data).ok().flatten().map(|settings| settings.storage.url);
    let other = in_use.filter(|url| !arguments.names_backup() && *url != report.location);
    let is_current = other.is_none() && !warnings.iter().any(NodeWarning::is_failure);
    let mut result = recovery_report::of_rehearsal(&context.output, &report, is_current);
    result.lines.extend(other.map(|url| context.output.phrase("recovery.other-location", &[("path", &url)])));
    add_warnings(&mut result, &warnings);
    Ok(result)
}

/// Shows the backup's state, with the running node's warnings about it.
fn status(context: &CommandContext) -> Result<CommandOutput> {
    let status = BackupStatus::read(&context.folder)?;
    let mut result = CommandOutput::lines(status_lines(context, &status)?, status_view(&status));
    add_warnings(&mut result, &backup_warnings(context)?);
    Ok(result)
}

fn backup_warnings(context: &CommandContext) -> Result<Vec<NodeWarning>> {
    let is_running = RunningNodeInfo::find(&context.folder)?.is_some();
    let mut warnings = if is_running { super::status::warnings(context)? } else { Vec::new() };
    warnings.retain(|warning| warning.check == "backup");
    Ok(warnings)
}

fn add_warnings(result: &mut CommandOutput, warnings: &[NodeWarning]) {
    result
        .lines
        .extend(warnings.iter().map(|one| format!("{} {}\n  {}", super::status::mark(one), one.detail, one.next)));
    result.exit |= u8::from(warnings.iter().any(NodeWarning::is_failure));
}

fn status_lines(context: &CommandContext, status: &BackupStatus) -> Result<Vec<String>> {
    let (data, output, settings) = (&context.folder, &context.output, &status.settings);
    let when = |time_ms: Option<u64>| time_ms.map_or_else(|| output.list(&[]), time);
    let mut lines = vec![
        output.phrase("recovery.location", &[("path", &settings.storage.url), ("time", &when(status.complete_ms))]),
        output.phrase(
            "recovery.full-backups",
            &[
                ("count", &status.full_ms.len()),
                ("time", &when(status.full_ms.first().copied())),
                ("hours", &settings.full_every_hours),
                ("keep", &settings.keep),
            ],
        ),
        output.phrase("recovery.kit", &[("path", &settings.kit.display())]),
        output.phrase(if settings.synchronous { "recovery.synchronous" } else { "recovery.asynchronous" }, &[]),
    ];
    let device = |path: &Path| fs::metadata(path).map(|metadata| metadata.dev()).ok();
    for path in [Path::new(&status.settings.storage.url), &status.settings.kit] {
        if device(path) == device(data.path()) {
            lines.push(output.phrase("recovery.same-disk", &[("path", &path.display())]));
        }
    }
    lines.extend(status.standby_ms.map(|seen| output.phrase("recovery.standby-seen", &[("time", &time(seen))])));
    lines.extend(recovery_key::commitment(data)?.is_none().then(|| output.phrase("paper-key.missing", &[])));
    let storage = storage_properties(data, settings)?;
    lines.extend(storage.is_versioned.then(|| output.phrase("recovery.storage-versioned", &[])));
    lines.extend(storage.is_locked.then(|| output.phrase("recovery.storage-locked", &[])));
    Ok(lines)
}

fn status_view(BackupStatus { settings, complete_ms, full_ms, standby_ms }: &BackupStatus) -> Value {
    json!({
        "location": settings.storage.url,
        "kit": settings.kit,
        "synchronous": settings.synchronous,
        "full_every_hours": settings.full_every_hours,
        "keep": settings.keep,
        "complete_ms": complete_ms,
        "full_ms": full_ms,
        "standby_ms": standby_ms,
    })
}

const DEFAULT_HOURS: NonZeroU32 = NonZeroU32::new(24).unwrap();
const DEFAULT_KEEP: NonZeroU32 = NonZeroU32::new(7).unwrap();

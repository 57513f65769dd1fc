//! `medproof standby`: a second server that follows a node's backup and can take its place.

use super::{
    CommandContext,
    output::{CommandOutput, Result},
    recover::{NewNodeArgs, TakeoverArgs},
    recovery_report,
    run::{RunArgs, StopSignals, block_on, runtime_error},
    run_file::RunningNodeInfo,
};
use clap::Subcommand;
use medproof_basics::{
    code::Code,
    error::{self, NodeError},
    folder::DataFolder,
};
use medproof_recovery::{Replica, Staging};
use serde_json::json;
use std::{
    fs::File,
    io::{self, Write},
    thread,
    time::{Duration, Instant},
};
use tokio::{
    signal::unix::{SignalKind, signal},
    task::block_in_place,
};

#[derive(Debug, Subcommand)]
pub(crate) enum StandbyCommand {
    /// Make an empty data folder the standby of a node with a synchronous backup.
    Setup(NewNodeArgs),
    /// Keep the standby up to date. After a promotion, run as the node.
    Run,
    /// Make the standby the node. The old primary can never run again.
    Promote(TakeoverArgs),
}

impl StandbyCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (data, output) = (&context.folder, &context.output);
        match self {
            Self::Setup(arguments) => {
                Replica::open(arguments.stage(context)?)?.follow()?;
                Ok(CommandOutput::lines(
                    vec![output.phrase("recovery.standby-ready", &[])],
                    json!({ "data": data.path() }),
                ))
            }
            Self::Run => run(context),
            Self::Promote(arguments) => {
                let report = Replica::open(Staging::open(data)?)?.take_over(arguments.options(true))?;
                let next = if wait_for_node(data)? { "recovery.next-address" } else { "recovery.next-run" };
                recovery_report::of_takeover(context, &report, next)
            }
        }
    }
}

fn run(context: &CommandContext) -> Result<CommandOutput> {
    let data = &context.folder;
    if !data.genesis().exists() {
        Staging::open(data)?;
    }
    let _running = try_lock(data)?.ok_or_else(|| NodeError::new(Code::NodeStandbyRunning))?;
    let mut is_promoted = false;
    let stopped = block_on(async {
        let (signals, _ignored) =
            (StopSignals::listen().map_err(runtime_error)?, signal(SignalKind::hangup()).map_err(runtime_error)?);
        is_promoted = tokio::select! {
            () = follow_until_promoted(context) => true,
            () = signals.recv() => false,
        };
        Ok(CommandOutput::lines(
            vec![context.output.phrase("recovery.standby-stopped", &[])],
            json!({ "promoted": false }),
        ))
    })?;
    if is_promoted { RunArgs::default().perform(context) } else { Ok(stopped) }
}

/// Follows the backup, and reports each change between working and failing.
async fn follow_until_promoted(context: &CommandContext) {
    let (data, output) = (&context.folder, &context.output);
    let mut last = None;
    while !data.genesis().exists() {
        let result = block_in_place(|| Replica::open(Staging::open(data)?)?.follow());
        if data.genesis().exists() {
            return;
        }
        let code = result.as_ref().err().map(NodeError::code);
        if last.replace(code) != Some(code) {
            let text = result.map_or_else(
                |error| output.render(&(&error).into()),
                |()| output.phrase("recovery.standby-current", &[]),
            );
            // A log that cannot be written must not stop the standby.
            let _ = writeln!(io::stderr(), "{text}");
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Waits until a running `standby run` serves as the node. Returns false if there is none, or if it does not start.
fn wait_for_node(data: &DataFolder) -> Result<bool> {
    let start = Instant::now();
    while try_lock(data)?.is_none() && start.elapsed() < START_TIMEOUT {
        if RunningNodeInfo::find(data)?.is_some() {
            return Ok(true);
        }
        thread::sleep(Duration::from_millis(100));
    }
    Ok(false)
}

/// Takes the lock that `standby run` holds, unless another process has it.
fn try_lock(data: &DataFolder) -> error::Result<Option<File>> {
    let path = data.path().join("standby.lock");
    let file = File::create(&path).map_err(|cause| NodeError::file(&path, &cause))?;
    Ok(file.try_lock().is_ok().then_some(file))
}

const POLL_INTERVAL: Duration = Duration::from_secs(2);
const START_TIMEOUT: Duration = Duration::from_secs(120);

//! `medproof testnet`: a whole network on this machine, for trying out node failures.

mod command;
mod genesis;
mod process;
mod relay;

use super::{
    CommandContext,
    output::{CommandOutput, OutputMessage, Result},
    run::{StopSignals, block_on},
    run_file::RunningNodeInfo,
    status,
};
use clap::Args;
use command::NodeCommand;
use medproof_basics::{code::Code, error::NodeError, folder::DataFolder};
use process::TestnetProcess;
use rustix::process::Signal;
use serde_json::json;
use std::{path::PathBuf, sync::Arc, time::Duration};
use tokio::{sync::mpsc, task::block_in_place};

/// Run several nodes on this machine. Type commands to stop, pause or cut off one.
#[derive(Debug, Args)]
pub(crate) struct TestnetArgs {
    /// The number of validators.
    #[arg(value_parser = clap::value_parser!(u8).range(1..=10))]
    validators: u8,
    /// The number of additional follower nodes.
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u8).range(..=5))]
    followers: u8,
    /// The folder for the nodes' data. An existing network is resumed.
    #[arg(long, value_name = "DIR", default_value = "./medproof-testnet")]
    dir: PathBuf,
    /// Start with this older binary and the first rules version, to try an upgrade.
    #[arg(long, value_name = "FILE")]
    program: Option<PathBuf>,
    /// Delay all traffic between the nodes by this many milliseconds in each direction.
    #[arg(long, value_name = "MS", default_value_t = 0)]
    delay_ms: u16,
}

impl TestnetArgs {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let program = self.program.clone().map_or_else(current_binary, Ok)?;
        let node =
            |number| TestnetProcess::new(DataFolder::new(self.dir.join(format!("node-{number}"))), program.clone());
        let mut nodes: Vec<TestnetProcess> = (1..=self.validators + self.followers).map(node).collect();
        nodes.iter().try_for_each(|node| RunningNodeInfo::require_stopped(&node.folder))?;
        genesis::create_folders(&self.dir, &nodes, self.validators.into(), self.program.is_some())?;
        block_on(async {
            let stop = StopSignals::listen_in_foreground().map_err(runtime_error)?;
            relay::connect(&nodes, Duration::from_millis(self.delay_ms.into())).await?;
            let ended = tokio::select! {
                ended = command_loop(context, &mut nodes) => ended,
                () = stop.recv() => Ok(()),
            };
            futures_util::future::join_all(nodes.iter_mut().map(|node| node.end(Signal::TERM))).await;
            ended.map(|()| {
                CommandOutput::message(
                    OutputMessage::new("cli.testnet.ended").with("path", self.dir.display()),
                    json!({}),
                )
            })
        })
    }
}

/// Starts the nodes, then executes commands from standard input.
async fn command_loop(context: &CommandContext, nodes: &mut [TestnetProcess]) -> Result<()> {
    let mut lines = Vec::new();
    for node in nodes.iter_mut() {
        lines.push(node.start().await?);
    }
    let folders: Vec<_> = nodes.iter().map(|node| node.folder.path()).collect();
    let _ = context.output.show(&CommandOutput {
        lines,
        ..CommandOutput::message(OutputMessage::new("cli.testnet"), json!({ "nodes": folders }))
    });
    let mut input = input();
    while let Some(line) = input.recv().await.filter(|line| line.trim() != "quit") {
        let _ = match execute(context, nodes, &line).await {
            Ok(answer) => context.output.show(&answer),
            Err(failure) => context.output.fail(&failure),
        };
    }
    Ok(())
}

async fn execute(context: &CommandContext, nodes: &mut [TestnetProcess], line: &str) -> Result<CommandOutput> {
    let unknown = NodeError::new(Code::CliTestnetOrder).with("count", nodes.len());
    let (command, node) =
        NodeCommand::parse(line).and_then(|(command, index)| Some((command, nodes.get_mut(index)?))).ok_or(unknown)?;
    match command {
        NodeCommand::Status => {
            let node_context = CommandContext {
                folder: node.folder.clone(),
                output: context.output,
                attempt: Arc::clone(&context.attempt),
                warnings: context.warnings.clone(),
                extra_headers: Vec::new(),
            };
            return block_in_place(|| status::perform(&node_context));
        }
        NodeCommand::Stop => node.end(Signal::TERM).await,
        NodeCommand::Kill => node.end(Signal::KILL).await,
        NodeCommand::Pause => node.signal(Signal::STOP),
        NodeCommand::Resume => node.signal(Signal::CONT),
        NodeCommand::Cut(is_cut) => node.is_cut.send_modify(|was| *was = is_cut),
        NodeCommand::Clock(seconds) => node.clock_shift_s = seconds,
        NodeCommand::Upgrade => node.program = current_binary()?,
        NodeCommand::Start => {}
    }
    let status_line = match command {
        NodeCommand::Start | NodeCommand::Clock(_) | NodeCommand::Upgrade => node.start().await?,
        _ => context.output.detail(&OutputMessage::new("cli.testnet.done").with("name", line.trim())),
    };
    Ok(CommandOutput::lines(vec![status_line], json!({ "done": line.trim() })))
}

/// Streams lines from standard input. They are read on a separate thread, because a pending read would otherwise block
/// the runtime's shutdown.
fn input() -> mpsc::Receiver<String> {
    let (sender, lines) = mpsc::channel(1);
    std::thread::spawn(move || {
        let mut lines = std::io::stdin().lines().map_while(std::io::Result::ok).filter(|line| !line.trim().is_empty());
        lines.try_for_each(|line| sender.blocking_send(line))
    });
    lines
}

fn current_binary() -> Result<PathBuf> {
    Ok(std::env::current_exe().map_err(runtime_error)?)
}

fn runtime_error(cause: std::io::Error) -> NodeError {
    NodeError::new(Code::CliRuntime).with("cause", cause)
}

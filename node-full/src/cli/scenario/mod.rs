//! `medproof scenario`: scenarios that run against their own node's API, with a proof at each step.
//!
//! ```text
//! DIR/node/     the data folder of the node: a chain of the demonstration's members that begins now
//! DIR/proofs/   the anchor and one proof per table row, for `medproof verify`
//! ```

mod contracts;
mod goods;
mod hospital;
mod node;
mod recorder;
mod step;

use super::{
    CommandContext,
    output::{CommandOutput, OutputMessage, Printer, Result},
    progress,
    run::block_on,
};
use clap::{Args, Subcommand};
use hospital::HospitalScenario;
use medproof_basics::{code::Code, error::NodeError};
use node::ScenarioNode;
use serde_json::json;
use std::path::{Path, PathBuf};
use step::StepReport;

/// Run a scenario on its own node, with a proof at each step.
#[derive(Debug, Subcommand)]
pub(crate) enum ScenarioCommand {
    /// A hospital orders 500 packs. It receives 498, plus one meant for another hospital.
    Hospital(HospitalArgs),
}

/// A hospital orders 500 packs. It receives 498, plus one meant for another hospital.
#[derive(Debug, Args)]
pub(crate) struct HospitalArgs {
    /// The folder to create for the node and proofs; defaults to a temporary one.
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
}

impl ScenarioCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let Self::Hospital(hospital) = self;
        let folder = hospital.out.unwrap_or_else(|| std::env::temp_dir().join(temporary_name()));
        let language = context.output.language();
        block_on(async {
            let mut node = ScenarioNode::open(&folder, language).await?;
            let bar = progress::bar(hospital::STEPS.len() as u64);
            let scenario = HospitalScenario::new(node.endpoints()?, &folder)?;
            let joined = tokio::task::spawn_blocking(move || {
                let steps = scenario.run(|| bar.inc(1));
                bar.finish_and_clear();
                steps
            });
            let steps = tokio::select! {
                joined = joined => joined.map_err(|cause| NodeError::new(Code::NodeStopped).caused_by(cause))?,
                error = node.ended() => Err(error.into()),
            };
            node.stop().await;
            Ok(scenario_output(&context.output, &folder, &steps?))
        })
    }
}

fn scenario_output(output: &Printer, folder: &Path, steps: &[StepReport]) -> CommandOutput {
    let proofs = folder.join(recorder::PROOFS);
    let message = OutputMessage::new("cli.scenario.done")
        .with("count", steps.iter().map(|step| step.proofs.len()).sum::<usize>());
    let view = json!({
        "folder": folder,
        "anchor": proofs.join(recorder::ANCHOR),
        "steps": steps.iter().map(|step| step.view(output, &proofs)).collect::<Vec<_>>(),
    });
    CommandOutput {
        lines: step::table(output, steps),
        ..CommandOutput::message(message.with("path", proofs.display()), view)
    }
}

fn temporary_name() -> String {
    format!("medproof-scenario-{}-{}", jiff::Timestamp::now().as_millisecond(), std::process::id())
}

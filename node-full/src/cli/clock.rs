//! `medproof clock`: confirms a jump of the machine's clock.

use super::{
    CommandContext,
    confirm::ConfirmationArgs,
    output::{CommandOutput, OutputMessage, Result},
};
use clap::Subcommand;
use medproof_basics::{
    clock::{Clock, format_second},
    code::Code,
    error::NodeError,
};
use medproof_server::status::service::clock_guard;
use serde_json::json;

#[derive(Debug, Subcommand)]
pub(crate) enum ClockCommand {
    /// Confirm that this machine's date and time are right; the node may be running.
    Confirm(ConfirmationArgs),
}

impl ClockCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let (Self::Confirm(confirmation), data) = (self, &context.folder);
        if !data.genesis().exists() {
            return Err(NodeError::new(Code::CliNoNode).with("path", data.path().display()).into());
        }
        let now = Clock::wall().now();
        confirmation.require_for(&context.output, "ask.clock-confirm", || format_second(now))?;
        clock_guard::confirm(data)?;
        let message = OutputMessage::new("cli.clock.confirmed").with("found", format_second(now));
        Ok(CommandOutput::message(message, json!({ "time_ms": now.0 })))
    }
}

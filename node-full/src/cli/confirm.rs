//! Asks for confirmation before a change that is hard to reverse. Without a terminal, as in a script, nothing is asked.

use super::output::{Printer, Result};
use clap::Args;
use medproof_basics::{code::Code, error::NodeError, text::printable};
use std::{
    fmt,
    io::{self, IsTerminal},
};

/// The `--yes` option.
#[derive(Args)]
pub(crate) struct ConfirmationArgs {
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
}

impl ConfirmationArgs {
    /// Asks `question` on a terminal, and fails unless the user agrees.
    pub(super) fn require(&self, question: impl FnOnce() -> String) -> Result<()> {
        if self.yes || !is_interactive() || ask(&question()) {
            Ok(())
        } else {
            Err(NodeError::new(Code::CliCancelled).into())
        }
    }

    /// Returns true if the user agreed in advance, without seeing the question.
    pub(super) const fn is_given(&self) -> bool {
        self.yes
    }

    /// Returns true if the user has agreed already, or can be asked.
    pub(super) fn is_possible(&self) -> bool {
        self.yes || is_interactive()
    }

    /// Like `require`, but the question is the translated phrase `key`. `target` supplies the text for the phrase's
    /// `{target}` placeholder, and is called only if the question is shown.
    pub(super) fn require_for(&self, output: &Printer, key: &str, target: impl FnOnce() -> String) -> Result<()> {
        self.require(|| output.phrase(key, &[("target", &target())]))
    }
}

/// Omits the `--yes` flag. A command's `Debug` text is used to recognise reruns, and a rerun that adds `--yes` must
/// count as the same command.
impl fmt::Debug for ConfirmationArgs {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Confirmation")
    }
}

/// Returns true if a person can see a question and answer it.
pub(super) fn is_interactive() -> bool {
    io::stdin().is_terminal() && io::stderr().is_terminal()
}

/// Prints a question on standard error, and returns true if the answer is yes.
pub(super) fn ask(question: &str) -> bool {
    eprint!("{} [y/N] ", printable(question));
    let mut line = String::new();
    io::stdin().read_line(&mut line).is_ok() && matches!(line.trim().to_lowercase().as_str(), "y" | "yes" | "是")
}

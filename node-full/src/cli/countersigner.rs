//! The option with which a second person confirms any command about a controlled medicine.

use super::{output::Printer, recover::prompt};
use clap::Args;
use medproof_server::http::{countersigner::HEADER, path_segment};

/// The second person.
#[derive(Debug, Args)]
pub(super) struct CountersignerArgs {
    /// The account of the second person who confirms a controlled medicine. Asks for their password.
    #[arg(long, global = true, value_name = "ACCOUNT")]
    countersigner: Option<String>,
}

impl CountersignerArgs {
    /// Reads the password and returns the request header, if the option is given.
    pub(super) fn header(&self, output: &Printer) -> Option<(&'static str, String)> {
        let name = path_segment(self.countersigner.as_deref()?);
        Some((HEADER, format!("name={name}&password={}", path_segment(&prompt(output, "ask.countersigner")))))
    }
}

//! `medproof token`, and the tokens that other commands use to call the API.

use super::{
    CommandContext,
    output::{CommandOutput, Result},
    run_file::RunningNodeInfo,
};
use clap::Args;
use medproof_basics::{clock::Clock, config::Config, error, folder::DataFolder};
use medproof_core::identity::MemberId;
use medproof_ledger::genesis_file;
use medproof_server::{
    access::{Caller, PurposeOfUse, StaffRole},
    auth::service::token::issuer_in,
};
use serde_json::json;

/// Issue a token for a person or a client application.
#[derive(Debug, Args)]
pub(crate) struct TokenArgs {
    /// The bearer's name, as shown in the audit log.
    #[arg(long)]
    subject: String,
    /// The bearer's staff role; may be given more than once.
    #[arg(long = "staff", required = true)]
    staff: Vec<StaffRole>,
    /// The purpose of use for requests made with this token.
    #[arg(long)]
    purpose: Option<PurposeOfUse>,
    /// The lifetime in hours, at most 12.
    #[arg(long, default_value_t = 8)]
    hours: u8,
    /// The member that the bearer acts for; defaults to the node's own.
    #[arg(long)]
    member: Option<u32>,
    /// Print a URL that opens the running node's console with this token.
    #[arg(long)]
    link: bool,
}

impl TokenArgs {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        medproof_basics::text::check_name("--subject", &self.subject)?;
        let member = self.member.map_or_else(|| own_member(&context.folder), |number| Ok(MemberId(number)))?;
        let caller = Caller { subject: self.subject, member, staff: self.staff, purpose: self.purpose };
        let token = issue(&context.folder, &caller, self.hours)?;
        if self.link {
            // Browsers do not send the URL fragment, so the token stays out of requests.
            let link = format!("{}/console/#token={token}", RunningNodeInfo::required(&context.folder)?.api);
            return Ok(CommandOutput::lines(vec![link.clone()], json!({ "link": link, "hours": self.hours })));
        }
        Ok(CommandOutput::lines(vec![token.clone()], json!({ "token": token, "hours": self.hours })))
    }
}

/// Issues a short-lived token for `member` (by default the node's own) with every staff role except regulator and
/// patient. Anyone who can read the data folder can issue one.
pub(crate) fn for_cli(folder: &DataFolder, member: Option<MemberId>) -> error::Result<String> {
    let staff = StaffRole::ALL
        .into_iter()
        .filter(|staff| !matches!(staff, StaffRole::Regulator | StaffRole::Patient))
        .collect();
    let member = member.map_or_else(|| own_member(folder), Ok)?;
    let caller = Caller { subject: "cli".into(), member, staff, purpose: Some(PurposeOfUse::Treat) };
    issue(folder, &caller, 1)
}

/// Issues a short-lived regulator token, which is effective only if the folder's member is a regulator.
pub(super) fn for_regulator(folder: &DataFolder) -> error::Result<String> {
    let staff = vec![StaffRole::Regulator, StaffRole::Admin];
    let caller =
        Caller { subject: "cli".into(), member: own_member(folder)?, staff, purpose: Some(PurposeOfUse::Hoperat) };
    issue(folder, &caller, 1)
}

/// Issues a short-lived operator token, which can read the audit entries of all members.
pub(super) fn for_operator(folder: &DataFolder) -> error::Result<String> {
    let caller =
        Caller { subject: "cli".into(), member: own_member(folder)?, staff: vec![StaffRole::Auditor], purpose: None };
    issuer_in(folder, &genesis_file::stored(folder)?)?.issue_for_operator(&caller, Clock::wall().now(), 1)
}

fn issue(folder: &DataFolder, caller: &Caller, hours: u8) -> error::Result<String> {
    issuer_in(folder, &genesis_file::stored(folder)?)?.issue(caller, Clock::wall().now(), hours)
}

/// Returns the member that the folder's node acts for.
pub(super) fn own_member(folder: &DataFolder) -> error::Result<MemberId> {
    Ok(Config::load(folder)?.member.id())
}

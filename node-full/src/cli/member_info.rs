//! A member's details as arguments, and the message about its admission.

use super::{
    CommandContext,
    labels::DisplayNameResolver,
    output::{CommandOutput, Result},
};
use clap::Args;
use medproof_server::members::types::{NewMember, Role};

/// A member's names and identifiers.
#[derive(Clone, Debug, Args, serde::Deserialize, serde::Serialize)]
pub(crate) struct MemberInfoArgs {
    /// The name in Chinese.
    #[arg(long)]
    pub(super) name_zh: String,
    /// The name in English.
    #[arg(long)]
    pub(super) name_en: String,
    /// Its Global Location Number.
    #[arg(long, default_value = "")]
    pub(super) gln: String,
    /// The domain of a web shop; may be given more than once.
    #[arg(long = "domain")]
    pub(super) domains: Vec<String>,
}

impl MemberInfoArgs {
    /// Describes a new member, without its key.
    pub(super) fn member(self, member: u32, roles: Vec<Role>) -> NewMember {
        let Self { name_zh, name_en, gln, domains } = self;
        NewMember { member, roles, name_zh, name_en, gln, domains, key: String::new(), signature: String::new() }
    }
}

pub(super) fn admitted(context: &CommandContext, new: &NewMember, receipt: serde_json::Value) -> Result<CommandOutput> {
    let labels = DisplayNameResolver::new(context);
    context.output.recorded(
        "done.member-add",
        &[("member", &labels.member(new.member)), ("roles", &labels.roles(&new.roles))],
        receipt,
    )
}

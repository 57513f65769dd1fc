//! `medproof entry`: prints a founding member's entry for a chain's `genesis.toml`.

use super::{
    CommandContext,
    member_info::MemberInfoArgs,
    output::{CommandOutput, Result},
};
use clap::Args;
use medproof_basics::{code::Code, error::NodeError, text::check_name};
use medproof_core::identity::MemberId;
use medproof_ledger::{
    genesis_file::{GenesisValidatorEntry, MemberEntry},
    node::founding_keys,
};
use medproof_server::members::types::Role;
use serde::Serialize;
use serde_json::json;

/// Generate a founder's keys, and print its entry for the `genesis.toml` of a new chain.
#[derive(Debug, Args)]
pub(crate) struct GenesisEntryCommand {
    /// The member's number, different for each founder.
    member: u32,
    /// A role of the member; may be given more than once.
    #[arg(long = "role", value_enum, required = true)]
    roles: Vec<Role>,
    #[command(flatten)]
    names: MemberInfoArgs,
}

/// The entry, with fields named after the tables of `genesis.toml`.
#[derive(Serialize)]
struct GenesisFileFragment {
    validator: [GenesisValidatorEntry; 1],
    member: [MemberEntry; 1],
}

impl GenesisEntryCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        check_name("--name-zh", &self.names.name_zh)?;
        check_name("--name-en", &self.names.name_en)?;
        let (key, validator) = founding_keys(&context.folder, MemberId(self.member))?;
        let member = MemberEntry { domains: self.names.domains, ..MemberEntry::new(&key, &self.roles, "") };
        let member =
            MemberEntry { name_zh: self.names.name_zh, name_en: self.names.name_en, gln: self.names.gln, ..member };
        let tables =
            GenesisFileFragment { validator: [GenesisValidatorEntry { key: validator, power: 1 }], member: [member] };
        let text = toml::to_string(&tables).map_err(|cause| NodeError::new(Code::NodeGenesis).caused_by(cause))?;
        let view = json!({ "validator": tables.validator, "member": tables.member });
        Ok(CommandOutput::lines(text.lines().map(str::to_owned).collect(), view))
    }
}

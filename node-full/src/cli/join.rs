//! `medproof join`: adds this node to the network file that the members share. `run --network` starts the node from
//! that file.

use super::{
    CommandContext,
    invitation::Invitation,
    output::{CommandOutput, OutputMessage, Result},
    peer::listen_for,
    run::RunArgs,
};
use clap::Args;
use medproof_basics::{
    code::Code,
    config::Config,
    error::{self, NodeError},
    folder::DataFolder,
    text::check_name,
};
use medproof_core::identity::MemberId;
use medproof_ledger::{
    genesis_file::{GenesisFile, GenesisValidatorEntry, MemberEntry, first_anchor},
    joining,
    network_file::{NetworkConfigFile, NodeEntry},
    node::{founding_keys, peer_name},
};
use medproof_server::members::types::Role;
use serde_json::json;
use std::{net::SocketAddr, path::PathBuf};

/// Add this node to a network file: as a founder, or later as a follower.
#[derive(Debug, Args)]
pub(crate) struct JoinCommand {
    /// An invitation, or the network file that the members share.
    file: PathBuf,
    /// The address at which other nodes reach this one.
    #[arg(long, value_name = "HOST:PORT")]
    address: String,
    /// Create the file, for a chain of this name.
    #[arg(long, value_name = "NAME", requires = "founders")]
    chain: Option<String>,
    /// The number of founders of the new chain.
    #[arg(long, requires = "chain", value_parser = clap::value_parser!(u16).range(1..))]
    founders: Option<u16>,
    /// A role of the member; may be given more than once.
    #[arg(long = "role", value_enum, requires_all = ["name_zh", "name_en"])]
    roles: Vec<Role>,
    /// The name in Chinese.
    #[arg(long, requires = "roles")]
    name_zh: Option<String>,
    /// The name in English.
    #[arg(long, requires = "roles")]
    name_en: Option<String>,
    /// The ID of the member that owns this node, if the node joins after the chain was founded.
    #[arg(long, conflicts_with = "roles")]
    member: Option<u32>,
    /// The listen address for the web pages and API.
    #[arg(long, value_name = "ADDRESS")]
    api: Option<SocketAddr>,
    /// Start the node at once.
    #[arg(long)]
    run: bool,
}

impl JoinCommand {
    pub(crate) fn perform(mut self, context: &CommandContext) -> Result<CommandOutput> {
        self.require_usable_names()?;
        let data = &context.folder;
        let invitation = Invitation::find(&self.file);
        self.member = invitation.as_ref().map(|it| it.member).or(self.member);
        let mut file = invitation.as_ref().map_or_else(|| self.read(), |it| Ok(it.network.clone()))?;
        let mut config = Config::load(data)?;
        config.consensus.listen = listen_for(&self.address)?;
        config.api.listen = self.api.unwrap_or(config.api.listen);
        if !file.nodes.is_empty() {
            file.require_chain_of(data, &self.file)?;
        }
        data.create()?;
        let entry = self.add_node(data, &mut file)?;
        let fingerprint = (file.missing() == 0).then(|| fingerprint(&file)).transpose()?;
        config.member.number = entry.member.unwrap_or(config.member.number);
        // Save only if the configuration is new or changed, because saving drops the operator's comments from the file.
        if !data.config().exists() || config != Config::load(data)? {
            config.save(data)?;
        }
        if let Some(invitation) = invitation {
            file.save(&data.network())?;
            joining::adopt(data, &data.network())?;
            return self.finish(context, invitation.reply(context, &self.file, entry.peer)?, None);
        }
        file.save(&self.file)?;
        let message = match &fingerprint {
            None => OutputMessage::new("cli.join.pass-on").with("count", file.missing()),
            Some(print) => OutputMessage::new(if entry.validator.is_some() { "cli.join" } else { "cli.join.later" })
                .with("fingerprint", print)
                .with("address", &entry.peer),
        };
        let view = json!({ "peer": entry.peer, "member": entry.member, "missing": file.missing(), "fingerprint": fingerprint });
        let answer = CommandOutput::message(message.with("path", self.file.display()), view);
        self.finish(context, answer, Some(self.file.clone()))
    }

    fn finish(
        &self,
        context: &CommandContext,
        answer: CommandOutput,
        network: Option<PathBuf>,
    ) -> Result<CommandOutput> {
        if !self.run {
            return Ok(answer);
        }
        let _ = context.output.show(&answer);
        RunArgs { network, clock_shift: 0 }.perform(context)
    }

    /// Validates the names now, because the genesis cannot be corrected later.
    fn require_usable_names(&self) -> error::Result {
        for (option, name, max_bytes) in
            [("--chain", &self.chain, 64), ("--name-zh", &self.name_zh, 200), ("--name-en", &self.name_en, 200)]
        {
            if name
                .as_ref()
                .is_some_and(|name| name.trim().is_empty() || name.len() > max_bytes || name.contains(char::is_control))
            {
                return Err(NodeError::new(Code::CliJoinName).with("key", option).with("len", max_bytes));
            }
            check_name(option, name.as_deref().unwrap_or_default())?;
        }
        Ok(())
    }

    fn read(&self) -> error::Result<NetworkConfigFile> {
        let Some((name, founders)) = self.chain.as_ref().zip(self.founders) else {
            return if self.file.exists() {
                NetworkConfigFile::load(&self.file)
            } else {
                Err(self.error(Code::CliJoinNoFile))
            };
        };
        if !self.file.exists() {
            return Ok(NetworkConfigFile {
                founders,
                genesis: GenesisFile::new(name, jiff::Timestamp::now()),
                nodes: Vec::new(),
            });
        }
        let file = NetworkConfigFile::load(&self.file)?;
        if (&file.genesis.name, file.founders) == (name, founders) {
            Ok(file)
        } else {
            Err(self.error(Code::CliExists))
        }
    }

    /// Adds the node to `file`, or updates its existing entry.
    fn add_node(&self, data: &DataFolder, file: &mut NetworkConfigFile) -> error::Result<NodeEntry> {
        let name = peer_name(data)?;
        let before = file.node(name).cloned();
        file.nodes.retain(|node| node.name() != Some(name));
        if file.nodes.iter().any(|node| node.peer().is_ok_and(|peer| peer.host_port() == self.address)) {
            return Err(self.error(Code::CliJoinAddressTaken).with("address", &self.address));
        }
        let (member, validator) = before.map_or((None, None), |entry| (entry.member, entry.validator));
        let mut entry =
            NodeEntry { peer: format!("{name}@{}", self.address), member: self.member.or(member), validator };
        match (self.roles.is_empty(), file.missing()) {
            (true, 1..) if entry.validator.is_none() => return Err(self.error(Code::CliJoinFounder)),
            (true, _) => {}
            (false, 0)
                if file
                    .genesis
                    .members
                    .iter()
                    .any(|known| Some(known.number) == member && *known == self.named(known.clone())) => {}
            (false, 0) => return Err(self.error(Code::CliJoinFounded)),
            (false, _) => self.add_founder(data, &mut file.genesis, &mut entry)?,
        }
        file.nodes.push(entry.clone());
        Ok(entry)
    }

    fn add_founder(&self, data: &DataFolder, genesis: &mut GenesisFile, entry: &mut NodeEntry) -> error::Result {
        let highest = genesis.members.iter().map(|member| member.number).max().unwrap_or(0);
        let number = *entry.member.get_or_insert(highest.saturating_add(1));
        let (key, validator) = founding_keys(data, MemberId(number))?;
        genesis.members.retain(|member| member.number != number);
        genesis.members.push(self.named(MemberEntry::new(&key, &[], "")));
        if entry.validator.replace(validator.clone()).is_none() {
            genesis.validators.push(GenesisValidatorEntry { key: validator, power: 1 });
        }
        Ok(())
    }

    fn named(&self, member: MemberEntry) -> MemberEntry {
        let [name_zh, name_en] = [&self.name_zh, &self.name_en].map(|name| name.clone().unwrap_or_default());
        MemberEntry { roles: self.roles.clone(), name_zh, name_en, ..member }
    }

    fn error(&self, code: Code) -> NodeError {
        NodeError::new(code).with("path", self.file.display())
    }
}

fn fingerprint(file: &NetworkConfigFile) -> error::Result<String> {
    Ok(first_anchor(&file.genesis.genesis()?)?.fingerprint())
}

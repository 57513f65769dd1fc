//! Admits a member with its own node through one invitation and one reply.
//!
//! ```text
//! member invite ─► invitation ─► join ─► reply, and its fingerprint by telephone ─► member admit
//! ```
//!
//! The inviting node keeps the names and roles, so a reply cannot change them.

use super::{
    CommandContext,
    approval::ApprovalArgs,
    confirm::ConfirmationArgs,
    labels::DisplayNameResolver,
    member_info::MemberInfoArgs,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    peer,
};
use clap::Args;
use medproof_basics::{
    code::Code,
    error::{self, NodeError},
    folder::{self, DataFolder},
    keyring::{self, MemberKey, to_hex},
};
use medproof_core::{hash::sha256, identity::MemberId, keys::KeyNumber};
use medproof_ledger::network_file::NetworkConfigFile;
use medproof_server::members::types::{MemberList, NewMember, Role};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::path::{Path, PathBuf};

/// The file that a future member gets. It has no secrets.
#[derive(Deserialize, Serialize)]
pub(super) struct Invitation {
    pub(super) member: u32,
    roles: Vec<Role>,
    names: MemberInfoArgs,
    pub(super) network: NetworkConfigFile,
}

/// The file that it sends back.
#[derive(Deserialize, Serialize)]
struct Reply {
    member: u32,
    peer: String,
    key: String,
    signature: String,
}

impl Invitation {
    /// Reads an invitation. Returns `None` for any other file.
    pub(super) fn find(path: &Path) -> Option<Self> {
        folder::read_toml(path).ok()
    }

    /// Creates the member's first key unless it exists, and writes the reply next to the invitation at `path`.
    pub(super) fn reply(&self, context: &CommandContext, path: &Path, peer: String) -> Result<CommandOutput> {
        let member = MemberId(self.member);
        let name = keyring::member_file(Path::new(""), member, KeyNumber(1)).display().to_string();
        let key = MemberKey::new(member, KeyNumber(1), &keyring::secret_or_new(&context.folder, &name)?);
        let signature = to_hex(&key.register(&self.network.genesis.genesis()?.chain_id()).0);
        let reply = Reply { member: self.member, peer, key: to_hex(&key.public().0), signature };
        let path = path.with_extension("reply.toml");
        save(&path, &reply)?;
        let fingerprint = self.fingerprint(&reply)?;
        let text = context.output.phrase(
            "done.invitation-reply",
            &[("member", &self.label(context)), ("path", &path.display()), ("fingerprint", &fingerprint)],
        );
        Ok(CommandOutput::lines(
            vec![text],
            json!({ "member": self.member, "reply": path, "fingerprint": fingerprint }),
        ))
    }

    /// Hashes the chain, the member and the reply, so that one comparison checks both files.
    fn fingerprint(&self, reply: &Reply) -> error::Result<String> {
        let chain = to_hex(&self.network.genesis.genesis()?.chain_id().0);
        let digest = sha256(json!([chain, self.roles, self.names, reply]).to_string().as_bytes());
        Ok(Vec::from_iter(digest.0.chunks(2).take(FINGERPRINT_GROUPS).map(to_hex)).join("-"))
    }

    fn label(&self, context: &CommandContext) -> String {
        let labels = DisplayNameResolver::new(context);
        let name = labels.pick(self.names.name_zh.clone(), self.names.name_en.clone());
        format!("{} ({})", medproof_basics::text::printable_name(&name), labels.roles(&self.roles))
    }
}

/// A future member.
#[derive(Debug, Args)]
pub(crate) struct InviteArgs {
    /// The invitation file to write.
    file: PathBuf,
    /// The address at which other nodes reach this one.
    #[arg(long, value_name = "HOST:PORT")]
    address: String,
    /// A role of the member; may be given more than once.
    #[arg(long = "role", value_enum, required = true)]
    roles: Vec<Role>,
    #[command(flatten)]
    names: MemberInfoArgs,
}

impl InviteArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let data = &context.folder;
        if self.file.exists() {
            return Err(NodeError::new(Code::CliExists).with("path", self.file.display()).into());
        }
        let known = typed::<MemberList>(&node.get("/v1/members", &[])?)?.members;
        let is_free = |number: &u32| known.iter().all(|it| it.member != *number) && !own_copy(data, *number).exists();
        let member = (1..u32::MAX).find(is_free).unwrap_or(u32::MAX);
        let network = peer::network_file(data, &self.address)?;
        let invitation = Invitation { member, roles: self.roles, names: self.names, network };
        save(&self.file, &invitation)?;
        save(&own_copy(data, member), &invitation)?;
        let text = context
            .output
            .phrase("done.invitation", &[("member", &invitation.label(context)), ("path", &self.file.display())]);
        Ok(CommandOutput::lines(vec![text], json!({ "member": member })))
    }
}

/// The reply to an invitation.
#[derive(Debug, Args)]
pub(crate) struct AdmitArgs {
    /// The reply that the new member sent back.
    reply: PathBuf,
    /// The fingerprint that the new member reads out to you.
    #[arg(long)]
    fingerprint: String,
    #[command(flatten)]
    for_approval: ApprovalArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl AdmitArgs {
    pub(super) fn perform(self, context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
        let output = &context.output;
        let reply: Reply = folder::read_toml(&self.reply)?;
        let invitation = Invitation::find(&own_copy(&context.folder, reply.member));
        let invitation = invitation.ok_or_else(|| output.invalid_argument("invalid.invitation", &[]))?;
        let digits = |text: &str| text.to_lowercase().replace([' ', '-'], "");
        if digits(&self.fingerprint) != digits(&invitation.fingerprint(&reply)?) {
            return Err(output.invalid_argument("invalid.invitation-fingerprint", &[]));
        }
        let new = NewMember {
            key: reply.key,
            signature: reply.signature,
            ..invitation.names.member(reply.member, invitation.roles)
        };
        let mut done = if new.roles.contains(&Role::Regulator) || !self.for_approval.is_immediate() {
            let request = node.post("/v1/members", &[("approval", "request")], &new)?;
            self.for_approval.pursue(context, request, "admit", &self.confirmation)?
        } else {
            super::member_info::admitted(context, &new, node.post("/v1/members", &[], &new)?)?
        };
        peer::add(&context.folder, &reply.peer)?;
        done.lines.push(output.phrase("done.invitation-peer", &[("address", &reply.peer)]));
        Ok(done)
    }
}

fn own_copy(data: &DataFolder, member: u32) -> PathBuf {
    data.path().join(format!("invitation-{member}.toml"))
}

fn save(path: &Path, contents: &impl Serialize) -> error::Result {
    folder::write_public(
        path,
        toml::to_string(contents).map_err(|cause| NodeError::invalid_file(path, cause))?.as_bytes(),
    )
}

/// The groups of four digits in a fingerprint. An attacker who alters both files needs only a collision, so it has 160 bits.
const FINGERPRINT_GROUPS: usize = 10;

//! `medproof member`.

use super::{
    Context,
    approval::ForApproval,
    medicine::recorded,
    node_client::{NodeClient, typed},
    output::{Answer, Result},
};
use clap::{Args, Subcommand, ValueEnum};
use medproof_node::api::member::{self, MemberUpdate, Members, NewMember, Role};

/// Members of the chain.
#[derive(Debug, Subcommand)]
pub(crate) enum Member {
    /// List all members by number.
    List,
    /// Admit a member with its first key; for the authority.
    Add(Box<Add>),
    /// Replace all of a member's names.
    Rename {
        /// The member's number.
        member: u32,
        #[command(flatten)]
        names: Names,
    },
    /// Change a member's roles; for the authority.
    Roles {
        /// The member's number.
        member: u32,
        /// A role that it has from now on; may be given more than once.
        #[arg(long = "role", value_enum, required = true)]
        roles: Vec<Role>,
        #[command(flatten)]
        for_approval: ForApproval,
    },
    /// Suspend a member; for the authority.
    Suspend(Standing),
    /// Let a suspended member act again; for the authority.
    Resume(Standing),
    /// Exclude a member for good; needs the validators' approval.
    Exclude(Standing),
}

/// A new member.
#[derive(Debug, Args)]
pub(crate) struct Add {
    /// Its number, which no member has had before.
    member: u32,
    /// A role that it has; may be given more than once.
    #[arg(long = "role", value_enum, required = true)]
    roles: Vec<Role>,
    #[command(flatten)]
    names: Names,
    /// Its first key, as `medproof keys new` printed it there.
    #[arg(long)]
    key: String,
    /// That key's signature over its registration, as `medproof keys new` printed it there.
    #[arg(long)]
    signature: String,
    #[command(flatten)]
    for_approval: ForApproval,
}

/// What a member is called.
#[derive(Clone, Debug, Args)]
pub(crate) struct Names {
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

/// Whose standing changes, and why.
#[derive(Debug, Args)]
pub(crate) struct Standing {
    /// The member's number.
    member: u32,
    /// The reason: 1 own wish, 2 licence ended, 3 key incident, 4 order of an authority.
    #[arg(long, default_value_t = 0)]
    reason: u8,
    #[command(flatten)]
    for_approval: ForApproval,
}

impl Member {
    pub(crate) fn perform(self, context: &Context) -> Result<Answer> {
        let node = NodeClient::of_the_authority(context)?;
        let path = |member: u32| format!("/v1/members/{member}");
        match self {
            Self::List => list(&node),
            Self::Add(add) => add.for_approval.post(&node, "/v1/members", &add.member()),
            Self::Rename { member, names } => {
                let Names { name_zh, name_en, gln, domains } = names;
                recorded(node.post(&path(member), &[], &MemberUpdate::Info { name_zh, name_en, gln, domains })?)
            }
            Self::Roles { member, roles, for_approval } => {
                for_approval.post(&node, &path(member), &MemberUpdate::Roles { roles })
            }
            Self::Suspend(standing) => standing.post(&node, |reason| MemberUpdate::Suspend { reason }),
            Self::Resume(standing) => standing.post(&node, |reason| MemberUpdate::Resume { reason }),
            Self::Exclude(standing) => standing.post(&node, |reason| MemberUpdate::Exclude { reason }),
        }
    }
}

impl Standing {
    fn post(&self, node: &NodeClient, change: fn(u8) -> MemberUpdate) -> Result<Answer> {
        self.for_approval.post(node, &format!("/v1/members/{}", self.member), &change(self.reason))
    }
}

impl Add {
    fn member(&self) -> NewMember {
        let Names { name_zh, name_en, gln, domains } = self.names.clone();
        let (key, signature) = (self.key.clone(), self.signature.clone());
        NewMember { member: self.member, roles: self.roles.clone(), name_zh, name_en, gln, domains, key, signature }
    }
}

fn list(node: &NodeClient) -> Result<Answer> {
    let found = node.get("/v1/members", &[])?;
    let lines = typed::<Members>(&found)?.members.iter().map(line).collect();
    Ok(Answer::lines(lines, found))
}

fn line(member: &member::Member) -> String {
    let roles = member.roles.iter().filter_map(|role| Some(role.to_possible_value()?.get_name().to_owned()));
    let roles = roles.collect::<Vec<_>>().join(",");
    [&member.member.to_string(), &member.name_zh, &member.name_en, &roles, &member.state].map(String::as_str).join("  ")
}

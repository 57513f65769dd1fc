//! `medproof member`: lists, admits and changes the chain's member organisations.

use super::{
    CommandContext,
    approval::ApprovalArgs,
    choices::MEMBER_REASON,
    confirm::ConfirmationArgs,
    invitation::{AdmitArgs, InviteArgs},
    labels::DisplayNameResolver,
    member_info::{MemberInfoArgs, admitted},
    node_client::{NodeClient, typed},
    output::{CommandOutput, OutputMessage, Result},
    table::table,
};
use clap::{Args, Subcommand};
use medproof_server::members::types::{MemberList, MemberUpdate, NewMember, Role};

/// Manage the chain's members.
#[derive(Debug, Subcommand)]
pub(crate) enum MemberCommand {
    /// List all members by number.
    List,
    /// Admit a member with its first key; regulator only.
    Add(Box<AddMemberArgs>),
    /// Write an invitation for a member with its own node.
    Invite(Box<InviteArgs>),
    /// Admit an invited member and let its node connect; regulator only.
    Admit(AdmitArgs),
    /// Replace all of a member's names.
    Rename {
        /// The member's number.
        member: u32,
        #[command(flatten)]
        names: MemberInfoArgs,
    },
    /// Change a member's roles; regulator only.
    Roles {
        /// The member's number.
        member: u32,
        /// One of the member's new roles; may be given more than once.
        #[arg(long = "role", value_enum, required = true)]
        roles: Vec<Role>,
        #[command(flatten)]
        for_approval: ApprovalArgs,
    },
    /// Suspend a member; regulator only.
    Suspend {
        #[command(flatten)]
        standing: StatusChangeArgs,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
    /// Lift a member's suspension; regulator only.
    Resume(StatusChangeArgs),
    /// Exclude a member permanently; needs the validators' approval.
    Exclude(StatusChangeArgs),
}

/// A new member.
#[derive(Debug, Args)]
pub(crate) struct AddMemberArgs {
    /// The member number, which must be unused.
    member: u32,
    /// A role of the member; may be given more than once.
    #[arg(long = "role", value_enum, required = true)]
    roles: Vec<Role>,
    #[command(flatten)]
    names: MemberInfoArgs,
    /// Its first key, as printed by `medproof keys new`.
    #[arg(long)]
    key: String,
    /// The key's registration signature, as printed by `medproof keys new`.
    #[arg(long)]
    signature: String,
    #[command(flatten)]
    for_approval: ApprovalArgs,
}

/// The member whose status changes, and the reason.
#[derive(Debug, Args)]
pub(crate) struct StatusChangeArgs {
    /// The member's number.
    member: u32,
    /// The reason: 1 own request, 2 licence ended, 3 key incident, 4 order of an authority.
    #[arg(long, default_value_t = 0, value_parser = MEMBER_REASON)]
    reason: u8,
    #[command(flatten)]
    for_approval: ApprovalArgs,
}

impl MemberCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::as_regulator(context)?;
        let path = |member: u32| format!("/v1/members/{member}");
        let (output, labels) = (&context.output, DisplayNameResolver::new(context));
        match self {
            Self::List => list(context, &node),
            Self::Add(add) => {
                let new =
                    NewMember { key: add.key, signature: add.signature, ..add.names.member(add.member, add.roles) };
                add.for_approval.post(&node, "/v1/members", &new, |receipt| admitted(context, &new, receipt))
            }
            Self::Invite(invite) => invite.perform(context, &node),
            Self::Admit(admit) => admit.perform(context, &node),
            Self::Rename { member, names } => {
                let MemberInfoArgs { name_zh, name_en, gln, domains } = names;
                let (old, new) = (labels.member(member), labels.pick(name_zh.clone(), name_en.clone()));
                let receipt = node.post(&path(member), &[], &MemberUpdate::Info { name_zh, name_en, gln, domains })?;
                output.recorded("done.member-rename", &[("member", &old), ("name", &new)], receipt)
            }
            Self::Roles { member, roles, for_approval } => {
                let names = labels.roles(&roles);
                for_approval.post(&node, &path(member), &MemberUpdate::Roles { roles }, |receipt| {
                    output.recorded(
                        "done.member-roles",
                        &[("member", &labels.member(member)), ("roles", &names)],
                        receipt,
                    )
                })
            }
            Self::Suspend { standing, confirmation } => {
                if standing.for_approval.is_immediate() {
                    confirmation.require_for(output, "ask.member-suspend", || labels.member(standing.member))?;
                }
                standing.post(context, &node, "done.member-suspend", |reason| MemberUpdate::Suspend { reason })
            }
            Self::Resume(args) => {
                args.post(context, &node, "done.member-resume", |reason| MemberUpdate::Resume { reason })
            }
            // No confirmation here: exclusion needs the validators' approval, and `approval sign` and `approval send`
            // ask for confirmation.
            Self::Exclude(args) => {
                args.post(context, &node, "done.member-exclude", |reason| MemberUpdate::Exclude { reason })
            }
        }
    }
}

impl StatusChangeArgs {
    fn post(
        &self,
        context: &CommandContext,
        node: &NodeClient,
        done: &str,
        change: fn(u8) -> MemberUpdate,
    ) -> Result<CommandOutput> {
        MEMBER_REASON.warn_if_unknown(&context.output, "--reason", Some(self.reason));
        self.for_approval.post(node, &format!("/v1/members/{}", self.member), &change(self.reason), |receipt| {
            context.output.recorded(
                done,
                &[("member", &DisplayNameResolver::new(context).member(self.member))],
                receipt,
            )
        })
    }
}

fn list(context: &CommandContext, node: &NodeClient) -> Result<CommandOutput> {
    let (found, labels) = (node.get("/v1/members", &[])?, DisplayNameResolver::new(context));
    let rows = typed::<MemberList>(&found)?.members.into_iter().map(|member| {
        let state = context.output.title(&OutputMessage::new(format!("axis.issuer.member.{}", member.state)));
        [member.member.to_string(), member.name_zh, member.name_en, labels.roles(&member.roles), state]
    });
    Ok(CommandOutput::lines(table(&context.output, "columns.members", rows), found))
}

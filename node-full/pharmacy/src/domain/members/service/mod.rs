//! Listing, admitting and changing members and their keys.
//!
//! Each function that makes a change takes the `approval` query parameter. If its value is `request`, the function
//! changes nothing and returns an approval request for the validators.

pub mod approval;
pub mod approving;
pub mod governance;
pub mod keys;

use crate::domain::members::types::{CallerInfo, KeyUpdate, Member, MemberKey, MemberList, MemberUpdate, NewMember};
use approval::ApprovalRequest;
use medproof_basics::{
    caller::Caller,
    code::Code,
    keyring::{from_hex, to_hex},
    text,
};
use medproof_core::{
    header::UnixMillis,
    identity::{MemberId, check_mod10},
    info::MemberInfo,
    keys::{KeyNumber, PublicKey, Signature},
    leaf::{Leaf, MemberState},
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{invalid, names::parameter, problem::Problem},
    submit::{
        Submitter,
        call::{MemberRequest, recorded},
        role,
        types::LedgerReceipt,
    },
};
use medproof_rules::body::{
    Act, EventBody, KeyCompromised, KeyRegister, KeyRevoke, MemberAdmit, MemberChange, MemberReason, MemberRoles,
    MemberStatusChange, NewKey,
};

/// The result of a change to a member or its keys.
pub enum ChangeOutcome {
    /// The change is on the ledger.
    Recorded(LedgerReceipt),
    /// Nothing has changed yet: the validators must sign this request.
    ApprovalRequest(Box<ApprovalRequest>),
}

/// Describes the caller and the caller's member.
pub fn describe_caller(node: &Node, caller: &Caller) -> Result<CallerInfo, Problem> {
    Ok(CallerInfo {
        subject: caller.subject.clone(),
        member: caller.member.0,
        member_roles: node.roles(caller.member)?,
        roles: caller.staff.iter().map(|staff| staff.name().to_owned()).collect(),
        purpose: caller.purpose.map(|purpose| purpose.name().to_owned()),
        signs: node.author().members().contains(&caller.member),
    })
}

/// Lists all members with their keys, ordered by member ID.
pub fn list(node: &Node) -> Result<MemberList, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let members: Result<Vec<_>, Problem> = index
        .members()?
        .into_iter()
        .map(|(member, info)| {
            let Some(Leaf::Member(leaf)) = index.leaf(&index.paths().member(member))? else {
                return Err(Problem::new(Code::NodeIndex));
            };
            Ok(Member {
                member: member.0,
                state: state_name(leaf.known_state()).to_owned(),
                keys: keys_of(&index, member, leaf.newest_key)?,
                roles: node.roles(member)?,
                name_zh: info.name_zh,
                name_en: info.name_en,
                gln: info.gln,
                domains: info.domains,
            })
        })
        .collect();
    Ok(MemberList { members: members? })
}

/// Admits a member with its first key.
pub async fn admit(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    new: NewMember,
    approval: Option<&str>,
) -> Result<ChangeOutcome, Problem> {
    let act = Act::MemberAdmit(MemberAdmit {
        member: MemberId(new.member),
        roles: Role::bits(&new.roles),
        info: MemberInfo {
            name_zh: new.name_zh,
            name_en: new.name_en,
            gln: checked_gln(new.gln)?,
            domains: new.domains,
        },
        key: parse_public_key(&new.key)?,
        key_signature: parse_signature(&new.signature)?,
        approval: None,
    });
    submit(submitter, call, act, approval).await
}

/// Refuses a 13-digit GLN with a wrong check digit. Other text passes, because the ledger stores the field as free text.
fn checked_gln(gln: String) -> Result<String, Problem> {
    let is_valid = |gln: &str| check_mod10(gln).is_ok();
    if gln.len() == 13 && gln.bytes().all(|byte| byte.is_ascii_digit()) && !is_valid(&gln) {
        return Err(invalid::numeric_code("gln", &gln, "GLN", "13", is_valid));
    }
    Ok(gln)
}

/// Changes a member's information, roles or status.
pub async fn change(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    member: MemberId,
    update: MemberUpdate,
    approval: Option<&str>,
) -> Result<ChangeOutcome, Problem> {
    let status_change = |reason| {
        let reason = MemberReason::from_number(reason).ok_or_else(|| parameter("reason"))?;
        Ok::<_, Problem>(MemberStatusChange { member, reason, approval: None })
    };
    let act = match update {
        MemberUpdate::Info { name_zh, name_en, gln, domains } => Act::MemberChange(MemberChange {
            member,
            info: MemberInfo { name_zh, name_en, gln: checked_gln(gln)?, domains },
        }),
        MemberUpdate::Roles { roles } => {
            Act::MemberRoles(MemberRoles { member, roles: Role::bits(&roles), approval: None })
        }
        MemberUpdate::Suspend { reason } => Act::MemberSuspend(status_change(reason)?),
        MemberUpdate::Resume { reason } => Act::MemberResume(status_change(reason)?),
        MemberUpdate::Exclude { reason } => Act::MemberExclude(status_change(reason)?),
    };
    submit(submitter, call, act, approval).await
}

/// Rotates, registers or revokes a member's key, or marks it as compromised.
pub async fn change_keys(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    member: MemberId,
    update: KeyUpdate,
    approval: Option<&str>,
) -> Result<ChangeOutcome, Problem> {
    if let Some((_, receipt)) = call.sent_before(submitter.node)? {
        // Return early on a retry: rotating again would create another key.
        return Ok(ChangeOutcome::Recorded(recorded(&receipt)));
    }
    // Stop a member from giving up its own last key. Approval requests skip this check, because the ledger rules refuse
    // them later. Under rules versions 0 to 2, the resulting error says that no approval is needed.
    if member == call.caller.member && approval.is_none() {
        keys::protect_last(&LedgerIndex::new(&submitter.node.view()), member, &update)?;
    }
    let act = match update {
        KeyUpdate::Rotate => Act::KeyRotate(keys::rotation(submitter.node, call.caller, member)?),
        KeyUpdate::Register { key, signature: text, valid_from_ms } => {
            let (key, key_signature) = (parse_public_key(&key)?, parse_signature(&text)?);
            let new = NewKey { member, key, key_signature, valid_from: UnixMillis(valid_from_ms) };
            Act::KeyRegister(KeyRegister { new, approval: None })
        }
        KeyUpdate::Revoke { number } => Act::KeyRevoke(KeyRevoke { member, number: KeyNumber(number), approval: None }),
        KeyUpdate::Compromised { number, since_ms } => {
            let (number, since) = (KeyNumber(number), UnixMillis(since_ms));
            Act::KeyCompromised(KeyCompromised { member, number, since, approval: None })
        }
    };
    submit(submitter, call, act, approval).await
}

/// Sends an action, or builds its approval request. If the caller is a regulator, the regulator role is used for every
/// action except key rotation.
async fn submit(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    act: Act,
    approval: Option<&str>,
) -> Result<ChangeOutcome, Problem> {
    text::check_act(&act)?;
    let is_own = matches!(act, Act::KeyRotate(_));
    let is_regulator = role::is_regulator(submitter.node, call.caller)?;
    let body = EventBody::new(call.id, act);
    let role_for =
        |kind| if is_regulator && !is_own { Ok(Role::Regulator) } else { call.role(submitter.node, kind, None) };
    match approval {
        None => Ok(ChangeOutcome::Recorded(recorded(&call.send_as(submitter, body, role_for).await?))),
        Some("request") if !is_own => {
            let role = role_for(body.kind())?;
            let request = approving::request(submitter.node, call.caller.member, role, body)?;
            Ok(ChangeOutcome::ApprovalRequest(Box::new(request)))
        }
        Some(_) => Err(parameter("approval")),
    }
}

/// Lists a member's keys, from key number 1 to `newest`.
fn keys_of(index: &LedgerIndex<'_>, member: MemberId, newest: KeyNumber) -> Result<Vec<MemberKey>, Problem> {
    let mut keys = Vec::new();
    for number in 1..=newest.0 {
        if let Some(Leaf::Key(key)) = index.leaf(&index.paths().key(member, KeyNumber(number)))? {
            keys.push(MemberKey {
                number,
                public: to_hex(&key.key.0),
                valid_from_ms: key.valid_from.0,
                revoked_at_ms: key.revoked_at.map(|time| time.0),
                compromised_since_ms: key.compromised_since.map(|time| time.0),
            });
        }
    }
    Ok(keys)
}

const fn state_name(state: Option<MemberState>) -> &'static str {
    match state {
        Some(MemberState::Admitted) => "admitted",
        Some(MemberState::Suspended) => "suspended",
        Some(MemberState::Excluded) => "excluded",
        _ => "other",
    }
}

fn parse_public_key(text: &str) -> Result<PublicKey, Problem> {
    from_hex(text).map(PublicKey).ok_or_else(|| parameter("key"))
}

fn parse_signature(text: &str) -> Result<Signature, Problem> {
    from_hex(text).map(Signature).ok_or_else(|| parameter("signature"))
}

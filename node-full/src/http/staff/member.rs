//! Members and their keys: admitting, roles, suspending; registering, rotating and revoking keys.
//!
//! What changes regulators, and what is final for others, needs the validators' approval (`docs/EVENTS.md`, kinds 100 to
//! 203). With `approval=request` a call answers the request that they sign, and changes nothing.

use super::{
    super::{
        answer,
        app_state::{AppState, Shared},
        ask::{self, Asked, parameter},
    },
    approval, call, recorded,
};
use crate::{
    api::{
        member::{KeyUpdate, MemberKey, MemberUpdate, NewMember},
        problem::Problem,
        text,
    },
    ledger::{
        genesis_file::Role,
        index::Index,
        keyring::{from_hex, to_hex},
    },
    service::{keys, role},
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_core::{
    header::UnixMillis,
    identity::MemberId,
    info::MemberInfo,
    keys::{KeyNumber, PublicKey, Signature},
    leaf::Leaf,
};
use medproof_rules::body::{
    Act, Body, KeyCompromised, KeyRegister, KeyRevoke, MemberAdmit, MemberChange, MemberReason, MemberRoles,
    MemberStanding, NewKey,
};

/// Admits a member with its first key.
pub(in crate::http) async fn admit(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let new: NewMember = ask::json(&asked, &bytes)?;
    let act = Act::MemberAdmit(MemberAdmit {
        member: MemberId(new.member),
        roles: Role::bits(&new.roles),
        info: MemberInfo { name_zh: new.name_zh, name_en: new.name_en, gln: new.gln, domains: new.domains },
        key: public(&new.key)?,
        key_signature: signature(&new.signature)?,
        approval: None,
    });
    done(&app, &asked, act).await
}

/// Changes a member: its information, its roles, whether it is suspended.
pub(in crate::http) async fn change(
    State(app): State<Shared>,
    Path(member): Path<String>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let member = number(&member)?;
    let standing = |reason| {
        let reason = MemberReason::from_number(reason).ok_or_else(|| parameter("reason"))?;
        Ok::<_, Problem>(MemberStanding { member, reason, approval: None })
    };
    let act = match ask::json(&asked, &bytes)? {
        MemberUpdate::Info { name_zh, name_en, gln, domains } => {
            Act::MemberChange(MemberChange { member, info: MemberInfo { name_zh, name_en, gln, domains } })
        }
        MemberUpdate::Roles { roles } => {
            Act::MemberRoles(MemberRoles { member, roles: Role::bits(&roles), approval: None })
        }
        MemberUpdate::Suspend { reason } => Act::MemberSuspend(standing(reason)?),
        MemberUpdate::Resume { reason } => Act::MemberResume(standing(reason)?),
        MemberUpdate::Exclude { reason } => Act::MemberExclude(standing(reason)?),
    };
    done(&app, &asked, act).await
}

/// Changes a member's keys.
pub(in crate::http) async fn keys(
    State(app): State<Shared>,
    Path(member): Path<String>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (member, asks) = (number(&member)?, ask::json(&asked, &bytes)?);
    if let Some((_, receipt)) = call(&asked)?.sent_before(&app)? {
        // The key that is the next one now is another.
        return Ok(answer::with_status(StatusCode::CREATED, &recorded(&receipt)));
    }
    // The rules decide about a request for approval, and versions 0 to 2 answer that none is needed.
    if member == asked.caller()?.member && asked.text("approval").is_none() {
        keys::protect_last(&Index::new(&app.node.view()), member, &asks)?;
    }
    let act = match asks {
        KeyUpdate::Rotate => Act::KeyRotate(keys::rotation(&app.node, asked.caller()?, member)?),
        KeyUpdate::Register { key, signature: text, valid_from_ms } => {
            let (key, key_signature) = (public(&key)?, signature(&text)?);
            let new = NewKey { member, key, key_signature, valid_from: UnixMillis(valid_from_ms) };
            Act::KeyRegister(KeyRegister { new, approval: None })
        }
        KeyUpdate::Revoke { number } => Act::KeyRevoke(KeyRevoke { member, number: KeyNumber(number), approval: None }),
        KeyUpdate::Compromised { number, since_ms } => {
            let (number, since) = (KeyNumber(number), UnixMillis(since_ms));
            Act::KeyCompromised(KeyCompromised { member, number, since, approval: None })
        }
    };
    done(&app, &asked, act).await
}

/// The keys of a member, up to the newest.
pub(super) fn keys_of(index: &Index<'_>, member: MemberId, newest: KeyNumber) -> Result<Vec<MemberKey>, Problem> {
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

/// Sends what somebody of the authority does in the authority's office, and what others do in their own.
async fn done(app: &AppState, asked: &Asked, act: Act) -> Result<Response, Problem> {
    text::check_act(&act)?;
    let is_own = matches!(act, Act::KeyRotate(_));
    let is_office = role::is_office(&app.node, asked.caller()?)?;
    let (call, body) = (call(asked)?, Body::new(asked.call, act));
    let role_for = |kind| if is_office && !is_own { Ok(Role::Regulator) } else { call.role(app, kind, None) };
    match asked.text("approval") {
        None => {}
        Some("request") if !is_own => {
            let role = role_for(body.kind())?;
            return approval::request(app, asked, body, role);
        }
        Some(_) => return Err(parameter("approval")),
    }
    let receipt = call.send_as(app, body, role_for);
    Ok(answer::with_status(StatusCode::CREATED, &recorded(&receipt.await?)))
}

fn number(text: &str) -> Result<MemberId, Problem> {
    text.parse().map(MemberId).map_err(|_| parameter("member"))
}

fn public(text: &str) -> Result<PublicKey, Problem> {
    from_hex(text).map(PublicKey).ok_or_else(|| parameter("key"))
}

fn signature(text: &str) -> Result<Signature, Problem> {
    from_hex(text).map(Signature).ok_or_else(|| parameter("signature"))
}

//! Describes the caller, and lists the members.

use super::{
    super::{answer, app_state::Shared, ask::Asked},
    member::keys_of,
};
use crate::{
    api::{
        code::Code,
        member::{Me, Member, Members},
        problem::Problem,
    },
    ledger::index::Index,
};
use axum::{extract::State, response::Response};
use medproof_core::leaf::{Leaf, MemberState};

/// Who the token says that its bearer is.
pub(in crate::http) async fn me(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let caller = asked.caller()?;
    Ok(answer::json(&Me {
        subject: caller.subject.clone(),
        member: caller.member.0,
        member_roles: app.node.roles(caller.member)?,
        roles: caller.staff.iter().map(|staff| staff.name().to_owned()).collect(),
        purpose: caller.purpose.map(|purpose| purpose.name().to_owned()),
        signs: app.node.author().members().contains(&caller.member),
    }))
}

/// The members, by number.
pub(in crate::http) async fn members(State(app): State<Shared>) -> Result<Response, Problem> {
    let view = app.node.view();
    let index = Index::new(&view);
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
                roles: app.node.roles(member)?,
                name_zh: info.name_zh,
                name_en: info.name_en,
                gln: info.gln,
                domains: info.domains,
            })
        })
        .collect();
    Ok(answer::json(&Members { members: members? }))
}

const fn state_name(state: Option<MemberState>) -> &'static str {
    match state {
        Some(MemberState::Admitted) => "admitted",
        Some(MemberState::Suspended) => "suspended",
        Some(MemberState::Excluded) => "excluded",
        _ => "other",
    }
}

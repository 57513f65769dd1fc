//! The validator set and the chain's parameters, and requests to change them.

use super::{
    approval::{ApprovalRequest, validators_view},
    approving,
};
use crate::domain::members::types::governance::{
    ChainParameterValues, CurrentParameters, ParameterChangeRequest, ValidatorChangeRequest, ValidatorSetResponse,
};
use medproof_basics::{code::Code, keyring::from_hex};
use medproof_core::{
    keys::PublicKey,
    leaf::ChainParameters,
    validators::{Validator, ValidatorSet},
};
use medproof_ledger::{chain, node::Node};
use medproof_platform::{
    api::{names::parameter, problem::Problem},
    submit::call::MemberRequest,
};
use medproof_rules::{
    Rule,
    body::{Act, EventBody, ParametersChange, RulesVersion, ValidatorSetChangeBody},
};

/// Returns the validators that sign the next block.
pub fn validators(node: &Node) -> Result<ValidatorSetResponse, Problem> {
    let view = node.view();
    let set = chain::signing_set(&view)?;
    let validators = validators_view(set.validators());
    Ok(ValidatorSetResponse { height: chain::tip(&view)?.height().0, validators })
}

/// Builds the approval request for a new validator set.
pub fn propose_validators(
    node: &Node,
    call: &MemberRequest<'_>,
    new: ValidatorChangeRequest,
) -> Result<ApprovalRequest, Problem> {
    let validators = new.validators.into_iter().map(|validator| {
        let key = from_hex(&validator.key).map(PublicKey).ok_or_else(|| parameter("key"))?;
        Ok(Validator { key, power: validator.power })
    });
    let mut validators: Vec<Validator> = validators.collect::<Result<_, Problem>>()?;
    validators.sort_by_key(|validator| validator.key);
    if validators.is_empty() {
        return Err(parameter("validators").because("invalid.no-validators"));
    }
    let set = ValidatorSet::new(validators).map_err(|_| parameter("validators"))?;
    if set == chain::signing_set(&node.view())? {
        return Err(Problem::new(Rule::GovernanceSame));
    }
    if set.validators().iter().any(|validator| validator.key.check_registrable().is_err()) {
        return Err(Problem::new(Rule::KeyRefused));
    }
    let act = Act::Validators(ValidatorSetChangeBody { set, approval: None, signatures: Vec::new() });
    request_approval(node, call, EventBody::new(call.id, act))
}

/// Returns the current parameters and the version of the rules.
pub fn parameters(node: &Node) -> Result<CurrentParameters, Problem> {
    let (view, ledger) = (node.view(), node.ledger());
    let parameters = ChainParameterValues::from(&ledger.parameters(&view)?);
    Ok(CurrentParameters { parameters, rules_version: ledger.rules_version(&view)? })
}

/// Builds the approval request for new parameters or a new rules version. Omitted parameters keep their values.
pub fn propose_parameters(
    node: &Node,
    call: &MemberRequest<'_>,
    new: ParameterChangeRequest,
) -> Result<ApprovalRequest, Problem> {
    if let Some(version) = new.rules_version {
        if (new.heartbeat_ms, new.undo_days, new.trusting_period_ms) != (None, None, None) {
            return Err(parameter("rules_version"));
        }
        let act = Act::RulesVersion(RulesVersion { version, approval: None });
        return request_approval(node, call, EventBody::new(call.id, act));
    }
    let current = node.ledger().parameters(&node.view())?;
    let parameters = ChainParameters {
        heartbeat_ms: new.heartbeat_ms.unwrap_or(current.heartbeat_ms),
        undo_days: new.undo_days.unwrap_or(current.undo_days),
        trusting_period_ms: new.trusting_period_ms.unwrap_or(current.trusting_period_ms),
    };
    if parameters == current {
        return Err(Problem::new(Rule::GovernanceSame));
    }
    let body = EventBody::new(call.id, Act::Parameters(ParametersChange { parameters, approval: None }));
    EventBody::decode(body.kind(), &body.to_bytes()).map_err(|_| Problem::new(Code::ApprovalParameters))?;
    request_approval(node, call, body)
}

fn request_approval(node: &Node, call: &MemberRequest<'_>, body: EventBody) -> Result<ApprovalRequest, Problem> {
    let role = call.role(node, body.kind(), None)?;
    approving::request(node, call.caller.member, role, body)
}

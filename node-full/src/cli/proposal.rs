//! Describes in words the change that an approval request asks for.
//!
//! The description is built only from the bytes that the validators sign. Display names are added for readability,
//! always next to the member ID or key that they stand for.

use super::{CommandContext, labels::DisplayNameResolver, output::Printer, parameters};
use medproof_basics::{clock::format_time, keyring::to_hex, text::printable_name};
use medproof_contracts::{Manifest, Program};
use medproof_core::{hash::sha256, validators::Validator};
use medproof_rules::body::{Act, MemberStatusChange};
use medproof_server::{
    members::{service::approval::DecodedRequest, types::Role},
    public::types::chain::ChainParameterValues,
};
use std::fmt::Display;

/// Returns one line for each part of the change.
pub(super) fn describe(context: &CommandContext, request: &DecodedRequest) -> Vec<String> {
    let (output, labels) = (&context.output, DisplayNameResolver::new(context));
    let about = |key: &str, member: u32, more: &[(&str, &dyn Display)]| {
        let member = labels.member(member);
        vec![output.phrase(key, &[&[("member", &member as &dyn Display)], more].concat())]
    };
    let status_change = |key, fields: &MemberStatusChange| {
        let reason = output.phrase(&format!("member-reason.{}", fields.reason as u8), &[]);
        about(key, fields.member.0, &[("reason", &reason)])
    };
    let lines = match &request.body.act {
        Act::MemberAdmit(fields) => vec![output.phrase(
            "change.member-admit",
            &[
                ("name_en", &fields.info.name_en),
                ("name_zh", &fields.info.name_zh),
                ("number", &fields.member.0),
                ("roles", &labels.roles(&Role::of_bits(fields.roles))),
                ("gln", &or_dash(fields.info.gln.clone())),
                ("domains", &or_dash(fields.info.domains.join(", "))),
                ("key", &to_hex(&fields.key.0)),
            ],
        )],
        Act::MemberRoles(fields) => {
            about("change.member-roles", fields.member.0, &[("roles", &labels.roles(&Role::of_bits(fields.roles)))])
        }
        Act::MemberSuspend(fields) => status_change("change.member-suspend", fields),
        Act::MemberResume(fields) => status_change("change.member-resume", fields),
        Act::MemberExclude(fields) => status_change("change.member-exclude", fields),
        Act::KeyRegister(fields) => {
            let (key, time) = (to_hex(&fields.new.key.0), format_time(fields.new.valid_from));
            about("change.key-register", fields.new.member.0, &[("key", &key), ("time", &time)])
        }
        Act::KeyRevoke(fields) => about("change.key-revoke", fields.member.0, &[("number", &fields.number.0)]),
        Act::KeyCompromised(fields) => about(
            "change.key-compromised",
            fields.member.0,
            &[("number", &fields.number.0), ("time", &format_time(fields.since))],
        ),
        Act::Validators(fields) => validators(context, &labels, request.set.validators(), fields.set.validators()),
        Act::Parameters(fields) => {
            let values = parameters::rows(output, &ChainParameterValues::from(&fields.parameters));
            let values = values.into_iter().map(|[name, value]| format!("  {name}: {value}"));
            [output.phrase("change.parameters", &[])].into_iter().chain(values).collect()
        }
        Act::RulesVersion(fields) => vec![output.phrase("change.rules-version", &[("number", &fields.version)])],
        Act::ContractPublish(fields) => contract_code(output, &fields.code.0),
        Act::ContractFreeze(fields) => {
            let key = if fields.is_frozen { "change.contract-freeze" } else { "change.contract-unfreeze" };
            vec![output.phrase(key, &[("code", &labels.contract_code(&to_hex(&fields.code.0)))])]
        }
        _ => vec![output.phrase("change.unknown", &[])],
    };
    // Replace line breaks in names, so that a name cannot fake another line of the description.
    lines.iter().map(|line| printable_name(line)).collect()
}

fn validators(
    context: &CommandContext,
    labels: &DisplayNameResolver<'_>,
    old: &[Validator],
    new: &[Validator],
) -> Vec<String> {
    let line = |phrase: &str, validator: &Validator, old_power: u32| {
        let key = to_hex(&validator.key.0);
        let member = labels.validator_owner(&key);
        context
            .output
            .phrase(phrase, &[("member", &member), ("key", &key), ("power", &validator.power), ("old", &old_power)])
    };
    let power_in = |set: &[Validator], validator: &Validator| {
        set.iter().find(|other| other.key == validator.key).map(|other| other.power)
    };
    let removed = old.iter().filter(|validator| power_in(new, validator).is_none());
    let mut lines: Vec<_> = removed.map(|validator| line("change.validator-remove", validator, 0)).collect();
    lines.extend(new.iter().filter_map(|validator| match power_in(old, validator) {
        None => Some(line("change.validator-add", validator, 0)),
        Some(power) if power != validator.power => Some(line("change.validator-power", validator, power)),
        Some(_) => None,
    }));
    let total: u64 = new.iter().map(|validator| u64::from(validator.power)).sum();
    lines.push(context.output.phrase("change.validator-total", &[("count", &new.len()), ("power", &total)]));
    lines
}

/// Describes a module. Validators compare its hash with that of their own build of the source.
fn contract_code(output: &Printer, wasm: &[u8]) -> Vec<String> {
    let hash = output.phrase("change.contract-hash", &[("hash", &to_hex(&sha256(wasm).0)), ("len", &wasm.len())]);
    let Ok(Manifest { name, title, ledger, .. }) = Program::load(wasm).and_then(|program| program.manifest().cloned())
    else {
        return vec![output.phrase("change.contract-invalid", &[]), hash];
    };
    let triggers = output.list(&ledger.map(|part| part.triggers).unwrap_or_default());
    vec![
        output.phrase("change.contract-publish", &[("name", &name), ("title", &title.get(output.language()))]),
        hash,
        output.phrase("change.contract-triggers", &[("triggers", &triggers)]),
    ]
}

fn or_dash(text: String) -> String {
    if text.is_empty() { "-".to_owned() } else { text }
}

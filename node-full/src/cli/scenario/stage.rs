//! The scenario harness: creates clients, checks responses and records each step's results.

use super::{
    super::{
        check::{For, proof, verdict},
        node_client::NodeClient,
        output::{Failure, Result, is_done},
    },
    house::Doors,
    step::{Proved, Step},
};
use medproof_core::{encoding::Message, identity::MemberId};
use medproof_node::{
    api::{code::Code, fault::Fault},
    ledger::folder,
    service::access::Staff,
};
use medproof_rules::Rule;
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
};

/// A recorder of a scenario's steps and proofs.
pub(super) struct Stage {
    doors: Doors,
    proofs: PathBuf,
    steps: Vec<Step>,
}

impl Stage {
    /// Creates a recorder that saves proofs under `folder`.
    pub(super) fn new(doors: Doors, folder: &Path) -> Result<Self> {
        let proofs = folder.join(PROOFS);
        fs::create_dir_all(&proofs).map_err(|cause| Fault::file(&proofs, &cause))?;
        folder::write_public(&proofs.join(ANCHOR), &doors.anchor.to_bytes())?;
        Ok(Self { doors, proofs, steps: Vec::new() })
    }

    /// Builds a client for a staff role of `member`.
    pub(super) fn of(&self, member: MemberId, staff: Staff) -> Result<NodeClient> {
        Ok(self.doors.of(member, staff)?)
    }

    /// Starts a step. Everything recorded afterwards belongs to it.
    pub(super) fn begin(&mut self, code: &'static str) {
        self.steps.push(Step::new(code));
    }

    /// Records an event from the node's response.
    pub(super) fn event(&mut self, name: &'static str, answer: &Value) {
        let height = answer.get("height").and_then(Value::as_u64).unwrap_or_default();
        self.note(|step| step.events.push((name, height)));
    }

    /// Records the step's counts.
    pub(super) fn figures(&mut self, figures: Value) {
        self.note(|step| step.figures = figures);
    }

    /// Checks that a request was refused because of `rule`, with the expected EMVS alert, and records the refusal.
    pub(super) fn refused(&mut self, answer: Result<Value>, rule: Rule, alert: Option<&str>) -> Result<()> {
        let found = refusals(answer)?;
        let wanted = json!({ "code": rule.code(), "emvs_alert": alert });
        if found != [wanted.clone()] {
            return Err(other(&wanted.to_string(), &json!(found).to_string()));
        }
        self.note(|step| step.refused.push(wanted));
        Ok(())
    }

    /// Fetches and saves the proof for `code`, and verifies it as `medproof verify` does. Fails unless the verdict is
    /// `overall`.
    pub(super) fn prove(&mut self, name: &str, code: &str, purpose: For, overall: &str) -> Result<()> {
        let file = format!("{:02}-{name}.mproof", self.steps.len());
        // Proofs are public, so any token will do.
        let bytes = proof(&self.of(medproof_node::demo::HOSPITAL, Staff::Nurse)?, &self.doors.anchor, ("code", code))?;
        folder::write_public(&self.proofs.join(&file), &bytes)?;
        let verdict = verdict(&self.doors.anchor.to_bytes(), code, &bytes, (purpose, "online"))?;
        if verdict.overall != overall {
            return Err(other(overall, &format!("{} {:?} {file}", verdict.overall, verdict.reasons)));
        }
        self.note(|step| step.proofs.push(Proved { file, code: code.to_owned(), purpose, verdict }));
        Ok(())
    }

    /// Returns the recorded steps.
    pub(super) fn into_steps(self) -> Vec<Step> {
        self.steps
    }

    fn note(&mut self, note: impl FnOnce(&mut Step)) {
        if let Some(step) = self.steps.last_mut() {
            note(step);
        }
    }
}

/// Returns the response if every item in it succeeded.
pub(super) fn done(answer: Value) -> Result<Value> {
    let items = answer.get("items").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
    match items.iter().find(|item| !is_done(item)) {
        Some(problem) => Err(Failure::Refused(problem.clone())),
        None => Ok(answer),
    }
}

/// Returns the reasons why a request, or some of its items, was refused.
fn refusals(answer: Result<Value>) -> Result<Vec<Value>> {
    let answer = match answer {
        Ok(answer) | Err(Failure::Refused(answer)) => answer,
        Err(failure) => return Err(failure),
    };
    let items = answer.get("items").and_then(Value::as_array).map_or(std::slice::from_ref(&answer), Vec::as_slice);
    let refused = items.iter().filter(|item| item.get("type").is_some());
    Ok(refused.map(|item| json!({ "code": item.get("type"), "emvs_alert": item.get("emvs_alert") })).collect())
}

/// Builds the error for an unexpected result.
pub(super) fn other(expected: &str, found: &str) -> Failure {
    let cause = format!("{expected} was expected, {found} found");
    Fault::new(Code::CliScenarioOther).with("cause", cause).into()
}

/// The folder of the proofs.
pub(super) const PROOFS: &str = "proofs";
/// The anchor file in that folder.
pub(super) const ANCHOR: &str = "anchor.mpanchor";

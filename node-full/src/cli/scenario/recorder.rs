//! The scenario harness: creates clients, checks responses and records each step's results.

use super::{
    super::{
        check::{VerdictAudience, proof, verdict},
        node_client::{NodeClient, typed},
        output::{CommandError, Result},
        problem::{ProblemDetails, is_success},
    },
    node::ScenarioClientFactory,
    step::{StepReport, VerifiedProof},
};
use medproof_basics::{code::Code, error::NodeError, folder};
use medproof_core::{encoding::Message, identity::MemberId};
use medproof_rules::Rule;
use medproof_server::{access::StaffRole, events::types::LedgerReceipt, packs::types::PackActionResult};
use serde_json::{Value, json};
use std::{
    fs,
    path::{Path, PathBuf},
};

/// A recorder of a scenario's steps and proofs.
pub(super) struct ScenarioRecorder {
    endpoints: ScenarioClientFactory,
    proofs: PathBuf,
    steps: Vec<StepReport>,
}

impl ScenarioRecorder {
    /// Creates a recorder that saves proofs under `folder`.
    pub(super) fn new(endpoints: ScenarioClientFactory, folder: &Path) -> Result<Self> {
        let proofs = folder.join(PROOFS);
        fs::create_dir_all(&proofs).map_err(|cause| NodeError::file(&proofs, &cause))?;
        folder::write_public(&proofs.join(ANCHOR), &endpoints.anchor.to_bytes())?;
        Ok(Self { endpoints, proofs, steps: Vec::new() })
    }

    /// Builds a client for a staff role of `member`.
    pub(super) fn client(&self, member: MemberId, staff: StaffRole) -> Result<NodeClient> {
        Ok(self.endpoints.client(member, staff)?)
    }

    /// Starts a step. Everything recorded afterwards belongs to it.
    pub(super) fn begin(&mut self, code: &'static str) {
        self.steps.push(StepReport::new(code));
    }

    /// Records the event whose receipt is in the node's response.
    pub(super) fn event(&mut self, name: &'static str, response: &Value) -> Result<()> {
        self.event_at(name, typed::<LedgerReceipt>(response)?.height);
        Ok(())
    }

    /// Records an event in the block at `height`.
    pub(super) fn event_at(&mut self, name: &'static str, height: u64) {
        self.update_current_step(|step| step.events.push((name, height)));
    }

    /// Records the pack counts that the current step reports.
    pub(super) fn set_counts(&mut self, counts: Value) {
        self.update_current_step(|step| step.counts = counts);
    }

    /// Checks that a request was refused because of `rule`, with the expected EMVS alert, and records the refusal.
    pub(super) fn expect_refusal(&mut self, response: Result<Value>, rule: Rule, alert: Option<&str>) -> Result<()> {
        let found = refusals(response)?;
        let wanted = json!({ "code": rule.code(), "emvs_alert": alert });
        if found != [wanted.clone()] {
            return Err(unexpected(&wanted.to_string(), &json!(found).to_string()));
        }
        self.update_current_step(|step| step.refused.push(wanted));
        Ok(())
    }

    /// Fetches and saves the proof for the scanned `code`, and verifies it as `medproof verify` does. Fails unless the
    /// overall verdict equals `overall`.
    pub(super) fn prove(&mut self, name: &str, code: &str, purpose: VerdictAudience, overall: &str) -> Result<()> {
        let file = format!("{:02}-{name}.mproof", self.steps.len());
        // Proofs are public, so any token will do.
        let bytes =
            proof(&self.client(medproof_demo::HOSPITAL, StaffRole::Nurse)?, &self.endpoints.anchor, ("code", code))?;
        folder::write_public(&self.proofs.join(&file), &bytes)?;
        let verdict = verdict(&self.endpoints.anchor.to_bytes(), code, &bytes, (purpose, "online"))?;
        if verdict.overall != overall {
            return Err(unexpected(overall, &format!("{} {:?} {file}", verdict.overall, verdict.reasons)));
        }
        self.update_current_step(|step| {
            step.proofs.push(VerifiedProof { file, code: code.to_owned(), purpose, verdict })
        });
        Ok(())
    }

    /// Returns the recorded steps.
    pub(super) fn into_steps(self) -> Vec<StepReport> {
        self.steps
    }

    fn update_current_step(&mut self, note: impl FnOnce(&mut StepReport)) {
        if let Some(step) = self.steps.last_mut() {
            note(step);
        }
    }
}

/// Returns the response if every item in it succeeded.
pub(super) fn require_all_done(response: Value) -> Result<Value> {
    let PackActionResult { items, .. } = typed(&response)?;
    match items.iter().find(|item| !is_success(item.status)) {
        Some(problem) => Err(CommandError::Refused(json!(problem))),
        None => Ok(response),
    }
}

/// Returns the reasons why a request, or some of its items, was refused.
fn refusals(response: Result<Value>) -> Result<Vec<Value>> {
    let response = match response {
        Ok(response) | Err(CommandError::Refused(response)) => ProblemDetails::read(&response),
        Err(failure) => return Err(failure),
    };
    let items = if response.items.is_empty() { vec![response] } else { response.items };
    let refused = items.iter().filter(|item| !item.code.is_empty());
    Ok(refused.map(|item| json!({ "code": item.code, "emvs_alert": item.emvs_alert })).collect())
}

/// Builds the error for an unexpected result.
pub(super) fn unexpected(expected: &str, found: &str) -> CommandError {
    let cause = format!("{expected} was expected, {found} found");
    NodeError::new(Code::CliScenarioOther).with("cause", cause).into()
}

/// The name of the subfolder that holds the proofs.
pub(super) const PROOFS: &str = "proofs";
/// The name of the anchor file in the proofs folder.
pub(super) const ANCHOR: &str = "anchor.mpanchor";

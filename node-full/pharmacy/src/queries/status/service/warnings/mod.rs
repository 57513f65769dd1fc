//! The one list of warnings that `status`, `doctor`, the console, the metrics and the log show.
//!
//! To add a warning, write a check and list it in `CHECKS`. A check that needs the running process goes into
//! `of_running_node`.

mod checks;

use super::{age, clock_guard, is_late, network, store_failure};
use crate::queries::status::types::{NodeWarning, WarningSeverity};
pub use checks::require_disk_space;
pub(super) use checks::{anchor_expiry, backup_age_ms, disk_usage};
use medproof_basics::{
    code::Code,
    config::Config,
    error::{NodeError, Result},
    folder::DataFolder,
    log_queue,
    messages::Language,
};
use medproof_core::header::UnixMillis;
use medproof_ledger::{chain::tip, node::Node};
use medproof_platform::{tls::TlsCertificate, witnesses::WitnessClient};
use medproof_records::{PatientRecordStore, key_epochs};
use medproof_store::StoreView;
use std::{collections::BTreeSet, time::Duration};

/// The checks that work on a running and on a stopped node, by name.
const CHECKS: &[(&str, Check)] = &[
    ("clock", checks::chain_time),
    ("disk", checks::disk),
    ("backup", checks::backup),
    ("records", checks::records_key),
    ("erasure", checks::erasure),
    ("certificate", checks::certificate),
    ("anchor", checks::anchor_in_use),
    ("anchor", checks::anchor_of_pages),
    ("anchor", checks::succession),
];

/// A check. It returns a warning as `Ok(Some(_))`, and an error, including its own failure, as `Err`.
type Check = fn(&CheckInput<'_>) -> Result<Option<NodeError>>;

/// The state that the checks read.
pub struct CheckInput<'a> {
    /// The data folder.
    pub folder: &'a DataFolder,
    /// The configuration.
    pub config: &'a Config,
    /// The ledger.
    pub view: StoreView,
    /// The API's certificate.
    pub certificate: Option<&'a TlsCertificate>,
    /// The node's time.
    pub now: UnixMillis,
}

impl<'a> CheckInput<'a> {
    pub(super) fn of(node: &'a Node, certificate: Option<&'a TlsCertificate>) -> Self {
        Self { folder: node.folder(), config: node.config(), view: node.view(), certificate, now: node.clock().now() }
    }

    /// Runs the checks that need no running node.
    pub fn warnings(&self, language: Language) -> Vec<NodeWarning> {
        CHECKS.iter().filter_map(|(name, check)| to_warning(name, check(self), language)).collect()
    }
}

/// Returns all warnings, failures first.
pub fn of_running_node(
    node: &Node,
    witnesses: &WitnessClient,
    certificate: Option<&TlsCertificate>,
    language: Language,
) -> Vec<NodeWarning> {
    let mut warnings = CheckInput::of(node, certificate).warnings(language);
    // An erasure may have destroyed a key since the checks' view was taken.
    let has_key = || PatientRecordStore::require_key(node.folder(), &node.view()).is_ok();
    warnings.retain(|warning| warning.code != Code::RecordSealed.as_str() || !has_key());
    match network::health(node, witnesses, language) {
        Ok(network) => {
            // If the other validators disagree with this node's clock, the chain's time is not at fault.
            warnings.retain(|warning| !network.is_own_clock_off() || warning.code != Code::NodeChainAhead.as_str());
            warnings.extend(network.findings.into_iter().map(NodeWarning::from));
        }
        Err(error) => warnings.extend(to_warning(NodeWarning::NETWORK, Err(error), language)),
    }
    let of_process = [
        ("disk", store_failure(node).map_or(Ok(None), Err)),
        ("clock", clock_guard::ignored_jump(node.clock()).map_or(Ok(None), Err)),
        ("blocks", blocks(node)),
        ("erasure", Ok(backups_before_erasure(node))),
        ("certificate", Ok(certificate.and_then(TlsCertificate::reload_error))),
        ("log", Ok(lost_log_lines())),
    ];
    warnings.extend(of_process.into_iter().filter_map(|(name, outcome)| to_warning(name, outcome, language)));
    let of_backup = node.backup_health().warnings().into_iter();
    warnings.extend(of_backup.filter_map(|problem| to_warning("backup", Err(problem), language)));
    warnings.sort_by_key(|warning| !warning.is_failure());
    warnings
}

/// Logs each warning when it begins and ends, until the node stops. [`network::watch`] logs those about the network.
pub async fn watch(node: &Node, witnesses: &WitnessClient, certificate: Option<TlsCertificate>) {
    let mut logged = BTreeSet::new();
    loop {
        tokio::time::sleep(LOG_INTERVAL).await;
        let mut warnings =
            tokio::task::block_in_place(|| of_running_node(node, witnesses, certificate.as_ref(), Language::English));
        warnings.retain(|warning| warning.check != NodeWarning::NETWORK);
        for NodeWarning { code, title, detail, next, .. } in warnings.iter().filter(|one| !logged.contains(&one.code)) {
            tracing::warn!(code, "{}. {detail} {next}", title.as_deref().unwrap_or_default());
        }
        let current: BTreeSet<String> = warnings.into_iter().map(|warning| warning.code).collect();
        logged.difference(&current).for_each(|code| tracing::info!(code, "this warning has ended"));
        logged = current;
    }
}

fn to_warning(check: &str, outcome: Result<Option<NodeError>>, language: Language) -> Option<NodeWarning> {
    Some(match outcome {
        Ok(cause) => NodeWarning::new(check, WarningSeverity::Warning, &cause?, language),
        Err(cause) => NodeWarning::new(check, WarningSeverity::Error, &cause, language),
    })
}

fn blocks(node: &Node) -> Result<Option<NodeError>> {
    let age_ms = age(node.clock().now(), tip(&node.view())?.time());
    if is_late(node, age_ms)? {
        Err(NodeError::new(Code::NodeStalled).with("seconds", age_ms / 1_000))
    } else {
        Ok(None)
    }
}

/// Continues the warning about an erasure after the old key is gone, until the backups that it opened are gone too.
fn backups_before_erasure(node: &Node) -> Option<NodeError> {
    let backed_up = node.backup_health().oldest_records_epoch()?.max(1);
    let keys = key_epochs(node.folder());
    (keys.len() == 1 && keys.first() > Some(&backed_up)).then(|| NodeError::new(Code::NodeErasureRunning))
}

fn lost_log_lines() -> Option<NodeError> {
    let is_recent = log_queue::since_last_drop()? < LOST_LINES_WARNING;
    is_recent.then(|| NodeError::new(Code::NodeLogLost).with("count", log_queue::dropped_lines()))
}

const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// Duration of the warning after the last lost log line.
const LOST_LINES_WARNING: Duration = Duration::from_secs(600);

//! `medproof api-key`.

use super::{
    Context,
    account::names,
    node_client::{NodeClient, typed},
    output::{Answer, Result},
};
use clap::Subcommand;
use medproof_core::header::UnixMillis;
use medproof_node::{
    api::api_key::{self, ApiKeys, CreatedApiKey, KeyEvent, NewApiKey},
    http::path_segment,
    ledger::clock::written,
    service::access::{Purpose, Staff},
};
use serde_json::json;

/// API keys for programs.
#[derive(Debug, Subcommand)]
pub(crate) enum ApiKey {
    /// Create an API key, and print it once.
    Add {
        /// The program's name.
        name: String,
        /// The program's staff role; may be given more than once.
        #[arg(long = "staff", default_value = "machine")]
        staff: Vec<Staff>,
        /// The purpose of the bearer's calls.
        #[arg(long)]
        purpose: Option<Purpose>,
    },
    /// List the API keys, with who created (+) and revoked (-) each.
    List,
    /// Revoke an API key.
    Revoke {
        /// The program's name.
        name: String,
    },
}

impl ApiKey {
    pub(crate) fn perform(self, context: &Context) -> Result<Answer> {
        let node = NodeClient::new(context)?;
        match self {
            Self::Add { name, staff, purpose } => {
                let purpose = purpose.map(|purpose| purpose.name().to_owned());
                let response = node.post("/v1/api-keys", &[], &NewApiKey { name, staff: names(&staff), purpose })?;
                let CreatedApiKey { secret, .. } = typed(&response)?;
                Ok(Answer::lines(vec![secret], response))
            }
            Self::List => {
                let response = node.get("/v1/api-keys", &[])?;
                let ApiKeys { keys } = typed(&response)?;
                Ok(Answer::lines(keys.iter().map(line).collect(), response))
            }
            Self::Revoke { name } => {
                let response = node.post(&format!("/v1/api-keys/{}/revoke", path_segment(&name)), &[], &json!({}))?;
                Ok(Answer::lines(vec![line(&typed(&response)?)], response))
            }
        }
    }
}

fn line(key: &api_key::ApiKey) -> String {
    let event = |sign: char, event: &KeyEvent| format!("{sign} {} {}", written(UnixMillis(event.time_ms)), event.by);
    let revoked = key.revoked.as_ref().map(|revoked| event('-', revoked));
    let cells = [
        Some(key.name.clone()),
        Some(key.staff.join(" ")),
        key.purpose.clone(),
        Some(event('+', &key.created)),
        revoked,
    ];
    cells.into_iter().flatten().collect::<Vec<_>>().join("  ")
}

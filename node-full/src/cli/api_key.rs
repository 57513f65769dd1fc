//! `medproof api-key`: creates, lists and revokes API keys.

use super::{
    CommandContext,
    account::names,
    confirm::ConfirmationArgs,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Result},
    table::table,
};
use clap::Subcommand;
use medproof_basics::clock::format_time;
use medproof_core::header::UnixMillis;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    auth::types::api_key::{self, ApiKeyChange, ApiKeyList, CreatedApiKey, NewApiKey},
    http::path_segment,
};
use serde_json::json;

/// Manage API keys for client applications.
#[derive(Debug, Subcommand)]
pub(crate) enum ApiKeyCommand {
    /// Create an API key, and print it once.
    Add {
        /// The name of the application that uses the key.
        name: String,
        /// The application's staff role; may be given more than once.
        #[arg(long = "staff", default_value = "machine")]
        staff: Vec<StaffRole>,
        /// The purpose of use for requests made with this key.
        #[arg(long)]
        purpose: Option<PurposeOfUse>,
        /// Give no role, only a quota of its own for public checks, such as a web shop's.
        #[arg(long, conflicts_with_all = ["staff", "purpose"])]
        public: bool,
    },
    /// List the API keys, with who created and revoked each.
    List,
    /// Revoke an API key.
    Revoke {
        /// The name of the application that uses the key.
        name: String,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
}

impl ApiKeyCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::new(context)?;
        let output = &context.output;
        match self {
            Self::Add { name, staff, purpose, public } => {
                let staff = if public { vec![api_key::PUBLIC_ROLE.into()] } else { names(&staff) };
                let purpose = purpose.map(|purpose| purpose.name().to_owned());
                let response = node.post("/v1/api-keys", &[], &NewApiKey { name: name.clone(), staff, purpose })?;
                let CreatedApiKey { secret, .. } = typed(&response)?;
                output.note(&output.phrase("done.api-key-add", &[("name", &name)]));
                Ok(CommandOutput::lines(vec![secret], response))
            }
            Self::List => {
                let response = node.get("/v1/api-keys", &[])?;
                let ApiKeyList { keys } = typed(&response)?;
                Ok(CommandOutput::lines(table(output, "columns.api-keys", keys.iter().map(cells)), response))
            }
            Self::Revoke { name, confirmation } => {
                confirmation.require_for(output, "ask.api-key-revoke", || name.clone())?;
                let response = node.post(&format!("/v1/api-keys/{}/revoke", path_segment(&name)), &[], &json!({}))?;
                Ok(CommandOutput::lines(vec![output.phrase("done.api-key-revoke", &[("name", &name)])], response))
            }
        }
    }
}

fn cells(key: &api_key::ApiKey) -> [String; 5] {
    let event = |event: &ApiKeyChange| format!("{} {}", format_time(UnixMillis(event.time_ms)), event.by);
    let revoked = key.revoked.as_ref().map(event).unwrap_or_default();
    [key.name.clone(), key.staff.join(" "), key.purpose.clone().unwrap_or_default(), event(&key.created), revoked]
}

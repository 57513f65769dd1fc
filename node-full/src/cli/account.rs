//! `medproof account`: manages staff accounts for the web console.

use super::{
    CommandContext,
    confirm::ConfirmationArgs,
    node_client::{NodeClient, typed},
    output::{CommandOutput, Printer, Result},
    table::table,
};
use clap::Subcommand;
use medproof_server::{
    access::StaffRole,
    auth::types::account::{Account as Known, AccountList, AccountUpdate, AccountWithCredentials, NewAccount},
    http::path_segment,
};
use serde_json::{Value, json};

/// Manage console accounts.
#[derive(Debug, Subcommand)]
pub(crate) enum AccountCommand {
    /// Create an account, and print its first password.
    Add {
        /// The name for the audit log.
        name: String,
        /// The account's staff role; may be given more than once.
        #[arg(long = "staff", required = true)]
        staff: Vec<StaffRole>,
        /// A member that this node hosts; defaults to the node's own.
        #[arg(long)]
        member: Option<u32>,
    },
    /// List the accounts.
    List,
    /// Generate and print a new password for an account.
    Password {
        /// The account's name.
        name: String,
    },
    /// Unlink an account from its identity at the login service.
    Unlink {
        /// The account's name.
        name: String,
    },
    /// Close an account.
    Close {
        /// The account's name.
        name: String,
        #[command(flatten)]
        confirmation: ConfirmationArgs,
    },
}

impl AccountCommand {
    pub(crate) fn perform(self, context: &CommandContext) -> Result<CommandOutput> {
        let node = NodeClient::for_member(context, if let Self::Add { member, .. } = &self { *member } else { None })?;
        let output = &context.output;
        let change = |done: &str, name: &str, update: AccountUpdate| {
            account_output(output, done, node.post(&format!("/v1/accounts/{}", path_segment(name)), &[], &update)?)
        };
        match self {
            Self::Add { name, staff, .. } => account_output(
                output,
                "done.account-add",
                node.post("/v1/accounts", &[], &NewAccount { name, staff: names(&staff) })?,
            ),
            Self::List => {
                let found = node.get("/v1/accounts", &[])?;
                let AccountList { accounts } = typed(&found)?;
                Ok(CommandOutput::lines(
                    table(output, "columns.accounts", accounts.iter().map(|account| cells(output, account))),
                    found,
                ))
            }
            Self::Password { name } => {
                change("done.account-password", &name, AccountUpdate { new_password: true, ..AccountUpdate::default() })
            }
            Self::Unlink { name } => account_output(
                output,
                "done.account-unlink",
                node.post(&format!("/v1/accounts/{}/unlink", path_segment(&name)), &[], &json!({}))?,
            ),
            Self::Close { name, confirmation } => {
                confirmation.require_for(output, "ask.account-close", || name.clone())?;
                change("done.account-close", &name, AccountUpdate { closed: Some(true), ..AccountUpdate::default() })
            }
        }
    }
}

/// Builds the output that confirms a change to an account. A new password is printed on a line of its own.
fn account_output(output: &Printer, done: &str, response: Value) -> Result<CommandOutput> {
    let AccountWithCredentials { account, password, .. } = typed(&response)?;
    let done = output.phrase(done, &[("name", &account.name), ("roles", &account.staff.join(", "))]);
    Ok(CommandOutput::lines([Some(done), password].into_iter().flatten().collect(), response))
}

pub(super) fn names(staff: &[StaffRole]) -> Vec<String> {
    staff.iter().map(|role| role.name().to_owned()).collect()
}

fn cells(output: &Printer, Known { name, staff, is_closed, .. }: &Known) -> [String; 3] {
    [name.clone(), staff.join(" "), output.phrase(if *is_closed { "word.closed" } else { "word.open" }, &[])]
}

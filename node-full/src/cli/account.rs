//! `medproof account`.

use super::{
    Context,
    node_client::{NodeClient, typed},
    output::{Answer, Result},
};
use clap::Subcommand;
use medproof_node::{
    api::account::{Account as Known, AccountUpdate, Accounts, MadeAccount, NewAccount},
    http::path_segment,
    service::access::Staff,
};
use serde_json::{Value, json};

/// People who log in at the console.
#[derive(Debug, Subcommand)]
pub(crate) enum Account {
    /// Create an account, and print its first password.
    Add {
        /// The name for the audit log.
        name: String,
        /// Their staff role; may be given more than once.
        #[arg(long = "staff", required = true)]
        staff: Vec<Staff>,
    },
    /// List the accounts.
    List,
    /// Make a new password for somebody, and print it.
    Password {
        /// The account's name.
        name: String,
    },
    /// Remove an account's link to a person at the login service.
    Unlink {
        /// The account's name.
        name: String,
    },
    /// Close an account.
    Close {
        /// The account's name.
        name: String,
    },
}

impl Account {
    pub(crate) fn perform(self, context: &Context) -> Result<Answer> {
        let node = NodeClient::new(context)?;
        let change = |name: &str, update: AccountUpdate| {
            made(node.post(&format!("/v1/accounts/{}", path_segment(name)), &[], &update)?)
        };
        match self {
            Self::Add { name, staff } => {
                made(node.post("/v1/accounts", &[], &NewAccount { name, staff: names(&staff) })?)
            }
            Self::List => {
                let found = node.get("/v1/accounts", &[])?;
                let Accounts { accounts } = typed(&found)?;
                Ok(Answer::lines(accounts.iter().map(line).collect(), found))
            }
            Self::Password { name } => change(&name, AccountUpdate { new_password: true, ..AccountUpdate::default() }),
            Self::Unlink { name } => {
                made(node.post(&format!("/v1/accounts/{}/unlink", path_segment(&name)), &[], &json!({}))?)
            }
            Self::Close { name } => change(&name, AccountUpdate { closed: Some(true), ..AccountUpdate::default() }),
        }
    }
}

/// The account, and its first password below it.
fn made(answer: Value) -> Result<Answer> {
    let MadeAccount { account, password, .. } = typed(&answer)?;
    Ok(Answer::lines([Some(line(&account)), password].into_iter().flatten().collect(), answer))
}

pub(super) fn names(staff: &[Staff]) -> Vec<String> {
    staff.iter().map(|role| role.name().to_owned()).collect()
}

fn line(Known { name, staff, is_closed, .. }: &Known) -> String {
    format!("{name}  {}{}", staff.join(" "), if *is_closed { "  -" } else { "" })
}

//! Deprecated names from earlier releases. New code must not use them.

use crate::{
    caller::{PurposeOfUse, StaffRole},
    code::{Code, ErrorKind},
    error::NodeError,
};
use http::StatusCode;

#[doc(hidden)]
impl NodeError {
    #[deprecated(note = "renamed to `is_rule_refusal`")]
    pub const fn is_of_rules(&self) -> bool {
        self.is_rule_refusal()
    }
}

#[doc(hidden)]
impl StaffRole {
    #[deprecated(note = "renamed to `default_purpose`")]
    pub const fn usual_purpose(self) -> PurposeOfUse {
        self.default_purpose()
    }
}

#[doc(hidden)]
impl Code {
    #[deprecated(note = "use `kind`, or the status of a `Problem`")]
    pub const fn status(self) -> StatusCode {
        match self.kind() {
            ErrorKind::InvalidInput => StatusCode::BAD_REQUEST,
            ErrorKind::Unauthenticated => StatusCode::UNAUTHORIZED,
            ErrorKind::PermissionDenied => StatusCode::FORBIDDEN,
            ErrorKind::NotFound => StatusCode::NOT_FOUND,
            ErrorKind::UnsupportedOperation => StatusCode::METHOD_NOT_ALLOWED,
            ErrorKind::UnsupportedOutput => StatusCode::NOT_ACCEPTABLE,
            ErrorKind::InputTimeout => StatusCode::REQUEST_TIMEOUT,
            ErrorKind::Conflict => StatusCode::CONFLICT,
            ErrorKind::Gone => StatusCode::GONE,
            ErrorKind::PreconditionFailed => StatusCode::PRECONDITION_FAILED,
            ErrorKind::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            ErrorKind::UnsupportedInput => StatusCode::UNSUPPORTED_MEDIA_TYPE,
            ErrorKind::Unprocessable => StatusCode::UNPROCESSABLE_ENTITY,
            ErrorKind::RateLimited => StatusCode::TOO_MANY_REQUESTS,
            ErrorKind::Internal => StatusCode::INTERNAL_SERVER_ERROR,
            ErrorKind::Upstream => StatusCode::BAD_GATEWAY,
            ErrorKind::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
        }
    }
}

/// The functions that stored alerts as raw rows.
pub(crate) mod alert_storage {
    use crate::{
        alert::{
            Alert,
            storage::{ALERTS, SCOPE, open_ids},
        },
        db::{self, Transaction},
        error::Result,
        rows::{RowChange, RowStore},
    };

    #[doc(hidden)]
    impl Alert {
        /// Returns the rows that store the alert. Use [`Alert::save`].
        pub fn changes(&self) -> Result<Vec<RowChange>> {
            // Saving the alert as open first makes the second write remove it from the index of open alerts.
            Transaction::collect(&(), |tx| Self { outcome: None, ..self.clone() }.save(tx).and_then(|()| self.save(tx)))
        }

        /// Like [`Alert::changes`], but returns no rows for a duplicate. Use [`Alert::save_unless_duplicate`].
        pub fn changes_unless_duplicate(&self, rows: &dyn RowStore) -> Result<Vec<RowChange>> {
            Transaction::collect(rows, |tx| self.save_unless_duplicate(tx))
        }
    }

    /// Returns the IDs of unresolved alerts, newest first.
    pub fn unresolved_ids(rows: &dyn RowStore) -> Result<Vec<Vec<u8>>> {
        Ok(open_ids(rows)?.into_iter().map(String::into_bytes).collect())
    }

    /// Runs [`Alert::submit`] in a transaction of its own.
    pub fn submit(rows: &dyn RowStore, alert: &Alert) -> Result<String> {
        db::write_to(rows, SCOPE, |tx| alert.submit(tx))
    }

    /// Runs [`Alert::submit_distinct`] in a transaction of its own.
    pub fn submit_distinct(rows: &dyn RowStore, alert: &Alert) -> Result<String> {
        db::write_to(rows, SCOPE, |tx| alert.submit_distinct(tx))
    }

    /// The name of the table of alerts.
    pub const TABLE: &str = ALERTS.name();
}

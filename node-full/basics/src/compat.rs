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

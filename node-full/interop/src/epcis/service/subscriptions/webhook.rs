//! Posts signed documents to a subscriber's URL.

use medproof_basics::{error::NodeError, http_client, keyring::to_hex};
use ring::hmac;
use std::{fmt, io::ErrorKind, time::Duration};
use ureq::{Agent, http::StatusCode};

/// A subscriber's endpoint.
pub(super) struct Webhook {
    agent: Agent,
    url: String,
    signature_token: Option<String>,
}

/// The reason why a document was not delivered.
#[derive(Debug)]
pub(super) enum DeliveryError {
    /// The node could not prepare the document.
    Internal(NodeError),
    /// The receiver did not respond.
    Transport(Box<ureq::Error>),
    /// The receiver responded with 413.
    TooLarge,
    /// The receiver responded with a status other than 2xx or 413.
    Status(StatusCode),
}

impl Webhook {
    pub(super) fn new(url: &str, signature_token: Option<&str>) -> Result<Self, NodeError> {
        let agent = http_client::agent(None, TIMEOUT)?;
        Ok(Self { agent, url: url.to_owned(), signature_token: signature_token.map(str::to_owned) })
    }

    /// Sends a document. Only a 2xx status is a success.
    pub(super) fn post(&self, document: &str) -> Result<(), DeliveryError> {
        match self.send(document, false) {
            // A server may respond with 413 and close before reading the body. Retry with `Expect: 100-continue` to
            // receive that response.
            Err(error) if error.is_disconnect() => self.send(document, true),
            result => result,
        }
    }

    fn send(&self, document: &str, expect_continue: bool) -> Result<(), DeliveryError> {
        let request = self.agent.post(&self.url).config().http_status_as_error(false).build();
        let mut request = request.header("content-type", "application/json");
        if let Some(token) = &self.signature_token {
            request = request.header("gs1-signature", signature(token, document));
        }
        if expect_continue {
            request = request.header("expect", "100-continue");
        }
        match request.send(document).map_err(|cause| DeliveryError::Transport(Box::new(cause)))?.status() {
            status if status.is_success() => Ok(()),
            StatusCode::PAYLOAD_TOO_LARGE => Err(DeliveryError::TooLarge),
            status => Err(DeliveryError::Status(status)),
        }
    }
}

impl DeliveryError {
    /// Returns true if the receiver might take a smaller document.
    pub(super) fn suggests_smaller_batch(&self) -> bool {
        matches!(self, Self::TooLarge) || self.is_disconnect()
    }

    fn is_disconnect(&self) -> bool {
        let Self::Transport(cause) = self else { return false };
        let ureq::Error::Io(cause) = &**cause else { return false };
        matches!(cause.kind(), ErrorKind::BrokenPipe | ErrorKind::ConnectionReset)
    }
}

impl fmt::Display for DeliveryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Internal(error) => error.fmt(f),
            Self::Transport(cause) => cause.fmt(f),
            Self::TooLarge => f.write_str("HTTP 413"),
            Self::Status(status) => write!(f, "HTTP {}", status.as_u16()),
        }
    }
}

impl From<NodeError> for DeliveryError {
    fn from(error: NodeError) -> Self {
        Self::Internal(error)
    }
}

/// Computes the HMAC-SHA-256 of a body, in hexadecimal digits.
fn signature(token: &str, document: &str) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, token.as_bytes());
    to_hex(hmac::sign(&key, document.as_bytes()).as_ref())
}

const TIMEOUT: Duration = Duration::from_secs(10);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signatures_are_those_of_rfc_4231() {
        let expected = "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843";
        assert_eq!(signature("Jefe", "what do ya want for nothing?"), expected);
    }
}

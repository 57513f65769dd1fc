//! The node's error responses, as commands read them.

use serde::Deserialize;
use serde_json::Value;

/// An RFC 9457 problem document, or one item's result in a batch. Every field is optional, because the node leaves out
/// empty texts and a successful item has only a status.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct ProblemDetails {
    /// The stable error code.
    #[serde(rename = "type")]
    pub(super) code: String,
    pub(super) title: String,
    pub(super) detail: String,
    pub(super) next: String,
    pub(super) status: Option<u16>,
    pub(super) emvs_alert: Option<String>,
    /// The index of the request's item that caused the problem.
    pub(super) item: Option<usize>,
    /// The scan that caused the problem.
    scan: Option<String>,
    /// The result of each item in a batch.
    pub(super) items: Vec<Self>,
    /// Whether a delivery was refused before any of it was booked.
    pub(super) nothing_received: bool,
    /// Whether the request is accepted once the user confirms it.
    is_confirmable: bool,
    /// The issues of a FHIR `OperationOutcome`, which has none of the other fields.
    issue: Vec<Issue>,
}

impl ProblemDetails {
    /// Reads a problem. A document of an unknown shape becomes the title, so that the user still sees the error.
    pub(super) fn read(document: &Value) -> Self {
        Self::deserialize(document).unwrap_or_else(|_| Self { title: document.to_string(), ..Self::default() })
    }

    /// Returns true if this is the result of an item that succeeded.
    pub(super) fn is_done(&self) -> bool {
        self.status.is_some_and(is_success)
    }

    /// Returns true if the user can confirm the request, but the texts, which the console shows too, name no option.
    pub(super) fn lacks_confirmation_advice(&self) -> bool {
        self.is_confirmable && !self.text().contains("`--")
    }

    /// Returns the scan, with its field separators as spaces.
    pub(super) fn scan(&self) -> Option<String> {
        self.scan.as_ref().map(|scan| scan.replace('\u{1d}', " "))
    }

    /// Formats the title, the detail and the next step, each on its own line.
    pub(super) fn text(&self) -> String {
        if let Some(issue) = self.issue.first() {
            return paragraph(&issue.details.text, &issue.diagnostics, "");
        }
        paragraph(if self.title.is_empty() { &self.code } else { &self.title }, &self.detail, &self.next)
    }

    /// Formats the texts on a single line.
    pub(super) fn line(&self) -> String {
        self.text().replace('\n', " ")
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Issue {
    details: IssueDetails,
    diagnostics: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct IssueDetails {
    text: String,
}

/// Returns true if an item's status means success. With 202, the item's event is queued in the node's outbox.
pub(super) const fn is_success(status: u16) -> bool {
    matches!(status, 200 | 202)
}

/// Joins the texts that are not empty, each on its own line.
pub(super) fn paragraph(title: &str, detail: &str, next: &str) -> String {
    [title, detail, next].into_iter().filter(|text| !text.is_empty()).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use medproof_basics::{code::Code, messages::Language};
    use medproof_server::api::problem::Problem;
    use serde_json::json;

    #[test]
    fn both_error_formats_of_the_node_give_the_same_text() {
        let problem = Problem::new(Code::RequestParameter).with("name", "lot");
        let details = ProblemDetails::read(&problem.to_item(Language::English));
        assert_eq!((&*details.code, &*details.detail), (problem.code(), "Check the parameter lot."));
        assert_eq!(ProblemDetails::read(&problem.to_outcome(Language::English)).line(), details.line());
    }

    #[test]
    fn a_document_of_an_unknown_shape_is_shown_whole() {
        assert_eq!(ProblemDetails::read(&json!({ "status": "down" })).text(), r#"{"status":"down"}"#);
    }
}

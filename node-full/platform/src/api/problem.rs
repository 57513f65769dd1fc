//! Error responses as RFC 9457 problem details.
//!
//! The `type` field holds the stable error code. The texts are taken from the message catalogue, in the caller's
//! language, when the response is sent. For paths under `/epcis`, `type` holds the EPCIS 2.0 exception instead, and the
//! error code is in the `code` field.

use axum::{
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use medproof_basics::{
    code::{Code, ErrorKind},
    error::NodeError,
    messages::{self, Language},
    phrases::{CAUSE_PHRASE, phrase},
};
use medproof_core::event::EventKind;
use medproof_rules::nmvs;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::{collections::BTreeMap, fmt::Display};

/// The error for a refused or failed request, sent as RFC 9457 problem details.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct Problem {
    code: ProblemCode,
    values: BTreeMap<String, String>,
    extra: Map<String, Value>,
    retry_after_s: Option<u64>,
}

/// A problem's error code, which might be unknown to this version of the server.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(from = "String", into = "String")]
enum ProblemCode {
    Known(Code),
    /// An unknown error code and its HTTP status. It comes from a response cached by another version of the server.
    Unknown(Box<str>, StatusCode),
}

impl Problem {
    /// Creates a problem with this code and no values.
    pub fn new(code: impl Into<Code>) -> Self {
        let code = ProblemCode::Known(code.into());
        Self { code, values: BTreeMap::new(), extra: Map::new(), retry_after_s: None }
    }

    /// Restores a problem from the JSON and `status` of a cached response.
    pub fn from_cached(json: &str, status: StatusCode) -> Option<Self> {
        let mut problem: Self = serde_json::from_str(json).ok()?;
        if let ProblemCode::Unknown(_, stored_status) = &mut problem.code {
            *stored_status = status;
        }
        Some(problem)
    }

    /// Sets the value of a message placeholder.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl Display) -> Self {
        self.values.insert(name.into(), value.to_string());
        self
    }

    /// Replaces the default `detail` text with the catalogue phrase `cause`, filled in with the same placeholder
    /// values.
    #[must_use]
    pub fn because(self, cause: &'static str) -> Self {
        self.with(CAUSE_PHRASE, cause)
    }

    /// Like [`Self::because`], with several phrases.
    #[must_use]
    pub fn because_of_all(self, causes: &[&'static str]) -> Self {
        self.with(CAUSE_PHRASE, causes.join(" "))
    }

    /// Replaces the default `next` text with the phrase `advice`.
    #[must_use]
    pub fn advise(self, advice: &'static str) -> Self {
        self.with(ADVICE_PHRASE, advice)
    }

    /// Adds a machine-readable field.
    #[must_use]
    pub fn extra(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.extra.insert(name.into(), value.into());
        self
    }

    /// Adds the alert code and return code for a refused event of `kind`, as defined by the European Medicines
    /// Verification System (EMVS).
    #[must_use]
    pub fn of_kind(self, kind: EventKind) -> Self {
        let Some(row) = self.nmvs_row(kind) else { return self };
        let marked = row.alert.into_iter().fold(self, |problem, alert| problem.extra("emvs_alert", alert));
        row.return_code.into_iter().fold(marked, |problem, code| problem.extra("nmvs_code", code))
    }

    /// Adds the EMVS alert for an event of `kind` that conflicts with the caller's own last event.
    #[must_use]
    pub fn by_own_event(self, kind: EventKind) -> Self {
        let alert = self.nmvs_row(kind).and_then(|row| row.own_alert);
        alert.into_iter().fold(self, |problem, alert| problem.extra("emvs_alert", alert))
    }

    /// Tells the client to retry after `seconds`.
    #[must_use]
    pub const fn retry_after_s(mut self, seconds: u64) -> Self {
        self.retry_after_s = Some(seconds);
        self
    }

    /// Looks up the EMVS alert and return codes, if this problem is a refusal by the ledger's rules.
    fn nmvs_row(&self, kind: EventKind) -> Option<&'static nmvs::AlertMapping> {
        if let ProblemCode::Known(Code::Rule(rule)) = self.code { nmvs::find(rule, kind) } else { None }
    }

    /// Returns the stable error code, for clients and logs.
    pub fn code(&self) -> &str {
        match &self.code {
            ProblemCode::Known(code) => code.as_str(),
            ProblemCode::Unknown(text, _) => text,
        }
    }

    /// Returns the code if this version of the server knows it.
    pub const fn known(&self) -> Option<Code> {
        if let ProblemCode::Known(code) = self.code { Some(code) } else { None }
    }

    /// Returns the index of the item that caused the problem, in event body order.
    pub fn item(&self) -> Option<usize> {
        self.extra.get("item")?.as_u64().and_then(|item| usize::try_from(item).ok())
    }

    /// Returns the value of a message placeholder.
    pub fn value(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(String::as_str)
    }

    /// Returns a string field that was added with [`Self::extra`].
    pub fn member(&self, name: &str) -> Option<&str> {
        self.extra.get(name)?.as_str()
    }

    /// Returns the HTTP status for the code.
    pub const fn status(&self) -> StatusCode {
        match self.code {
            ProblemCode::Known(code) => http_status(code.kind()),
            ProblemCode::Unknown(_, status) => status,
        }
    }

    /// Returns true if the node is at fault or unavailable, so that the same request may succeed later.
    pub const fn is_server_error(&self) -> bool {
        self.status().as_u16() >= 500
    }

    /// Adds the field `status`, for a problem that is one item of a list.
    #[must_use]
    pub fn with_status(self) -> Self {
        let status = self.status().as_u16();
        self.extra("status", status)
    }

    /// Renders the problem as JSON without an HTTP status, for one item of a batch request.
    pub fn to_item(&self, language: Language) -> Value {
        let mut message = messages::render(self.code(), &self.values, language);
        let values: Vec<_> = self.values.iter().map(|(name, value)| (name.as_str(), value as &dyn Display)).collect();
        for (name, text) in [(CAUSE_PHRASE, &mut message.detail), (ADVICE_PHRASE, &mut message.next)] {
            if let Some(keys) = self.values.get(name) {
                *text = Vec::from_iter(keys.split(' ').map(|key| phrase(key, &values, language))).join(" ");
            }
        }
        if self.known() == Some(Code::RequestParameter) && self.extra.contains_key("is_confirmable") {
            message.title = phrase("label.needs-confirmation", &[], language);
        }
        let mut members = self.extra.clone();
        let texts = [("title", message.title), ("detail", message.detail), ("next", message.next)];
        members.insert("type".into(), self.code().into());
        members.extend(
            texts.into_iter().filter(|(_, text)| !text.is_empty()).map(|(name, text)| (name.into(), text.into())),
        );
        Value::Object(members)
    }

    /// Renders the problem as a FHIR `OperationOutcome`, for one entry of a batch.
    pub fn to_outcome(&self, language: Language) -> Value {
        outcome(self.status(), &self.to_item(language))
    }

    /// Returns the matching EPCIS 2.0 exception.
    fn epcis_exception(&self) -> &'static str {
        match self.status().as_u16() {
            _ if self.known() == Some(Code::RequestParameter) => "QueryParameterException",
            _ if matches!(self.known(), Some(Code::RequestEventId | Code::RequestQueryTaken)) => {
                "ResourceAlreadyExistsException"
            }
            _ if matches!(self.known(), Some(Code::RequestSchedule | Code::RequestWebhook)) => {
                "SubscriptionControlsException"
            }
            400 | 409 | 422 => "ValidationException",
            401 | 403 | 429 => "SecurityException",
            404 | 405 => "NoSuchResourceException",
            406 => "NotAcceptableException",
            413 => "CaptureLimitExceededException",
            415 => "UnsupportedMediaTypeException",
            _ => "ImplementationException",
        }
    }

    /// Builds the response to a request for `path`. `request` is the request id.
    pub fn to_response(&self, path: &str, request: &str, language: Language) -> Response {
        let status = self.status();
        let mut body = self.to_item(language);
        if let Value::Object(members) = &mut body {
            members.insert("status".into(), status.as_u16().into());
            members.insert("instance".into(), json!(format!("urn:request:{request}")));
            if path.starts_with("/epcis") {
                members.insert("code".into(), self.code().into());
                members.insert("type".into(), format!("epcisException:{}", self.epcis_exception()).into());
            }
        }
        let is_fhir = path.starts_with("/fhir");
        let body = if is_fhir { outcome(status, &body) } else { body };
        let media_type = if is_fhir { "application/fhir+json" } else { "application/problem+json" };
        let mut response = (status, body.to_string()).into_response();
        let headers = response.headers_mut();
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static(media_type));
        headers.insert(header::CONTENT_LANGUAGE, HeaderValue::from_static(language.tag()));
        if let Some(seconds) = self.retry_after_s {
            headers.insert(header::RETRY_AFTER, HeaderValue::from(seconds));
        }
        if status == StatusCode::UNAUTHORIZED {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer realm=\"medproof\""));
        }
        if status == StatusCode::PAYLOAD_TOO_LARGE || status == StatusCode::REQUEST_TIMEOUT {
            headers.insert(header::CONNECTION, HeaderValue::from_static("close"));
        }
        response
    }
}

impl From<String> for ProblemCode {
    fn from(text: String) -> Self {
        Code::find(&text).map_or_else(|| Self::Unknown(text.into(), StatusCode::INTERNAL_SERVER_ERROR), Self::Known)
    }
}

impl From<ProblemCode> for String {
    fn from(code: ProblemCode) -> Self {
        match code {
            ProblemCode::Known(code) => code.as_str().into(),
            ProblemCode::Unknown(text, _) => text.into(),
        }
    }
}

impl From<NodeError> for Problem {
    fn from(error: NodeError) -> Self {
        let problem =
            error.values().iter().fold(Self::new(error.code()), |problem, (name, value)| problem.with(name, value));
        let numbers = error.values().iter().filter(|(name, _)| NUMERIC_VALUES.contains(name));
        let numbers = numbers.filter_map(|(name, value)| Some((*name, value.parse::<u64>().ok()?)));
        numbers.fold(problem, |problem, (name, number)| problem.extra(name, number))
    }
}

/// The name of the placeholder value that holds the key of the phrase for `next`.
const ADVICE_PHRASE: &str = "advice_phrase";

/// The placeholder values that are also sent as JSON numbers: `bits` (the prefix length to request), `contract` (the
/// contract to override) and `item` (the index of the offending item).
const NUMERIC_VALUES: [&str; 3] = ["bits", "contract", "item"];

/// Lets handlers return a problem. The response gets only its status here; the body is added later, when the caller's
/// language is known.
impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let mut response = self.status().into_response();
        response.extensions_mut().insert(self);
        response
    }
}

/// Returns the HTTP status for a category of errors.
const fn http_status(kind: ErrorKind) -> StatusCode {
    match kind {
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

/// Converts a problem to a FHIR R4 `OperationOutcome`.
fn outcome(status: StatusCode, problem: &Value) -> Value {
    let text = |name: &str| problem.get(name).and_then(Value::as_str).unwrap_or_default();
    let kind = match status.as_u16() {
        401 => "login",
        403 => "forbidden",
        404 | 405 => "not-found",
        409 | 412 => "conflict",
        413 => "too-long",
        429 => "throttled",
        400..=499 => "invalid",
        _ => "exception",
    };
    let more = [text("detail"), text("next")].into_iter().filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ");
    json!({ "resourceType": "OperationOutcome", "issue": [{
        "severity": "error",
        "code": kind,
        "details": { "coding": [{ "code": text("type") }], "text": text("title") },
        "diagnostics": more,
    }] })
}

#[cfg(test)]
#[expect(clippy::expect_used, clippy::indexing_slicing, reason = "tests")]
mod tests {
    use super::*;
    use medproof_core::leaf::State;
    use medproof_rules::{CODES, RefusedObjectKind, Rule, body::number};

    async fn body(response: Response) -> Value {
        let bytes = axum::body::to_bytes(response.into_body(), 1 << 16).await.expect("a body");
        serde_json::from_slice(&bytes).expect("JSON")
    }

    #[tokio::test]
    async fn refusal_uses_the_callers_language() {
        let problem =
            Problem::from(NodeError::new(Rule::State(State::Dispensed, RefusedObjectKind::Pack)).with("item", 3))
                .of_kind(number::DISPENSE);
        let response = problem.to_response("/v1/packs/dispense", "7", Language::Chinese);
        assert_eq!(response.status(), StatusCode::CONFLICT);
        assert_eq!(response.headers()[header::CONTENT_TYPE], "application/problem+json");
        assert_eq!(response.headers()[header::CONTENT_LANGUAGE], "zh-Hans");
        let body = body(response).await;
        assert_eq!(body["type"], "rules.state.dispensed-pack");
        assert_eq!(
            (&body["emvs_alert"], &body["nmvs_code"], &body["item"]),
            (&"A7".into(), &"NMVS_NC_PCK_19".into(), &3.into())
        );
        assert!(body["title"].as_str().is_some_and(|title| title.chars().any(|c| c > '\u{4e00}')));
        assert!(body["next"].as_str().is_some_and(|next| !next.is_empty()));
    }

    #[tokio::test]
    async fn epcis_paths_use_epcis_exception_types() {
        let response = Problem::new(Code::RequestTooLarge).to_response("/epcis/capture", "7", Language::English);
        let body = body(response).await;
        assert_eq!(body["type"], "epcisException:CaptureLimitExceededException");
        assert_eq!(body["code"], "request.too-large");
    }

    #[test]
    fn every_rule_refusal_has_messages_in_both_languages() {
        for code in CODES {
            for language in [Language::English, Language::Chinese] {
                assert!(messages::find(code, language).is_some(), "{code} {}", language.tag());
            }
        }
    }

    #[test]
    fn machine_readable_values_are_numbers() {
        let problem = Problem::from(NodeError::new(Code::ProofBucketSize).with("bits", 36));
        assert_eq!(problem.to_item(Language::English)["bits"], 36);
        assert_eq!(problem.status(), StatusCode::UNPROCESSABLE_ENTITY);
    }

    #[test]
    fn cached_problem_round_trips() {
        let problem = Problem::new(Code::RequestParameter).with("name", "site");
        let json = serde_json::to_string(&problem).expect("JSON");
        assert_eq!(Problem::from_cached(&json, problem.status()), Some(problem));
        let newer = json.replace("request.parameter", "newer.parameter");
        let newer = Problem::from_cached(&newer, StatusCode::GONE).expect("a problem");
        assert_eq!((newer.known(), newer.status()), (None, StatusCode::GONE));
        assert_eq!(newer.to_item(Language::English)["type"], "newer.parameter");
    }
}

//! HTTP client for the running node, with a token issued on demand.

use super::{
    CommandContext,
    attempt::CommandAttempt,
    output::{CommandError, Result},
    run_file::RunningNodeInfo,
    token,
    warnings::ReceivedWarnings,
};
use medproof_basics::{code::Code, error::NodeError, messages::Language};
use medproof_core::identity::MemberId;
use medproof_server::{
    access::{Endpoint, HttpMethod},
    api::warning::Warning,
    http::find_endpoint,
    members::types::{CallerInfo, Role},
};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::Value;
use std::{
    io::{BufRead, BufReader, Read},
    sync::Arc,
    time::Duration,
};
use ureq::{
    Agent, Body, RequestBuilder,
    http::Response,
    typestate::{WithBody, WithoutBody},
};

/// A client for the node running on this machine.
pub(crate) struct NodeClient {
    agent: Agent,
    api: String,
    token: String,
    language: &'static str,
    /// The source of idempotency keys, which make it safe to rerun a command. `None` for a temporary node that exits
    /// with the command, because a rerun cannot reach the same node.
    attempt: Option<Arc<CommandAttempt>>,
    warnings: ReceivedWarnings,
    /// The request headers that the global options ask for.
    extra_headers: Vec<(&'static str, String)>,
}

impl NodeClient {
    /// Connects to the node running on the data folder.
    pub(crate) fn new(context: &CommandContext) -> Result<Self> {
        Self::for_member(context, None)
    }

    /// Connects on behalf of `member`, or of the node's own member if `None`.
    pub(crate) fn for_member(context: &CommandContext, member: Option<u32>) -> Result<Self> {
        let run = RunningNodeInfo::required(&context.folder)?;
        let token = token::for_cli(&context.folder, member.map(MemberId))?;
        Ok(Self::for_command(context, run, token))
    }

    /// Connects with regulator permissions.
    pub(crate) fn as_regulator(context: &CommandContext) -> Result<Self> {
        let run = RunningNodeInfo::required(&context.folder)?;
        Ok(Self::for_command(context, run, token::for_regulator(&context.folder)?))
    }

    /// Connects with regulator permissions if `role` is `regulator`, or if the member has no other role.
    pub(crate) fn in_role(context: &CommandContext, role: Option<&str>) -> Result<Self> {
        let node = Self::new(context)?;
        let is_regulator = role == Some("regulator")
            || typed::<CallerInfo>(&node.get("/v1/me", &[])?)?.member_roles == [Role::Regulator];
        if is_regulator { Self::as_regulator(context) } else { Ok(node) }
    }

    /// Connects as the node's operator, who reads the whole audit log.
    pub(crate) fn as_operator(context: &CommandContext) -> Result<Self> {
        let run = RunningNodeInfo::required(&context.folder)?;
        Ok(Self::for_command(context, run, token::for_operator(&context.folder)?))
    }

    fn for_command(context: &CommandContext, run: RunningNodeInfo, token: String) -> Self {
        let (attempt, warnings) = (Some(Arc::clone(&context.attempt)), context.warnings.clone());
        let extra_headers = context.extra_headers.clone();
        Self { attempt, warnings, extra_headers, ..Self::with(run.local, token, context.output.language()) }
    }

    /// Builds a client for the node at `api` that authenticates with `token`.
    pub(crate) fn with(api: String, token: String, language: Language) -> Self {
        // Disable proxies and redirects so that the token never leaves this machine.
        let agent =
            Agent::config_builder().http_status_as_error(false).timeout_global(Some(REQUEST_TIMEOUT)).proxy(None);
        Self {
            agent: agent.max_redirects(0).build().into(),
            api,
            token,
            language: language.tag(),
            attempt: None,
            warnings: ReceivedWarnings::default(),
            extra_headers: Vec::new(),
        }
    }

    /// Adds a header to every request with a body.
    pub(crate) fn with_header(mut self, name: &'static str, value: &str) -> Self {
        self.extra_headers.push((name, value.into()));
        self
    }

    /// Sends a GET request and parses the JSON response.
    pub(crate) fn get(&self, path: &str, query: &[(&str, &str)]) -> Result<Value> {
        read_json(&self.get_bytes(path, query, "application/json")?)
    }

    /// Sends a GET request for `media_type` and returns the raw body.
    pub(crate) fn get_bytes(&self, path: &str, query: &[(&str, &str)], media_type: &str) -> Result<Vec<u8>> {
        self.read(self.get_builder(path, query, media_type).call())
    }

    /// Like [`Self::get_bytes`], for a file that the node writes while it sends it. `progress` gets the bytes so far.
    pub(crate) fn download(&self, path: &str, query: &[(&str, &str)], progress: impl Fn(usize)) -> Result<Vec<u8>> {
        let request = self.get_builder(path, query, "*/*").config().timeout_global(Some(FILE_TIMEOUT)).build();
        let mut response = match request.call() {
            Ok(response) if response.status().is_success() => response,
            other => return self.read(other),
        };
        let mut body = response.body_mut().as_reader();
        let mut bytes = Vec::new();
        while (&mut body).take(1 << 20).read_to_end(&mut bytes).map_err(|cause| self.unreachable(cause.into()))? > 0 {
            progress(bytes.len());
        }
        Ok(bytes)
    }

    /// Posts a JSON body and parses the JSON response. A state-changing request gets its own idempotency key.
    pub(crate) fn post(&self, path: &str, query: &[(&str, &str)], body: &impl Serialize) -> Result<Value> {
        let request = self.post_builder(path).query_pairs(query.iter().copied());
        read_json(&self.send(path, request, &to_json_bytes(body)?)?.0)
    }

    /// Posts a file and parses the JSON response.
    pub(crate) fn post_file(&self, path: &str, query: &[(&str, &str)], bytes: &[u8]) -> Result<Value> {
        read_json(&self.send(path, self.file_builder(path, query), bytes)?.0)
    }

    /// Like [`Self::post_file`], for a query that answers in lines of JSON. Each goes to `visit`, and the last is returned.
    pub(crate) fn post_file_for_lines(
        &self,
        path: &str,
        query: &[(&str, &str)],
        bytes: &[u8],
        visit: impl Fn(&Value),
    ) -> Result<Value> {
        let mut response = match self.file_builder(path, query).send(bytes) {
            Ok(response) if response.status().is_success() => response,
            other => return read_json(&self.read(other)?),
        };
        let mut lines = BufReader::new(response.body_mut().as_reader().take(MAX_RESPONSE_BYTES)).split(b'\n');
        lines.try_fold(Value::Null, |_, line| {
            read_json(&line.map_err(|cause| self.unreachable(cause.into()))?).inspect(&visit)
        })
    }

    /// Posts a query that is too long for a URL and returns the raw body in `media_type`.
    pub(crate) fn post_for_bytes(&self, path: &str, body: &impl Serialize, media_type: &str) -> Result<Vec<u8>> {
        let request = self.post_builder(path).header("accept", media_type);
        self.read(request.send(&to_json_bytes(body)?[..]))
    }

    /// Posts a search as a form, so that the terms never appear in the URL.
    pub(crate) fn search(&self, path: &str, form: &[(&str, &str)]) -> Result<Value> {
        let request = self
            .agent
            .post(format!("{}{path}", self.api))
            .header("authorization", format!("Bearer {}", self.token))
            .header("accept-language", self.language);
        read_json(&self.read(request.send_form(form.iter().copied()))?)
    }

    /// Posts a state-changing request with an empty JSON object as its body, and discards the response.
    pub(crate) fn post_empty(&self, path: &str) -> Result<()> {
        self.post_without_response(path, &serde_json::Map::new())
    }

    /// Posts a JSON body, and discards the response.
    pub(crate) fn post_without_response(&self, path: &str, body: &impl Serialize) -> Result<()> {
        self.send(path, self.post_builder(path), &to_json_bytes(body)?).map(|_| ())
    }

    /// Posts a JSON document with `headers` and returns the response's `Location`.
    pub(crate) fn post_document(&self, path: &str, headers: &[(&str, &str)], bytes: &[u8]) -> Result<String> {
        let mut request = self.post_builder(path);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let (_, location) = self.send(path, request, bytes)?;
        location.ok_or_else(|| NodeError::new(Code::CliAnswer).with("cause", "no location").into())
    }

    /// Sends a PUT request with a JSON body and discards the response.
    pub(crate) fn put(&self, path: &str, body: &impl Serialize) -> Result<()> {
        let request = self.with_headers(self.agent.put(format!("{}{path}", self.api)), "application/json");
        self.read(request.send(&to_json_bytes(body)?[..])).map(|_| ())
    }

    /// Sends a DELETE request and discards the response.
    pub(crate) fn delete(&self, path: &str) -> Result<()> {
        let request = self
            .agent
            .delete(format!("{}{path}", self.api))
            .header("authorization", format!("Bearer {}", self.token))
            .header("accept-language", self.language);
        self.read(request.call()).map(|_| ())
    }

    fn post_builder(&self, path: &str) -> RequestBuilder<WithBody> {
        self.with_headers(self.agent.post(format!("{}{path}", self.api)), "application/json")
    }

    fn file_builder(&self, path: &str, query: &[(&str, &str)]) -> RequestBuilder<WithBody> {
        let request = self.agent.post(format!("{}{path}", self.api)).query_pairs(query.iter().copied());
        let request = self.with_headers(request, "application/octet-stream");
        request.config().timeout_global(Some(FILE_TIMEOUT)).build()
    }

    fn with_headers(&self, request: RequestBuilder<WithBody>, media_type: &str) -> RequestBuilder<WithBody> {
        let request = request
            .header("authorization", format!("Bearer {}", self.token))
            .header("accept-language", self.language)
            .header("content-type", media_type);
        self.extra_headers.iter().fold(request, |request, (name, value)| request.header(*name, value))
    }

    /// Sends `body` to `path`, with an idempotency key if the endpoint changes state. Returns the response body and
    /// `Location`.
    fn send(
        &self,
        path: &str,
        mut request: RequestBuilder<WithBody>,
        body: &[u8],
    ) -> Result<(Vec<u8>, Option<String>)> {
        let attempt =
            self.attempt.as_ref().filter(|_| find_endpoint(HttpMethod::Post, path).is_none_or(Endpoint::is_change));
        if let Some(attempt) = attempt {
            request = request.header("idempotency-key", attempt.key(body)?);
        }
        let sent = request.send(body);
        let header = |name| Some(sent.as_ref().ok()?.headers().get(name)?.to_str().ok()?.to_owned());
        let (location, is_final) = (header("location"), sent.as_ref().is_ok_and(is_final));
        let result = self.read(sent);
        if let Some(attempt) = attempt.filter(|_| is_final && !matches!(result, Err(CommandError::Local(_)))) {
            attempt.answered(result.is_ok())?;
        }
        Ok((result?, location))
    }

    fn get_builder(&self, path: &str, query: &[(&str, &str)], media_type: &str) -> RequestBuilder<WithoutBody> {
        self.agent
            .get(format!("{}{path}", self.api))
            .header("authorization", format!("Bearer {}", self.token))
            .header("accept-language", self.language)
            .header("accept", media_type)
            .query_pairs(query.iter().copied())
    }

    fn unreachable(&self, cause: ureq::Error) -> NodeError {
        NodeError::new(Code::CliUnreachable).with("address", &self.api).caused_by(cause)
    }

    fn read(&self, response: std::result::Result<Response<Body>, ureq::Error>) -> Result<Vec<u8>> {
        let unreachable_error = |cause| self.unreachable(cause);
        let mut response = response.map_err(unreachable_error)?;
        if let Some(names) = response.headers().get(Warning::HEADER).and_then(|value| value.to_str().ok()) {
            self.warnings.add(names);
        }
        let bytes =
            response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_vec().map_err(unreachable_error)?;
        if response.status().is_success() { Ok(bytes) } else { Err(CommandError::Refused(read_json(&bytes)?)) }
    }
}

/// Deserializes a JSON response into `T`. Commands should print the original value as their JSON output, because a
/// newer node may send fields that `T` lacks.
pub(crate) fn typed<T: DeserializeOwned>(result: &Value) -> Result<T> {
    T::deserialize(result).map_err(|cause| NodeError::new(Code::CliAnswer).caused_by(cause).into())
}

/// Returns true if retrying the request would not change the response.
fn is_final(response: &Response<Body>) -> bool {
    let status = response.status();
    status.is_success() || (status.is_client_error() && !response.headers().contains_key("retry-after"))
}

fn read_json(bytes: &[u8]) -> Result<Value> {
    serde_json::from_slice(bytes).map_err(|cause| NodeError::new(Code::CliAnswer).caused_by(cause).into())
}

fn to_json_bytes(body: &impl Serialize) -> Result<Vec<u8>> {
    serde_json::to_vec(body).map_err(|cause| NodeError::new(Code::CliArguments).caused_by(cause).into())
}

/// The request timeout. It is long because one request can carry 10,000 packs.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(120);

/// The timeout for sending or receiving a file, which can have a million rows.
const FILE_TIMEOUT: Duration = Duration::from_secs(1_800);

const MAX_RESPONSE_BYTES: u64 = 64 << 20;

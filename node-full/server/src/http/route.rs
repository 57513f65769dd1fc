//! The builder that declares an endpoint: route, handler, permission, limits and schema.

use super::{handler::BoundHandler, query::QueryParam, response::JSON};
use crate::access::{AccessPolicy, Endpoint, HttpMethod, RateLimitClass};
use axum::{http::StatusCode, routing::MethodFilter};
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use medproof_core::event::EventKind;
use medproof_ledger::{backup_health::BackupScope, genesis_file::Role};
use medproof_platform::{permission, permission::Permission};
use schemars::{JsonSchema, Schema, SchemaGenerator};

/// The declaration of one endpoint. Nobody may call it until a permission is set.
#[derive(Clone, Copy)]
pub(crate) struct Route {
    /// The method, path, permission and limits.
    pub(crate) endpoint: Endpoint,
    handler: HandlerBinder,
    pub(crate) allows_trailing_slash: bool,
    /// Query parameters to document in addition to the handler's.
    extra_params: &'static [ParamsFn],
    /// Media types of the request body.
    pub(crate) accepts: &'static [&'static str],
    pub(crate) request_schema: Option<SchemaFn>,
    pub(crate) response_schema: Option<SchemaFn>,
    /// Media type of the binary form of the response. Clients verify the binary form, not the JSON one.
    pub(crate) binary_response: Option<&'static str>,
    /// Media types of responses without a schema.
    pub(crate) produces: &'static [&'static str],
    /// Status of a successful response without a body.
    pub(crate) empty_status: Option<StatusCode>,
    /// The data that the backup must have before a success is reported without a warning.
    pub(crate) backup_scope: Option<BackupScope>,
    is_allowed_while_paused: bool,
}

/// A function that binds the handler to the route's method: `|method| on(method, handler)`.
pub(crate) type HandlerBinder = fn(MethodFilter) -> BoundHandler;

/// A function that lists query parameters: `describe::<T>`.
pub(crate) type ParamsFn = fn() -> Vec<QueryParam>;

/// A function that returns a type's schema and adds the definitions it refers to.
pub(crate) type SchemaFn = fn(&mut SchemaGenerator) -> Schema;

impl Route {
    /// Declares a `GET` endpoint with the query rate limit.
    pub(crate) const fn get(path: &'static str, handler: HandlerBinder) -> Self {
        Self::new(HttpMethod::Get, path, handler).read_only()
    }

    /// Declares a `POST` endpoint that changes something. The body limit is 1 MiB.
    pub(crate) const fn post(path: &'static str, handler: HandlerBinder) -> Self {
        Self::new(HttpMethod::Post, path, handler).max_body(MIB)
    }

    /// Declares a `PUT` endpoint. The body limit is 1 MiB.
    pub(crate) const fn put(path: &'static str, handler: HandlerBinder) -> Self {
        Self::new(HttpMethod::Put, path, handler).max_body(MIB)
    }

    /// Declares a `DELETE` endpoint.
    pub(crate) const fn delete(path: &'static str, handler: HandlerBinder) -> Self {
        Self::new(HttpMethod::Delete, path, handler)
    }

    const fn new(verb: HttpMethod, path: &'static str, handler: HandlerBinder) -> Self {
        Self {
            endpoint: Endpoint {
                verb,
                path,
                access: AccessPolicy::Staff(&[]),
                purposes: &[],
                members: &[],
                body_limit_bytes: 0,
                rate: RateLimitClass::Change,
                about: "",
            },
            handler,
            allows_trailing_slash: false,
            extra_params: &[],
            accepts: &[JSON],
            request_schema: None,
            response_schema: None,
            binary_response: None,
            produces: &[],
            empty_status: None,
            backup_scope: None,
            is_allowed_while_paused: false,
        }
    }

    /// Sets the one-line summary for `/openapi.json` and `docs/reference/access.md`.
    pub(crate) const fn summary(mut self, summary: &'static str) -> Self {
        self.endpoint.about = summary;
        self
    }

    /// Also serves the path with a trailing slash, which some clients add to a base URL.
    pub(crate) const fn allow_trailing_slash(mut self) -> Self {
        self.allows_trailing_slash = true;
        self
    }

    /// Allows anyone to call, from any origin, within the given rate limit.
    pub(crate) const fn public(mut self, rate: RateLimitClass) -> Self {
        self.endpoint.access = AccessPolicy::Open;
        self.endpoint.rate = rate;
        self
    }

    /// Allows only clients on the same machine to call, within the [`RateLimitClass::Light`] limit.
    pub(crate) const fn loopback_only(mut self) -> Self {
        self.endpoint.access = AccessPolicy::Loopback;
        self.endpoint.rate = RateLimitClass::Light;
        self
    }

    /// Allows callers with one of these staff roles.
    pub(crate) const fn staff(mut self, staff: &'static [StaffRole]) -> Self {
        self.endpoint.access = AccessPolicy::Staff(staff);
        self
    }

    /// Also requires the caller's member to have one of these roles.
    pub(crate) const fn members(mut self, members: &'static [Role]) -> Self {
        self.endpoint.members = members;
        self
    }

    /// Also requires the caller's token to have one of these purposes.
    pub(crate) const fn purposes(mut self, purposes: &'static [PurposeOfUse]) -> Self {
        self.endpoint.purposes = purposes;
        self
    }

    /// Allows callers who have `permission`: a set of staff roles, member roles and purposes that several endpoints
    /// share.
    pub(crate) const fn allow(self, permission: Permission) -> Self {
        self.staff(permission.staff).members(permission.members).purposes(permission.purposes)
    }

    /// Allows callers who may record this kind of event: see [`permission::for_event`].
    pub(crate) const fn allow_event(self, kind: EventKind) -> Self {
        match permission::for_event(kind) {
            Some(permission) => self.allow(permission),
            None => self,
        }
    }

    /// Marks the endpoint as read-only: it gets the query rate limit and takes no idempotency key.
    pub(crate) const fn read_only(mut self) -> Self {
        self.endpoint.rate = RateLimitClass::Query;
        self
    }

    /// Makes a successful response wait for the continuous backup, also for an asynchronous one.
    pub(crate) const fn await_backup(mut self, scope: BackupScope) -> Self {
        self.backup_scope = Some(scope);
        self
    }

    /// Serves the endpoint while a synchronous backup is out of reach. Its handler must not write to the store.
    pub(crate) const fn allow_while_paused(mut self) -> Self {
        self.is_allowed_while_paused = true;
        self
    }

    /// Returns true for endpoints with [`Self::allow_while_paused`], and for each `GET` that needs no login.
    pub(crate) fn runs_while_paused(&self) -> bool {
        let needs_login = matches!(self.endpoint.access, AccessPolicy::Staff(_));
        self.is_allowed_while_paused || (self.endpoint.verb == HttpMethod::Get && !needs_login)
    }

    /// Sets the maximum size of the request body.
    pub(crate) const fn max_body(mut self, bytes: usize) -> Self {
        self.endpoint.body_limit_bytes = bytes;
        self
    }

    /// Documents and accepts query parameters that the handler does not parse as a struct: those of an open-ended
    /// search, and ineffective ones that a released OpenAPI document has.
    pub(crate) const fn extra_params(mut self, params: &'static [ParamsFn]) -> Self {
        self.extra_params = params;
        self
    }

    /// Sets the media types of the request body. The default is JSON.
    pub(crate) const fn accepts(mut self, media_types: &'static [&'static str]) -> Self {
        self.accepts = media_types;
        self
    }

    /// Sets the type of the JSON request body.
    pub(crate) const fn body<T: JsonSchema>(mut self) -> Self {
        self.request_schema = Some(SchemaGenerator::subschema_for::<T>);
        self
    }

    /// Sets the type of the JSON response.
    pub(crate) const fn returns<T: JsonSchema>(mut self) -> Self {
        self.response_schema = Some(SchemaGenerator::subschema_for::<T>);
        self
    }

    /// Sets the media type of the response's binary form.
    pub(crate) const fn returns_binary(mut self, media_type: &'static str) -> Self {
        self.binary_response = Some(media_type);
        self
    }

    /// Sets the status of a successful response without a body.
    pub(crate) const fn returns_empty(mut self, status: StatusCode) -> Self {
        self.empty_status = Some(status);
        self
    }

    /// Sets the media types of responses that have no schema here, such as those a standard defines.
    pub(crate) const fn produces(mut self, media_types: &'static [&'static str]) -> Self {
        self.produces = media_types;
        self
    }

    /// Returns the handler, with all of the endpoint's query parameters.
    pub(crate) fn bind(&self) -> BoundHandler {
        let mut handler = (self.handler)(match self.endpoint.verb {
            HttpMethod::Get => MethodFilter::GET,
            HttpMethod::Post => MethodFilter::POST,
            HttpMethod::Put => MethodFilter::PUT,
            HttpMethod::Delete => MethodFilter::DELETE,
        });
        handler.params.extend(self.extra_params.iter().flat_map(|params| params()));
        handler
    }
}

pub(crate) const KIB: usize = 1 << 10;
pub(crate) const MIB: usize = 1 << 20;

pub(crate) const XML: &str = "application/xml";
pub(crate) const FORM: &str = "application/x-www-form-urlencoded";

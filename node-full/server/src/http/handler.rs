//! Binds a handler to its route, and derives the route's query parameters from the handler's arguments.

use super::{
    SharedState,
    params::RoleParams,
    query::{self, Query, QueryParam},
    request::{MemberContext, RequestContext},
};
use axum::{
    body::Bytes,
    extract::{self, Extension, Path, RawQuery, Request, State, WebSocketUpgrade},
    handler::Handler,
    http::Version,
    routing::{self, MethodFilter, MethodRouter},
};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;

/// A handler, with the query parameters that it parses.
pub(crate) struct BoundHandler {
    pub(crate) router: MethodRouter<SharedState>,
    pub(crate) params: Vec<QueryParam>,
}

/// Binds `handler` to `method`.
pub(crate) fn on<H: Handler<T, SharedState>, T: ReadsQuery + 'static>(
    method: MethodFilter,
    handler: H,
) -> BoundHandler {
    BoundHandler { router: routing::on(method, handler), params: T::params() }
}

/// A handler's argument, or the tuple of all of them.
pub(crate) trait ReadsQuery {
    /// Lists the query parameters that it parses.
    fn params() -> Vec<QueryParam> {
        Vec::new()
    }
}

impl<T: DeserializeOwned + JsonSchema> ReadsQuery for Query<T> {
    fn params() -> Vec<QueryParam> {
        query::describe::<T>()
    }
}

impl ReadsQuery for MemberContext {
    fn params() -> Vec<QueryParam> {
        query::describe::<RoleParams>()
    }
}

impl ReadsQuery for Bytes {}
impl ReadsQuery for Request {}
impl ReadsQuery for RequestContext {}
impl ReadsQuery for Version {}
impl ReadsQuery for State<SharedState> {}
impl<T> ReadsQuery for Path<T> {}
impl<T> ReadsQuery for Extension<T> {}
impl<T> ReadsQuery for Option<Extension<T>> {}
impl<E> ReadsQuery for Result<WebSocketUpgrade, E> {}

// FHIR and EPCIS define their own open-ended parameters.
impl ReadsQuery for RawQuery {}
impl ReadsQuery for extract::Query<Vec<(String, String)>> {}

/// Implements [`ReadsQuery`] for axum's argument tuples, whose first element is a marker.
macro_rules! argument_tuples {
    () => {
        impl<M> ReadsQuery for (M,) {}
    };
    ($first:ident $($rest:ident)*) => {
        impl<M, $first: ReadsQuery, $($rest: ReadsQuery),*> ReadsQuery for (M, $first, $($rest),*) {
            fn params() -> Vec<QueryParam> {
                [$first::params(), $($rest::params()),*].into_iter().flatten().collect()
            }
        }
        argument_tuples!($($rest)*);
    };
}

argument_tuples!(A B C D E F G);

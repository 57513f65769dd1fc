//! All endpoints, collected from the `routes` module of each feature.
//!
//! The router, the permission lookup, `/openapi.json` and `docs/reference/access.md` are all built from these
//! declarations.

use super::{SharedState, handler::BoundHandler, params::RoleParams, query, route::Route};
use crate::access::{Endpoint, HttpMethod};
use axum::{Router, middleware::from_fn_with_state, routing::MethodRouter};
use std::sync::Arc;

const FEATURES: &[&[Route]] = &[
    crate::public::routes::ROUTES,
    crate::status::routes::ROUTES,
    crate::auth::routes::ROUTES,
    crate::audit::routes::ROUTES,
    crate::medicines::routes::ROUTES,
    crate::leaflets::routes::ROUTES,
    crate::catalogue::routes::ROUTES,
    crate::packs::routes::ROUTES,
    crate::items::routes::ROUTES,
    crate::search::routes::ROUTES,
    crate::goods_in::routes::ROUTES,
    crate::readings::routes::ROUTES,
    crate::labels::routes::ROUTES,
    crate::dispensing::routes::ROUTES,
    crate::prescriptions::routes::ROUTES,
    crate::inventory::routes::ROUTES,
    crate::sales::routes::ROUTES,
    crate::bulk::routes::ROUTES,
    crate::stocktakes::routes::ROUTES,
    crate::trade::routes::ROUTES,
    crate::contracts::routes::ROUTES,
    crate::recalls::routes::ROUTES,
    crate::reports::routes::ROUTES,
    crate::alerts::routes::ROUTES,
    crate::members::routes::ROUTES,
    crate::events::routes::ROUTES,
    crate::explorer::routes::ROUTES,
    crate::epcis::routes::ROUTES,
    crate::fhir::routes::ROUTES,
];

/// Returns every route.
pub(crate) fn all() -> impl Iterator<Item = &'static Route> {
    FEATURES.iter().copied().flatten()
}

/// Returns the route with this method and path pattern. A request that matches no route is refused.
pub(crate) fn find(verb: HttpMethod, path: &str) -> Option<&'static Route> {
    all().find(|route| route.endpoint.verb == verb && route.endpoint.path == path)
}

/// Returns the endpoint with this method and path pattern.
pub fn find_endpoint(verb: HttpMethod, path: &str) -> Option<&'static Endpoint> {
    find(verb, path).map(|route| &route.endpoint)
}

/// Returns the endpoints with this path pattern, one for each method.
pub fn endpoints_at(path: &str) -> impl Iterator<Item = &'static Endpoint> {
    all().map(|route| &route.endpoint).filter(move |endpoint| endpoint.path == path)
}

/// Builds the router, without any middleware.
pub(crate) fn routes() -> Router<SharedState> {
    let mut router = Router::new();
    for route in all() {
        let handler = method_router(route);
        if route.allows_trailing_slash {
            router = router.route(&format!("{}/", route.endpoint.path), handler.clone());
        }
        router = router.route(route.endpoint.path, handler);
    }
    router
}

/// Binds a route's handler. State-changing endpoints under `/v1/` refuse unknown query parameters; FHIR and EPCIS have
/// their own rules.
fn method_router(route: &Route) -> MethodRouter<SharedState> {
    let BoundHandler { router, params } = route.bind();
    if !route.endpoint.is_change() || !route.endpoint.path.starts_with("/v1/") {
        return router;
    }
    // Clients may send `as` with every change, even one that needs no member role.
    let accepted: Arc<[_]> =
        params.into_iter().chain(query::describe::<RoleParams>()).map(|param| param.name).collect();
    router.route_layer(from_fn_with_state(accepted, query::refuse_unknown))
}

/// Every endpoint.
#[expect(clippy::indexing_slicing, reason = "evaluated at compile time")]
pub const ENDPOINTS: &[Endpoint] = &{
    let mut endpoints = [FEATURES[0][0].endpoint; count(FEATURES)];
    let (mut features, mut next) = (FEATURES, 0);
    while let [routes, rest @ ..] = features {
        let mut index = 0;
        while index < routes.len() {
            endpoints[next + index] = routes[index].endpoint;
            index += 1;
        }
        (features, next) = (rest, next + index);
    }
    endpoints
};

const fn count(features: &[&[Route]]) -> usize {
    match features {
        [] => 0,
        [routes, rest @ ..] => routes.len() + count(rest),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{PACK_ACTIONS, access::AccessPolicy};
    use medproof_platform::permission;
    use medproof_rules::body::number;
    use std::collections::BTreeSet;

    #[test]
    fn the_constant_lists_every_route_and_each_has_a_summary() {
        assert!(all().map(|route| &route.endpoint).eq(ENDPOINTS));
        for endpoint in ENDPOINTS {
            assert!(endpoint.about.starts_with(char::is_uppercase), "{}", endpoint.path);
        }
    }

    #[test]
    fn query_parameters_have_distinct_names_and_a_description() {
        for route in all() {
            let mut names = BTreeSet::new();
            for param in route.bind().params {
                assert!(names.insert(param.name), "{} has `{}` twice", route.endpoint.path, param.name);
                assert!(!param.description.is_empty(), "{} does not describe `{}`", route.endpoint.path, param.name);
            }
        }
    }

    /// Submitting an EPCIS document must not let a caller do more than these endpoints would allow.
    #[test]
    fn endpoints_have_the_permission_of_the_events_they_record() {
        let others = [
            ("/v1/lots", number::LOT_RELEASE),
            ("/v1/recalls", number::LOT_RECALL),
            ("/v1/recalls", number::LOT_LIFT),
            ("/v1/packs/register", number::PACK_REGISTER),
            ("/v1/units/pack", number::AGGREGATE),
            ("/v1/units/unpack", number::DISAGGREGATE),
            ("/v1/units/unpack", number::DISSOLVE),
            ("/v1/orders", number::ORDER),
            ("/v1/orders", number::CONFIRMATION),
            ("/v1/orders", number::SALE),
            ("/v1/orders", number::DESPATCH_ADVICE),
            ("/v1/orders", number::DELIVERY),
        ];
        for (path, kind) in PACK_ACTIONS.into_iter().chain(others) {
            let endpoint = find(HttpMethod::Post, path).map(|route| route.endpoint);
            let expected =
                permission::for_event(kind).map(|it| (AccessPolicy::Staff(it.staff), it.members, it.purposes));
            assert!(expected.is_some(), "{path}");
            assert_eq!(endpoint.map(|it| (it.access, it.members, it.purposes)), expected, "{path}");
        }
    }
}

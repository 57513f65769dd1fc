//! Which handler answers what.

use super::{api_keys, app_state::Shared, epcis, fhir, health, login, open, openapi, staff};
use crate::service::access::DEEDS;
use axum::{
    Router,
    routing::{get, post},
};

/// Which handler answers what.
pub(super) fn routes() -> Router<Shared> {
    let open = Router::new()
        .route("/", get(open::page::index))
        .route("/{*page}", get(open::page::file))
        .route("/health/live", get(health::live))
        .route("/health/ready", get(health::ready))
        .route("/metrics", get(health::metrics))
        .route("/openapi.json", get(openapi::answer))
        .route("/demo.json", get(open::page::demo))
        .route("/checkpoint", get(open::tile::checkpoint))
        .route("/tile/{*tile}", get(open::tile::tile))
        .route("/v1/anchor", get(open::chain::anchor))
        .route("/v1/updates", get(open::chain::update))
        .route("/v1/headers/{height}", get(open::chain::header))
        .route("/v1/proofs", get(open::proof::one).post(open::proof::many))
        .route("/v1/buckets/{bits}/{hex}", get(open::proof::bucket))
        .route("/v1/bundles", get(open::bundle::bundle))
        .route("/v1/notices", get(open::notice::notice))
        .route("/v1/products/{scheme}/{code}", get(open::product::product))
        .route("/v1/timeline", get(open::timeline::timeline))
        .route("/checkConnectivity", get(open::verification::connectivity))
        .route("/verify/gtin/{gtin}/lot/{lot}/ser/{ser}", get(open::verification::verify))
        .route("/01/{*link}", get(open::link::link))
        .route("/00/{*link}", get(open::link::link))
        .route("/v1/login", post(login::enter))
        .route("/v1/login/openid", get(login::ways).post(login::begin))
        .route("/v1/login/renew", post(login::renew))
        .route("/v1/login/password", post(login::password))
        .route("/v1/reports", post(open::report::report))
        .route("/v1/forks", post(open::report::fork));
    open.merge(staff_routes())
}

fn epcis_routes() -> Router<Shared> {
    use epcis::{capture, events, queries, subscriptions};
    let mut router = Router::new();
    for (path, name) in EVENTS_OF {
        let found = move |state, asked, value, pairs| events::of(name, state, asked, value, pairs);
        router = router.route(path, get(found));
    }
    router
        .route("/epcis/capture", post(capture::capture))
        .route("/epcis/capture/{id}", get(capture::job))
        .route("/epcis/events", get(events::find).post(capture::event))
        .route("/epcis/events/{id}", get(events::one))
        .route("/epcis/events/{id}/proof", get(events::proof))
        .route("/epcis/queries", get(queries::list).post(queries::keep))
        .route("/epcis/queries/{name}", get(queries::one).delete(queries::forget))
        .route("/epcis/queries/{name}/events", get(queries::answered))
        .route("/epcis/queries/{name}/subscriptions", get(subscriptions::list).post(subscriptions::begin))
        .route("/epcis/queries/{name}/subscriptions/{id}", get(subscriptions::one).delete(subscriptions::end))
}

fn fhir_routes() -> Router<Shared> {
    Router::new()
        .route("/fhir", post(fhir::bundle::perform))
        .route("/fhir/", post(fhir::bundle::perform))
        .route("/fhir/metadata", get(fhir::metadata))
        .route("/fhir/AuditEvent", get(fhir::search::accesses))
        .route("/fhir/$give-up-lost", post(fhir::give_up_lost))
        .route("/fhir/{kind}", get(fhir::search::search).post(fhir::create))
        .route("/fhir/{kind}/_search", post(fhir::search::search_by_form))
        .route("/fhir/{kind}/{id}", get(fhir::one).put(fhir::update))
        .route("/fhir/{kind}/{id}/_history/{version}", get(fhir::version))
        .route("/fhir/{kind}/{id}/$disclose", get(fhir::disclose))
        .route("/fhir/Patient/{id}/$erase", post(fhir::erase))
        .route("/fhir/Patient/{id}/$invite", post(fhir::own::invite))
        .route("/v1/my/token", post(fhir::own::token))
}

fn staff_routes() -> Router<Shared> {
    let mut router = Router::new()
        .route("/v1/me", get(staff::me::me))
        .route("/v1/accounts", get(login::list).post(login::add))
        .route("/v1/accounts/{name}", post(login::change))
        .route("/v1/accounts/{name}/unlink", post(login::unlink))
        .route("/v1/api-keys", get(api_keys::list).post(api_keys::create))
        .route("/v1/api-keys/{name}/revoke", post(api_keys::revoke))
        .route("/v1/members", get(staff::me::members).post(staff::member::admit))
        .route("/v1/members/{member}", post(staff::member::change))
        .route("/v1/members/{member}/keys", post(staff::member::keys))
        .route("/v1/validators", get(staff::approval::validators).post(staff::approval::change_validators))
        .route("/v1/parameters", get(staff::approval::parameters).post(staff::approval::change_parameters))
        .route("/v1/approvals", post(staff::approval::send))
        .route("/v1/medicines", get(staff::medicine::find).post(staff::medicine::register))
        .route("/v1/medicines/alias", post(staff::medicine::alias))
        .route("/v1/medicines/change", post(staff::medicine::change))
        .route("/v1/lots", post(staff::goods::release))
        .route("/v1/packs/register", post(staff::goods::register))
        .route("/v1/export/{list}", get(staff::export::export))
        .route("/v1/import", post(staff::import::register))
        .route("/v1/import/preview", post(staff::import::preview))
        .route("/v1/packs/alias", post(staff::goods::alias))
        .route("/v1/units/pack", post(staff::goods::pack))
        .route("/v1/units/unpack", post(staff::goods::unpack))
        .route("/v1/packs/verify", post(staff::verify::verify))
        .route("/v1/packs/opened", get(staff::figures::opened))
        .route("/v1/dispensings", get(staff::dispensing::list).post(staff::dispensing::create))
        .route("/v1/dispensings/undo", post(staff::dispensing::undo))
        .route("/v1/orders", get(staff::trade::list).post(staff::trade::step))
        .route("/v1/deliveries/check", post(staff::delivery::check))
        .route("/v1/recalls", get(staff::recall::list).post(staff::recall::measure))
        .route("/v1/recalls/impact", get(staff::recall::impact))
        .route("/v1/alerts", get(staff::alert::list))
        .route("/v1/alerts/{id}", post(staff::alert::settle))
        .route("/v1/outbox", get(staff::outbox::list))
        .route("/v1/stock", get(staff::figures::stock))
        .route("/v1/stock/levels", get(staff::house::levels).post(staff::house::set_level))
        .route("/v1/stock/given", get(staff::house::given))
        .route("/v1/wards", get(staff::house::wards).post(staff::house::name_ward))
        .route("/v1/stats", get(staff::figures::stats))
        .route("/v1/node", get(health::node))
        .route("/v1/events", post(staff::event::submit))
        .route("/v1/events/stream", get(staff::event::stream))
        .route("/v1/audit", get(staff::audit::export))
        .merge(epcis_routes())
        .merge(fhir_routes());
    for (path, kind) in DEEDS {
        router = router.route(path, post(move |state, asked, bytes| staff::packs::act(kind, state, asked, bytes)));
    }
    router
}

/// Resources whose events can be asked for, each with the parameter that finds them.
const EVENTS_OF: [(&str, &str); 6] = [
    ("/epcis/epcs/{epc}/events", "MATCH_anyEPC"),
    ("/epcis/eventTypes/{type}/events", "eventType"),
    ("/epcis/bizSteps/{step}/events", "EQ_bizStep"),
    ("/epcis/dispositions/{disposition}/events", "EQ_disposition"),
    ("/epcis/readPoints/{place}/events", "EQ_readPoint"),
    ("/epcis/bizLocations/{place}/events", "EQ_bizLocation"),
];

//! The routes that change stock, and a request for each that receives, hands out or reports it.

use super::{OTHER_HOSPITAL, Staff, guarantees::Stock, region, units};
use crate::test_node::TestResponse;
use medproof_basics::{clock::format_time, role::Role};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_ledger::{index::LedgerIndex, items};
use medproof_pharmacy::domain::scanned;
use medproof_rules::body::{Act, Capacity, EventBody, ItemsAtSite, SiteId};
use medproof_tests::calendar;
use serde_json::{Value, json};

/// The thing that a route does with stock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    /// It takes goods in, and must refuse recalled or expired ones.
    Receive,
    /// It hands stock out, and must refuse unusable stock.
    HandOut,
    /// It reports a past dispensing, which must be stored and raise an alert if the stock was unusable.
    Report,
}

/// The routes that the generated test tries with every kind of stock.
pub(super) const TRIED: [(&str, Effect); 15] = [
    ("/v1/dispensings", Effect::HandOut),
    ("/v1/packs/dispense", Effect::HandOut),
    ("/v1/packs/dispense-partly", Effect::HandOut),
    ("/v1/packs/ward-issue", Effect::HandOut),
    ("/v1/packs/ship", Effect::HandOut),
    ("/v1/packs/ship-outside", Effect::HandOut),
    ("/v1/events", Effect::HandOut),
    ("/v1/stock/move", Effect::HandOut),
    ("/v1/goods-in", Effect::Receive),
    ("/v1/stock/receive", Effect::Receive),
    ("/v1/import", Effect::Receive),
    ("/fhir/{kind}", Effect::Report),
    ("/fhir", Effect::Report),
    ("/epcis/events", Effect::Report),
    ("/epcis/capture", Effect::Report),
];

/// The routes that change stock but cannot bring it to a patient, or that share a tried route's handler. They keep
/// working for unusable stock, because it must be collected, returned and destroyed. `/v1/stock/ship` needs an order,
/// so `wholesale` tries its refusals.
const OTHER_STOCK_ROUTES: &str = "/fhir/{kind}/{id} /v1/packs/export /v1/dispensings/return /v1/dispensings/undo /v1/packs/destroy \
    /v1/packs/correct-batch /v1/packs/lock /v1/packs/put-away /v1/packs/quarantine /v1/packs/receive /v1/packs/register /v1/packs/release \
    /v1/packs/return /v1/packs/return-outside /v1/packs/sample /v1/packs/ship-cancel /v1/packs/stolen /v1/packs/take-back \
    /v1/packs/undo /v1/packs/unlock /v1/packs/write-off-partly /v1/readings/import /v1/stock/holds /v1/stock/holds/{id}/release /v1/stock/return \
    /v1/stock/write-off /v1/stocktakes/{number}/approve /v1/stocktakes/{number}/write-off /v1/units/pack /v1/units/unpack \
    /v1/stock/ship /v1/stock/customer-return /v1/stock/convert /v1/stock/reverse /v1/dispensings/correct /v1/goods-in/{number}/correct /v1/contract-proposals/{number}/accept /v1/alerts /v1/alerts/{id} /v1/recalls/notices /v1/recalls/notices/{id}/lift";

/// The beginnings of the routes that change no stock.
const NO_STOCK: &str = "/demo /epcis/queries /fhir/$ /fhir/Patient/ /fhir/{kind}/_search /v1/accounts /v1/api-keys /v1/approvals \
    /v1/catalogues /v1/contract-code /v1/contract-proposals/{number}/decline /v1/contract-trials /v1/contracts \
    /v1/deliveries/check /v1/forks /v1/goods-in/preview /v1/import/ /v1/labels /v1/leaflets /v1/login /v1/lots /v1/medicines \
    /v1/members /v1/my/ /v1/orders /v1/packs/alias /v1/packs/verify /v1/parameters /v1/proofs /v1/purchase-orders /v1/recalls \
    /v1/readings/preview /v1/reports /v1/search /v1/serials /v1/setup /v1/ssccs /v1/stock/anchor /v1/stock/levels /v1/stocktakes /v1/validators /v1/wards \
    /v1/dispensings/discard /v1/prescription /v1/sales/compare /v1/settings /v1/stock/controlled /v1/stock/costs /v1/stock/prices /v1/stock/value/close";

#[tokio::test(flavor = "multi_thread")]
async fn every_route_that_changes_something_is_classified() {
    let api = region().await.call("GET", "/openapi.json", None, "").await.json();
    let changing = api["paths"]
        .as_object()
        .unwrap()
        .iter()
        .filter(|(_, methods)| methods.get("post").or(methods.get("put")).is_some());
    let is_classified = |path: &&String| {
        TRIED.iter().any(|(tried, _)| tried == path)
            || OTHER_STOCK_ROUTES.split_whitespace().any(|other| other == *path)
            || NO_STOCK.split_whitespace().any(|start| path.starts_with(start))
    };
    let unknown: Vec<_> = changing.map(|(path, _)| path).filter(|path| !is_classified(path)).collect();
    assert!(unknown.is_empty(), "add these routes to the table: {unknown:?}");
}

/// Tries a route with the pack at `position`. Returns `None` if the route takes no such stock.
pub(super) async fn try_route(staff: Staff<'_>, route: &str, stock: &Stock, position: usize) -> Option<TestResponse> {
    let pack = stock.packs.get(position);
    let (product, lot) = (&stock.product, &stock.lot);
    let line = json!([{ "product": product, "lot": lot, "quantity": 1 }]);
    let is_outside = !stock.is_of_member;
    let (path, body) = match route {
        "/v1/dispensings" => (route.to_owned(), stock.dispensing(position, units(1))),
        "/v1/packs/dispense" | "/v1/packs/ship-outside" => (route.to_owned(), json!([pack?])),
        "/v1/packs/dispense-partly" => (route.to_owned(), json!([{ "code": pack?, "amount": 1 }])),
        "/v1/packs/ward-issue" => (format!("{route}?ward=ICU"), json!([pack?])),
        "/v1/packs/ship" => (format!("{route}?consignee={OTHER_HOSPITAL}"), json!([pack?])),
        // The other routes take a pack out of its case first.
        "/v1/events" if !stock.is_in_case => {
            return Some(
                staff.send_bytes(route, "application/vnd.medproof.event", signed_dispensing(staff, pack?)).await,
            );
        }
        "/v1/stock/move" if pack.is_none() => (route.to_owned(), json!({ "to": "ICU", "lines": line })),
        "/v1/goods-in" if is_outside => {
            (route.to_owned(), json!({ "lines": [{ "code": product, "lot": lot, "serial": "0000000000099" }] }))
        }
        "/v1/stock/receive" if is_outside => (route.to_owned(), json!({ "lines": line })),
        "/v1/import" if is_outside && !product.contains(':') => {
            let list = format!("GTIN,Lot,Serial\n{product},{lot},K98X\n");
            return Some(staff.send_bytes(route, "text/csv", list.into_bytes()).await);
        }
        "/fhir/{kind}" => ("/fhir/MedicationDispense".to_owned(), record(staff, stock)),
        "/fhir" => {
            let entry = json!({ "resource": record(staff, stock), "request": { "method": "POST", "url": "MedicationDispense" } });
            (route.to_owned(), json!({ "resourceType": "Bundle", "type": "transaction", "entry": [entry] }))
        }
        "/epcis/events" => (route.to_owned(), epcis_event(staff, "dispensing", &[stock.epc(position)?])),
        "/epcis/capture" => {
            let mut event = epcis_event(staff, "dispensing", &[stock.epc(position)?]);
            let context = event.as_object_mut().unwrap().remove("@context");
            let document = json!({
                "@context": context, "type": "EPCISDocument", "schemaVersion": "2.0", "creationDate": event["eventTime"],
                "epcisBody": { "eventList": [event] },
            });
            (route.to_owned(), document)
        }
        _ => return None,
    };
    Some(staff.send(&path, &body).await)
}

pub(super) fn epcis_event(staff: Staff<'_>, step: &str, epcs: &[String]) -> Value {
    json!({
        "@context": ["https://ref.gs1.org/standards/epcis/epcis-context.jsonld"],
        "type": "ObjectEvent", "action": "OBSERVE", "bizStep": step, "epcList": epcs,
        "eventTime": format_time(staff.node.node.clock().now()), "eventTimeZoneOffset": "+00:00",
    })
}

fn record(staff: Staff<'_>, stock: &Stock) -> Value {
    let (system, code) = match stock.product.split_once(':') {
        Some((scheme, code)) => (format!("urn:medproof:product:{scheme}"), code),
        None => ("https://www.gs1.org/gtin".to_owned(), stock.product.as_str()),
    };
    let medication = json!({
        "resourceType": "Medication", "id": "m", "code": { "coding": [{ "system": system, "code": code }] },
        "batch": { "lotNumber": stock.lot, "expirationDate": calendar::expiry_date() },
    });
    json!({
        "resourceType": "MedicationDispense", "status": "completed", "contained": [medication],
        "medicationReference": { "reference": "#m" }, "subject": { "reference": format!("Patient/{}", stock.patient) },
        "whenHandedOver": format_time(staff.node.node.clock().now()),
    })
}

fn signed_dispensing(staff: Staff<'_>, code: &str) -> Vec<u8> {
    let node = &staff.node.node;
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let items = items::resolve(&index, Capacity::Holder, &[scanned::read(&index, code).unwrap().0]).unwrap().items;
    let body = EventBody::new(Digest::ZERO, Act::Dispense(ItemsAtSite { site: SiteId(1), items }));
    medproof_core::encoding::Message::to_bytes(&node.sign(MemberId(staff.member), Role::Hospital, &body).unwrap())
}

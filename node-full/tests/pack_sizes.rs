//! Tests that a pack's number of units comes from its product's pack size.

use crate::{
    goods::amoxicillin,
    ward::{VACCINE, Ward, ok},
};
use medproof_core::info::ProductInfo;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    medicines::service::units_per_pack,
};
use medproof_tests::calendar;
use serde_json::json;

#[test]
fn pack_sizes_are_read_as_people_write_them() {
    for (expected, sizes) in [
        (20, "20|20 tablets|2 x 10|2X10 caps|Box of 20|20's|500mgx20|20 tablets of 500 mg|20 (2 x 10)|２０片|20 Stück"),
        (24, "12片×2板|0.25g*24粒/盒|12片/板×2板/盒|12片/板，2板/盒|每板12片，每盒2板|24粒（12粒×2板）|24片/瓶×1瓶/盒"),
        (10, "10支/盒|2ml:0.1g*10支|10 x 2 ml|5 ml x 10|10 ampoule(s) en verre de 2 ml|80万单位×10瓶"),
        (30, "plaquette(s) de 30 comprimé(s)|3 plaquette(s) PVC aluminium de 10 gélule(s)|1 flacon de 30 comprimés"),
        (
            1,
            "|100 ml|100ml/瓶|15 g|1 flacon(s) de 100 ml|2板|200揿|0|70000|2.5|10-20|N2|20/12.5 mg|10 x 10 cm|1 000 ml",
        ),
        (
            1,
            "21 tablets + 7 tablets|30 tablets in 3 blisters|12片×2板×10盒|1 pen of 300 units|10 flacons - 10 ampoules",
        ),
    ] {
        for size in sizes.split('|') {
            assert_eq!(
                units_per_pack(&ProductInfo { pack_size: size.into(), ..amoxicillin() }).get(),
                expected,
                "{size}"
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_way_of_registering_uses_the_pack_size() {
    let ward = Ward::new().await;
    ok(&ward
        .post("/v1/packs/register", json!({ "product": VACCINE, "lot": "V1", "quantity": 1, "serials": ["E"] }))
        .await);
    let token = ward.0.token(&[StaffRole::Machine], PurposeOfUse::Treat);
    let headers = [("authorization", token.as_str()), ("content-type", "application/octet-stream")];
    let list = format!("GTIN;Lot;Serial\n{VACCINE};V1;F\n");
    ok(&ward.0.call_bytes("POST", "/v1/import", &headers, list.into_bytes()).await);
    let now = jiff::Timestamp::now().to_string();
    let event = json!({
        "type": "ObjectEvent", "eventTime": now, "eventTimeZoneOffset": "+00:00", "action": "ADD",
        "bizStep": "commissioning", "epcList": [format!("https://id.gs1.org/01/{VACCINE}/21/G")],
        "ilmd": { "cbvmda:lotNumber": "V1", "cbvmda:itemExpirationDate": calendar::expiry_date() },
        "@context": ["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"],
    });
    let captured = ward.0.call("POST", "/epcis/events", Some(&token), &event.to_string()).await;
    assert!(captured.status.is_success(), "{}", captured.text());
    assert_eq!(
        [ward.left("A").await, ward.left("E").await, ward.left("F").await, ward.left("G").await],
        [10, 1, 10, 10]
    );
}

//! Tests the `Immunization` that dispensing a vaccine writes.

use crate::ward::{VACCINE, Ward, ok, pack};
use medproof_records::{FhirResource, FhirResourceType};
use medproof_tests::calendar;
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn a_vaccination_is_one_record_until_it_is_undone() {
    let ward = Ward::new().await;
    let patient = ward.patient("Example").await;
    let recalled = format!("Immunization?vaccine-code={VACCINE}&lot-number=V1");
    for (key, amount) in [("mistake", None), ("returned", Some(1))] {
        let given = ok(&ward.dispense(key, "A", &patient).await);
        assert_eq!(given["record_type"], "Immunization");
        let path = format!("/fhir/Immunization/{}", given["record"].as_str().unwrap());
        let record = ward.get(&path).await;
        FhirResource::read(FhirResourceType::Immunization, &record.to_string()).expect("valid");
        assert_eq!([&record["status"], &record["lotNumber"]], ["completed", "V1"]);
        assert_eq!(record["expirationDate"], calendar::expiry_date());
        assert_eq!(record["manufacturer"]["display"], "Example Biologics");
        assert_eq!(ward.search(&recalled).await, [record]);
        assert!(ward.search("MedicationDispense?medication.lot-number=V1").await.is_empty());
        let undo = json!({ "code": pack("A"), "dispensing": given["id"], "amount": amount });
        ok(&ward.post("/v1/dispensings/undo", undo).await);
        assert_eq!(ward.get(&path).await["status"], "entered-in-error");
        assert!(ward.search(&recalled).await.is_empty());
    }
}

//! The published `MedicationRequest` examples of HL7 and Synthea.

use super::{
    HOSPITAL, Staff,
    prescriptions::{request, with},
    region, tablets, units,
};
use medproof_tests::suites;
use serde_json::{Value, json};
use std::fs;

#[tokio::test(flavor = "multi_thread")]
async fn every_example_is_stored_or_refused_and_none_matches_without_a_mapping() {
    let Some(folder) = suites::find("prescriptions") else { return };
    let mut texts: Vec<String> =
        fs::read_to_string(folder.join("synthea/MedicationRequest.ndjson")).unwrap().lines().map(Into::into).collect();
    let files = fs::read_dir(folder.join("hl7-r4")).unwrap().map(|file| file.unwrap().path());
    texts.extend(
        files.filter(|path| !path.ends_with("Patient-pat1.json")).map(|path| fs::read_to_string(path).unwrap()),
    );
    assert_eq!(texts.len(), 100);
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    // The name of one of the examples' medicines.
    let product = staff.counted(1, with(tablets("lisinopril"), "strength", "10 MG")).await;
    let (mut refused, mut open) = (Vec::new(), 0);
    for text in texts {
        let (mut example, patient) = (serde_json::from_str::<Value>(&text).unwrap(), staff.patient().await);
        example["subject"] = json!({ "reference": format!("Patient/{patient}") });
        let response = staff.send("/fhir/MedicationRequest", &example).await;
        if response.status != 201 {
            refused.push((example["id"].clone(), response.text()));
            continue;
        }
        let lines = staff.lines(&patient).await;
        assert_eq!((lines.len(), &lines[0]["products"]), (1, &json!([])), "{}", example["id"]);
        let labels = ["dosage", "dosage_zh"].map(|name| lines[0][name].as_str().unwrap_or_default());
        println!("{}\n  {}\n  {}", example["id"], labels[0], labels[1]);
        // The texts of these two state another frequency than their timing.
        let is_contradictory = example["id"] == "medrx0302" || example["id"] == "medrx0309";
        assert_eq!(labels[1] == "详见处方", is_contradictory);
        for label in labels.iter().filter(|_| !is_contradictory) {
            assert_worded(&example["dosageInstruction"], "", label);
        }
        let refusal = staff.refusal("/v1/dispensings", request(&patient, &product, units(1))).await;
        open += usize::from(refusal == "prescription.not-compared");
        assert!(matches!(refusal.as_str(), "prescription.not-compared" | "prescription.not-prescribed"), "{refusal}");
    }
    println!("{open} examples are open today");
    // This example refers to a `Medication` that is not in the suite.
    assert!(matches!(&refused[..], [(id, cause)] if id == "medrx002" && cause.contains("edication")), "{refused:#?}");
    assert_eq!(staff.balanced_units(&product).await, 100);
}

/// Checks that the label has every text of the prescriber, every date, and every number but 1.
fn assert_worded(element: &Value, name: &str, label: &str) {
    let expected = match element {
        Value::Array(items) => return items.iter().for_each(|item| assert_worded(item, name, label)),
        Value::Object(members) => return members.iter().for_each(|(name, value)| assert_worded(value, name, label)),
        Value::Number(number) if name != "sequence" => number.as_f64().unwrap().to_string(),
        Value::String(text) if ["text", "patientInstruction", "start", "end"].contains(&name) => {
            text.replace(" (qualifier value)", "")
        }
        _ => return,
    };
    assert!(expected == "1" || label.contains(expected.trim()), "{name} {expected}: {label}");
}

//! Prices, a controlled medicine, and prescriptions. The prescription check stays off until a visitor switches it on.

use super::{Pharmacy, contracts::named, staff_client::unexpected};
use crate::region::demo_error;
use medproof_basics::{
    caller::StaffRole::{Machine, Pharmacist},
    error::Result,
};
use serde_json::{Value, json};

impl Pharmacy<'_> {
    /// Sells a medicine for 15% more than its cost.
    pub(super) async fn set_price(&self, product: &str, cost: &str) -> Result {
        let fen = cost.replace('.', "").parse::<u64>().map_err(|_| demo_error())? * 115 / 100;
        let price = format!("{}.{:02}", fen / 100, fen % 100);
        self.client.post(Pharmacist, "/v1/stock/prices", &json!({ "product": product, "price": price })).await.map(drop)
    }

    /// Enters the formulary's costs for the receipts that had no order.
    pub(super) async fn enter_missing_costs(&self) -> Result {
        let report = self.client.get(Pharmacist, "/v1/stock/value?from=2000-01-01&most=10000").await?;
        let rows = || report.get("rows").and_then(Value::as_array).into_iter().flatten();
        for entry in &self.plan.formulary {
            let is_own = |row: &&Value| {
                row.get("product").and_then(Value::as_str).is_some_and(|code| code.ends_with(&entry.medicine.gtin))
            };
            if rows().filter(is_own).any(|row| row.pointer("/figures/purchases/amount").is_some_and(Value::is_null)) {
                let cost = json!({ "product": entry.medicine.gtin, "price": entry.price });
                self.client.post(Pharmacist, "/v1/stock/costs", &cost).await?;
            }
        }
        Ok(())
    }

    /// Enters a prescription from paper, and returns its ID.
    pub(super) async fn prescribe(&self, patient: &str, product: &str, packs: usize, dosage: &str) -> Result<Value> {
        let line = json!({ "product": product, "quantity": { "value": packs, "unit": "pack" }, "dosage": dosage });
        let request = json!({ "patient": patient, "prescriber": PRESCRIBER, "lines": [line] });
        let entered = self.client.post(Pharmacist, "/v1/prescriptions", &request).await?;
        entered.pointer("/ids/0").cloned().ok_or_else(|| unexpected("/v1/prescriptions", &entered))
    }

    /// Gives the third patient one prescription from paper and two from the hospital's system, of which one is mapped.
    pub(crate) async fn enter_prescriptions(&self) -> Result {
        let patient = self.patients.get(2).ok_or_else(demo_error)?;
        self.prescribe(patient, &named("Ibuprofen")?.1.gtin, 1, "疼痛时口服，每次 1 片 One for pain").await?;
        for (code, name) in [("YP0107", "Amoxicillin"), ("YP0311", "Omeprazole")] {
            let info = named(name)?.1.info;
            let request = json!({
                "resourceType": "MedicationRequest", "status": "active", "intent": "order",
                "subject": { "reference": format!("Patient/{patient}") }, "requester": { "display": PRESCRIBER },
                "medicationCodeableConcept": {
                    "coding": [{ "system": HIS_CODES, "code": code }],
                    "text": format!("{} {} {}", info.name_zh, info.name_en, info.strength),
                },
                "dosageInstruction": [{ "text": "口服，每日 2 次 Twice a day" }],
                "dispenseRequest": { "quantity": { "value": 2, "unit": "pack" } },
            });
            self.client.post(Machine, "/fhir/MedicationRequest", &request).await?;
        }
        let products = json!([{ "product": named("Amoxicillin")?.1.gtin }]);
        let mapping = json!({ "system": HIS_CODES, "code": "YP0107", "products": products });
        self.client.post(Pharmacist, "/v1/prescription-codes", &mapping).await?;
        let controlled = json!({ "product": named("Propofol")?.1.gtin, "is_controlled": true });
        self.client.post(Pharmacist, "/v1/stock/controlled", &controlled).await.map(drop)
    }
}

const PRESCRIBER: &str = "示例医师 Dr Example";
const HIS_CODES: &str = "urn:example:his-medicines";

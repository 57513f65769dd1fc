//! Infusion bags, which have no serials and come from a supplier that is not a member. The hospital began to count them
//! only recently.

use super::{
    Pharmacy,
    formulary::{OUTSIDE_MANUFACTURER, wards},
    plan::{date_of, end_of_month, order_number},
};
use crate::region::{self, demo_error};
use medproof_basics::{
    caller::StaffRole::{GoodsIn, Nurse, Pharmacist},
    clock::format_day,
    error::Result,
};
use medproof_core::identity::Day;
use serde_json::{Value, json};

/// An infusion with its first order.
struct Infusion {
    name_en: &'static str,
    name_zh: &'static str,
    strength: &'static str,
    price: &'static str,
    ordered: u32,
    delivered: u32,
}

impl Pharmacy<'_> {
    /// Places one order for all infusions.
    pub(crate) async fn order_infusions(&self) -> Result {
        let line = |(number, infusion): (usize, &Infusion)| {
            let name = format!("{} {} {}", infusion.name_zh, infusion.name_en, infusion.strength);
            json!({ "product": gtin(number), "name": name, "quantity": infusion.ordered, "price": infusion.price })
        };
        let order = json!({
            "number": self.infusion_order(), "supplier": { "name": SUPPLIER }, "currency": "CNY",
            "lines": INFUSIONS.iter().enumerate().map(line).collect::<Value>(),
        });
        self.client.post(Pharmacist, "/v1/purchase-orders", &order).await.map(drop)
    }

    /// Receives most of the order, and stocks the wards.
    pub(crate) async fn receive_infusions(&self) -> Result {
        let line = |(number, infusion): (usize, &Infusion)| {
            let (lot, expiry) = self.infusion_batch(number);
            let medicine = json!({
                "name_zh": infusion.name_zh, "name_en": infusion.name_en, "strength": infusion.strength,
                "holder": OUTSIDE_MANUFACTURER, "form": "infusion", "pack_size": "1",
            });
            json!({
                "code": gtin(number), "lot": lot, "expiry": format_day(expiry), "quantity": infusion.delivered,
                "medicine": medicine,
            })
        };
        let lines: Value = INFUSIONS.iter().enumerate().map(line).collect();
        let delivery = json!({ "order": self.infusion_order(), "delivery_note": "DN-58213", "lines": lines });
        self.client.post(GoodsIn, "/v1/goods-in", &delivery).await?;
        for (number, infusion) in INFUSIONS.iter().enumerate() {
            self.set_price(&gtin(number), infusion.price).await?;
        }
        for ((_, site, _), bags) in wards().zip(BAGS_PER_WARD) {
            self.year.wait_minutes(15);
            let lines = [self.infusion_line(0, bags), self.infusion_line(1, bags / 2)];
            self.client.post(GoodsIn, "/v1/stock/move", &json!({ "lines": lines, "to": site.0.to_string() })).await?;
        }
        Ok(())
    }

    /// Gives some bags to patients in the wards, and writes off two that leak.
    pub(crate) async fn use_infusions(&self) -> Result {
        for (number, (_, site, _)) in wards().take(BAGS_PER_WARD.len()).enumerate() {
            self.year.wait_minutes(25);
            let (infusion, patient) = (number % 2, self.patients.get(2 * number + 1).ok_or_else(demo_error)?);
            let prescription = self.prescribe(patient, &gtin(infusion), 4, "静脉滴注，每日 1 袋 One bag a day").await?;
            let request = json!({
                "product": gtin(infusion), "lot": self.infusion_batch(infusion).0, "location": site.0.to_string(),
                "patient": patient, "amount": 2 + number % 3, "prescription": prescription,
            });
            self.client.post(Nurse, "/v1/dispensings", &request).await?;
        }
        let write_off = json!({ "lines": [self.infusion_line(0, 2)], "reason": "包装渗漏 Leaking bags" });
        self.client.post(Pharmacist, "/v1/stock/write-off", &write_off).await.map(drop)
    }

    /// Sets a reorder level for Ringer's lactate that is above its stock.
    pub(super) async fn set_infusion_level(&self) -> Result {
        self.client.post(Pharmacist, "/v1/stock/levels", &json!({ "product": gtin(2), "level": 150 })).await.map(drop)
    }

    /// Returns the order's number. The pharmacy never places that many other orders on one day.
    fn infusion_order(&self) -> String {
        order_number(Day(self.plan.today.0 - 21), 51)
    }

    fn infusion_batch(&self, infusion: usize) -> (String, Day) {
        let made = Day(self.plan.today.0 - 70 - 45 * infusion as u32);
        (date_of(made).strftime("S%y%m%d").to_string(), end_of_month(Day(made.0 + 700)))
    }

    fn infusion_line(&self, infusion: usize, quantity: u32) -> Value {
        json!({ "product": gtin(infusion), "lot": self.infusion_batch(infusion).0, "quantity": quantity })
    }
}

fn gtin(infusion: usize) -> String {
    region::gtin(800_001 + infusion as u32)
}

const INFUSIONS: [Infusion; 3] = [
    Infusion {
        name_en: "Sodium chloride 0.9 %",
        name_zh: "0.9%氯化钠注射液",
        strength: "250 ml",
        price: "3.10",
        ordered: 600,
        delivered: 600,
    },
    Infusion {
        name_en: "Glucose 5 %",
        name_zh: "5%葡萄糖注射液",
        strength: "250 ml",
        price: "3.35",
        ordered: 400,
        delivered: 240,
    },
    Infusion {
        name_en: "Ringer's lactate",
        name_zh: "乳酸钠林格注射液",
        strength: "500 ml",
        price: "5.80",
        ordered: 120,
        delivered: 120,
    },
];

/// The bags of saline for each ward but the vaccination clinic. Each gets half as many bags of glucose.
const BAGS_PER_WARD: [u32; 5] = [60, 40, 30, 80, 50];

const SUPPLIER: &str = "红枫医药 Red Maple Supplies";

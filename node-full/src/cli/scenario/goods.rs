//! The scenario's goods: one medicine, 500 packs in ten cases, and one pack of another lot.

use super::super::output::Result;
use medproof_basics::{
    code::Code,
    error::{self, NodeError},
};
use medproof_demo::region::{self, SeededRng};
use serde_json::{Value, json};

/// The goods in the scenario.
pub(super) struct ScenarioGoods {
    /// The medicine's code.
    pub(super) gtin: String,
    /// The cases' SSCCs. The last case is unpacked, and its packs are shipped individually.
    pub(super) cases: Vec<String>,
    /// The packs, in the order of the cases.
    pub(super) packs: Vec<Pack>,
    /// A pack of another lot, which is for another hospital.
    pub(super) foreign: Pack,
    year: u16,
}

/// A pack and its printed data.
#[derive(Clone)]
pub(super) struct Pack {
    /// The serial.
    pub(super) serial: String,
    gtin: String,
    lot: &'static str,
    yymmdd: String,
}

impl ScenarioGoods {
    /// Generates the goods, with serials from the demo seed. The packs expire in three years.
    pub(super) fn new() -> Result<Self> {
        let (gtin, mut rng) = (region::gtin(1), SeededRng::new("scenario"));
        let this_year = jiff::Timestamp::now().strftime("%Y").to_string().parse::<u16>();
        let year = this_year.map_err(|cause| NodeError::new(Code::CliRuntime).caused_by(cause))? + SHELF_LIFE_YEARS;
        let mut pack = |lot| Pack::new(&gtin, &mut rng, lot, yymmdd(year));
        let packs = (0..PACKS).map(|_| pack(LOT)).collect::<Result<_>>()?;
        let foreign = pack(OTHER_LOT)?;
        let case = |number| region::sscc(number as u64 + 1).map(|sscc| sscc.digits().to_string());
        let cases = (0..PACKS / PACKS_PER_CASE).map(case).collect::<error::Result<_>>()?;
        Ok(Self { gtin, cases, packs, foreign, year })
    }

    /// Returns the request body that registers the medicine.
    pub(super) fn medicine(&self) -> Value {
        json!({
            "product": self.gtin, "name_zh": "阿莫西林", "name_en": "Amoxicillin", "holder": "North Shore Pharmaceuticals",
            "form": "capsule", "strength": "500 mg", "pack_size": "24", "atc": "J01CA04", "random_serials": true,
        })
    }

    /// Returns the expiry date.
    pub(super) fn expiry(&self) -> String {
        format!("{}-05-31", self.year)
    }

    /// Returns the expiry date as printed in a code.
    pub(super) fn yymmdd(&self) -> String {
        yymmdd(self.year)
    }

    /// Splits the packs into those in sealed cases and those picked individually.
    pub(super) fn split(&self) -> (&[Pack], &[Pack]) {
        self.packs.split_at(PACKS - PACKS_PER_CASE)
    }

    /// Returns the cases that stay sealed.
    pub(super) fn sealed_cases(&self) -> &[String] {
        self.cases.split_last().map_or(&[], |(_, closed)| closed)
    }
}

impl Pack {
    fn new(gtin: &str, rng: &mut SeededRng, lot: &'static str, yymmdd: String) -> Result<Self> {
        Ok(Self { serial: rng.serial()?.as_str().to_owned(), gtin: gtin.to_owned(), lot, yymmdd })
    }

    /// Returns a copy with a different lot printed on it.
    pub(super) fn misprinted(&self, lot: &'static str) -> Self {
        Self { lot, ..self.clone() }
    }

    /// Returns the human-readable code.
    pub(super) fn code(&self) -> String {
        format!("(01){}(21){}(10){}(17){}", self.gtin, self.serial, self.lot, self.yymmdd)
    }

    /// Returns the code to send to a node.
    pub(super) fn scan(&self) -> String {
        self.code()
    }
}

/// Returns the human-readable code of a case.
pub(super) fn case_code(sscc: &str) -> String {
    format!("(00){sscc}")
}

/// Returns the scans of `packs`.
pub(super) fn scans<'a>(packs: impl IntoIterator<Item = &'a Pack>) -> Vec<String> {
    packs.into_iter().map(Pack::scan).collect()
}

/// Returns the scans of `cases`.
pub(super) fn case_scans(cases: &[String]) -> Vec<String> {
    cases.iter().map(|sscc| case_code(sscc)).collect()
}

fn yymmdd(year: u16) -> String {
    format!("{:02}0531", year % 100)
}

/// The number of packs that the hospital orders.
pub(super) const PACKS: usize = 500;
/// The number of packs in a case.
pub(super) const PACKS_PER_CASE: usize = 50;
/// The lot that is ordered.
pub(super) const LOT: &str = "N2601";
/// Another lot of the same medicine.
pub(super) const OTHER_LOT: &str = "N2604";

const SHELF_LIFE_YEARS: u16 = 3;

//! Checks and their answers. The caller performs the HTTP requests and supplies the texts.

use crate::{
    Client, Reply,
    convert::{JsResult, millis, record, serialize, thrown},
    fields::Fields,
};
use js_sys::BigInt;
use medproof_core::{
    answer::{
        self, Assessment, CheckItem, CheckMode, Facts, HospitalRecord, Overview, RecallGrounds, RecallSearch, Replies,
        SavedVerdict, Timestamp,
    },
    identity::Day,
    verdict::Purpose,
};
use tsify::Ts;
use wasm_bindgen::{JsValue, prelude::wasm_bindgen};

/// One check of any number of scans. It produces the requests to send and evaluates the replies.
#[wasm_bindgen]
#[derive(Debug)]
pub struct CheckRun(answer::CheckRun);

#[wasm_bindgen]
impl CheckRun {
    /// Creates a check from `{ items, mode }`.
    #[wasm_bindgen(constructor)]
    pub fn new(request: JsValue) -> JsResult<Self> {
        let request = Fields(request);
        let mut items = Vec::new();
        for item in request.list("items")? {
            items.push(CheckItem {
                scan: item.text("scan")?,
                facts: item.optional_text("facts")?,
                proof: item.bytes("proof")?,
                saved_proof: item.bytes("savedProof")?,
                known_to: item.optional_text("knownTo")?,
            });
        }
        let mode = request.choice("mode", &MODES, "argument.mode")?.unwrap_or(CheckMode::Standard);
        answer::CheckRun::new(items, mode).map(Self).map_err(thrown)
    }

    /// Returns true if the check sends any request.
    #[wasm_bindgen(js_name = needsNodes)]
    pub fn needs_nodes(&self) -> bool {
        self.0.needs_nodes()
    }

    /// Returns the first requests. The caller has already run `Inquiry.header`.
    #[wasm_bindgen(unchecked_return_type = "Question[]")]
    pub fn begin(&mut self, client: &mut Client, nodes: Vec<String>, now_ms: BigInt) -> JsResult<JsValue> {
        serialize(&self.0.begin(&mut client.0, &[], nodes, millis(now_ms)?))
    }

    /// Takes one reply per request, in order, and returns the next requests.
    #[wasm_bindgen(unchecked_return_type = "Question[]")]
    pub fn next(&mut self, client: &mut Client, replies: Vec<Reply>, now_ms: BigInt) -> JsResult<JsValue> {
        serialize(&self.0.next(&mut client.0, Reply::unwrap_all(replies), millis(now_ms)?))
    }

    /// Returns true once the remaining requests only add names and the details of recalls.
    #[wasm_bindgen(js_name = isDecided)]
    pub fn is_decided(&self) -> bool {
        self.0.is_decided()
    }

    /// Returns one report per item.
    #[wasm_bindgen(unchecked_return_type = "CheckReport[]")]
    pub fn reports(&self, client: &Client, now_ms: BigInt) -> JsResult<JsValue> {
        serialize(&self.0.reports(&client.0, millis(now_ms)?))
    }

    /// Returns how much of each scanned case or pallet was scanned too.
    #[wasm_bindgen(unchecked_return_type = "Contents[]")]
    pub fn contents(&self) -> JsResult<JsValue> {
        serialize(&self.0.contents())
    }
}

#[wasm_bindgen]
extern "C" {
    /// The texts and date format of one language.
    #[wasm_bindgen(
        typescript_type = "{ isChinese: boolean; text(code: string, field: string): string | undefined; date(day: number): string; utcOffsetSeconds?: number }"
    )]
    pub type Locale;

    #[wasm_bindgen(method, getter, js_name = isChinese)]
    fn prefers_chinese(this: &Locale) -> bool;

    #[wasm_bindgen(method, getter, js_name = utcOffsetSeconds)]
    fn utc_offset(this: &Locale) -> Option<i32>;

    #[wasm_bindgen(method, js_name = text)]
    fn find_text(this: &Locale, code: &str, field: &str) -> Option<String>;

    #[wasm_bindgen(method, js_name = date)]
    fn format_date(this: &Locale, day: u32) -> String;
}

impl answer::Catalogue for Locale {
    fn is_chinese(&self) -> bool {
        self.prefers_chinese()
    }

    fn text(&self, code: &str, field: &str) -> Option<String> {
        self.find_text(code, field)
    }

    fn utc_offset_seconds(&self) -> i32 {
        self.utc_offset().unwrap_or(0)
    }

    fn date(&self, day: Day) -> String {
        self.format_date(day.0)
    }
}

/// Decides the answer for `{ facts, replies }`.
#[wasm_bindgen]
pub fn assess(stored: JsValue, locale: &Locale, now_ms: BigInt) -> JsResult<Ts<Assessment>> {
    let (facts, replies) = read_stored(&Fields(stored))?;
    record(answer::assess(&facts, &replies, Timestamp(millis(now_ms)?), locale))
}

/// Decides the answer for `{ facts, replies, batch }`, where the person has typed the batch.
#[wasm_bindgen(js_name = assessBatch)]
pub fn assess_batch(request: JsValue, locale: &Locale, now_ms: BigInt) -> JsResult<Ts<Assessment>> {
    let request = Fields(request);
    let (facts, replies) = read_stored(&request)?;
    record(answer::assess_batch(&facts, &replies, &request.text("batch")?, Timestamp(millis(now_ms)?), locale))
}

/// Returns the facts of `{ facts }`, with the warnings that the client has verified since.
#[wasm_bindgen(js_name = withLaterWarnings)]
pub fn with_later_warnings(client: &Client, stored: JsValue, now_ms: BigInt) -> JsResult<String> {
    let (facts, _) = read_stored(&Fields(stored))?;
    Ok(answer::with_later_warnings(&client.0, facts, Timestamp(millis(now_ms)?)).encode())
}

/// Returns the cause and risk of a recall, for `{ facts, replies, batch }`.
#[wasm_bindgen(js_name = recallGrounds)]
pub fn recall_grounds(request: JsValue) -> JsResult<Ts<RecallGrounds>> {
    let request = Fields(request);
    let (facts, replies) = read_stored(&request)?;
    record(answer::recall_grounds(&facts, &replies, request.optional_text("batch")?.as_deref()))
}

/// Searches the client's copy of the safety list for `{ name, batch, limit }`.
#[wasm_bindgen(js_name = searchRecalls)]
pub fn search_recalls(client: &Client, query: JsValue, locale: &Locale, now_ms: BigInt) -> JsResult<Ts<RecallSearch>> {
    let query = Fields(query);
    let name = query.optional_text("name")?.unwrap_or_default();
    let batch = query.optional_text("batch")?.unwrap_or_default();
    let limit = query.number("limit")?.unwrap_or(DEFAULT_LIMIT);
    record(answer::search_recalls(&client.0, (&name, &batch), limit, Timestamp(millis(now_ms)?), locale))
}

/// Decides the answers for `{ items: [{ facts, replies }] }`, and sums them up.
#[wasm_bindgen(js_name = assessMany)]
pub fn assess_many(request: JsValue, locale: &Locale, now_ms: BigInt) -> JsResult<Ts<Overview>> {
    let mut entries = Vec::new();
    for stored in Fields(request).list("items")? {
        entries.push(read_stored(&stored)?);
    }
    record(answer::assess_many(&entries, Timestamp(millis(now_ms)?), locale))
}

/// Converts a verdict that was saved without facts.
#[wasm_bindgen(js_name = importSaved)]
pub fn import_saved(saved: JsValue) -> JsResult<String> {
    let saved = Fields(saved);
    let mut reasons = Vec::new();
    for reason in saved.list("reasons")? {
        reasons.extend(reason.0.as_string());
    }
    let saved = SavedVerdict {
        scan: saved.text("scan")?,
        overall: saved.text("overall")?,
        reasons,
        lot: saved.optional_text("lot")?,
        expiry_day: saved.number("expiryDay")?,
        dispensed_day: saved.number("dispensedDay")?,
        time_ms: saved.number("timeMs")?,
    };
    Ok(Facts::from(saved).encode())
}

fn read_stored(stored: &Fields) -> JsResult<(Facts, Replies)> {
    let facts = Facts::decode(&stored.optional_text("facts")?.unwrap_or_default()).map_err(thrown)?;
    let Some(replies) = stored.get("replies") else { return Ok((facts, Replies::default())) };
    let replies = Replies {
        purpose: replies.choice("purpose", &Purpose::ALL.map(|purpose| (purpose.name(), purpose)), "policy.purpose")?,
        confirmed_date: replies.optional_text("confirmedDate")?,
        denied: replies.flag("denied")?,
        typed: replies.flag("typed")?,
        compared: replies.flag("compared")?,
        saved: replies.flag("saved")?,
        expected_product: replies.optional_text("expectedProduct")?,
        hospital: replies.get("hospital").as_ref().map(read_hospital).transpose()?,
    };
    Ok((facts, replies))
}

fn read_hospital(record: &Fields) -> JsResult<HospitalRecord> {
    Ok(HospitalRecord {
        dispensed_date: record.optional_text("dispensedDate")?,
        split: record.flag("split")?,
        recall_reason: record.number("recallReason")?,
        expiry_date: record.optional_text("expiryDate")?,
        unreachable: record.flag("unreachable")?,
    })
}

const DEFAULT_LIMIT: u32 = 50;
const MODES: [(&str, CheckMode); 5] = [
    ("standard", CheckMode::Standard),
    ("anonymous", CheckMode::Anonymous),
    ("exact", CheckMode::Exact),
    ("together", CheckMode::Together),
    ("offline", CheckMode::Offline),
];

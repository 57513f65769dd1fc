//! Client methods that exist only in the full build. They return JavaScript objects, serialized by serde from the
//! plain-data records.

use crate::Client;
use alloc::string::String;
use js_sys::Object;
use medproof_core::plain::{self, Policy, Problem};
use serde::Serialize;
use wasm_bindgen::{JsCast, JsValue, prelude::wasm_bindgen};

/// A result whose error is thrown in JavaScript.
type JsResult<T> = Result<T, Object>;

#[wasm_bindgen]
impl Client {
    /// Checks that the seller at `domain` is allowed to dispense to patients, using a bundle that proves the seller's
    /// ledger membership.
    #[wasm_bindgen(js_name = verifySeller)]
    pub fn verify_seller(&mut self, domain: &str, bundle: &[u8], now_ms: u64, policy: &Object) -> JsResult<Object> {
        self.with_client(|client| {
            to_js_object(&client.verify_seller(domain, bundle, now_ms, &deserialize_policy(policy)?)?)
        })
    }

    /// Verifies a notice that says who recalled or withdrew a lot or product, when and why.
    #[wasm_bindgen(js_name = verifyNotice)]
    pub fn verify_notice(
        &mut self,
        product: &str,
        lot: Option<String>,
        notice: &[u8],
        now_ms: u64,
    ) -> JsResult<Object> {
        self.with_client(|client| to_js_object(&client.verify_notice(product, lot.as_deref(), notice, now_ms)?))
    }

    /// Checks whether the disclosed fields match their record on the ledger. Returns `None` if the ledger has no such
    /// record.
    #[wasm_bindgen(js_name = verifyRecord)]
    pub fn verify_record(&mut self, disclosure: &[u8], proof: &[u8], now_ms: u64) -> JsResult<Option<bool>> {
        self.with_client(|client| client.verify_record(disclosure, proof, now_ms))
    }
}

impl Client {
    fn with_client<T>(&mut self, work: impl FnOnce(&mut plain::Client) -> Result<T, Problem>) -> JsResult<T> {
        let answer = match &mut self.0 {
            Ok(client) => work(client),
            Err(problem) => Err(problem.clone()),
        };
        answer.map_err(|problem| to_js_object(&problem).unwrap_or_default())
    }
}

/// Deserializes a policy that the npm package has already validated.
fn deserialize_policy(policy: &Object) -> Result<Policy, Problem> {
    serde_wasm_bindgen::from_value(JsValue::from(policy)).map_err(|_| malformed())
}

/// Serializes a record, with `None` as null and 64-bit integers as `bigint`.
fn to_js_object(record: &impl Serialize) -> Result<Object, Problem> {
    let serializer = serde_wasm_bindgen::Serializer::new()
        .serialize_missing_as_null(true)
        .serialize_large_number_types_as_bigints(true);
    record.serialize(&serializer).map(JsCast::unchecked_into).map_err(|_| malformed())
}

fn malformed() -> Problem {
    Problem { code: "request.malformed", expected: None, found: None }
}

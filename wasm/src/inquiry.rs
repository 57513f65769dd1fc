//! The network flow of `docs/reference/client.md`. The caller performs the HTTP requests.

use crate::{
    Client,
    convert::{JsResult, millis, record, serialize, thrown},
};
use js_sys::BigInt;
use medproof_core::plain::{self, Finding, InquiryDetails};
use tsify::Ts;
use wasm_bindgen::{JsValue, prelude::wasm_bindgen};

/// A single lookup against untrusted nodes. It produces the requests to send and evaluates the replies.
#[wasm_bindgen]
#[derive(Debug)]
pub struct Inquiry(plain::Inquiry);

#[wasm_bindgen]
impl Inquiry {
    /// Creates an inquiry for one scan. `carried` is an earlier proof to use if no node sends one.
    pub fn check(scan: &str, purpose: &str, lookup: &str, carried: Option<Vec<u8>>) -> JsResult<Self> {
        plain::Inquiry::check(scan, purpose, lookup, carried.as_deref()).map(Self).map_err(thrown)
    }

    /// Creates an inquiry for several scans under one proof.
    #[wasm_bindgen(js_name = settleMany)]
    pub fn settle_many(scans: Vec<String>, purpose: &str) -> JsResult<Self> {
        plain::Inquiry::settle_many(&scans, purpose).map(Self).map_err(thrown)
    }

    /// Creates an inquiry that only moves the client to the newest header.
    pub fn header() -> Self {
        Self(plain::Inquiry::header())
    }

    /// Creates an inquiry for a product's names.
    pub fn product(code: &str) -> Self {
        Self(plain::Inquiry::product(code))
    }

    /// Creates an inquiry for the recall of a lot, or of a whole product if there is no `lot`.
    pub fn recalled(product: &str, lot: Option<String>) -> Self {
        Self(plain::Inquiry::recalled(product, lot.as_deref()))
    }

    /// Creates an inquiry for the seller at a domain.
    pub fn seller(domain: &str) -> Self {
        Self(plain::Inquiry::seller(domain))
    }

    /// Creates an inquiry for a ledger contract's public value.
    #[wasm_bindgen(js_name = contractValue)]
    pub fn contract_value(contract: u32, key: &str) -> Self {
        Self(plain::Inquiry::contract_value(contract, key))
    }

    /// Creates an inquiry for the current leaflet of a lot. `saved` is an earlier copy to use if no node proves one.
    pub fn leaflet(
        product: &str,
        lot: Option<String>,
        language: &str,
        market: &str,
        saved: Option<Vec<u8>>,
    ) -> JsResult<Self> {
        plain::Inquiry::leaflet(product, lot.as_deref(), language, market, saved).map(Self).map_err(thrown)
    }

    /// Creates an inquiry for a leaflet's picture. The finding's `proof` is the file.
    #[wasm_bindgen(js_name = leafletPicture)]
    pub fn leaflet_picture(hash: &str) -> Self {
        Self(plain::Inquiry::leaflet_picture(hash))
    }

    /// Returns the first requests. The nodes are tried in the given order.
    #[wasm_bindgen(unchecked_return_type = "Question[]")]
    pub fn begin(&mut self, client: &mut Client, nodes: Vec<String>, now_ms: BigInt) -> JsResult<JsValue> {
        serialize(&self.0.begin(&mut client.0, &nodes, nodes.clone(), millis(now_ms)?))
    }

    /// Takes one reply per request, in order, and returns the next requests. An empty list means the inquiry is
    /// finished.
    #[wasm_bindgen(unchecked_return_type = "Question[]")]
    pub fn next(&mut self, client: &mut Client, replies: Vec<Reply>, now_ms: BigInt) -> JsResult<JsValue> {
        serialize(&self.0.next(&mut client.0, Reply::unwrap_all(replies), millis(now_ms)?))
    }

    /// Returns the result. Save the client's state before showing it.
    pub fn finding(&self) -> JsResult<Ts<Finding>> {
        record(Ok(self.0.finding()))
    }

    /// Returns the request log and the results that `finding` does not have.
    pub fn details(&self) -> JsResult<Ts<InquiryDetails>> {
        record(Ok(self.0.details()))
    }

    /// Returns the result of `leaflet`, or null for any other inquiry.
    #[wasm_bindgen(js_name = leafletResult, unchecked_return_type = "Leaflet | null")]
    pub fn leaflet_result(&self) -> JsResult<JsValue> {
        serialize(&self.0.leaflet_result())
    }

    /// Returns the warnings about the result of `leaflet`, or null if no list of leaflets was proved.
    #[wasm_bindgen(js_name = leafletAlerts, unchecked_return_type = "LeafletAlerts | null")]
    pub fn leaflet_alerts(&self) -> JsResult<JsValue> {
        serialize(&self.0.leaflet_alerts())
    }
}

/// The outcome of an HTTP request.
#[wasm_bindgen]
#[derive(Debug)]
pub struct Reply(plain::Reply);

#[wasm_bindgen]
impl Reply {
    /// Creates the reply for a complete response with a 2xx status.
    pub fn answered(body: Vec<u8>) -> Self {
        Self(plain::Reply::Answered { body })
    }

    /// Creates the reply for an error status. `code` and `bits` are the problem document's `type` and `bits`.
    pub fn refused(status: u16, code: Option<String>, bits: Option<u32>) -> Self {
        Self(plain::Reply::Refused { status, code, bits })
    }

    /// Creates the reply for a missing or incomplete response.
    pub fn broken(cause: String) -> Self {
        Self(plain::Reply::Broken { cause })
    }
}

impl Reply {
    pub(crate) fn unwrap_all(replies: Vec<Self>) -> Vec<plain::Reply> {
        replies.into_iter().map(|reply| reply.0).collect()
    }
}

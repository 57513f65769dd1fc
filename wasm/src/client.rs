//! The light client.

use crate::convert::{self, JsResult, millis, record, thrown};
use js_sys::BigInt;
use medproof_core::plain::{
    self, Advanced, AnchorInfo, ContractValue, Many, ManySettled, Opened, Policy, Recalled, Seller, Settled, Verdict,
};
use tsify::Ts;
use wasm_bindgen::prelude::wasm_bindgen;

/// A light client. It verifies data from nodes against its trusted state.
#[wasm_bindgen]
#[derive(Debug)]
pub struct Client(pub(crate) plain::Client);

#[wasm_bindgen]
impl Client {
    /// Creates a client that trusts `anchor`. Restores the saved state in `memory`, unless it belongs to another anchor.
    #[wasm_bindgen(constructor)]
    pub fn new(anchor: &[u8], memory: Option<Vec<u8>>) -> JsResult<Self> {
        let client = memory.map_or_else(|| plain::Client::new(anchor), |memory| plain::Client::resume(anchor, &memory));
        client.map(Self).map_err(thrown)
    }

    /// Returns the client's state, which the caller must save before showing a result.
    pub fn memory(&self) -> Vec<u8> {
        self.0.memory()
    }

    /// Returns details of the trust anchor.
    pub fn anchor(&self) -> JsResult<Ts<AnchorInfo>> {
        record(Ok(self.0.anchor()))
    }

    /// Returns an anchor at the newest trusted header, or nothing after a fork.
    #[wasm_bindgen(js_name = renewedAnchor)]
    pub fn renewed_anchor(&self) -> Option<Vec<u8>> {
        self.0.renewed_anchor()
    }

    /// Returns a key that all anchors of the chain share.
    #[wasm_bindgen(js_name = chainKey)]
    pub fn chain_key(&self) -> String {
        self.0.chain_key()
    }

    /// Returns the newest trusted height.
    pub fn height(&self) -> BigInt {
        self.0.height().into()
    }

    /// Returns the log size from which the next update should prove consistency.
    #[wasm_bindgen(js_name = historySize)]
    pub fn history_size(&self) -> BigInt {
        self.0.history_size().into()
    }

    /// Returns the fork evidence, if a fork was detected.
    pub fn fork(&self) -> Option<Vec<u8>> {
        self.0.fork()
    }

    /// Returns the bucket prefix to request from a node without revealing the pack.
    #[wasm_bindgen(js_name = bucketPrefix)]
    pub fn bucket_prefix(&self, scan: &str, bits: u8) -> Option<Vec<u8>> {
        self.0.bucket_prefix(scan, bits)
    }

    /// Verifies an update from a node and advances the client to its header.
    pub fn advance(&mut self, update: &[u8], now_ms: BigInt) -> JsResult<Ts<Advanced>> {
        record(self.0.advance(update, millis(now_ms)?))
    }

    /// Verifies the text of a scan against a proof.
    pub fn verify(&mut self, scan: &str, proof: &[u8], now_ms: BigInt, policy: Ts<Policy>) -> JsResult<Ts<Verdict>> {
        record(self.0.verify(scan, proof, millis(now_ms)?, &convert::policy(policy)?))
    }

    /// Verifies one scanned pack against a bucket of its product.
    #[wasm_bindgen(js_name = verifyBucket)]
    pub fn verify_bucket(
        &mut self,
        scan: &str,
        bucket: &[u8],
        now_ms: BigInt,
        policy: Ts<Policy>,
    ) -> JsResult<Ts<Verdict>> {
        record(self.0.verify_bucket(scan, bucket, millis(now_ms)?, &convert::policy(policy)?))
    }

    /// Verifies the text of a scan against a bundle. Returns the verdict and the bundle's proved parts.
    #[wasm_bindgen(js_name = verifyBundle)]
    pub fn verify_bundle(
        &mut self,
        scan: &str,
        bundle: &[u8],
        now_ms: BigInt,
        policy: Ts<Policy>,
    ) -> JsResult<Ts<Opened>> {
        record(self.0.verify_bundle(scan, bundle, millis(now_ms)?, &convert::policy(policy)?))
    }

    /// Verifies several scans against one proof.
    #[wasm_bindgen(js_name = verifyMany)]
    pub fn verify_many(
        &mut self,
        scans: Vec<String>,
        proof: &[u8],
        now_ms: BigInt,
        policy: Ts<Policy>,
    ) -> JsResult<Ts<Many>> {
        record(self.0.verify_many(&scans, proof, millis(now_ms)?, &convert::policy(policy)?))
    }

    /// Verifies a scan against one proof for all its interpretations.
    pub fn settle(&mut self, scan: &str, proof: &[u8], now_ms: BigInt, policy: Ts<Policy>) -> JsResult<Ts<Settled>> {
        record(self.0.settle(scan, proof, millis(now_ms)?, &convert::policy(policy)?))
    }

    /// Verifies several scans against one proof for all their interpretations.
    #[wasm_bindgen(js_name = settleMany)]
    pub fn settle_many(
        &mut self,
        scans: Vec<String>,
        proof: &[u8],
        now_ms: BigInt,
        policy: Ts<Policy>,
    ) -> JsResult<Ts<ManySettled>> {
        record(self.0.settle_many(&scans, proof, millis(now_ms)?, &convert::policy(policy)?))
    }

    /// Checks that the seller at `domain` is allowed to dispense to patients.
    #[wasm_bindgen(js_name = verifySeller)]
    pub fn verify_seller(
        &mut self,
        domain: &str,
        bundle: &[u8],
        now_ms: BigInt,
        policy: Ts<Policy>,
    ) -> JsResult<Ts<Seller>> {
        record(self.0.verify_seller(domain, bundle, millis(now_ms)?, &convert::policy(policy)?))
    }

    /// Verifies the public value that a ledger contract has under `key`, or its absence.
    #[wasm_bindgen(js_name = verifyContractValue)]
    pub fn verify_contract_value(
        &mut self,
        contract: u32,
        key: &str,
        proof: &[u8],
        now_ms: BigInt,
        policy: Ts<Policy>,
    ) -> JsResult<Ts<ContractValue>> {
        record(self.0.verify_contract_value(contract, key, proof, millis(now_ms)?, &convert::policy(policy)?))
    }

    /// Verifies a notice that says who recalled or withdrew a lot or product, when and why.
    #[wasm_bindgen(js_name = verifyNotice)]
    pub fn verify_notice(
        &mut self,
        product: &str,
        lot: Option<String>,
        notice: &[u8],
        now_ms: BigInt,
    ) -> JsResult<Ts<Recalled>> {
        record(self.0.verify_notice(product, lot.as_deref(), notice, millis(now_ms)?))
    }

    /// Checks whether disclosed fields match their record on the ledger. Returns nothing if there is no such record.
    #[wasm_bindgen(js_name = verifyRecord)]
    pub fn verify_record(&mut self, disclosure: &[u8], proof: &[u8], now_ms: BigInt) -> JsResult<Option<bool>> {
        self.0.verify_record(disclosure, proof, millis(now_ms)?).map_err(thrown)
    }
}

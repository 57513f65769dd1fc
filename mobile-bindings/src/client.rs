//! A thread-safe wrapper around the light client.

use crate::{
    Advanced, AnchorInfo, ClientError, ContractValue, Many, ManySettled, Opened, Policy, Recalled, Seller, Settled,
    Verdict,
};
use medproof_core::plain;
use std::sync::{Arc, Mutex, PoisonError};

/// A light client. Verifies data from nodes against its trusted state.
///
/// Concurrent calls are serialized.
#[derive(Debug, uniffi::Object)]
pub struct Client(Mutex<plain::Client>);

#[uniffi::export]
impl Client {
    /// Creates a client whose only trusted state is the trust anchor `anchor`.
    #[uniffi::constructor]
    pub fn new(anchor: Vec<u8>) -> Result<Arc<Self>, ClientError> {
        Ok(Self::wrap(plain::Client::new(&anchor)?))
    }

    /// Restores a client from the saved state `memory`. If that state belongs to a different trust anchor, starts
    /// afresh from `anchor`.
    #[uniffi::constructor]
    pub fn resume(anchor: Vec<u8>, memory: Vec<u8>) -> Result<Arc<Self>, ClientError> {
        Ok(Self::wrap(plain::Client::resume(&anchor, &memory)?))
    }

    /// Returns the client's state. Save it before showing a result, so that a restart cannot roll back to older trusted
    /// state.
    pub fn memory(&self) -> Vec<u8> {
        self.with(|client| client.memory())
    }

    /// Returns details of the trust anchor.
    pub fn anchor(&self) -> AnchorInfo {
        self.with(|client| client.anchor()).into()
    }

    /// Returns the newest trusted height.
    pub fn height(&self) -> u64 {
        self.with(|client| client.height())
    }

    /// Returns the size of the verified event log. The next update should prove that the log has only been appended to
    /// since it had this size.
    pub fn history_size(&self) -> u64 {
        self.with(|client| client.history_size())
    }

    /// Returns an anchor at the newest trusted header, to ship before the current one expires. Returns nothing after a
    /// fork.
    pub fn renewed_anchor(&self) -> Option<Vec<u8>> {
        self.with(|client| client.renewed_anchor())
    }

    /// Returns the fork evidence, if a fork was detected. Anyone can verify it with `check_fork`.
    pub fn fork(&self) -> Option<Vec<u8>> {
        self.with(|client| client.fork())
    }

    /// Returns the first `bits` bits (32 to 64) of the pack's path in the state tree. Requesting this prefix from a
    /// node does not reveal which pack was scanned. Returns nothing unless the scan identifies exactly one pack key.
    pub fn bucket_prefix(&self, scan: String, bits: u8) -> Option<Vec<u8>> {
        self.with(|client| client.bucket_prefix(&scan, bits))
    }

    /// Applies an update. On error the trusted header is unchanged, but any fork evidence is recorded.
    pub fn advance(&self, update: Vec<u8>, now_ms: u64) -> Result<Advanced, ClientError> {
        Ok(self.with(|client| client.advance(&update, now_ms))?.into())
    }

    /// Verifies the text of a scan against a proof, which can be a full proof or a compact QR proof.
    pub fn verify(&self, scan: String, proof: Vec<u8>, now_ms: u64, policy: Policy) -> Result<Verdict, ClientError> {
        Ok(self.with(|client| client.verify(&scan, &proof, now_ms, &policy.into()))?.into())
    }

    /// Verifies a scan that can have several interpretations. `proof` must cover all codes that `scan_codes` returns
    /// for it.
    pub fn settle(&self, scan: String, proof: Vec<u8>, now_ms: u64, policy: Policy) -> Result<Settled, ClientError> {
        Ok(self.with(|client| client.settle(&scan, &proof, now_ms, &policy.into()))?.into())
    }

    /// Verifies several scans like `settle`. `proof` must cover the codes of all of them.
    pub fn settle_many(
        &self,
        scans: Vec<String>,
        proof: Vec<u8>,
        now_ms: u64,
        policy: Policy,
    ) -> Result<ManySettled, ClientError> {
        Ok(self.with(|client| client.settle_many(&scans, &proof, now_ms, &policy.into()))?.into())
    }

    /// Verifies one scanned pack against a bucket: a proof of all packs that share a prefix (see `bucket_prefix`).
    pub fn verify_bucket(
        &self,
        scan: String,
        bucket: Vec<u8>,
        now_ms: u64,
        policy: Policy,
    ) -> Result<Verdict, ClientError> {
        Ok(self.with(|client| client.verify_bucket(&scan, &bucket, now_ms, &policy.into()))?.into())
    }

    /// Verifies the text of a scan against a bundle. Returns the verdict and the bundle's proved parts.
    pub fn verify_bundle(
        &self,
        scan: String,
        bundle: Vec<u8>,
        now_ms: u64,
        policy: Policy,
    ) -> Result<Opened, ClientError> {
        Ok(self.with(|client| client.verify_bundle(&scan, &bundle, now_ms, &policy.into()))?.into())
    }

    /// Checks that the seller at `domain` is allowed to dispense to patients. `bundle` contains the proof and display
    /// information for the seller's member organisation. `domain` is a lowercase host name without a port.
    /// Internationalized names must be in Punycode (`xn--`).
    pub fn verify_seller(
        &self,
        domain: String,
        bundle: Vec<u8>,
        now_ms: u64,
        policy: Policy,
    ) -> Result<Seller, ClientError> {
        Ok(self.with(|client| client.verify_seller(&domain, &bundle, now_ms, &policy.into()))?.into())
    }

    /// Verifies the public value that a ledger contract has under `key`, or its absence.
    pub fn verify_contract_value(
        &self,
        contract: u32,
        key: String,
        proof: Vec<u8>,
        now_ms: u64,
        policy: Policy,
    ) -> Result<ContractValue, ClientError> {
        Ok(self.with(|client| client.verify_contract_value(contract, &key, &proof, now_ms, &policy.into()))?.into())
    }

    /// Verifies a notice that says who recalled or withdrew a lot or product, when and why. `product` has the form
    /// `<scheme number>:<code>`, as in `Reading.products`.
    pub fn verify_notice(
        &self,
        product: String,
        lot: Option<String>,
        notice: Vec<u8>,
        now_ms: u64,
    ) -> Result<Recalled, ClientError> {
        Ok(self.with(|client| client.verify_notice(&product, lot.as_deref(), &notice, now_ms))?.into())
    }

    /// Verifies several scans against one proof.
    pub fn verify_many(
        &self,
        scans: Vec<String>,
        proof: Vec<u8>,
        now_ms: u64,
        policy: Policy,
    ) -> Result<Many, ClientError> {
        Ok(self.with(|client| client.verify_many(&scans, &proof, now_ms, &policy.into()))?.into())
    }

    /// Checks whether disclosed fields match the record on the ledger. Returns nothing if the record does not exist.
    pub fn verify_record(&self, disclosure: Vec<u8>, proof: Vec<u8>, now_ms: u64) -> Result<Option<bool>, ClientError> {
        Ok(self.with(|client| client.verify_record(&disclosure, &proof, now_ms))?)
    }
}

impl Client {
    fn wrap(client: plain::Client) -> Arc<Self> {
        Arc::new(Self(Mutex::new(client)))
    }

    /// Runs `work` with the client locked. Ignores lock poisoning, because the core crate does not panic, and the
    /// verified state would still be valid if it did.
    pub(crate) fn with<T>(&self, work: impl FnOnce(&mut plain::Client) -> T) -> T {
        work(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

//! The light client.

use alloc::vec::Vec;
use medproof_core::plain::{self, Problem, flat};
use wasm_bindgen::prelude::wasm_bindgen;

/// A light client that takes and returns bytes in the format of [`flat`].
///
/// The constructor never throws, because that would add a kilobyte of code. If construction failed, every method
/// returns that error instead.
#[wasm_bindgen]
#[derive(Debug)]
pub struct Client(pub(crate) Result<plain::Client, Problem>);

#[wasm_bindgen]
impl Client {
    /// Creates a client for the trust anchor. Restores the saved state in `memory`, unless it is empty or belongs to
    /// another anchor.
    #[wasm_bindgen(constructor)]
    #[must_use]
    pub fn new(anchor: &[u8], memory: &[u8]) -> Self {
        Self(if memory.is_empty() { plain::Client::new(anchor) } else { plain::Client::resume(anchor, memory) })
    }

    /// Returns the client's state, which the caller must save before showing a result.
    pub fn memory(&mut self) -> Vec<u8> {
        self.respond(&[], |client, _| flat::memory(client))
    }

    /// Returns details of the client's trusted state.
    pub fn info(&mut self) -> Vec<u8> {
        self.respond(&[], |client, _| flat::info(client))
    }

    /// Returns the bucket prefix to request from a node without revealing the pack.
    #[wasm_bindgen(js_name = bucketPrefix)]
    pub fn bucket_prefix(&mut self, request: &[u8]) -> Vec<u8> {
        self.respond(request, |client, request| flat::bucket_prefix(client, request))
    }

    /// Verifies an update from a node and advances the client to its header.
    pub fn advance(&mut self, request: &[u8]) -> Vec<u8> {
        self.respond(request, flat::advance)
    }

    /// Verifies the text of a scan.
    pub fn verify(&mut self, request: &[u8]) -> Vec<u8> {
        self.respond(request, flat::verify)
    }

    /// Verifies scans whose text may have several interpretations, using the ledger to choose between them.
    pub fn settle(&mut self, request: &[u8]) -> Vec<u8> {
        self.respond(request, flat::settle)
    }

    /// Verifies one scanned pack against a bucket of its product.
    #[wasm_bindgen(js_name = verifyBucket)]
    pub fn verify_bucket(&mut self, request: &[u8]) -> Vec<u8> {
        self.respond(request, flat::verify_bucket)
    }

    /// Verifies the text of a scan against a bundle. Returns the verdict and the parts of the bundle that passed
    /// verification.
    #[wasm_bindgen(js_name = verifyBundle)]
    pub fn verify_bundle(&mut self, request: &[u8]) -> Vec<u8> {
        self.respond(request, flat::verify_bundle)
    }

    /// Verifies several scans against one proof.
    #[wasm_bindgen(js_name = verifyMany)]
    pub fn verify_many(&mut self, request: &[u8]) -> Vec<u8> {
        self.respond(request, flat::verify_many)
    }
}

impl Client {
    fn respond(&mut self, request: &[u8], handler: fn(&mut plain::Client, &[u8]) -> Vec<u8>) -> Vec<u8> {
        match &mut self.0 {
            Ok(client) => handler(client, request),
            Err(problem) => flat::problem(problem),
        }
    }
}

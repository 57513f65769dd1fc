//! Shared fixtures for the client tests: a small chain, verification helpers and editable state proofs.

#![allow(dead_code, reason = "each test file uses a part")]

pub(crate) mod parts;
pub(crate) mod shapes;

use medproof_core::{
    anchor::Anchor,
    client::{Client, scan_keys},
    encoding::Message,
    header::{Header, HeaderFields, UnixMillis},
    leaf::LeafPathBuilder,
    proof::{LookupKey, Proof, QrProof},
    prove::required_paths,
    scan::{ParseMode as Reading, Scan, parse},
    state::{InMemoryTree, Path},
    verdict::{Overall, Policy, ProofOrigin, Purpose, TrustStatus, Verdict},
};
use medproof_tests::ledger::{CertifiedHeader, Ledger, TestValidators, parse_unambiguous};

/// A test chain with an anchor and one block after it.
pub(crate) struct ChainFixture {
    pub(crate) ledger: Ledger,
    pub(crate) anchor: Anchor,
    pub(crate) block: CertifiedHeader,
}

impl ChainFixture {
    /// Creates a chain with one validator, whose first block contains the changes made by `fill`.
    pub(crate) fn new(fill: impl FnOnce(&mut Ledger)) -> Self {
        Self::signed_by(TestValidators::new("v", &[1]), fill)
    }

    pub(crate) fn signed_by(quorum: TestValidators, fill: impl FnOnce(&mut Ledger)) -> Self {
        let mut ledger = Ledger::new("client", quorum);
        let anchor = ledger.anchor();
        fill(&mut ledger);
        let block = ledger.seal(60_000);
        Self { ledger, anchor, block }
    }

    /// Returns the time one second after the block.
    pub(crate) fn now(&self) -> UnixMillis {
        after(&self.block.header, 1_000)
    }

    pub(crate) fn client(&self) -> Client {
        Client::new(self.anchor.clone())
    }

    /// Returns a client that has already checked the block's certificate.
    pub(crate) fn warm_client(&self) -> Client {
        let mut client = self.client();
        let update = self.ledger.update(Vec::new(), &self.block, None);
        client.advance(&update, self.now()).expect("the block is certified");
        client
    }

    /// Returns the honest proof for a scan.
    pub(crate) fn prove(&self, text: &str) -> Proof {
        self.ledger.prove(&self.block, &[text])
    }

    /// Verifies a proof with a new client and the online dispenser policy.
    pub(crate) fn verify_scan(&self, text: &str, proof: &[u8]) -> Verdict {
        verify_scan(&mut self.client(), text, proof, self.now(), &policy(Purpose::Dispenser))
    }

    /// Returns the path of every leaf that a proof for the scan `text` must cover.
    pub(crate) fn required(&self, text: &str) -> Vec<Path> {
        let paths = LeafPathBuilder::new(&self.ledger.chain_id);
        let required = required_paths(&paths, &self.ledger.tree, &[keys(text)]).expect("the leaves hang together");
        required.into_iter().collect()
    }

    /// Builds a correctly signed proof for the scan `text` that covers `paths` instead of the required paths.
    pub(crate) fn prove_paths(&self, text: &str, paths: &[Path]) -> Proof {
        prove_paths(&self.ledger.tree, &self.block, text, paths)
    }
}

/// Works like [`ChainFixture::prove_paths`], for any tree and block.
pub(crate) fn prove_paths(tree: &InMemoryTree, block: &CertifiedHeader, text: &str, paths: &[Path]) -> Proof {
    let state = tree.prove(paths).expect("some paths");
    Proof::new(keys(text), Vec::new(), block.header.clone(), block.certificate.clone(), state).expect("sorted keys")
}

/// Returns the sorted lookup keys of the scan `text`.
pub(crate) fn keys(text: &str) -> Vec<LookupKey> {
    let mut keys = scan_keys(&parse_unambiguous(text));
    keys.sort();
    keys
}

pub(crate) fn verify_scan(client: &mut Client, text: &str, proof: &[u8], now: UnixMillis, policy: &Policy) -> Verdict {
    client.verify(&scan(text), proof, now, policy)
}

pub(crate) fn scan(text: &str) -> Scan {
    parse(text, Reading::Tolerant)
}

pub(crate) const fn policy(purpose: Purpose) -> Policy {
    Policy::new(purpose, ProofOrigin::Online)
}

/// Returns the header's time plus `ms` milliseconds.
pub(crate) fn after(header: &Header, ms: u64) -> UnixMillis {
    UnixMillis(header.time().0 + ms)
}

/// Returns a modified copy of `header`, certified by `quorum`.
pub(crate) fn modified_block(
    quorum: &TestValidators,
    header: &Header,
    change: impl FnOnce(&mut HeaderFields),
) -> CertifiedHeader {
    let mut fields = header.fields().expect("a header of this version");
    change(&mut fields);
    certified(quorum, Header::from(&fields))
}

/// Certifies `header` with a minimal quorum.
pub(crate) fn certified(quorum: &TestValidators, header: Header) -> CertifiedHeader {
    let certificate = quorum.certify(&header, &quorum.minimal_signers());
    CertifiedHeader { header, certificate }
}

/// Encodes a proof in QR form.
pub(crate) fn qr(proof: &Proof) -> Vec<u8> {
    QrProof::from_proof(proof).expect("has a short form").to_bytes()
}

/// Asserts that the proof was rejected for exactly this reason.
#[track_caller]
pub(crate) fn assert_refused(verdict: &Verdict, code: &str) {
    assert_eq!((verdict.overall, verdict.reasons.as_slice()), (Overall::CannotTell, [code].as_slice()), "{verdict:?}");
    assert!(matches!(verdict.trust, TrustStatus::Failed(_)), "{verdict:?}");
}

/// Asserts the overall verdict and the complete list of reasons.
#[track_caller]
pub(crate) fn assert_verdict(verdict: &Verdict, overall: Overall, reasons: &[&str]) {
    assert_eq!((verdict.overall, verdict.reasons.as_slice()), (overall, reasons), "{verdict:?}");
}

//! Genuine proofs and updates from a synthetic chain. This module also checks that a client accepts nothing else.

use crate::{
    ledger::{Ledger, TestValidators},
    rng::Rng,
    seeded::GenerateFromSeed,
    stock::{gtin, pack_id, pack_scan, product_code, unit_scan},
};
use medproof_core::{
    anchor::Anchor,
    bucket::Bucket,
    client::{Client, Update},
    encoding::Message,
    handover::ValidatorSetChange,
    hash::sha256,
    header::UnixMillis,
    proof::{Proof, QrProof},
    prove::prove_bucket,
    scan::{ParseMode as Reading, parse},
    state::Prefix,
    verdict::{Policy, ProofOrigin, Purpose, TrustStatus, Verdict},
};

/// A synthetic chain with several kinds of genuine proof, an update, and a trust anchor that is older than all of them.
#[derive(Debug)]
pub struct HonestChainFixture {
    pub anchor: Anchor,
    /// A time at which all proofs are fresh.
    pub now: UnixMillis,
    /// The genuine proofs, as (name, scan that the proof answers, proof).
    pub proofs: Vec<(&'static str, String, Proof)>,
    /// The genuine bucket proofs, as (name, scan that the bucket answers, bucket).
    pub buckets: Vec<(&'static str, String, Bucket)>,
    /// An update that starts at the anchor and spans two validator set changes. It includes a log consistency proof.
    pub update: Update,
    hand_overs: Vec<ValidatorSetChange>,
    /// A client that has already verified all proofs.
    warm_client: Client,
}

/// The policy used for every check in this module.
pub const POLICY: Policy = Policy::new(Purpose::Dispenser, ProofOrigin::Online);

impl Default for HonestChainFixture {
    /// Builds the chain with validator keys derived from a hash of the chain's content. Any change to the content
    /// changes the keys, so fuzz inputs saved from another version of the chain never carry valid signatures.
    fn default() -> Self {
        let draft = Self::signed_by("draft");
        let proofs = draft.proofs.iter().flat_map(|(_, _, proof)| proof.to_bytes());
        let all: Vec<u8> = proofs.chain(draft.update.to_bytes()).collect();
        Self::signed_by(&format!("{:?}", sha256(&all)))
    }
}

impl HonestChainFixture {
    fn signed_by(label: &str) -> Self {
        let mut rng = Rng(3);
        let quorum = |name: &str, powers: &[u32]| TestValidators::new(&format!("{label}/{name}"), powers);
        let mut ledger = Ledger::new("honest", quorum("a", &[1; 4]));
        (0..5).for_each(|_| ledger.append(&GenerateFromSeed::seeded(&mut rng)));
        ledger.seal(1_000);
        let (anchor, first_size) = (ledger.anchor(), ledger.log.size().0);

        ledger.add_product(1);
        ledger.add_pack(1, "S1");
        ledger.add_nested(1, "S2", 1, 3);
        (0..20).for_each(|number| ledger.add_pack(1, &format!("OTHER-{number}")));
        let block = ledger.seal(1_000);
        let scans = [
            ("loose", pack_scan(1, "S1")),
            ("nested", pack_scan(1, "S2")),
            ("absent", pack_scan(1, "S3")),
            ("unknown product", format!("]d201{}", gtin(2))),
            ("unit", unit_scan(2)),
        ];
        let mut proofs: Vec<_> =
            scans.into_iter().map(|(name, scan)| (name, scan.clone(), ledger.prove(&block, &[&scan]))).collect();
        let bucket = |(name, serial, bits)| {
            let prefix = Prefix::new(&ledger.paths().pack(&pack_id(1, serial)), bits);
            let bucket = prove_bucket(&ledger.tree, &product_code(1), prefix, &block.header, &block.certificate);
            (name, pack_scan(1, serial), bucket.expect("the leaves hang together"))
        };
        let buckets = [("all packs", "S1", 32), ("one pack", "S2", 64), ("no pack", "S3", 64)].map(bucket).into();

        (0..6).for_each(|_| ledger.append(&GenerateFromSeed::seeded(&mut rng)));
        let next = [quorum("b", &[2, 1, 1]), quorum("c", &[1])];
        let hand_overs: Vec<_> = next.map(|quorum| ledger.hand_over(1_000, quorum)).into();
        let block = ledger.seal(1_000);
        let scan = pack_scan(1, "S1");
        let proof = ledger.prove_after(hand_overs.clone(), &block, &[&scan]);
        proofs.push(("after hand-overs", scan, proof));
        let update = ledger.update(hand_overs.clone(), &block, Some(first_size));
        let now = UnixMillis(block.header.time().0 + 1_000);
        let experienced = Client::new(anchor.clone());
        let mut honest = Self { anchor, now, proofs, buckets, update, hand_overs, warm_client: experienced };
        let mut client = honest.client();
        for (_, scan, proof) in &honest.proofs {
            honest.verify(&mut client, scan, &proof.to_bytes());
        }
        honest.warm_client = client;
        honest
    }

    /// Creates a client that knows only the anchor.
    pub fn client(&self) -> Client {
        Client::new(self.anchor.clone())
    }

    /// Returns the verdict of `client` for the scan.
    pub fn verify(&self, client: &mut Client, scan: &str, proof: &[u8]) -> Verdict {
        client.verify(&parse(scan, Reading::Tolerant), proof, self.now, &POLICY)
    }

    /// Returns true if a fresh client trusts the proof.
    pub fn trusts(&self, scan: &str, proof: &[u8]) -> bool {
        is_trusted(&self.verify(&mut self.client(), scan, proof))
    }

    /// Returns true if a fresh client trusts the bucket.
    pub fn trusts_bucket(&self, scan: &str, bucket: &[u8]) -> bool {
        is_trusted(&self.client().verify_bucket(&parse(scan, Reading::Tolerant), bucket, self.now, &POLICY))
    }

    /// Returns true if a fresh client accepts the update.
    pub fn accepts_update(&self, update: &[u8]) -> bool {
        Update::from_bytes(update).is_ok_and(|update| self.client().advance(&update, self.now).is_ok())
    }

    /// Panics if a client trusts `bytes` although it is not a genuine proof. Tries every scan in `proofs`.
    pub fn check_proof(&self, bytes: &[u8]) {
        for (name, scan, _) in &self.proofs {
            if self.trusts(scan, bytes) {
                assert!(self.is_known(bytes, true), "{name}: a proof that nobody made is trusted");
            }
            // `warm_client` has already verified the header, so it does not check the header's certificate again. It
            // may therefore trust a genuine proof with an altered certificate, and the comparison must ignore the
            // certificate.
            if is_trusted(&self.verify(&mut self.warm_client.clone(), scan, bytes)) {
                assert!(self.is_known(bytes, false), "{name}: leaves that nobody proved are trusted");
            }
        }
    }

    /// Panics if a client trusts `bytes` although it is not a genuine bucket. Tries every scan in `buckets`.
    pub fn check_bucket(&self, bytes: &[u8]) {
        for (name, scan, _) in &self.buckets {
            if self.trusts_bucket(scan, bytes) {
                assert!(self.is_known_bucket(bytes), "{name}: a bucket that nobody made is trusted");
            }
        }
    }

    /// Returns true if `bytes` is one of the genuine buckets. The prefix is ignored for a bucket with at most one leaf,
    /// because the same proof is then also valid for a longer or shorter prefix.
    pub fn is_known_bucket(&self, bytes: &[u8]) -> bool {
        let Ok(found) = Bucket::from_bytes(bytes) else { return false };
        let is_same = |honest: &Bucket| {
            let is_free =
                honest.state.as_state_proof().leaves().filter(|(path, _)| honest.prefix.contains(path)).count() < 2;
            let hand_overs = found.hand_overs.clone();
            let prefix = if is_free { found.prefix } else { honest.prefix };
            found == Bucket { prefix, hand_overs, ..honest.clone() }
        };
        let is_handed_over = |hand_over| self.hand_overs.contains(hand_over);
        self.buckets.iter().any(|(_, _, honest)| is_same(honest)) && found.hand_overs.iter().all(is_handed_over)
    }

    /// Panics if a client advances to a header that no quorum signed, or if its stored state does not round-trip.
    pub fn check_update(&self, bytes: &[u8]) {
        let Ok(update) = Update::from_bytes(bytes) else { return };
        let mut client = self.client();
        let Ok(advanced) = client.advance(&update, self.now) else {
            assert_eq!(client.newest(), self.anchor.header(), "a refused update moved the client");
            return;
        };
        assert!(self.is_certified(client.newest().raw()), "the client went to a header that nobody signed");
        assert!(!advanced.is_history_shown || update.consistency.is_some());
        let stored = client.to_bytes();
        assert_eq!(Client::from_bytes(&stored).map(|again| again.to_bytes()), Ok(stored));
    }

    /// Returns true if the bytes match an honest proof. The certificate is compared only if `with_certificate` is set.
    fn is_known(&self, bytes: &[u8], with_certificate: bool) -> bool {
        let Some(found) = self.decode(bytes) else { return false };
        self.proofs.iter().any(|(_, _, honest)| {
            let is_same =
                (found.keys(), found.header(), found.state()) == (honest.keys(), honest.header(), honest.state());
            is_same && (!with_certificate || found.certificate() == honest.certificate())
        }) && found.hand_overs().iter().all(|hand_over| self.hand_overs.contains(hand_over))
    }

    fn decode(&self, bytes: &[u8]) -> Option<Proof> {
        let expand = || QrProof::from_bytes(bytes).ok()?.expand(self.anchor.chain_id(), self.anchor.set().hash()).ok();
        Proof::from_bytes(bytes).ok().or_else(expand)
    }

    fn is_certified(&self, header: &[u8]) -> bool {
        let handed_over = self.hand_overs.iter().map(|hand_over| &hand_over.header);
        let proved = self.proofs.iter().map(|(_, _, proof)| proof.header());
        handed_over.chain(proved).chain([&self.update.header, self.anchor.header()]).any(|known| known.raw() == header)
    }
}

fn is_trusted(verdict: &Verdict) -> bool {
    matches!(verdict.trust, TrustStatus::Quorum | TrustStatus::NeedsNewerClient)
}

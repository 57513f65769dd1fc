//! The lying node's responses.

use super::{
    behaviour::NodeBehaviour,
    contracts, leaflets,
    world::{ChainSnapshot, LyingNodeChains, PRODUCTS, SELLERS, flipped, info},
};
use crate::{
    ledger::{CertifiedHeader, Ledger},
    stock::{LOT, product_code},
};
use medproof_core::{
    bucket::{MAX_BITS, MIN_BITS},
    bundle::Bundle,
    encoding::Message,
    identity::{Lot, ProductCode},
    leaf::{Leaf, LeafFamily, SafetyDirectory, SafetySlice, State},
    plain::Reply,
    proof::{LookupKey, Proof},
    prove::{prove, prove_bucket, required_paths, scan_keys},
    scan::{ParseMode, Scan, parse},
    state::{Path, Prefix},
};
use serde_json::{Value, json};
use std::{borrow::Cow, collections::BTreeSet};

/// An HTTP response. To simulate a truncated response, its `Content-Length` exceeds the body length by `missing_bytes`.
#[derive(Clone, Debug)]
pub struct MockResponse {
    pub status: u16,
    pub media_type: &'static str,
    pub body: Vec<u8>,
    pub missing_bytes: usize,
    pub location: Option<&'static str>,
}

/// The maximum number of packs in one bucket.
const BUCKET_LEAVES: usize = 1_024;

/// The code that marks a state tree path as the path of a lot leaf.
const KIND_LOT: u8 = 1;

/// Builds the response to a request. `path` excludes the behaviour prefix.
pub fn respond(
    world: &LyingNodeChains,
    behaviour: NodeBehaviour,
    path: &str,
    query: &str,
    body: &[u8],
) -> MockResponse {
    match behaviour {
        NodeBehaviour::Error => MockResponse::problem(500, "node.failed", json!({})),
        NodeBehaviour::FalseAlarm => MockResponse::problem(409, "trust.fork", json!({})),
        NodeBehaviour::ForgedThenError if path.starts_with("v1/buckets/") => {
            respond(world, NodeBehaviour::Tampered, path, query, body)
        }
        NodeBehaviour::ForgedThenError if path != "v1/updates" => {
            respond(world, NodeBehaviour::Error, path, query, body)
        }
        NodeBehaviour::OtherStatus => match respond(world, NodeBehaviour::Tampered, path, query, body) {
            forged if forged.status == 200 => MockResponse { status: 203, ..forged },
            refusal => refusal,
        },
        NodeBehaviour::Garbage => {
            MockResponse::bytes("text/html", b"<!doctype html><title>Sign in to the WLAN</title>".to_vec())
        }
        NodeBehaviour::TooLarge => MockResponse::bytes("application/octet-stream", vec![b'M'; 20_000_000]),
        NodeBehaviour::Redirect => MockResponse {
            status: 302,
            location: Some("http://127.0.0.2:9/"),
            ..MockResponse::bytes("text/plain", vec![])
        },
        NodeBehaviour::Nosy if path.starts_with("v1/buckets/") => MockResponse::problem(403, "proof.bucket", json!({})),
        NodeBehaviour::CutOff => {
            let mut response = ScriptedNode { world, behaviour }.route(path, query, body);
            response.missing_bytes = response.body.len() / 2;
            response.body.truncate(response.body.len() - response.missing_bytes);
            response
        }
        _ => ScriptedNode { world, behaviour }.route(path, query, body),
    }
}

struct ScriptedNode<'a> {
    world: &'a LyingNodeChains,
    behaviour: NodeBehaviour,
}

impl ScriptedNode<'_> {
    fn route(&self, path: &str, query: &str, body: &[u8]) -> MockResponse {
        let parts: Vec<&str> = path.split('/').collect();
        let response = match parts.as_slice() {
            ["v1", "anchor"] => Some(MockResponse::of("anchor", self.snapshot().ledger.anchor().to_bytes())),
            ["v1", "updates"] => self.update(query),
            ["v1", "headers", "latest"] => Some(MockResponse::of("header", self.header())),
            ["v1", "proofs"] if parameter(query, "product").is_some() => self.lots(query),
            ["v1", "proofs"] if body.is_empty() => parameter(query, "code").and_then(|code| self.proof(&[code])),
            ["v1", "proofs"] => codes(body).and_then(|codes| self.proof(&codes)),
            ["v1", "bundles"] => match parameter(query, "seller") {
                Some(domain) => self.seller(domain),
                None => parameter(query, "code").and_then(|code| self.bundle(code)),
            },
            ["v1", "contracts", contract, "proof"] => self.contract_value(contract, query),
            ["v1", "leaflets", "proof"] => self.leaflets(query),
            ["v1", "leaflets", "picture"] => Some(MockResponse::bytes("image/gif", leaflets::picture(self.behaviour))),
            ["v1", "notices"] => self.notice(query),
            ["v1", "safety"] if self.ledger().rules_version >= SafetyDirectory::RULES_VERSION => self.safety(query),
            ["v1", "buckets", bits, hex] => {
                parameter(query, "product").and_then(|product| self.bucket(bits, hex, &product))
            }
            ["v1", "products", "1", code] => {
                let number = (1..=PRODUCTS).find(|n| product_code(*n).code() == *code);
                number.map(|n| MockResponse::of("product-info", info(n).to_bytes()))
            }
            _ => None,
        };
        response.unwrap_or_else(|| MockResponse::problem(404, "request.not-found", json!({})))
    }

    /// Returns the chain snapshot that this node presents as current.
    fn snapshot(&self) -> &ChainSnapshot {
        match self.behaviour {
            NodeBehaviour::Old => &self.world.old,
            NodeBehaviour::OtherChain => &self.world.other,
            NodeBehaviour::Fork => &self.world.forked,
            _ => &self.world.now,
        }
    }

    /// Returns the ledger whose leaves this node serves.
    fn ledger(&self) -> &Ledger {
        if self.behaviour == NodeBehaviour::Tampered { &self.world.tampered } else { &self.snapshot().ledger }
    }

    fn block(&self) -> CertifiedHeader {
        let ChainSnapshot { ledger, block } = self.snapshot();
        if self.behaviour != NodeBehaviour::WeakQuorum {
            return block.clone();
        }
        let mut signers = ledger.quorum.minimal_signers();
        signers.pop();
        CertifiedHeader { certificate: ledger.quorum.certify(&block.header, &signers), ..block.clone() }
    }

    fn header(&self) -> Vec<u8> {
        let header = &self.snapshot().block.header;
        if self.behaviour == NodeBehaviour::Tampered { flipped(header) } else { header.raw().to_vec() }
    }

    fn update(&self, query: &str) -> Option<MockResponse> {
        let size: u64 = parameter(query, "size").and_then(|size| size.parse().ok()).unwrap_or(0);
        let moment = self.snapshot();
        let is_shown = self.behaviour != NodeBehaviour::NoHistory && size > 0 && size <= moment.ledger.log.size().0;
        let update = moment.ledger.update(Vec::new(), &self.block(), is_shown.then_some(size));
        let mut bytes = self.world.recovery.encode(update);
        if self.behaviour == NodeBehaviour::Tampered {
            let header = moment.block.header.raw();
            let at = bytes.windows(header.len()).position(|part| part == header)?;
            bytes.splice(at..at + header.len(), flipped(&moment.block.header));
        }
        Some(MockResponse::of("update", bytes))
    }

    fn proof(&self, scans: &[String]) -> Option<MockResponse> {
        self.prove_keys(ledger_keys(scans)?)
    }

    /// Builds the proof of a product, the named lots and its recalled lots.
    fn lots(&self, query: &str) -> Option<MockResponse> {
        let name = parameter(query, "product")?;
        let product = ProductCode::from_gtin14(name.strip_prefix("1:")?).ok()?;
        let named = parameter(query, "lots")?;
        let recalled = [LOT, "LOT-RECALLED"].into_iter().filter(|lot| is_restricted(self.ledger(), &product, lot));
        let mut keys = vec![vec![LookupKey::Product(product.clone())]];
        for lot in named.split_whitespace().chain(recalled) {
            keys.push(vec![LookupKey::Lot(product.clone(), Lot::new(lot).ok()?)]);
        }
        self.prove_keys(keys)
    }

    fn prove_keys(&self, questions: Vec<Vec<LookupKey>>) -> Option<MockResponse> {
        let ledger = self.ledger();
        let block = self.block();
        let proof = match self.behaviour {
            NodeBehaviour::Incomplete => incomplete(ledger, &block, &questions)?,
            _ => prove(&ledger.tree, &questions, Vec::new(), &block.header, &block.certificate).ok()?,
        };
        Some(MockResponse::of("proof", proof.to_bytes()))
    }

    /// Builds a bundle of the proof for `scan` and the product information. The bundle has no custody timeline, because
    /// this chain's packs have no events.
    fn bundle(&self, scan: String) -> Option<MockResponse> {
        let number = (1..=PRODUCTS).find(|n| scan.contains(product_code(*n).code().trim_start_matches('0')));
        let proof = self.proof(&[scan])?.body;
        let bundle = Bundle { proof, product: number.map(info), issuer: None, chains: Vec::new() };
        Some(MockResponse::of("bundle", bundle.to_bytes()))
    }

    /// Builds a seller bundle for the member organisation that claims `domain`. The bundle holds the member's details
    /// and their proof.
    fn seller(&self, domain: String) -> Option<MockResponse> {
        let is_lie = matches!(self.behaviour, NodeBehaviour::Impostor | NodeBehaviour::Renamed);
        let known = SELLERS.iter().find(|seller| is_lie || seller.domains.contains(&domain.as_str()))?;
        let mut info = known.info();
        if self.behaviour == NodeBehaviour::Renamed {
            info.domains = vec![domain];
        }
        let question = vec![vec![LookupKey::Member(known.member)]];
        let block = self.block();
        let proof = prove(&self.ledger().tree, &question, Vec::new(), &block.header, &block.certificate).ok()?;
        let bundle = Bundle { proof: proof.to_bytes(), product: None, issuer: Some(info), chains: Vec::new() };
        Some(MockResponse::of("bundle", bundle.to_bytes()))
    }

    fn contract_value(&self, contract: &str, query: &str) -> Option<MockResponse> {
        let (contract, key) = (contract.parse().ok()?, parameter(query, "key")?);
        let proof = contracts::proof(self.ledger(), &self.block(), self.behaviour, contract, &key);
        Some(MockResponse::of("proof", proof.to_bytes()))
    }

    fn leaflets(&self, query: &str) -> Option<MockResponse> {
        let request = ["product", "language", "market"].map(|name| parameter(query, name).unwrap_or_default());
        let proof = leaflets::proof(&self.snapshot().ledger, &self.block(), self.behaviour, request)?;
        Some(MockResponse::bytes("application/vnd.medproof.leaflet", proof.to_bytes()))
    }

    /// Builds the recall notice, or returns `None` if `query` does not name the recalled lot.
    fn notice(&self, query: &str) -> Option<MockResponse> {
        let is_lifted = ["lifted", "released"].iter().any(|name| parameter(query, name).is_some());
        let order = if is_lifted { self.world.recovery.lifting.as_ref()? } else { &self.world.recall };
        let is_requested =
            parameter(query, "product") == Some(order.product()) && parameter(query, "lot") == Some(order.lot());
        let log = &self.snapshot().ledger.log;
        let notice = order.notice(self.ledger(), log, &self.block(), SELLERS[0].info()).filter(|_| is_requested)?;
        Some(MockResponse::of("notice", notice.to_bytes()))
    }

    fn safety(&self, query: &str) -> Option<MockResponse> {
        let hex = parameter(query, "slices").unwrap_or_default();
        let mut slices = Vec::new();
        for at in (0..hex.len()).step_by(2) {
            slices.push(SafetySlice(u8::from_str_radix(hex.get(at..at + 2)?, 16).ok()?));
        }
        let honest = || self.ledger().prove_safety_list(&self.block(), &slices, usize::MAX);
        Some(MockResponse::of("safety", self.world.forged_list.clone().unwrap_or_else(honest).to_bytes()))
    }

    fn bucket(&self, bits: &str, hex: &str, product: &str) -> Option<MockResponse> {
        let bits: u8 = bits.parse().ok()?;
        let prefix = prefix(bits, hex)?;
        let mut ledger = Cow::Borrowed(self.ledger());
        let number = (1..=PRODUCTS).find(|n| product == format!("1:{}", product_code(*n).code()));
        let Some(number) = number.filter(|n| *n != 2) else {
            return Some(MockResponse::problem(403, "proof.bucket", json!({})));
        };
        let leaves: Vec<Path> = ledger.values.keys().filter(|path| prefix.contains(path)).copied().collect();
        if leaves.len() > BUCKET_LEAVES {
            return Some(MockResponse::problem(422, "proof.bucket-size", json!({ "bits": bits.saturating_add(4) })));
        }
        if self.behaviour == NodeBehaviour::Incomplete {
            leaves.iter().for_each(|path| ledger.to_mut().remove(path));
        }
        let block = self.block();
        let bucket =
            prove_bucket(&ledger.tree, &product_code(number), prefix, &block.header, &block.certificate).ok()?;
        Some(MockResponse::of("bucket", bucket.to_bytes()))
    }
}

fn is_restricted(ledger: &Ledger, product: &ProductCode, lot: &str) -> bool {
    let path = ledger.paths().lot(product, &Lot::new(lot).expect("a lot"));
    match ledger.values.get(&path).and_then(|value| Leaf::from_value(value).ok()) {
        Some(Leaf::Lot(lot) | Leaf::RecordedLot(lot)) => lot.state != State::Active.into(),
        leaf => leaf.is_some(),
    }
}

/// Builds a proof that omits the lot's leaf, or the last leaf if no lot is required.
fn incomplete(ledger: &Ledger, block: &CertifiedHeader, questions: &[Vec<LookupKey>]) -> Option<Proof> {
    let paths: Vec<Path> = required_paths(&ledger.paths(), &ledger.tree, questions).ok()?.into_iter().collect();
    let is_lot =
        |path: &Path| path.as_bytes()[0] >> 4 == LeafFamily::TradeItems as u8 && path.as_bytes()[3] & 15 == KIND_LOT;
    let without = paths.iter().find(|path| is_lot(path)).or(paths.last()).copied()?;
    let requested: Vec<Path> = paths.into_iter().filter(|path| *path != without).collect();
    let keys: BTreeSet<LookupKey> = questions.iter().flatten().cloned().collect();
    let state = ledger.tree.prove(&requested)?;
    Proof::new(keys.into_iter().collect(), Vec::new(), block.header.clone(), block.certificate.clone(), state).ok()
}

/// Returns the ledger keys of each scan, skipping unreadable scans.
fn ledger_keys(scans: &[String]) -> Option<Vec<Vec<LookupKey>>> {
    let read = |scan: &String| match parse(scan, ParseMode::Tolerant) {
        Scan::Read(reading) => Some(scan_keys(&reading)),
        _ => None,
    };
    let questions: Vec<Vec<LookupKey>> = scans.iter().filter_map(read).collect();
    (!questions.is_empty()).then_some(questions)
}

fn prefix(bits: u8, hex: &str) -> Option<Prefix> {
    let is_well_formed = (MIN_BITS..=MAX_BITS).contains(&bits) && hex.len() == usize::from(bits).div_ceil(4);
    let whole = format!("{hex:0<64}");
    let mut path = [0; 32];
    for (at, byte) in path.iter_mut().enumerate() {
        *byte = u8::from_str_radix(whole.get(2 * at..2 * at + 2)?, 16).ok()?;
    }
    let path = Path::new(path);
    (is_well_formed && path.truncated(usize::from(bits)) == path).then(|| Prefix::new(&path, bits))
}

fn codes(body: &[u8]) -> Option<Vec<String>> {
    let body: Value = serde_json::from_slice(body).ok()?;
    body["codes"].as_array()?.iter().map(|code| code.as_str().map(String::from)).collect()
}

/// Returns the percent-decoded value of a query parameter.
fn parameter(query: &str, name: &str) -> Option<String> {
    let value = query.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))?;
    let mut bytes = Vec::new();
    let mut parts = value.split('%');
    bytes.extend(parts.next()?.bytes());
    for part in parts {
        bytes.push(u8::from_str_radix(part.get(..2)?, 16).ok()?);
        bytes.extend(part.get(2..)?.bytes());
    }
    String::from_utf8(bytes).ok()
}

impl MockResponse {
    fn of(kind: &'static str, body: Vec<u8>) -> Self {
        let media_type = match kind {
            "anchor" => "application/vnd.medproof.anchor",
            "update" => "application/vnd.medproof.update",
            "proof" => "application/vnd.medproof.proof",
            "bucket" => "application/vnd.medproof.bucket",
            "bundle" => "application/vnd.medproof.bundle",
            "notice" => "application/vnd.medproof.notice",
            _ => "application/octet-stream",
        };
        Self::bytes(media_type, body)
    }

    fn bytes(media_type: &'static str, body: Vec<u8>) -> Self {
        Self { status: 200, media_type, body, missing_bytes: 0, location: None }
    }

    /// Builds an `application/problem+json` error response with the given error code.
    fn problem(status: u16, code: &str, mut more: Value) -> Self {
        more["type"] = json!(code);
        more["status"] = json!(status);
        let mut response = Self::bytes("application/problem+json", more.to_string().into_bytes());
        response.status = status;
        response
    }
}

impl From<MockResponse> for Reply {
    fn from(response: MockResponse) -> Self {
        if (200..300).contains(&response.status) {
            return Self::Answered { body: response.body };
        }
        let problem: Value = serde_json::from_slice(&response.body).unwrap_or_default();
        let bits = problem["bits"].as_u64().and_then(|bits| u32::try_from(bits).ok());
        Self::Refused { status: response.status, code: problem["type"].as_str().map(String::from), bits }
    }
}

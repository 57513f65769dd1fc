//! The lying node's leaflets, its lies about them, and the answers that every client must give.
//!
//! Product 1 has leaflets in English and Chinese whose dose changed since yesterday, and two for `LOT-EXPIRED` only.
//! Product 2 has another leaflet, and product 3 has none.

use super::NodeBehaviour::{
    self, Error, Fork, Garbage, Honest, Impostor, Incomplete, Old, OtherChain, Renamed, Tampered, WeakQuorum,
};
use crate::{
    ledger::{CertifiedHeader, Ledger},
    stock::{LOT, MANUFACTURER, product_code},
};
use medproof_core::{
    encoding::{Message, WireFormat},
    event::MemberRole,
    hash::sha256,
    identity::{Day, Lot},
    leaf::Leaf,
    leaflet::{Document, Edition, LeafletEntry, LeafletList, LeafletProof, LeafletVersion, Node, NodeKind},
    proof::LookupKey,
    prove::prove,
};
use serde_json::{Value, json};

/// A lookup of a leaflet against some nodes, and its expected result. The market is always empty.
#[derive(Clone, Debug)]
pub struct LeafletCase {
    pub nodes: Vec<NodeBehaviour>,
    pub product: String,
    pub lot: Option<&'static str>,
    pub language: &'static str,
    pub status: &'static str,
    pub version: Option<u32>,
    /// The text of the first paragraph, which is the second block.
    pub text: Option<&'static str>,
    pub reason: Option<&'static str>,
}

impl LeafletCase {
    pub(super) fn to_json(&self) -> Value {
        let nodes: Vec<_> = self.nodes.iter().map(|node| node.name()).collect();
        json!({
            "nodes": nodes, "product": self.product, "lot": self.lot, "language": self.language, "market": "",
            "status": self.status, "version": self.version, "text": self.text, "reason": self.reason,
        })
    }

    fn refused(&self, nodes: Vec<NodeBehaviour>, reason: &'static str) -> Self {
        Self { nodes, status: "not-proved", version: None, text: None, reason: Some(reason), ..self.clone() }
    }
}

/// Returns the honest answers, and every lie alone and next to an honest node.
pub fn leaflet_cases() -> Vec<LeafletCase> {
    let honest = |product, lot, language, status, found: Option<(u32, &'static str)>| LeafletCase {
        nodes: vec![Honest],
        product: format!("1:{}", product_code(product).code()),
        lot,
        language,
        status,
        version: found.map(|(version, _)| version),
        text: found.map(|(_, text)| text),
        reason: None,
    };
    let target = honest(1, Some(LOT), "en", "published", Some((5, DOSE_EN)));
    let mut cases = vec![
        target.clone(),
        honest(1, None, "zh-CN", "published", Some((6, DOSE_ZH))),
        honest(1, Some(LOT), "de", "published", Some((5, DOSE_EN))),
        honest(1, Some(OWN_LOT), "en-GB", "published", Some((3, OWN_LOT_DOSE))),
        honest(1, Some(LOT), "fr", "other-batches", None),
        honest(1, Some(OWN_LOT), "zh", "other-batches", None),
        honest(3, Some(LOT), "en", "none", None),
        honest(UNKNOWN_PRODUCT, None, "en", "unknown-product", None),
        target.refused(vec![Fork, Honest], "trust.fork"),
    ];
    for (liar, reason) in LIES {
        cases.push(target.refused(vec![liar], reason));
        cases.push(LeafletCase { nodes: vec![liar, Honest], ..target.clone() });
    }
    cases
}

/// Writes the leaves of yesterday's or today's leaflets.
pub(super) fn register(ledger: &mut Ledger, is_today: bool) {
    for product in [1, 2] {
        let hash = sha256(&list(&leaflets(product, is_today)).to_wire());
        ledger.put(ledger.paths().leaflets(&product_code(product)), &Leaf::Leaflets(hash));
    }
}

/// Builds the answer that a node with `behaviour` sends. `ledger` is the state that `block` really has.
pub(super) fn proof(
    ledger: &Ledger,
    block: &CertifiedHeader,
    behaviour: NodeBehaviour,
    [product, language, market]: [String; 3],
) -> Option<LeafletProof> {
    let product = (1..=UNKNOWN_PRODUCT).find(|n| product == format!("1:{}", product_code(*n).code()))?;
    let other = if product == 2 { 1 } else { 2 };
    let key = LookupKey::Leaflets(product_code(if behaviour == Impostor { other } else { product }));
    let proof = prove(&ledger.tree, &[vec![key]], Vec::new(), &block.header, &block.certificate).ok()?.to_bytes();
    let leaflets = match behaviour {
        Incomplete => Vec::new(),
        Impostor | Renamed => leaflets(other, true),
        _ => leaflets(product, behaviour != Old),
    };
    let list = list(&leaflets);
    let edition = list.choose_edition(&language, &market).unwrap_or(0);
    let chosen = leaflets.iter().filter(|(entry, _)| list.edition_entries(edition).any(|chosen| chosen == entry));
    let documents =
        chosen.map(|(_, dose)| document(if behaviour == Tampered { "Take 9 tablets a day." } else { dose }));
    let encoded = if leaflets.is_empty() { Vec::new() } else { list.to_wire() };
    Some(LeafletProof { proof, list: encoded, edition, documents: documents.collect() })
}

/// Returns the one picture of all leaflets. A tampering node changes its colour.
pub(super) fn picture(behaviour: NodeBehaviour) -> Vec<u8> {
    let mut file = PICTURE.to_vec();
    file[13] ^= u8::from(behaviour == Tampered);
    file
}

/// Returns a product's entries with their doses, newest first.
fn leaflets(product: u32, is_today: bool) -> Vec<(LeafletEntry, &'static str)> {
    let own_lot = [(4, "fr", Some(OWN_LOT), "Un demi-comprimé par jour."), (3, "en", Some(OWN_LOT), OWN_LOT_DOSE)];
    let rows = match (product, is_today) {
        (1, true) => [[(6, "zh-hans", None, DOSE_ZH), (5, "en", None, DOSE_EN)], own_lot].concat(),
        (1, false) => {
            [own_lot, [(2, "zh-hans", None, "一日 2 片。"), (1, "en", None, "Take 2 tablets a day.")]].concat()
        }
        (2, _) => vec![(1, "en", None, "Take 4 capsules a day.")],
        _ => Vec::new(),
    };
    rows.into_iter().map(|(version, language, lot, dose)| (entry(version, language, lot, dose), dose)).collect()
}

fn entry(version: u32, language: &str, lot: Option<&str>, dose: &str) -> LeafletEntry {
    LeafletEntry {
        edition: Edition::new(language, "").expect("a language"),
        lots: Vec::from_iter(lot.map(|lot| Lot::new(lot).expect("a lot"))),
        version: LeafletVersion(version),
        safety_version: LeafletVersion(if version >= 5 { version } else { 0 }),
        day: Day(20_454 + version),
        publisher: MANUFACTURER,
        role: MemberRole(2),
        publisher_zh: "示例制药".into(),
        publisher_en: "Example Pharma".into(),
        document: sha256(&document(dose)),
        photo: None,
    }
}

fn list(leaflets: &[(LeafletEntry, &str)]) -> LeafletList {
    let entries: Vec<_> = leaflets.iter().map(|(entry, _)| entry.clone()).collect();
    let version = entries.first().map(|entry| entry.version).unwrap_or_default();
    LeafletList { version, entries, ..LeafletList::default() }
}

fn document(dose: &str) -> Vec<u8> {
    let picture = Node { kind: NodeKind::Picture, file: Some(sha256(PICTURE)), ..Node::text("A tablet") };
    let blocks = vec![
        Node { level: 1, ..Node::new(NodeKind::Heading, vec![Node::text("Example leaflet")]) },
        Node::new(NodeKind::Paragraph, vec![Node::text(dose)]),
        Node::new(NodeKind::Paragraph, vec![picture]),
    ];
    Document::new(blocks).expect("a document").to_bytes()
}

const DOSE_EN: &str = "Take 1 tablet a day.";
const DOSE_ZH: &str = "一日 1 片。";
const OWN_LOT: &str = "LOT-EXPIRED";
const OWN_LOT_DOSE: &str = "Take half a tablet a day.";
const UNKNOWN_PRODUCT: u32 = 99;

/// A GIF of one pixel.
const PICTURE: &[u8] = b"GIF89a\x01\0\x01\0\x80\0\0\x20\x80\xc0\0\0\0,\0\0\0\0\x01\0\x01\0\0\x02\x02\x44\x01\0;";

/// The first five are an old version, another product's leaflet with either proof, a changed dose, and "no leaflet".
const LIES: [(NodeBehaviour, &str); 9] = [
    (Old, "leaflet.stale"),
    (Impostor, "trust.proof.other-scan"),
    (Renamed, "leaflet.mismatch"),
    (Tampered, "leaflet.mismatch"),
    (Incomplete, "leaflet.mismatch"),
    (OtherChain, "trust.header.other-chain"),
    (WeakQuorum, "trust.certificate.power-short"),
    (Garbage, "trust.message.magic"),
    (Error, "leaflet.no-answer"),
];

//! Node queries and their HTTP requests.

use crate::recalls::Measure;
use crate::{
    leaflet::MAX_FILE_BYTES,
    plain::{Client, hex},
    scan::write,
};
use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

#[cfg(feature = "serde")]
use serde::Serialize;
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// An HTTP request that the caller must send to one node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Question {
    /// The node's base URL, exactly as the caller supplied it.
    pub node: String,
    /// The full request URL, which starts with the node's base URL.
    pub url: String,
    /// The JSON body of a POST request, or `None` for a GET.
    #[cfg_attr(feature = "serde", serde(serialize_with = "super::serialize_bytes"))]
    #[cfg_attr(feature = "typescript", tsify(type = "Uint8Array | null"))]
    pub body: Option<Vec<u8>>,
    /// Maximum response size in bytes. Report a longer response as [`Reply::Broken`](super::Reply::Broken).
    pub most_bytes: u32,
}

/// A query to a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum NodeQuery {
    /// An update to the node's newest header.
    Update,
    /// A request for a proof of all packs whose paths start with the same `bits` bits as the scanned pack's path.
    /// `step` counts the bucket requests sent to this node.
    Bucket { scan: String, product: String, bits: u8, step: u8 },
    /// A proof about one code.
    Proof { code: String },
    /// One proof about several codes.
    Proofs { codes: Vec<String> },
    /// A request for a proof of one code, with its display names and timeline.
    Bundle { code: String },
    /// A request for only the display names and timeline, for a scanned code that this node has already proved.
    Names { code: String },
    /// One proof about a product, its recalled lots, and the lots in `lots`.
    Lots { product: String, lots: String },
    /// Slices of the safety list.
    Safety { slices: Vec<u8> },
    /// The recall notice for a lot or product, or the notice of the event that ended a measure.
    Notice { product: String, lot: Option<String>, ended: Option<Measure> },
    /// A request for the proof and information of the member that sells at a domain.
    Seller { domain: String },
    /// A proof of a contract's public value.
    ContractValue { contract: u32, key: String },
    /// A product's leaflets in the edition that suits a reader, with their proof.
    Leaflet { product: String, language: String, market: String },
    /// A leaflet's picture.
    LeafletPicture { hash: String },
}

impl NodeQuery {
    /// The shortest prefix, which covers all packs of a product.
    pub(super) const MIN_BITS: u8 = 32;

    /// Creates the initial bucket query.
    pub(super) const fn bucket(scan: String, product: String) -> Self {
        Self::Bucket { scan, product, bits: Self::MIN_BITS, step: 1 }
    }

    /// Returns the same bucket query with a longer prefix, if the node refused the bucket as too large. Returns `None`
    /// if the longer prefix would reveal the pack, or after too many attempts.
    pub(super) fn with_longer_prefix(&self, refusal: Option<&str>, wanted: Option<u32>) -> Option<Self> {
        let Self::Bucket { scan, product, bits, step } = self else { return None };
        let wanted = wanted.map_or(Some(bits + STEP_BITS), |wanted| u8::try_from(wanted).ok())?;
        let is_hidden = (bits + 1..=MAX_PREFIX_BITS).contains(&wanted);
        let should_retry = refusal == Some("proof.bucket-size") && is_hidden && *step < MAX_STEPS;
        should_retry.then(|| Self::Bucket {
            scan: scan.clone(),
            product: product.clone(),
            bits: wanted,
            step: step + 1,
        })
    }

    /// Returns the type of request, as reported in [`Attempt::asked`](super::Attempt::asked).
    pub(super) const fn name(&self) -> &'static str {
        match self {
            Self::Update => "update",
            Self::Bucket { .. } => "bucket",
            Self::Proof { .. } | Self::Proofs { .. } | Self::Lots { .. } | Self::ContractValue { .. } => "proof",
            Self::Bundle { .. } | Self::Names { .. } | Self::Leaflet { .. } | Self::LeafletPicture { .. } => "bundle",
            Self::Notice { .. } | Self::Safety { .. } => "notice",
            Self::Seller { .. } => "seller",
        }
    }

    /// Returns true if this query reveals the pack to the node.
    pub(super) const fn reveals_pack(&self) -> bool {
        matches!(self, Self::Proof { .. } | Self::Proofs { .. })
    }

    /// Builds the HTTP request, based on the client's current height.
    pub(super) fn question(&self, client: &Client, node: &str) -> Question {
        let known_height = client.height().to_string();
        let have = ("have", known_height.as_str());
        match self {
            Self::Update => {
                let size = client.history_size().to_string();
                let generation = u64::from(client.0.generation()).to_string();
                Question::get(node, "v1/updates", &[("from", have.1), ("size", &size), ("generation", &generation)])
            }
            Self::Bucket { scan, product, bits, .. } => {
                let path = format!("v1/buckets/{bits}/{}", prefix(client, scan, *bits));
                Question::get(node, &path, &[("product", product), have])
            }
            Self::Proof { code } => Question::get(node, "v1/proofs", &[("code", code), have]),
            Self::Proofs { codes } => Question::post(node, "v1/proofs", codes, client.height()),
            Self::Bundle { code } | Self::Names { code } => Question::get(node, "v1/bundles", &[("code", code), have]),
            Self::Lots { product, lots } => {
                Question::get(node, "v1/proofs", &[("product", product), ("lots", lots), have])
            }
            Self::Safety { slices } => Question::get(node, "v1/safety", &[("slices", &hex(slices)), have]),
            Self::Notice { product, lot, ended } => {
                let mut parameters = alloc::vec![("product", product.as_str())];
                parameters.extend(lot.as_deref().map(|lot| ("lot", lot)));
                parameters.extend(
                    ended.map(|measure| (if measure == Measure::Block { "released" } else { "lifted" }, "true")),
                );
                parameters.push(have);
                Question::get(node, "v1/notices", &parameters)
            }
            Self::Seller { domain } => Question::get(node, "v1/bundles", &[("seller", domain), have]),
            Self::ContractValue { contract, key } => {
                Question::get(node, &format!("v1/contracts/{contract}/proof"), &[("key", key), have])
            }
            Self::Leaflet { product, language, market } => Question::get(
                node,
                "v1/leaflets/proof",
                &[("product", product), ("language", language), ("market", market), ("publishers", "true"), have],
            ),
            Self::LeafletPicture { hash } => Question {
                most_bytes: MAX_FILE_BYTES as u32,
                ..Question::get(node, "v1/leaflets/picture", &[("hash", hash)])
            },
        }
    }
}

impl Question {
    fn get(node: &str, path: &str, parameters: &[(&str, &str)]) -> Self {
        let mut url = format!("{}/{path}", node.trim_end_matches('/'));
        for (index, (name, value)) in parameters.iter().enumerate() {
            write::put(&mut url, if index == 0 { '?' } else { '&' }, name, '=', value);
        }
        Self { node: node.into(), url, body: None, most_bytes: MAX_RESPONSE_BYTES }
    }

    fn post(node: &str, path: &str, codes: &[String], known_height: u64) -> Self {
        let codes: Vec<String> = codes.iter().map(|code| json_text(code)).collect();
        let body = format!("{{\"codes\":[{}],\"have\":{known_height}}}", codes.join(","));
        Self { body: Some(body.into_bytes()), ..Self::get(node, path, &[]) }
    }
}

/// Returns the first `bits` bits of the pack's path, rounded up to whole hex digits.
fn prefix(client: &Client, scan: &str, bits: u8) -> String {
    let bytes = client.bucket_prefix(scan, bits).unwrap_or_default();
    hex(&bytes).chars().take(usize::from(bits).div_ceil(4)).collect()
}

/// Encodes text as a JSON string (RFC 8259 section 7).
fn json_text(text: &str) -> String {
    let mut json = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => json.extend(['\\', c]),
            '\0'..='\x1f' => json.push_str(&format!("\\u00{}", hex(&[c as u8]))),
            _ => json.push(c),
        }
    }
    json.push('"');
    json
}

/// Maximum response size. It exceeds the largest honest response, a proof for 10,000 packs.
const MAX_RESPONSE_BYTES: u32 = 16 * 1_024 * 1_024;

/// Maximum prefix length. A product has at most about 2^33 packs, so a longer prefix would identify the scanned pack.
const MAX_PREFIX_BITS: u8 = 56;

/// Number of bits to add if the node does not suggest a length.
const STEP_BITS: u8 = 4;

/// Maximum number of bucket requests to one node.
const MAX_STEPS: u8 = 7;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn escapes_urls_and_json_bodies() {
        let question =
            Question::get("https://node.example/a/", "v1/proofs", &[("code", "01\u{1d}&x=1 é"), ("have", "7")]);
        assert_eq!(question.url, "https://node.example/a/v1/proofs?code=01%1D%26x%3D1%20%C3%A9&have=7");
        assert_eq!((question.node.as_str(), question.body), ("https://node.example/a/", None));
        let posted = Question::post("http://[::1]:1", "v1/proofs", &["a\"\\\u{1d}".into(), "药".into()], 7);
        let body = "{\"codes\":[\"a\\\"\\\\\\u001d\",\"药\"],\"have\":7}";
        assert_eq!((posted.url.as_str(), posted.body), ("http://[::1]:1/v1/proofs", Some(body.into())));
    }

    #[test]
    fn a_longer_prefix_is_sent_while_it_hides_the_pack() {
        let bits = |wanted: Option<u32>| {
            let mut query = Some(NodeQuery::bucket(String::new(), String::new()));
            let mut sent = Vec::new();
            while let Some(NodeQuery::Bucket { bits, .. }) = &query {
                sent.push(*bits);
                query = query.and_then(|query| query.with_longer_prefix(Some("proof.bucket-size"), wanted));
            }
            sent
        };
        assert_eq!(bits(None), [32, 36, 40, 44, 48, 52, 56]);
        assert_eq!(bits(Some(40)), [32, 40]);
        for wanted in [0, 31, 32, 57, 64, 288, u32::MAX] {
            assert_eq!(bits(Some(wanted)), [32], "{wanted}");
        }
        let mut query = NodeQuery::bucket(String::new(), String::new());
        for wanted in 33..=38 {
            query = query.with_longer_prefix(Some("proof.bucket-size"), Some(wanted)).expect("a step");
        }
        assert_eq!(query.with_longer_prefix(Some("proof.bucket-size"), Some(39)), None);
        assert_eq!(NodeQuery::Update.with_longer_prefix(Some("proof.bucket-size"), None), None);
        assert_eq!(
            NodeQuery::bucket(String::new(), String::new()).with_longer_prefix(Some("proof.bucket"), Some(40)),
            None
        );
    }
}

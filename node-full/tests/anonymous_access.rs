//! Tests privacy for anonymous clients: a client can look up a pack without revealing which one it is, and cannot
//! enumerate serials.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::{GTIN, TestNode};
use axum::http::{StatusCode, header};
use medproof_basics::keyring::to_hex;
use medproof_core::{
    bucket::Bucket,
    encoding::Message,
    leaf::{Leaf, PackLocation},
    plain::Client,
    state::TerminalNodeContents,
};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::scans::clients::dispenser;

#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_hides_the_pack_and_is_for_random_serials_only() {
    let server = TestNode::stocked(1).await;
    server.product(RANDOM_SERIALS_GTIN, true).await;
    server.stock(RANDOM_SERIALS_GTIN, 5).await;
    let anchor = server.call("GET", "/v1/anchor", None, "").await;
    let mut client = Client::new(&anchor.body).expect("an anchor");
    for (serial, overall) in [("S00003", "ok"), ("absent", "do-not-use")] {
        let scan = format!("]d201{RANDOM_SERIALS_GTIN}21{serial}");
        let prefix = client.bucket_prefix(&scan, 32).expect("a pack");
        let bucket = server
            .call(
                "GET",
                &format!("/v1/buckets/32/{}?product=1:{RANDOM_SERIALS_GTIN}&have=0", to_hex(&prefix)),
                None,
                "",
            )
            .await;
        assert_eq!(bucket.headers[header::CONTENT_TYPE], "application/vnd.medproof.bucket", "{}", bucket.text());
        let verdict = client.verify_bucket(&scan, &bucket.body, server.now_ms(), &dispenser()).expect("a policy");
        assert_eq!(verdict.overall, overall);
    }
    let guessable = server.call("GET", &format!("/v1/buckets/32/00000002?product=1:{GTIN}"), None, "").await;
    assert_eq!((guessable.status.as_u16(), guessable.code().as_str()), (422, "proof.bucket"));
    let prefix = to_hex(&client.bucket_prefix(&format!("]d201{GTIN}21S00000"), 32).expect("a pack"));
    let borrowed =
        server.call("GET", &format!("/v1/buckets/32/{prefix}?product={RANDOM_SERIALS_GTIN}"), None, "").await;
    assert_eq!(borrowed.code(), "request.parameter", "another product's name opens no bucket");
    for path in [
        "/v1/buckets/31/00000002",
        "/v1/buckets/65/00000000000000000",
        "/v1/buckets/x/00000002",
        "/v1/buckets/32/0000000g",
    ] {
        assert_eq!(
            server.call("GET", &format!("{path}?product={RANDOM_SERIALS_GTIN}"), None, "").await.code(),
            "request.parameter",
            "{path}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn bucket_holds_enough_packs_to_hide_one() {
    let server = TestNode::new(&RateLimits::default()).await;
    server.product(RANDOM_SERIALS_GTIN, true).await;
    server.stock(RANDOM_SERIALS_GTIN, 600).await;
    let anchor = server.call("GET", "/v1/anchor", None, "").await;
    let mut client = Client::new(&anchor.body).expect("an anchor");
    let scan = format!("]d201{RANDOM_SERIALS_GTIN}21S00300");
    let path = |client: &Client, bits: u8| {
        let hex = to_hex(&client.bucket_prefix(&scan, bits).expect("a pack"));
        format!("/v1/buckets/{bits}/{}?product=1:{RANDOM_SERIALS_GTIN}&have=0", &hex[..usize::from(bits).div_ceil(4)])
    };
    let refused = server.call("GET", &path(&client, 32), None, "").await;
    assert_eq!(refused.code(), "proof.bucket-size");
    let bits = refused.json()["bits"].as_u64().and_then(|bits| u8::try_from(bits).ok()).expect("bits");
    // Browsers ask for the same refusal with the status 200, because they log every 4xx response as an error.
    let accept = [("accept", "*/*, application/vnd.medproof.refusal+json")];
    let quiet = server.call_with("GET", &path(&client, 32), &accept, "").await;
    assert_eq!((quiet.status.as_u16(), quiet.code()), (200, refused.code()));
    assert_eq!((&quiet.json()["bits"], &quiet.json()["status"]), (&bits.into(), &422.into()));
    // The error suggests a prefix length. A single retry with that length must succeed.
    let bucket = server.call("GET", &path(&client, bits), None, "").await;
    let verdict = client.verify_bucket(&scan, &bucket.body, server.now_ms(), &dispenser()).expect("a policy");
    assert_eq!(verdict.overall, "ok");
    let packs = Bucket::from_bytes(&bucket.body).expect("a bucket").state.as_state_proof().leaves().count();
    assert!((16..=160).contains(&packs), "{packs}");
}

/// Simulates a client that reads all public data but knows no pack's code. Checks that the client learns no serials and
/// cannot tell whether two packs have the same holder.
#[tokio::test(flavor = "multi_thread")]
async fn public_data_reveals_no_serial_and_links_no_packs() {
    let server = TestNode::new(&RateLimits::default()).await;
    server.product(RANDOM_SERIALS_GTIN, true).await;
    server.stock(RANDOM_SERIALS_GTIN, 5).await;
    let view = server.node.view();
    let (size, height) = (view.log_size().0, view.mark().expect("a header").height.0);
    let mut paths = vec![format!("/tile/0/000.p/{size}"), format!("/tile/entries/000.p/{size}")];
    paths.extend(["/v1/anchor", "/v1/updates?from=0", "/checkpoint"].map(str::to_owned));
    paths.extend((1..=height).map(|height| format!("/v1/headers/{height}")));
    let anchor = server.call("GET", "/v1/anchor", None, "").await;
    let client = Client::new(&anchor.body).expect("an anchor");
    // The Merkle paths of all packs of a product share their first 32 bits.
    let prefix = client.bucket_prefix(&format!("]d201{RANDOM_SERIALS_GTIN}21guessed"), 32).expect("a pack");
    paths.push(format!("/v1/buckets/32/{}?product=1:{RANDOM_SERIALS_GTIN}&have=0", to_hex(&prefix)));
    let mut last = Vec::new();
    for path in &paths {
        last = server.call("GET", path, None, "").await.body;
        assert!(last.len() > 100 && !last.windows(4).any(|bytes| bytes == b"S000"), "{path}");
    }
    let bucket = Bucket::from_bytes(&last).expect("a bucket");
    let mut places = Vec::new();
    for end in bucket.state.as_state_proof().ends() {
        let TerminalNodeContents::Subtree(leaves) = end.terminal else { continue };
        places.extend(leaves.map(|(_, value)| match Leaf::from_value(value) {
            Ok(Leaf::Pack(pack)) => pack.place,
            other => panic!("{other:?}"),
        }));
    }
    assert_eq!(places.len(), 5);
    for (number, place) in places.iter().enumerate() {
        assert!(matches!(place, PackLocation::Holder(_)) && !places[..number].contains(place), "one holder shows");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn serial_guessing_is_rate_limited() {
    let server = TestNode::stocked(3).await;
    let (mut statuses, start) = (Vec::new(), std::time::Instant::now());
    for number in 0..1_000 {
        let response = server.call("GET", &format!("/v1/proofs?code=]d201{GTIN}21G{number:05}"), None, "").await;
        statuses.push(response.status);
        if response.status == StatusCode::TOO_MANY_REQUESTS {
            assert_eq!(response.code(), "access.limit");
            assert!(
                response.headers[header::RETRY_AFTER]
                    .to_str()
                    .is_ok_and(|seconds| seconds.parse::<u64>().is_ok_and(|seconds| seconds > 0))
            );
            break;
        }
    }
    assert_eq!(statuses.pop(), Some(StatusCode::TOO_MANY_REQUESTS));
    assert!(statuses.iter().all(|status| *status == StatusCode::OK));
    // The quota allows a burst of 60, then one request per second.
    assert!((60..=61 + start.elapsed().as_secs()).contains(&(statuses.len() as u64)), "{}", statuses.len());
    // A patient with a token is not throttled because of other clients at the same address.
    let token = server.token(&[StaffRole::Patient], PurposeOfUse::Patrqt);
    let known = server.call("GET", &format!("/v1/proofs?code=]d201{GTIN}21S00000"), Some(&token), "").await;
    assert_eq!(known.status, StatusCode::OK);
}

/// A product whose serials cannot be guessed.
const RANDOM_SERIALS_GTIN: &str = "09504000059118";

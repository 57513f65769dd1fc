//! Privacy towards anonymous clients: they can query one pack at a time, hidden among others, and cannot enumerate
//! serials.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::http_alone::{Alone, GTIN};
use axum::http::{StatusCode, header};
use medproof_core::{
    bucket::Bucket,
    encoding::Message,
    leaf::{Leaf, Place},
    plain::Client,
    state::Terminal,
};
use medproof_node::{
    http::limits::Quotas,
    ledger::keyring::to_hex,
    service::access::{Purpose, Staff},
};
use medproof_tests::scans::clients::dispenser;

#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_hides_the_pack_and_is_for_random_serials_only() {
    let alone = Alone::stocked(1).await;
    alone.product(RANDOM, true).await;
    alone.stock(RANDOM, 5).await;
    let anchor = alone.call("GET", "/v1/anchor", None, "").await;
    let mut client = Client::new(&anchor.body).expect("an anchor");
    for (serial, overall) in [("S00003", "ok"), ("absent", "do-not-use")] {
        let scan = format!("]d201{RANDOM}21{serial}");
        let prefix = client.bucket_prefix(&scan, 32).expect("a pack");
        let bucket =
            alone.call("GET", &format!("/v1/buckets/32/{}?product=1:{RANDOM}&have=0", to_hex(&prefix)), None, "").await;
        assert_eq!(bucket.headers[header::CONTENT_TYPE], "application/vnd.medproof.bucket", "{}", bucket.text());
        let verdict = client.verify_bucket(&scan, &bucket.body, alone.now_ms(), &dispenser()).expect("a policy");
        assert_eq!(verdict.overall, overall);
    }
    let guessable = alone.call("GET", &format!("/v1/buckets/32/00000002?product=1:{GTIN}"), None, "").await;
    assert_eq!((guessable.status.as_u16(), guessable.code().as_str()), (422, "proof.bucket"));
    for path in [
        "/v1/buckets/31/00000002",
        "/v1/buckets/65/00000000000000000",
        "/v1/buckets/x/00000002",
        "/v1/buckets/32/0000000g",
    ] {
        assert_eq!(
            alone.call("GET", &format!("{path}?product={RANDOM}"), None, "").await.code(),
            "request.parameter",
            "{path}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn of_many_packs_a_bucket_has_enough_to_hide_one() {
    let alone = Alone::new(&Quotas::default()).await;
    alone.product(RANDOM, true).await;
    alone.stock(RANDOM, 600).await;
    let anchor = alone.call("GET", "/v1/anchor", None, "").await;
    let mut client = Client::new(&anchor.body).expect("an anchor");
    let scan = format!("]d201{RANDOM}21S00300");
    let path = |client: &Client, bits: u8| {
        let hex = to_hex(&client.bucket_prefix(&scan, bits).expect("a pack"));
        format!("/v1/buckets/{bits}/{}?product=1:{RANDOM}&have=0", &hex[..usize::from(bits).div_ceil(4)])
    };
    let refused = alone.call("GET", &path(&client, 32), None, "").await;
    assert_eq!(refused.code(), "proof.bucket-size");
    let bits = refused.json()["bits"].as_u64().and_then(|bits| u8::try_from(bits).ok()).expect("bits");
    // One retry with the suggested prefix length is enough.
    let bucket = alone.call("GET", &path(&client, bits), None, "").await;
    let verdict = client.verify_bucket(&scan, &bucket.body, alone.now_ms(), &dispenser()).expect("a policy");
    assert_eq!(verdict.overall, "ok");
    let packs = Bucket::from_bytes(&bucket.body).expect("a bucket").state.as_state_proof().leaves().count();
    assert!((16..=160).contains(&packs), "{packs}");
}

/// Reading all public data without knowing a pack reveals no serial, and does not show that two packs have the same
/// holder.
#[tokio::test(flavor = "multi_thread")]
async fn what_is_public_names_no_pack_and_joins_no_two() {
    let alone = Alone::new(&Quotas::default()).await;
    alone.product(RANDOM, true).await;
    alone.stock(RANDOM, 5).await;
    let view = alone.node.view();
    let (size, height) = (view.log_size().0, view.mark().expect("a header").height.0);
    let mut paths = vec![format!("/tile/0/000.p/{size}"), format!("/tile/entries/000.p/{size}")];
    paths.extend(["/v1/anchor", "/v1/updates?from=0", "/checkpoint"].map(str::to_owned));
    paths.extend((1..=height).map(|height| format!("/v1/headers/{height}")));
    let anchor = alone.call("GET", "/v1/anchor", None, "").await;
    let client = Client::new(&anchor.body).expect("an anchor");
    // All packs of a product share the first 32 bits.
    let prefix = client.bucket_prefix(&format!("]d201{RANDOM}21guessed"), 32).expect("a pack");
    paths.push(format!("/v1/buckets/32/{}?product=1:{RANDOM}&have=0", to_hex(&prefix)));
    let mut last = Vec::new();
    for path in &paths {
        last = alone.call("GET", path, None, "").await.body;
        assert!(last.len() > 100 && !last.windows(4).any(|bytes| bytes == b"S000"), "{path}");
    }
    let bucket = Bucket::from_bytes(&last).expect("a bucket");
    let mut places = Vec::new();
    for end in bucket.state.as_state_proof().ends() {
        let Terminal::Subtree(leaves) = end.terminal else { continue };
        places.extend(leaves.map(|(_, value)| match Leaf::from_value(value) {
            Ok(Leaf::Pack(pack)) => pack.place,
            other => panic!("{other:?}"),
        }));
    }
    assert_eq!(places.len(), 5);
    for (number, place) in places.iter().enumerate() {
        assert!(matches!(place, Place::Holder(_)) && !places[..number].contains(place), "one holder shows");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn who_guesses_serials_is_stopped_and_learns_nothing() {
    let alone = Alone::stocked(3).await;
    let (mut statuses, start) = (Vec::new(), std::time::Instant::now());
    for number in 0..1_000 {
        let answer = alone.call("GET", &format!("/v1/proofs?code=]d201{GTIN}21G{number:05}"), None, "").await;
        statuses.push(answer.status);
        if answer.status == StatusCode::TOO_MANY_REQUESTS {
            assert_eq!(answer.code(), "access.limit");
            assert!(
                answer.headers[header::RETRY_AFTER]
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
    let token = alone.token(&[Staff::Patient], Purpose::Patrqt);
    let known = alone.call("GET", &format!("/v1/proofs?code=]d201{GTIN}21S00000"), Some(&token), "").await;
    assert_eq!(known.status, StatusCode::OK);
}

/// A product whose serials cannot be guessed.
const RANDOM: &str = "09504000059118";

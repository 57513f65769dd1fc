//! HTTP API tests against the router of a real node: access control, request formats and rate limits.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::{GTIN, ME, TestNode};
use axum::{
    body::Body,
    extract::ConnectInfo,
    http::{Request, StatusCode, header},
};
use http_body_util::BodyExt;
use medproof_core::{
    encoding::Message,
    hash::Digest,
    header::UnixMillis,
    identity::MemberId,
    log::LeafIndex,
    plain::{Client, Policy},
};
use medproof_demo::region::gtin;
use medproof_ledger::{backup, genesis_file::Role};
use medproof_rules::body::{Act, AuditLogCommitment, EventBody};
use medproof_server::{
    access::{AccessPolicy, HttpMethod, PurposeOfUse, StaffRole},
    http::{ENDPOINTS, limits::RateLimits},
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{collections::BTreeSet, net::SocketAddr};
use tower::ServiceExt;

#[tokio::test(flavor = "multi_thread")]
async fn access_table_is_enforced_for_every_route_and_role() {
    let server = TestNode::new(&RateLimits { report: 100_000, ..RateLimits::default() }).await;
    for row in ENDPOINTS {
        let path = row.path.replace("{*", "{").replace("{height}", "latest").replace("{kind}", "Patient");
        let path = path.replace(['{', '}'], "");
        for staff in StaffRole::ALL {
            let purpose = row.purposes.first().copied().unwrap_or(PurposeOfUse::Hoperat);
            let token = server.token(&[staff], purpose);
            let response = server.call(row.verb.name(), &path, Some(&token), "").await;
            let code = response.code();
            match row.access {
                AccessPolicy::Staff(allowed) if !allowed.contains(&staff) => {
                    assert_eq!(
                        (response.status, code.as_str()),
                        (StatusCode::FORBIDDEN, "access.staff-role"),
                        "{path} {staff:?}"
                    );
                }
                _ => assert!(!code.starts_with("access.") && !code.starts_with("token."), "{path} {staff:?} {code}"),
            }
            assert!(response.status != StatusCode::METHOD_NOT_ALLOWED, "{path}");
            assert!(
                code != "request.path" || ["/page", "/demo.json", "/demo/login"].contains(&path.as_str()),
                "{path} is not served"
            );
        }
        let without = server.call(row.verb.name(), &path, None, "").await;
        let is_open = !matches!(row.access, AccessPolicy::Staff(_));
        assert_eq!(without.code() == "access.token", !is_open, "{path}");
        let other = PurposeOfUse::ALL.into_iter().find(|purpose| !row.purposes.contains(purpose));
        if let (AccessPolicy::Staff(allowed), false, Some(other)) = (row.access, row.purposes.is_empty(), other) {
            let token = server.token(allowed, other);
            assert_eq!(server.call(row.verb.name(), &path, Some(&token), "").await.code(), "access.purpose", "{path}");
        }
    }
    for method in ["PUT", "DELETE", "PATCH", "TRACE", "CONNECT", "FOO"] {
        for path in ["/v1/proofs", "/v1/packs/dispense", "/", "/v1/nothing"] {
            let status =
                server.call(method, path, Some(&server.token(&StaffRole::ALL, PurposeOfUse::Treat)), "").await.status;
            assert!([404, 405].contains(&status.as_u16()), "{method} {path} {status}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_member_role_not_listed_for_route() {
    let server = TestNode::new(&RateLimits { report: 100_000, ..RateLimits::default() }).await;
    // No member has this ID, so it has no role at all.
    let token = server.token_of(medproof_core::identity::MemberId(77), &StaffRole::ALL, PurposeOfUse::Treat);
    for row in ENDPOINTS.iter().filter(|row| matches!(row.access, AccessPolicy::Staff(_)) && !row.path.contains('{')) {
        assert_eq!(
            server.call(row.verb.name(), row.path, Some(&token), "").await.code(),
            "access.member-role",
            "{}",
            row.path
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn proofs_that_are_served_are_accepted_by_the_light_client() {
    let server = TestNode::stocked(3).await;
    let scan = format!("]d201{GTIN}21S00001");
    let response = server.call("GET", &format!("/v1/proofs?code={scan}&have=0"), None, "").await;
    assert_eq!(response.headers[header::CONTENT_TYPE], "application/vnd.medproof.proof");
    assert_eq!(response.headers[header::ACCESS_CONTROL_ALLOW_ORIGIN], "*");
    let anchor = server.call("GET", "/v1/anchor", None, "").await;
    let mut client = Client::new(&anchor.body).expect("an anchor");
    let verdict = client.verify(&scan, &response.body, server.now_ms(), &policy("dispenser")).expect("a policy");
    assert_eq!(verdict.overall, "ok");
    let update = server.call("GET", "/v1/updates?from=0", None, "").await;
    client.advance(&update.body, server.now_ms()).expect("an update");
    let text = server.call_with("GET", &format!("/v1/proofs?code={scan}"), &[("accept", "text/plain")], "").await;
    let qr = medproof_core::plain::message_from_text(&text.text()).expect("MP1 text");
    assert_eq!(client.verify(&scan, &qr, server.now_ms(), &policy("dispenser")).expect("a policy").overall, "ok");
    let link = server
        .call_with("GET", &format!("/01/{GTIN}/21/S00001"), &[("accept", "application/vnd.medproof.proof")], "")
        .await;
    assert_eq!(
        client.verify(&scan, &link.body, server.now_ms(), &policy("dispenser")).expect("a policy").overall,
        "ok"
    );
    let page = server.call_with("GET", &format!("/01/{GTIN}/21/S00001"), &[("accept", "text/html")], "").await;
    assert!(page.headers[header::CONTENT_TYPE].to_str().is_ok_and(|kind| kind.starts_with("text/html")));
    let many = json!({ "codes": [scan, format!("]d201{GTIN}21S00002"), format!("]d201{GTIN}21absent")], "have": 0 });
    let many = server.call("POST", "/v1/proofs", None, &many.to_string()).await;
    let scans = [scan.clone(), format!("]d201{GTIN}21S00002"), format!("]d201{GTIN}21absent")];
    let verdicts =
        client.verify_many(&scans, &many.body, server.now_ms(), &policy("dispenser")).expect("a policy").verdicts;
    let overall: Vec<_> = verdicts.iter().map(|verdict| verdict.overall).collect();
    assert_eq!(overall, ["ok", "ok", "do-not-use"]);
    let absent = server.call("GET", &format!("/v1/proofs?code=]d201{GTIN}21absent&have=0"), None, "").await;
    let verdict = client
        .verify(&format!("]d201{GTIN}21absent"), &absent.body, server.now_ms(), &policy("buyer"))
        .expect("a policy");
    assert_eq!(verdict.overall, "do-not-use");
    let timeline = server.call("GET", &format!("/v1/timeline?code={scan}"), None, "").await.json();
    assert_eq!(timeline["steps"][0]["name"], "pack-register");
    let bundle = server.call("GET", &format!("/v1/bundles?code={scan}&have=0"), None, "").await;
    assert_eq!(bundle.headers[header::CONTENT_TYPE], "application/vnd.medproof.bundle");
    let opened = client.verify_bundle(&scan, &bundle.body, server.now_ms(), &policy("dispenser")).expect("a policy");
    assert_eq!((opened.verdict.overall, opened.refused.as_slice()), ("ok", &[][..]));
    assert!(opened.product.is_some_and(|product| !product.name_zh.is_empty()));
    assert!(opened.issuer.is_some_and(|issuer| !issuer.name_en.is_empty()));
    let steps = timeline["steps"].as_array().map(Vec::len);
    assert_eq!(opened.timeline.as_ref().map(Vec::len), steps);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seller_is_proved_by_its_domain() {
    let server = TestNode::stocked(1).await;
    let change =
        json!({ "change": "info", "name_zh": "示例药房", "name_en": "Example Pharmacy", "domains": ["shop.example"] });
    let admin = server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let changed = server.call("POST", "/v1/members/1", Some(&admin), &change.to_string()).await;
    assert!(changed.status.is_success(), "{}", changed.text());
    let anchor = server.call("GET", "/v1/anchor", None, "").await;
    let mut client = Client::new(&anchor.body).expect("an anchor");
    let bundle = server.call("GET", "/v1/bundles?seller=shop.example&have=0", None, "").await;
    assert_eq!(bundle.headers[header::CONTENT_TYPE], "application/vnd.medproof.bundle", "{}", bundle.text());
    let mut verify =
        |domain: &str| client.verify_seller(domain, &bundle.body, server.now_ms(), &policy("buyer")).expect("a policy");
    let seller = verify("shop.example");
    assert_eq!((seller.proved, seller.reason, seller.state), (true, None, Some("admitted")));
    assert_eq!(seller.info.map(|info| info.name_en).as_deref(), Some("Example Pharmacy"));
    assert_eq!(verify("other.example").reason, Some("seller.other-domain"));
    let codes = ["?seller=nobody.example", "?seller=Shop.example", "?seller=", "?seller=shop.example&code=x", ""];
    let expected = [(404, "request.not-found"), (400, "request.parameter"), (400, "request.parameter")];
    let expected = expected.into_iter().chain([(400, "request.parameter"), (400, "request.parameter")]);
    for (query, (status, code)) in codes.iter().zip(expected) {
        let refused = server.call("GET", &format!("/v1/bundles{query}"), None, "").await;
        assert_eq!((refused.status.as_u16(), refused.json()["type"].as_str()), (status, Some(code)), "{query}");
        assert_eq!(refused.headers[header::CONTENT_TYPE], "application/problem+json");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn dispensing_reports_each_item_and_is_idempotent() {
    let server = TestNode::stocked(4).await;
    let token = server.token(&[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let scan = |serial: &str| format!("]d201{GTIN}21{serial}");
    let body = json!([scan("S00000"), scan("absent"), scan("S00001"), "nonsense"]).to_string();
    let send = |key: &'static str, body: String| {
        let (server, token) = (&server, &token);
        async move {
            server
                .call_with("POST", "/v1/packs/dispense", &[("authorization", token), ("idempotency-key", key)], &body)
                .await
        }
    };
    let first = send("k1", body.clone()).await;
    assert_eq!(first.status, StatusCode::MULTI_STATUS, "{}", first.text());
    let items = first.json()["items"].clone();
    assert_eq!((&items[0]["status"], &items[2]["status"]), (&json!(200), &json!(200)));
    assert_eq!(
        (&items[1]["type"], &items[1]["emvs_alert"], &items[1]["nmvs_code"]),
        (&json!("rules.pack.absent"), &json!("A3"), &json!("NMVS_NC_PC_02"))
    );
    assert_eq!(items[3]["status"], 400);
    let again = send("k1", body.clone()).await;
    assert_eq!((again.status, &again.body), (first.status, &first.body));
    assert_eq!(again.headers["idempotency-replayed"], "true");
    assert_eq!(send("k1", json!([scan("S00003")]).to_string()).await.code(), "request.key-reused");
    let twice = send("k2", json!([scan("S00000")]).to_string()).await;
    assert_eq!((twice.status, twice.code().as_str()), (StatusCode::CONFLICT, "rules.state.dispensed-pack"));
    assert_eq!(twice.json()["emvs_alert"], "A10");
    let wrong =
        send("k3", json!([format!("]d201{GTIN}17{:02}0630\u{1d}21S00002", calendar::expiry_year() % 100)]).to_string())
            .await;
    assert_eq!(wrong.code(), "agreement.expiry-mismatch", "{}", wrong.text());
    let qa = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    let alerts = server.call("GET", "/v1/alerts", Some(&qa), "").await.json();
    let codes: Vec<_> =
        alerts["alerts"].as_array().expect("a list").iter().map(|alert| alert["code"].clone()).collect();
    assert!(
        codes.contains(&json!("rules.pack.absent")) && codes.contains(&json!("rules.state.dispensed-pack")),
        "{codes:?}"
    );
    let log = server
        .call("GET", "/v1/audit", Some(&server.token(&[StaffRole::Auditor], PurposeOfUse::Hoperat)), "")
        .await
        .text();
    let verified = medproof_server::audit::service::verify(&log).expect("whole");
    assert!(
        verified.entries.iter().any(|entry| entry.action == "POST /v1/packs/dispense" && entry.actor == "tester@1")
    );
    assert!(!log.contains("S0000") && !log.contains(&token), "the audit log names a serial or a token");
}

#[tokio::test(flavor = "multi_thread")]
async fn problems_use_the_callers_language() {
    let server = TestNode::new(&RateLimits::default()).await;
    for (language, tag, title) in [
        ("zh-CN,zh;q=0.9", "zh-Hans", "需要令牌"),
        ("en-GB", "en", "A token is needed"),
        ("fr", "en", "A token is needed"),
    ] {
        let response = server.call_with("GET", "/v1/stats", &[("accept-language", language)], "").await;
        assert_eq!(
            (response.status, &response.headers[header::CONTENT_LANGUAGE]),
            (StatusCode::UNAUTHORIZED, &tag.parse().expect("a value"))
        );
        assert_eq!(
            (response.json()["title"].as_str(), response.headers[header::CONTENT_TYPE].to_str().ok()),
            (Some(title), Some("application/problem+json"))
        );
        assert_eq!(response.headers[header::WWW_AUTHENTICATE], "Bearer realm=\"medproof\"");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn cors_allows_only_public_paths() {
    let server = TestNode::new(&RateLimits::default()).await;
    let preflight = |path: &'static str| {
        let server = &server;
        async move {
            server
                .call_with(
                    "OPTIONS",
                    path,
                    &[("origin", "https://shop.example"), ("access-control-request-method", "GET")],
                    "",
                )
                .await
        }
    };
    let open = preflight("/v1/proofs").await;
    assert_eq!(
        (open.status, &open.headers[header::ACCESS_CONTROL_ALLOW_ORIGIN]),
        (StatusCode::NO_CONTENT, &"*".parse().expect("a value"))
    );
    for path in ["/v1/packs/dispense", "/v1/stats", "/metrics", "/v1/audit"] {
        let closed = preflight(path).await;
        assert!(
            closed.headers.get(header::ACCESS_CONTROL_ALLOW_ORIGIN).is_none() && closed.status.is_client_error(),
            "{path}"
        );
    }
    for (verb, path) in [(HttpMethod::Get, "/v1/anchor"), (HttpMethod::Get, "/v1/stats")] {
        let response =
            server.call(verb.name(), path, Some(&server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat)), "").await;
        assert_eq!(response.headers.contains_key(header::ACCESS_CONTROL_ALLOW_ORIGIN), path == "/v1/anchor");
        assert!(!response.headers.contains_key(header::ACCESS_CONTROL_ALLOW_CREDENTIALS));
        for name in ["content-security-policy", "x-content-type-options", "referrer-policy", "x-request-id"] {
            assert!(response.headers.contains_key(name), "{path} {name}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn bodies_that_are_too_long_are_refused_before_they_are_read() {
    let server = TestNode::new(&RateLimits::default()).await;
    let declared = server.call_with("POST", "/v1/reports", &[("content-length", "65537")], "").await;
    assert_eq!((declared.status, declared.code().as_str()), (StatusCode::PAYLOAD_TOO_LARGE, "request.too-large"));
    let counted = server.call("POST", "/v1/reports", None, &"x".repeat(65_537)).await;
    assert_eq!(counted.status, StatusCode::PAYLOAD_TOO_LARGE);
    let unexpected_body = server.call("GET", "/v1/anchor", None, "x").await;
    assert_eq!(unexpected_body.status, StatusCode::PAYLOAD_TOO_LARGE);
    let report = json!({ "code": format!("]d201{GTIN}21X"), "signs": ["seal-broken"] }).to_string();
    assert_eq!(server.call("POST", "/v1/reports", None, &report).await.status, StatusCode::ACCEPTED);
    // If a report contains text that is not a pack code, the node stores only a hash of that text. A report with a
    // malformed proof is rejected.
    let words = json!({ "code": "Li Lei, 13800000000" }).to_string();
    assert_eq!(server.call("POST", "/v1/reports", None, &words).await.status, StatusCode::ACCEPTED);
    let token = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    let stored = server.call("GET", "/v1/alerts?cause=report", Some(&token), "").await.text();
    assert!(stored.contains("unreadable, sha256 ") && !stored.contains("Lei"), "{stored}");
    let link = json!({ "code": format!("https://x.example/01/{GTIN}/21/X?17=280531&note=Lei#Lei") }).to_string();
    assert_eq!(server.call("POST", "/v1/reports", None, &link).await.status, StatusCode::ACCEPTED);
    let stored = server.call("GET", "/v1/alerts?cause=report", Some(&token), "").await.text();
    assert!(stored.contains("/21/X?17=280531\"") && !stored.contains("Lei"), "{stored}");
    let letter = json!({ "code": format!("]d201{GTIN}21X"), "proof": "mp1=Li Lei" }).to_string();
    assert_eq!(server.call("POST", "/v1/reports", None, &letter).await.code(), "request.body");
    let patient = json!({ "code": "]d28018950400005900100120" }).to_string();
    let refused = server.call("POST", "/v1/reports", None, &patient).await;
    assert_eq!((refused.status, refused.code().as_str()), (StatusCode::BAD_REQUEST, "identifier.scan.patient-data"));
}

/// Checks a scan with several product codes. If a pack is registered under one of the codes, the scan resolves to that
/// pack. If the codes belong to different products, the scan is rejected.
#[tokio::test(flavor = "multi_thread")]
async fn a_box_with_several_codes_is_one_pack_or_none() {
    let server = TestNode::stocked(1).await;
    let token = server.token(&StaffRole::ALL, PurposeOfUse::Treat);
    let entry = json!({
        "product": "2:12345684", "name_zh": "药", "name_en": "Cheap", "holder": "Maker", "form": "tablet",
        "strength": "1 mg", "pack_size": "10",
    });
    let lot = json!({ "product": "2:12345684", "lot": "L3", "expiry": calendar::expiry_date() });
    let packs = json!({ "product": "2:12345684", "lot": "L3", "serials": ["C1", "C2"] });
    for (path, body) in [("/v1/medicines", entry), ("/v1/lots", lot), ("/v1/packs/register", packs)] {
        let response = server.call("POST", path, Some(&token), &body.to_string()).await;
        assert_eq!(response.status, StatusCode::CREATED, "{path} {}", response.text());
    }
    let dispense = async |gtin: &str, serial: &str| {
        let scans = json!([format!("]d201{gtin}21{serial}\u{1d}71012345684")]).to_string();
        server.call("POST", "/v1/packs/dispense", Some(&token), &scans).await
    };
    assert_eq!(dispense(GTIN, "C1").await.code(), "agreement.codes-differ");
    assert_eq!(dispense(GTIN, "S00000").await.code(), "agreement.codes-differ");
    let unknown = gtin(700);
    let given = dispense(&unknown, "C1").await;
    assert_eq!(given.status, StatusCode::OK, "{}", given.text());
}

/// Checks that a report from the public is stored once and is visible to all member organisations. If a staff user's
/// action is rejected, only that user's organisation sees the alert.
#[tokio::test(flavor = "multi_thread")]
async fn alerts_are_visible_only_to_affected_members() {
    let server = TestNode::region(&RateLimits { report: 20_000, ..RateLimits::default() }).await;
    let (maker, wholesaler) = (MemberId(2), MemberId(7));
    let inbox = async |member, query: &str| {
        let token = server.token_of(member, &[StaffRole::Qa], PurposeOfUse::Hoperat);
        let response = server.call("GET", &format!("/v1/alerts{query}"), Some(&token), "").await.json();
        (response["alerts"].as_array().expect("a list").clone(), response["next"].clone())
    };
    let report = async |serial: u32| {
        let body = json!({ "code": format!("]d201{GTIN}21R{serial}") }).to_string();
        server.call("POST", "/v1/reports", None, &body).await.json()["id"].as_str().expect("an id").to_owned()
    };
    let token = server.token_of(wholesaler, &[StaffRole::GoodsIn], PurposeOfUse::Hoperat);
    let unknown = json!([format!("]d201{GTIN}21nobody")]).to_string();
    server.call("POST", "/v1/packs/receive", Some(&token), &unknown).await;
    let refusal = inbox(wholesaler, "?cause=refusal").await.0[0].clone();
    assert_eq!(refusal["member"], wholesaler.0);
    assert_eq!(inbox(maker, "").await.0, Vec::<Value>::new());
    let settle = async |member, id: &str| {
        let token = server.token_of(member, &[StaffRole::Qa], PurposeOfUse::Hoperat);
        server.call("POST", &format!("/v1/alerts/{id}"), Some(&token), r#"{ "outcome": "technical" }"#).await.status
    };
    let id = refusal["id"].as_str().expect("an id");
    assert_eq!((settle(maker, id).await, settle(wholesaler, id).await), (StatusCode::NOT_FOUND, StatusCode::OK));

    assert_eq!(report(0).await, report(0).await);
    for serial in 1..600 {
        report(serial).await;
    }
    // A flood of reports does not hide the refusal alert, and paging reaches every report.
    assert_eq!(inbox(wholesaler, "?cause=refusal").await.0.len(), 1);
    let (first, next) = inbox(maker, "").await;
    let (second, last) = inbox(maker, &format!("?before={}", next.as_str().expect("more"))).await;
    assert_eq!((first.len(), second.len(), last), (500, 100, Value::Null));
    let ids: BTreeSet<String> = first.iter().chain(&second).map(|alert| alert["id"].to_string()).collect();
    assert_eq!(ids.len(), 600);
    // A query for open alerts omits the resolved ones.
    let newest = inbox(wholesaler, "?open=true&most=1").await;
    assert_eq!((&newest.0, &newest.1), (&vec![first[0].clone()], &first[0]["id"]));
    assert_eq!(inbox(wholesaler, "?open=true&cause=refusal").await.0, Vec::<Value>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn admin_sees_node_health_and_last_backup() {
    let server = TestNode::new(&RateLimits::default()).await;
    let token = server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let health = async || server.call("GET", "/v1/node", Some(&token), "").await.json();
    let first = health().await;
    assert_eq!((&first["late"], &first["backup_ms"], &first["waiting"]), (&json!(false), &Value::Null, &json!(0)));
    assert!(first["ledger_bytes"].as_u64() > Some(0) && first["free_bytes"].as_u64() > Some(0), "{first}");
    let node = &server.app.node;
    let time = UnixMillis(node.clock().now().0 - 10 * 86_400_000);
    backup::record_time(node.ledger().store(), time).expect("noted");
    let second = health().await;
    assert_eq!((&second["backup_ms"], &second["days_without_backup"]), (&json!(time.0), &json!(10)));
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_token_in_query_and_proxied_metrics_requests() {
    let server = TestNode::new(&RateLimits::default()).await;
    let token = server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let bare = token.trim_start_matches("Bearer ");
    assert_eq!(server.call("GET", &format!("/v1/stats?access_token={bare}"), None, "").await.code(), "token.in-query");
    assert_eq!(
        server.call("GET", &format!("/v1/stats?access%5Ftoken={bare}"), None, "").await.code(),
        "token.in-query"
    );
    assert_eq!(server.call("GET", "/metrics", None, "").await.status, StatusCode::OK);
    for headers in [&[("x-forwarded-for", "192.0.2.1")][..], &[("forwarded", "for=192.0.2.1")][..]] {
        assert_eq!(server.call_with("GET", "/metrics", headers, "").await.code(), "access.loopback");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn audit_log_is_anchored_only_when_it_has_new_entries() {
    let server = TestNode::stocked(1).await;
    assert_eq!(server.app.anchor().await.expect("asked"), None);
    let token = server.token(&[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let scan = json!([format!("]d201{GTIN}21S00000")]).to_string();
    server.call("POST", "/v1/packs/dispense", Some(&token), &scan).await;
    let receipt = server.app.anchor().await.expect("anchored").expect("something new");
    let event = server.node.view().event(receipt.index).expect("read").expect("an event").event;
    let event = medproof_core::event::Event::from_bytes(&event).expect("an event");
    let body = EventBody::decode(event.head().kind, event.body()).expect("a body");
    let log = server
        .call("GET", "/v1/audit", Some(&server.token(&[StaffRole::Auditor], PurposeOfUse::Hoperat)), "")
        .await
        .text();
    let verified = medproof_server::audit::service::verify(&log).expect("whole");
    let Act::AuditAnchor(anchor) = body.act else { panic!("another kind") };
    assert_eq!((anchor.first, anchor.last, anchor.head), (0, verified.count - 1, verified.head));
    assert_eq!(server.app.anchor().await.expect("asked"), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn lost_response_is_recovered_from_the_ledger() {
    let server = TestNode::stocked(3).await;
    let token = server.token(&[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let scan = |serial: &str| format!("]d201{GTIN}21{serial}");
    let headers = [("authorization", token.as_str()), ("idempotency-key", "lost")];
    let body = json!([scan("S00001"), scan("S00000"), scan("absent")]).to_string();
    let first = server.call_with("POST", "/v1/packs/dispense", &headers, &body).await;
    let key = medproof_rules::body::idempotency(ME, &[0; 32], b"lost");
    let gone = medproof_basics::rows::RowChange { table: "answer", key: key.0.to_vec(), value: None };
    server.app.rows.put(vec![gone]).expect("removed");
    let again = server.call_with("POST", "/v1/packs/dispense", &headers, &body).await;
    assert_eq!((again.status, &again.json()["event"]), (StatusCode::MULTI_STATUS, &first.json()["event"]));
    let statuses: Vec<_> = (0..3).map(|item| again.json()["items"][item]["status"].clone()).collect();
    assert_eq!(statuses, [json!(200), json!(200), json!(409)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn event_stream_resumes_after_last_id() {
    let server = TestNode::stocked(1).await;
    let token = server.token(&[StaffRole::Machine], PurposeOfUse::Hoperat);
    let read = |after: String, wanted: usize| {
        let request = Request::get(format!("/v1/events/stream{after}")).header("authorization", &token);
        let request = request
            .extension(ConnectInfo(SocketAddr::from(([127, 0, 0, 1], 1))))
            .body(Body::empty())
            .expect("a request");
        let router = server.router.clone();
        async move {
            let (mut body, mut text) = (router.oneshot(request).await.expect("an answer").into_body(), String::new());
            while text.matches("id: ").count() < wanted {
                let frame = body.frame().await.expect("more").expect("a frame");
                text.push_str(&String::from_utf8_lossy(frame.data_ref().expect("data")));
            }
            text.lines().filter_map(|line| line.strip_prefix("id: ")).map(String::from).collect::<Vec<_>>()
        }
    };
    let id = |index| {
        let placed = server.node.view().event(LeafIndex(index)).expect("read").expect("an event");
        format!("{}.{}", placed.height.0, placed.place)
    };
    let all = [id(0), id(1), id(2)];
    assert_eq!(read(format!("?after={}", id(0)), 2).await, all[1..]);
    assert_eq!(read(format!("?after={}", id(1)), 1).await, all[2..]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_medicine_entry_is_found_by_name_initials_and_code() {
    let server = TestNode::stocked(1).await;
    let token = server.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
    for (words, found) in [("amox", 1), ("%E9%98%BF%E8%8E%AB", 1), ("amxl", 1), (GTIN, 1), ("aspirin", 0), ("", 1)] {
        let response = server.call("GET", &format!("/v1/medicines?q={words}"), Some(&token), "").await.json();
        assert_eq!(response["total"], found, "{words}");
    }
    let recall = json!({ "measure": "recall", "product": GTIN, "lot": "L1", "severity": 1, "depth": 3 }).to_string();
    let done = server.call("POST", "/v1/recalls", Some(&token), &recall).await;
    assert_eq!(done.status, StatusCode::CREATED, "{}", done.text());
    let listed = server.call("GET", "/v1/recalls", Some(&token), "").await.json();
    assert_eq!((&listed["lots"][0]["lot"], &listed["lots"][0]["state"]), (&json!("L1"), &json!("recalled")));
    let impact =
        server.call("GET", &format!("/v1/recalls/impact?product={GTIN}&lot=L1"), Some(&token), "").await.json();
    assert_eq!((&impact["stock"][0]["packs"], &impact["stock"][0]["member"]), (&json!(1), &json!(ME.0)));
}

fn policy(purpose: &str) -> Policy {
    Policy {
        purpose: purpose.into(),
        mode: "online".into(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_route_enforces_its_body_limit() {
    let server = TestNode::new(&RateLimits::default()).await;
    for row in ENDPOINTS.iter().filter(|row| row.body_limit_bytes > 0) {
        let staff = match row.access {
            AccessPolicy::Staff(allowed) => allowed,
            _ => &[StaffRole::Machine],
        };
        let token = server.token(staff, row.purposes.first().copied().unwrap_or(PurposeOfUse::Hoperat));
        let path = row.path.replace(['{', '}'], "");
        for (longer, is_refused) in [(0, false), (1, true)] {
            let body = " ".repeat(row.body_limit_bytes + longer);
            let response = server.call(row.verb.name(), &path, Some(&token), &body).await;
            assert_eq!(response.status == StatusCode::PAYLOAD_TOO_LARGE, is_refused, "{path}: {}", response.text());
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_item_does_not_affect_the_others() {
    let server = TestNode::stocked(2).await;
    let token = server.token(&[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let scan = |serial: u32| format!("]d201{GTIN}21S{serial:05}");
    let outcome = |of: &serde_json::Value| (of["status"].as_u64(), of["type"].as_str().map(str::to_owned));
    let refused = |status: u64, code: &str| (Some(status), Some(code.to_owned()));
    let unit = "]C100095040000000000011";
    for (path, items, expected) in [
        (
            "/v1/packs/dispense-partly",
            json!([{ "code": scan(0), "amount": 1 }, { "code": scan(1) }, unit]),
            // Each pack contains a single unit, so it cannot be dispensed in part.
            vec![
                refused(409, "rules.quantity.short"),
                refused(400, "request.parameter"),
                refused(400, "request.packs-only"),
            ],
        ),
        ("/v1/packs/dispense", json!([unit, scan(0)]), vec![refused(400, "request.packs-only"), (Some(200), None)]),
    ] {
        let response = server.call("POST", path, Some(&token), &items.to_string()).await;
        let items: Vec<_> = response.json()["items"].as_array().expect("items").iter().map(outcome).collect();
        assert_eq!(items, expected, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_regulator_staff_can_act_as_regulator() {
    let server = TestNode::stocked(1).await;
    let pack = json!([format!("]d201{GTIN}21S00000")]).to_string();
    let lock = |query: &'static str, staff: StaffRole| {
        let (server, pack) = (&server, &pack);
        async move {
            let token = server.token(&[staff], PurposeOfUse::Hoperat);
            server.call("POST", &format!("/v1/packs/lock{query}"), Some(&token), pack).await.code()
        }
    };
    assert_eq!(lock("?capacity=regulator", StaffRole::Qa).await, "access.staff-role");
    assert_eq!(lock("?capacity=holder&as=regulator", StaffRole::Qa).await, "access.staff-role");
    assert_eq!(lock("?capacity=regulator&as=regulator", StaffRole::Regulator).await, "");
    // Only a regulator may lock a lot, so this request needs the regulator staff role even though it has no `capacity`
    // parameter.
    let lift = |staff: StaffRole| {
        let (server, token) = (&server, server.token(&[staff], PurposeOfUse::Hoperat));
        let lock = json!({ "measure": "lock", "product": GTIN, "lot": "L1", "reason": 3 }).to_string();
        async move { server.call("POST", "/v1/recalls", Some(&token), &lock).await.code() }
    };
    assert_eq!(lift(StaffRole::Qa).await, "access.staff-role");
    assert_eq!(lift(StaffRole::Regulator).await, "");
}

#[tokio::test(flavor = "multi_thread")]
async fn resubmitted_event_returns_the_same_receipt() {
    let server = TestNode::stocked(1).await;
    let token = server.token(&StaffRole::ALL, PurposeOfUse::Hoperat);
    let anchor = Act::AuditAnchor(AuditLogCommitment { first: 0, last: 1, head: Digest([7; 32]) });
    let event = server.node.sign(ME, Role::Hospital, &EventBody::new(Digest::ZERO, anchor)).expect("signed").to_bytes();
    let headers = [("authorization", token.as_str()), ("content-type", "application/vnd.medproof.event")];
    let first = server.call_bytes("POST", "/v1/events", &headers, event.clone()).await;
    assert_eq!(first.status, StatusCode::CREATED, "{}", first.text());
    let again = server.call_bytes("POST", "/v1/events", &headers, event).await;
    assert_eq!((again.status, again.json()), (StatusCode::CREATED, first.json()));
}

/// Checks that stock counts stay correct when packs are stolen from inside a shipping unit. A recall relies on these
/// counts to find every holder.
#[tokio::test(flavor = "multi_thread")]
async fn stock_follows_what_is_stolen_inside_a_unit() {
    let token_of = |server: &TestNode| server.token(&StaffRole::ALL, PurposeOfUse::Treat);
    let sscc = |number: usize| ["095040000000000011", "095040000000000028", "095040000000000035"][number - 1];
    let scan = |serial: u32| format!("]d201{GTIN}21S{serial:05}");
    let unit = |number| format!("]C100{}", sscc(number));
    let post = async |server: &TestNode, path: &str, body: Value| {
        let response = server.call("POST", path, Some(&token_of(server)), &body.to_string()).await;
        assert!(
            response.status.is_success() && response.status != StatusCode::MULTI_STATUS,
            "{path} {}",
            response.text()
        );
    };
    let stock = async |server: &TestNode| {
        let response = server.call("GET", "/v1/stock", Some(&token_of(server)), "").await.json();
        let rows = response["stock"].as_array().expect("a list").clone();
        rows.iter().map(|row| (row["standing"].to_string(), row["packs"].clone())).collect::<Vec<_>>()
    };
    let to_me = format!("/v1/packs/ship?consignee={}", ME.0);

    let server = TestNode::stocked(12).await;
    post(&server, "/v1/units/pack", json!({ "sscc": sscc(1), "items": (0..10).map(scan).collect::<Vec<_>>() })).await;
    post(&server, &to_me, json!([unit(1)])).await;
    post(&server, "/v1/packs/stolen?capacity=issuer", json!([scan(0)])).await;
    post(&server, "/v1/packs/receive", json!([unit(1)])).await;
    assert_eq!(stock(&server).await, [("\"held\"".into(), json!(11)), ("\"out\"".into(), json!(1))]);

    let server = TestNode::stocked(12).await;
    for (number, serials) in [(1, 0..5), (2, 5..10)] {
        let items: Vec<String> = serials.map(scan).collect();
        post(&server, "/v1/units/pack", json!({ "sscc": sscc(number), "items": items })).await;
    }
    post(&server, "/v1/units/pack", json!({ "sscc": sscc(3), "items": [unit(1), unit(2)] })).await;
    post(&server, "/v1/packs/stolen", json!([unit(1)])).await;
    post(&server, "/v1/packs/stolen?capacity=issuer", json!([scan(9)])).await;
    post(&server, &to_me, json!([unit(3)])).await;
    post(&server, "/v1/packs/receive", json!([unit(3)])).await;
    assert_eq!(stock(&server).await, [("\"held\"".into(), json!(6)), ("\"out\"".into(), json!(6))]);
}

/// Checks that fields omitted from a product update keep their values. Resetting them would do harm: `random_serials`
/// cannot be turned back on once it is off, and the storage limits would be lost unnoticed.
#[tokio::test(flavor = "multi_thread")]
async fn product_update_preserves_omitted_fields() {
    let server = TestNode::new(&RateLimits::default()).await;
    let token = server.token(&StaffRole::ALL, PurposeOfUse::Hoperat);
    let limits = json!({ "min_decicelsius": 20, "max_decicelsius": 80, "cumulative_minutes": 60 });
    let entry = |more: Value| {
        let mut entry = json!({
            "product": gtin(700), "name_zh": "胰岛素", "name_en": "Insulin", "holder": "Maker", "form": "injection",
            "strength": "100 IU/ml", "pack_size": "10 ml",
        });
        entry.as_object_mut().expect("an object").extend(more.as_object().expect("an object").clone());
        entry.to_string()
    };
    let first = entry(json!({ "random_serials": true, "limits": limits, "atc": "A10AB01" }));
    assert_eq!(server.call("POST", "/v1/medicines", Some(&token), &first).await.status, StatusCode::CREATED);
    let found = async || {
        let found = server.call("GET", "/v1/medicines?q=insulin", Some(&token), "").await.json();
        let medicine = found["medicines"][0].clone();
        let info = &medicine["info"];
        (medicine["random_serials"].clone(), info["limits"].clone(), info["atc"].clone())
    };
    let changed = async |more: Value| {
        let response = server.call("POST", "/v1/medicines/change", Some(&token), &entry(more)).await;
        assert_eq!(response.status, StatusCode::CREATED, "{}", response.text());
    };
    let before = found().await;
    assert_eq!((&before.0, &before.2), (&json!(true), &json!("A10AB01")));
    changed(json!({ "strength": "40 IU/ml" })).await;
    assert_eq!(found().await, before);
    changed(json!({ "limits": null, "random_serials": false })).await;
    let after = found().await;
    assert_eq!((&after.0, &after.1), (&json!(false), &Value::Null));
}

//! Tests that a capture job is abandoned after repeated crashes, but not after clean stops.

use crate::{
    capture::{document, object},
    test_node::{ME, TestNode},
};
use futures_util::FutureExt;
use medproof_server::{
    access::{Caller, Purpose, Staff},
    epcis::service::capture::Captures,
    http::limits::Quotas,
};
use serde_json::{Value, json};
use std::sync::Arc;

/// Interrupts a job `crashes` times without unwinding and `stops` times by cancelling it, then lets it end.
async fn job_after(text: &str, crashes: usize, stops: usize) -> (TestNode, Value) {
    let mut alone = TestNode::new(&Quotas::default()).await;
    alone.stop_consensus().await;
    let caller =
        Caller { subject: "tester".into(), member: ME, staff: vec![Staff::Machine], purpose: Some(Purpose::Treat) };
    let request = alone.app.captures.begin(&caller, false, text.as_bytes()).expect("accepted");
    for attempt in 0..crashes + stops {
        let captures = Captures::new(Arc::clone(&alone.node), Arc::clone(&alone.app.rows));
        let mut run = Box::pin(captures.run(request.clone(), text.as_bytes()));
        assert!((&mut run).now_or_never().is_none(), "the job waits for its block");
        if attempt < crashes {
            std::mem::forget(run);
        }
    }
    alone.start_consensus().await;
    alone.app.captures.resume().expect("resumed");
    let job = alone
        .wait_for_job(&alone.token(&[Staff::Machine], Purpose::Treat), &format!("/epcis/capture/{}", request.job))
        .await;
    (alone, job)
}

fn observation() -> String {
    document(&[object("OBSERVE", "storing", "in_progress", &["urn:example:box".into()])])
}

#[tokio::test(flavor = "multi_thread")]
async fn job_is_abandoned_after_two_crashes() {
    let text = observation();
    let (alone, job) = job_after(&text, 2, 0).await;
    assert_eq!((&job["success"], &job["errors"][0]["code"]), (&json!(false), &json!("node.capture.crashed")), "{job}");
    let rows = |table| alone.app.rows.from(table, &[], 9).expect("read");
    assert!(rows("epcis-order").is_empty() && rows("epcis-crashes").is_empty());
    assert!(rows("epcis-set-aside")[0].1.ends_with(text.as_bytes()));
    assert_eq!(
        alone.capture_with_token(&alone.token(&[Staff::Machine], Purpose::Treat), &text, "rollback").await["success"],
        true
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn one_crash_and_any_number_of_stops_leave_a_job_to_finish() {
    let (alone, job) = job_after(&observation(), 1, 3).await;
    assert_eq!(job["success"], true, "{job}");
    assert!(alone.app.rows.from("epcis-crashes", &[], 9).expect("read").is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn stored_job_over_current_limits_fails_with_the_reason() {
    let context = format!("\"@context\":[{{\"x\":\"urn:x:{}\"}},", "a".repeat(500_000));
    let (_, job) = job_after(&observation().replace("\"@context\":[", &context), 0, 0).await;
    assert_eq!((&job["success"], &job["errors"][0]["code"]), (&json!(false), &json!("epcis.limit.expansion")), "{job}");
}

//! Tests that a capture job is abandoned after repeated crashes, but not after clean stops.

use crate::{
    capture::{document, object},
    test_node::{ME, TestNode},
};
use futures_util::FutureExt;
use medproof_server::{
    access::{Caller, PurposeOfUse, StaffRole},
    epcis::service::capture::CaptureService,
    http::limits::RateLimits,
};
use serde_json::{Value, json};
use std::sync::Arc;

/// Starts a capture job, interrupts it repeatedly, then lets it end and returns its final status. `crashes` is the
/// number of simulated crashes, which leak the job's future. `stops` is the number of clean stops, which drop the
/// future.
async fn run_interrupted_job(text: &str, crashes: usize, stops: usize) -> (TestNode, Value) {
    let mut test_node = TestNode::new(&RateLimits::default()).await;
    test_node.stop_consensus().await;
    let caller = Caller {
        subject: "tester".into(),
        member: ME,
        staff: vec![StaffRole::Machine],
        purpose: Some(PurposeOfUse::Treat),
    };
    let request = test_node.app.captures.begin(&caller, false, text.as_bytes()).expect("accepted");
    for attempt in 0..crashes + stops {
        let captures = CaptureService::new(Arc::clone(&test_node.node), Arc::clone(&test_node.app.rows));
        let mut run = Box::pin(captures.run(request.clone(), text.as_bytes()));
        assert!((&mut run).now_or_never().is_none(), "the job waits for its block");
        if attempt < crashes {
            std::mem::forget(run);
        }
    }
    test_node.start_consensus().await;
    test_node.app.captures.resume().expect("resumed");
    let job = test_node
        .wait_for_job(
            &test_node.token(&[StaffRole::Machine], PurposeOfUse::Treat),
            &format!("/epcis/capture/{}", request.job),
        )
        .await;
    (test_node, job)
}

fn observation() -> String {
    document(&[object("OBSERVE", "storing", "in_progress", &["urn:example:box".into()])])
}

#[tokio::test(flavor = "multi_thread")]
async fn job_is_abandoned_after_two_crashes() {
    let text = observation();
    let (test_node, job) = run_interrupted_job(&text, 2, 0).await;
    assert_eq!((&job["success"], &job["errors"][0]["code"]), (&json!(false), &json!("node.capture.crashed")), "{job}");
    let rows = |table| test_node.app.rows.from(table, &[], 9).expect("read");
    assert!(rows("epcis-order").is_empty() && rows("epcis-crashes").is_empty());
    assert!(rows("epcis-set-aside")[0].1.ends_with(text.as_bytes()));
    assert_eq!(
        test_node
            .capture_with_token(&test_node.token(&[StaffRole::Machine], PurposeOfUse::Treat), &text, "rollback")
            .await["success"],
        true
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn one_crash_and_any_number_of_stops_leave_a_job_to_finish() {
    let (test_node, job) = run_interrupted_job(&observation(), 1, 3).await;
    assert_eq!(job["success"], true, "{job}");
    assert!(test_node.app.rows.from("epcis-crashes", &[], 9).expect("read").is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn stored_job_over_current_limits_fails_with_the_reason() {
    let context = format!("\"@context\":[{{\"x\":\"urn:x:{}\"}},", "a".repeat(500_000));
    let (_, job) = run_interrupted_job(&observation().replace("\"@context\":[", &context), 0, 0).await;
    assert_eq!((&job["success"], &job["errors"][0]["code"]), (&json!(false), &json!("epcis.limit.expansion")), "{job}");
}

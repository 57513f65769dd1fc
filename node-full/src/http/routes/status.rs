//! Endpoints for health checks and monitoring.

use crate::{
    api::{
        chain::{Liveness, Readiness},
        health::NodeHealth,
    },
    http::{health, route::Route},
    service::access::{Rate, Staff::Admin},
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/health/live", |method| on(method, health::live))
        .summary("Reports that the node is running")
        .public(Rate::Light)
        .returns::<Liveness>(),
    Route::get("/health/ready", |method| on(method, health::ready))
        .summary("Reports whether the node is ready to serve requests")
        .public(Rate::Light)
        .returns::<Readiness>(),
    Route::get("/metrics", |method| on(method, health::metrics))
        .summary("Returns metrics in the Prometheus text format")
        .loopback_only()
        .produces(&["text/plain"]),
    Route::get("/v1/node", |method| on(method, health::node))
        .summary("Returns the node's status: blocks, disk space and last backup")
        .staff(&[Admin])
        .returns::<NodeHealth>(),
];

//! Public endpoints: pages, headers, proofs and the GS1 interfaces.

use crate::{
    access::RateLimitClass,
    http::{
        handler::on,
        openapi,
        response::{ANCHOR, BUCKET, BUNDLE, JSON, NOTICE, PROOF, REFUSAL, SAFETY, UPDATE},
        route::{MIB, Route},
    },
    public::handlers::{bundle, chain, link, notice, page, product, proof, tile, timeline, verification},
};
use medproof_pharmacy::{
    domain::medicines::types::Product,
    queries::public::types::{
        chain::{AnchorSummary, HeaderSummary, UpdateSummary},
        proof::{BucketProofSummary, ProofBundleSummary, ProofRequest, ProofSummary, RecalledLots, Timeline},
        verification::{ConnectivityResponse, VerificationResponse},
    },
};

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/", |method| on(method, page::index))
        .summary("Serves the patient page")
        .public(RateLimitClass::Light)
        .produces(&["text/html"]),
    Route::get("/{*page}", |method| on(method, page::file))
        .summary("Serves the pages and their files")
        .public(RateLimitClass::Light)
        .produces(&["*/*"]),
    Route::get("/openapi.json", |method| on(method, openapi::serve))
        .summary("Returns this API's description as OpenAPI 3.1")
        .public(RateLimitClass::Light)
        .produces(&[JSON]),
    Route::get("/demo.json", |method| on(method, page::demo))
        .summary("Describes the demonstration chain; other chains return 404")
        .public(RateLimitClass::Light)
        .produces(&[JSON]),
    Route::get("/checkpoint", |method| on(method, tile::checkpoint))
        .summary("Returns the head of the log as a signed note")
        .public(RateLimitClass::Light)
        .produces(&["text/plain"]),
    Route::get("/tile/{*tile}", |method| on(method, tile::tile))
        .summary("Returns one tile of the log")
        .public(RateLimitClass::Light)
        .produces(&["application/octet-stream"]),
    Route::get("/v1/anchor", |method| on(method, chain::anchor))
        .summary("Returns the trust anchor, for comparing fingerprints")
        .public(RateLimitClass::Light)
        .returns::<AnchorSummary>()
        .returns_binary(ANCHOR),
    Route::get("/v1/updates", |method| on(method, chain::update))
        .summary("Returns the update that brings a client to the newest header")
        .public(RateLimitClass::Query)
        .returns::<UpdateSummary>()
        .returns_binary(UPDATE),
    Route::get("/v1/headers/{height}", |method| on(method, chain::header))
        .summary("Returns a header with its certificate")
        .public(RateLimitClass::Light)
        .returns::<HeaderSummary>()
        .returns_binary(UPDATE),
    Route::get("/v1/proofs", |method| on(method, proof::prove_one))
        .summary("Returns the proof for one scan")
        .public(RateLimitClass::Query)
        .returns::<ProofSummary>()
        .returns_binary(PROOF)
        .produces(&["text/plain"]),
    Route::post("/v1/proofs", |method| on(method, proof::prove_many))
        .summary("Returns one proof for several scans")
        .allow_while_paused()
        .public(RateLimitClass::Query)
        .max_body(2 * MIB)
        .body::<ProofRequest>()
        .returns::<ProofSummary>()
        .returns_binary(PROOF)
        .produces(&["text/plain"]),
    Route::get("/v1/contracts/{contract}/proof", |method| on(method, proof::prove_contract_value))
        .summary("Returns the proof of a ledger contract's public value, or of its absence")
        .public(RateLimitClass::Query)
        .returns::<ProofSummary>()
        .returns_binary(PROOF)
        .produces(&["text/plain"]),
    Route::get("/v1/buckets/{bits}/{hex}", |method| on(method, proof::bucket))
        .summary("Returns all packs of a product whose paths share a prefix")
        .public(RateLimitClass::Query)
        .returns::<BucketProofSummary>()
        .returns_binary(BUCKET)
        .produces(&[REFUSAL]),
    Route::get("/v1/bundles", |method| on(method, bundle::bundle))
        .summary("Returns a proof to save: for one scan with names and timeline, or for a seller's domain")
        .public(RateLimitClass::Query)
        .returns::<ProofBundleSummary>()
        .returns_binary(BUNDLE),
    Route::get("/v1/notices", |method| on(method, notice::notice))
        .summary("Returns the recall notice for a lot or product, with its proof")
        .public(RateLimitClass::Query)
        .produces(&[NOTICE]),
    Route::get("/v1/safety", |method| on(method, notice::safety_list))
        .summary("Returns slices of the safety list, with a proof that no entry is missing")
        .public(RateLimitClass::Query)
        .produces(&[SAFETY]),
    Route::get("/v1/recalled-lots", |method| on(method, product::recalled_lots))
        .summary("Lists a product's recalled or withdrawn lots, without proof")
        .public(RateLimitClass::Query)
        .returns::<RecalledLots>(),
    Route::get("/v1/products/{scheme}/{code}", |method| on(method, product::product))
        .summary("Returns a product's information with its proof")
        .public(RateLimitClass::Query)
        .returns::<Product>()
        .returns_binary(PROOF),
    Route::get("/v1/timeline", |method| on(method, timeline::timeline))
        .summary("Returns the history of a pack or unit, with the day and role of each step")
        .public(RateLimitClass::Query)
        .returns::<Timeline>(),
    Route::get("/checkConnectivity", |method| on(method, verification::connectivity))
        .summary("Reports whether the node answers verification requests (GS1 Lightweight Messaging)")
        .public(RateLimitClass::Light)
        .returns::<ConnectivityResponse>(),
    Route::get("/verify/gtin/{gtin}/lot/{lot}/ser/{ser}", |method| on(method, verification::verify))
        .summary("Checks that a pack is registered with this lot and expiry (GS1 Lightweight Messaging)")
        .public(RateLimitClass::Query)
        .returns::<VerificationResponse>(),
    Route::get("/01/{*link}", |method| on(method, link::link))
        .summary("Resolves a product's GS1 Digital Link to a page, link set or proof")
        .public(RateLimitClass::Query)
        .produces(&["text/html", "application/linkset+json", JSON, PROOF]),
    Route::get("/00/{*link}", |method| on(method, link::link))
        .summary("Resolves the GS1 Digital Link of a case or pallet")
        .public(RateLimitClass::Query)
        .produces(&["text/html", "application/linkset+json", JSON, PROOF]),
];

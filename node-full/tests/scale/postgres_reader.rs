//! Gives the same blocks to two nodes. One reads its index from PostgreSQL, and the other has a local index. Both must
//! return the same responses.

use super::{
    PAGE, code_block, expected, move_partition,
    random::{self, RandomWorkload},
};
use crate::{
    capture::{document, object},
    rng::env_or,
    servers::{postgres::PostgresServer, stdout_of},
    test_node::TestNode,
};
use medproof_basics::{
    config::{Config, RateLimits, ServerRole},
    folder::DataFolder,
};
use medproof_consensus::Chain;
use medproof_core::{hash::Digest, header::Height, identity::MemberId};
use medproof_demo::{
    AUTHORITY, HOSPITAL,
    year::{DemoSize, DemoYearGenerator},
};
use medproof_ledger::postgres::PostgresWriter;
use medproof_server::{
    access::{HttpMethod, PurposeOfUse, StaffRole},
    api::names,
    bulk::service::{self as bulk, Adjustment, Booking},
    http::ENDPOINTS,
    replication,
};
use serde_json::json;
use std::{env, process::Command, sync::Arc};

struct ThreeNodeFixture {
    writer: TestNode,
    reader: TestNode,
    plain: TestNode,
    replicator: PostgresWriter,
    scans: Vec<String>,
    lots: Vec<String>,
}

impl ThreeNodeFixture {
    async fn after_a_year(postgres: &PostgresServer) -> Self {
        let (first, mut config) = (tempfile::tempdir().unwrap(), Config::default());
        medproof_demo::create(&DataFolder::new(first.path().join("data")), config.clone()).unwrap();
        config.consensus.listen.set_port(0);
        config.member.number = HOSPITAL.0;
        config.api.limits =
            RateLimits { light: u32::MAX, query: u32::MAX, change: u32::MAX, report: u32::MAX, exact: u32::MAX };
        let [mut writer, reader, plain] = [Some(ServerRole::Write), Some(ServerRole::Read), None].map(|role| {
            let temp_dir = tempfile::tempdir().unwrap();
            stdout_of(Command::new("cp").arg("-a").arg(first.path().join("data")).arg(temp_dir.path()));
            let config = Config { postgres: role.map(|role| postgres.settings(role)), ..config.clone() };
            let node = medproof_demo::open(DataFolder::new(temp_dir.path().join("data")), config).unwrap();
            TestNode::without_consensus(temp_dir, node)
        });
        let mut replicator = writer.node.database().unwrap().writer().await.unwrap();
        replicator.catch_up(writer.node.ledger().store()).await.unwrap();
        writer.start_consensus().await;
        let year = DemoYearGenerator::begin(Arc::clone(&writer.node), DemoSize::SMALL).await.unwrap();
        year.pass(&|_, _| {}).await.unwrap();
        [&writer, &reader, &plain].iter().for_each(|one| one.node.clock().follow_wall());
        let (mut scans, mut lots) = (random::scans(), vec![format!("product={}", random::GTIN)]);
        for batch in year.batches() {
            scans.extend(
                batch
                    .packs
                    .iter()
                    .step_by(199)
                    .map(|pack| format!("(01){}(21){}", pack.product.code(), pack.serial.as_str())),
            );
            scans.extend([batch.pallet, batch.cases[0]].map(|unit| format!("(00){}", unit.digits())));
            lots.push(format!("product={}&lot={}", batch.packs[0].product.code(), batch.lot.as_str()));
        }
        Self { writer, reader, plain, replicator, scans, lots }
    }

    async fn copy(&mut self) -> Height {
        self.replicator.catch_up(self.writer.node.ledger().store()).await.unwrap()
    }

    async fn follow(&self) {
        let next = self.reader.node.ledger().next().await.unwrap().height;
        for decided in self.writer.node.ledger().decided_range(next, Height(u64::MAX)).await.unwrap() {
            for one in [&self.reader, &self.plain] {
                one.node.ledger().apply(&decided.block, decided.certificate.clone()).unwrap();
            }
        }
    }

    /// Sends both nodes every `/v1` query that reads the ledger, and asserts that their responses are equal.
    async fn compare(&self, round: usize) -> usize {
        let mut requests = Vec::new();
        for path in ENDPOINTS
            .iter()
            .filter(|row| row.verb == HttpMethod::Get && row.path.starts_with("/v1/"))
            .map(|row| row.path)
        {
            match &path[4..] {
                // Skip node-specific routes and streaming routes. Also skip the routes that read only the
                // state tree and not the index.
                "anchor" | "node" | "audit" | "events/stream" | "buckets/{bits}/{hex}" | "safety" => {}
                "audit/entries" | "ledger/blocks" | "ledger/blocks/{block}" => {}
                // Only the writer node has the patients and the staff's names.
                "prescriptions" | "sales" | "sales/export" | "stock/transfers" | "stock/register/patients" => {}
                // A letter stays on the node where it was entered, like its patients.
                "recalls/letters" | "recalls/letters/{id}" | "recalls/recipients" => {}
                "contracts/{contract}/proof" => requests.push(path.replace("{contract}", "1") + "?key=overrides"),
                "ledger/inclusions" => requests.push(format!("{path}?size=2&indexes=0,1")),
                // The list of orders has the same contents.
                "purchase-orders/{order}" | "orders/{order}/invoices" | "orders/{order}/credit-notes" => {}
                // Contracts are in the state tree and in a table that every node keeps itself.
                "contracts/{contract}" | "contracts/{contract}/state" | "contracts/{contract}/activity" => {}
                "contract-code/{code}" => requests.push(path.replace("{code}", "reorder")),
                "alerts/{id}" | "readings/patients" | "stocktakes/{number}" | "reports/{id}" | "reports/{id}/photo" => {
                }
                "proofs" | "bundles" | "timeline" | "readings" | "items" => {
                    requests.extend(self.scans.iter().map(|scan| format!("{path}?code={scan}")))
                }
                // Skip the packs that the random requests used. Only the writer node knows which staff dispensed those
                // packs, so the two responses would differ.
                "dispensings" => requests
                    .extend(self.scans.iter().skip(random::scans().len()).map(|scan| format!("{path}?code={scan}"))),
                "notices" | "recalls/impact" | "recalls/progress" => {
                    requests.extend(self.lots.iter().map(|lot| format!("{path}?{lot}")))
                }
                "lots/details" | "lots/packs" => {
                    requests.extend(self.lots.iter().skip(1).map(|lot| format!("{path}?{lot}")))
                }
                // The demonstration's leaflets have no pictures.
                "leaflets/picture" => {}
                "leaflets/original" => {
                    requests.push(format!("{path}?version=1&{}", self.lots[1].split('&').next().unwrap()))
                }
                "recalled-lots" | "leaflets" | "leaflets/proof" => {
                    requests.extend(self.lots.iter().map(|lot| format!("{path}?{}", lot.split('&').next().unwrap())))
                }
                "export/{list}" => requests
                    .extend(["medicines", "lots", "stock"].map(|list| path.replace("{list}", list) + "?format=csv")),
                "medicines" => requests.extend(["", "?q=amox", "?lot=R1"].map(|query| path.to_owned() + query)),
                "stock" => requests.extend(["", "?wards=true"].map(|query| path.to_owned() + query)),
                "medicines/history" | "medicines/details" | "lots" | "stock/card" => {
                    requests.push(format!("{path}?product={}", random::GTIN))
                }
                "stock/register" => requests.push(format!("{path}?from=2000-01-01&product={}", random::GTIN)),
                "stock/balance" => requests.push(format!("{path}?from=2000-01-01&most=10000")),
                "updates" => requests.push(format!("{path}?have=0")),
                _ => requests
                    .push(path.replace("{height}", "1").replace("{scheme}/{code}", &format!("1/{}", random::GTIN))),
            }
        }
        let mut answered = 0;
        for request in &requests {
            for member in self.members_for(request, round) {
                let status = self.assert_same_response(*member, "GET", request, "").await;
                assert!(
                    status == 200 || request.contains("code=") || status == 404 && request.contains("notices"),
                    "{status} {request}"
                );
                answered += usize::from(status == 200);
            }
        }
        assert_eq!(
            self.assert_same_response(HOSPITAL, "POST", "/v1/packs/verify?lookup=true", &json!(self.scans).to_string())
                .await,
            200
        );
        assert_eq!(self.assert_same_response(HOSPITAL, "POST", "/v1/search", r#"{"text":"r1"}"#).await, 200);
        let orders = self.plain.call("GET", "/v1/orders", Some(&token(&self.plain, HOSPITAL)), "").await.json();
        let advice = orders["steps"].as_array().unwrap().iter().find(|step| step["step"] == "despatch-advice").unwrap();
        let check = format!("/v1/deliveries/check?advice={}", advice["trade"].as_str().unwrap());
        assert_eq!(self.assert_same_response(HOSPITAL, "POST", &check, &json!(self.scans).to_string()).await, 200);
        assert!(answered > 300, "{answered}");
        answered
    }

    /// Returns the members that send `request` in this round, from 0 to 2.
    fn members_for(&self, request: &str, round: usize) -> &'static [MemberId] {
        // The progress of one of the year's lots takes a query for each pack, the same ones for every member. Unless
        // `MEDPROOF_EVERY_QUERY` is set, only the regulator asks for it, who sees all holders, and only in one round.
        let is_progress = |lot: &String| request.strip_prefix("/v1/recalls/progress?") == Some(lot);
        match self.lots.iter().skip(1).position(is_progress).filter(|_| env::var_os("MEDPROOF_EVERY_QUERY").is_none()) {
            Some(lot) if lot % 3 == round => &[AUTHORITY],
            Some(_) => &[],
            None if request.contains("code=") => &[HOSPITAL],
            None => &[HOSPITAL, AUTHORITY, MemberId(14)],
        }
    }

    async fn assert_same_response(&self, member: MemberId, method: &str, path: &str, body: &str) -> u16 {
        let mut responses = Vec::new();
        for one in [&self.reader, &self.plain] {
            let mut response = one.call(method, path, Some(&token(one, member)), body).await;
            if path.starts_with("/v1/packs/verify") {
                // The two requests are sent a moment apart, so ignore each verdict's `age_ms`.
                let mut found = response.json();
                found["verdicts"]
                    .as_array_mut()
                    .unwrap()
                    .iter_mut()
                    .for_each(|verdict| verdict["axes"]["age_ms"] = 0.into());
                response.body = found.to_string().into();
            }
            responses.push((
                response.status.as_u16(),
                if response.status.is_success() { response.body } else { response.code().into() },
            ));
        }
        assert!(
            responses[0] == responses[1],
            "{path}: {:.600?}",
            responses.iter().map(|(_, body)| String::from_utf8_lossy(body)).collect::<Vec<_>>()
        );
        responses[0].0
    }

    async fn reader_status(&self, path: &str) -> u16 {
        self.reader.call("GET", path, Some(&token(&self.reader, HOSPITAL)), "").await.status.as_u16()
    }

    /// Gives the writer a stock journal, so that its views have a row.
    fn book_counted_stock(&self) {
        let (product, lot) = self.lots[1].trim_start_matches("product=").split_once("&lot=").unwrap();
        let site = bulk::location(&self.writer.app, HOSPITAL, None).unwrap();
        let found =
            Adjustment { product: names::product(product).unwrap(), lot: names::lot(lot).unwrap(), site, change: 5 };
        let booking = Booking { member: HOSPITAL, staff: "tester", request: Digest::ZERO };
        bulk::adjust(&self.writer.app, booking, "Found", &[found]).unwrap();
    }

    /// Checks that the reader node finds the EPCIS events that the writer node captures.
    async fn compare_epcis(&self) {
        let (own, other) = (token(&self.writer, HOSPITAL), token(&self.reader, HOSPITAL));
        let events: Vec<_> = (0..12)
            .map(|number| {
                object(
                    "OBSERVE",
                    ["inspecting", "other"][number % 2],
                    "in_progress",
                    &[format!("urn:example:{number}")],
                )
            })
            .collect();
        assert_eq!(self.writer.capture_with_token(&own, &document(&events), "rollback").await["success"], true);
        replication::postgres::rebuild(&self.writer.node).unwrap();
        for (query, count) in [
            ("events", 12),
            ("events?perPage=5&orderBy=recordTime", 5),
            ("bizSteps/inspecting/events", 6),
            ("epcs/urn:example:3/events", 1),
            ("events?GE_eventTime=2030-01-01T00:00:00Z", 0),
        ] {
            let found = self.reader.query_events(&other, &format!("/epcis/{query}")).await;
            assert_eq!(
                (found.len(), found),
                (count, self.writer.query_events(&own, &format!("/epcis/{query}")).await),
                "{query}"
            );
        }
        assert!(self.reader.query_events(&token(&self.reader, MemberId(14)), "/epcis/events").await.is_empty());
    }
}

fn token(node: &TestNode, member: MemberId) -> String {
    node.token_of(
        member,
        &[StaffRole::Machine, StaffRole::Pharmacist, StaffRole::Admin, StaffRole::Regulator],
        PurposeOfUse::Hoperat,
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn reader_matches_node_with_local_index() {
    let [Some(mut postgres), Some(second)] = [(); 2].map(|()| PostgresServer::start(&["--jit=off"])) else { return };
    let mut nodes = ThreeNodeFixture::after_a_year(&postgres).await;
    let mut random = RandomWorkload::begin(&nodes.writer, env_or("MEDPROOF_FAULT_SEED", 21)).await;
    random.send_requests(&nodes.writer, 150).await;
    nodes.follow().await;
    assert_eq!(nodes.reader_status("/v1/stock").await, 503, "the writer is behind");
    nodes.copy().await;
    let mut responses = nodes.compare(0).await;

    // Repeat with the data split over two servers and the database ahead of the reader.
    move_partition(&postgres, &second);
    random.send_requests(&nodes.writer, 250).await;
    random.post(&nodes.writer, HOSPITAL, "/v1/recalls", &json!({ "measure": "recall", "product": random::GTIN })).await;
    assert!(random.accepted.len() > 11 && random.accepted.contains("/v1/recalls"), "{:?}", random.accepted);
    // Simulate a crash between the commits on the two PostgreSQL servers: the new rows are written, but the stored
    // block height is still the old one.
    postgres.rows("CREATE TABLE before AS TABLE medproof_rows.head");
    nodes.copy().await;
    postgres.rows("DELETE FROM medproof_rows.head; INSERT INTO medproof_rows.head TABLE before");
    expected::rows(&postgres, &nodes.plain.node.view());
    nodes.replicator = nodes.writer.node.database().unwrap().writer().await.unwrap();
    let height = nodes.copy().await;
    responses += nodes.compare(1).await;
    for _ in 0..2 {
        nodes.replicator.prune(height).await.unwrap();
    }
    assert_eq!(
        postgres.rows("SET ROLE medproof; SELECT count(*) FROM medproof_rows.item WHERE until IS NOT NULL"),
        ["0"]
    );
    assert_eq!(nodes.reader_status("/v1/stock").await, 503, "its versions are gone");
    nodes.follow().await;
    responses += nodes.compare(2).await;
    expected::rows(&postgres, &nodes.plain.node.view());
    assert_eq!(second.rows("SELECT count(*) > 500 FROM medproof_rows.item"), ["t"]);

    postgres.rows("DELETE FROM medproof_rows.step WHERE event % 2 = 0; UPDATE medproof_rows.stock SET packs = 1");
    nodes.book_counted_stock();
    nodes.compare_epcis().await;
    nodes.follow().await;
    expected::rows(&postgres, &nodes.plain.node.view());
    assert_views_match_docs(&postgres);
    for member in [HOSPITAL, MemberId(14)] {
        expected::stock_balance(&postgres, &nodes.reader, member).await;
    }

    postgres.server.stop();
    for (request, status) in [("proofs", 200), ("bundles", 200), ("recalls", 200), ("timeline", 503), ("stock", 503)] {
        assert_eq!(nodes.reader_status(&format!("/v1/{request}?code={}", nodes.scans[44])).await, status, "{request}");
    }
    medproof_tests::report::ran("answers that are the same from PostgreSQL", responses);
}

fn assert_views_match_docs(postgres: &PostgresServer) {
    let recalled = postgres.rows(code_block("CREATE ROLE"));
    assert!(recalled.iter().any(|row| row.contains(random::GTIN)), "{recalled:?}");
    let views = postgres.rows(
        "SELECT table_name, string_agg(column_name, ', ' ORDER BY ordinal_position) FROM information_schema.columns
         WHERE table_schema = 'medproof' GROUP BY 1",
    );
    assert_eq!(views.len(), 13);
    for (view, columns) in views.iter().map(|row| row.split_once('|').unwrap()) {
        assert!(PAGE.contains(&format!("| `{view}` | {columns} |")), "{view}");
        assert_eq!(
            postgres.rows(&format!("SET ROLE reports; SELECT * FROM medproof.{view} LIMIT 1")).len(),
            1,
            "{view}"
        );
    }
    let chained =
        "SELECT DISTINCT first.kind FROM medproof.trades next JOIN medproof.trades first ON first.trade = next.follows
        WHERE next.kind = 'confirmation' AND next.member = first.counterparty";
    assert_eq!(postgres.rows(chained), ["order"]);
}

//! A PostgreSQL reader and a node with a local index get the same blocks and must return the same responses.

use super::{
    PAGE, block, expected,
    random::{self, Random},
    split,
};
use crate::{
    capture::{document, object},
    chance::setting,
    http_alone::Alone,
    servers::{postgres::Postgres, printed},
};
use medproof_consensus::Chain;
use medproof_core::{header::Height, identity::MemberId};
use medproof_node::{
    demo::{
        self, AUTHORITY, HOSPITAL,
        year::{Scale, Year},
    },
    ledger::{
        config::{Config, Quotas, ServerRole},
        folder::Folder,
        postgres::Writer,
    },
    service::{
        access::{Purpose, Staff, TABLE, Verb},
        mirror,
    },
};
use serde_json::json;
use std::{process::Command, sync::Arc};

struct Three {
    writer: Alone,
    reader: Alone,
    plain: Alone,
    copying: Writer,
    scans: Vec<String>,
    lots: Vec<String>,
}

impl Three {
    async fn after_a_year(postgres: &Postgres) -> Self {
        let (first, mut config) = (tempfile::tempdir().unwrap(), Config::default());
        demo::create(&Folder::new(first.path().join("data")), config.clone()).unwrap();
        config.consensus.listen.set_port(0);
        config.member.number = HOSPITAL.0;
        config.api.limits =
            Quotas { light: u32::MAX, query: u32::MAX, change: u32::MAX, report: u32::MAX, exact: u32::MAX };
        let [mut writer, reader, plain] = [Some(ServerRole::Write), Some(ServerRole::Read), None].map(|role| {
            let place = tempfile::tempdir().unwrap();
            printed(Command::new("cp").arg("-a").arg(first.path().join("data")).arg(place.path()));
            let config = Config { postgres: role.map(|role| postgres.settings(role)), ..config.clone() };
            let node = demo::open(Folder::new(place.path().join("data")), config).unwrap();
            Alone::resting(place, node)
        });
        let mut copying = writer.node.database().unwrap().writer().await.unwrap();
        copying.catch_up(writer.node.ledger().store()).await.unwrap();
        writer.start_consensus().await;
        let year = Year::begin(Arc::clone(&writer.node), Scale::SMALL).await.unwrap();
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
        Self { writer, reader, plain, copying, scans, lots }
    }

    async fn copy(&mut self) -> Height {
        self.copying.catch_up(self.writer.node.ledger().store()).await.unwrap()
    }

    async fn follow(&self) {
        let next = self.reader.node.ledger().next().await.unwrap().height;
        for decided in self.writer.node.ledger().decided_range(next, Height(u64::MAX)).await.unwrap() {
            for one in [&self.reader, &self.plain] {
                one.node.ledger().apply(&decided.block, decided.certificate.clone()).unwrap();
            }
        }
    }

    /// Compares the responses of every `/v1` query that is served from the ledger.
    async fn compare(&self) -> usize {
        let mut questions = Vec::new();
        for path in TABLE.iter().filter(|row| row.verb == Verb::Get && row.path.starts_with("/v1/")).map(|row| row.path)
        {
            match &path[4..] {
                // Skip node-specific and streaming routes, and buckets, which come only from the state tree.
                "anchor" | "node" | "audit" | "events/stream" | "buckets/{bits}/{hex}" => {}
                "proofs" | "bundles" | "timeline" => {
                    questions.extend(self.scans.iter().map(|scan| format!("{path}?code={scan}")))
                }
                // Only the writer knows which staff made the random requests.
                "dispensings" => questions
                    .extend(self.scans.iter().skip(random::scans().len()).map(|scan| format!("{path}?code={scan}"))),
                "notices" | "recalls/impact" => questions.extend(self.lots.iter().map(|lot| format!("{path}?{lot}"))),
                "export/{list}" => questions
                    .extend(["medicines", "lots", "stock"].map(|list| path.replace("{list}", list) + "?format=csv")),
                "medicines" => questions.extend(["", "?q=amox", "?lot=R1"].map(|query| path.to_owned() + query)),
                "stock" => questions.extend(["", "?wards=true"].map(|query| path.to_owned() + query)),
                "updates" => questions.push(format!("{path}?have=0")),
                _ => questions
                    .push(path.replace("{height}", "1").replace("{scheme}/{code}", &format!("1/{}", random::GTIN))),
            }
        }
        let mut answered = 0;
        for question in &questions {
            let members: &[MemberId] =
                if question.contains("code=") { &[HOSPITAL] } else { &[HOSPITAL, AUTHORITY, MemberId(14)] };
            for member in members {
                let status = self.same(*member, "GET", question, "").await;
                assert!(
                    status == 200 || question.contains("code=") || status == 404 && question.contains("notices"),
                    "{status} {question}"
                );
                answered += usize::from(status == 200);
            }
        }
        assert_eq!(self.same(HOSPITAL, "POST", "/v1/packs/verify", &json!(self.scans).to_string()).await, 200);
        let orders = self.plain.call("GET", "/v1/orders", Some(&token(&self.plain, HOSPITAL)), "").await.json();
        let advice = orders["steps"].as_array().unwrap().iter().find(|step| step["step"] == "despatch-advice").unwrap();
        let check = format!("/v1/deliveries/check?advice={}", advice["trade"].as_str().unwrap());
        assert_eq!(self.same(HOSPITAL, "POST", &check, &json!(self.scans).to_string()).await, 200);
        assert!(answered > 300, "{answered}");
        answered
    }

    async fn same(&self, member: MemberId, method: &str, path: &str, body: &str) -> u16 {
        let mut answers = Vec::new();
        for one in [&self.reader, &self.plain] {
            let mut answer = one.call(method, path, Some(&token(one, member)), body).await;
            if path == "/v1/packs/verify" {
                // The two requests are a moment apart, so ignore the age.
                let mut found = answer.json();
                found["verdicts"]
                    .as_array_mut()
                    .unwrap()
                    .iter_mut()
                    .for_each(|verdict| verdict["axes"]["age_ms"] = 0.into());
                answer.body = found.to_string().into();
            }
            answers.push((
                answer.status.as_u16(),
                if answer.status.is_success() { answer.body } else { answer.code().into() },
            ));
        }
        assert!(
            answers[0] == answers[1],
            "{path}: {:.600?}",
            answers.iter().map(|(_, body)| String::from_utf8_lossy(body)).collect::<Vec<_>>()
        );
        answers[0].0
    }

    async fn reader_says(&self, path: &str) -> u16 {
        self.reader.call("GET", path, Some(&token(&self.reader, HOSPITAL)), "").await.status.as_u16()
    }

    /// Checks that the reader finds the events that the writer captures.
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
        assert_eq!(self.writer.captured_by(&own, &document(&events), "rollback").await["success"], true);
        mirror::postgres::rebuild(&self.writer.node).unwrap();
        for (query, count) in [
            ("events", 12),
            ("events?perPage=5&orderBy=recordTime", 5),
            ("bizSteps/inspecting/events", 6),
            ("epcs/urn:example:3/events", 1),
            ("events?GE_eventTime=2030-01-01T00:00:00Z", 0),
        ] {
            let found = self.reader.found_by(&other, &format!("/epcis/{query}")).await;
            assert_eq!(
                (found.len(), found),
                (count, self.writer.found_by(&own, &format!("/epcis/{query}")).await),
                "{query}"
            );
        }
        assert!(self.reader.found_by(&token(&self.reader, MemberId(14)), "/epcis/events").await.is_empty());
    }
}

fn token(node: &Alone, member: MemberId) -> String {
    node.token_of(member, &[Staff::Machine, Staff::Pharmacist, Staff::Admin, Staff::Regulator], Purpose::Hoperat)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reader_answers_as_a_node_with_its_own_index() {
    let [Some(mut postgres), Some(second)] = [(); 2].map(|()| Postgres::start(&["--jit=off"])) else { return };
    let mut three = Three::after_a_year(&postgres).await;
    let mut random = Random::begin(&three.writer, setting("MEDPROOF_FAULT_SEED", 21)).await;
    random.calls(&three.writer, 150).await;
    three.follow().await;
    assert_eq!(three.reader_says("/v1/stock").await, 503, "the writer is behind");
    three.copy().await;
    let mut answers = three.compare().await;

    // Repeat with the data split over two servers and the database ahead of the reader.
    split(&postgres, &second);
    random.calls(&three.writer, 250).await;
    random.post(&three.writer, HOSPITAL, "/v1/recalls", &json!({ "measure": "recall", "product": random::GTIN })).await;
    assert!(random.accepted.len() > 11 && random.accepted.contains("/v1/recalls"), "{:?}", random.accepted);
    // Simulate a crash between the two servers' commits: the rows are written, but their height is not.
    postgres.rows("CREATE TABLE before AS TABLE medproof_rows.head");
    three.copy().await;
    postgres.rows("DELETE FROM medproof_rows.head; INSERT INTO medproof_rows.head TABLE before");
    expected::rows(&postgres, &three.plain.node.view());
    three.copying = three.writer.node.database().unwrap().writer().await.unwrap();
    let height = three.copy().await;
    answers += three.compare().await;
    for _ in 0..2 {
        three.copying.prune(height).await.unwrap();
    }
    assert_eq!(
        postgres.rows("SET ROLE medproof; SELECT count(*) FROM medproof_rows.item WHERE until IS NOT NULL"),
        ["0"]
    );
    assert_eq!(three.reader_says("/v1/stock").await, 503, "its versions are gone");
    three.follow().await;
    answers += three.compare().await;
    expected::rows(&postgres, &three.plain.node.view());
    assert_eq!(second.rows("SELECT count(*) > 500 FROM medproof_rows.item"), ["t"]);

    postgres.rows("DELETE FROM medproof_rows.step WHERE event % 2 = 0; UPDATE medproof_rows.stock SET packs = 1");
    three.compare_epcis().await;
    three.follow().await;
    expected::rows(&postgres, &three.plain.node.view());
    views_are_those_of_the_page(&postgres);

    postgres.server.stop();
    for (question, status) in [("proofs", 200), ("bundles", 200), ("recalls", 200), ("timeline", 503), ("stock", 503)] {
        assert_eq!(three.reader_says(&format!("/v1/{question}?code={}", three.scans[44])).await, status, "{question}");
    }
    medproof_tests::report::ran("answers that are the same from PostgreSQL", answers);
}

fn views_are_those_of_the_page(postgres: &Postgres) {
    let recalled = postgres.rows(block("CREATE ROLE"));
    assert!(recalled.iter().any(|row| row.contains(random::GTIN)), "{recalled:?}");
    let views = postgres.rows(
        "SELECT table_name, string_agg(column_name, ', ' ORDER BY ordinal_position) FROM information_schema.columns
         WHERE table_schema = 'medproof' GROUP BY 1",
    );
    assert_eq!(views.len(), 11);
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

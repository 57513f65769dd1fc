//! A writer and a reader across a PostgreSQL failover, and behind PgBouncer.

use super::{cluster::create_cluster, code_block, expected};
use crate::{
    servers::{PASSWORD, pgbouncer::POOL_SIZE, postgres::PostgresServer, stdout_of},
    testnet::{NodeHandle, wait_until},
};
use medproof_basics::config::{
    PostgresConfig,
    ServerRole::{Read, Write},
};
use std::process::Command;

/// Waits until `postgres` and the reader have the results of `rounds` workloads.
fn wait_for_copies(postgres: &PostgresServer, [writer, reader]: &[NodeHandle; 2], rounds: usize) {
    writer.wait_for_gauge("postgres_height", writer.height());
    let sql = "SELECT sum(packs), (SELECT count(*) FROM medproof.epcis_events) FROM medproof.stock";
    wait_until("the database has every round", || postgres.rows(sql) == [format!("{}|{rounds}", 20 * rounds)]);
    let (status, stock) = writer.get("/v1/stock").unwrap();
    assert_eq!(status, 200);
    let token = format!("Bearer {}", writer.output("token --subject his --staff machine").trim());
    let url = format!("{}/v1/stock", reader.running().unwrap()["api"].as_str().unwrap());
    wait_until("the reader has the same stock", || {
        let request = ureq::get(&url).header("authorization", &token).config().proxy(None).build();
        request.call().is_ok_and(|mut response| response.body_mut().read_to_vec().unwrap() == stock)
    });
}

#[test]
fn nodes_follow_the_primary_and_repeat_what_a_failover_lost() {
    let Some(mut first) = PostgresServer::start(&["--wal_keep_size=128"]) else { return };
    let dir = tempfile::tempdir().unwrap();
    let nodes = create_cluster(dir.path());
    let [writer, reader] = &nodes;
    let second = first.standby();
    let url = toml::from_str::<PostgresConfig>(code_block("db1.example")).unwrap().url;
    let url = url.replace("db1.example:5432", &first.address()).replace("db2.example:5432", &second.address());
    let url = url.replace("/etc/medproof/ca.pem", first.settings(Write).authorities.unwrap().to_str().unwrap());
    for (node, role) in [(writer, Write), (reader, Read)] {
        let settings = PostgresConfig { url: url.clone(), authorities: None, ..first.settings(role) };
        node.configure(|config| config.postgres = Some(settings));
    }
    let writing = writer.serve();
    writer.stock();
    reader.copy_key(writer, "token.key");
    let _reading = reader.serve();
    writer.run_workload(0);
    wait_for_copies(&first, &nodes, 1);
    wait_until("the standby has the tables", || second.rows("SELECT to_regclass('medproof.stock') IS NULL") == ["f"]);
    wait_for_copies(&second, &nodes, 1);

    // While only the standby answers, the reader uses it and the writer waits for a primary.
    first.server.kill();
    writer.wait_for_output("doctor", "does not allow writes");
    writer.run_workload(1);
    writer.wait_for_output("status", "The server in [postgres] does not keep up");
    first.run();
    wait_for_copies(&second, &nodes, 2);

    // The standby stops receiving but still answers. The reader must leave it.
    second.rows("ALTER SYSTEM SET primary_conninfo = ''");
    second.rows("SELECT pg_reload_conf()");
    wait_until("the standby is detached", || second.rows("SELECT count(*) FROM pg_stat_wal_receiver") == ["0"]);
    writer.run_workload(2);
    wait_for_copies(&first, &nodes, 3);

    // It becomes the primary without that round.
    first.server.kill();
    writer.run_workload(3);
    assert_eq!(second.rows("SELECT sum(packs) FROM medproof.stock"), ["40"]);
    second.rows("SELECT pg_promote()");
    wait_for_copies(&second, &nodes, 4);
    drop(writing);
    expected::rows(&second, &writer.open().view());
}

#[test]
fn nodes_work_through_pgbouncer_and_leave_its_connections_clean() {
    let Some(postgres) = PostgresServer::start(&[]).and_then(PostgresServer::pooled) else { return };
    let dir = tempfile::tempdir().unwrap();
    let nodes = create_cluster(dir.path());
    let [writer, reader] = &nodes;
    writer.configure(|config| config.postgres = Some(postgres.settings(Write)));
    reader.configure(|config| config.postgres = Some(postgres.settings(Read)));
    let writing = writer.serve();
    writer.stock();
    reader.copy_key(writer, "token.key");
    let reading = reader.serve();
    writer.run_workload(0);
    wait_for_copies(&postgres, &nodes, 1);
    nodes.iter().for_each(|node| assert_eq!(node.doctor("postgres"), "passed"));
    assert!(!writing.log().contains("node.postgres"), "{}", writing.log());
    drop((writing, reading));
    writer.json("postgres rebuild");
    expected::rows(&postgres, &writer.open().view());
    let sql = "SELECT count(*), current_setting('statement_timeout') FROM pg_prepared_statements";
    for _ in 0..POOL_SIZE {
        let mut psql = Command::new("psql");
        psql.args(["-XAtc", sql, &postgres.settings(Read).url]).env("PGPASSWORD", PASSWORD);
        assert_eq!(stdout_of(&mut psql), "0|0\n");
    }
}

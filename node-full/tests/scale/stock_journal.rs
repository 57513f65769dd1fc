//! The stock journal in PostgreSQL, starting from a database of the released schema.

use super::cluster::create_cluster;
use crate::{servers::postgres::PostgresServer, testnet::wait_until};
use medproof_basics::config::ServerRole;
use medproof_tests::calendar;

#[test]
fn an_existing_database_gets_the_journal_and_follows_a_restore() {
    let Some(postgres) = PostgresServer::start(&[]) else { return };
    let dir = tempfile::tempdir().unwrap();
    let [node] = create_cluster(dir.path());
    node.configure(|config| config.postgres = Some(postgres.settings(ServerRole::Write)));
    let server = node.serve();
    let has_views = || postgres.rows("SELECT to_regclass('medproof.stock_balances') IS NOT NULL") == ["t"];
    let wait_for = |sql: &str, rows: &[&str]| wait_until(sql, || has_views() && postgres.rows(sql) == rows);
    let batch = "--product 4:CN-H001-0007 --lot B1";
    let details = "--name-zh 洗剂 --name-en Lotion --holder Hospital --form lotion --strength 1 --pack-size 1";
    node.json(&format!("medicine add --product 4:CN-H001-0007 {details}"));
    node.json(&format!("lot add {batch} --expiry {}", calendar::expiry_date()));
    wait_for("SELECT lot FROM medproof.lots", &["B1"]);
    drop(server);

    // Without the journal's tables and views, the database has exactly the released schema.
    postgres.rows("DROP TABLE medproof_rows.stock_entry, medproof_rows.stock_sent CASCADE");
    let versions = postgres.rows("SELECT since FROM medproof_rows.lot");
    let _server = node.serve();
    node.json("stock wards --add ICU");
    node.json(&format!("stock receive {batch} --quantity 40 --supplier Example"));
    node.json(&format!("stock move {batch} --quantity 10 --to ICU"));
    let balances = "SELECT quantity FROM medproof.stock_balances ORDER BY site";
    wait_for(balances, &["30", "10"]);
    let journal = postgres.rows("SELECT number, kind, change, supplier FROM medproof.stock_journal ORDER BY 1");
    assert_eq!(journal, ["1|receipt|40|Example", "2|move|-10|", "3|move|10|"]);
    assert_eq!(postgres.rows("SELECT since FROM medproof_rows.lot"), versions, "the other rows were not rebuilt");
    assert_eq!(postgres.rows("SELECT version FROM medproof_rows.head"), ["1"]);
    let report = node.json("stock balance --from 2000-01-01");
    let columns = ["received", "moved_in", "moved_out", "on_hand"];
    let rows = report["rows"].as_array().unwrap().iter();
    let rows: Vec<_> = rows.map(|row| columns.map(|name| row[name].to_string()).join("|")).collect();
    let sums = postgres.rows(
        "SELECT sum(change * (kind = 'receipt')::int), sum(greatest(change, 0) * (kind = 'move')::int),
         sum(greatest(-change, 0) * (kind = 'move')::int), sum(change) FROM medproof.stock_journal GROUP BY site ORDER BY site",
    );
    assert_eq!(rows, sums);

    // After a restore, the database has entries that the node lacks.
    postgres.rows("UPDATE medproof_rows.stock_entry SET change = 1; UPDATE medproof_rows.stock_sent SET number = 9");
    wait_for(balances, &["30", "10"]);
}

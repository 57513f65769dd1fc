//! Nodes with real PostgreSQL and S3 servers, as `docs/en/operating/scale.md` describes them.

mod archive;
mod cluster;
mod doctor;
mod expected;
mod failover;
mod kills;
mod manual;
mod object_client;
mod postgres_reader;
mod random;
pub(crate) mod s3_model;
mod safety_list;
mod stock_journal;

use crate::servers::{PASSWORD, postgres::PostgresServer, stdout_of};
use std::process::Command;

const PAGE: &str =
    concat!(include_str!("../../../docs/en/operating/scale.md"), include_str!("../../../docs/reference/sql-views.md"));
const CHINESE_PAGE: &str = concat!(
    include_str!("../../../docs/zh/operating/scale.md"),
    include_str!("../../../docs/reference/sql-views.zh.md")
);

/// Returns the code block in the manual that contains `text`, and asserts that the Chinese page has
/// the same block.
fn code_block(text: &str) -> &'static str {
    let block = PAGE.split("```").skip(1).step_by(2).find(|block| block.contains(text)).expect(text);
    assert!(CHINESE_PAGE.contains(&block.replace("name_en", "name_zh")), "{block}");
    block.split_once('\n').unwrap().1
}

/// Moves a table partition from the `first` PostgreSQL server to the `second`, using the documented commands.
fn move_partition(first: &PostgresServer, second: &PostgresServer) {
    let variables = [("FIRST", first.url()), ("SECOND", second.url()), ("PGPASSWORD", PASSWORD.into())];
    stdout_of(Command::new("bash").args(["-eo", "pipefail", "-c", code_block("pg_dump")]).envs(variables));
    let sql = code_block("postgres_fdw").replace("db2.example", "127.0.0.1").replace("5432", &second.port.to_string());
    first.rows(&sql.replace("PASSWORD", PASSWORD));
}

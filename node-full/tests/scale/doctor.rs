//! `medproof doctor` against databases that are set up in different ways.

use crate::{
    servers::{credentials_dir, postgres::PostgresServer},
    testnet::NodeHandle,
};
use medproof_basics::config::{
    PostgresConfig,
    ServerRole::{Read, Write},
};
use std::{fs, net::TcpListener};

#[test]
fn doctor_finds_what_would_stop_a_writer_or_reader() {
    let Some(postgres) = PostgresServer::start(&[]) else { return };
    let dir = tempfile::tempdir().unwrap();
    let node = NodeHandle::with_own_chain(dir.path());
    let check = |role, sql: &str, expected: &str| {
        postgres.rows(sql);
        let settings = PostgresConfig { url: postgres.url(), ..postgres.settings(role) };
        node.configure(|config| config.postgres = Some(settings));
        let found = node.doctor("postgres");
        assert!(found.contains(expected), "{sql}: {found}");
    };
    check(Read, "", "node.postgres.behind");
    check(Write, "REVOKE CREATE ON DATABASE medproof FROM medproof", "permission denied");
    check(Write, "GRANT CREATE ON DATABASE medproof TO medproof", "passed");
    assert_eq!(postgres.rows("SELECT to_regnamespace('medproof_rows') IS NULL"), ["t"], "doctor changes nothing");
    node.json("postgres rebuild");
    check(Write, "ALTER ROLE medproof SET default_transaction_read_only = on", "node.postgres.role");
    check(Write, "ALTER ROLE medproof RESET ALL", "passed");
    check(Write, "REVOKE TRUNCATE ON medproof_rows.lot FROM medproof", "`TRUNCATE` name=`medproof_rows.lot`");
    check(Read, "", "passed");
    check(Read, "REVOKE INSERT ON medproof_rows.epcis FROM medproof", "node.postgres.privilege");
    fs::remove_file(node.data.join("keys/member-1-1.key")).unwrap();
    check(Read, "", "passed");
    check(Read, "REVOKE SELECT ON medproof_rows.step FROM medproof", "permission denied for table step");
}

#[test]
fn connection_strings_of_libpq_work() {
    let Some(postgres) = PostgresServer::start(&[]) else { return };
    let (dir, silent) = (credentials_dir(), TcpListener::bind("127.0.0.1:0").unwrap());
    let node = NodeHandle::with_own_chain(dir.path());
    fs::copy(postgres.settings(Write).authorities.unwrap(), dir.path().join("it's 证书.pem")).unwrap();
    postgres.rows("CREATE DATABASE latin OWNER medproof ENCODING LATIN1 TEMPLATE template0");
    let (url, port, folder) = (postgres.url(), postgres.port, dir.path().display());
    for (url, expected) in [
        (
            format!("{url}?sslrootcert={folder}/it's%20证书.pem&sslmode=verify-full&target_session_attrs=primary"),
            "passed",
        ),
        (
            format!(
                r"host=127.0.0.1 sslrootcert = '{folder}/it\'s 证书.pem'  port={port} user=medproof sslmode='verify-ca'"
            ),
            "passed",
        ),
        (format!("{url}?sslrootcert={folder}/certificate.pem"), "invalid peer certificate"),
        (format!("{url}?sslrootcert=system"), "invalid peer certificate"),
        (format!("{url}?sslrootcert={folder}/absent.pem"), "absent.pem"),
        (format!("{url}?sslcrl=revoked.pem"), "unknown option `sslcrl`"),
        (format!("{url}?dbname=latin"), "LATIN1"),
        (format!("host=127.0.0.1 port={port},{port}"), "node.postgres.hosts"),
        (url.replace('@', &format!("@{},", silent.local_addr().unwrap())), "passed"),
    ] {
        let settings = PostgresConfig { url: url.clone(), authorities: None, ..postgres.settings(Write) };
        node.configure(|config| config.postgres = Some(settings));
        let found = node.doctor("postgres");
        assert!(found.contains(expected), "{url}: {found}");
    }
}

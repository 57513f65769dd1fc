//! A PostgreSQL server with the database `medproof`, whose owner has a password and is not a superuser.

use super::{PASSWORD, ServerProcess, credentials_dir, find_executable, free_port, pgbouncer::PgBouncer, stdout_of};
use medproof_basics::config::{self, ServerRole};
use std::{
    env, fs,
    os::unix::{fs::chown, process::CommandExt},
    path::Path,
    process::Command,
    time::Duration,
};

pub(crate) struct PostgresServer {
    pub(crate) server: ServerProcess,
    pub(crate) port: u16,
    pooler: Option<PgBouncer>,
    dir: tempfile::TempDir,
}

impl PostgresServer {
    /// Starts the server. `settings` are flags such as `--shared_buffers=1GB`.
    pub(crate) fn start(settings: &[&str]) -> Option<Self> {
        let (mut init, dir) = (without_root(&find_executable("initdb")?), server_dir());
        fs::write(dir.path().join("first"), PASSWORD).unwrap();
        stdout_of(
            init.args("-D data -U postgres -E UTF8 --no-locale --no-sync -A scram-sha-256 --pwfile first".split(' '))
                .current_dir(&dir),
        );
        let postgres = Self::serve(dir, settings)?;
        let user = format!("CREATE USER medproof PASSWORD '{PASSWORD}'");
        stdout_of(psql(postgres.port, "postgres").args(["-c", &user, "-c", "CREATE DATABASE medproof OWNER medproof"]));
        Some(postgres)
    }

    /// Starts a streaming standby of this server, with the same certificate.
    pub(crate) fn standby(&self) -> Self {
        let (mut copy, dir) = (without_root(&find_executable("pg_basebackup").unwrap()), server_dir());
        for name in ["certificate.pem", "key.pem"] {
            fs::copy(self.dir.path().join(name), dir.path().join(name)).unwrap();
        }
        copy.args("-D data --write-recovery-conf --no-sync --checkpoint fast -d".split(' '));
        copy.arg(format!("host=127.0.0.1 port={} user=postgres password={PASSWORD} sslmode=disable", self.port));
        stdout_of(copy.current_dir(&dir));
        Self::serve(dir, &["--wal_retrieve_retry_interval=200"]).unwrap()
    }

    /// Puts PgBouncer between the nodes and this server.
    pub(crate) fn pooled(mut self) -> Option<Self> {
        if self.pooler.is_none() {
            self.pooler = Some(PgBouncer::start(self.port, self.dir.path())?);
        }
        Some(self)
    }

    /// Returns the host and port to which nodes connect.
    pub(crate) fn address(&self) -> String {
        format!("127.0.0.1:{}", self.pooler.as_ref().map_or(self.port, |pooler| pooler.port))
    }

    fn serve(dir: tempfile::TempDir, settings: &[&str]) -> Option<Self> {
        let (mut run, port) = (without_root(&find_executable("postgres")?), free_port());
        run.args([
            "-D",
            "data",
            "-h",
            "127.0.0.1",
            "-k",
            "",
            "-p",
            &port.to_string(),
            "--ssl=on",
            "--dynamic_shared_memory_type=mmap",
        ]);
        run.args(["--ssl_cert_file=../certificate.pem", "--ssl_key_file=../key.pem"]).args(settings);
        let mut postgres = Self { server: ServerProcess::spawn(run, dir.path()), port, pooler: None, dir };
        postgres.run();
        if env::var_os("MEDPROOF_PGBOUNCER").is_some() { postgres.pooled() } else { Some(postgres) }
    }

    pub(crate) fn run(&mut self) {
        self.server.run_until(|| psql(self.port, "postgres").args(["-c", ""]).output().unwrap().status.success());
    }

    /// Runs `sql` as the superuser and returns the rows, with columns separated by `|`.
    pub(crate) fn rows(&self, sql: &str) -> Vec<String> {
        stdout_of(psql(self.port, "medproof").args(["-c", sql])).lines().map(String::from).collect()
    }

    /// Returns the transactions per second of `pgbench -N` over 64 connections.
    pub(crate) fn pgbench(&self, duration: Duration) -> f64 {
        let run = |flags: String| {
            let mut pgbench = Command::new(find_executable("pgbench").unwrap());
            stdout_of(pgbench.args(flags.split(' ')).arg(self.url() + "?sslmode=disable").env("PGPASSWORD", PASSWORD))
        };
        run("--initialize --quiet --scale 2".into());
        let report = run(match duration.as_secs() {
            // On a busy machine, a short run can end before all clients have connected.
            0 => "-N --transactions 20".into(),
            seconds => format!("-N --client 64 --jobs 2 --time {seconds}"),
        });
        report.lines().find_map(|line| line.strip_prefix("tps = ")?.split(' ').next()?.parse().ok()).unwrap()
    }

    pub(crate) fn url(&self) -> String {
        format!("postgresql://medproof@127.0.0.1:{}/medproof", self.port)
    }

    /// Returns the `[postgres]` configuration for a node with the given role. A node with the write role connects over
    /// TLS.
    pub(crate) fn settings(&self, role: ServerRole) -> config::PostgresConfig {
        let (file, tls) =
            (|name| Some(self.dir.path().join(name)), if role == ServerRole::Write { "?sslmode=require" } else { "" });
        config::PostgresConfig {
            url: format!("postgresql://medproof@{}/medproof{tls}", self.address()),
            role,
            password_file: file("secret"),
            authorities: file("certificate.pem"),
        }
    }
}

/// Creates a command for a server that refuses to run as root.
pub(super) fn without_root(program: &Path) -> Command {
    let mut command = Command::new(program);
    if rustix::process::geteuid().is_root() {
        command.uid(NOBODY).gid(NOBODY);
    }
    command
}

fn server_dir() -> tempfile::TempDir {
    let dir = credentials_dir();
    if rustix::process::geteuid().is_root() {
        for name in ["", "certificate.pem", "key.pem"] {
            chown(dir.path().join(name), Some(NOBODY), None).unwrap();
        }
    }
    dir
}

fn psql(port: u16, database: &str) -> Command {
    let mut psql = Command::new(find_executable("psql").unwrap());
    psql.arg("-XAtq")
        .arg(format!("postgresql://postgres@127.0.0.1:{port}/{database}?sslmode=disable"))
        .env("PGPASSWORD", PASSWORD);
    psql
}

const NOBODY: u32 = 65_534;

//! A PostgreSQL server with the database `medproof`, whose owner has a password and is not a superuser.

use super::{PASSWORD, ServerProcess, credentials_dir, find_executable, free_port, stdout_of};
use medproof_basics::config::{self, ServerRole};
use std::{
    fs,
    os::unix::{fs::chown, process::CommandExt},
    process::Command,
    time::Duration,
};

pub(crate) struct PostgresServer {
    pub(crate) server: ServerProcess,
    pub(crate) port: u16,
    dir: tempfile::TempDir,
}

impl PostgresServer {
    /// Starts the server. `settings` are flags such as `--shared_buffers=1GB`.
    pub(crate) fn start(settings: &[&str]) -> Option<Self> {
        let (mut init, mut run) =
            (Command::new(find_executable("initdb")?), Command::new(find_executable("postgres")?));
        let (dir, port) = (credentials_dir(), free_port());
        // PostgreSQL refuses to run as root.
        if rustix::process::geteuid().is_root() {
            ["", "certificate.pem", "key.pem"]
                .iter()
                .for_each(|name| chown(dir.path().join(name), Some(NOBODY), None).unwrap());
            init.uid(NOBODY).gid(NOBODY);
            run.uid(NOBODY).gid(NOBODY);
        }
        fs::write(dir.path().join("first"), PASSWORD).unwrap();
        stdout_of(
            init.args("-D data -U postgres -E UTF8 --no-locale --no-sync -A scram-sha-256 --pwfile first".split(' '))
                .current_dir(&dir),
        );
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
        let mut postgres = Self { server: ServerProcess::spawn(run, dir.path()), port, dir };
        postgres.run();
        let user = format!("CREATE USER medproof PASSWORD '{PASSWORD}'");
        stdout_of(psql(port, "postgres").args(["-c", &user, "-c", "CREATE DATABASE medproof OWNER medproof"]));
        Some(postgres)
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
        let report = run(format!("-N --client 64 --jobs 2 --time {}", duration.as_secs().max(1)));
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
            url: self.url() + tls,
            role,
            password_file: file("secret"),
            authorities: file("certificate.pem"),
        }
    }
}

fn psql(port: u16, database: &str) -> Command {
    let mut psql = Command::new(find_executable("psql").unwrap());
    psql.arg("-XAtq")
        .arg(format!("postgresql://postgres@127.0.0.1:{port}/{database}?sslmode=disable"))
        .env("PGPASSWORD", PASSWORD);
    psql
}

const NOBODY: u32 = 65_534;

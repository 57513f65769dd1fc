//! PgBouncer in transaction mode, without its support for prepared statements.

use super::{PASSWORD, ServerProcess, find_executable, free_port, postgres::without_root, stdout_of};
use std::{fs, net::TcpStream, path::Path, process::Command};

pub(crate) struct PgBouncer {
    pub(crate) port: u16,
    _server: ServerProcess,
}

impl PgBouncer {
    /// Starts a pooler for the database at `target_port`. `credentials` is that server's folder.
    pub(crate) fn start(target_port: u16, credentials: &Path) -> Option<Self> {
        let (program, dir, port) = (find_executable("pgbouncer")?, credentials.join("pgbouncer"), free_port());
        let version = stdout_of(Command::new(&program).arg("--version"));
        let has_statements = version.split('.').nth(1).unwrap().parse::<u32>().unwrap() >= 21;
        let statements = if has_statements { "max_prepared_statements = 0" } else { "" };
        let settings = format!(
            "[databases]
medproof = host=127.0.0.1 port={target_port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = {port}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = users.txt
client_tls_sslmode = allow
client_tls_cert_file = ../certificate.pem
client_tls_key_file = ../key.pem
pool_mode = transaction
min_pool_size = {POOL_SIZE}
default_pool_size = {POOL_SIZE}
server_round_robin = 1
server_login_retry = 1
{statements}
"
        );
        fs::create_dir(&dir).unwrap();
        fs::write(dir.join("pgbouncer.ini"), settings).unwrap();
        fs::write(dir.join("users.txt"), format!("\"medproof\" \"{PASSWORD}\"\n")).unwrap();
        let mut run = without_root(&program);
        run.arg("pgbouncer.ini");
        let mut server = ServerProcess::spawn(run, &dir).killed_on_stop();
        server.run_until(|| TcpStream::connect(("127.0.0.1", port)).is_ok());
        Some(Self { port, _server: server })
    }
}

pub(crate) const POOL_SIZE: usize = 4;

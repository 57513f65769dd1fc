//! Third-party servers for tests. Each listens on loopback and stops when its handle is dropped. `cargo xtask setup
//! servers` installs them.
//!
//! With `MEDPROOF_PGBOUNCER=1`, nodes reach every database through PgBouncer. With `MEDPROOF_SEAWEEDFS=1`, the S3 server
//! is SeaweedFS.
#![allow(dead_code, reason = "tests and the benchmark each use a part of it")]

pub(crate) mod pgbouncer;
pub(crate) mod postgres;
pub(crate) mod s3;
mod seaweedfs;

use std::{
    env, fs,
    net::{SocketAddr, TcpListener, UdpSocket},
    ops::Range,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::{self, Child, Command, Stdio},
    sync::Mutex,
    time::{Duration, Instant},
};

pub(crate) const PASSWORD: &str = "pass/word+1";

/// Ports below the ephemeral range of Linux and macOS, so that neither port 0 nor an outgoing connection gets one.
const RESERVABLE_PORTS: Range<u16> = 20_000..32_000;

/// A process that can be killed and restarted.
pub(crate) struct ServerProcess {
    child: Child,
    command: Command,
    log: PathBuf,
    stop_signal: &'static str,
}

impl ServerProcess {
    pub(crate) fn spawn(mut command: Command, dir: &Path) -> Self {
        let log = dir.join("server.log");
        let file = fs::File::create(&log).unwrap();
        command.stdin(Stdio::null()).stdout(file.try_clone().unwrap()).stderr(file).current_dir(dir);
        Self { child: command.spawn().unwrap(), command, log, stop_signal: "-INT" }
    }

    /// Makes [`Self::stop`] kill the process, for servers whose shutdown waits for clients.
    pub(crate) fn killed_on_stop(mut self) -> Self {
        self.stop_signal = "-KILL";
        self
    }

    /// Waits until `is_ready` returns true, and restarts the process whenever it exits. Starting can fail if the
    /// previous process was killed and has not released its resources yet.
    pub(crate) fn run_until(&mut self, is_ready: impl Fn() -> bool) {
        let start = Instant::now();
        loop {
            if self.child.try_wait().unwrap().is_some() {
                self.child = self.command.spawn().unwrap();
            } else if is_ready() {
                return;
            }
            assert!(start.elapsed().as_secs() < 120, "{:?}: {}", self.command, self.log());
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    /// Kills the process and its children.
    pub(crate) fn kill(&mut self) {
        let id = self.child.id().to_string();
        // Suspend the process first, so that its list of children cannot change. Otherwise it could fork a new child,
        // or reap one and free that PID for reuse.
        self.signal("-STOP");
        let children = Command::new("pgrep").args(["-P", &id]).output().unwrap().stdout;
        Command::new("kill")
            .arg("-KILL")
            .args(String::from_utf8(children).unwrap().split_whitespace())
            .arg(id)
            .status()
            .unwrap();
        self.child.wait().unwrap();
    }

    pub(crate) fn stop(&mut self) {
        if self.child.try_wait().unwrap().is_none() {
            self.signal(self.stop_signal);
            self.child.wait().unwrap();
        }
    }

    pub(crate) fn log(&self) -> String {
        fs::read_to_string(&self.log).unwrap()
    }

    fn signal(&self, signal: &str) {
        Command::new("kill").args([signal, &self.child.id().to_string()]).status().unwrap();
    }
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        self.stop();
        if std::thread::panicking() {
            let log = self.log();
            let last: Vec<&str> = log.lines().filter(|line| !line.contains("medproof::http")).rev().take(8).collect();
            println!("-- {}, last line first\n{}", self.log.display(), last.join("\n"));
        }
    }
}

/// Finds an executable on `PATH` or in Debian's install locations. If it is missing, notes that in the test report and
/// returns `None`.
pub(crate) fn find_executable(name: &str) -> Option<PathBuf> {
    let debian = fs::read_dir("/usr/lib/postgresql")
        .into_iter()
        .flatten()
        .map(|version| version.unwrap().path().join("bin"))
        .max();
    let path = env::var_os("PATH").unwrap_or_default();
    let folders = debian.into_iter().chain(env::split_paths(&path)).chain(["/usr/sbin".into()]);
    let found = folders.map(|folder| folder.join(name)).find(|program| program.exists());
    if found.is_none() {
        medproof_tests::report::absent(name);
    }
    found
}

/// Reserves a TCP port until this process ends, for a server that cannot bind port 0 or must restart on the same port.
///
/// The UDP port with the same number is the lock that keeps other tests away, also those in other processes.
pub(crate) fn free_port() -> u16 {
    static LOCKS: Mutex<Vec<UdpSocket>> = Mutex::new(Vec::new());
    let reserve = |port| {
        let lock = UdpSocket::bind(("127.0.0.1", port)).ok()?;
        TcpListener::bind(("127.0.0.1", port)).ok()?;
        LOCKS.lock().unwrap().push(lock);
        Some(port)
    };
    // Each process starts elsewhere, so that a port is not reused while an earlier test's peers may still dial it.
    let offset = process::id() as usize % RESERVABLE_PORTS.len();
    RESERVABLE_PORTS.skip(offset).chain(RESERVABLE_PORTS).find_map(reserve).unwrap()
}

/// Returns the loopback address of a [`free_port`].
pub(crate) fn free_address() -> SocketAddr {
    SocketAddr::from(([127, 0, 0, 1], free_port()))
}

/// Creates a temporary directory with three files: the password in `secret`, and a TLS certificate and key for
/// 127.0.0.1 in `certificate.pem` and `key.pem`.
pub(crate) fn credentials_dir() -> tempfile::TempDir {
    let dir = tempfile::Builder::new().permissions(fs::Permissions::from_mode(0o755)).tempdir().unwrap();
    let generated = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    // Write the secret with a BOM and CRLF, as a Windows editor would.
    for (name, text) in [
        ("secret", format!("\u{feff}{PASSWORD}\r\n")),
        ("certificate.pem", generated.cert.pem()),
        ("key.pem", generated.signing_key.serialize_pem()),
    ] {
        medproof_basics::folder::write_private(&dir.path().join(name), text.as_bytes()).unwrap();
    }
    dir
}

/// Runs a command that must succeed and returns its standard output.
pub(crate) fn stdout_of(command: &mut Command) -> String {
    let output = command.stdin(Stdio::null()).output().unwrap();
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

//! `cargo xtask dist`: builds the node as one static binary with embedded pages, checks its size and memory limits,
//! and packages it.

use crate::bindings::recreate_dir;
use crate::setup::{self, Prerequisite};
use crate::{Result, command, debian, expect_no_arguments, machine, paths, reproduce, sbom, table, web, web_tools};
use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

/// A build target and its C compiler, which `ring` needs for its assembly and C code.
struct BuildTarget {
    target: &'static str,
    compiler: &'static str,
    /// The Debian packages that provide the compiler and its headers.
    packages: &'static str,
}

const BUILDS: [BuildTarget; 2] = [
    BuildTarget { target: "x86_64-unknown-linux-musl", compiler: "musl-gcc", packages: "musl-tools" },
    BuildTarget {
        target: "aarch64-unknown-linux-musl",
        compiler: "aarch64-linux-gnu-gcc",
        packages: "gcc-aarch64-linux-gnu libc6-dev-arm64-cross",
    },
];

/// A measured value and its limit.
struct Measurement {
    label: &'static str,
    value: u64,
    limit: Option<u64>,
}

/// Linker flags that make the binary smaller: they merge identical functions and pack the relocations. A static program
/// relocates itself, so only Rust's own musl must know the packed format.
const LINKER_FLAGS: &str = "['-Clink-arg=--icf=all','-Clink-arg=--pack-dyn-relocs=relr']";

/// The time to wait before a node counts as idle.
const IDLE_DELAY: Duration = Duration::from_secs(10);

/// The maximum time to wait for a node to start listening. Generating the demo data takes a minute.
const START_TIMEOUT: Duration = Duration::from_secs(600);

pub(crate) fn task(arguments: &[&str]) -> Result {
    if let ["--program", program] = arguments {
        return debian::build(&[std::path::absolute(program)?]);
    }
    expect_no_arguments(arguments)?;
    let needs: Vec<&Prerequisite> =
        web_tools::NEEDS.iter().copied().chain([&setup::MUSL, &setup::CARGO_CYCLONEDX]).collect();
    setup::provide(&needs)?;
    let pages = web::build()?;
    machine::print();
    sbom::write(&paths::target().join("dist/bills"))?;
    let (mut rows, mut programs, mut is_over) = (Vec::new(), Vec::new(), false);
    for build in BUILDS {
        if !build.has_compiler() {
            println!("  {} is left out: `sudo apt-get install {}` brings its compiler", build.target, build.packages);
            continue;
        }
        let program = build.program(&pages)?;
        for measurement in build.measure(&program, &pages)? {
            is_over |= measurement.limit.is_some_and(|limit| measurement.value > limit);
            rows.push(measurement.row(build.target));
        }
        println!("  {} is in {}", build.target, program.display());
        programs.push(program);
    }
    if debian::is_available() {
        debian::build(&programs)?;
    } else {
        println!("  the Debian package is left out: it needs `dpkg-deb`");
    }
    table::print("The node, to be handed out", &["target", "what", "measured", "at most"], &rows);
    if is_over { Err("the node is larger than it may be".into()) } else { Ok(()) }
}

impl BuildTarget {
    /// Builds the binary with `pages` embedded.
    fn program(&self, pages: &Path) -> Result<PathBuf> {
        if !setup::has_library(self.target) {
            command::run(command::program("rustup").args(["target", "add", self.target]))?;
        }
        let name = self.target.replace('-', "_");
        let mut cargo = command::cargo();
        cargo.args(["build", "--package", "medproof-node", "--bin", "medproof"]);
        cargo.args(["--release", "--target", self.target]).args(reproduce::path_remapping(self.target)?);
        cargo.arg("--config").arg(format!("target.{}.rustflags={LINKER_FLAGS}", self.target));
        cargo.arg("--config").arg(paths::root().join("node-full/dist.toml"));
        cargo.env("MEDPROOF_WEB", pages);
        cargo.env(format!("CC_{name}"), self.compiler);
        // Rust ships musl's libraries and the `rust-lld` linker, so only the C compiler must be installed separately.
        cargo.env(format!("CARGO_TARGET_{}_LINKER", name.to_uppercase()), "rust-lld");
        command::run(&mut cargo)?;
        Ok(paths::target().join(self.target).join("release/medproof"))
    }

    /// Returns true if a C compiler and headers for the target are installed.
    fn has_compiler(&self) -> bool {
        let nothing = ["-x", "c", "-c", "-include", "stdint.h", "-o", "/dev/null", "/dev/null"];
        command::succeeds(command::program(self.compiler).args(nothing))
    }

    /// Returns true if the binary can run on this machine.
    fn is_native(&self) -> bool {
        self.target.starts_with(std::env::consts::ARCH)
    }

    fn measure(&self, program: &Path, pages: &Path) -> Result<Vec<Measurement>> {
        let headers = command::stdout(command::program("readelf").arg("--program-headers").arg(program))?;
        if headers.contains("INTERP") {
            return Err(format!("{} is not static", program.display()).into());
        }
        let mut measurements = vec![
            Measurement {
                label: "bytes, static and stripped",
                value: fs::metadata(program)?.len(),
                limit: Some(80_000_000),
            },
            Measurement { label: "crates", value: self.crates()?, limit: None },
        ];
        if self.is_native() {
            let (idle, demo) = (idle_kib(program, pages)?, demo_kib(program)?);
            measurements.push(Measurement { label: "KiB of memory, idle", value: idle, limit: Some(100 * 1024) });
            measurements.push(Measurement {
                label: "KiB of memory, demonstration",
                value: demo,
                limit: Some(256 * 1024),
            });
        }
        Ok(measurements)
    }

    /// Counts the crates in the binary.
    fn crates(&self) -> Result<u64> {
        let mut tree = command::cargo();
        tree.args([
            "tree",
            "--package",
            "medproof-node",
            "--edges",
            "normal",
            "--prefix",
            "none",
            "--target",
            self.target,
        ]);
        let tree = command::stdout(&mut tree)?;
        // cargo marks repeated crates with `(*)`.
        let names: std::collections::BTreeSet<&str> =
            tree.lines().map(|line| line.trim_end_matches(" (*)")).filter(|line| !line.is_empty()).collect();
        Ok(names.len() as u64)
    }
}

impl Measurement {
    fn row(&self, target: &str) -> Vec<String> {
        let limit = self.limit.map(|limit| limit.to_string()).unwrap_or_default();
        vec![target.into(), self.label.into(), self.value.to_string(), limit]
    }
}

/// Returns the resident memory of a new idle node after it has served its page once.
fn idle_kib(program: &Path, pages: &Path) -> Result<u64> {
    let data = data_folder("idle")?;
    command::run(medproof(program, &data).arg("init"))?;
    let config = data.join("config.toml");
    let text = fs::read_to_string(&config)?;
    fs::write(&config, text.replace("127.0.0.1:7410", "127.0.0.1:0").replace("127.0.0.1:7411", "127.0.0.1:0"))?;
    let running = RunningNode::start(medproof(program, &data).arg("run"), &data)?;
    let shown = page(&data)?;
    if !shown.ends_with(&fs::read(pages.join("index.html"))?) {
        return Err("the node does not show the page that was built in".into());
    }
    thread::sleep(IDLE_DELAY);
    running.status_kib("VmRSS:")
}

/// Returns the peak memory, in KiB, of a node that generates the demo data and the proofs for its example scans.
fn demo_kib(program: &Path) -> Result<u64> {
    let data = data_folder("demo")?;
    let mut demo = medproof(program, &data);
    let running =
        RunningNode::start(demo.args(["demo", "--listen", "127.0.0.1:0", "--consensus", "127.0.0.1:0"]), &data)?;
    running.status_kib("VmHWM:")
}

/// Returns the path for a new data directory inside an emptied parent directory.
fn data_folder(name: &str) -> Result<PathBuf> {
    let folder = paths::target().join("dist").join(name);
    recreate_dir(&folder)?;
    Ok(folder.join("data"))
}

/// Fetches `/` from the node whose data directory is `data`, and returns the raw HTTP response.
fn page(data: &Path) -> Result<Vec<u8>> {
    let run = fs::read_to_string(data.join("run.json"))?;
    let address = run.split('"').find_map(|word| word.strip_prefix("http://")).ok_or("run.json names no address")?;
    let (mut stream, mut response) = (TcpStream::connect(address)?, Vec::new());
    stream.write_all(format!("GET / HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n").as_bytes())?;
    stream.read_to_end(&mut response)?;
    Ok(response)
}

fn medproof(program: &Path, data: &Path) -> Command {
    let mut medproof = command::program(&program.display().to_string());
    medproof.arg("--data").arg(data);
    medproof
}

/// A running node process. It is killed on drop.
struct RunningNode(Child);

impl RunningNode {
    /// Starts a node and waits for `run.json`, which it writes once it is listening.
    fn start(node: &mut Command, data: &Path) -> Result<Self> {
        let mut running = Self(node.stdout(Stdio::null()).spawn()?);
        let begin = Instant::now();
        while !data.join("run.json").exists() {
            if let Some(status) = running.0.try_wait()? {
                return Err(format!("the node ended: {status}").into());
            }
            if begin.elapsed() > START_TIMEOUT {
                return Err("the node does not listen".into());
            }
            thread::sleep(Duration::from_millis(50));
        }
        Ok(running)
    }

    fn status_kib(&self, name: &str) -> Result<u64> {
        let status = fs::read_to_string(format!("/proc/{}/status", self.0.id()))?;
        let value = status.lines().find_map(|line| line.strip_prefix(name)).unwrap_or_default();
        value.trim().trim_end_matches(" kB").parse().map_err(|_| format!("the kernel does not tell {name}").into())
    }
}

impl Drop for RunningNode {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

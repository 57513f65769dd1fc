//! A real local node that holds the medicines, lots and packs from the table of scans.

use super::ScanCase;
use medproof_core::{
    plain,
    scan::{ParseMode, parse},
};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    io::{BufRead, BufReader, Read, Write},
    iter,
    net::TcpStream,
    path::PathBuf,
    process::{Child, Command, Output, Stdio},
};

/// A node process with its own data directory. It stops on drop.
#[derive(Debug)]
pub struct NodeProcess {
    program: String,
    folder: PathBuf,
    process: Option<Child>,
    /// The host and port of the HTTP API.
    pub address: String,
    /// The trust anchor for clients.
    pub anchor: Vec<u8>,
    /// A machine token that allows verdict requests.
    token: String,
}

impl NodeProcess {
    /// Starts the node binary `program` and imports the packs that `cases` expect.
    pub fn start(program: &str, cases: &[ScanCase]) -> Self {
        let folder = std::env::temp_dir().join(format!("medproof-scans-{}", std::process::id()));
        fs::create_dir_all(&folder).expect("a folder");
        let (address, anchor, token) = Default::default();
        let mut node = Self { program: program.into(), folder, process: None, address, anchor, token };
        node.run_ok(&["init", "--name", "Hospital"]);
        fs::write(node.folder.join("data/config.toml"), CONFIG).expect("written");
        let mut process = node.command(&["run"]).stdout(Stdio::piped()).spawn().expect("the node starts");
        BufReader::new(process.stdout.as_mut().expect("a pipe")).read_line(&mut String::new()).expect("a line");
        node.process = Some(process);
        let run: Value =
            serde_json::from_slice(&fs::read(node.folder.join("data/run.json")).expect("read")).expect("JSON");
        node.address = run["api"].as_str().expect("an address").trim_start_matches("http://").into();
        node.anchor = fs::read(node.folder.join("data/anchor.mpanchor")).expect("an anchor");
        node.token = node.run_ok(&["token", "--subject", "scans", "--staff", "machine"]).trim().into();
        for (scheme, heading) in [("1", "GTIN"), ("2", "PZN")] {
            let list = node.folder.join("list.csv");
            fs::write(&list, list_of(cases, scheme, heading)).expect("written");
            node.run_ok(&["import", &list.display().to_string(), "--yes"]);
        }
        node
    }

    /// Runs a command of the node binary.
    pub fn call(&self, arguments: &[&str]) -> Output {
        self.command(arguments).output().expect("the program runs")
    }

    /// Sends a POST request and returns the response body, regardless of the status.
    pub fn post(&self, path: &str, body: &Value) -> Vec<u8> {
        let (body, mut response) = (body.to_string(), Vec::new());
        let mut stream = TcpStream::connect(&self.address).expect("the node listens");
        write!(
            stream,
            "POST {path} HTTP/1.0\r\nHost: {}\r\nAuthorization: Bearer {}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
            self.address, self.token, body.len()
        )
        .and_then(|()| stream.read_to_end(&mut response))
        .expect("the node answers");
        let end = response.windows(4).position(|part| part == b"\r\n\r\n").expect("headers");
        response.split_off(end + 4)
    }

    fn run_ok(&self, arguments: &[&str]) -> String {
        let output = self.call(arguments);
        let text = String::from_utf8_lossy(&[output.stdout.as_slice(), &output.stderr].concat()).into_owned();
        assert!(output.status.success(), "{arguments:?}: {text}");
        text
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.program);
        command.args(arguments).env("MEDPROOF_DATA", self.folder.join("data")).env("LANG", "C.UTF-8");
        command.env("MEDPROOF_LOG", "off").stdin(Stdio::null());
        command
    }
}

impl Drop for NodeProcess {
    fn drop(&mut self) {
        // Ignore errors, because the node process may have exited already.
        let _ = self.process.as_mut().map(|process| (process.kill(), process.wait()));
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// The node configuration. The quota is raised because the clients request proofs much faster than people do.
const CONFIG: &str =
    "[api]\nlisten = \"127.0.0.1:0\"\n[api.limits]\nexact = 10000\n[consensus]\nlisten = \"127.0.0.1:0\"\n";

/// Builds a manufacturer's CSV list of the packs that `cases` expect. Includes only product codes of the given scheme.
/// If a scan should stay ambiguous, the list has a pack for each interpretation.
fn list_of(cases: &[ScanCase], scheme: &str, heading: &str) -> String {
    let (mut expiries, mut rows) = (BTreeMap::new(), BTreeSet::new());
    for case in cases {
        let readings = parse(&case.scan, ParseMode::Tolerant).plausible();
        for reading in readings.iter().map(plain::Reading::from) {
            let is_wanted = case.expected.starts_with("ambiguous ") || case.matches_reading(&json!(reading));
            let Some((_, product)) = reading.products[0].split_once(':').filter(|(own, _)| is_wanted && *own == scheme)
            else {
                continue;
            };
            let (lot, serial) = (reading.lot.unwrap_or_else(|| "L5".into()), reading.serial.unwrap_or_default());
            // Use one expiry date per lot, even if its scans show different dates. The date must be in the future,
            // because an expired lot cannot be registered.
            let expiry = reading.expiry_day.unwrap_or_default().max(USUAL_EXPIRY).max(crate::calendar::today().0 + 30);
            let expiry = *expiries.entry((product.to_owned(), lot.clone())).or_insert(expiry) + SPREADSHEET_EPOCH;
            rows.insert([product.into(), "Medicine".into(), lot, expiry.to_string(), serial]);
        }
    }
    let quoted = |field: &String| format!("\"{}\"", field.replace('"', "\"\""));
    let rows = rows.iter().map(|row| row.each_ref().map(quoted).join(","));
    iter::once(format!("{heading},Name,Lot,Expiry,Serial")).chain(rows).collect::<Vec<_>>().join("\n")
}

/// The number of days from the spreadsheet epoch to 1970-01-01.
const SPREADSHEET_EPOCH: u32 = 25_569;

/// The expiry date in most of the scans, 2028-05-31, in days since 1970-01-01.
const USUAL_EXPIRY: u32 = 21_335;

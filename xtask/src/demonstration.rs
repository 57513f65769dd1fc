//! A small demo node for tests and samples. It runs the real binary on one simulated year of data, which is generated
//! once and then copied.

use crate::{Result, bindings, build_cache, command, paths, programs};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::sync::OnceLock;
use std::thread::sleep;
use std::time::{Duration, Instant, SystemTime};

/// A node that runs until it is stopped or dropped.
pub(crate) struct DemoNode {
    process: Child,
    data: PathBuf,
    /// The URL of its HTTP API.
    pub(crate) url: String,
}

/// Returns the directory with the demo data, and generates the data unless this program has done so within the hour.
/// Nodes must run on a copy of the directory, never on the original.
pub(crate) fn data() -> Result<&'static Path> {
    static DATA: OnceLock<PathBuf> = OnceLock::new();
    if let Some(data) = DATA.get() {
        return Ok(data);
    }
    let data = paths::target().join("demonstration");
    let program = programs::build(programs::NODE)?;
    // The year ends today, and its tokens expire after 12 hours.
    let hour = SystemTime::UNIX_EPOCH.elapsed()?.as_secs() / 3600;
    let key = format!("{:?} {hour} {:?}", fs::metadata(&program)?.modified()?, std::env::var_os("TZ"));
    build_cache::build_for_key(&data, &key, || {
        if data.exists() {
            fs::remove_dir_all(&data)?;
        }
        DemoNode::run(&program, data.clone(), Stdio::null())?.stop()
    })?;
    Ok(DATA.get_or_init(|| data))
}

impl DemoNode {
    /// Starts a node on a copy of the demo data and waits until it is listening.
    pub(crate) fn start() -> Result<Self> {
        Self::start_program(&programs::build(programs::NODE)?, &paths::target().join("samples/node"), Stdio::null())
    }

    /// Starts the node binary `program` on a copy of the demo data. The copy is placed in the directory `copy`, and
    /// standard output goes to `output`.
    pub(crate) fn start_program(program: &Path, copy: &Path, output: Stdio) -> Result<Self> {
        bindings::recreate_dir(copy)?;
        paths::copy(data()?, copy)?;
        // The file `signing/place` records where the data directory was created, and a validator refuses to sign
        // anywhere else. Remove the file so that the copy can sign.
        fs::remove_file(copy.join("signing/place"))?;
        let node = Self::run(program, copy.to_path_buf(), output)?;
        println!("a demonstration node answers at {}", node.url);
        Ok(node)
    }

    fn run(program: &Path, data: PathBuf, output: Stdio) -> Result<Self> {
        let mut program = command::program(&program.display().to_string());
        program.arg("--data").arg(&data).args(["demo", "--lots", "8", "--products", "20"]);
        program.args(["--listen", "127.0.0.1:0", "--consensus", "127.0.0.1:0"]);
        let process = program.env("MEDPROOF_LOG", "error").env("LANG", "C").stdout(output).spawn()?;
        let mut node = Self { process, data, url: String::new() };
        node.url = node.wait_for_url()?;
        Ok(node)
    }

    /// Waits until the node has written `run.json`, and returns the API URL from that file.
    fn wait_for_url(&mut self) -> Result<String> {
        let begin = Instant::now();
        while begin.elapsed() < START_TIMEOUT {
            if let Some(status) = self.process.try_wait()? {
                return Err(format!("the demonstration node ended: {status}").into());
            }
            if let Some(address) =
                fs::read_to_string(self.data.join("run.json")).ok().as_deref().and_then(parse_api_url)
            {
                return Ok(address.to_owned());
            }
            sleep(Duration::from_millis(50));
        }
        Err(format!("the demonstration node did not answer within {} s", START_TIMEOUT.as_secs()).into())
    }

    /// Returns the node's data directory.
    pub(crate) fn data(&self) -> &Path {
        &self.data
    }

    /// Returns the path of `demo.json`, which describes the demo and holds its staff tokens.
    pub(crate) fn demo_json(&self) -> PathBuf {
        self.data.join("demo.json")
    }

    /// Stops the node gracefully, so that it finishes writing.
    fn stop(mut self) -> Result {
        command::run(command::program("kill").arg(self.process.id().to_string()))?;
        let status = self.process.wait()?;
        if status.success() { Ok(()) } else { Err(format!("the demonstration node ended: {status}").into()) }
    }
}

impl Drop for DemoNode {
    fn drop(&mut self) {
        // Ignore errors, since the node may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Extracts the API URL from the text of `run.json`. Returns `None` while the file is incomplete.
fn parse_api_url(run: &str) -> Option<&str> {
    run.split_once("\"api\":\"")?.1.split_once('"').map(|(address, _)| address)
}

const START_TIMEOUT: Duration = Duration::from_secs(300);

#[cfg(test)]
mod tests {
    use super::parse_api_url;

    #[test]
    fn finds_the_address_in_a_whole_file_only() {
        assert_eq!(parse_api_url(r#"{"api":"http://127.0.0.1:9","pid":1}"#), Some("http://127.0.0.1:9"));
        assert_eq!(parse_api_url(r#"{"api":"http://127.0"#), None);
    }
}

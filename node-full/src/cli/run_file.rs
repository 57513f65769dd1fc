//! `run.json`: the running node's addresses, for other commands on this machine.

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use rustix::{
    io::Errno,
    process::{Pid, test_kill_process},
};
use serde::{Deserialize, Serialize};
use std::{
    fs,
    net::{SocketAddr, TcpStream},
    path::Path,
    time::Duration,
};

/// The contents of `run.json`.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct RunningNodeInfo {
    /// The API's URL.
    pub(crate) api: String,
    /// The URL for local commands: always loopback and without TLS.
    pub(crate) local: String,
    /// The consensus listen address.
    pub(crate) p2p: SocketAddr,
    /// The process id.
    pub(crate) pid: u32,
    /// The chain id, hexadecimal.
    pub(crate) chain_id: String,
    /// The node's validator key, in hexadecimal; `None` for a follower. The node votes with this key while it is in the
    /// validator set.
    #[serde(default)]
    pub(crate) votes_with: Option<String>,
}

impl RunningNodeInfo {
    /// Returns the run file if a node is running on `folder`.
    pub(crate) fn find(folder: &DataFolder) -> Result<Option<Self>> {
        Ok(Self::read(folder)?.filter(Self::is_alive))
    }

    /// Reads the file, even if its node has exited.
    pub(crate) fn read(folder: &DataFolder) -> Result<Option<Self>> {
        let path = folder.run_file();
        if !path.exists() {
            return Ok(None);
        }
        serde_json::from_slice(&folder::read(&path)?).map_err(|cause| NodeError::invalid_file(&path, cause))
    }

    /// Returns true if the recorded process ID belongs to another running instance of this binary. The ID may have been
    /// reused by an unrelated process, or even by the current one: in a container, every run has process ID 1.
    fn is_alive(&self) -> bool {
        if self.pid == std::process::id() {
            return false;
        }
        let name = |process: &str| fs::read_to_string(Path::new("/proc").join(process).join("comm")).ok();
        match name("self") {
            Some(own_name) => name(&self.pid.to_string()) == Some(own_name),
            // macOS has no `/proc`.
            None => self.process_exists() && self.accepts_connections(),
        }
    }

    fn process_exists(&self) -> bool {
        let pid = i32::try_from(self.pid).ok().and_then(Pid::from_raw);
        pid.is_some_and(|pid| test_kill_process(pid) != Err(Errno::SRCH))
    }

    fn accepts_connections(&self) -> bool {
        let address = self.local.trim_start_matches("http://").parse();
        address.is_ok_and(|address| TcpStream::connect_timeout(&address, CONNECT_TIMEOUT).is_ok())
    }

    /// Returns the run file, or an error if no node is running on `folder`.
    pub(crate) fn required(folder: &DataFolder) -> Result<Self> {
        Self::find(folder)?.ok_or_else(|| NodeError::new(Code::CliNotRunning).with("path", folder.path().display()))
    }

    /// Fails if a node is running on `folder`.
    pub(crate) fn require_stopped(folder: &DataFolder) -> Result {
        match Self::find(folder)? {
            None => Ok(()),
            Some(run) => Err(NodeError::new(Code::CliRunning).with("pid", run.pid)),
        }
    }

    /// Writes the file.
    pub(crate) fn write(&self, folder: &DataFolder) -> Result {
        let path = folder.run_file();
        let text = serde_json::to_vec(self).map_err(|cause| NodeError::invalid_file(&path, cause))?;
        folder::write_public(&path, &text)
    }

    /// Removes the file, ignoring errors.
    pub(crate) fn remove(folder: &DataFolder) {
        let _ = fs::remove_file(folder.run_file());
    }
}

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

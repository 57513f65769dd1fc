//! One node of a test network: a child process that logs to its data folder.

use crate::cli::run_file::RunningNodeInfo;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::DataFolder,
};
use rustix::process::{Pid, Signal, kill_process};
use std::{
    fs::File,
    path::PathBuf,
    process::{Command, Stdio},
    time::Duration,
};
use tokio::{process::Child, sync::watch};

/// A node, running or not. Dropping it kills the process.
pub(super) struct TestnetProcess {
    pub(super) folder: DataFolder,
    pub(super) program: PathBuf,
    pub(super) clock_shift_s: i32,
    pub(super) is_cut: watch::Sender<bool>,
    child: Option<Child>,
}

impl TestnetProcess {
    pub(super) fn new(folder: DataFolder, program: PathBuf) -> Self {
        Self { folder, program, clock_shift_s: 0, is_cut: watch::Sender::new(false), child: None }
    }

    /// Builds the command that runs the node's binary on its folder.
    pub(super) fn command(&self) -> Command {
        let mut command = Command::new(&self.program);
        command.arg("--data").arg(self.folder.path()).stdin(Stdio::null());
        command
    }

    /// Starts or restarts the node, and waits until its API is up. Returns a line with its data folder and API URL.
    pub(super) async fn start(&mut self) -> Result<String> {
        self.end(Signal::TERM).await;
        let path = self.folder.path().join("log.txt");
        let log =
            File::options().create(true).append(true).open(&path).map_err(|cause| NodeError::file(&path, &cause))?;
        let mut command = tokio::process::Command::from(self.command());
        command.arg("run").args((self.clock_shift_s != 0).then(|| format!("--clock-shift={}", self.clock_shift_s)));
        let child = command.stdout(Stdio::null()).stderr(log).kill_on_drop(true).spawn();
        let child = self.child.insert(child.map_err(|cause| NodeError::file(&self.program, &cause))?);
        while matches!(child.try_wait(), Ok(None)) {
            if let Some(run) = RunningNodeInfo::read(&self.folder)?.filter(|run| Some(run.pid) == child.id()) {
                return Ok(format!("{}  {}", self.folder.path().display(), run.api));
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        Err(NodeError::new(Code::CliTestnetNode).with("path", path.display()))
    }

    /// Sends `signal` and waits for the process to exit, resuming it if it is paused.
    pub(super) async fn end(&mut self, signal: Signal) {
        self.signal(signal);
        self.signal(Signal::CONT);
        if let Some(mut child) = self.child.take() {
            let _ = child.wait().await;
            // Remove the stale run file, because another process may now reuse the ports it lists.
            RunningNodeInfo::remove(&self.folder);
        }
    }

    /// Sends `signal` if the process is running.
    pub(super) fn signal(&self, signal: Signal) {
        if let Some(pid) = self.child.as_ref().and_then(Child::id).and_then(|id| Pid::from_raw(id.cast_signed())) {
            let _ = kill_process(pid, signal);
        }
    }
}

//! Lets plain functions wait for other servers.
//!
//! Their connections have a runtime of their own. The node's workers may all be waiting for a lock that the caller holds, and then
//! nothing there would read an answer.

use crate::api::{
    code::Code,
    fault::{Fault, Result},
};
use std::{io, sync::LazyLock};
use tokio::runtime::{Builder, Runtime};

/// Runs `work` on the calling thread.
pub(crate) fn wait<T>(work: impl Future<Output = T>) -> Result<T> {
    let runtime = runtime()?;
    Ok(tokio::task::block_in_place(|| runtime.block_on(work)))
}

/// Runs `work` on a thread for which a node that stops does not wait.
pub(crate) async fn detached<T: Send + 'static>(work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    runtime()?.spawn_blocking(work).await.map_err(|_| Fault::new(Code::NodeStopped))?
}

fn runtime() -> Result<&'static Runtime> {
    static RUNTIME: LazyLock<io::Result<Runtime>> =
        LazyLock::new(|| Builder::new_multi_thread().worker_threads(1).thread_name("servers").enable_all().build());
    RUNTIME.as_ref().map_err(|cause| Fault::new(Code::CliRuntime).caused_by(cause))
}

//! Blocking calls to external servers from synchronous code.
//!
//! The connections to these servers run on a separate Tokio runtime. On the main runtime, every worker thread could be
//! waiting for a lock that the caller holds, which would leave no thread to read the response.

use crate::{
    code::Code,
    error::{NodeError, Result},
};
use std::{io, sync::LazyLock};
use tokio::runtime::{Builder, Runtime};

/// Runs the future `work` to completion, blocking the calling thread.
pub fn wait<T>(work: impl Future<Output = T>) -> Result<T> {
    let runtime = runtime()?;
    Ok(tokio::task::block_in_place(|| runtime.block_on(work)))
}

/// Runs `work` on a thread that does not delay the node's shutdown.
pub async fn detached<T: Send + 'static>(work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    runtime()?.spawn_blocking(work).await.map_err(|_| NodeError::new(Code::NodeStopped))?
}

fn runtime() -> Result<&'static Runtime> {
    static RUNTIME: LazyLock<io::Result<Runtime>> =
        LazyLock::new(|| Builder::new_multi_thread().worker_threads(1).thread_name("servers").enable_all().build());
    RUNTIME.as_ref().map_err(|cause| NodeError::new(Code::CliRuntime).caused_by(cause))
}

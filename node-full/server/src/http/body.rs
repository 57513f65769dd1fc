//! Reads request bodies within a per-endpoint size limit, a shared memory budget and a timeout.
//!
//! Bytes count against the budget only when they arrive, so a client that declares a length and sends nothing cannot
//! exhaust the budget.

use axum::{
    body::{Body, Bytes},
    extract::Request,
    http::header,
};
use http_body_util::BodyExt;
use medproof_basics::code::Code;
use medproof_platform::api::problem::Problem;
use sha2::{Digest as _, Sha256};
use std::{
    sync::{Arc, LazyLock},
    time::Duration,
};
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore},
    time::timeout,
};

/// The memory budget shared by request bodies.
#[derive(Clone, Debug)]
pub struct MemoryBudget(Arc<Semaphore>);

/// The SHA-256 hash of a buffered request body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BodyDigest(pub [u8; 32]);

/// The share of the budget that a request holds until its response is ready.
#[derive(Clone, Debug)]
pub(crate) struct MemoryPermit(#[expect(dead_code, reason = "released on drop")] Arc<OwnedSemaphorePermit>);

impl MemoryBudget {
    /// Creates a budget of `len_bytes`.
    pub fn new(len_bytes: usize) -> Self {
        Self(Arc::new(Semaphore::new(len_bytes / PAGE_BYTES)))
    }

    fn take(&self, pages: usize) -> Result<OwnedSemaphorePermit, Problem> {
        let pages = u32::try_from(pages).unwrap_or(u32::MAX);
        let permit = Arc::clone(&self.0).try_acquire_many_owned(pages);
        permit.map_err(|_| Problem::new(Code::NodeBusy).retry_after_s(1))
    }
}

/// Buffers the request's body, which must fit in `limit_bytes` and arrive within `time`.
///
/// An oversized body is discarded.
pub async fn read(
    request: Request,
    limit_bytes: usize,
    time: Duration,
    memory: &MemoryBudget,
) -> Result<Request, Problem> {
    let too_large = || Problem::new(Code::RequestTooLarge).with("most", limit_bytes);
    let stated = request.headers().get(header::CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse().ok());
    if stated.is_some_and(|stated: usize| stated > limit_bytes) {
        // A client that sent `Expect` waits for a response before it sends the body, so there is nothing to drain.
        if !request.headers().contains_key(header::EXPECT) && limit_bytes > 0 {
            let _ = timeout(time, drain(request.into_body())).await;
        }
        return Err(too_large());
    }
    if limit_bytes == 0 {
        return require_empty_body(request);
    }
    // Compressed bodies are rejected, so a body never uses more memory than it took from the budget.
    let encodings = request.headers().get_all(header::CONTENT_ENCODING);
    if encodings.iter().any(|value| value.to_str().is_ok_and(is_compression)) {
        let _ = timeout(time, drain(request.into_body())).await;
        return Err(Problem::new(Code::RequestCompressed));
    }
    let (mut parts, body) = request.into_parts();
    let collected = timeout(time, collect(body, limit_bytes, memory)).await;
    let (bytes, held) = collected.map_err(|_| Problem::new(Code::RequestSlow))??.ok_or_else(too_large)?;
    parts.extensions.insert(held);
    parts.extensions.insert(BodyDigest(Sha256::digest(&bytes).into()));
    Ok(Request::from_parts(parts, Body::from(bytes)))
}

/// Returns a buffered request's memory permit. The memory stays reserved while the permit lives.
pub(crate) fn permit(request: &Request) -> Option<MemoryPermit> {
    request.extensions().get().cloned()
}

/// Collects a body and its memory permit. Returns `None` if it is too long.
async fn collect(
    mut body: Body,
    limit_bytes: usize,
    memory: &MemoryBudget,
) -> Result<Option<(Bytes, MemoryPermit)>, Problem> {
    let (mut bytes, mut held) = (Vec::new(), memory.take(0)?);
    while let Some(frame) = body.frame().await {
        let data = frame.map_err(|_| Problem::new(Code::RequestBroken))?.into_data().unwrap_or_default();
        if bytes.len() + data.len() > limit_bytes {
            drain(body).await;
            return Ok(None);
        }
        let pages = (bytes.len() + data.len()).div_ceil(PAGE_BYTES);
        held.merge(memory.take(pages.saturating_sub(held.num_permits()))?);
        bytes.extend_from_slice(&data);
    }
    Ok(Some((bytes.into(), MemoryPermit(Arc::new(held)))))
}

/// Drains and discards a body, giving up on a stalled client. Most clients send the whole body before reading the
/// response, and would otherwise see only a broken connection.
async fn drain(mut body: Body) {
    let mut left = MAX_DRAINED_BYTES;
    while let Ok(Some(Ok(frame))) = timeout(DRAIN_IDLE_TIMEOUT, body.frame()).await {
        left = left.saturating_sub(frame.data_ref().map_or(0, Bytes::len));
        if left == 0 {
            break;
        }
    }
}

/// Returns true if a `Content-Encoding` value names a compression format. Other values are ignored, because some
/// clients put their charset in this header.
fn is_compression(encodings: &str) -> bool {
    let known = ["gzip", "x-gzip", "deflate", "br", "zstd", "compress", "x-compress"];
    encodings.split(',').any(|encoding| known.iter().any(|name| encoding.trim().eq_ignore_ascii_case(name)))
}

/// Rejects a body on an endpoint that takes none, because the unread body could be parsed as the connection's next
/// request.
fn require_empty_body(request: Request) -> Result<Request, Problem> {
    let is_empty = axum::body::HttpBody::is_end_stream(request.body());
    if is_empty { Ok(request) } else { Err(Problem::new(Code::RequestTooLarge).with("most", 0)) }
}

/// Maximum number of bytes drained from a rejected body.
const MAX_DRAINED_BYTES: usize = 256 << 20;
const DRAIN_IDLE_TIMEOUT: Duration = Duration::from_secs(1);

/// The unit of memory accounting.
const PAGE_BYTES: usize = 16 << 10;

/// The total budget for the bodies of authenticated requests.
pub const MEMORY_BYTES: usize = 48 << 20;

/// A separate budget for bodies that may exceed [`MEMORY_BYTES`], so that a catalogue upload cannot block dispensing.
pub(crate) static UPLOAD_MEMORY: LazyLock<MemoryBudget> =
    LazyLock::new(|| MemoryBudget::new(medproof_lists::MAX_CATALOGUE_BYTES));

/// The total budget for the bodies of unauthenticated requests.
pub const OPEN_MEMORY_BYTES: usize = 16 << 20;

/// The total budget for the photos of reports.
pub(crate) const PHOTO_MEMORY_BYTES: usize = 8 << 20;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use futures_util::{StreamExt, stream};

    /// Builds a request that declares a body of `stated` memory pages. The request sends only `sent` pages and then
    /// stalls.
    fn stalled_request(sent: usize, stated: usize) -> Request {
        let pages = stream::iter((0..sent).map(|_| Ok::<_, std::convert::Infallible>(vec![0; PAGE_BYTES])));
        let body = Body::from_stream(pages.chain(stream::pending()));
        Request::post("/").header("content-length", stated * PAGE_BYTES).body(body).expect("a request")
    }

    fn complete_request(pages: usize) -> Request {
        Request::post("/").body(Body::from(vec![0; pages * PAGE_BYTES])).expect("a request")
    }

    #[tokio::test]
    async fn memory_is_charged_for_received_bytes_until_the_request_is_dropped() {
        let memory = MemoryBudget::new(4 * PAGE_BYTES);
        let read = async |request| read(request, 4 * PAGE_BYTES, Duration::from_secs(15), &memory).await;
        {
            let mut silent = Box::pin(read(stalled_request(0, 4)));
            let mut slow = Box::pin(read(stalled_request(1, 4)));
            for body in [&mut silent, &mut slow] {
                assert!(futures_util::poll!(body).is_pending());
            }
            let held = read(complete_request(3)).await.expect("three pages are free");
            assert_eq!(read(complete_request(1)).await.expect_err("none is").code(), "node.busy");
            drop(held);
            assert!(read(complete_request(3)).await.is_ok());
            assert_eq!(read(complete_request(4)).await.expect_err("one is held").code(), "node.busy");
        }
        assert!(read(complete_request(4)).await.is_ok(), "all is given back");
        assert_eq!(read(complete_request(5)).await.expect_err("too long").code(), "request.too-large");
    }
}

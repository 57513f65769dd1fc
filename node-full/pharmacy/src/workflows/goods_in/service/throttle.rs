//! Limits how many large deliveries are planned at once.
//!
//! Planning is bound by the processor. A thread for each waiting delivery would finish none of them sooner, but would cost
//! megabytes of heap and take the processor from consensus and the counter.

use crate::workflows::goods_in::types::NewDelivery;
use std::{num::NonZeroUsize, sync::LazyLock, thread};
use tokio::{sync::Semaphore, task::block_in_place};

/// Runs `work` once a core is free. A small delivery does not wait, because it may be a box at the counter.
pub(super) async fn run<T>(delivery: &NewDelivery, work: impl FnOnce() -> T) -> T {
    let _permit = if delivery.lines.len() > MAX_UNTHROTTLED_LINES { CORES.acquire().await.ok() } else { None };
    block_in_place(work)
}

static CORES: LazyLock<Semaphore> =
    LazyLock::new(|| Semaphore::new(thread::available_parallelism().map_or(1, NonZeroUsize::get)));

const MAX_UNTHROTTLED_LINES: usize = 20;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::workflows::goods_in::types::DeliveryLine;
    use futures_util::FutureExt;

    #[tokio::test(flavor = "multi_thread")]
    async fn only_large_deliveries_wait_for_a_core() {
        let delivery = |lines| NewDelivery { lines: vec![DeliveryLine::default(); lines], ..NewDelivery::default() };
        let (small, large) = (delivery(MAX_UNTHROTTLED_LINES), delivery(MAX_UNTHROTTLED_LINES + 1));
        let cores = thread::available_parallelism().map_or(1, NonZeroUsize::get);
        let busy = CORES.acquire_many(cores as u32).await.expect("permits");
        assert_eq!(run(&small, || 1).now_or_never(), Some(1));
        assert_eq!(run(&large, || 2).now_or_never(), None);
        drop(busy);
        assert_eq!(run(&large, || 3).await, 3);
    }
}

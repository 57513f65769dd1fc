//! Offloads old pack events from the node's disk, and fetches them from the archive on demand.

use super::{
    ArchiveClient, NAME,
    segment::{self, SegmentRange},
};
use crate::block;
use medproof_basics::{code::Code, error::Result};
use medproof_core::{
    encoding::Message,
    event::Event,
    header::{Height, UnixMillis},
    log::LeafIndex,
};
use medproof_rules::{body::number, kind};
use medproof_store::{RemoteEventReader, Store, StoreError, StoreView};
use std::sync::{Arc, PoisonError};

/// The events of one segment, by block.
pub(super) struct CachedSegment {
    first: u64,
    blocks: Vec<Vec<Event>>,
}

/// Returns true if an event may be offloaded. Events about members, recalls, trades and opened packs stay on disk,
/// because routine queries read them however old they are.
pub(super) fn can_offload(event: &[u8]) -> bool {
    let Some(kind) = Event::from_bytes(event).ok().and_then(|event| kind::find(event.head().kind)) else {
        return false;
    };
    let changes_units =
        [number::DISPENSE_PARTLY, number::DISPENSE_RETURN, number::WRITE_OFF_PARTLY, number::PACK_SIZE_CORRECT]
            .contains(&kind.number);
    kind.number == number::PACK_REGISTER || !kind.capacities.is_empty() && !changes_units
}

impl ArchiveClient {
    /// Removes offloadable events older than `keep_days` from `store`, after checking that they can be read back from
    /// the archive.
    pub fn move_out(&self, store: &Store, now: UnixMillis) -> Result {
        let Some(days) = self.settings.keep_days else { return Ok(()) };
        for _ in 0..MAX_SEGMENTS_PER_ROUND {
            let view = store.view();
            let Some(height) = view.height_of(view.moved_before())? else { break };
            let Some(span) = SegmentRange::up_to(&view, height.0)?.filter(|span| span.last >= height.0) else { break };
            if view.header(Height(span.last))?.is_none_or(|header| header.time().0 + u64::from(days) * DAY_MS > now.0) {
                break;
            }
            if self.verify_segment(&view, span.first, &self.segment(span.first)?.unwrap_or_default())? != span {
                return Err(self.objects.error(Code::NodeObjectsAbsent, &segment::name(span.first)));
            }
            let (end, mut leaving) = (segment::log_size(&view, span.last)?, Vec::new());
            for index in (view.moved_before().0..end).map(LeafIndex) {
                leaving.extend(view.own_event(index)?.filter(|event| can_offload(event)).map(|_| index));
            }
            store.move_events(&leaving, LeafIndex(end))?;
        }
        Ok(())
    }

    fn fetch_event(&self, view: &StoreView, height: Height, position: u32) -> Result<Vec<u8>> {
        let first = SegmentRange::up_to(view, height.0)?.map_or(height.0, |span| span.first);
        let last = || self.fetched.lock().unwrap_or_else(PoisonError::into_inner);
        let known = last().clone().filter(|fetched| fetched.first == first);
        let fetched = match known {
            Some(fetched) => fetched,
            None => {
                let blocks = self.segment(first)?.into_iter().flatten();
                Arc::new(CachedSegment {
                    first,
                    blocks: blocks.map(|(one, _)| block::split(&one.body).unwrap_or_default()).collect(),
                })
            }
        };
        let event = fetched.blocks.get((height.0 - first) as usize).and_then(|events| events.get(position as usize));
        let event = event.ok_or_else(|| self.objects.error(Code::NodeObjectsAbsent, &segment::name(first)))?.to_bytes();
        *last() = Some(fetched);
        Ok(event)
    }
}

impl RemoteEventReader for ArchiveClient {
    fn event(&self, view: &StoreView, height: Height, position: u32) -> std::result::Result<Vec<u8>, StoreError> {
        self.fetch_event(view, height, position).map_err(|error| {
            self.lag.record(&Err(error));
            StoreError::Away(NAME)
        })
    }
}

/// Maximum number of segments offloaded per round, so that a backlog does not delay new blocks.
const MAX_SEGMENTS_PER_ROUND: usize = 200;

const DAY_MS: u64 = 86_400_000;

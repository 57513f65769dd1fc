//! Splits blocks into streams for sending, and reassembles received streams within memory limits.
//!
//! ```text
//! stream = head (header, proposer's signature) ‖ pieces of the body ‖ end
//! ```
//!
//! The pieces of the body are not signed. The reassembled block is accepted only if the proposer signed its header and
//! the chain confirms that the body matches. Until the stream is complete, its pieces count towards the memory quota of
//! the peer that delivered them. If a peer exceeds its quota, its oldest stream is dropped.

use crate::engine::context::{SignedProposalHeader, StreamPart};
use arc_malachitebft_app::{
    streaming::{StreamContent, StreamId, StreamMessage},
    types::PeerId,
};
use bytes::{Bytes, BytesMut};
use std::{
    collections::BTreeMap,
    sync::{
        OnceLock,
        atomic::{AtomicU64, Ordering},
    },
    time::{SystemTime, UNIX_EPOCH},
};

/// A reassembled block whose signature has not been verified yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StreamedBlock {
    pub(crate) head: SignedProposalHeader,
    pub(crate) body: Bytes,
}

/// Splits a block into stream messages.
pub(crate) fn split_block(
    stream_id: &StreamId,
    head: SignedProposalHeader,
    body: &Bytes,
) -> Vec<StreamMessage<StreamPart>> {
    let pieces = (0..body.len()).step_by(PIECE_LEN_BYTES);
    let piece = |at: usize| StreamPart::Body(body.slice(at..body.len().min(at + PIECE_LEN_BYTES)));
    let parts = std::iter::once(StreamPart::Head(head)).chain(pieces.map(piece)).map(StreamContent::Data);
    let contents = parts.chain([StreamContent::Fin]);
    (0..).zip(contents).map(|(sequence, content)| StreamMessage::new(stream_id.clone(), sequence, content)).collect()
}

/// Returns a stream ID that this node has never used, even before a restart. The same block can be sent again in a
/// later round, and old messages must not be mixed into the new stream.
pub(crate) fn new_stream_id() -> StreamId {
    static START_NANOS: OnceLock<u128> = OnceLock::new();
    static COUNT: AtomicU64 = AtomicU64::new(0);
    let since = || SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos();
    let start = START_NANOS.get_or_init(since).to_be_bytes();
    let count = COUNT.fetch_add(1, Ordering::Relaxed).to_be_bytes();
    StreamId::new([&start[..], &count].concat().into())
}

/// A buffer that reassembles incoming streams into blocks.
#[derive(Debug)]
pub(crate) struct StreamAssembler {
    max_body_bytes: usize,
    open: BTreeMap<StreamKey, PartialStream>,
    arrivals: u64,
}

/// The publisher and its stream ID.
type StreamKey = (PeerId, Bytes);

#[derive(Debug)]
struct PartialStream {
    from: PeerId,
    arrival: u64,
    len_bytes: usize,
    parts: BTreeMap<u64, StreamPart>,
    end: Option<u64>,
}

impl StreamAssembler {
    /// Creates a buffer for block bodies of up to `max_body_bytes`. It buffers at most twice that amount for each peer.
    pub(crate) fn new(max_body_bytes: usize) -> Self {
        Self { max_body_bytes, open: BTreeMap::new(), arrivals: 0 }
    }

    /// Adds a message sent by `publisher` and delivered by `from`. Returns the block if it is now complete.
    pub(crate) fn add(
        &mut self,
        from: PeerId,
        publisher: PeerId,
        message: StreamMessage<StreamPart>,
    ) -> Option<StreamedBlock> {
        let key = (publisher, message.stream_id.to_bytes());
        self.arrivals += 1;
        let arrival = self.arrivals;
        let new = || PartialStream { from, arrival, len_bytes: 0, parts: BTreeMap::new(), end: None };
        let open = self.open.entry(key.clone()).or_insert_with(new);
        open.add(message.sequence, message.content);
        if open.len_bytes > self.max_body_bytes || open.parts.len() > self.max_body_bytes / PIECE_LEN_BYTES + 2 {
            self.open.remove(&key);
            return None;
        }
        if open.is_complete() {
            return self.open.remove(&key)?.assemble();
        }
        self.make_room(from);
        None
    }

    fn make_room(&mut self, from: PeerId) {
        while self.exceeds_quota(from) {
            let of_neighbour = self.open.iter().filter(|(_, open)| open.from == from);
            let Some(key) = of_neighbour.min_by_key(|(_, open)| open.arrival).map(|(key, _)| key.clone()) else {
                return;
            };
            self.open.remove(&key);
        }
    }

    fn exceeds_quota(&self, from: PeerId) -> bool {
        let of_neighbour = self.open.values().filter(|open| open.from == from);
        let (count, len_bytes) = of_neighbour.fold((0, 0), |(n, sum), open| (n + 1, sum + open.len_bytes));
        count > MAX_STREAMS || len_bytes > 2 * self.max_body_bytes
    }
}

impl PartialStream {
    fn add(&mut self, sequence: u64, content: StreamContent<StreamPart>) {
        match content {
            StreamContent::Fin => self.end = self.end.or(Some(sequence)),
            StreamContent::Data(part) => {
                let len_bytes = if let StreamPart::Body(bytes) = &part { bytes.len() } else { 0 };
                if let std::collections::btree_map::Entry::Vacant(place) = self.parts.entry(sequence) {
                    place.insert(part);
                    self.len_bytes += len_bytes;
                }
            }
        }
    }

    fn is_complete(&self) -> bool {
        self.end.is_some_and(|end| self.parts.len() as u64 == end && self.parts.keys().all(|sequence| *sequence < end))
    }

    fn assemble(self) -> Option<StreamedBlock> {
        let mut parts = self.parts.into_values();
        let Some(StreamPart::Head(head)) = parts.next() else { return None };
        let mut body = BytesMut::with_capacity(self.len_bytes);
        for part in parts {
            let StreamPart::Body(piece) = part else { return None };
            body.extend_from_slice(&piece);
        }
        Some(StreamedBlock { head, body: body.freeze() })
    }
}

/// Size of a body piece: below the gossip message limit, but large enough that a block needs few messages.
const PIECE_LEN_BYTES: usize = 128 * 1024;

/// Maximum number of open streams per peer.
const MAX_STREAMS: usize = 64;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::context::{BlockHeight, VoteSignature};
    use arc_malachitebft_app::types::core::Round;

    fn head() -> SignedProposalHeader {
        let (round, lock_round) = (Round::new(0), Round::Nil);
        let (header, signature) = (Bytes::from_static(b"header"), VoteSignature([0; 64]));
        SignedProposalHeader { height: BlockHeight(1), round, lock_round, header, signature }
    }

    fn peer(number: u8) -> PeerId {
        PeerId::from_bytes(&[&[0, 36, 8, 1, 18, 32], &[number; 32][..]].concat()).expect("an identity hash")
    }

    fn name(number: u8) -> StreamId {
        StreamId::new(Bytes::copy_from_slice(&[number]))
    }

    #[test]
    fn reassembles_messages_in_any_order() {
        for len in [0, 1, PIECE_LEN_BYTES - 1, PIECE_LEN_BYTES, PIECE_LEN_BYTES + 1, 3 * PIECE_LEN_BYTES] {
            let body: Bytes = (0..len).map(|at| at as u8).collect::<Vec<_>>().into();
            let expected = Some(StreamedBlock { head: head(), body: body.clone() });
            let messages = split_block(&name(1), head(), &body);
            for rotation in 0..messages.len() {
                let mut streams = StreamAssembler::new(len.max(1));
                let mut rotated = messages.clone();
                rotated.rotate_left(rotation);
                let last = rotated.pop().expect("at least a lead and an end");
                for message in rotated {
                    assert_eq!(streams.add(peer(1), peer(2), message.clone()), None);
                    assert_eq!(streams.add(peer(1), peer(2), message), None, "twice the same counts once");
                }
                assert_eq!(streams.add(peer(1), peer(2), last), expected, "{len} turned by {rotation}");
                assert!(streams.open.is_empty());
            }
        }
    }

    #[test]
    fn peer_cannot_exceed_its_quota() {
        let body = Bytes::from(vec![7; 4 * PIECE_LEN_BYTES]);
        let mut streams = StreamAssembler::new(body.len());
        let honest = split_block(&name(0), head(), &body);
        let (last, first) = honest.split_last().expect("some");
        for message in first {
            assert_eq!(streams.add(peer(1), peer(1), message.clone()), None);
        }
        for number in 0..200 {
            for message in split_block(&name(number), head(), &body).into_iter().skip(1) {
                streams.add(peer(2), peer(number), message);
            }
            let held: usize =
                streams.open.values().filter(|open| open.from == peer(2)).map(|open| open.len_bytes).sum();
            assert!(held <= 2 * body.len(), "{held}");
        }
        assert!(streams.open.len() <= MAX_STREAMS + 1);
        assert!(streams.add(peer(1), peer(1), last.clone()).is_some(), "another neighbour's stream is untouched");
    }

    #[test]
    fn drops_oversized_or_malformed_streams() {
        let body = Bytes::from(vec![7; PIECE_LEN_BYTES + 1]);
        let mut streams = StreamAssembler::new(PIECE_LEN_BYTES);
        for message in split_block(&name(0), head(), &body) {
            assert_eq!(streams.add(peer(1), peer(1), message), None);
        }
        let mut without_head = split_block(&name(1), head(), &Bytes::from_static(b"abc"));
        without_head[0].content = StreamContent::Data(StreamPart::Body(Bytes::from_static(b"x")));
        for message in without_head {
            assert_eq!(streams.add(peer(1), peer(1), message), None);
        }
        let mut far = split_block(&name(2), head(), &Bytes::new());
        far[1].sequence = u64::MAX;
        for message in far {
            assert_eq!(streams.add(peer(1), peer(1), message), None);
        }
    }
}

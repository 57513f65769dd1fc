//! Anchors the head of each journal on the ledger, as a document commitment (kind 1301).
//!
//! ```text
//! commitment = SHA-256("medproof stock anchor 1" ‖ member u32 ‖ salt 32 ‖ number of entries u64 ‖ hash 32)
//! request id = SHA-256("medproof stock anchor id 1" ‖ member u32 ‖ lane u64 ‖ sequence u64)
//! ```
//!
//! The random salt hides the number of entries. The request IDs let the node find all of a journal's anchors from the
//! ledger alone, so removing an anchor's row together with the entries that it covers is detected.

use super::{journal, journal::Head};
use medproof_basics::{
    db::{Codec, Readable, Table},
    error::{NodeError, Result},
    keyring::random,
    struct_codec,
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::submit::{Submitter, call::commit_timeout};
use medproof_rules::{
    Rule,
    body::{Act, DocumentStore, EventBody},
};
use sha2::{Digest as _, Sha256};
use tokio::task::block_in_place;

/// The values behind an anchor's commitment.
#[derive(Clone, Copy)]
pub(super) struct Opening {
    salt: [u8; 32],
    time: UnixMillis,
    pub(super) head: Head,
}

/// Anchors the journal of `member` unless its newest entry is anchored. Returns the number of anchored entries.
pub async fn anchor(submitter: Submitter<'_>, member: MemberId) -> Result<u64> {
    let wanted = Head::read(&submitter.node.view(), member)?.count;
    // An earlier attempt may have left an older anchor unsent, so this can take two rounds.
    loop {
        let (sequence, newest) = block_in_place(|| progress(submitter.node, member))?;
        let anchored = newest.map_or(0, |opening| opening.head.count);
        if anchored >= wanted {
            return Ok(anchored);
        }
        let opening = block_in_place(|| prepare(submitter.node, member, sequence))?;
        let body = EventBody::new(request_id(submitter.node, member, sequence), opening.act(member));
        let role = submitter.node.roles(member)?.pop().ok_or_else(|| NodeError::new(Rule::EventMember))?;
        submitter.sent.send(submitter.node, (member, role), &body, commit_timeout(submitter.node)).await?;
    }
}

/// Anchors each journal that has new entries and was last anchored at least a day ago.
pub async fn anchor_due(submitter: Submitter<'_>, now: UnixMillis) -> Result {
    let mut done = Ok(());
    for member in journal::members(&submitter.node.view())? {
        let (_, newest) = block_in_place(|| progress(submitter.node, member))?;
        if newest.is_none_or(|opening| opening.time.0 + DAY_MS <= now.0) {
            done = done.and(anchor(submitter, member).await.map(drop));
        }
    }
    done
}

/// Returns the log indexes of the journal's anchors, in the order of their sequence numbers.
pub(super) fn on_ledger(node: &Node, index: &LedgerIndex<'_>, member: MemberId) -> Result<Vec<LeafIndex>> {
    let find = |sequence| index.find_by_request(member, &request_id(node, member, sequence)).transpose();
    (0..).map_while(find).collect()
}

/// Returns the next free sequence number, and the opening of the newest anchor on the ledger.
fn progress(node: &Node, member: MemberId) -> Result<(u64, Option<Opening>)> {
    let count = on_ledger(node, &LedgerIndex::new(&node.view()), member)?.len() as u64;
    let newest = count.checked_sub(1).map(|last| Opening::read(&node.view(), member, last)).transpose()?;
    Ok((count, newest.flatten()))
}

/// Stores an opening for the journal's head. Keeps an existing one, because its event may still reach the ledger.
fn prepare(node: &Node, member: MemberId, sequence: u64) -> Result<Opening> {
    node.db().write(member, |tx| {
        if let Some(opening) = Opening::read(tx, member, sequence)? {
            return Ok(opening);
        }
        let opening = Opening { salt: random()?, time: node.clock().now(), head: Head::read(tx, member)? };
        OPENINGS.insert(tx, &(member, sequence), &opening)?;
        Ok(opening)
    })
}

impl Opening {
    pub(super) fn read(rows: &impl Readable, member: MemberId, sequence: u64) -> Result<Option<Self>> {
        OPENINGS.get(rows, &(member, sequence))
    }

    /// Builds the action that commits to this opening.
    pub(super) fn act(&self, member: MemberId) -> Act {
        let parts = [COMMITMENT_DOMAIN, &member.0.to_be_bytes(), &self.salt, &self.head.encoded()].concat();
        Act::DocumentStore(DocumentStore { documents: vec![Digest(Sha256::digest(parts).into())] })
    }
}

/// Derives an anchor's request ID. It includes the lane, because each of a member's nodes has its own journal.
fn request_id(node: &Node, member: MemberId, sequence: u64) -> Digest {
    let lane = u64::from(node.config().member.lane);
    let parts = [ID_DOMAIN, &member.0.to_be_bytes(), &lane.to_be_bytes(), &sequence.to_be_bytes()].concat();
    Digest(Sha256::digest(parts).into())
}

struct_codec!(Opening { salt, time, head });

/// Openings by sequence number, from 0.
const OPENINGS: Table<(MemberId, u64), Opening> = Table::new("stock-anchor");

const COMMITMENT_DOMAIN: &[u8] = b"medproof stock anchor 1";
const ID_DOMAIN: &[u8] = b"medproof stock anchor id 1";

const DAY_MS: u64 = 86_400_000;

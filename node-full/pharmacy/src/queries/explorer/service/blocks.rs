//! Blocks with their validators and signatures.

use super::{Reader, hashes};
use crate::queries::explorer::types::{BlockPage, BlockValidator, LedgerBlock};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    keyring::{from_hex, public_key, to_hex},
};
use medproof_core::{
    certificate::Certificate,
    hash::Digest,
    header::{Header, Height},
    identity::MemberId,
    log::LeafIndex,
};
use medproof_ledger::{chain::tip, index::LedgerIndex, node::validator_key};
use medproof_platform::{
    api::{invalid, problem::Problem},
    audit::summary::named_member,
};
use std::collections::HashMap;

/// The members that run validators, by the validator's key in hexadecimal.
type Operators = HashMap<String, MemberId>;

impl Reader<'_> {
    /// Lists up to `len` blocks below the height `before`.
    pub fn blocks(&self, before: Option<u64>, len: usize, with_events: bool) -> Result<BlockPage> {
        let (operators, mut blocks) = (self.operators()?, Vec::new());
        let mut end = before.unwrap_or(u64::MAX).min(tip(&self.view)?.height().0 + 1);
        while let Some(header) = self.header_below(end, with_events)? {
            if blocks.len() == len {
                return Ok(BlockPage { blocks, next: Some(end) });
            }
            end = header.height().0;
            blocks.push(self.block(&header, &operators)?);
        }
        Ok(BlockPage { blocks, next: None })
    }

    /// Finds a block by its height, its hash or the id of one of its events.
    pub fn find_block(&self, name: &str) -> std::result::Result<LedgerBlock, Problem> {
        let height = match (from_hex(&name.to_ascii_lowercase()), name.parse::<u64>()) {
            (Some(hash), _) => self.height_by_hash(&Digest(hash))?,
            (None, Ok(height)) => Some(Height(height)),
            (None, Err(_)) => return Err(invalid::value("block", name, "invalid.block")),
        };
        let header = height.map(|height| self.view.header(height)).transpose().map_err(NodeError::from)?.flatten();
        let header = header.ok_or_else(|| Problem::new(Code::RequestNotFound))?;
        Ok(self.block(&header, &self.operators()?)?)
    }

    fn height_by_hash(&self, hash: &Digest) -> Result<Option<Height>> {
        match LedgerIndex::new(&self.view).event_index(hash)? {
            Some(index) => Ok(self.view.height_of(index)?),
            None => hashes::find(self.node, hash),
        }
    }

    /// Returns the newest header below the height `end`, or the newest one whose block has events.
    fn header_below(&self, end: u64, with_events: bool) -> Result<Option<Header>> {
        let Some(height) = end.checked_sub(1) else { return Ok(None) };
        let header = self.view.header(Height(height))?;
        if !with_events {
            return Ok(header);
        }
        let Some(last) = header.and_then(|header| header.log()?.0.0.checked_sub(1)) else { return Ok(None) };
        let Some(height) = self.view.height_of(LeafIndex(last))? else { return Ok(None) };
        Ok(self.view.header(height)?)
    }

    fn block(&self, header: &Header, operators: &Operators) -> Result<LedgerBlock> {
        let fields = header.fields().ok_or_else(|| NodeError::new(Code::NodeStore))?;
        let entries = self.view.block_entries(fields.height)?.unwrap_or(0..0);
        let certificate = self.view.certificate(fields.height)?;
        let parent = self.header_below(fields.height.0, false)?;
        Ok(LedgerBlock {
            height: fields.height.0,
            time_ms: fields.time.0,
            hash: to_hex(&header.hash().0),
            parent_hash: to_hex(&fields.parent_hash.0),
            state_root: to_hex(fields.state_root.as_bytes()),
            log_root: to_hex(fields.log_root.as_bytes()),
            log_size: fields.log_size.0,
            rules_version: fields.rules_version,
            header: to_hex(header.raw()),
            parent_header: parent.map(|parent| to_hex(parent.raw())),
            round: certificate.as_ref().map(Certificate::round),
            validators: self.validators(header, certificate.as_ref(), operators)?,
            event_count: entries.end - entries.start,
            events: entries.take(PREVIEW_EVENTS).map(|index| self.event(LeafIndex(index))).collect::<Result<_>>()?,
        })
    }

    fn validators(
        &self,
        header: &Header,
        certificate: Option<&Certificate>,
        operators: &Operators,
    ) -> Result<Vec<BlockValidator>> {
        // The genesis block has no signers, so show the first validator set.
        let hash = if certificate.is_some() { header.set_hash() } else { header.next_set_hash() };
        let set = self.view.set(hash)?.ok_or_else(|| NodeError::new(Code::NodeStore))?;
        let signatures: HashMap<_, _> = certificate.into_iter().flat_map(|it| it.signers().iter()).collect();
        let (index, mut validators) = (LedgerIndex::new(&self.view), Vec::new());
        for (validator, position) in set.validators().iter().zip(0_u16..) {
            let key = to_hex(&validator.key.0);
            validators.push(BlockValidator {
                member: operators.get(&key).map(|member| named_member(&index, *member)).transpose()?,
                signature: signatures.get(&position).map(|signature| to_hex(&signature.0)),
                power: validator.power,
                key,
            });
        }
        Ok(validators)
    }

    /// Returns the validators' members, as the nodes report them. The ledger does not record them.
    fn operators(&self) -> Result<Operators> {
        if self.member.is_none() {
            return Ok(Operators::new());
        }
        let node = self.node;
        let owners = node.ledger().peers().owners().into_values();
        let mut operators: Operators =
            owners.filter_map(|owner| Some((owner.validator?, MemberId(owner.member?)))).collect();
        let own = node.config().member.id();
        if node.author().members().contains(&own) {
            operators.insert(to_hex(&public_key(&validator_key(node.folder())?.key).0), own);
        }
        Ok(operators)
    }
}

const PREVIEW_EVENTS: usize = 3;

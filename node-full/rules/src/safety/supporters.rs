//! The members whose letters support an entry. They are stored outside the public list.

use crate::{context::ExecutionContext, overlay::ReadError, refusal::ExecutionError};
use medproof_core::{
    identity::MemberId,
    leaf::{Leaf, SafetyKey},
};

/// The supporters of one entry. Stored as salt 32 ‖ member u32 for each, so that the leaf's hash does not reveal them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Supporters(pub(super) Vec<MemberId>);

impl Supporters {
    /// Reads the leaf at an entry's path of supporters. Returns `None` if it is malformed.
    pub fn from_leaf(leaf: Option<&Leaf>) -> Option<Self> {
        let Some(leaf) = leaf else { return Some(Self::default()) };
        let Leaf::RuleData(bytes) = leaf else { return None };
        let (members, rest) = bytes.split_first_chunk::<32>()?.1.as_chunks();
        rest.is_empty().then(|| Self(members.iter().map(|bytes| MemberId(u32::from_be_bytes(*bytes))).collect()))
    }

    /// Returns the listed members.
    pub fn members(&self) -> &[MemberId] {
        &self.0
    }

    /// Returns true if `member` is listed.
    pub fn contains(&self, member: MemberId) -> bool {
        self.0.contains(&member)
    }

    /// Returns true if `member` is not listed, and there is room for it.
    pub fn can_add(&self, member: MemberId) -> bool {
        !self.contains(member) && self.0.len() < MAX_SUPPORTERS
    }

    pub(super) fn load(context: &mut ExecutionContext<'_, '_>, key: &SafetyKey) -> Result<Self, ExecutionError> {
        let path = context.paths.safety_supporters(key);
        Ok(Self::from_leaf(context.leaves.leaf(&path)?).ok_or(ReadError::Tree(path))?)
    }

    pub(super) fn save(&self, context: &mut ExecutionContext<'_, '_>, key: &SafetyKey) -> Result<(), ExecutionError> {
        if *self != Self::load(context, key)? {
            let bytes = context.salt().0.into_iter().chain(self.0.iter().flat_map(|member| member.0.to_be_bytes()));
            let leaf = (!self.0.is_empty()).then(|| Leaf::RuleData(bytes.collect()));
            context.leaves.set(context.paths.safety_supporters(key), leaf);
        }
        Ok(())
    }
}

const MAX_SUPPORTERS: usize = 8;

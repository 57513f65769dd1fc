//! The state tree leaves of ledger contracts that the public can verify.

use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat, put_number},
    hash::Digest,
    identity::MemberId,
};
use alloc::vec::Vec;

/// The number of a ledger contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct ContractId(pub u32);

/// The leaf of a ledger contract, which never changes. Encoded as code hash 32 ‖ owner u32.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct ContractLeaf {
    /// The SHA-256 hash of the contract's WebAssembly module.
    pub code: Digest,
    /// The member that created the contract.
    pub owner: MemberId,
}

/// Maximum length of the key of a contract's value.
pub const MAX_CONTRACT_KEY_BYTES: usize = 128;

/// Maximum length of a contract's value.
pub const MAX_CONTRACT_VALUE_BYTES: usize = 900;

impl WireFormat for ContractLeaf {
    fn put(&self, out: &mut Vec<u8>) {
        self.code.put(out);
        put_number(out, u64::from(self.owner.0), 4);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for ContractLeaf {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { code: Digest::read(reader), owner: MemberId(reader.number(4) as u32) }
    }
}

//! Deprecated names from earlier releases. New code must not use them.

#[cfg(feature = "older")]
pub use crate::downgrade_store as turn_back;
pub use crate::{
    BlockError as BlockFault, DamageKind as Fault, HeaderRef as Mark, MigrationReport as Migrated,
    StagedChanges as Staged,
};

//! Deprecated names from earlier releases. New code must not use them.

pub use crate::BackupManifest as Manifest;
pub use crate::CheckProgress as Progress;
pub use crate::CheckReport as Report;
pub use crate::EventWithPosition as PlacedEvent;
pub use crate::RecordCounts as Counts;
pub use crate::RecordId as Record;
pub use crate::RemoteEventReader as RemoteEvents;
pub use crate::RemoteRowReader as RemoteRows;
pub use crate::RemoteSources as Remote;
pub use crate::RowWrite as Row;
pub use crate::StoreOptions as Options;
pub use crate::StoreSection as Section;
pub use crate::StoreView as View;
pub use crate::UndecidedProposal as Undecided;
#[cfg(feature = "older")]
pub use crate::downgrade_store as turn_back;
pub use crate::{
    BlockError as BlockFault, DamageKind as Fault, HeaderRef as Mark, MigrationReport as Migrated,
    StagedChanges as Staged,
};

//! The periods that a member has already acted on.

use super::periods::Periods;
use crate::domain::stock::inventory::service::book::Location;
use medproof_basics::db::{Json, Table};
use medproof_core::{identity::MemberId, state::Path};
use serde::{Deserialize, Serialize};

/// The periods that have led to a hold or an alert, so that importing a log again does not undo a release.
#[derive(Clone, Default, Deserialize, Serialize)]
pub(super) struct Handled {
    pub(super) held: Periods,
    /// The excursions that an alert has reported.
    pub(super) exceeded: Periods,
    /// The periods of unknown temperature that an alert has reported.
    pub(super) unknown: Periods,
    /// The ID of the newest such alert.
    pub(super) alert: Option<String>,
}

/// A member, the location of the log if it has one, and the path of a pack, a unit or a counted batch.
pub(super) type HandledKey = (MemberId, Option<Location>, Path);

pub(super) const HANDLED: Table<HandledKey, Json<Handled>> = Table::new("reading-handled");

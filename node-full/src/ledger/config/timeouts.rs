//! `[api.timeouts]`: how long the node waits for a caller, and how long it lets a caller wait.

use serde::{Deserialize, Serialize};
use std::{num::NonZeroU8, time::Duration};

/// How long each part of a call may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct Timeouts {
    /// For the TLS handshake, for the header of a call, and between calls.
    pub header_s: Seconds,
    /// For the body of a call.
    pub body_s: Seconds,
    /// For the caller to take the next byte of an answer.
    pub write_s: Seconds,
    /// For the ledger to record a change. Callers must wait longer than this.
    pub change_s: Seconds,
}

/// From 1 to 255 seconds: 0 would refuse every call, and a much longer time would let slow callers take all connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "i64")]
pub struct Seconds(NonZeroU8);

impl Timeouts {
    /// Whether nothing was set. Such a section is not saved, so that an earlier program can still read the file.
    pub(super) fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl Seconds {
    /// The same time.
    pub const fn duration(self) -> Duration {
        Duration::from_secs(self.0.get() as u64)
    }

    const fn at_least_one(count: u8) -> Self {
        Self(NonZeroU8::MIN.saturating_add(count.saturating_sub(1)))
    }
}

impl Default for Timeouts {
    fn default() -> Self {
        let [header_s, body_s, write_s, change_s] = [10, 15, 20, 20].map(Seconds::at_least_one);
        Self { header_s, body_s, write_s, change_s }
    }
}

impl TryFrom<i64> for Seconds {
    type Error = &'static str;

    fn try_from(count: i64) -> Result<Self, Self::Error> {
        u8::try_from(count).ok().and_then(NonZeroU8::new).map(Self).ok_or("a timeout is from 1 to 255 seconds")
    }
}

//! The `[api.timeouts]` section of `config.toml`: how long the node waits for a client, and for the ledger.

use serde::{Deserialize, Serialize};
use std::{num::NonZeroU8, time::Duration};

/// The timeouts for each phase of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct Timeouts {
    /// The timeout for the TLS handshake, for request headers, and between requests.
    pub header_s: TimeoutSeconds,
    /// The timeout for a request body.
    pub body_s: TimeoutSeconds,
    /// The timeout for the client to read the next byte of a response.
    pub write_s: TimeoutSeconds,
    /// The timeout for the ledger to record a change. Clients must set their own timeout longer than this.
    pub change_s: TimeoutSeconds,
}

/// A timeout of 1 to 255 seconds. A timeout of zero would reject every request. A timeout far above 255 seconds would
/// let slow clients hold all connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "i64")]
pub struct TimeoutSeconds(NonZeroU8);

impl Timeouts {
    /// Returns true if every timeout has its default value. The section is then left out of the saved file, so that
    /// older versions can still read it.
    pub(super) fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl TimeoutSeconds {
    /// Converts to a `Duration`.
    pub const fn duration(self) -> Duration {
        Duration::from_secs(self.0.get() as u64)
    }

    const fn saturating_new(count: u8) -> Self {
        Self(NonZeroU8::MIN.saturating_add(count.saturating_sub(1)))
    }
}

impl Default for Timeouts {
    fn default() -> Self {
        let [header_s, body_s, write_s, change_s] = [10, 15, 20, 20].map(TimeoutSeconds::saturating_new);
        Self { header_s, body_s, write_s, change_s }
    }
}

impl TryFrom<i64> for TimeoutSeconds {
    type Error = &'static str;

    fn try_from(count: i64) -> Result<Self, Self::Error> {
        u8::try_from(count).ok().and_then(NonZeroU8::new).map(Self).ok_or("a timeout is from 1 to 255 seconds")
    }
}

//! Rate limiting: one quota per endpoint class, keyed by token or address.

use super::body::{MemoryBudget, PHOTO_MEMORY_BYTES};
use crate::access::RateLimitClass;
use governor::{
    DefaultKeyedRateLimiter, Quota, RateLimiter,
    clock::{Clock, DefaultClock},
};
pub use medproof_basics::config::RateLimits;
use medproof_basics::{caller::Caller, code::Code};
use medproof_platform::api::problem::Problem;
use std::{
    hash::{DefaultHasher, Hash, Hasher},
    net::IpAddr,
    num::NonZeroU32,
};

/// The identity of a caller for rate limiting: a token holder, an IPv4 address or an IPv6 /64 prefix.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum RateLimitKey {
    /// A hash of the token's subject and member.
    Token(u64),
    /// An IPv4 address, or the first 64 bits of an IPv6 address.
    Address(u64),
}

/// The rate limiters for all endpoint classes.
pub struct RateLimiters {
    light: Limiter,
    query: Limiter,
    change: Limiter,
    report: Limiter,
    photo: Limiter,
    exact: Limiter,
    refused: Limiter,
    photo_memory: MemoryBudget,
}

type Limiter = DefaultKeyedRateLimiter<RateLimitKey>;

impl RateLimitKey {
    /// Returns the key for an authenticated `caller`, or for `address` if there is no caller.
    pub fn of(caller: Option<&Caller>, address: IpAddr) -> Self {
        match (caller, address) {
            (Some(caller), _) => {
                let mut hasher = DefaultHasher::new();
                (&caller.subject, caller.member.0).hash(&mut hasher);
                Self::Token(hasher.finish())
            }
            (None, IpAddr::V4(address)) => Self::Address(u64::from(address.to_bits())),
            (None, IpAddr::V6(address)) => Self::Address((address.to_bits() >> 64) as u64),
        }
    }
}

impl RateLimiters {
    /// Creates limiters with these quotas.
    pub fn new(quotas: &RateLimits) -> Self {
        let limiter = |per_minute: u32, burst: u32| {
            let at_least_one = |count: u32| NonZeroU32::new(count).unwrap_or(NonZeroU32::MIN);
            RateLimiter::keyed(Quota::per_minute(at_least_one(per_minute)).allow_burst(at_least_one(burst)))
        };
        Self {
            light: limiter(quotas.light, quotas.light / 10),
            query: limiter(quotas.query, quotas.query / 10),
            change: limiter(quotas.change, quotas.change / 10),
            report: limiter(quotas.report, quotas.report / 2),
            photo: limiter(quotas.report / 4, quotas.report / 10),
            exact: limiter(quotas.exact, quotas.exact),
            refused: limiter(quotas.report, quotas.report / 2),
            photo_memory: MemoryBudget::new(PHOTO_MEMORY_BYTES),
        }
    }

    /// Returns the memory budget for uploaded photos. It is separate, so that they cannot starve other public requests.
    pub(crate) const fn photo_memory(&self) -> &MemoryBudget {
        &self.photo_memory
    }

    /// Counts one request, and fails if the quota is exhausted.
    pub fn check(&self, rate: RateLimitClass, key: &RateLimitKey) -> Result<(), Problem> {
        let limiter = match rate {
            RateLimitClass::Light => &self.light,
            RateLimitClass::Query => &self.query,
            RateLimitClass::Change => &self.change,
            RateLimitClass::Report => &self.report,
            RateLimitClass::Photo => &self.photo,
        };
        check(limiter, key, NonZeroU32::MIN)
    }

    /// Counts one refused request. Refusals have their own quota, so they never block a permitted request.
    pub(crate) fn check_refused(&self, key: &RateLimitKey) -> Result<(), Problem> {
        check(&self.refused, key, NonZeroU32::MIN)
    }

    /// Counts lookups of individual packs with easily guessed serials. `keys` is the number of lookups. This quota
    /// applies only to callers without a token.
    pub fn check_exact(&self, key: &RateLimitKey, keys: usize) -> Result<(), Problem> {
        match (key, NonZeroU32::new(u32::try_from(keys).unwrap_or(u32::MAX))) {
            (RateLimitKey::Address(_), Some(keys)) => check(&self.exact, key, keys),
            _ => Ok(()),
        }
    }

    /// Evicts callers that have been idle long enough to regain their full quota.
    pub fn forget_idle(&self) {
        for limiter in [&self.light, &self.query, &self.change, &self.report, &self.photo, &self.exact, &self.refused] {
            limiter.retain_recent();
        }
    }
}

fn check(limiter: &Limiter, key: &RateLimitKey, calls: NonZeroU32) -> Result<(), Problem> {
    match limiter.check_key_n(key, calls) {
        Ok(Ok(())) => Ok(()),
        Ok(Err(wait)) => {
            let seconds = wait.wait_time_from(DefaultClock::default().now()).as_secs() + 1;
            Err(Problem::new(Code::AccessLimit).with("seconds", seconds).retry_after_s(seconds))
        }
        // The request exceeds the whole quota, so waiting would not help.
        Err(limit) => Err(Problem::new(Code::AccessLimitKeys).with("most", limit.0)),
    }
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    fn address(text: &str) -> RateLimitKey {
        RateLimitKey::of(None, text.parse().expect("an address"))
    }

    #[test]
    fn limits_each_caller_separately() {
        let limits = RateLimiters::new(&RateLimits { report: 4, ..RateLimits::default() });
        let check =
            |key: &RateLimitKey| limits.check(RateLimitClass::Report, key).map_err(|problem| problem.code().to_owned());
        assert_eq!([check(&address("192.0.2.1")), check(&address("192.0.2.1"))], [Ok(()), Ok(())]);
        assert_eq!(check(&address("192.0.2.1")), Err("access.limit".into()));
        assert_eq!(check(&address("192.0.2.2")), Ok(()));
        assert_eq!(limits.check(RateLimitClass::Query, &address("192.0.2.1")), Ok(()));
    }

    #[test]
    fn ipv6_prefix_counts_as_one_caller() {
        assert_eq!(address("2001:db8::1"), address("2001:db8::ffff:1"));
        assert_ne!(address("2001:db8::1"), address("2001:db8:0:1::1"));
    }

    #[test]
    fn guessable_serials_have_their_own_quota() {
        let limits = RateLimiters::new(&RateLimits::default());
        let guesses = (0..1_000).filter(|_| limits.check_exact(&address("192.0.2.1"), 1).is_ok()).count();
        assert!((60..=62).contains(&guesses), "{guesses}");
        assert!(limits.check_exact(&address("192.0.2.9"), 61).is_err());
        assert!(limits.check_exact(&RateLimitKey::Token(1), 10_000).is_ok());
    }
}

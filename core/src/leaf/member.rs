//! State tree leaves for member organisations and their keys.

use crate::{
    encoding::{DecodeError, DecodeField, Reader, WireFormat},
    event::MemberRole,
    hash::Digest,
    header::UnixMillis,
    identity::Day,
    keys::{KeyNumber, PublicKey},
};
use alloc::vec::Vec;

/// The leaf of a member organisation. Encoded as state u8 ‖ roles u16 ‖ newest key number u16 ‖ info hash 32.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct Member {
    /// The member's status: 1 admitted, 2 suspended, 3 excluded. Other values need a newer client.
    pub state: u8,
    /// Role bitmap: bit r − 1 is set for role r.
    pub roles: u16,
    /// The sequence number of the member's newest key.
    pub newest_key: KeyNumber,
    /// Hash of the member information (names, GLN, web domains).
    pub info_hash: Digest,
}

/// The membership status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MemberState {
    /// The member is allowed to act in its roles.
    Admitted,
    /// Temporarily barred from acting.
    Suspended,
    /// Permanently barred from acting.
    Excluded,
}

impl Member {
    /// Returns the state, if this client knows it.
    pub const fn known_state(&self) -> Option<MemberState> {
        match self.state {
            1 => Some(MemberState::Admitted),
            2 => Some(MemberState::Suspended),
            3 => Some(MemberState::Excluded),
            _ => None,
        }
    }

    /// Returns true if the member currently has `role`.
    pub fn has_role(&self, role: MemberRole) -> bool {
        role.0.checked_sub(1).and_then(|bit| 1_u16.checked_shl(u32::from(bit))).is_some_and(|bit| self.roles & bit != 0)
    }
}

/// The leaf of a member's key. Encoded as key 32 ‖ valid from u64 ‖ revoked at u64 ‖ compromised since u64.
///
/// Times are in Unix ms. In the last two fields, 0 encodes `None`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a new field needs a new leaf version")]
pub struct MemberKeyLeaf {
    /// The key.
    pub key: PublicKey,
    /// The time at which the key becomes valid.
    pub valid_from: UnixMillis,
    /// The time at which the key was revoked.
    pub revoked_at: Option<UnixMillis>,
    /// The time from which the key is considered compromised.
    pub compromised_since: Option<UnixMillis>,
}

impl MemberKeyLeaf {
    /// Returns true if the key was compromised at any time up to the end of `day`.
    ///
    /// The ledger records only the day on which a key was used, so a compromise counts for that whole day.
    pub fn is_compromised_on(&self, day: Day) -> bool {
        self.compromised_since.is_some_and(|since| since.0 < day.end_ms())
    }

    /// Returns true if the key was revoked at or before `time`.
    pub fn is_revoked_at(&self, time: UnixMillis) -> bool {
        self.revoked_at.is_some_and(|revoked| revoked <= time)
    }
}

impl WireFormat for Member {
    fn put(&self, out: &mut Vec<u8>) {
        out.push(self.state);
        out.extend_from_slice(&self.roles.to_be_bytes());
        out.extend_from_slice(&self.newest_key.0.to_be_bytes());
        self.info_hash.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Member {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            state: reader.number(1) as u8,
            roles: reader.number(2) as u16,
            newest_key: KeyNumber(reader.number(2) as u16),
            info_hash: Digest::read(reader),
        }
    }
}

impl WireFormat for MemberKeyLeaf {
    fn put(&self, out: &mut Vec<u8>) {
        self.key.put(out);
        let time = |time: Option<UnixMillis>| time.map_or(0, |time| time.0).to_be_bytes();
        out.extend_from_slice(&self.valid_from.0.to_be_bytes());
        out.extend_from_slice(&time(self.revoked_at));
        out.extend_from_slice(&time(self.compromised_since));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for MemberKeyLeaf {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            key: PublicKey::read(reader),
            valid_from: UnixMillis(reader.number(8)),
            revoked_at: time(reader),
            compromised_since: time(reader),
        }
    }
}

/// Reads an optional time, where 0 means `None`.
fn time(reader: &mut Reader<'_>) -> Option<UnixMillis> {
    let ms = reader.number(8);
    (ms != 0).then_some(UnixMillis(ms))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(revoked: Option<u64>, compromised: Option<u64>) -> MemberKeyLeaf {
        MemberKeyLeaf {
            key: PublicKey([1; 32]),
            valid_from: UnixMillis(0),
            revoked_at: revoked.map(UnixMillis),
            compromised_since: compromised.map(UnixMillis),
        }
    }

    #[test]
    fn roles_are_bits_from_1() {
        let member = |roles| Member { state: 1, roles, newest_key: KeyNumber(1), info_hash: Digest::ZERO };
        for role in 1..=16 {
            assert!(member(1 << (role - 1)).has_role(MemberRole(role)));
            assert!(!member(!(1 << (role - 1))).has_role(MemberRole(role)));
        }
        assert!(!member(u16::MAX).has_role(MemberRole(0)));
        assert!(!member(u16::MAX).has_role(MemberRole(17)));
    }

    #[test]
    fn states_beyond_three_are_newer() {
        let state = |state| Member { state, roles: 0, newest_key: KeyNumber(1), info_hash: Digest::ZERO }.known_state();
        use MemberState::{Admitted, Excluded, Suspended};
        assert_eq!(
            [0, 1, 2, 3, 4, 255].map(state),
            [None, Some(Admitted), Some(Suspended), Some(Excluded), None, None]
        );
    }

    #[test]
    fn a_compromise_counts_for_the_whole_day() {
        let day = Day(10);
        let first = 10 * 86_400_000;
        for (since, is_compromised) in [(0, true), (first, true), (day.end_ms() - 1, true), (day.end_ms(), false)] {
            assert_eq!(key(None, Some(since)).is_compromised_on(day), is_compromised, "{since}");
        }
        assert!(!key(None, None).is_compromised_on(day));
    }

    #[test]
    fn a_revocation_holds_from_its_moment() {
        let at = |time| key(Some(5), None).is_revoked_at(UnixMillis(time));
        assert_eq!([4, 5, 6].map(at), [false, true, true]);
        assert!(!key(None, None).is_revoked_at(UnixMillis(u64::MAX)));
    }

    #[test]
    fn never_is_written_as_0() {
        for key in [key(None, None), key(Some(5), None), key(None, Some(6)), key(Some(5), Some(6))] {
            let bytes = key.to_wire();
            assert_eq!(MemberKeyLeaf::from_wire(&bytes), Ok(key.clone()));
            assert_eq!(bytes.get(40..48) == Some(&[0; 8][..]), key.revoked_at.is_none());
        }
    }
}

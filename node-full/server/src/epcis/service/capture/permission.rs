//! Checks the caller's permission for each event kind in an EPCIS document.

use crate::access::{Caller, permission};
use medproof_basics::error::{NodeError, Result};
use medproof_core::event::EventKind;
use medproof_epcis::mapping::Kind;
use medproof_ledger::genesis_file::Role;

/// Requires the same permission as the endpoint that records this kind. Sensor readings have no endpoint and need none.
pub(super) fn check(kind: Kind, caller: &Caller, roles: &[Role]) -> Result {
    let permission = permission::for_event(EventKind(kind.number()));
    permission.map_or(Ok(()), |permission| permission.check(caller, roles)).map_err(NodeError::new)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::access::{Purpose, Staff};
    use medproof_core::identity::MemberId;

    #[test]
    fn document_permissions_match_the_endpoints() {
        let check = |kind, staff, purpose| {
            let caller =
                Caller { subject: String::new(), member: MemberId(1), staff: vec![staff], purpose: Some(purpose) };
            super::check(kind, &caller, &[Role::Hospital]).map_err(|error| error.code().as_str())
        };
        for kind in [Kind::Dispense, Kind::DispensePartly] {
            assert_eq!(check(kind, Staff::Machine, Purpose::Treat), Ok(()));
            assert_eq!(check(kind, Staff::Machine, Purpose::Hoperat), Err("access.purpose"));
        }
        assert_eq!(check(Kind::Release, Staff::Machine, Purpose::Treat), Err("access.staff-role"));
        assert_eq!(check(Kind::Release, Staff::Qa, Purpose::Hoperat), Ok(()));
        assert_eq!(check(Kind::LotRecall, Staff::Machine, Purpose::Hoperat), Err("access.staff-role"));
        assert_eq!(check(Kind::Export, Staff::Machine, Purpose::Hoperat), Err("access.member-role"));
        assert_eq!(check(Kind::Reading, Staff::Machine, Purpose::Hoperat), Ok(()));
    }
}

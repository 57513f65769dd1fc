//! Checks the caller's permission for each event kind in an EPCIS document.

use medproof_basics::{
    caller::Caller,
    error::{NodeError, Result},
};
use medproof_core::event::EventKind;
use medproof_epcis::mapping::LedgerEventKind;
use medproof_ledger::genesis_file::Role;
use medproof_platform::permission;

/// Checks that the caller may record this event kind. The required permission is the same as for the kind's REST
/// endpoint. Sensor readings have no endpoint and need no permission.
pub(super) fn check(kind: LedgerEventKind, caller: &Caller, roles: &[Role]) -> Result {
    let permission = permission::for_event(EventKind(kind.number()));
    permission.map_or(Ok(()), |permission| permission.check(caller, roles)).map_err(NodeError::new)
}

#[cfg(test)]
mod tests {
    use super::*;
    use medproof_basics::caller::{PurposeOfUse, StaffRole};
    use medproof_core::identity::MemberId;

    #[test]
    fn document_permissions_match_the_endpoints() {
        let check = |kind, staff, purpose| {
            let caller =
                Caller { subject: String::new(), member: MemberId(1), staff: vec![staff], purpose: Some(purpose) };
            super::check(kind, &caller, &[Role::Hospital]).map_err(|error| error.code().as_str())
        };
        for kind in [LedgerEventKind::Dispense, LedgerEventKind::DispensePartly] {
            assert_eq!(check(kind, StaffRole::Machine, PurposeOfUse::Treat), Ok(()));
            assert_eq!(check(kind, StaffRole::Machine, PurposeOfUse::Hoperat), Err("access.purpose"));
        }
        assert_eq!(check(LedgerEventKind::Release, StaffRole::Machine, PurposeOfUse::Treat), Err("access.staff-role"));
        assert_eq!(check(LedgerEventKind::Release, StaffRole::Qa, PurposeOfUse::Hoperat), Ok(()));
        assert_eq!(
            check(LedgerEventKind::LotRecall, StaffRole::Machine, PurposeOfUse::Hoperat),
            Err("access.staff-role")
        );
        assert_eq!(
            check(LedgerEventKind::Export, StaffRole::Machine, PurposeOfUse::Hoperat),
            Err("access.member-role")
        );
        assert_eq!(check(LedgerEventKind::Reading, StaffRole::Machine, PurposeOfUse::Hoperat), Ok(()));
    }
}

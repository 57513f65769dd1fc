//! Permissions and role groups that several endpoints or services share.

use medproof_basics::{
    caller::{
        Caller, PurposeOfUse, StaffRole,
        StaffRole::{Admin, Auditor, GoodsIn, Machine, Nurse, Patient, Pharmacist, Qa, Records, Regulator},
    },
    code::Code,
};
use medproof_core::event::EventKind;
use medproof_ledger::genesis_file::Role;
use medproof_rules::body::number;

/// The staff roles, member roles and purposes of use that an operation allows. The caller needs one from each non-empty
/// list.
#[derive(Clone, Copy, Debug)]
pub struct Permission {
    /// The allowed staff roles.
    pub staff: &'static [StaffRole],
    /// The allowed member roles. If empty, any member role is allowed.
    pub members: &'static [Role],
    /// The allowed purposes of use. If empty, the caller does not need to state a purpose.
    pub purposes: &'static [PurposeOfUse],
}

/// Returns the name of a member role.
pub const fn role_name(role: Role) -> &'static str {
    match role {
        Role::Regulator => "regulator",
        Role::Manufacturer => "manufacturer",
        Role::Wholesaler => "wholesaler",
        Role::Hospital => "hospital",
        Role::Pharmacy => "pharmacy",
    }
}

impl Permission {
    /// Allows these staff roles, for any member and purpose.
    pub const fn staff(staff: &'static [StaffRole]) -> Self {
        Self { staff, members: &[], purposes: &[] }
    }

    const fn members(self, members: &'static [Role]) -> Self {
        Self { members, ..self }
    }

    const fn purposes(self, purposes: &'static [PurposeOfUse]) -> Self {
        Self { purposes, ..self }
    }

    /// Checks that `caller` has this permission. `roles` are the roles of the caller's member organization. The error
    /// names the first requirement that is not met.
    pub fn check(&self, caller: &Caller, roles: &[Role]) -> Result<(), Code> {
        if !caller.staff.iter().any(|role| self.staff.contains(role)) {
            return Err(Code::AccessStaffRole);
        }
        if !self.purposes.is_empty() && !caller.purpose.is_some_and(|purpose| self.purposes.contains(&purpose)) {
            return Err(Code::AccessPurpose);
        }
        let is_allowed = |role: &Role| self.members.is_empty() || self.members.contains(role);
        if roles.iter().any(is_allowed) { Ok(()) } else { Err(Code::AccessMemberRole) }
    }
}

/// Returns the permission needed to record an event. It is the same whether the event arrives through its own endpoint
/// or in an EPCIS document.
///
/// Covers the actions on packs and every event kind that an EPCIS document can produce, except sensor readings. Returns
/// `None` for other kinds.
pub const fn for_event(kind: EventKind) -> Option<Permission> {
    Some(match kind {
        number::LOT_RELEASE => Permission::staff(&[Qa, Machine]).members(ISSUERS),
        number::LOT_RECALL | number::LOT_LIFT => Permission::staff(&[Qa, Regulator]),
        number::TAKE_BACK => Permission::staff(&[Qa, GoodsIn, Machine]),
        number::PACK_REGISTER => Permission::staff(&[Qa, GoodsIn, Machine]).members(ISSUERS),
        number::AGGREGATE | number::SHIP | number::SHIP_OUTSIDE | number::SHIP_CANCEL => {
            Permission::staff(&[GoodsIn, Machine]).members(SUPPLY_CHAIN)
        }
        number::DISAGGREGATE
        | number::DISSOLVE
        | number::RECEIVE
        | number::RETURN
        | number::RETURN_OUTSIDE
        | number::PUT_AWAY => Permission::staff(&[Pharmacist, GoodsIn, Machine]).members(SUPPLY_CHAIN),
        number::ORDER | number::CONFIRMATION | number::SALE | number::DESPATCH_ADVICE | number::DELIVERY => {
            Permission::staff(&[Pharmacist, GoodsIn, Machine]).members(SUPPLY_CHAIN)
        }
        number::WARD_ISSUE => Permission::staff(&[Nurse, Pharmacist, GoodsIn, Machine]).members(CARE_PROVIDERS),
        number::DISPENSE | number::DISPENSE_PARTLY => {
            Permission::staff(&[Nurse, Pharmacist, Machine]).members(CARE_PROVIDERS).purposes(TREATMENT)
        }
        number::UNDO => Permission::staff(&[Nurse, Pharmacist, Qa, Machine]),
        number::SAMPLE => Permission::staff(&[Qa, Regulator, Machine]),
        number::EXPORT => Permission::staff(&[GoodsIn, Qa, Machine]).members(&[Role::Manufacturer, Role::Wholesaler]),
        number::DESTROY => Permission::staff(&[Pharmacist, Qa, Regulator, Machine]),
        number::WRITE_OFF_PARTLY => Permission::staff(&[Pharmacist, Qa, Machine]).members(SUPPLY_CHAIN),
        number::STOLEN => Permission::staff(&[Pharmacist, GoodsIn, Qa, Regulator, Machine]),
        number::LOCK => Permission::staff(&[Pharmacist, Qa, Regulator]),
        number::QUARANTINE => Permission::staff(&[Nurse, Pharmacist, GoodsIn, Qa, Machine]).members(SUPPLY_CHAIN),
        number::UNLOCK | number::RELEASE => Permission::staff(&[Qa, Regulator]),
        _ => return None,
    })
}

/// Permission to read patients' records. Patients can read only their own.
pub const READ_RECORDS: Permission = Permission::staff(&[Nurse, Pharmacist, Records, Machine, Patient])
    .members(CARE_PROVIDERS)
    .purposes(&PurposeOfUse::ALL);

/// Permission to write patients' records.
pub const WRITE_RECORDS: Permission =
    Permission::staff(&[Nurse, Pharmacist, Records, Machine]).members(CARE_PROVIDERS).purposes(CARE);

/// Permission to reverse a dispensing.
pub const UNDO_DISPENSING: Permission = Permission::staff(&[Nurse, Pharmacist, Qa, Machine]).members(CARE_PROVIDERS);

/// Permission to correct the batch of a recorded pack.
pub const CORRECT_BATCH: Permission = Permission::staff(&[Pharmacist, Qa, Machine]).members(RECORDERS);

/// Permission to change a product's details.
pub const CHANGE_PRODUCT: Permission = Permission::staff(&[Pharmacist, Qa, Admin, Regulator, Machine]);

/// Permission to publish or withdraw a leaflet.
pub const PUBLISH_LEAFLET: Permission = CHANGE_PRODUCT.members(ISSUERS);

/// Permission to take over a product that a hospital recorded.
pub const TAKE_OVER_PRODUCT: Permission = Permission::staff(&[Qa, Admin, Machine]).members(&[Role::Manufacturer]);

/// Permission to give up a product that was registered by mistake.
pub const GIVE_UP_PRODUCT: Permission = Permission::staff(&[Pharmacist, Qa, Admin]).members(&[Role::Hospital]);

/// Permission to decide whether two codes or batch numbers are the same, for the member's own stock.
pub const LINK_CODES: Permission = Permission::staff(&[Pharmacist, Qa, Machine]).members(SUPPLY_CHAIN);

/// Permission for a regulator's decisions on products and reported recalls.
pub const REGULATE: Permission = Permission::staff(&[Regulator]).members(&[Role::Regulator]);

/// Permission to correct a lot's expiry date.
pub const CORRECT_LOT: Permission = Permission::staff(&[Pharmacist, Qa, Regulator, Machine]);

/// Permission to enter a recall notice.
pub const ENTER_NOTICE: Permission = Permission::staff(&[Pharmacist, Qa]).members(RECORDERS);

/// Permission to work on recall letters. Each kind of letter needs its own permission too.
pub const HANDLE_LETTERS: Permission = Permission::staff(&[Pharmacist, Qa, Regulator]);

/// Permission to list purchase orders.
pub const READ_ORDERS: Permission = Permission::staff(&[Pharmacist, GoodsIn, Auditor, Machine]);

/// Permission to call a ledger contract.
pub const CALL_CONTRACT: Permission = Permission::staff(&[Admin, Machine]);

/// Permission to maintain prices, controlled medicines and the codes of prescriptions.
pub const MAINTAIN_MEDICINES: Permission = Permission::staff(&[Pharmacist, Machine]).members(SUPPLY_CHAIN);

/// Permission to end the stop of a prescription.
pub const RESUME_PRESCRIPTIONS: Permission = Permission::staff(&[Pharmacist]).members(CARE_PROVIDERS).purposes(CARE);

/// Permission to list and export a period's dispensings.
pub const REVIEW_DISPENSINGS: Permission =
    Permission::staff(&[Pharmacist, Machine]).members(CARE_PROVIDERS).purposes(CARE);

/// Every staff role except `patient`.
pub const ALL_STAFF: &[StaffRole] = &[Nurse, Pharmacist, GoodsIn, Qa, Records, Auditor, Admin, Regulator, Machine];
/// Staff who may read their member's events on the ledger.
pub const EVENT_READERS: &[StaffRole] = &[Pharmacist, GoodsIn, Qa, Auditor, Admin, Regulator, Machine];
/// The staff roles that may read the stock.
pub const STOCK_READERS: &[StaffRole] = &[Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine];

/// Members that hold and trade packs.
pub const SUPPLY_CHAIN: &[Role] = &[Role::Manufacturer, Role::Wholesaler, Role::Hospital, Role::Pharmacy];
/// Members that have patients.
pub const CARE_PROVIDERS: &[Role] = &[Role::Hospital, Role::Pharmacy];
/// Members that record goods whose manufacturer is not a member.
pub const RECORDERS: &[Role] = &[Role::Wholesaler, Role::Hospital, Role::Pharmacy];
/// Members that register products, lots and packs.
pub const ISSUERS: &[Role] = &[Role::Regulator, Role::Manufacturer, Role::Wholesaler, Role::Hospital];

/// The purposes of use for treatment, including emergency treatment.
pub const TREATMENT: &[PurposeOfUse] = &[PurposeOfUse::Treat, PurposeOfUse::Etreat];
/// The purposes of use for treatment and healthcare operations.
pub const CARE: &[PurposeOfUse] = &[PurposeOfUse::Treat, PurposeOfUse::Etreat, PurposeOfUse::Hoperat];

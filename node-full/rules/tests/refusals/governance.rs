//! Refusal scenarios for members, keys and approvals.

use super::TriggeredRefusalCodes;
use crate::ledger::{
    ALL_ROLES, CLINIC, DAY_MS, HOSPITAL, MANUFACTURER, PHARMACY, REGULATOR, TestLedger, WHOLESALER, member_info,
    public_key, registration, set_of, sign, signature, signing_key,
};
use medproof_core::{
    certificate::SignerSet,
    event::EventHeader,
    hash::Digest,
    header::UnixMillis,
    identity::MemberId,
    keys::{KeyNumber, PublicKey, Signature},
    leaf::{self, ChainParameters, Leaf},
};
use medproof_rules::{
    RULES_VERSION,
    body::{
        Act, Approval, EventBody, KeyCompromised, KeyRegister, KeyRevoke, KeyRotate, MemberAdmit, MemberChange,
        MemberReason, MemberRoles, MemberStatusChange, NewKey, ParametersChange, RulesVersion, ValidatorSetChangeBody,
        approval_message, approval_of,
    },
};

fn admission(ledger: &TestLedger, member: u32, roles: u16) -> MemberAdmit {
    let key = signing_key(&format!("member {member}"));
    MemberAdmit {
        member: MemberId(member),
        roles,
        info: member_info("new"),
        key: public_key(&key),
        key_signature: registration(&ledger.chain_id, member, 1, &key),
        approval: None,
    }
}

pub(super) fn members(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::new();
    let admit = |ledger: &TestLedger, member, roles| Act::MemberAdmit(admission(ledger, member, roles));
    let present = admit(&ledger, HOSPITAL, 8);
    coverage.expect_code("rules.member.present", ledger.refusal_code(REGULATOR, present));
    for roles in [0, 32] {
        let act = admit(&ledger, 20, roles);
        coverage.expect_code("rules.member.roles", ledger.refusal_code(REGULATOR, act));
    }
    let stolen = MemberAdmit { key_signature: Signature([0; 64]), ..admission(&ledger, 20, 8) };
    coverage.expect_code("rules.key.refused", ledger.refusal_code(REGULATOR, Act::MemberAdmit(stolen)));
    let act = admit(&ledger, 20, 8);
    coverage.expect_code("rules.event.sender", ledger.refusal_code(HOSPITAL, act.clone()));
    ledger.apply_ok(REGULATOR, act);
    assert!(ledger.act_as(20, 4, Act::MemberChange(change(20))).is_ok(), "the new member acts");

    coverage.expect_code("rules.member.other", ledger.refusal_code(HOSPITAL, Act::MemberChange(change(20))));
    ledger.apply_ok(REGULATOR, Act::MemberChange(change(20)));
    coverage.expect_code("rules.member.absent", ledger.refusal_code(REGULATOR, Act::MemberChange(change(21))));
    let status_change =
        |member| MemberStatusChange { member: MemberId(member), reason: MemberReason::OwnWish, approval: None };
    coverage.expect_code(
        "rules.member.not-suspended",
        ledger.refusal_code(REGULATOR, Act::MemberResume(status_change(20))),
    );
    ledger.apply_ok(REGULATOR, Act::MemberSuspend(status_change(20)));
    coverage
        .expect_code("rules.member.suspended", ledger.refusal_code(REGULATOR, Act::MemberSuspend(status_change(20))));
    ledger.apply_ok(REGULATOR, Act::MemberResume(status_change(20)));
    let roles = MemberRoles { member: MemberId(20), roles: 16, approval: None };
    let unknown = MemberRoles { roles: 64, ..roles.clone() };
    coverage.expect_code("rules.member.roles", ledger.refusal_code(REGULATOR, Act::MemberRoles(unknown)));
    ledger.apply_ok(REGULATOR, Act::MemberRoles(roles.clone()));
    let exclude = Act::MemberExclude(status_change(20));
    coverage.expect_code("rules.governance.approval", ledger.refusal_code(REGULATOR, exclude.clone()));
    ledger.apply_approved(PHARMACY, 5, exclude.clone(), 3, set_approval).expect("approved");
    for act in [Act::MemberResume(status_change(20)), exclude, Act::MemberRoles(roles)] {
        coverage.expect_code("rules.member.excluded", ledger.refusal_code(REGULATOR, act));
    }
}

fn change(member: u32) -> MemberChange {
    MemberChange { member: MemberId(member), info: member_info("changed") }
}

pub(super) fn last_key(coverage: &mut TriggeredRefusalCodes) {
    let (member, number) = (MemberId(HOSPITAL), KeyNumber(1));
    let under = |version| {
        let mut ledger = TestLedger::new();
        ledger.force_rules(version);
        ledger
    };
    let second = |ledger: &TestLedger, valid_from| {
        let key = signing_key("hospital key 2");
        let key_signature = registration(&ledger.chain_id, HOSPITAL, 2, &key);
        NewKey { member, key: public_key(&key), key_signature, valid_from: UnixMillis(valid_from) }
    };
    let revoke = Act::KeyRevoke(KeyRevoke { member, number, approval: None });
    under(2).apply_ok(HOSPITAL, revoke.clone());
    let mut ledger = under(3);
    coverage.expect_code("rules.key.last", ledger.refusal_code(HOSPITAL, revoke.clone()));
    // A key that becomes valid only tomorrow cannot replace the member's only usable key.
    let new = second(&ledger, ledger.now.0 + DAY_MS);
    coverage.expect_code(
        "rules.key.last",
        ledger.refusal_code(HOSPITAL, Act::KeyRotate(KeyRotate { new: new.clone(), old: number })),
    );
    ledger.apply_ok(HOSPITAL, Act::KeyRegister(KeyRegister { new, approval: None }));
    coverage.expect_code("rules.key.last", ledger.refusal_code(HOSPITAL, revoke.clone()));
    ledger.pass_days(1);
    ledger.apply_ok(HOSPITAL, revoke.clone());
    under(3).apply_ok(HOSPITAL, Act::KeyRotate(KeyRotate { new: second(&ledger, 0), old: number }));
    let since = under(3).now;
    under(3).apply_ok(HOSPITAL, Act::KeyCompromised(KeyCompromised { member, number, since, approval: None }));
    for (sender, role) in [(HOSPITAL, 4), (REGULATOR, 1)] {
        under(3).apply_approved(sender, role, revoke.clone(), 3, set_approval).expect("approved");
    }
}

pub(super) fn keys(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::new();
    let chain_id = ledger.chain_id;
    let key = |number: u16, valid_from| {
        let key = signing_key(&format!("hospital key {number}"));
        let key_signature = registration(&chain_id, HOSPITAL, number, &key);
        NewKey { member: MemberId(HOSPITAL), key: public_key(&key), key_signature, valid_from: UnixMillis(valid_from) }
    };
    let register = |new| Act::KeyRegister(KeyRegister { new, approval: None });
    coverage.expect_code("rules.governance.approval", ledger.refusal_code(CLINIC, register(key(2, 0))));
    coverage.expect_code("rules.key.refused", ledger.refusal_code(HOSPITAL, register(key(3, 0))));
    coverage.expect_code("rules.key.time", ledger.refusal_code(HOSPITAL, register(key(2, 5))));
    let rotate = |new, old| Act::KeyRotate(KeyRotate { new, old: KeyNumber(old) });
    coverage.expect_code("rules.member.other", ledger.refusal_code(REGULATOR, rotate(key(2, 0), 1)));
    coverage.expect_code("rules.key.absent", ledger.refusal_code(HOSPITAL, rotate(key(2, 0), 9)));
    let later = ledger.now.0 + 1;
    ledger.apply_ok(HOSPITAL, register(key(2, later)));
    let revoke =
        |number| Act::KeyRevoke(KeyRevoke { member: MemberId(HOSPITAL), number: KeyNumber(number), approval: None });
    ledger.apply_ok(HOSPITAL, revoke(2));
    coverage.expect_code("rules.key.revoked", ledger.refusal_code(HOSPITAL, revoke(2)));
    coverage.expect_code("rules.key.revoked", ledger.refusal_code(HOSPITAL, rotate(key(3, 0), 2)));
    let compromised = |since| {
        let (member, number) = (MemberId(HOSPITAL), KeyNumber(2));
        Act::KeyCompromised(KeyCompromised { member, number, since: UnixMillis(since), approval: None })
    };
    let now = ledger.now.0;
    coverage.expect_code("rules.key.time", ledger.refusal_code(HOSPITAL, compromised(now + 1)));
    coverage.expect_code("rules.key.time", ledger.refusal_code(HOSPITAL, compromised(0)));
    ledger.apply_ok(HOSPITAL, compromised(now));
    coverage.expect_code("rules.key.time", ledger.refusal_code(HOSPITAL, compromised(now)));
    // Backdating a compromise by more than a week needs approval. Otherwise a stolen key could invalidate everything
    // that was ever released with it.
    let week = now - 7 * DAY_MS;
    for since in [1, week - 1] {
        coverage.expect_code("rules.governance.approval", ledger.refusal_code(HOSPITAL, compromised(since)));
    }
    coverage.expect_refusal(
        "rules.governance.approval",
        ledger.apply_approved(HOSPITAL, 4, compromised(week), 3, set_approval),
    );
    ledger.apply_ok(HOSPITAL, compromised(week));
    ledger.apply_approved(HOSPITAL, 4, compromised(2), 3, set_approval).expect("approved");
    let at = |ledger: &TestLedger, number| match ledger.leaf(ledger.paths().key(MemberId(HOSPITAL), KeyNumber(number)))
    {
        Some(Leaf::Key(leaf)) => leaf,
        other => panic!("{other:?}"),
    };
    let marked = at(&ledger, 2);
    assert_eq!((marked.valid_from.0, marked.revoked_at), (later, Some(ledger.now)), "as it was registered and revoked");
    assert_eq!(marked.compromised_since, Some(UnixMillis(2)));
    // Marking a key as compromised also revokes it.
    let mut unrevoked = ledger.clone();
    unrevoked.apply_ok(HOSPITAL, register(key(3, 0)));
    assert_eq!((at(&unrevoked, 3).valid_from, at(&unrevoked, 3).revoked_at), (unrevoked.now, None));
    unrevoked.now.0 += 5;
    let (member, number, since) = (MemberId(HOSPITAL), KeyNumber(3), UnixMillis(now));
    unrevoked.apply_ok(HOSPITAL, Act::KeyCompromised(KeyCompromised { member, number, since, approval: None }));
    assert_eq!(at(&unrevoked, 3).revoked_at, Some(unrevoked.now));
    // Changing another member's keys requires an approval. Changing the sender's own keys does not, and an unneeded
    // approval is refused.
    let mut robbed = ledger.clone();
    let marked = Act::KeyCompromised(KeyCompromised {
        member: MemberId(HOSPITAL),
        number: KeyNumber(1),
        since: robbed.now,
        approval: None,
    });
    for act in [register(key(3, 0)), revoke(1), marked] {
        coverage.expect_code("rules.governance.approval", robbed.refusal_code(REGULATOR, act.clone()));
        coverage.expect_refusal(
            "rules.governance.approval",
            robbed.apply_approved(HOSPITAL, 4, act.clone(), 3, set_approval),
        );
        coverage.expect_refusal("rules.governance.power-short", robbed.apply_approved(CLINIC, 4, act, 2, set_approval));
    }
    coverage.expect_refusal(
        "rules.governance.power-short",
        robbed.apply_approved(HOSPITAL, 4, compromised(1), 2, set_approval),
    );
    // Other errors are reported before the missing approval, so that validators are not asked to approve an event that
    // would fail anyway.
    coverage.expect_code("rules.key.absent", robbed.refusal_code(CLINIC, revoke(9)));
    coverage.expect_code("rules.key.refused", robbed.refusal_code(CLINIC, register(key(9, 0))));
    coverage.expect_code("rules.key.time", robbed.refusal_code(CLINIC, compromised(0)));
    robbed.apply_approved(CLINIC, 4, revoke(1), 3, set_approval).expect("approved");
    robbed.apply_approved(REGULATOR, 1, register(key(3, 0)), 3, set_approval).expect("approved");
    assert!(at(&robbed, 1).revoked_at.is_some() && at(&robbed, 3).revoked_at.is_none());
    // A key can sign the rotation event that replaces it. The key then stops working.
    ledger.apply_ok(HOSPITAL, rotate(key(3, 0), 1));
    coverage.expect_code("rules.event.key", ledger.refusal_code(HOSPITAL, revoke(3)));

    let path = ledger.paths().member(MemberId(CLINIC));
    let Some(Leaf::Member(member)) = ledger.leaf(path) else { panic!("a member") };
    let full = leaf::Member { newest_key: KeyNumber(u16::MAX), ..member };
    ledger.values.insert(path, Leaf::Member(full).to_value());
    let full = NewKey { member: MemberId(CLINIC), ..key(2, 0) };
    coverage.expect_code("rules.key.full", ledger.refusal_code(CLINIC, register(full)));
}

fn set_approval(act: &mut Act, approval: Approval, _: &[u8]) {
    *approval_of(act).expect("a kind that validators approve") = Some(approval);
}

pub(super) fn approvals(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::new();
    let admit = Act::MemberAdmit(admission(&ledger, 20, 1));
    coverage.expect_code("rules.governance.approval", ledger.refusal_code(REGULATOR, admit.clone()));
    let present = Act::MemberAdmit(admission(&ledger, HOSPITAL, 1));
    coverage.expect_code("rules.member.present", ledger.refusal_code(REGULATOR, present));
    let not_needed = Act::MemberAdmit(admission(&ledger, 21, 8));
    coverage
        .expect_refusal("rules.governance.approval", ledger.apply_approved(REGULATOR, 1, not_needed, 3, set_approval));
    coverage.expect_refusal(
        "rules.governance.power-short",
        ledger.apply_approved(PHARMACY, 5, admit.clone(), 2, set_approval),
    );
    let forged = ledger.apply_approved(PHARMACY, 5, admit.clone(), 3, |act, approval, message| {
        let signatures: Vec<_> =
            approval.signers.iter().map(|(place, _)| (place, signature(&signing_key("x"), message))).collect();
        let signers = SignerSet::new(4, &signatures).expect("ascending places");
        set_approval(act, Approval { signers, ..approval }, message);
    });
    coverage.expect_refusal("rules.governance.signature", forged);
    let other_set = ledger.apply_approved(PHARMACY, 5, admit.clone(), 3, |act, approval, message| {
        let set = set_of(&[signing_key("a validator of another chain")]);
        set_approval(act, Approval { set, ..approval }, message);
    });
    coverage.expect_refusal("rules.governance.set", other_set);
    let own_set = ledger.apply_approved(PHARMACY, 5, admit.clone(), 3, |act, _, message| {
        let key = signing_key("a validator of one's own");
        let signers = SignerSet::new(1, &[(0, signature(&key, message))]).expect("ascending places");
        set_approval(act, Approval { set: set_of(&[key]), signers }, message);
    });
    coverage.expect_refusal("rules.governance.set", own_set);
    // An approval covers its event's number, so it cannot be replayed.
    let mut saved = None;
    let taken = ledger.apply_approved(PHARMACY, 5, admit.clone(), 3, |act, approval, message| {
        saved = Some(approval.clone());
        set_approval(act, approval, message);
    });
    taken.expect("any member brings the validators' approval");
    let mut again = Act::MemberAdmit(admission(&ledger, 22, 1));
    set_approval(&mut again, saved.expect("an approval"), &[]);
    coverage.expect_refusal("rules.governance.signature", ledger.act(PHARMACY, again));
    // Only the validators can suspend, appoint or remove a regulator.
    let status_change = MemberStatusChange { member: MemberId(REGULATOR), reason: MemberReason::Order, approval: None };
    coverage.expect_code(
        "rules.governance.approval",
        ledger.refusal_code(ALL_ROLES, Act::MemberSuspend(status_change.clone())),
    );
    let roles = MemberRoles { member: MemberId(HOSPITAL), roles: 9, approval: None };
    coverage.expect_code("rules.governance.approval", ledger.refusal_code(REGULATOR, Act::MemberRoles(roles.clone())));
    ledger.apply_approved(REGULATOR, 1, Act::MemberRoles(roles), 4, set_approval).expect("approved");
    ledger.apply_approved(HOSPITAL, 4, Act::MemberSuspend(status_change), 3, set_approval).expect("approved");
    coverage.expect_code("rules.event.suspended", ledger.refusal_code(REGULATOR, Act::MemberChange(change(HOSPITAL))));
}

/// Tests recovery after a stolen regulator key was used to suspend all other members.
pub(super) fn stolen_key_recovery(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::new();
    let status_change = |member, reason| MemberStatusChange { member: MemberId(member), reason, approval: None };
    for member in [MANUFACTURER, WHOLESALER, HOSPITAL, PHARMACY, CLINIC] {
        ledger.apply_ok(REGULATOR, Act::MemberSuspend(status_change(member, MemberReason::Order)));
    }
    let suspend_thief = Act::MemberSuspend(status_change(REGULATOR, MemberReason::KeyIncident));
    coverage.expect_code("rules.event.suspended", ledger.refusal_code(HOSPITAL, suspend_thief.clone()));
    coverage.expect_code("rules.event.suspended", ledger.refusal_code(HOSPITAL, Act::MemberChange(change(HOSPITAL))));
    coverage.expect_refusal(
        "rules.governance.power-short",
        ledger.apply_approved(HOSPITAL, 4, suspend_thief.clone(), 2, set_approval),
    );
    // A suspended member cannot lift its own suspension by attaching an approval to an event that needs none.
    let resume = |member| Act::MemberResume(status_change(member, MemberReason::OwnWish));
    coverage.expect_refusal(
        "rules.governance.approval",
        ledger.apply_approved(HOSPITAL, 4, resume(HOSPITAL), 4, set_approval),
    );
    ledger.apply_approved(HOSPITAL, 4, suspend_thief, 3, set_approval).expect("a suspended member brings it");
    coverage.expect_code("rules.event.suspended", ledger.refusal_code(REGULATOR, resume(HOSPITAL)));
    // The hospital becomes a regulator and can then lift other members' suspensions.
    let promotion = MemberRoles { member: MemberId(HOSPITAL), roles: 9, approval: None };
    ledger.apply_approved(CLINIC, 4, Act::MemberRoles(promotion), 3, set_approval).expect("approved");
    ledger.apply_approved(HOSPITAL, 4, resume(HOSPITAL), 3, set_approval).expect("approved");
    ledger.act_as(HOSPITAL, 1, resume(CLINIC)).expect("the regulator's office");
    ledger.apply_ok(CLINIC, Act::MemberChange(change(CLINIC)));
    let excluded = Act::MemberExclude(status_change(REGULATOR, MemberReason::KeyIncident));
    ledger.apply_approved(CLINIC, 4, excluded.clone(), 3, set_approval).expect("approved");
    coverage.expect_refusal("rules.event.member", ledger.apply_approved(REGULATOR, 1, excluded, 4, set_approval));
}

/// Tests that an approval expires at the time given in the event's head.
pub(super) fn approval_expiry(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::new();
    let (member, reason) = (MemberId(CLINIC), MemberReason::Order);
    let exclude = Act::MemberExclude(MemberStatusChange { member, reason, approval: None });
    let head = ledger.head(HOSPITAL, 4, &exclude);
    let message = approval_message(&head, &EventBody::new(Digest::ZERO, exclude.clone()));
    let signatures: Vec<_> = (0..).zip(&ledger.validators[..3]).map(|(n, key)| (n, signature(key, &message))).collect();
    let signers = SignerSet::new(4, &signatures).expect("ascending places");
    let mut approved = exclude;
    set_approval(&mut approved, Approval { set: ledger.set.clone(), signers }, &[]);
    let body = EventBody::new(Digest::ZERO, approved).to_bytes();
    let key = signing_key(&format!("member {HOSPITAL}"));
    let event = |head: &EventHeader| sign(head.clone(), body.clone(), &key);
    ledger.now.0 = head.not_after.0 + 1;
    coverage.expect_refusal("rules.event.late", ledger.apply(&event(&head)));
    let later = EventHeader { not_after: UnixMillis(ledger.now.0 + DAY_MS), day: ledger.today(), ..head.clone() };
    coverage.expect_refusal("rules.governance.signature", ledger.apply(&event(&later)));
    ledger.now = head.not_after;
    ledger.apply(&event(&head)).expect("to the millisecond");
}

pub(super) fn governance(coverage: &mut TriggeredRefusalCodes) {
    let mut ledger = TestLedger::new();
    let path = ledger.paths().parameters();
    let Some(Leaf::Parameters(present)) = ledger.leaf(path) else { panic!("parameters") };
    let set = |parameters| Act::Parameters(ParametersChange { parameters, approval: None });
    coverage.expect_refusal(
        "rules.governance.same",
        ledger.apply_approved(HOSPITAL, 4, set(present.clone()), 3, set_approval),
    );
    coverage.expect_code("rules.governance.approval", ledger.refusal_code(REGULATOR, set(present.clone())));
    let other = ChainParameters { undo_days: 20, ..present.clone() };
    ledger.apply_approved(HOSPITAL, 4, set(other), 3, set_approval).expect("approved");
    let beyond = ChainParameters { undo_days: 31, ..present.clone() };
    coverage.expect_refusal("rules.event.body", ledger.apply_approved(HOSPITAL, 4, set(beyond), 3, set_approval));

    let unapproved = [
        set(ChainParameters { undo_days: 5, ..present.clone() }),
        Act::Validators(ValidatorSetChangeBody {
            set: set_of(&ledger.validators[..2]),
            approval: None,
            signatures: Vec::new(),
        }),
    ];
    for act in unapproved {
        coverage.expect_code("rules.governance.approval", ledger.refusal_code(REGULATOR, act.clone()));
        coverage.expect_refusal(
            "rules.governance.power-short",
            ledger.apply_approved(REGULATOR, 1, act.clone(), 2, set_approval),
        );
        ledger.clone().apply_approved(PHARMACY, 5, act, 3, set_approval).expect("three of four suffice");
    }

    let version = |version| Act::RulesVersion(RulesVersion { version, approval: None });
    coverage.expect_code("rules.governance.approval", ledger.refusal_code(REGULATOR, version(1)));
    // Downgrades and unknown versions are refused.
    for unknown in [0, RULES_VERSION + 1, u32::MAX] {
        coverage.expect_refusal(
            "rules.governance.version",
            ledger.apply_approved(HOSPITAL, 4, version(unknown), 3, set_approval),
        );
    }

    let mut keys = ledger.validators.clone();
    keys.push(signing_key("a fifth validator"));
    keys.sort_by_key(public_key);
    let next = set_of(&keys);
    let change = |set| Act::Validators(ValidatorSetChangeBody { set, approval: None, signatures: Vec::new() });
    let same = ledger.set.clone();
    coverage.expect_refusal("rules.governance.same", ledger.apply_approved(HOSPITAL, 4, change(same), 3, set_approval));
    let with_key = |signer: &'static str| {
        move |act: &mut Act, approval, message: &[u8]| {
            set_approval(act, approval, message);
            let Act::Validators(fields) = act else { panic!("validators") };
            fields.signatures = vec![signature(&signing_key(signer), message)];
        }
    };
    let unsigned = ledger.apply_approved(HOSPITAL, 4, change(next.clone()), 3, with_key("someone else"));
    coverage.expect_refusal("rules.governance.new-key", unsigned);
    let weak = medproof_core::validators::ValidatorSet::new(vec![medproof_core::validators::Validator {
        key: PublicKey([0; 32]),
        power: 1,
    }]);
    let weak = ledger.apply_approved(HOSPITAL, 4, change(weak.expect("a set")), 3, with_key("someone else"));
    coverage.expect_refusal("rules.key.refused", weak);
    ledger.apply_approved(HOSPITAL, 4, change(next.clone()), 3, with_key("a fifth validator")).expect("approved");
    assert_eq!(ledger.leaf(ledger.paths().validators()), Some(Leaf::Validators(*next.hash())));
}

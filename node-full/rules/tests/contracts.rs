//! The rules around contracts. A function takes the place of the engine, which this crate does not contain.

use crate::ledger::{
    CLINIC, ContractScript, HOSPITAL, MANUFACTURER, REGULATOR, TestLedger, at_site, lot_name, pack, product, receive,
    register_packs, release_lot, ship_to, sign, signing_key, unit,
};
use medproof_core::{
    hash::{Digest, sha256},
    leaf::{ContractId, Leaf, ParentUnitId, State},
};
use medproof_rules::{
    AppliedEvent, LeafEffect, Refusal,
    body::{
        Act, AggregationBody, Blob, ContractCall, ContractCreate, ContractFollow, ContractFreeze, ContractLeave,
        ContractPublish, EventBody, EventItems, LotRestriction, RecallDepth, Severity, approval_of, number,
    },
    contract::{
        ContractAttachment, ContractEffect, ContractMessage, ContractOutput, ContractRun, ContractState, MAX_WRITES,
        Override, RunError, TRIGGERS, TriggerEvent, TriggerSet, Visibility,
    },
    kind::KINDS,
};

/// The code that the test ledger treats as standard.
pub(crate) const STANDARD: &[u8] = b"standard";

pub(crate) fn publish(code: &[u8]) -> Act {
    Act::ContractPublish(ContractPublish { code: Blob(code.to_vec()), approval: None })
}

pub(crate) fn create(number: u32, predecessor: Option<u32>) -> Act {
    Act::ContractCreate(ContractCreate {
        contract: ContractId(number),
        code: sha256(STANDARD),
        is_shared: false,
        predecessor: predecessor.map(ContractId),
        triggers: TriggerSet::new(TRIGGERS).unwrap(),
        parameters: Blob(vec![7; 2_000]),
    })
}

pub(crate) fn follow(number: u32) -> Act {
    Act::ContractFollow(ContractFollow { contract: ContractId(number), triggers: TriggerSet::default() })
}

pub(crate) fn call(number: u32) -> Act {
    Act::ContractCall(ContractCall { contract: ContractId(number), argument: Blob(vec![0]) })
}

pub(crate) fn freeze(code: &[u8], is_frozen: bool) -> Act {
    Act::ContractFreeze(ContractFreeze { code: sha256(code), is_frozen, approval: None })
}

pub(crate) fn refuse_all(_: &TriggerEvent, _: &mut dyn ContractState) -> Result<ContractOutput, RunError> {
    Ok(ContractOutput { refusal: Some(ContractMessage::default()), ..ContractOutput::default() })
}

/// Adds 1 to the private value `count`, and refuses.
fn count_and_refuse(event: &TriggerEvent, state: &mut dyn ContractState) -> Result<ContractOutput, RunError> {
    let count = state.get("count").unwrap().map_or(0, |value| value[0]) + 1;
    let writes = [(Visibility::Private, vec![count]), (Visibility::Public, count.to_string().into_bytes())];
    let writes = writes.map(|(visibility, value)| ((visibility, "count".to_owned()), value)).into();
    Ok(ContractOutput { writes, ..refuse_all(event, state)? })
}

fn with_contract(script: ContractScript) -> TestLedger {
    let mut ledger = TestLedger::stocked(&["S1", "S2", "S3"]);
    ledger.apply_ok(MANUFACTURER, release_lot(1, "L2", ledger.today().0 + 30));
    ledger.apply_ok(MANUFACTURER, register_packs(1, "L2", &["T1", "T2"]));
    ledger.force_rules(3);
    ledger.contract = script;
    ledger.apply_ok(HOSPITAL, publish(STANDARD));
    ledger.apply_ok(HOSPITAL, create(1, None));
    ledger
}

/// Returns a ledger on which all packs are on their way to the hospital, which follows contract 1.
pub(crate) fn shipped_with_contract(script: ContractScript) -> TestLedger {
    let mut ledger = with_contract(script);
    ledger.apply_ok(MANUFACTURER, ship_to(HOSPITAL, ledger.held(&["S1", "S2", "S3", "T1", "T2"])));
    ledger
}

/// Ships a pallet that holds `S1` and a case with `S2` and `T1`. Returns the receipt and the right attachment.
fn ship_pallet(ledger: &mut TestLedger) -> (Act, ContractAttachment) {
    let mut pack_into = |unit: ParentUnitId, items: fn(&TestLedger) -> EventItems| {
        ledger.apply_ok(MANUFACTURER, Act::Aggregate(AggregationBody { unit, unit_salt: None, items: items(ledger) }));
    };
    pack_into(unit(1, 1), |ledger| ledger.held(&["S2", "T1"]));
    pack_into(unit(2, 1), |ledger| EventItems { units: ledger.held_unit(unit(1, 1)).units, ..ledger.held(&["S1"]) });
    pack_into(unit(3, 1), |ledger| ledger.held(&["T2"]));
    ledger.apply_ok(MANUFACTURER, ship_to(HOSPITAL, ledger.held_unit(unit(2, 1))));
    let packs = ["S1", "S2", "T1"].map(|serial| pack(1, serial)).into();
    (receive(ledger.held_unit(unit(2, 1))), ContractAttachment { units: vec![unit(1, 1)], packs, ..Default::default() })
}

fn overriding(contract: u32, is_skipped: bool) -> ContractAttachment {
    let overrides = vec![Override { contract: ContractId(contract), is_skipped }];
    ContractAttachment { overrides, reason: "急需".into(), ..Default::default() }
}

fn send(ledger: &mut TestLedger, act: Act, attachment: &ContractAttachment) -> Result<AppliedEvent, Refusal> {
    let head = ledger.head(HOSPITAL, 4, &act);
    let mut body = EventBody::new(Digest::ZERO, act).to_bytes();
    attachment.append_to(&mut body);
    ledger.apply(&sign(head, body, &signing_key(&format!("member {HOSPITAL}"))))
}

fn code(result: Result<AppliedEvent, Refusal>) -> &'static str {
    result.err().map_or("accepted", |refusal| refusal.code())
}

fn runs(applied: &AppliedEvent) -> Vec<&ContractRun> {
    let runs = applied.effects.iter().filter_map(|effect| match effect {
        LeafEffect::Contract(ContractEffect::Ran(run)) => Some(run),
        _ => None,
    });
    runs.collect()
}

fn count(ledger: &TestLedger, contract: u32) -> Option<Leaf> {
    ledger.leaf(ledger.paths().contract_value(ContractId(contract), "count"))
}

#[test]
fn no_recall_hold_return_reading_or_dispensing_is_a_trigger() {
    let names: Vec<_> = KINDS.iter().filter(|kind| TRIGGERS.contains(&kind.number)).map(|kind| kind.name).collect();
    let expected = "lot-release pack-register pack-record order confirmation sale despatch-advice delivery discrepancy";
    assert_eq!(names.join(" "), format!("{expected} ship receive"));
    assert_eq!(TriggerSet::new([number::DISPENSE]), None);

    let mut ledger = shipped_with_contract(refuse_all);
    let receipt = receive(ledger.held(&["S1"]));
    send(&mut ledger, receipt, &overriding(1, false)).unwrap();
    ledger.contract = |_, _| panic!("the engine must not run");
    ledger.apply_ok(HOSPITAL, Act::Dispense(at_site(ledger.held(&["S1"]))));
}

#[test]
fn recalled_packs_come_back_without_a_contract_seeing_them() {
    let mut ledger = shipped_with_contract(|event, state| {
        assert_eq!(event.lots.iter().map(|lot| lot.lot.as_str()).collect::<Vec<_>>(), ["L1"]);
        refuse_all(event, state)
    });
    let (severity, depth) = (Severity::ALL[1], RecallDepth::ALL[0]);
    let recall = LotRestriction { product: product(1), lot: lot_name("L2"), severity, depth };
    ledger.apply_ok(MANUFACTURER, Act::LotRecall(recall));
    assert_eq!(ledger.refusal_code(HOSPITAL, receive(ledger.held(&["S1", "T1"]))), "rules.contract.refused");
    assert!(runs(&ledger.apply_ok(HOSPITAL, receive(ledger.held(&["T1"])))).is_empty());
}

#[test]
fn only_followers_are_bound_and_a_freeze_skips_the_code() {
    let mut ledger = shipped_with_contract(refuse_all);
    let mut frozen = ledger.clone();
    ledger.apply_ok(HOSPITAL, Act::ContractLeave(ContractLeave { contract: ContractId(1) }));
    ledger.apply_ok(HOSPITAL, receive(ledger.held(&["S1"])));

    assert_eq!(frozen.refusal_code(CLINIC, freeze(STANDARD, true)), "rules.governance.approval");
    frozen.apply_ok(REGULATOR, freeze(STANDARD, true));
    frozen.apply_ok(HOSPITAL, receive(frozen.held(&["S1"])));
    assert_eq!(frozen.refusal_code(REGULATOR, freeze(STANDARD, false)), "rules.governance.approval");
    let approve = |act: &mut Act, approval, _: &[u8]| *approval_of(act).unwrap() = Some(approval);
    frozen.apply_approved(CLINIC, 4, freeze(STANDARD, false), 3, approve).unwrap();
    assert_eq!(frozen.refusal_code(HOSPITAL, receive(frozen.held(&["S2"]))), "rules.contract.refused");
}

#[test]
fn other_code_needs_a_quorum_and_is_stored_whole() {
    let approve = |act: &mut Act, approval, _: &[u8]| *approval_of(act).unwrap() = Some(approval);
    let mut ledger = with_contract(|_, state| {
        let code = state.code().unwrap();
        assert!(code.iter().enumerate().all(|(index, byte)| *byte == (index % 251) as u8));
        let writes = [((Visibility::Public, "count".to_owned()), code.len().to_string().into_bytes())].into();
        Ok(ContractOutput { writes, ..ContractOutput::default() })
    });
    for (number, len) in (2..).zip([1, 959, 960, 961, 1_920, 65_536]) {
        let wasm: Vec<_> = (0..len).map(|index| (index % 251) as u8).collect();
        assert_eq!(ledger.refusal_code(REGULATOR, publish(&wasm)), "rules.governance.approval");
        assert_eq!(code(ledger.apply_approved(CLINIC, 4, publish(&wasm), 2, approve)), "rules.governance.power-short");
        ledger.apply_approved(CLINIC, 4, publish(&wasm), 3, approve).unwrap();
        let Act::ContractCreate(fields) = create(number, None) else { unreachable!() };
        let fields = ContractCreate { code: sha256(&wasm), triggers: TriggerSet::default(), ..fields };
        ledger.apply_ok(CLINIC, Act::ContractCreate(fields));
        ledger.apply_ok(CLINIC, call(number));
        assert_eq!(count(&ledger, number), Some(Leaf::ContractValue(len.to_string())));
    }
    assert_eq!(ledger.refusal_code(CLINIC, publish(&vec![0; 65_537])), "rules.event.body");
}

#[test]
fn an_override_keeps_the_writes_and_a_successor_inherits_them() {
    let mut ledger = shipped_with_contract(count_and_refuse);
    let receipt = receive(ledger.held(&["S1"]));
    assert_eq!(code(send(&mut ledger, receipt.clone(), &overriding(2, false))), "rules.contract.refused");
    assert_eq!(count(&ledger, 1), None);
    let applied = send(&mut ledger, receipt, &overriding(1, false)).unwrap();
    assert!(
        matches!(runs(&applied)[..], [run] if run.refusal.is_some() && run.override_reason.as_deref() == Some("急需"))
    );

    ledger.apply_ok(HOSPITAL, create(2, Some(1)));
    ledger.apply_ok(HOSPITAL, create(3, Some(2)));
    let receipt = receive(ledger.held(&["S2"]));
    send(&mut ledger, receipt, &overriding(3, false)).unwrap();
    let value = |text: &str| Some(Leaf::ContractValue(text.into()));
    assert_eq!([1, 2, 3].map(|number| count(&ledger, number)), [value("1"), None, value("2")]);
}

#[test]
fn a_failed_run_is_in_no_block_but_can_be_skipped() {
    let scripts: [ContractScript; 4] = [
        |_, _| Err(RunError::Failed("a trap".into())),
        |_, _| {
            let writes = (0..=MAX_WRITES).map(|key| ((Visibility::Private, key.to_string()), vec![0])).collect();
            Ok(ContractOutput { writes, ..ContractOutput::default() })
        },
        |_, _| {
            Ok(ContractOutput { writes: [((Visibility::Public, "k".into()), vec![0xff])].into(), ..Default::default() })
        },
        |_, _| {
            Ok(ContractOutput {
                writes: [((Visibility::Private, "k".into()), vec![0; 901])].into(),
                ..Default::default()
            })
        },
    ];
    for script in scripts {
        let mut ledger = shipped_with_contract(script);
        let receipt = receive(ledger.held(&["S1"]));
        assert_eq!(code(send(&mut ledger, receipt.clone(), &overriding(1, false))), "rules.contract.failed");
        let applied = send(&mut ledger, receipt, &overriding(1, true)).unwrap();
        assert!(matches!(runs(&applied)[..], [run] if run.refusal.is_none() && run.override_reason.is_some()));
    }
}

#[test]
fn a_contract_sees_into_pallets_and_the_list_cannot_lie() {
    let mut ledger = with_contract(|event, _| {
        let lots: Vec<_> = event.lots.iter().map(|lot| (lot.lot.as_str(), lot.packs, lot.units)).collect();
        assert_eq!(lots, [("L1", 2, 60), ("L2", 1, 30)]);
        Ok(ContractOutput::default())
    });
    let (receipt, right) = ship_pallet(&mut ledger);
    let changes: [fn(&mut ContractAttachment); 8] = [
        |list| *list = ContractAttachment::default(),
        |list| drop(list.packs.pop()),
        |list| list.packs[2] = pack(1, "S3"),
        |list| list.packs[2] = pack(1, "T2"),
        |list| list.packs[2] = pack(1, "unknown"),
        |list| list.units.clear(),
        |list| list.units.push(unit(1, 1)),
        |list| list.units.push(unit(3, 1)),
    ];
    for (number, change) in changes.into_iter().enumerate() {
        let mut wrong = right.clone();
        change(&mut wrong);
        assert_eq!(code(send(&mut ledger, receipt.clone(), &wrong)), "rules.contract.failed", "{number}");
    }
    assert_eq!(runs(&send(&mut ledger, receipt, &right).unwrap()).len(), 1);
}

#[test]
fn a_refusal_names_the_item_of_its_lot() {
    let mut ledger =
        shipped_with_contract(|event, state| Ok(ContractOutput { refused_lot: Some(1), ..refuse_all(event, state)? }));
    let refusal = ledger.act(HOSPITAL, receive(ledger.held(&["T2", "S1", "T1", "S2"]))).unwrap_err();
    assert_eq!(refusal.item, Some(2));
}

#[test]
fn a_quarantine_holds_only_the_items_of_its_lot_and_only_on_arrival() {
    let script: ContractScript =
        |event, _| Ok(ContractOutput { quarantined_lots: vec![event.lots.len() - 1], ..Default::default() });
    let mut ledger = shipped_with_contract(script);
    ledger.apply_ok(HOSPITAL, receive(ledger.held(&["S1", "T1"])));
    assert_eq!(
        ["S1", "T1"].map(|serial| ledger.pack(serial).state.known()),
        [Some(State::Active), Some(State::Quarantined)]
    );
    assert_eq!(ledger.index.packs[&pack(1, "T1")].1, ledger.pack("T1"), "the effect has the final leaf");
    assert_eq!(ledger.refusal_code(HOSPITAL, ship_to(CLINIC, ledger.held(&["S1"]))), "rules.contract.failed");

    let mut ledger = with_contract(script);
    let (receipt, contents) = ship_pallet(&mut ledger);
    send(&mut ledger, receipt, &contents).unwrap();
    assert_eq!(ledger.unit(unit(2, 1)).state.known(), Some(State::Quarantined));
    ledger.check_chains();
}

#[test]
fn attachments_need_rules_version_3_and_a_trigger() {
    let mut ledger = TestLedger::stocked(&["S1"]);
    ledger.force_rules(2);
    ledger.apply_ok(MANUFACTURER, ship_to(HOSPITAL, ledger.held(&["S1"])));
    let receipt = receive(ledger.held(&["S1"]));
    assert_eq!(code(send(&mut ledger, receipt.clone(), &overriding(1, true))), "rules.event.body");
    assert_eq!(ledger.refusal_code(HOSPITAL, publish(STANDARD)), "rules.event.kind");
    ledger.force_rules(3);
    send(&mut ledger, receipt, &overriding(1, true)).unwrap();
    let dispense = Act::Dispense(at_site(ledger.held(&["S1"])));
    assert_eq!(code(send(&mut ledger, dispense, &overriding(1, true))), "rules.event.body");
}

#[test]
fn an_attachment_round_trips_and_no_changed_byte_panics() {
    let (receipt, contents) = ship_pallet(&mut with_contract(refuse_all));
    let attachment = ContractAttachment { units: contents.units, packs: contents.packs, ..overriding(7, true) };
    let body = EventBody::new(Digest::ZERO, receipt);
    let mut bytes = body.to_bytes();
    let start = bytes.len();
    attachment.append_to(&mut bytes);
    let decode = |bytes: &[u8]| EventBody::decode_with_attachment(number::RECEIVE, bytes);
    assert_eq!(decode(&bytes), Ok((body, attachment.clone())));
    for position in start + 1..bytes.len() {
        assert!(decode(&bytes[..position]).is_err(), "{position}");
        for bit in 0..8 {
            let mut changed = bytes.clone();
            changed[position] ^= 1 << bit;
            assert_ne!(decode(&changed).ok().map(|(_, read)| read).as_ref(), Some(&attachment), "{position}");
        }
    }
}

#[test]
fn private_values_and_their_keys_depend_on_secret_salts() {
    let private_leaves = |skipped_salts| {
        let mut ledger = shipped_with_contract(count_and_refuse);
        for _ in 0..skipped_salts {
            ledger.head(CLINIC, 4, &call(1));
        }
        ledger.apply_ok(HOSPITAL, create(2, Some(1)));
        let (before, receipt) = (ledger.values.clone(), receive(ledger.held(&["S1"])));
        send(&mut ledger, receipt, &overriding(2, false)).unwrap();
        ledger.values.retain(|path, value| {
            !before.contains_key(path) && matches!(Leaf::from_value(value), Ok(Leaf::ContractData(_)))
        });
        Vec::from_iter(ledger.values)
    };
    let (one, other) = (private_leaves(0), private_leaves(1));
    assert!(one.len() == 1 && one[0].0 != other[0].0 && one[0].1 != other[0].1);
}

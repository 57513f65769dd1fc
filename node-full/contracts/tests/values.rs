//! The SDK's encoding of values and days.

use medproof_basics::clock::format_day;
use medproof_contracts::{
    json,
    sdk::{Day, Value},
};
use proptest::{collection::vec, prelude::*, test_runner::RngSeed};

fn value() -> impl Strategy<Value = Value> {
    let plain = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::Bool),
        prop_oneof![any::<i64>(), Just(i64::MIN), Just(i64::MAX), -200..200_i64].prop_map(Value::Int),
        ".{0,9}".prop_map(Value::Text),
    ];
    plain.prop_recursive(4, 30, 4, |inner| {
        prop_oneof![vec(inner.clone(), 0..4).prop_map(Value::List), vec((".{0,3}", inner), 0..4).prop_map(Value::Map)]
    })
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), cases: 1_000, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn values_round_trip_and_no_prefix_decodes(value in value()) {
        let bytes = value.to_bytes();
        prop_assert!((0..bytes.len()).all(|len| Value::from_bytes(&bytes[..len]).is_none()));
        prop_assert_eq!(Value::from_bytes(&[&bytes[..], &[0]].concat()), None);
        let as_json = json::from_value(&value);
        prop_assert_eq!(json::from_value(&json::to_value(&as_json).unwrap()), as_json);
        prop_assert_eq!(Value::from_bytes(&bytes), Some(value));
    }

    #[test]
    fn decoding_arbitrary_bytes_is_safe(bytes in vec(prop_oneof![0..8_u8, any::<u8>()], 0..24)) {
        if let Some(value) = Value::from_bytes(&bytes) {
            prop_assert_eq!(Value::from_bytes(&value.to_bytes()), Some(value));
        }
    }
}

#[test]
fn deep_nesting_and_false_counts_are_refused() {
    let nested = |depth| [[5, 1].repeat(depth), vec![0]].concat();
    assert!(Value::from_bytes(&nested(16)).is_some());
    for bytes in
        [nested(17), nested(100_000), vec![5, 0xff, 0xff, 0xff, 0xff, 0x0f], [vec![3], vec![0xff; 10]].concat()]
    {
        assert_eq!(Value::from_bytes(&bytes), None);
    }
}

#[test]
fn days_agree_with_the_node() {
    for number in (0..200_000).step_by(7).chain(20_000..22_000) {
        let (day, text) = (Day(number.into()), format_day(medproof_core::identity::Day(number)));
        assert_eq!((day.to_string(), Day::parse(&text)), (text.clone(), Some(day)));
    }
    let last = Day(u32::MAX.into());
    assert_eq!(Day::parse(&last.to_string()), Some(last));
    for text in ["2030-02-29", "2030-13-01", "2030-00-10", "2030-1-01", "30-01-01", "2030/01/01", "二〇三〇-01-01", ""]
    {
        assert_eq!(Day::parse(text), None, "{text}");
    }
}

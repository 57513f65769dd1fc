//! Compares a release's JSON responses with the current ones. A response may gain fields but must not lose any.

use serde_json::Value;

/// Lists the paths where `now` lacks a field of `before` or has a different value.
pub(super) fn differences(before: &Value, now: &Value) -> Vec<String> {
    let mut found = Vec::new();
    compare(before, now, "", &mut found);
    found
}

/// Removes the fields that change with the next block, the time of the request or the node's port.
pub(super) fn without_volatile_fields(json: Value) -> Value {
    without(json, &["age_ms", "height", "time_ms", "creationDate", "link", "fullUrl", "runs"])
}

/// Removes the alerts that contracts have raised since the release, because stock has expired.
pub(super) fn without_newer_alerts(mut now: Value, before: &Value) -> Value {
    if let Some(alerts) = now.get_mut("alerts").and_then(Value::as_array_mut) {
        // IDs start with the time, and the newest alert is first.
        alerts
            .retain(|alert| alert["cause"] != "contract" || alert["id"].as_str() <= before["alerts"][0]["id"].as_str());
    }
    now
}

/// Removes the named fields at every depth.
pub(super) fn without(json: Value, names: &[&str]) -> Value {
    match json {
        Value::Object(members) => {
            let remaining = members.into_iter().filter(|(name, _)| !names.contains(&name.as_str()));
            remaining.map(|(name, value)| (name, without(value, names))).collect()
        }
        Value::Array(items) => items.into_iter().map(|item| without(item, names)).collect(),
        _ => json,
    }
}

fn compare(before: &Value, now: &Value, pointer: &str, found: &mut Vec<String>) {
    match (before, now) {
        (Value::Object(before), Value::Object(now)) => {
            for (name, value) in before {
                let pointer = format!("{pointer}/{name}");
                match now.get(name) {
                    Some(now) => compare(value, now, &pointer, found),
                    None => found.push(format!("{pointer} is gone")),
                }
            }
        }
        (Value::Array(before), Value::Array(now)) if before.len() == now.len() => {
            for (number, (before, now)) in before.iter().zip(now).enumerate() {
                compare(before, now, &format!("{pointer}/{number}"), found);
            }
        }
        _ if before == now => {}
        _ => found.push(format!("{pointer}: {before} became {now}")),
    }
}

#[test]
fn reports_missing_fields_and_changed_values() {
    let before = serde_json::json!({ "total": 1, "medicines": [{ "lot": "L1", "state": "active" }] });
    let mut now = before.clone();
    now["medicines"][0]["added"] = 7.into();
    assert_eq!(differences(&before, &now), Vec::<String>::new());
    now["total"] = 2.into();
    now["medicines"][0].as_object_mut().expect("an object").remove("lot");
    assert_eq!(differences(&before, &now), ["/medicines/0/lot is gone", "/total: 1 became 2"]);
}

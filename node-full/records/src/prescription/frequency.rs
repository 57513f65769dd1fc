//! Finds a dosage whose text states another frequency than its timing. A label must not print both.

use serde_json::Value;

/// Returns true if the timing counts days or weeks, and none of the frequencies in the text agrees with it.
pub(super) fn is_contradictory(dosage: &Value) -> bool {
    let text = dosage.get("text").and_then(Value::as_str).unwrap_or_default().to_lowercase();
    let stated: Vec<_> = in_english(&text).chain(in_chinese(&text)).collect();
    let timed = dosage.pointer("/timing/repeat").and_then(weekly_doses);
    timed.is_some_and(|timed| !stated.is_empty() && stated.iter().all(|it| (f64::from(*it) - timed).abs() > 0.01))
}

fn weekly_doses(repeat: &Value) -> Option<f64> {
    let periods = match repeat.get("periodUnit")?.as_str()? {
        _ if ["frequencyMax", "periodMax", "dayOfWeek"].iter().any(|name| repeat.get(name).is_some()) => return None,
        "d" => 7.0,
        "wk" => 1.0,
        _ => return None,
    };
    Some(periods * repeat.get("frequency").map_or(Some(1.0), Value::as_f64)? / repeat.get("period")?.as_f64()?)
}

/// Lists the doses in a week that phrases such as "twice daily" state.
fn in_english(text: &str) -> impl Iterator<Item = u32> {
    let periods = [("daily", 7), (" a day", 7), ("weekly", 1), (" a week", 1), (" per week", 1), (" per wk", 1)];
    periods.into_iter().filter_map(|(phrase, periods)| {
        let mut words = text.split_once(phrase)?.0.split_whitespace().rev();
        let times = match words.next()? {
            "times" | "time" => count(words.next()?)?,
            "twice" => 2,
            "once" | "tablet" | "capsule" => 1,
            _ => return None,
        };
        Some(times * periods)
    })
}

/// Like [`in_english`], for phrases such as 每日2次.
fn in_chinese(text: &str) -> impl Iterator<Item = u32> {
    let periods = [("每日", 7), ("一日", 7), ("每天", 7), ("一天", 7), ("每周", 1), ("一周", 1)];
    periods
        .into_iter()
        .filter_map(|(phrase, periods)| Some(periods * count(text.split_once(phrase)?.1.split_once('次')?.0.trim())?))
}

fn count(word: &str) -> Option<u32> {
    let numbers = ["1 one 一", "2 two 二 两", "3 three 三", "4 four 四", "5 five 五", "6 six 六"];
    (1..).zip(numbers).find(|(_, words)| words.split(' ').any(|known| known == word)).map(|(number, _)| number)
}

//! Puts a prescription's `Dosage` elements into words, all or nothing: "after food" without its "once a week" is dangerous.

use super::{
    frequency::is_contradictory,
    wording::{Unworded, Wording, codings, number, text},
};
use serde_json::Value;

impl Wording {
    /// Words `dosageInstruction`. Steps with one `sequence` number apply together, and others in turn.
    pub(super) fn directions(self, dosages: &Value) -> String {
        let steps = dosages.as_array().and_then(|list| list.iter().map(|it| self.step(it)).collect::<Option<Vec<_>>>());
        let Some(mut steps) = steps else { return self.pick("See the prescription", "详见处方").into() };
        steps.retain(|(_, step)| !step.is_empty());
        steps.sort_by_key(|(sequence, _)| *sequence);
        let is_numbered = steps.iter().any(|(sequence, _)| Some(sequence) != steps.first().map(|first| &first.0));
        // Systems also number doses of one day, so the word "then" could be wrong.
        let numbered = |(sequence, step): &(Option<i64>, String)| match sequence.filter(|_| is_numbered) {
            Some(sequence) => format!("[{sequence}] {step}"),
            None => step.clone(),
        };
        steps.iter().map(numbered).collect::<Vec<_>>().join(self.pick("; ", "；"))
    }

    fn step(self, dosage: &Value) -> Option<(Option<i64>, String)> {
        let mut rest = Unworded::new(dosage).filter(|_| !is_contradictory(dosage))?;
        let concept = |concept: &Value| self.concept(concept);
        let mut parts: Vec<_> =
            ["route", "method", "site"].iter().filter_map(|name| rest.take(name, concept)).collect();
        parts.extend(rest.take("doseAndRate", |list| self.doses(list.as_array()?)));
        parts.extend(rest.take("timing", |timing| self.timing(timing)));
        if rest.take("asNeededBoolean", Value::as_bool) == Some(true) {
            parts.push(self.pick("only when needed", "必要时使用").into());
        }
        let symptom = rest.take("asNeededCodeableConcept", concept);
        parts.extend(symptom.map(|it| self.fill("only when needed (%)", "必要时使用（%）", &it)));
        for (name, english, chinese) in [
            ("maxDosePerAdministration", "at most % at a time", "单次不超过 %"),
            ("maxDosePerPeriod", "at most %", "不超过 %"),
            ("maxDosePerLifetime", "at most % in a lifetime", "终生累计不超过 %"),
        ] {
            let limit = rest.take(name, |it| self.quantity(it).or_else(|| self.ratio(it)));
            parts.extend(limit.map(|it| self.fill(english, chinese, &it)));
        }
        parts.retain(|part| !part.is_empty());
        // The text usually repeats the other elements. Brackets keep it from being read as a second dose.
        let first = match rest.take("text", text) {
            Some(text) if parts.is_empty() => text,
            Some(text) => self.list(&parts) + &self.fill(" (%)", "（%）", &text),
            None => self.list(&parts),
        };
        let mut sentences = Vec::from_iter(Some(first).filter(|first| !first.is_empty()));
        let warnings = rest.take_all("additionalInstruction", concept);
        for sentence in rest.take("patientInstruction", text).into_iter().chain(warnings) {
            sentences.extend((self.concept(dosage).as_ref() != Some(&sentence)).then_some(sentence));
        }
        let sequence = rest.take("sequence", Value::as_i64);
        rest.finish((sequence, sentences.join(self.pick(". ", "。"))))
    }

    /// Words `doseAndRate`. Several doses can only be told apart by their types.
    fn doses(self, list: &[Value]) -> Option<String> {
        let has_dose = |entry: &&Value| entry.get("doseQuantity").or_else(|| entry.get("doseRange")).is_some();
        let has_several = list.iter().filter(has_dose).count() > 1;
        let mut parts = Vec::new();
        for entry in list {
            let mut rest = Unworded::new(entry)?;
            let kind = rest.take("type", |kind| {
                let known = codings(kind).find_map(|coding| self.word(&DOSE_TYPES, coding.get("code")?.as_str()?));
                known.map(|word| (word.to_owned(), true)).or_else(|| Some((self.concept(kind)?, false)))
            });
            let mut amount =
                |name| rest.take(name, |it| self.quantity(it).or_else(|| self.range(it)).or_else(|| self.ratio(it)));
            let dose = amount("doseQuantity").or_else(|| amount("doseRange"));
            let rate = amount("rateQuantity").or_else(|| amount("rateRange")).or_else(|| amount("rateRatio"));
            parts.extend(match (dose, kind) {
                // Another type may be a daily dose, so it must not read "each time".
                (Some(dose), Some((kind, is_known))) if has_several || !is_known => Some(format!("{kind} {dose}")),
                (Some(_), None) if has_several => return None,
                (dose, _) => dose.map(|it| self.fill("% each time", "每次 %", &it)),
            });
            parts.extend(rate.map(|it| self.fill("rate %", "给药速度 %", &it)));
            rest.finish(())?;
        }
        Some(self.list(&parts))
    }

    fn timing(self, timing: &Value) -> Option<String> {
        let mut rest = Unworded::new(timing)?;
        let mut parts = rest.take("repeat", |repeat| self.repeat(repeat)).unwrap_or_default();
        let code = rest.take("code", |code| {
            let coded = || codings(code).find_map(|coding| self.word(&FREQUENCIES, coding.get("code")?.as_str()?));
            let stated = code.get("text").and_then(text).or_else(|| coded().map(Into::into));
            let stated = stated.or_else(|| self.concept(code))?;
            Some(self.word(&FREQUENCIES, &stated).map_or(stated, Into::into))
        });
        parts.splice(..0, code.filter(|code| !parts.contains(code)));
        parts.extend(rest.take_all("event", |time| Some(self.fill("on %", "% 用药", &moment(time)?))));
        rest.finish(self.list(&parts))
    }

    fn repeat(self, repeat: &Value) -> Option<Vec<String>> {
        let mut rest = Unworded::new(repeat)?;
        let mut parts = Vec::new();
        match (rest.take_span("frequency"), rest.take_span("period")) {
            (times, Some(period)) => {
                parts.push(self.frequency(times.as_deref().unwrap_or("1"), &period, &rest.take("periodUnit", text)?));
            }
            (Some(times), None) if times != "1" => return None,
            _ => {}
        }
        let mut words = |name, vocabulary| rest.take_all(name, |code| self.word(vocabulary, code.as_str()?));
        let lists = [words("dayOfWeek", &WEEKDAYS[..]), words("when", &EVENTS[..])];
        let [days, events] = lists.map(|list| list.join(self.pick(" and ", "、")));
        parts.push(days);
        let is_relative = || {
            let mut codes =
                repeat.get("when").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
            codes.all(|code| ["AC", "PC", "HS", "WAKE"].iter().any(|start| code.starts_with(start)))
        };
        parts.push(match rest.take("offset", number).filter(|minutes| minutes != "0") {
            Some(_) if events.is_empty() || !is_relative() => return None,
            Some(minutes) => self.pick(format!("{minutes} minutes {events}"), format!("{events} {minutes} 分钟")),
            None => events,
        });
        parts.extend(rest.take_all("timeOfDay", |time| Some(self.fill("at %", "%", time.as_str()?.get(..5)?))));
        if let Some(length) = rest.take_span("duration") {
            // FHIR means the length of one administration, but many systems put the course here.
            parts.push(self.fill("for %", "持续 %", &self.amount(&length, Some(&rest.take("durationUnit", text)?))));
        }
        parts.extend(rest.take_span("count").map(|count| self.fill("% in all", "共 %", &self.times(&count))));
        let course = rest
            .take("boundsDuration", |it| self.quantity(it))
            .or_else(|| rest.take("boundsRange", |it| self.range(it)));
        parts.extend(course.map(|it| self.fill("course of %", "疗程 %", &it)));
        parts.extend(rest.take("boundsPeriod", |period| self.period(period)));
        parts.retain(|part| !part.is_empty());
        rest.finish(parts)
    }

    fn frequency(self, times: &str, period: &str, unit: &str) -> String {
        let times = self.times(times);
        let period = match self.word(&PERIODS, unit).filter(|_| period == "1") {
            Some(word) => word.to_owned(),
            None => self.fill("every %", "每 %", &self.amount(period, Some(unit))),
        };
        self.pick(format!("{times} {period}"), format!("{period} {times}"))
    }

    fn times(self, count: &str) -> String {
        self.fill(if count == "1" { "once" } else { "% times" }, "% 次", count)
    }

    fn period(self, period: &Value) -> Option<String> {
        let mut rest = Unworded::new(period)?;
        let start = rest.take("start", moment).map(|it| self.fill("from %", "自 % 起", &it));
        let end = rest.take("end", moment).map(|it| self.fill("until %", "至 %", &it));
        rest.finish(Vec::from_iter(start.into_iter().chain(end)).join(self.pick(" ", "")))
    }
}

/// Writes a `dateTime` to the minute. It keeps its offset, which may not be the reader's.
fn moment(time: &Value) -> Option<String> {
    let Some((day, clock)) = time.as_str()?.split_once('T') else { return text(time) };
    let offset = clock.get(clock.find(['Z', '+', '-'])?..)?.trim_end_matches('Z');
    Some(format!("{day} {} UTC{offset}", clock.get(..5)?))
}

const DOSE_TYPES: [(&str, &str, &str); 2] =
    [("ordered", "ordered dose", "医嘱剂量"), ("calculated", "calculated dose", "折算剂量")];
const PERIODS: [(&str, &str, &str); 4] =
    [("h", "an hour", "每小时"), ("d", "a day", "每日"), ("wk", "a week", "每周"), ("mo", "a month", "每月")];
const WEEKDAYS: [(&str, &str, &str); 7] = [
    ("mon", "on Monday", "周一"),
    ("tue", "on Tuesday", "周二"),
    ("wed", "on Wednesday", "周三"),
    ("thu", "on Thursday", "周四"),
    ("fri", "on Friday", "周五"),
    ("sat", "on Saturday", "周六"),
    ("sun", "on Sunday", "周日"),
];

/// FHIR's `TimingAbbreviation` codes, and those that Chinese hospitals add.
const FREQUENCIES: [(&str, &str, &str); 19] = [
    ("QD", "once a day", "每日 1 次"),
    ("BID", "2 times a day", "每日 2 次"),
    ("TID", "3 times a day", "每日 3 次"),
    ("QID", "4 times a day", "每日 4 次"),
    ("QOD", "every other day", "隔日 1 次"),
    ("AM", "every morning", "每日上午"),
    ("PM", "every afternoon", "每日下午"),
    ("BED", "at bedtime", "睡前"),
    ("QN", "every night", "每晚 1 次"),
    ("Q1H", "once an hour", "每小时 1 次"),
    ("Q2H", "once every 2 hours", "每 2 小时 1 次"),
    ("Q3H", "once every 3 hours", "每 3 小时 1 次"),
    ("Q4H", "once every 4 hours", "每 4 小时 1 次"),
    ("Q6H", "once every 6 hours", "每 6 小时 1 次"),
    ("Q8H", "once every 8 hours", "每 8 小时 1 次"),
    ("Q12H", "once every 12 hours", "每 12 小时 1 次"),
    ("WK QW", "once a week", "每周 1 次"),
    ("MO", "once a month", "每月 1 次"),
    ("PRN", "only when needed", "必要时使用"),
];

/// FHIR's `EventTiming` codes.
const EVENTS: [(&str, &str, &str); 26] = [
    ("MORN", "in the morning", "早晨"),
    ("MORN.early", "in the early morning", "清晨"),
    ("MORN.late", "in the late morning", "上午晚些时候"),
    ("NOON", "at noon", "中午"),
    ("AFT", "in the afternoon", "下午"),
    ("AFT.early", "in the early afternoon", "午后"),
    ("AFT.late", "in the late afternoon", "下午晚些时候"),
    ("EVE", "in the evening", "晚上"),
    ("EVE.early", "in the early evening", "傍晚"),
    ("EVE.late", "in the late evening", "晚间较晚时"),
    ("NIGHT", "at night", "夜间"),
    ("PHS", "after falling asleep", "入睡后"),
    ("HS", "before bedtime", "睡前"),
    ("WAKE", "after waking", "醒后"),
    ("C", "with meals", "随餐"),
    ("CM", "with breakfast", "随早餐"),
    ("CD", "with lunch", "随午餐"),
    ("CV", "with dinner", "随晚餐"),
    ("AC", "before meals", "餐前"),
    ("ACM", "before breakfast", "早餐前"),
    ("ACD", "before lunch", "午餐前"),
    ("ACV", "before dinner", "晚餐前"),
    ("PC", "after meals", "餐后"),
    ("PCM", "after breakfast", "早餐后"),
    ("PCD", "after lunch", "午餐后"),
    ("PCV", "after dinner", "晚餐后"),
];

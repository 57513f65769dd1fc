//! Puts FHIR's general data types into words. `None` means that a value cannot be worded in full.

use medproof_basics::messages::Language;
use serde_json::{Map, Value};

/// A writer for one language.
#[derive(Clone, Copy)]
pub(super) struct Wording(pub(super) Language);

/// The properties of an element that have not been worded yet.
pub(super) struct Unworded(Map<String, Value>);

/// Codes, separated by spaces, with their English and Chinese words. English plurals follow a bar.
pub(super) type Vocabulary = [(&'static str, &'static str, &'static str)];

impl Unworded {
    pub(super) fn new(element: &Value) -> Option<Self> {
        let mut properties = element.as_object()?.clone();
        // The extension of a value that is present, such as its translation, adds nothing.
        properties.retain(|name, _| name != "id" && name.strip_prefix('_').is_none_or(|it| element.get(it).is_none()));
        Some(Self(properties))
    }

    /// Words a property. One that cannot be worded stays, so that [`Self::finish`] fails.
    pub(super) fn take<T>(&mut self, name: &str, word: impl FnOnce(&Value) -> Option<T>) -> Option<T> {
        let worded = word(self.0.get(name)?)?;
        self.0.remove(name);
        Some(worded)
    }

    /// Like [`Self::take`], for a list.
    pub(super) fn take_all<T>(&mut self, name: &str, word: impl Fn(&Value) -> Option<T>) -> Vec<T> {
        self.take(name, |list| list.as_array()?.iter().map(word).collect()).unwrap_or_default()
    }

    /// Words a number with its upper limit, such as `period` and `periodMax`.
    pub(super) fn take_span(&mut self, name: &str) -> Option<String> {
        let low = self.take(name, number)?;
        let high = self.take(&format!("{name}Max"), number).filter(|high| *high != low);
        Some(high.map_or_else(|| low.clone(), |high| format!("{low}–{high}")))
    }

    /// Returns `worded` if no property is left.
    pub(super) fn finish<T>(self, worded: T) -> Option<T> {
        self.0.is_empty().then_some(worded)
    }
}

impl Wording {
    pub(super) fn pick<T>(self, english: T, chinese: T) -> T {
        if self.0 == Language::Chinese { chinese } else { english }
    }

    /// Inserts `value` at the `%` of the language's template.
    pub(super) fn fill(self, english: &str, chinese: &str, value: &str) -> String {
        self.pick(english, chinese).replace('%', value)
    }

    pub(super) fn list(self, parts: &[String]) -> String {
        parts.join(self.pick(", ", "，"))
    }

    pub(super) fn word(self, vocabulary: &Vocabulary, code: &str) -> Option<&'static str> {
        let row = vocabulary.iter().find(|row| row.0.split(' ').any(|known| known.eq_ignore_ascii_case(code)))?;
        Some(self.pick(row.1, row.2))
    }

    /// Words a `CodeableConcept`. The prescriber's own text comes first, and a bare unknown code says nothing.
    pub(super) fn concept(self, concept: &Value) -> Option<String> {
        let is_snomed = |coding: &&Value| coding.get("system").is_some_and(|system| system == "http://snomed.info/sct");
        let known = || codings(concept).filter(is_snomed).find_map(|it| self.word(&SNOMED, it.get("code")?.as_str()?));
        let stated = concept.get("text").and_then(text).or_else(|| known().map(Into::into));
        let stated = stated.or_else(|| codings(concept).find_map(|coding| text(coding.get("display")?)))?;
        Some(SNOMED_TAGS.iter().fold(stated.as_str(), |text, tag| text.trim_end_matches(tag)).to_owned())
    }

    pub(super) fn quantity(self, quantity: &Value) -> Option<String> {
        let (value, unit) = measure(quantity)?;
        Some(self.amount(&value, unit.as_deref()))
    }

    pub(super) fn range(self, range: &Value) -> Option<String> {
        let mut rest = Unworded::new(range)?;
        let amount = |(value, unit): (String, Option<String>)| self.amount(&value, unit.as_deref());
        let worded = match (rest.take("low", measure), rest.take("high", measure)) {
            (Some(low), Some(high)) if low.1 == high.1 => amount((format!("{}–{}", low.0, high.0), low.1)),
            (Some(low), Some(high)) => format!("{} – {}", amount(low), amount(high)),
            (Some(low), None) => self.fill("at least %", "至少 %", &amount(low)),
            (None, high) => self.fill("up to %", "至多 %", &amount(high?)),
        };
        rest.finish(worded)
    }

    pub(super) fn ratio(self, ratio: &Value) -> Option<String> {
        let mut rest = Unworded::new(ratio)?;
        let amount = rest.take("numerator", |it| self.quantity(it))?;
        let period = rest.take("denominator", |it| self.quantity(it))?;
        rest.finish(self.pick(format!("{amount} in {period}"), format!("{amount}（每 {period}）")))
    }

    /// Words a number with its unit. A unit that is not in the table stays as it is written.
    pub(super) fn amount(self, value: &str, unit: Option<&str>) -> String {
        let Some(unit) = unit else { return self.fill("% (unit not stated)", "%（未注明单位）", value) };
        let names = self.word(&UNITS, unit.trim_matches(['{', '}']));
        let is_one = value.parse().is_ok_and(|value: f64| value <= 1.0);
        let name = names.and_then(|names| if is_one { names.split('|').next() } else { names.rsplit('|').next() });
        format!("{value} {}", name.unwrap_or(unit))
    }

    /// Words a text, concept, reference, quantity or annotation for staff, or a list of them.
    pub(super) fn remark(self, value: &Value) -> String {
        if let Some(list) = value.as_array() {
            return self.list(&list.iter().map(|item| self.remark(item)).collect::<Vec<_>>());
        }
        let code = || text(value).map(|code| self.word(&PRIORITIES, &code).map_or(code, Into::into));
        let names = ["/display", "/reference", "/identifier/value", "/coding/0/code"];
        let name = || names.iter().find_map(|pointer| text(value.pointer(pointer)?));
        self.concept(value).or_else(|| self.quantity(value)).or_else(code).or_else(name).unwrap_or_else(|| "?".into())
    }
}

pub(super) fn codings(concept: &Value) -> impl Iterator<Item = &Value> {
    concept.get("coding").and_then(Value::as_array).into_iter().flatten()
}

pub(super) fn text(value: &Value) -> Option<String> {
    value.as_str().map(|text| text.trim().to_owned())
}

/// Writes a number without trailing zeros, because `1.0` is misread as 10.
pub(super) fn number(value: &Value) -> Option<String> {
    value.as_f64().filter(|number| *number >= 0.0).map(|number| number.to_string())
}

/// Returns the number and the unit of a `Quantity`.
fn measure(quantity: &Value) -> Option<(String, Option<String>)> {
    let mut rest = Unworded::new(quantity)?;
    let value = rest.take("comparator", text).unwrap_or_default() + &rest.take("value", number)?;
    let is_standard =
        rest.take("system", text).is_none_or(|it| it.contains("unitsofmeasure") || it.contains("hl7.org"));
    let unit = match (rest.take("unit", text), rest.take("code", text)) {
        (None, Some(code)) if !is_standard || code.starts_with(char::is_numeric) => return None,
        (unit, code) => unit.or(code),
    };
    rest.finish((value, unit))
}

const UNITS: [(&str, &str, &str); 17] = [
    ("s second seconds", "second|seconds", "秒"),
    ("min minute minutes", "minute|minutes", "分钟"),
    ("h hour hours 小时", "hour|hours", "小时"),
    ("d day days 天 日", "day|days", "天"),
    ("wk week weeks 周", "week|weeks", "周"),
    ("mo month months", "month|months", "个月"),
    ("a year years", "year|years", "年"),
    ("tab tbl tablet tablets 片", "tablet|tablets", "片"),
    ("vagtab", "vaginal tablet|vaginal tablets", "片（阴道片）"),
    ("cap capsule capsules", "capsule|capsules", "粒"),
    ("drop drops opdrop [drp] 滴", "drop|drops", "滴"),
    ("patch patches 贴", "patch|patches", "贴"),
    ("puff puffs 揿", "puff|puffs", "揿"),
    ("u unit units 单位", "unit|units", "单位"),
    ("iu [iu]", "international unit|international units", "国际单位"),
    ("ug mcg", "microgram|micrograms", "微克"),
    ("ml", "mL", "mL"),
];

/// Common routes, methods and instructions in SNOMED CT.
const SNOMED: [(&str, &str, &str); 19] = [
    ("26643006", "by mouth", "口服"),
    ("47625008 255560000", "into a vein", "静脉给药"),
    ("78421000 255559005", "into a muscle", "肌内注射"),
    ("34206005 263887005", "under the skin", "皮下注射"),
    ("6064005 359540000", "topical use", "外用"),
    ("54485002", "into the eye", "眼用"),
    ("16857009", "vaginal use", "阴道给药"),
    ("37161004", "rectal use", "直肠给药"),
    ("37839007", "under the tongue", "舌下含服"),
    ("421521009", "swallow", "吞服"),
    ("422145002", "inject", "注射"),
    ("420620005", "push", "推注"),
    ("421538008", "instil", "滴入"),
    ("421257003", "insert", "置入"),
    ("417924000", "apply", "用于局部"),
    ("311504000", "with or after food", "餐时或餐后服用"),
    ("421984009", "until finished", "用完为止"),
    ("418637003", "do not take with any other paracetamol products", "勿与其他含对乙酰氨基酚的药品同服"),
    (
        "418914006",
        "May cause drowsiness. If affected, do not drive or operate machinery. Avoid alcohol",
        "可能引起嗜睡，如有嗜睡请勿驾驶或操作机械，避免饮酒",
    ),
];
const SNOMED_TAGS: [&str; 4] = [" (qualifier value)", " (finding)", " (disorder)", " (body structure)"];
const PRIORITIES: [(&str, &str, &str); 4] = [
    ("routine", "routine", "常规"),
    ("urgent", "urgent", "加急"),
    ("asap", "as soon as possible", "尽快"),
    ("stat", "at once", "立即"),
];

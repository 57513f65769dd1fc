//! Compares medicines' details as staff type them: shortened, incomplete, or with one wrong character.

use crate::domain::medicines::service::links::{fold, is_same_strength};
use medproof_basics::search::{
    medicine_keys::{NAME, is_same_substance},
    vocabulary::with_standard_name,
};
use medproof_core::info::ProductInfo;

/// Returns true unless a detail other than the pack size clearly differs.
pub(super) fn may_be_other_pack_size(one: &ProductInfo, other: &ProductInfo) -> bool {
    let names = [(&one.name_zh, &other.name_zh), (&one.name_en, &other.name_en)];
    // An infusion's strength is typed as its concentration or as its volume.
    let is_comparable = one.strength.contains('%') == other.strength.contains('%');
    let amounts = first_number(&one.strength).zip(first_number(&other.strength)).filter(|_| is_comparable);
    let has_name = names.iter().any(|(one, other)| !one.is_empty() && !other.is_empty() && may_be_same(one, other));
    // A number in the name is the pack size, or else tells two medicines apart, as with insulin 30R and 50R.
    let is_numbered_apart =
        names.iter().any(|(one, other)| first_number(one).zip(first_number(other)).is_some_and(|(a, b)| a != b));
    let [number, other_number] = [one, other].map(|it| it.approval_number.replace(|c: char| !c.is_ascii_digit(), ""));
    !(is_numbered_apart && one.pack_size == other.pack_size)
        && (has_name || is_same_substance(&one.name_zh, &other.name_zh))
        && may_be_same(&number, &other_number)
        && may_be_same_maker(&one.holder, &other.holder)
        && (amounts.is_none_or(|(one, other)| one == other) || is_same_strength(one, other))
}

/// Returns true unless two makers' names clearly differ.
pub(super) fn may_be_same_maker(one: &str, other: &str) -> bool {
    let is_translated = one.is_ascii() != other.is_ascii();
    let has_key_of = |name, other| maker_key(other).is_some_and(|key| fold(name).contains(&key));
    is_translated
        || may_be_same(one, other)
        || maker_key(one) == maker_key(other)
        || has_key_of(one, other)
        || has_key_of(other, one)
        || is_abbreviation(one, other)
        || is_abbreviation(other, one)
}

/// Returns true if a Chinese name has some of another's characters in their order, as 东药 has of 东北制药.
fn is_abbreviation(short: &str, long: &str) -> bool {
    let mut rest = long.chars();
    !short.is_ascii() && short.chars().all(|wanted| rest.any(|found| found == wanted))
}

/// Returns true if a key leaves characters out of the middle of a name, as 厄贝氢氯 does of 厄贝沙坦氢氯噻嗪.
pub(crate) fn is_contraction(key: &str, name: &str) -> bool {
    key.strip_prefix(NAME)
        .is_some_and(|short| short.chars().count() > 2 && !name.contains(short) && is_abbreviation(short, name))
}

/// Returns the hints by which a contracted or mistyped name finds its lines: its first and its second three bytes.
pub(super) fn near_hints<'a>(keys: impl IntoIterator<Item = &'a String>) -> impl Iterator<Item = String> {
    let names = keys.into_iter().filter_map(|key| key.strip_prefix(NAME));
    names.flat_map(|name| [0, 3].map(|at| Some(format!("near {at} {}", name.get(at..at + 3)?)))).flatten()
}

/// Returns the part of a maker's name that survives shortening: six letters, or two Chinese characters after the place.
pub(super) fn maker_key(name: &str) -> Option<String> {
    let name = name.to_lowercase();
    let mut translations = MAKER_TRANSLATIONS.split(' ').filter_map(|pair| pair.split_once('='));
    let mut rest = translations.find(|(latin, _)| name.starts_with(latin)).map_or(name.trim(), |(_, chinese)| chinese);
    while let Some(shorter) = MAKER_PREFIXES.split(' ').find_map(|prefix| rest.strip_prefix(prefix)) {
        rest = shorter;
    }
    // In 天津药业, the place is the name.
    let is_place_only = ["制药", "药业", "医药"].iter().any(|trade| rest.starts_with(trade));
    let mut words = if is_place_only { &name } else { rest }.split(|c: char| !c.is_alphanumeric());
    let word = words.find(|word| word.chars().count() > 1)?;
    Some(word.char_indices().take_while(|(at, _)| *at < MAKER_KEY_BYTES).map(|(_, letter)| letter).collect())
}

/// Returns true if two texts differ in one character, or in the order of two.
pub(crate) fn is_typo(one: &str, other: &str) -> bool {
    one.chars().count().abs_diff(other.chars().count()) <= 1 && strsim::osa_distance(one, other) == 1
}

fn may_be_same(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(fold).map(|text| with_standard_name(&text).unwrap_or(text));
    one.contains(&other) || other.contains(&one) || is_typo(&one, &other)
}

fn first_number(text: &str) -> Option<&str> {
    text.split(|c: char| !c.is_ascii_digit() && c != '.').find(|number| !number.is_empty())
}

const MAKER_KEY_BYTES: usize = 6;
/// The Chinese names of the usual makers of imported medicines.
const MAKER_TRANSLATIONS: &str = "abbott=雅培 abbvie=艾伯维 astellas=安斯泰来 astrazeneca=阿斯利康 baxter=百特 bayer=拜耳 \
    boehringer=勃林格 fresenius=费森尤斯 glaxo=葛兰素 gsk=葛兰素 janssen=杨森 lilly=礼来 merck=默克 msd=默沙东 novartis=诺华 \
    novo=诺和诺德 pfizer=辉瑞 roche=罗氏 sandoz=山德士 sanofi=赛诺菲 servier=施维雅 takeda=武田 viatris=晖致";
const MAKER_PREFIXES: &str = "北京 天津 上海 重庆 河北 山西 辽宁 吉林 黑龙江 江苏 浙江 安徽 福建 江西 山东 河南 湖北 湖南 广东 海南 \
    四川 贵州 云南 陕西 甘肃 青海 内蒙古 广西 西藏 宁夏 新疆 石家庄 哈尔滨 长春 沈阳 大连 南京 苏州 无锡 常州 杭州 宁波 济南 青岛 \
    武汉 广州 深圳 珠海 成都 昆明 西安 省 市 中国 中美 美国 德国 法国 日本 laboratoires laboratorios";

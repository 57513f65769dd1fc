//! Romanized search terms for Chinese names: initials and pinyin.

use pinyin::{Pinyin, ToPinyin, ToPinyinMulti};
use std::collections::BTreeSet;

/// Returns the pinyin initials of a name. Non-Chinese letters are kept, in lower case. There are several results if the
/// first character has several pronunciations: 曾 is Zeng as a family name, but usually Ceng elsewhere.
pub fn initials(name: &str) -> BTreeSet<String> {
    romanize(name, Pinyin::first_letter)
}

/// Returns the pinyin spellings of a Chinese name, each as one word, such as `lv` and `lu` for 吕. Empty for other
/// names.
pub fn pinyin_spellings(name: &str) -> BTreeSet<String> {
    if name.to_pinyin().flatten().next().is_none() {
        return BTreeSet::new();
    }
    romanize(name, Pinyin::plain).iter().flat_map(|sound| ["v", "u"].map(|typed| sound.replace('ü', typed))).collect()
}

/// Splits a Chinese name written as one word into family name and given name.
pub fn split_name(name: &str) -> Option<(&str, &str)> {
    let count = name.chars().count();
    let is_chinese = (2..=4).contains(&count) && name.to_pinyin().all(|sound| sound.is_some());
    let is_double = count > 2 && COMPOUND_SURNAMES.iter().any(|family| name.starts_with(family));
    let (end, _) = name.char_indices().nth(if is_double { 2 } else { 1 }).filter(|_| is_chinese)?;
    name.split_at_checked(end)
}

fn romanize(name: &str, write: fn(Pinyin) -> &'static str) -> BTreeSet<String> {
    let mut letters = name
        .to_pinyin()
        .zip(name.chars())
        .map(|(sound, own)| sound.map_or_else(|| own.to_lowercase().to_string(), |sound| write(sound).to_owned()));
    let first = letters.next().unwrap_or_default();
    let rest: String = letters.collect();
    let pronunciations = name.chars().next().and_then(|first| first.to_pinyin_multi());
    let others = pronunciations.into_iter().flatten().map(|sound| write(sound).to_owned());
    others.chain([first]).map(|first| first + &rest).collect()
}

/// Two-character family names that are still in use.
const COMPOUND_SURNAMES: [&str; 24] = [
    "欧阳", "上官", "司马", "司徒", "诸葛", "皇甫", "令狐", "慕容", "尉迟", "长孙", "宇文", "夏侯", "东方", "南宫",
    "公孙", "端木", "澹台", "申屠", "轩辕", "呼延", "赫连", "闻人", "钟离", "鲜于",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn initials_are_what_people_type() {
        for (name, typed) in
            [("阿莫西林", "amxl"), ("维生素C片", "wsscp"), ("曾伟", "zw"), ("单伟", "sw"), ("Ada", "ada")]
        {
            assert!(initials(name).contains(typed), "{name} {:?}", initials(name));
        }
        assert_eq!(initials(""), BTreeSet::from([String::new()]));
    }

    #[test]
    fn names_are_typed_in_pinyin() {
        for (name, typed) in [("欧阳丽华", "ouyanglihua"), ("曾伟", "zengwei"), ("吕布", "lvbu"), ("吕布", "lubu")]
        {
            assert!(pinyin_spellings(name).contains(typed), "{name} {:?}", pinyin_spellings(name));
        }
        assert!(pinyin_spellings("Ada").is_empty() && pinyin_spellings("").is_empty());
    }

    #[test]
    fn a_chinese_name_has_two_parts() {
        for (name, expected) in [
            ("赵小明", Some(("赵", "小明"))),
            ("欧阳丽华", Some(("欧阳", "丽华"))),
            ("欧阳", Some(("欧", "阳"))),
            ("Ada", None),
            ("张", None),
            ("买买提·艾力", None),
        ] {
            assert_eq!(split_name(name), expected, "{name}");
        }
    }
}

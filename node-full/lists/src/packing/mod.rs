//! Reads which packs are in which cases: from a Chinese packing line's XML file, or from a table with packing levels.
//!
//! Each code has a level and may name a parent. Level 1 is a pack; every higher level is a case.

mod levels;
mod relation;

pub(crate) use levels::PackingColumns;
pub(crate) use relation::{is_xml, read_relations};

use crate::{
    error::{Code, ListError, Result},
    scan,
};
use medproof_core::{identity::PackId, leaf::MAX_UNIT_DEPTH};
use std::collections::{HashMap, hash_map::Entry};

/// Maximum number of packs and cases directly in one case, which is the limit for one event.
pub const MAX_CASE_CONTENTS: usize = 10_000;

/// A case in a list. Its code has the form of a pack's code, with a prefix of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "plain data")]
pub struct ListedCase {
    /// The first row or line that mentions the case.
    pub row: u32,
    /// The code on its label.
    pub code: PackId,
    /// The packing level, from 2. A case contains only lower levels.
    pub level: u8,
    /// The packs directly in it.
    pub packs: Vec<PackId>,
    /// The cases directly in it.
    pub cases: Vec<PackId>,
}

/// A code with its place in the packing hierarchy.
struct PackedCode {
    row: u32,
    code: PackId,
    level: u8,
    parent: Option<PackId>,
}

/// The codes of a file, in its order.
#[derive(Default)]
struct Hierarchy {
    codes: Vec<PackedCode>,
    indexes: HashMap<PackId, usize>,
}

impl Hierarchy {
    /// Adds a code, and returns false if it is an exact repeat.
    fn add(&mut self, packed: PackedCode) -> Result<bool> {
        match self.indexes.entry(packed.code.clone()) {
            Entry::Vacant(entry) => {
                entry.insert(self.codes.len());
                self.codes.push(packed);
                Ok(true)
            }
            Entry::Occupied(entry) => match self.codes.get(*entry.get()) {
                Some(first) if (first.level, &first.parent) != (packed.level, &packed.parent) => {
                    Err(error(Code::CaseTwice, &packed.code, packed.row).with("other", first.row))
                }
                _ => Ok(false),
            },
        }
    }

    /// Returns the cases that have contents, lowest level first, and a note about the empty ones.
    fn into_cases(self) -> Result<(Vec<ListedCase>, Option<ListError>)> {
        let mut order: Vec<(usize, &PackedCode)> = self.codes.iter().enumerate().collect();
        order.sort_by_key(|(_, packed)| packed.level);
        let (mut open, mut cases, mut empty) = (HashMap::<usize, ListedCase>::new(), Vec::new(), Vec::new());
        for (index, packed) in order {
            let parent = self.parent_of(packed)?;
            match open.remove(&index) {
                Some(case) => cases.push(case),
                None if packed.level > 1 => {
                    empty.push(packed);
                    continue;
                }
                None => {}
            }
            let Some((index, PackedCode { row, code, level, .. })) = parent else { continue };
            let new = || ListedCase { row: *row, code: code.clone(), level: *level, packs: vec![], cases: vec![] };
            let case = open.entry(index).or_insert_with(new);
            if packed.level == 1 { &mut case.packs } else { &mut case.cases }.push(packed.code.clone());
            if case.packs.len() + case.cases.len() > MAX_CASE_CONTENTS {
                return Err(error(Code::CaseLarge, code, *row).with("most", MAX_CASE_CONTENTS));
            }
        }
        let note = empty.first().map(|first| error(Code::NoteCases, &first.code, first.row).with("count", empty.len()));
        Ok((cases, note))
    }

    /// Returns a code's parent and its index. The parent must be listed on a higher level, which rules out cycles.
    fn parent_of(&self, packed: &PackedCode) -> Result<Option<(usize, &PackedCode)>> {
        let Some(code) = &packed.parent else { return Ok(None) };
        let parent = self.indexes.get(code).and_then(|index| Some((*index, self.codes.get(*index)?)));
        let parent = parent.filter(|(_, parent)| parent.level > packed.level);
        parent.map(Some).ok_or_else(|| error(Code::CaseParent, code, packed.row))
    }
}

/// Formats the code of a case or pack as it is printed.
pub fn printed_code(code: &PackId) -> String {
    let serial = code.serial.as_str();
    crate::gtin(&code.product)
        .map_or_else(|| format!("{}{serial}", code.product.code()), |gtin| format!("(01){gtin}(21){serial}"))
}

/// Parses a code that must name one pack or case.
fn item_code(text: &str) -> Result<PackId> {
    let code = scan::read(text.trim_start_matches('\''))?;
    let serial = code.serial.ok_or_else(|| ListError::new(Code::Scan).with("found", text))?;
    Ok(PackId { product: code.product, serial })
}

/// Parses a packing level, given as a number or as a word.
fn level(text: &str) -> Result<u8> {
    let word = text.to_lowercase();
    let word = word.trim_end_matches(['码', '级', '层']);
    let named = LEVELS.iter().zip(1..).find(|(words, _)| words.split(' ').any(|known| known == word));
    let level = named.map(|(_, level)| level).or_else(|| word.parse().ok());
    let level = level.filter(|level| (1..=MAX_LEVEL).contains(&usize::from(*level)));
    level.ok_or_else(|| ListError::new(Code::PackLevel).with("found", text).with("most", MAX_LEVEL))
}

fn error(code: Code, item: &PackId, row: u32) -> ListError {
    ListError::new(code).with("found", printed_code(item)).in_row(row)
}

const MAX_LEVEL: usize = MAX_UNIT_DEPTH + 1;

/// The words for each level, from 1.
const LEVELS: [&str; 4] = [
    "一 小 小盒 小包 小包装 最小包装 最小销售单元 盒 瓶 each pack item",
    "二 中 中盒 中包 中包装 bundle inner",
    "三 大 大箱 大包 大包装 箱 外箱 件 case shipper",
    "四 托 托盘 垛 pallet",
];

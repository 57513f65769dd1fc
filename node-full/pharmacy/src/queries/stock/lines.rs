//! Lists the stock on hand by batch and location, in base units.

use super::types::{StockLineView, StockLines};
use crate::domain::{
    medicines::{
        service::{links, own},
        types::{BilingualNames, quantity::PackContents},
    },
    restrictions::usability::{Restriction, Usability},
    stock::{
        counted::service::{batch::Batch, location},
        inventory::service::{
            book::{Location, StockBook},
            holds,
        },
    },
};
use medproof_basics::{clock::format_day, identifiers::product_text, messages::Language};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::node::Node;
use medproof_platform::api::{page::Page, problem::Problem};
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

/// The base units of one line.
#[derive(Default)]
struct LineUnits {
    on_hand: u64,
    held: u64,
    counted: u64,
}

/// A batch at a location, with its unit and pack size. Stock in different units stays apart.
type LineKey = (ProductCode, ProductCode, Lot, Location, u64);

/// Returns a page of the member's lines, of all medicines or of one under any of its codes.
pub fn list(
    node: &Node,
    member: MemberId,
    product: Option<&ProductCode>,
    page: Page,
    language: Language,
) -> Result<StockLines, Problem> {
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let mut held = BTreeMap::<_, u64>::new();
    for pack in holds::packs_on_hold(node, book.rows(), member)? {
        if let Some(booked) = book.pack(&pack.pack)?.filter(|booked| booked.is_on_hand()) {
            *held.entry((pack.pack.product, booked.lot, booked.location)).or_default() += u64::from(booked.units);
        }
    }
    let amounts = match product {
        None => book.amounts(None)?,
        Some(code) => links::products(&index, member, code)?
            .iter()
            .map(|code| book.amounts(Some(code)))
            .collect::<Result<Vec<_>, _>>()?
            .concat(),
    };
    let mut lines = BTreeMap::<LineKey, (PackContents, LineUnits)>::new();
    for (key, _, units) in amounts {
        let (contents, medicine) = (book.contents(&key)?, links::main_code(&index, member, &key.product)?);
        let line_key = (medicine, key.product.clone(), key.lot.clone(), key.location, contents.size());
        let (_, line) = lines.entry(line_key).or_insert_with(|| (contents, LineUnits::default()));
        line.on_hand += units;
        if key.is_serialised {
            line.held += held.get(&(key.product, key.lot, key.location)).copied().unwrap_or(0);
        } else {
            let site = key.location.ward().map_or_else(|| location::store(node), SiteId);
            line.counted += units;
            line.held += Batch::find(&index, &key.product, &key.lot)?.stock(book.rows(), &index, member, site)?.held;
        }
    }
    let total = lines.len();
    let describe =
        |((medicine, product, lot, location, _), (contents, units)): (LineKey, (PackContents, LineUnits))| {
            let mut restrictions = Usability::new(node, index, member).restrictions(&product, &lot)?;
            let usable = if restrictions.is_empty() { units.on_hand.saturating_sub(units.held) } else { 0 };
            restrictions.extend((restrictions.is_empty() && units.held > 0).then_some(Restriction::Hold));
            let info = own::info(&index, member, &product)?;
            Ok(StockLineView {
                product: product_text(&product),
                medicine: product_text(&medicine),
                names: info.as_ref().map(BilingualNames::from),
                strength: info.map(|info| info.strength).unwrap_or_default(),
                lot: lot.as_str().to_owned(),
                expiry: format_day(Batch::find(&index, &product, &lot)?.expiry(&index, member)?),
                ward: location.ward(),
                on_hand: contents.quantity(units.on_hand),
                usable: contents.quantity(usable),
                counted: contents.quantity(units.counted),
                unusable: restrictions.iter().map(|restriction| restriction.describe(language)).collect(),
            })
        };
    Ok(StockLines { total, lines: page.of(lines).map(describe).collect::<Result<_, Problem>>()? })
}

//! Keeps a member's support for entries of the safety list in line with its letters and [findings].

use super::findings;
use crate::domain::{
    medicines::service::links,
    restrictions::{
        holds,
        letters::{
            medicines::MedicineFinder,
            orders,
            store::{self, ORDERED, order_key},
            types::{LetterKind, LetterLine, RecallLetter},
        },
    },
};
use medproof_basics::{
    code::Code,
    db::{Table, Terminated},
    error::{NodeError, Result},
};
use medproof_core::{
    coverage::RecallScope,
    hash::Digest,
    identity::{MemberId, ProductCode},
    leaf::{Leaf, SafetyKey, SafetyMeasure, SafetyScope, SafetyStatus},
    state::Path,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, submit::Submitter};
use medproof_rules::{
    body::{Act, EventBody, NoticeEnd, NoticeSet},
    safety::{MAX_KEYS, NoticeDetails, Supporters},
};
use std::collections::{BTreeMap, BTreeSet};
use tokio::task::block_in_place;

/// Keys by the paths of their entries.
type Keys = BTreeMap<Digest, SafetyKey>;

/// Adds what the list lacks of the member's letters, and withdraws what none of them says any longer.
pub(super) async fn publish(submitter: Submitter<'_>, member: MemberId) -> std::result::Result<(), Problem> {
    let node = submitter.node;
    let mut wanted = BTreeSet::new();
    let mut result = Ok(());
    for (letter, keys) in block_in_place(|| sources(node, member))? {
        wanted.extend(keys.keys().copied());
        let (severity, reason) = letter.class_and_cause();
        for chunk in block_in_place(|| missing(node, member, &letter, keys))?.chunks(MAX_KEYS) {
            let (paths, keys): (Vec<_>, Vec<_>) = chunk.iter().cloned().unzip();
            node.db().write(member, |tx| paths.iter().try_for_each(|path| SENT.insert(tx, &(member, *path), &())))?;
            let act = Act::NoticeSet(NoticeSet { severity, reason, keys });
            match orders::send(submitter, member, &letter, act).await {
                Err(problem) if problem.is_server_error() => return Err(problem),
                Ok(()) => remember(node, member, &letter, paths.into_iter().map(|path| (path, false)).collect())?,
                refused => {
                    // The letter's earlier entries stay until those that replace them are accepted.
                    for key in LISTED.under(&node.view(), &(member, Terminated(letter.id.clone()))).keys() {
                        wanted.insert(key?.2);
                    }
                    result = result.and(refused);
                }
            }
        }
    }
    let mut ended = SENT.under(&node.view(), &member).keys().map(|key| Ok(key?.1)).collect::<Result<Vec<_>>>()?;
    ended.retain(|path| !wanted.contains(path));
    for paths in ended.chunks(MAX_KEYS) {
        let keys = block_in_place(|| supported(node, member, paths))?;
        if !keys.is_empty() {
            let act = Act::NoticeEnd(NoticeEnd { is_for_all: false, keys });
            holds::send(submitter, member, &EventBody::new(Digest::ZERO, act)).await?;
        }
        node.db().write(member, |tx| paths.iter().try_for_each(|path| SENT.remove(tx, &(member, *path))))?;
    }
    result
}

fn sources(node: &Node, member: MemberId) -> Result<Vec<(RecallLetter, Keys)>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut sources = Vec::new();
    for letter in store::in_force(&view, member)? {
        sources.push(keys_of(index, member, &letter).map(|keys| (letter, keys))?);
    }
    sources.extend(findings::list(node, member)?);
    let with_path = |key| (Digest(*index.paths().safety_entry(&key).as_bytes()), key);
    Ok(sources.into_iter().map(|(letter, keys)| (letter, keys.into_iter().map(with_path).collect())).collect())
}

/// Lists a letter's keys. An order leaves out the lots and products that it has recalled, which the rules mirror.
fn keys_of(index: LedgerIndex<'_>, member: MemberId, letter: &RecallLetter) -> Result<Vec<SafetyKey>> {
    let measure = if letter.kind == LetterKind::Withdrawal { SafetyMeasure::Withdrawal } else { SafetyMeasure::Recall };
    let is_report = letter.kind == LetterKind::Notice;
    let mut keys = Vec::new();
    for line in &letter.lines {
        for product in products(&index, member, letter, line)? {
            for scope in line.scopes() {
                let lot = if let RecallScope::Lot(lot) = &scope { Some(lot) } else { None };
                if !ORDERED.contains(index.view(), &order_key(member, &letter.id, &product, lot))?
                    && let Some(scope) = SafetyScope::from_recall_scope(&scope)
                {
                    keys.push(SafetyKey { product: product.clone(), scope, measure, is_report });
                }
            }
        }
    }
    Ok(keys)
}

/// Lists the codes under which a line goes out. Only a report follows the member's own links.
fn products(
    index: &LedgerIndex<'_>,
    member: MemberId,
    letter: &RecallLetter,
    line: &LetterLine,
) -> Result<BTreeSet<ProductCode>> {
    if letter.kind == LetterKind::Notice {
        return MedicineFinder::new(*index, member).named(line);
    }
    let mut products = BTreeSet::new();
    for code in line.codes() {
        let target = (links::canonical(index, &code)?, None);
        if letter.is_by_regulator || orders::is_issuer(index, member, &target)? {
            products.insert(target.0);
        }
    }
    Ok(products)
}

/// Selects the keys to send. A letter does not bring back an entry that a regulator has ended, or that has expired.
fn missing(node: &Node, member: MemberId, letter: &RecallLetter, keys: Keys) -> Result<Vec<(Digest, SafetyKey)>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (severity, reason) = letter.class_and_cause();
    let details = NoticeDetails::new(severity, reason);
    let mut missing = Vec::new();
    let mut news = Vec::new();
    for (path, key) in keys {
        let known = LISTED.get(&view, &(member, Terminated(letter.id.clone()), path))?;
        let Some(Leaf::SafetyEntry(entry)) = index.leaf(&Path::new(path.0))?.filter(|_| known != Some(true)) else {
            missing.extend(known.is_none().then_some((path, key)));
            continue;
        };
        let supporters = supporters(&index, &key)?;
        let is_missing = match entry.status {
            SafetyStatus::Active => supporters.can_add(member) || details.adds_to(&entry),
            SafetyStatus::Lifted => !supporters.contains(member) || known.is_none(),
            SafetyStatus::Dismissed => details.has_new_cause(&entry),
        };
        let is_ended = entry.status != SafetyStatus::Active;
        news.extend((!is_missing && known != Some(is_ended)).then_some((path, is_ended)));
        missing.extend(is_missing.then_some((path, key)));
    }
    remember(node, member, letter, news).map(|()| missing)
}

fn remember(node: &Node, member: MemberId, letter: &RecallLetter, entries: Vec<(Digest, bool)>) -> Result {
    if entries.is_empty() {
        return Ok(());
    }
    let key = |path| (member, Terminated(letter.id.clone()), path);
    node.db().write(member, |tx| {
        entries.into_iter().try_for_each(|(path, is_ended)| LISTED.insert(tx, &key(path), &is_ended))
    })
}

fn supported(node: &Node, member: MemberId, paths: &[Digest]) -> Result<Vec<SafetyKey>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut keys = Vec::new();
    for path in paths {
        let Some(Leaf::SafetyEntry(entry)) = index.leaf(&Path::new(path.0))? else { continue };
        keys.extend(supporters(&index, &entry.key)?.contains(member).then_some(entry.key));
    }
    Ok(keys)
}

fn supporters(index: &LedgerIndex<'_>, key: &SafetyKey) -> Result<Supporters> {
    let leaf = index.leaf(&index.paths().safety_supporters(key))?;
    Supporters::from_leaf(leaf.as_ref()).ok_or_else(|| NodeError::new(Code::NodeState).with("leaf", "supporters"))
}

/// The paths of the entries that this node may have supported. The member's other nodes have other letters.
const SENT: Table<(MemberId, Digest), ()> = Table::new("safety-sent");
/// The entries of each letter that have been in the list, and whether a regulator has ended them.
const LISTED: Table<(MemberId, Terminated, Digest), bool> = Table::new("safety-listed");

//! Keeps a member's support for entries of the safety list in line with its letters and [findings].

use super::{
    findings,
    leaves::{self, supporters},
    linked,
};
use crate::domain::{
    medicines::service::links,
    restrictions::{
        letters::{
            medicines::MedicineFinder,
            orders,
            store::{self, ORDERED, order_key},
            types::{LetterKind, LetterLine, LetterStatus, LineRule, RecallLetter},
        },
        quarantines,
        types::Publication,
    },
};
use medproof_basics::{
    db::{Table, Terminated},
    error::Result,
};
use medproof_core::{
    coverage::RecallScope,
    hash::Digest,
    identity::{MemberId, ProductCode},
    leaf::{Leaf, SafetyKey, SafetyMeasure, SafetyScope, SafetySource, SafetyStatus},
    state::Path,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, submit::Submitter};
use medproof_rules::{
    Rule,
    body::{Act, EventBody, NoticeEnd, NoticeSet, RecallReason, number},
    safety::{MAX_KEYS, NoticeDetails},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};
use tokio::{task::block_in_place, time::timeout};

/// Keys by the paths of their entries.
type Keys = BTreeMap<Digest, SafetyKey>;

/// Adds what the list lacks of the member's letters, and withdraws what none of them says any longer.
pub(super) async fn publish(submitter: Submitter<'_>, member: MemberId) -> std::result::Result<(), Problem> {
    let node = submitter.node;
    let _guard = node.db().mutex(SENT.name(), &member).lock_owned().await;
    let mut wanted = BTreeSet::new();
    let mut result = Ok(());
    for (letter, mut keys) in block_in_place(|| sources(node, member))? {
        wanted.extend(keys.keys().copied());
        // The request is still recalling these lots. Entries that came first would give every hospital a needless letter.
        if node.clock().now().0.abs_diff(letter.time_ms) < ORDERING_MS {
            keys.retain(|_, key| key.is_report() || !matches!(key.scope, SafetyScope::Lot(_) | SafetyScope::All));
        }
        match support(submitter, member, &letter, keys).await {
            Err(problem) if problem.is_server_error() => return Err(problem),
            Ok(()) => {}
            refused => {
                // The letter's earlier entries stay until those that replace them are accepted.
                for key in LISTED.under(&node.view(), &(member, Terminated(letter.id.clone()))).keys() {
                    wanted.insert(key?.2);
                }
                result = result.and(refused);
            }
        }
    }
    let mut ended = SENT.under(&node.view(), &member).keys().map(|key| Ok(key?.1)).collect::<Result<Vec<_>>>()?;
    ended.retain(|path| !wanted.contains(path));
    for paths in ended.chunks(MAX_KEYS) {
        let keys = block_in_place(|| supported(node, member, paths))?;
        if !keys.is_empty() {
            let act = Act::NoticeEnd(NoticeEnd { is_for_all: false, keys });
            quarantines::send(submitter, member, &EventBody::new(Digest::ZERO, act)).await?;
        }
        node.db().write(member, |tx| paths.iter().try_for_each(|path| SENT.remove(tx, &(member, *path))))?;
    }
    result
}

/// Brings the list in line with one changed letter, as far as a request may wait for that. [`publish`] does the rest.
pub(crate) async fn publish_letter(submitter: Submitter<'_>, member: MemberId, id: &str) {
    let node = submitter.node;
    let work = async {
        let guard = node.db().mutex(SENT.name(), &member).lock_owned().await;
        let letter = store::require(&node.view(), member, id)?;
        if letter.status == LetterStatus::Lifted {
            drop(guard);
            return publish(submitter, member).await;
        }
        let keys = block_in_place(|| {
            let view = node.view();
            let index = LedgerIndex::new(&view);
            keys_of(index, member, &letter).map(|keys| by_path(&index, keys))
        })?;
        support(submitter, member, &letter, keys).await
    };
    if node.supports(number::NOTICE_SET).unwrap_or(false)
        && let Ok(Err(problem)) = timeout(REQUEST_TIMEOUT, work).await
    {
        tracing::warn!(code = problem.code(), "a recall letter is not in the safety list yet");
    }
}

/// Lists the state of each rule of a letter that no lot's leaf shows. Returns `None` if the chain has no list.
pub(crate) fn publication(node: &Node, member: MemberId, letter: &RecallLetter) -> Result<Option<Vec<Publication>>> {
    if !node.supports(number::NOTICE_SET)? {
        return Ok(None);
    }
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut states = Vec::new();
    for line in &letter.lines {
        let is_sendable = line.scopes().iter().all(|scope| SafetyScope::from_recall_scope(scope).is_some());
        states.extend(
            (!is_sendable || products(&index, member, letter, line)?.is_empty()).then_some(Publication::Unpublished),
        );
    }
    for key in keys_of(index, member, letter)? {
        states.push(match leaves::entry(&index, &key)?.map(|entry| entry.status) {
            Some(SafetyStatus::Active) => Publication::Published,
            Some(SafetyStatus::Exempt) if key.is_report() => continue,
            Some(SafetyStatus::Dismissed) => Publication::Dismissed,
            _ => Publication::Unpublished,
        });
    }
    Ok(Some(states))
}

/// Returns true if one of the member's letters on this node has the key.
pub(crate) fn is_own(index: &LedgerIndex<'_>, member: MemberId, key: &SafetyKey) -> Result<bool> {
    SENT.contains(index.view(), &(member, path_of(index, key)))
}

/// Sends what the list lacks of a letter's keys, as far as the quota allows.
async fn support(
    submitter: Submitter<'_>,
    member: MemberId,
    letter: &RecallLetter,
    keys: Keys,
) -> std::result::Result<(), Problem> {
    let node = submitter.node;
    let (severity, reason) = letter.class_and_cause();
    let missing = block_in_place(|| missing(node, member, letter, keys))?;
    let allowed = block_in_place(|| within_quota(node, member, &missing))?;
    let mut result = if allowed.len() < missing.len() { Err(Problem::new(Rule::SafetyQuota)) } else { Ok(()) };
    for chunk in allowed.chunks(MAX_KEYS) {
        let (paths, keys): (Vec<_>, Vec<_>) = chunk.iter().cloned().unzip();
        node.db().write(member, |tx| paths.iter().try_for_each(|path| SENT.insert(tx, &(member, *path), &())))?;
        match orders::send(submitter, member, letter, Act::NoticeSet(NoticeSet { severity, reason, keys })).await {
            Ok(()) => remember(node, member, letter, paths.into_iter().map(|path| (path, false)).collect())?,
            Err(problem) if problem.is_server_error() => return Err(problem),
            refused => result = result.and(refused),
        }
    }
    result
}

fn within_quota(node: &Node, member: MemberId, keys: &[(Digest, SafetyKey)]) -> Result<Vec<(Digest, SafetyKey)>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut remaining = leaves::remaining_reports(node, &index, member)?;
    let mut allowed = Vec::new();
    for (path, key) in keys {
        let is_counted =
            key.is_report() && leaves::entry(&index, key)?.is_none_or(|it| it.status != SafetyStatus::Active);
        if let Some(rest) = remaining.checked_sub(is_counted.into()) {
            remaining = rest;
            allowed.push((*path, key.clone()));
        }
    }
    Ok(allowed)
}

fn path_of(index: &LedgerIndex<'_>, key: &SafetyKey) -> Digest {
    Digest(*index.paths().safety_entry(key).as_bytes())
}

fn by_path(index: &LedgerIndex<'_>, keys: Vec<SafetyKey>) -> Keys {
    keys.into_iter().map(|key| (path_of(index, &key), key)).collect()
}

fn sources(node: &Node, member: MemberId) -> Result<Vec<(RecallLetter, Keys)>> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut sources = Vec::new();
    for letter in store::in_force(&view, member)? {
        sources.push(keys_of(index, member, &letter).map(|keys| (letter, keys))?);
    }
    sources.extend(findings::list(node, member)?);
    Ok(sources.into_iter().map(|(letter, keys)| (letter, by_path(&index, keys))).collect())
}

/// Lists a letter's keys. An order leaves out the lots and products that it has recalled, which the rules mirror,
/// unless it has to raise their class.
fn keys_of(index: LedgerIndex<'_>, member: MemberId, letter: &RecallLetter) -> Result<Vec<SafetyKey>> {
    let measure = if letter.kind == LetterKind::Withdrawal { SafetyMeasure::Withdrawal } else { SafetyMeasure::Recall };
    let is_report = letter.kind == LetterKind::Notice || letter.is_received;
    let source = if is_report { SafetySource::Report } else { SafetySource::Order };
    let mut keys = Vec::new();
    let class = NoticeDetails::new(letter.class_and_cause().0, RecallReason::NotStated);
    for line in &letter.lines {
        let products = products(&index, member, letter, line)?;
        let ordered = line.codes().next().filter(|_| letter.is_received && !products.is_empty());
        let orders = ordered.map(|code| linked::orders_of(&index, &code)).transpose()?.unwrap_or_default();
        // A received rule goes out as a link, or as a report if a recovery has lost its order.
        let listed: BTreeSet<_> = orders.iter().map(|it| LineRule::from(&it.key.scope)).collect();
        for product in products {
            keys.extend(linked::keys(&orders, &product));
            for scope in line.rules.iter().filter(|rule| !listed.contains(rule)).map(LineRule::scope) {
                let lot = if let RecallScope::Lot(lot) = &scope { Some(lot) } else { None };
                let is_ordered = ORDERED.contains(index.view(), &order_key(member, &letter.id, &product, lot))?;
                let Some(scope) = SafetyScope::from_recall_scope(&scope) else { continue };
                let key = SafetyKey { product: product.clone(), scope, measure, source: source.clone() };
                if !is_ordered
                    || leaves::entry(&index, &key)?
                        .is_some_and(|it| it.status == SafetyStatus::Active && class.adds_to(&it))
                {
                    keys.push(key);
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
    if letter.is_received {
        // The order has the first code. Devices know nothing of those that a pharmacist has added.
        let added = LetterLine { products: line.products.iter().skip(1).cloned().collect(), ..LetterLine::default() };
        return MedicineFinder::new(*index, member).named(&added);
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
        if let Some(order) = key.linked_order() {
            news.extend(known.is_none().then_some((path, false)));
            missing.extend(linked::is_missing(&index, member, &key, &order)?.then_some((path, key)));
            continue;
        }
        let Some(Leaf::SafetyEntry(entry)) = index.leaf(&Path::new(path.0))?.filter(|_| known != Some(true)) else {
            let is_lost = known == Some(false) && node.clock().now().0 < letter.time_ms.saturating_add(MIN_KEEP_MS);
            missing.extend((known.is_none() || is_lost).then_some((path, key)));
            continue;
        };
        let supporters = supporters(&index, &key)?;
        let is_missing = match entry.status {
            SafetyStatus::Active => supporters.can_add(member) || details.adds_to(&entry),
            SafetyStatus::Exempt => {
                known.is_none() && entry.changed.0 < letter.changes.last().map_or(letter.time_ms, |it| it.time_ms)
            }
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

const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
const ORDERING_MS: u64 = 20_000;
/// The list keeps every entry for at least a year.
const MIN_KEEP_MS: u64 = 365 * 86_400_000;
/// The paths of the entries that this node may have supported. The member's other nodes have other letters.
const SENT: Table<(MemberId, Digest), ()> = Table::new("safety-sent");
/// The entries of each letter that have been in the list, and whether a regulator has ended them.
const LISTED: Table<(MemberId, Terminated, Digest), bool> = Table::new("safety-listed");

//! The lines about recalls. Class and depth never soften an answer, because a node can show an older notice.

use crate::{
    answer::{
        Argument, Decision, MAX_PROVED_LOTS, Message, QuestionKind, RecallKind, Tone,
        message::{detail, title},
        reasons,
        situation::{Outcome, Situation},
    },
    identity::Day,
    leaf::{SafetyEntry, SafetyScope},
    recalls::{KnownRecall, RecallOrder},
    verdict::{Purpose, codes},
};
use alloc::{format, string::String, vec::Vec};

/// The texts that describe one recall.
pub(in crate::answer) struct RecallMessages<'a> {
    /// `None` for a batch that is locked or in quarantine.
    pub(in crate::answer) kind: Option<RecallKind>,
    pub(in crate::answer) lot: Option<&'a str>,
    pub(in crate::answer) order: Option<&'a RecallOrder>,
    pub(in crate::answer) reason: u8,
}

/// Returns the recall that covers the scanned item. An order comes before a hospital's report.
pub(in crate::answer) fn own_recall<'a>(situation: &'a Situation<'_>, outcome: &Outcome) -> Option<RecallMessages<'a>> {
    let kind = outcome.reasons.iter().filter_map(|code| reasons::recall_kind(code)).min()?;
    let is_same = |code: &str| reasons::recall_kind(code) == Some(kind) && code != reasons::PACK_RECALL;
    let known = situation.recalls.iter().find(|recall| situation.is_covered_by(recall) && is_same(&recall.code));
    Some(known.map_or_else(
        || RecallMessages {
            kind: Some(kind),
            lot: situation.lot(),
            order: None,
            reason: outcome.reasons.iter().find_map(|code| reasons::recall_cause(code)).unwrap_or_default(),
        },
        RecallMessages::from,
    ))
}

/// Adds the risk, cause and author of the item's recall. Returns false if its order is not known.
pub(super) fn add_order(situation: &Situation<'_>, outcome: &Outcome, decision: &mut Decision) -> bool {
    let Some(recall) = own_recall(situation, outcome) else { return false };
    let (Some(order), Some(name)) = (recall.order, recall.ordered_by()) else { return false };
    recall.add_why(decision);
    decision.add(detail(&format!("event-kind.{}", order.kind)).with("name", name).with_day("day", order.day));
    true
}

/// Names the product's recalled or blocked batches if the item's own batch is unknown, similar, or may be misread.
///
/// Without a safety list, no proof shows that these are all.
pub(super) fn add_batches(situation: &Situation<'_>, decision: &mut Decision) {
    let (current, expired) = other_batches(situation);
    let lots = || current.iter().filter_map(|recall| recall.lot);
    let is_listing = situation.is_level("product") || decision.tone == Tone::Unknown || situation.replies.saved;
    let is_similar = lots().any(|lot| situation.resembles(lot));
    let is_suspected = decision.question.as_ref().is_none_or(|question| question.kind != QuestionKind::Typing)
        && (is_similar || lots().any(|lot| situation.facts.may_name_lot(lot)));
    if (is_listing || is_suspected) && !current.is_empty() && decision.tone != Tone::Bad {
        let mut warning = batches_warning(situation, &current);
        if let Some(own) = situation.lot().filter(|_| is_similar) {
            warning.lines.insert(0, detail(SIMILAR).with_text("lot", own));
            warning.set_next(SIMILAR);
        }
        if situation.facts.item.as_ref().is_some_and(|item| item.has(codes::RECORDED)) {
            warning.add_title(codes::RECORDED);
        }
        decision.supersede(warning);
    } else {
        add_lists(&current, decision);
    }
    add_list("answer.batches.expired", &mut expired.iter().filter(|recall| recall.kind.is_some()), decision);
    let is_typed = situation.replies.typed || situation.replies.compared;
    let may_be_mistyped = is_typed && situation.facts.ledger_lot().is_none() && situation.recalls.is_empty();
    let is_batch_proved = situation.facts.batch.is_none() && situation.facts.ledger_lot().is_some();
    if ((decision.tone.is_calm() && !is_batch_proved) || may_be_mistyped) && !situation.facts.other_lots.is_empty() {
        decision.add(title("answer.batches.others").with("lots", Argument::List(situation.facts.other_lots.clone())));
    }
}

/// Withholds any reassurance that depends on the product's recalled batches, if no node has sent them.
pub(super) fn require_list(situation: &Situation<'_>, outcome: &Outcome, decision: &mut Decision) {
    let facts = situation.facts;
    let is_missing = facts.failure.as_deref() == Some(reasons::BATCHES_UNCHECKED)
        || facts.listed.as_ref().is_some_and(|listed| listed.is_unchecked)
        || (situation.is_level("product")
            && decision.tone.is_calm()
            && !facts.has_batch_list
            && !facts.has_all_notices());
    if is_missing && decision.tone > Tone::CannotTell {
        *decision = Decision::whole(Tone::CannotTell, reasons::BATCHES_UNCHECKED);
        super::summary::add_warnings(outcome, decision);
    } else if is_missing {
        decision.add_title(reasons::BATCHES_UNCHECKED);
    }
}

/// Returns the current and the expired batches that may be the item's, each under its most serious measure.
fn other_batches<'a>(situation: &'a Situation<'_>) -> (Vec<RecallMessages<'a>>, Vec<RecallMessages<'a>>) {
    let all = &situation.recalls;
    // A shortened date is not the one on the packs.
    let printed = |recall: &KnownRecall, day| {
        let is_its = |it: &&SafetyEntry| matches!(&it.key.scope, SafetyScope::Lot(lot) if recall.lot.as_deref() == Some(lot.as_str()));
        situation.facts.possible_notices().filter(is_its).filter_map(|it| it.released_expiry).fold(day, Day::max)
    };
    let mut current = Vec::new();
    let mut expired = Vec::new();
    for recall in all.iter().filter(|recall| !situation.is_covered_by(recall)) {
        // Expired packs must not be used anyway. Otherwise one old recall would mark the product forever.
        let is_expired = recall.expiry_day.is_some_and(|day| situation.now_ms >= printed(recall, Day(day)).end_ms())
            && !recall.lot.as_ref().is_some_and(|lot| situation.resembles(lot));
        if !all.iter().any(|other| other.lot == recall.lot && other.measure() < recall.measure()) {
            if is_expired { &mut expired } else { &mut current }.push(RecallMessages::from(recall));
        }
    }
    (current, expired)
}

fn batches_warning(situation: &Situation<'_>, recalls: &[RecallMessages<'_>]) -> Decision {
    let has = |kind| recalls.iter().any(|recall| recall.kind == kind);
    let code = match recalls {
        [only] => only.code(),
        _ if has(None) => "answer.batches.warnings",
        _ if has(Some(RecallKind::Withdrawn)) => "answer.batches.mixed",
        _ if has(Some(RecallKind::Reported)) => "answer.batches.notices",
        _ => "answer.batches.several",
    };
    let mut decision = Decision::new(Tone::Warn, code);
    let first = recalls.first().and_then(|recall| recall.lot).unwrap_or_default();
    decision.headline = title(code).with_text("lot", first).with_count("count", recalls.len());
    add_lists(recalls, &mut decision);
    for recall in recalls {
        for why in [recall.risk(), recall.cause()].into_iter().flatten() {
            let line = title("answer.batches.why").with_text("lot", recall.lot.unwrap_or_default());
            decision.add(if recalls.len() == 1 { why } else { line.with("why", Argument::Message(why)) });
        }
    }
    if recalls.len() >= MAX_PROVED_LOTS && !situation.facts.has_all_notices() {
        decision.add_title("answer.batches.more");
    }
    let is_buyer = situation.purpose() == Purpose::Buyer;
    decision.set_next(if is_buyer { "answer.batches.buyer" } else { "answer.batches.holder" });
    decision
}

fn add_lists(recalls: &[RecallMessages<'_>], decision: &mut Decision) {
    let list_of = |recall: &RecallMessages<'_>| match recall.kind {
        Some(RecallKind::Recalled | RecallKind::Withdrawn) => "answer.batches.avoid",
        None => "answer.batches.wait",
        Some(RecallKind::Reported) => "answer.batches.ask",
    };
    for code in ["answer.batches.avoid", "answer.batches.wait", "answer.batches.ask"] {
        add_list(code, &mut recalls.iter().filter(|recall| list_of(recall) == code), decision);
    }
}

fn add_list(code: &str, recalls: &mut dyn Iterator<Item = &RecallMessages<'_>>, decision: &mut Decision) {
    let lots: Vec<String> = recalls.filter_map(|recall| recall.lot.map(String::from)).collect();
    if !lots.is_empty() {
        decision.add(title(code).with("lots", Argument::List(lots)));
    }
}

impl RecallMessages<'_> {
    pub(in crate::answer) fn cause(&self) -> Option<Message> {
        (1..=8).contains(&self.reason).then(|| title(&format!("recall.reason.{}", self.reason)))
    }

    pub(in crate::answer) fn risk(&self) -> Option<Message> {
        let severity = self.order?.severity;
        (1..=3).contains(&severity).then(|| title(&format!("recall.severity.{severity}")))
    }

    /// Returns the name of the organisation that gave the order, or else its role.
    pub(in crate::answer) fn ordered_by(&self) -> Option<Argument> {
        let RecallOrder { role, name_en, name_zh, .. } = self.order?;
        Some(match role {
            _ if !name_en.is_empty() || !name_zh.is_empty() => Argument::Name(name_en.clone(), name_zh.clone()),
            1..=5 => Argument::Message(title(&format!("role.{role}"))),
            _ => Argument::Message(title("role.other")),
        })
    }

    /// Describes the recall to a person who may have mistyped the batch number.
    pub(super) fn add_conditionally(&self, decision: &mut Decision) {
        decision.add(match self.lot {
            Some(lot) => detail(self.code()).with_text("lot", lot),
            None if self.kind == Some(RecallKind::Withdrawn) => title("state.withdrawn-product"),
            None => title("state.recalled-product"),
        });
        self.add_why(decision);
    }

    fn add_why(&self, decision: &mut Decision) {
        [self.risk(), self.cause()].into_iter().flatten().for_each(|line| decision.add(line));
    }

    const fn code(&self) -> &'static str {
        match self.kind {
            Some(RecallKind::Recalled) => "answer.batches.recalled",
            Some(RecallKind::Withdrawn) => "answer.batches.withdrawn",
            Some(RecallKind::Reported) => "answer.batches.reported",
            None => "answer.batches.blocked",
        }
    }
}

impl<'a> From<&'a KnownRecall> for RecallMessages<'a> {
    fn from(recall: &'a KnownRecall) -> Self {
        Self {
            kind: reasons::recall_kind(&recall.code),
            lot: recall.lot.as_deref(),
            order: recall.order.as_ref(),
            reason: recall.reason,
        }
    }
}

const SIMILAR: &str = "answer.batches.similar";

//! Limits the packs of each controlled medicine that one consignee is sent in 30 days.
//!
//! Suppliers that follow the same contract share its counts.

#![no_std]

use medproof_contract::{Context, Day, Event, Message, Outcome, String, Value, Vec, contract, format, record};

contract!(on_event: check, on_query: usage);

record! {
    /// The answer to the query `usage`.
    struct Usage {
        shipped: i64,
        remaining: i64,
    }
}

/// The packs shipped on each day.
type History = Vec<(Day, i64)>;

fn check(context: &mut Context, event: &Event) -> Outcome {
    let Some(consignee) = event.counterparty.filter(|consignee| *consignee != event.sender) else { return Ok(()) };
    let mut outcome = Ok(());
    // Count every product even after a refusal: the counts and alerts take effect if the sender overrides it.
    for product in context.parameter::<Vec<String>>("products") {
        let packs = event.lots.iter().filter(|lot| lot.product == product).map(|lot| lot.packs).sum();
        if packs > 0 {
            outcome = outcome.and(count(context, consignee, &product, packs));
        }
    }
    outcome
}

fn count(context: &mut Context, consignee: u32, product: &str, packs: i64) -> Outcome {
    let (key, today, limit) = (key(consignee, product), context.today(), context.parameter::<i64>("max_packs"));
    let mut history = recent(context, &key);
    let shipped = total(&history);
    match history.last_mut() {
        Some((day, count)) if *day == today => *count += packs,
        _ => history.push((today, packs)),
    }
    context.set(&key, history);
    if shipped + packs <= limit {
        return Ok(());
    }
    let message = Message::new("over-limit").with("consignee", consignee).with("product", product);
    let message = message.with("shipped", shipped).with("packs", packs).with("limit", limit);
    context.alert_regulator(message.clone());
    let overrides = context.get::<i64>("overrides").unwrap_or(0) + 1;
    context.set("overrides", overrides);
    context.publish("overrides", &format!("{overrides}"));
    Err(message)
}

fn usage(context: &Context, _query: &str, mut argument: Value) -> Value {
    let (Some(consignee), Some(product)) =
        (argument.take_or_default("consignee"), argument.take_or_default::<String>("product"))
    else {
        return Value::Null;
    };
    if !context.parameter::<Vec<String>>("products").contains(&product) {
        return Value::Null;
    }
    let shipped = total(&recent(context, &key(consignee, &product)));
    Usage { shipped, remaining: (context.parameter::<i64>("max_packs") - shipped).max(0) }.into()
}

fn recent(context: &Context, key: &str) -> History {
    let mut history: History = context.get(key).unwrap_or_default();
    history.retain(|(day, _)| context.today() - *day < WINDOW_DAYS);
    history
}

fn total(history: &History) -> i64 {
    history.iter().map(|(_, packs)| packs).sum()
}

fn key(consignee: u32, product: &str) -> String {
    format!("{consignee}/{product}")
}

const WINDOW_DAYS: i64 = 30;

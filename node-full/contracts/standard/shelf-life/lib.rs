//! Refuses or quarantines packs at goods-in whose remaining shelf life is too short.

#![no_std]

use medproof_contract::{Context, Event, Message, Outcome, String, Value, Vec, contract};

contract!(on_event: check, on_query: earliest_expiry);

fn check(context: &mut Context, event: &Event) -> Outcome {
    let min_days: i64 = context.parameter("min_days");
    let exempt: Vec<String> = context.parameter("exempt");
    for lot in &event.lots {
        let days = lot.expiry - context.today();
        if days >= min_days || exempt.contains(&lot.product) {
            continue;
        }
        let key = if days < 0 { "expired" } else { "too-short" };
        let message = Message::new(key).about(lot).with("expiry", lot.expiry).with("days", days);
        let message = message.with("min_days", min_days);
        if !context.parameter::<bool>("quarantine") {
            return Err(message);
        }
        context.quarantine(message);
    }
    Ok(())
}

fn earliest_expiry(context: &Context, _query: &str, _argument: Value) -> Value {
    (context.today() + context.parameter("min_days")).into()
}

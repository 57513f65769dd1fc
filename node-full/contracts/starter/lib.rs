//! Refuses packs at goods-in that expire too soon.

#![no_std]

use medproof_contract::{Context, Event, Message, Outcome, contract};

contract!(on_event: check);

fn check(context: &mut Context, event: &Event) -> Outcome {
    let min_days: i64 = context.parameter("min_days");
    for lot in &event.lots {
        let days = lot.expiry - context.today();
        if days < min_days {
            return Err(Message::new("too-short").about(lot).with("days", days));
        }
    }
    Ok(())
}

//! Orders each medicine whose stock has fallen below its reorder level.

#![no_std]

use medproof_contract::{Context, Line, Message, NewOrder, Snapshot, Stock, Supplier, contract, format, vec};

contract!(on_node: reorder);

fn reorder(context: &mut Context, snapshot: &Snapshot) {
    for stock in &snapshot.stock {
        if let Some(level) = stock.reorder_level.filter(|level| stock.packs + stock.on_order < *level) {
            order(context, stock, level);
        }
    }
}

fn order(context: &mut Context, stock: &Stock, level: i64) {
    let fallback = context.parameter::<Option<u32>>("supplier").map(|id| Supplier { member: Some(id), name: None });
    let Some(supplier) = stock.supplier.clone().or(fallback) else {
        return context.alert(Message::new("no-supplier").with("product", &stock.product));
    };
    let target = (level * context.parameter::<i64>("fill_percent") + 99) / 100;
    let packs = target - stock.packs - stock.on_order;
    let reason = Message::new("below-level").with("product", &stock.product).with("stock", stock.packs);
    let reason = reason.with("on_order", stock.on_order).with("level", level).with("packs", packs);
    let lines = vec![Line { product: stock.product.clone(), packs, price: None }];
    // One order a day for each medicine, so that a declined proposal does not come back at once.
    context.order(&format!("{}/{}", context.today(), stock.product), NewOrder { supplier, lines }, reason);
}

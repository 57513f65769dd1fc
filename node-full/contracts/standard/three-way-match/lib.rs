//! Matches an invoice with its order and the goods received, and has both parties sign the due date on the ledger.
//!
//! Each party's node compares the documents itself. The buyer signs first, and the seller accepts any due date within
//! its own payment term. Prices never reach the ledger.

#![no_std]

use medproof_contract::{
    Context, Day, Event, FromValue, Invoice, Line, Message, Order, Outcome, Snapshot, String, Vec, contract, format,
    record, vec,
};

contract!(on_node: compare_all, on_event: sign);

record! {
    /// The argument of a call: one party's signature.
    struct Terms {
        buyer: u32,
        seller: u32,
        invoice: String,
        due: Day,
    }
}

record! {
    /// The due dates that the parties have signed.
    struct Signatures {
        buyer: Option<Day>,
        seller: Option<Day>,
    }
}

impl Terms {
    fn key(&self) -> String {
        format!("{}/{}/{}", self.buyer, self.seller, self.invoice)
    }
}

impl Signatures {
    fn agreed(&self) -> Option<Day> {
        self.buyer.filter(|_| self.buyer == self.seller)
    }
}

fn sign(context: &mut Context, event: &Event) -> Outcome {
    let terms = Terms::from_value(event.argument.clone()).filter(|terms| terms.buyer != terms.seller);
    let terms = terms.filter(|terms| [terms.buyer, terms.seller].contains(&event.sender));
    let terms = terms.ok_or_else(|| Message::new("not-a-party"))?;
    let key = terms.key();
    let mut signatures: Signatures = context.get(&key).unwrap_or_default();
    if let Some(due) = signatures.agreed() {
        return if due == terms.due { Ok(()) } else { Err(Message::new("settled").with("due", due)) };
    }
    let own = if event.sender == terms.buyer { &mut signatures.buyer } else { &mut signatures.seller };
    *own = Some(terms.due);
    if let Some(due) = signatures.agreed() {
        context.publish(&key, &format!("matched, due on {due}"));
    }
    context.set(&key, signatures);
    Ok(())
}

fn compare_all(context: &mut Context, snapshot: &Snapshot) {
    for order in &snapshot.orders {
        if let Some(seller) = order.supplier.member {
            compare_order(context, order, seller);
        }
    }
}

fn compare_order(context: &mut Context, order: &Order, seller: u32) {
    // The packs of each order line that earlier valid invoices have billed, and the numbers of those invoices.
    let (mut billed, mut numbers) = (vec![0; order.lines.len()], Vec::new());
    for invoice in &order.invoices {
        // Later invoices wait for a missing document, because it may bill the same packs.
        let Some(lines) = &invoice.lines else { return };
        let about = |message: Message| message.with("invoice", &invoice.number).with("order", &order.number);
        let is_repeated = numbers.contains(&&invoice.number);
        match if is_repeated { Err(Message::new("repeated")) } else { add(order, invoice, lines, &billed) } {
            Ok(total) => billed = total,
            Err(difference) => {
                context.alert(about(difference));
                continue;
            }
        }
        numbers.push(&invoice.number);
        let due = invoice.day + context.parameter("payment_days");
        let terms = Terms { buyer: order.buyer, seller, invoice: invoice.id.clone(), due };
        let signatures: Signatures = context.ledger_get(&terms.key()).unwrap_or_default();
        if let Some(due) = signatures.agreed() {
            context.note(about(Message::new("matched")).with("due", due).with("key", terms.key()));
        } else if order.lines.iter().zip(&billed).any(|(line, billed)| *billed > line.received) {
            context.note(about(Message::new("not-received")));
        } else {
            countersign(context, terms, &signatures, about);
        }
    }
}

/// Adds an invoice's packs to those billed before. Fails if the invoice differs from the order.
fn add(order: &Order, invoice: &Invoice, lines: &[Line], billed: &[i64]) -> Result<Vec<i64>, Message> {
    if lines.is_empty() {
        return Err(Message::new("unreadable"));
    }
    let mut total = billed.to_vec();
    for line in lines {
        let differs = |key| Message::new(key).with("product", &line.product);
        let found = order.lines.iter().zip(&mut total).find(|(ordered, _)| ordered.product == line.product);
        let (ordered, packs) = found.ok_or_else(|| differs("not-ordered"))?;
        if ordered.price.is_none() || line.price != ordered.price || invoice.currency != order.currency {
            return Err(differs("price"));
        }
        *packs += line.packs;
        if *packs > ordered.ordered {
            return Err(differs("quantity").with("billed", *packs).with("ordered", ordered.ordered));
        }
    }
    Ok(total)
}

fn countersign(context: &mut Context, mut terms: Terms, signatures: &Signatures, about: impl Fn(Message) -> Message) {
    if context.member() == terms.seller {
        let Some(offered) = signatures.buyer else { return };
        if offered > terms.due {
            return context.alert(about(Message::new("late")).with("offered", offered).with("due", terms.due));
        }
        terms.due = offered;
    } else if signatures.buyer == Some(terms.due) {
        return;
    }
    let reason = about(Message::new("sign")).with("due", terms.due);
    context.call(&format!("{}/{}", terms.key(), terms.due), terms, reason);
}

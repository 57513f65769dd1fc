//! The input of a node contract, and the orders that it can place.

use crate::{Day, record};
use alloc::{string::String, vec::Vec};

record! {
    /// The member's own data. A list is filled only if `reads` in `contract.toml` names it.
    pub struct Snapshot {
        /// The medicines that are in stock or have a reorder level.
        stock: Vec<Stock>,
        /// The member's purchases and sales of the last 180 days, oldest first.
        orders: Vec<Order>,
    }
}

record! {
    /// The stock of one medicine, in packs.
    pub struct Stock {
        /// The product's code.
        product: String,
        /// The packs that can be dispensed today.
        packs: i64,
        /// The reorder level, if one is set.
        reorder_level: Option<i64>,
        /// The packs that open orders and waiting proposals will bring.
        on_order: i64,
        /// The supplier of the last order.
        supplier: Option<Supplier>,
    }
}

record! {
    /// A supplier. Exactly one field is set.
    pub struct Supplier {
        /// The ID of a member.
        member: Option<u32>,
        /// The name of a supplier that is not a member.
        name: Option<String>,
    }
}

record! {
    /// A purchase order with its receipts and invoices.
    pub struct Order {
        /// The order's ID.
        id: String,
        /// The order number.
        number: String,
        /// The buyer's member ID.
        buyer: u32,
        /// The seller.
        supplier: Supplier,
        /// The currency of the prices.
        currency: Option<String>,
        /// The ordered products.
        lines: Vec<OrderLine>,
        /// The seller's invoices, oldest first.
        invoices: Vec<Invoice>,
    }
}

record! {
    /// One product of an order.
    pub struct OrderLine {
        /// The product's code.
        product: String,
        /// The ordered packs.
        ordered: i64,
        /// The packs that were received and not returned.
        received: i64,
        /// The price of one pack, in ten-thousandths of the currency's unit.
        price: Option<i64>,
    }
}

record! {
    /// An invoice: a `sale` step that follows an order.
    pub struct Invoice {
        /// The step's ID.
        id: String,
        /// The invoice number.
        number: String,
        /// The day of the step.
        day: Day,
        /// The currency of the prices.
        currency: Option<String>,
        /// The lines: `None` until the document reaches this node, and empty if the node cannot read them.
        lines: Option<Vec<Line>>,
    }
}

record! {
    /// A line of an invoice or of a new order.
    pub struct Line {
        /// The product's code.
        product: String,
        /// The number of packs.
        packs: i64,
        /// The price of one pack, in ten-thousandths of the currency's unit. A new order ignores it: the node takes the
        /// price from the last order to the same supplier.
        price: Option<i64>,
    }
}

record! {
    /// An order that a node contract places.
    pub struct NewOrder {
        /// The supplier.
        supplier: Supplier,
        /// The lines, one for each product.
        lines: Vec<Line>,
    }
}

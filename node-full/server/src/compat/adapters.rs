//! Released functions that take all services. Each passes on the parts that the function of the same name needs.

/// Defines adapters for functions that need only the node.
macro_rules! node_adapters {
    ($($(#[$doc:meta])* fn $name:ident($($argument:ident: $type:ty),*) -> $output:ty;)+) => {$(
        $(#[$doc])*
        pub fn $name(services: &Services, $($argument: $type),*) -> $output {
            service::$name(&services.node, $($argument),*)
        }
    )+};
}

pub(crate) mod bulk {
    use crate::{api::problem::Problem, services::Services};
    use medproof_basics::error::Result as NodeResult;
    use medproof_core::identity::{Lot, MemberId, ProductCode};
    use medproof_pharmacy::domain::stock::counted::{
        service,
        service::{Adjustment, Balance, Booking, Delivery, StockLine},
        types::{JournalCheck, JournalEntry},
    };
    use medproof_rules::body::SiteId;

    type Booked = Result<Vec<JournalEntry>, Problem>;

    node_adapters! {
        /// Books a receipt for each line.
        fn receive(booking: Booking<'_>, delivery: &Delivery, lines: &[StockLine]) -> Booked;
        /// Checks whether a receipt would accept a line.
        fn check_receipt(member: MemberId, line: &StockLine) -> Result<(), Problem>;
        /// Moves each line to another location.
        fn transfer(booking: Booking<'_>, to: SiteId, lines: &[StockLine]) -> Booked;
        /// Writes off each line.
        fn write_off(booking: Booking<'_>, reason: &str, lines: &[StockLine]) -> Booked;
        /// Returns each line to the supplier.
        fn return_to_supplier(booking: Booking<'_>, papers: &Delivery, reason: Option<&str>, lines: &[StockLine]) -> Booked;
        /// Corrects balances.
        fn adjust(booking: Booking<'_>, reason: &str, adjustments: &[Adjustment]) -> Booked;
        /// Lists the balances that are not zero.
        fn balances(member: MemberId, product: Option<&ProductCode>, lot: Option<&Lot>) -> NodeResult<Vec<Balance>>;
        /// Iterates over the journal, starting after the entry `after`.
        fn entries(member: MemberId, after: u64) -> impl Iterator<Item = NodeResult<JournalEntry>>;
        /// Resolves a ward's name or a site number.
        fn location(member: MemberId, text: Option<&str>) -> Result<SiteId, Problem>;
        /// Checks the journal.
        fn verify(member: MemberId) -> NodeResult<JournalCheck>;
    }

    /// Anchors the journal on the ledger, and returns the number of anchored entries.
    pub async fn anchor(services: &Services, member: MemberId) -> NodeResult<u64> {
        service::anchor(services.submitter(), member).await
    }
}

pub(crate) mod trade {
    use crate::{api::problem::Problem, services::Services};
    use medproof_core::{
        hash::Digest,
        identity::{MemberId, ProductCode},
    };
    use medproof_pharmacy::domain::trade::{service, service::ReceiptCheck};
    use std::sync::Arc;

    type Goods<'a> = &'a [(ProductCode, u32)];
    type Outcome<T = ()> = Result<T, Problem>;

    node_adapters! {
        /// Compares goods with the outstanding part of an order.
        fn check_receipt(member: MemberId, number: &str, request: &Digest, lines: Goods<'_>) -> Outcome<ReceiptCheck>;
        /// Books received goods on an order.
        fn book_receipt(member: MemberId, number: &str, request: &Digest, lines: Goods<'_>, reason: Option<&str>) -> Outcome;
        /// Books returned goods on an order.
        fn book_return(member: MemberId, number: &str, request: &Digest, lines: Goods<'_>) -> Outcome;
    }

    /// Exchanges the documents of orders with other nodes, until the node stops.
    pub async fn run_document_exchange(services: Arc<Services>) {
        service::run_document_exchange(&services.node).await;
    }
}

pub(crate) mod recalls {
    use crate::{api::problem::Problem, services::Services};
    use medproof_core::identity::{Lot, MemberId, ProductCode};
    use medproof_pharmacy::domain::restrictions::blocking as service;

    node_adapters! {
        /// Fails if the member has a recall notice in force for the lot or its product.
        fn require_no_notice(member: MemberId, product: &ProductCode, lot: &Lot) -> Result<(), Problem>;
    }
}

pub(crate) mod suspects {
    use crate::{access::Caller, api::problem::Problem, services::Services};
    use medproof_core::identity::PackId;
    use medproof_pharmacy::domain::suspects::service;

    node_adapters! {
        /// Raises an alert for each refused pack that another member holds or has dispensed.
        fn refused_at_goods_in(caller: &Caller, packs: &[PackId]) -> Result<(), Problem>;
    }
}

pub(crate) mod catalogue {
    use crate::{api::problem::Problem, services::Services};
    use medproof_core::{
        identity::{MemberId, ProductCode},
        info::ProductInfo,
    };
    use medproof_pharmacy::domain::catalogue::service;

    node_adapters! {
        /// Looks up a product in the member's catalogues.
        fn find(member: MemberId, product: &ProductCode) -> Result<Option<ProductInfo>, Problem>;
    }
}

pub(crate) mod setup {
    use crate::services::Services;
    use medproof_basics::error::Result;
    use medproof_platform::auth::service::setup;

    /// Opens the first-run set-up and returns its link, unless the node has an account.
    pub fn open(services: &Services, address: &str) -> Result<Option<String>> {
        setup::open(&services.node, &services.accounts, address)
    }

    /// Removes the file with the set-up link.
    pub fn remove_link(services: &Services) {
        setup::remove_link(&services.node);
    }
}

pub(crate) mod warnings {
    use crate::{services::Services, tls::TlsCertificate};
    use medproof_pharmacy::queries::status::service::warnings;
    use std::sync::Arc;

    /// Logs the node's warnings, until the node stops.
    pub async fn watch(services: Arc<Services>, certificate: Option<TlsCertificate>) {
        warnings::watch(&services.node, &services.witnesses, certificate).await;
    }
}

pub(crate) mod counted {
    use crate::services::Services;
    use medproof_basics::error::Result;
    use medproof_pharmacy::workflows::dispensing::service::counted;

    /// Writes the patient records that lag behind the stock journal.
    pub fn catch_up(services: &Services) -> Result {
        counted::catch_up(&services.node, &services.records)
    }
}

pub(crate) mod sync {
    use crate::services::Services;
    use medproof_basics::error::Result;
    use medproof_pharmacy::workflows::dispensing::service::sync;
    use std::sync::Arc;

    /// Writes the patient records that lag behind the ledger.
    pub fn catch_up(services: &Services) -> Result {
        sync::catch_up(&services.node, &services.records)
    }

    /// Runs [`catch_up`] at the start and after new blocks, until the node stops.
    pub async fn run(services: Arc<Services>) {
        sync::run(&services.node, &services.records).await;
    }
}

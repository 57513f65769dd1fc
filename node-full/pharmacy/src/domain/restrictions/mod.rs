//! The reasons why stock must not be used: recalls, a member's own recall letters, holds and expiry.

pub mod arrivals;
pub mod blocking;
pub(crate) mod boxes;
pub mod enforcement;
pub(crate) mod goods;
pub mod handed_over;
pub mod letters;
pub(crate) mod lookalikes;
pub(crate) mod matching;
pub(crate) mod mixed;
pub mod notices;
pub(crate) mod publication;
pub mod quarantines;
pub(crate) mod reported_serials;
pub mod restricted;
pub mod safety_list;
pub(crate) mod spoiled;
pub mod stock_holds;
pub mod types;
pub mod usability;

// The released name.
pub use quarantines as holds;

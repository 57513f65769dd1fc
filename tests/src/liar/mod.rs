//! The scripted lying node. It serves a node's public routes from a synthetic chain, honestly or not.
//!
//! The first path segment selects the behaviour, so each behaviour acts as a separate node. A client configured with
//! `…/honest/` and `…/tampered/` sees two nodes, of which the second lies.

mod answers;
mod behaviour;
mod http;
mod outcomes;
mod recall;
mod running;
mod world;

pub use answers::{Answer, respond};
pub use behaviour::Behaviour;
pub use http::{now_ms, serve};
pub use outcomes::{ANSWERS, KEPT, OUTCOMES, Outcome, SEVERAL, Several, ask, describe, settle};
pub use recall::Order;
pub use running::Running;
pub use world::{Moment, World};

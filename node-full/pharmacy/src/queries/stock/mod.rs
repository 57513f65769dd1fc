//! One view of all of a member's stock: its lines, a medicine's stock card, transfers, and the pharmacist's tasks.

pub mod card;
pub mod lines;
pub mod register;
pub mod tasks;
pub mod transfers;
pub mod types;
pub mod unwitnessed;

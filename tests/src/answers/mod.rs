//! A simulated device that checks codes through `core::answer`, and the answer vectors that it records.

mod cases;
mod device;
pub mod fuzz;
mod listed;
mod recovery;
mod sample;
mod texts;
mod world;

pub use cases::vectors;
pub use device::{Device, Recorder, expect};
pub use sample::sample_files;
pub use texts::{CHINESE, ENGLISH, Texts};
pub use world::{NOW_MS, World, batch_code, pack_code, product_barcode};

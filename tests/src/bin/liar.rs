//! A scripted dishonest node. Start it with `cargo run --package medproof-tests --bin liar`.
//!
//! It prints one line of JSON with its URLs, the trust anchor, and scans with their expected results. It then serves
//! requests until standard input closes.

use medproof_tests::liar::{LyingNodeChains, describe, now_ms, serve};
use std::io::{Read, Write};
use std::net::TcpListener;

fn main() -> std::io::Result<()> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let base = format!("http://{}", listener.local_addr()?);
    let now = now_ms();
    let world = LyingNodeChains::new(now);
    let mut out = std::io::stdout();
    writeln!(out, "{}", describe(&world, &base, now))?;
    out.flush()?;
    std::thread::spawn(move || serve(&listener, world));
    std::io::stdin().read_to_end(&mut Vec::new()).map(|_| ())
}

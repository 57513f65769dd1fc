//! Draws the chart of `docs/reference/benchmarks.md` from its first table, so that the two cannot differ.

use std::{env, fs};

/// A row of the table: what is measured, the peer, and our speed as a multiple of the peer's.
struct Bar<'a> {
    work: &'a str,
    peer: &'a str,
    ratio: f64,
}

fn bars(page: &str) -> Vec<Bar<'_>> {
    let rows = page.lines().skip_while(|line| !line.starts_with('|')).take_while(|line| line.starts_with('|'));
    let bar = |row| {
        let cells: Vec<_> = str::split(row, '|').map(|cell| cell.trim_matches([' ', '`', '*'])).collect();
        let [_, work, peer, ratio, ..] = cells[..] else { panic!("{row}") };
        Bar { work, peer, ratio: ratio.parse().expect(row) }
    };
    rows.skip(2).map(bar).collect()
}

/// Returns the horizontal position of a ratio, on a logarithmic scale.
fn position(ratio: f64) -> f64 {
    560.0 + 60.0 * ratio.log2()
}

fn draw_bar((index, Bar { work, peer, ratio }): (usize, &Bar<'_>)) -> String {
    let (top, even, end) = (44 + 30 * index, position(1.0), position(*ratio));
    let (colour, label, anchor) =
        if *ratio >= 1.0 { ("#0b6b5d", end + 6.0, "start") } else { ("#a15c00", end - 6.0, "end") };
    let (left, width, baseline) = (even.min(end), (end - even).abs(), top + 15);
    format!(
        r##"  <text x="16" y="{baseline}">{work} <tspan fill="#566069">/ {peer}</tspan></text>
  <rect x="{left:.0}" y="{top}" width="{width:.0}" height="20" fill="{colour}"/>
  <text x="{label:.0}" y="{baseline}" text-anchor="{anchor}" font-weight="700">{ratio}×</text>
"##
    )
}

fn draw(bars: &[Bar<'_>]) -> String {
    let (height, even) = (56 + 30 * bars.len(), position(1.0));
    let (slower, faster, bottom) = (even - 10.0, even + 10.0, height - 14);
    let bars: String = bars.iter().enumerate().map(draw_bar).collect();
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 880 {height}" width="880" height="{height}" role="img" font-family="system-ui, sans-serif" font-size="14" fill="#16191d">
  <title>MedProof's speed as a multiple of each peer's</title>
  <rect width="880" height="{height}" rx="12" fill="#f3f5f4"/>
  <text x="16" y="26" font-weight="700">Speed against a peer (logarithmic scale)</text>
  <text x="{slower}" y="26" text-anchor="end">slower</text>
  <text x="{faster}" y="26">faster</text>
{bars}  <path d="M{even} 14V{bottom}" stroke="#16191d"/>
</svg>
"##
    )
}

#[test]
fn the_chart_shows_the_table() {
    let page = fs::read_to_string("../docs/reference/benchmarks.md").expect("the page");
    let chart = draw(&bars(&page));
    if env::var_os("MEDPROOF_WRITE_PAGES").is_some() {
        fs::write(CHART, &chart).expect("a writable folder");
    }
    assert!(fs::read_to_string(CHART).ok() == Some(chart), "{CHART} is out of date: MEDPROOF_WRITE_PAGES=1 updates it");
}

const CHART: &str = "../docs/pictures/peers.svg";

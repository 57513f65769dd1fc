//! Benchmark results and their targets.

use crate::meter::{self, Timing};

/// The measurements collected during a benchmark run.
pub(crate) struct BenchResults {
    rows: Vec<Measurement>,
    has_targets: bool,
    prefix: String,
}

struct Measurement {
    name: String,
    unit: &'static str,
    target: PerformanceTarget,
    value: f64,
    timing: Option<Timing>,
    load: String,
}

/// The target for a measurement.
#[derive(Clone, Copy)]
pub(crate) enum PerformanceTarget {
    /// Higher is better. The run fails below half of this value.
    AtLeast(f64),
    /// Lower is better. The run fails above twice this value.
    AtMost(f64),
    /// No target.
    None,
}

impl BenchResults {
    /// Creates an empty list of results. Pass `false` for short runs, whose results are not meaningful enough to
    /// compare with targets.
    pub(crate) const fn new(has_targets: bool) -> Self {
        Self { rows: Vec::new(), has_targets, prefix: String::new() }
    }

    /// Sets the text in front of the names of further measurements.
    pub(crate) fn set_prefix(&mut self, prefix: String) {
        self.prefix = prefix;
    }

    pub(crate) fn add(
        &mut self,
        name: &str,
        (value, unit): (f64, &'static str),
        target: PerformanceTarget,
        timing: Option<Timing>,
    ) {
        let target = if self.has_targets { target } else { PerformanceTarget::None };
        let measurement =
            Measurement { name: format!("{}{name}", self.prefix), unit, target, value, timing, load: meter::load() };
        println!("{}: {} {unit}", measurement.name, format_number(value));
        self.rows.push(measurement);
    }

    /// Returns true if every measurement is within a factor of two of its target.
    pub(crate) fn all_acceptable(&self) -> bool {
        self.rows.iter().all(Measurement::is_acceptable)
    }

    /// Prints all measurements as a table.
    pub(crate) fn print(&self) {
        println!("\n{}\n", meter::machine());
        let head = ["figure", "unit", "aim", "half", "measured", "", "wall s", "CPU s", "load"];
        let mut rows = vec![head.map(str::to_owned)];
        rows.extend(self.rows.iter().map(Measurement::row));
        let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0);
        for row in &rows {
            let cells = row.iter().enumerate().map(|(column, cell)| {
                let width = width(column);
                if column < 2 { format!("{cell:<width$}") } else { format!("{cell:>width$}") }
            });
            println!("{}", cells.collect::<Vec<_>>().join("  ").trim_end());
        }
    }
}

impl Measurement {
    fn is_acceptable(&self) -> bool {
        match self.target {
            PerformanceTarget::AtLeast(goal) => self.value >= goal / 2.0,
            PerformanceTarget::AtMost(goal) => self.value <= goal * 2.0,
            PerformanceTarget::None => true,
        }
    }

    fn is_met(&self) -> bool {
        match self.target {
            PerformanceTarget::AtLeast(goal) => self.value >= goal,
            PerformanceTarget::AtMost(goal) => self.value <= goal,
            PerformanceTarget::None => true,
        }
    }

    fn row(&self) -> [String; 9] {
        let (goal, half) = match self.target {
            PerformanceTarget::AtLeast(goal) => (format!("≥ {}", format_number(goal)), format_number(goal / 2.0)),
            PerformanceTarget::AtMost(goal) => (format!("≤ {}", format_number(goal)), format_number(goal * 2.0)),
            PerformanceTarget::None => Default::default(),
        };
        let verdict = match self.target {
            PerformanceTarget::None => "",
            _ if self.is_met() => "met",
            _ if self.is_acceptable() => "half",
            _ => "MISSED",
        };
        let seconds = |pick: fn(&Timing) -> f64| {
            self.timing.as_ref().map_or(String::new(), |timing| format!("{:.2}", pick(timing)))
        };
        let (wall_s, cpu_s) = (seconds(|timing| timing.wall_s), seconds(|timing| timing.cpu_s));
        let (name, unit, value) = (self.name.clone(), self.unit.to_owned(), format_number(self.value));
        [name, unit, goal, half, value, verdict.to_owned(), wall_s, cpu_s, self.load.clone()]
    }
}

/// Formats a value with at least three significant digits.
fn format_number(value: f64) -> String {
    match value {
        value if value >= 100.0 => format!("{value:.0}"),
        value if value >= 10.0 => format!("{value:.1}"),
        value => format!("{value:.2}"),
    }
}

/// Returns a quantile of sorted values, such as 0.95 for p95.
pub(crate) fn quantile(sorted: &[f64], part: f64) -> f64 {
    let index = (sorted.len() as f64 * part) as usize;
    sorted.get(index.min(sorted.len().saturating_sub(1))).copied().unwrap_or(f64::NAN)
}

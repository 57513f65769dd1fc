//! Checks that every released command, option and option value still exists, and that no command has new required
//! arguments.

use super::{first_release, interface::InterfaceSummary, read, releases};
use std::{
    iter::Peekable,
    process::{Command, Stdio},
    str::Lines,
};

/// A default that was changed on purpose: it registered a box of 24 tablets as one unit. The quantity now comes from
/// the medicine's pack size, and is 1 only if that is unclear.
const CORRECTED_DEFAULT: &str = "gone: medproof pack register --quantity is 1 if left out";

#[test]
fn commands_and_options_are_still_there() {
    let today = commands(&transcript("medproof"));
    for release in releases() {
        let released = commands(&read(&release, "cli-help.txt"));
        assert!(released.len() > 500, "{}: {} are too few", release.display(), released.len());
        let mut broken = released.breaking_changes_in(&today);
        broken.retain(|change| change != CORRECTED_DEFAULT);
        assert!(broken.is_empty(), "{}:\n{}", release.display(), broken.join("\n"));
    }
}

/// Makes one breaking change to the help text at a time, and checks that the report names the changed item.
#[test]
fn reports_breaking_command_changes() {
    let text = read(&first_release(), "cli-help.txt");
    let released = commands(&text);
    let broken = |from: &str, to: &str| {
        assert!(text.contains(from), "{from}");
        released.breaking_changes_in(&commands(&text.replacen(from, to, 1)))
    };
    assert_eq!(broken("A ledger of", "The ledger of"), [""; 0], "words may change");
    assert_eq!(
        broken("      --lots <LOTS>          Lots of 1,000 packs each [default: 100]\n", ""),
        [
            "gone: medproof demo --lots",
            "gone: medproof demo --lots LOTS",
            "gone: medproof demo --lots is 100 if left out"
        ]
    );
    assert_eq!(broken("[default: 100]", "[default: 10]"), ["gone: medproof demo --lots is 100 if left out"]);
    assert_eq!(
        broken("          - pharmacy:     Receives and dispenses\n", ""),
        ["gone: medproof entry --role pharmacy"]
    );
    assert_eq!(
        broken("medproof demo [OPTIONS]", "medproof demo [OPTIONS] --lots <LOTS>"),
        ["newly demanded: medproof demo: --lots"]
    );
    assert_eq!(broken("  doctor      Look", "  physician   Look"), ["gone: medproof doctor"]);
    assert_eq!(broken("  -o, --out <FILE>", "      --out <FILE>"), ["gone: medproof patient disclose -o"]);
    assert_eq!(broken("[OPTIONS] <SCAN>", "[OPTIONS] <SCAN> <PLACE>"), ["newly demanded: medproof query: <PLACE>"]);
}

/// Returns the help of a command and all its subcommands, each preceded by the command line that prints it.
pub(super) fn transcript(command: &str) -> String {
    let arguments = command.split(' ').skip(1);
    let mut program = Command::new(env!("CARGO_BIN_EXE_medproof"));
    program.args(arguments).arg("--help").env("LANG", "C.UTF-8").env_remove("MEDPROOF_DATA").stdin(Stdio::null());
    let output = program.output().expect("the program runs");
    assert!(output.status.success(), "{command}: {output:?}");
    let help = String::from_utf8(output.stdout).expect("text");
    let below = subcommands(&help).map(|name| transcript(&format!("{command} {name}")));
    let below: String = below.collect();
    format!("$ {command} --help\n{help}\n{below}")
}

fn subcommands(help: &str) -> impl Iterator<Item = &str> {
    // Commands are the only entries below the usage line that are indented by two spaces and start with a letter.
    let entries = help.lines().skip_while(|line| !line.starts_with("Usage: ")).take_while(|line| *line != "Options:");
    let names = entries.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    names.filter(|name| name.starts_with(char::is_lowercase) && *name != "help")
}

/// Parses the output of [`transcript`] into an [`InterfaceSummary`].
fn commands(transcript: &str) -> InterfaceSummary {
    let mut found = InterfaceSummary::default();
    for page in transcript.split("$ medproof").skip(1) {
        let (rest, help) = page.split_once(" --help\n").expect("a line that asks for help");
        let command = format!("medproof{rest}");
        subcommands(help).for_each(|name| found.add_feature(format!("{command} {name}")));
        let usage = help.lines().find_map(|line| line.strip_prefix("Usage: ")).expect("a usage");
        required_arguments(usage).for_each(|demand| found.add_requirement(&command, demand));
        let mut lines = help.lines().peekable();
        while let Some(line) = lines.next() {
            if let Some(item) = option_names(line) {
                offer(&mut found, &command, item, &description(line, &mut lines));
            }
        }
        if rest.is_empty() {
            found.add_feature(command);
        }
    }
    found
}

/// Returns the required options and arguments: those outside brackets in the usage line.
fn required_arguments(usage: &str) -> impl Iterator<Item = &str> {
    let mut words = usage.split(' ').skip_while(|word| *word != "[OPTIONS]").skip(1).peekable();
    std::iter::from_fn(move || {
        let word = words.next()?;
        if word.starts_with("--") {
            words.next_if(|value| value.starts_with('<'));
        }
        Some(word)
    })
    // A group such as `<--a <A>|--b <B>>` demands one of its options, and may get more of them.
    .filter(|word| !word.starts_with("<--") && !word.contains('|'))
    .map(|word| if word.ends_with(">>") { "one option of a group" } else { word })
    .filter(|word| !word.starts_with('['))
}

/// Returns the option or argument names at the start of a help line, or `None` if the line does not introduce an option
/// or argument.
fn option_names(line: &str) -> Option<&str> {
    let names = line.strip_prefix("      --").map(|_| &line[6..]).or_else(|| {
        let line = line.strip_prefix("  ")?;
        line.starts_with(['-', '<', '[']).then_some(line)
    })?;
    Some(names.split("  ").next().unwrap_or(names))
}

/// Returns the description of an option or argument: `line` itself and its continuation lines.
fn description(line: &str, lines: &mut Peekable<Lines<'_>>) -> Vec<String> {
    let mut about = vec![line.to_owned()];
    while let Some(line) = lines.next_if(|line| line.is_empty() || line.starts_with("         ")) {
        about.push(line.trim().to_owned());
    }
    about
}

fn offer(found: &mut InterfaceSummary, command: &str, item: &str, about: &[String]) {
    let names: Vec<&str> = item.split([' ', ',']).filter(|word| word.starts_with('-')).collect();
    names.iter().for_each(|name| found.add_feature(format!("{command} {name}")));
    let Some(name) = names.last().map(|name| format!("{command} {name}")) else {
        return offer_argument(found, command, item);
    };
    let value = item.split_once(" <").map_or("alone", |(_, value)| value.trim_end_matches('>'));
    found.add_feature(format!("{name} {value}"));
    for line in about {
        if let Some((value, _)) = line.strip_prefix("- ").and_then(|value| value.split_once(':')) {
            found.add_feature(format!("{name} {value}"));
        }
        if let Some(value) = bracketed(line, "default: ") {
            found.add_feature(format!("{name} is {value} if left out"));
        }
        if let Some(value) = bracketed(line, "env: ").and_then(|value| value.split('=').next()) {
            found.add_feature(format!("{name} is taken from {value}"));
        }
    }
}

/// Adds a positional argument to `found`. Whether it is required is recorded separately, from the usage line.
fn offer_argument(found: &mut InterfaceSummary, command: &str, item: &str) {
    let name = item.trim_end_matches("...").trim_matches(['<', '>', '[', ']']);
    found.add_feature(format!("{command} {name}"));
    if item.ends_with("...") {
        found.add_feature(format!("{command} {name}, several"));
    }
}

fn bracketed<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = line.split_once(&format!("[{name}"))?;
    Some(rest.split(']').next().unwrap_or(rest))
}

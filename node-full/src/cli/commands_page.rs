//! Renders the manual's list of commands from their definitions, and checks the commands that its guides mention.

#![expect(clippy::expect_used, reason = "tests")]

use super::{CliArgs, help};
use clap::{Arg, Command, CommandFactory};
use medproof_basics::messages::Language;
use std::{env, fs, path::PathBuf};

#[test]
fn committed_pages_match_the_definitions() {
    for (language, path, introduction) in PAGES {
        let program = help::localised(CliArgs::command(), language);
        let mut page = format!("{introduction}\n{}", arguments(&program));
        visible(&program).for_each(|command| render(command, "", &mut page));
        if env::var_os("MEDPROOF_WRITE_PAGES").is_some() {
            fs::write(path, &page).expect("written");
        }
        let is_current = fs::read_to_string(path).is_ok_and(|committed| committed == page);
        assert!(is_current, "{path} is out of date: MEDPROOF_WRITE_PAGES=1 updates it");
    }
}

#[test]
fn guides_mention_only_commands_and_options_that_exist() {
    let mut program = CliArgs::command();
    program.build();
    let mut paths = Vec::from(["../docs/en", "../docs/zh"].map(PathBuf::from));
    let (mut count, mut wrong) = (0, Vec::new());
    while let Some(path) = paths.pop() {
        if let Ok(entries) = fs::read_dir(&path) {
            paths.extend(entries.map(|entry| entry.expect("an entry").path()));
            continue;
        }
        let page = fs::read_to_string(&path).expect("a page").replace("\\\n", " ");
        for line in page
            .split(['`', '\n', '|'])
            .filter_map(|part| part.strip_prefix("medproof "))
            .filter(|it| !it.starts_with('='))
        {
            count += 1;
            wrong.extend(unknown_word(&program, line).map(|word| format!("{}: {word} in {line}", path.display())));
        }
    }
    assert!(count > 300 && wrong.is_empty(), "{count}: {wrong:#?}");
}

fn render(command: &Command, parents: &str, page: &mut String) {
    let name = format!("{parents}{}", command.get_name());
    let level = if parents.is_empty() { "##" } else { "###" };
    let about = command.get_long_about().or(command.get_about()).map(ToString::to_string).unwrap_or_default();
    *page += &format!("\n{level} medproof {name}\n\n{}\n{}", as_markdown(&about), arguments(command));
    visible(command).for_each(|command| render(command, &format!("{name} "), page));
}

fn visible(command: &Command) -> impl Iterator<Item = &Command> {
    command.get_subcommands().filter(|command| !command.is_hide_set())
}

fn arguments(command: &Command) -> String {
    let shown = command.get_arguments().filter(|it| !it.is_hide_set() && it.get_id() != "help");
    let list: String = shown.map(argument).collect();
    if list.is_empty() { list } else { format!("\n{list}") }
}

/// Renders one item, such as ``- `[--form tablet|capsule]`: The dosage form.``
fn argument(argument: &Arg) -> String {
    let choices = Vec::from_iter(argument.get_possible_values().into_iter().filter(|it| !it.is_hide_set()));
    let value = match argument.get_value_names() {
        _ if !choices.is_empty() => Vec::from_iter(choices.iter().map(|it| it.get_name())).join("|"),
        Some([name, ..]) => name.to_string(),
        _ => argument.get_id().as_str().to_uppercase(),
    };
    let value = argument.get_action().takes_values().then_some(value);
    let usage = Vec::from_iter(argument.get_long().map(|name| format!("--{name}")).into_iter().chain(value)).join(" ");
    let usage = if argument.is_required_set() { usage } else { format!("[{usage}]") };
    let default =
        argument.get_default_values().first().filter(|it| !it.is_empty() && argument.get_action().takes_values());
    let default = default.map(|value| format!(" = `{}`", value.display())).unwrap_or_default();
    let text = argument.get_long_help().or(argument.get_help()).map(ToString::to_string).unwrap_or_default();
    format!("- `{usage}`{default}: {}\n", as_markdown(&text))
}

/// Joins a help text's lines, and escapes what would be markup outside its code spans.
fn as_markdown(text: &str) -> String {
    let line = Vec::from_iter(text.split_whitespace()).join(" ");
    let escape = |(at, part): (usize, &str)| match at % 2 {
        0 => part.replace('<', "&lt;").replace('*', "\\*"),
        _ => part.to_owned(),
    };
    Vec::from_iter(line.split('`').enumerate().map(escape)).join("`")
}

/// Returns the first subcommand or long option of a command line that the program does not have.
fn unknown_word<'a>(program: &Command, line: &'a str) -> Option<&'a str> {
    let mut command = program;
    let mut words =
        line.split_whitespace().take_while(|word| !word.starts_with(['#', '>', '&']) && !word.contains("$("));
    while let Some(word) = words.next() {
        if let Some(name) = word.strip_prefix("--").and_then(|rest| rest.split(['=', ')']).next()) {
            let has_name =
                |it: &&Arg| it.get_long() == Some(name) || it.get_all_aliases().is_some_and(|all| all.contains(&name));
            let Some(option) = command.get_arguments().find(has_name) else {
                return Some(word);
            };
            if option.get_action().takes_values() && !word.contains('=') {
                words.next();
            }
        } else if let Some(subcommand) = command.find_subcommand(word) {
            command = subcommand;
        } else if command.is_subcommand_required_set() && word.starts_with(|first: char| first.is_ascii_lowercase()) {
            return Some(word);
        }
    }
    None
}

const PAGES: [(Language, &str, &str); 2] = [
    (
        Language::English,
        "../docs/reference/commands.md",
        "# Commands\n\nThis page is generated from the program's `--help`. Brackets mark what is optional, and `=` gives a \
         default.\nEvery command takes these options:",
    ),
    (
        Language::Chinese,
        "../docs/reference/commands.zh.md",
        "# 命令\n\n本页由程序的 `--help` 生成。方括号内为可选项，`=` 后为默认值。所有命令都支持以下选项：",
    ),
];

//! The overview in `medproof --help`, with the commands grouped by task. Clap itself has only one heading for commands.

use clap::Command;
use medproof_basics::messages::Language;

/// Replaces the root command's list of subcommands by the groups.
pub(super) fn grouped(root: Command, language: Language) -> Command {
    let style = root.get_styles().get_header();
    let heading = |english, chinese| match language {
        Language::Chinese => format!("{style}{chinese}：{style:#}"),
        _ => format!("{style}{english}:{style:#}"),
    };
    let mut lines = vec!["{about-with-newline}".to_owned(), heading("Usage", "用法") + " {usage}"];
    for group in GROUPS {
        lines.extend([String::new(), heading(group.english, group.chinese)]);
        lines.extend(group.commands.iter().filter_map(|name| command_line(&root, name)));
    }
    lines.extend([String::new(), heading("Options", "选项"), "{options}".to_owned()]);
    root.help_template(lines.join("\n"))
}

fn command_line(root: &Command, name: &str) -> Option<String> {
    let style = root.get_styles().get_literal();
    Some(format!("  {style}{name:<12}{style:#}  {}", root.find_subcommand(name)?.get_about()?))
}

struct CommandGroup {
    english: &'static str,
    chinese: &'static str,
    commands: &'static [&'static str],
}

const GROUPS: &[CommandGroup] = &[
    CommandGroup { english: "Try it", chinese: "试用", commands: &["demo", "scenario", "testnet"] },
    CommandGroup {
        english: "Run a node",
        chinese: "运行节点",
        commands: &["init", "run", "status", "doctor", "clock"],
    },
    CommandGroup {
        english: "Check a pack", chinese: "核验药品", commands: &["query", "prove", "verify", "anchor"]
    },
    CommandGroup {
        english: "Medicines and packs",
        chinese: "药品与包装",
        commands: &["medicine", "catalogue", "lot", "pack", "unit", "label", "leaflet"],
    },
    CommandGroup {
        english: "Purchasing, stock and dispensing",
        chinese: "采购、库存与发药",
        commands: &[
            "order",
            "delivery",
            "goods-in",
            "stock",
            "stocktake",
            "patient",
            "prescription",
            "sales",
            "contract",
            "settings",
        ],
    },
    CommandGroup {
        english: "Recalls and alerts", chinese: "召回与预警", commands: &["recall", "alert", "report"]
    },
    CommandGroup {
        english: "Exchange data",
        chinese: "数据交换",
        commands: &["import", "export", "capture", "postgres", "objects"],
    },
    CommandGroup {
        english: "Access and audit",
        chinese: "权限与审计",
        commands: &["account", "token", "api-key", "audit"],
    },
    CommandGroup {
        english: "Backup and repair",
        chinese: "备份与修复",
        commands: &["backup", "restore", "recover", "standby", "successor", "paper-key", "migrate", "fsck"],
    },
    CommandGroup {
        english: "Run a network",
        chinese: "联盟网络管理",
        commands: &["entry", "join", "peer", "member", "keys", "validator", "parameters", "approval"],
    },
    CommandGroup { english: "Shell", chinese: "命令行辅助", commands: &["completions", "man"] },
];

#[cfg(test)]
mod tests {
    use super::{super::CliArgs, GROUPS};
    use clap::{Command, CommandFactory};

    #[test]
    fn every_command_is_in_exactly_one_group() {
        let root = CliArgs::command();
        let mut defined: Vec<&str> = root.get_subcommands().map(Command::get_name).collect();
        let mut grouped: Vec<&str> = GROUPS.iter().flat_map(|group| group.commands).copied().collect();
        defined.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(grouped, defined);
    }
}

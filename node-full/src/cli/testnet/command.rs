//! The interactive commands of a test network.

/// An action on one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NodeCommand {
    Status,
    Start,
    Stop,
    Kill,
    Pause,
    Resume,
    Cut(bool),
    /// Restart the node with a clock that is ahead by this many seconds.
    Clock(i32),
    /// Restart the node with the current binary.
    Upgrade,
}

impl NodeCommand {
    /// Parses `line` into a command and a zero-based node index.
    pub(super) fn parse(line: &str) -> Option<(Self, usize)> {
        let words: Vec<&str> = line.split_whitespace().collect();
        let command = match words.as_slice() {
            ["status"] => return Some((Self::Status, 0)),
            ["status", _] => Self::Status,
            ["start" | "restart", _] => Self::Start,
            ["stop", _] => Self::Stop,
            ["kill", _] => Self::Kill,
            ["pause", _] => Self::Pause,
            ["resume", _] => Self::Resume,
            ["cut", _] => Self::Cut(true),
            ["mend", _] => Self::Cut(false),
            ["clock", _, seconds] => Self::Clock(seconds.parse().ok()?),
            ["upgrade", _] => Self::Upgrade,
            _ => return None,
        };
        Some((command, words.get(1)?.parse::<usize>().ok()?.checked_sub(1)?))
    }
}

#[cfg(test)]
mod tests {
    use super::NodeCommand;

    #[test]
    fn rejects_malformed_commands() {
        assert_eq!(NodeCommand::parse(" clock  2 -600\r"), Some((NodeCommand::Clock(-600), 1)));
        for wrong in ["", "stop", "stop 0", "stop 1 2", "clock 1", "clock 1 ten", "halt 1"] {
            assert_eq!(NodeCommand::parse(wrong), None, "{wrong}");
        }
    }
}

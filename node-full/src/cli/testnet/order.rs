//! The interactive commands of a test network.

/// An action on one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    Status,
    Start,
    Stop,
    Kill,
    Pause,
    Resume,
    Cut(bool),
    /// Restart it with a clock that is ahead by this many seconds.
    Clock(i32),
    /// Restart it with the current binary.
    Upgrade,
}

impl Order {
    /// Parses `line` into a command and a zero-based node index.
    pub(super) fn read(line: &str) -> Option<(Self, usize)> {
        let words: Vec<&str> = line.split_whitespace().collect();
        let order = match words.as_slice() {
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
        Some((order, words.get(1)?.parse::<usize>().ok()?.checked_sub(1)?))
    }
}

#[cfg(test)]
mod tests {
    use super::Order;

    #[test]
    fn only_a_whole_order_is_read() {
        assert_eq!(Order::read(" clock  2 -600\r"), Some((Order::Clock(-600), 1)));
        for wrong in ["", "stop", "stop 0", "stop 1 2", "clock 1", "clock 1 ten", "halt 1"] {
            assert_eq!(Order::read(wrong), None, "{wrong}");
        }
    }
}

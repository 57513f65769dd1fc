//! Minimum versions of installed programs.

use crate::command;
use std::process::Command;

/// Returns true if `program` runs, and its `--version` is `min` or later.
pub(super) fn is_at_least(program: &mut Command, min: &[u32]) -> bool {
    command::stdout(program.arg("--version")).is_ok_and(|output| *version(&output) >= *min)
}

/// Returns the numbers of the first version in `output`.
fn version(output: &str) -> Vec<u32> {
    let word = output.split_whitespace().find(|word| word.starts_with(|it: char| it.is_ascii_digit()));
    word.unwrap_or_default().split(|it: char| !it.is_ascii_digit()).map_while(|number| number.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::version;

    #[test]
    fn reads_the_versions_of_maven_and_javac() {
        assert_eq!(version("\x1b[1mApache Maven 3.8.7\x1b[m\nJava version: 25.0.3"), [3, 8, 7]);
        assert_eq!(version("javac 25-ea"), [25]);
        assert!(version("not found").is_empty());
    }
}

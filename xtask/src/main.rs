//! `cargo xtask`: the one entry point for setting up, building, testing and measuring MedProof.

mod advisories;
mod app;
mod bench;
mod bindings;
mod browser_tests;
mod build_cache;
mod clients;
mod command;
mod cover;
mod deadline;
mod debian;
mod demo;
mod demonstration;
mod dist;
mod faults;
mod features;
mod format;
mod fuzz;
mod install;
mod install_check;
mod junit;
mod lint;
mod machine;
mod maven;
mod miri;
mod npm;
mod parallel;
mod paths;
mod programs;
mod release;
mod reproduce;
mod resume;
mod rust_lints;
mod rust_tests;
mod sbom;
mod semver;
mod setup;
mod site;
mod size;
mod stage;
mod stages;
mod steps;
mod suites;
mod system_tests;
mod table;
mod tally;
mod test;
mod vectors;
mod web;
mod web_tools;
mod witness;

use std::process::ExitCode;

/// The result of a task, a stage or a set-up step. Errors are shown to the user.
pub(crate) type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

struct TaskDefinition {
    name: &'static str,
    arguments: &'static str,
    about: &'static str,
    run: fn(&[&str]) -> Result,
}

const TASKS: &[TaskDefinition] = &[
    TaskDefinition {
        name: "setup",
        arguments: "[PART]...",
        about: "install the tools that the tasks need (all parts, or the named ones)",
        run: setup::task,
    },
    TaskDefinition {
        name: "demo",
        arguments: "[--lan] [--lots N]...",
        about: "run a demo node with the pages (other arguments are passed to `medproof demo`)",
        run: demo::task,
    },
    TaskDefinition {
        name: "install",
        arguments: "[--root DIR]...",
        about: "install an optimised `medproof` with the pages inside (the arguments are passed to `cargo install`)",
        run: install::task,
    },
    TaskDefinition {
        name: "story",
        arguments: "",
        about: "demonstrate the light client in the terminal, on a generated chain",
        run: demo::light_client_demo,
    },
    TaskDefinition {
        name: "test",
        arguments: "[--all | --long] [--no-cache] [--minutes N] [STAGE | SUITE]...",
        about: "run the quick check, or the named stages and suites; --all runs all that a change must pass and has \
            not passed yet (with --minutes: until the time is up), and --long adds the stages that take hours",
        run: test::task,
    },
    TaskDefinition {
        name: "format",
        arguments: "",
        about: "format Rust, TypeScript and JavaScript",
        run: format::task,
    },
    TaskDefinition {
        name: "bench",
        arguments: "[bindings | browser | page | photographs | node | network | growth | join | engines]",
        about: "measure times natively, in Node, in Chromium and through the bindings \
            (or only the named part, which can also be the node, four validators, 10 million packs, a snapshot, or other state trees)",
        run: bench::task,
    },
    TaskDefinition {
        name: "size",
        arguments: "",
        about: "build the verifier for the web and print its size",
        run: npm::size_task,
    },
    TaskDefinition {
        name: "npm",
        arguments: "",
        about: "build and pack the npm package, and print its size",
        run: npm::task,
    },
    TaskDefinition { name: "web", arguments: "", about: "build the widget and the pages", run: web::task },
    TaskDefinition {
        name: "site",
        arguments: "[--port N | --build]",
        about: "build the manual without the node, and serve it (or only build it)",
        run: site::task,
    },
    TaskDefinition {
        name: "vectors",
        arguments: "[--check]",
        about: "regenerate the test vectors, or check that the committed ones are up to date",
        run: vectors::task,
    },
    TaskDefinition {
        name: "fuzz",
        arguments: "[--seconds N] [TARGET]...",
        about: "fuzz every target, for 60 seconds each by default",
        run: fuzz::task,
    },
    TaskDefinition {
        name: "faults",
        arguments: "[--kills N] [--flips N] | network | standby | outage | upgrade | simulation | servers",
        about: "kill a node under load and flip bits in its file, 200 times each by default \
            (or inject faults into four validators, upgrade them under load, simulate 1,000 seeds, or kill PostgreSQL and S3)",
        run: faults::task,
    },
    TaskDefinition {
        name: "dist",
        arguments: "[--program FILE]",
        about: "build the node as one static binary with embedded pages, check its size and memory, \
            and write its SBOMs and Debian package (or only package a program that is already built)",
        run: dist::task,
    },
    TaskDefinition {
        name: "release",
        arguments: "[--program FILE]",
        about: "run `dist`, build the npm package, the jar and the wheel, and collect all packages with their checksums",
        run: release::task,
    },
    TaskDefinition {
        name: "reproduce",
        arguments: "",
        about: "build the pages in two directories, compare them byte by byte, and print the verifier's hash",
        run: reproduce::task,
    },
    TaskDefinition {
        name: "cover",
        arguments: "",
        about: "measure the line coverage of core and check it against the minimum",
        run: cover::task,
    },
    TaskDefinition {
        name: "mobile",
        arguments: "[TARGET]...",
        about: "build the static libraries for Android and iOS and print their sizes",
        run: bindings::phones::task,
    },
    TaskDefinition {
        name: "app",
        arguments: "[--anchor FILE] [--node URL]... [--official-lookup URL] [--privacy-policy URL] [--key KEYSTORE] [--release N] [--abi ABI]...",
        about: "build the Android app for patients as a signed APK and app bundle (for the demo by default)",
        run: app::task,
    },
    TaskDefinition {
        name: "android",
        arguments: "[ABI]...",
        about: "build the library for Android as an AAR, in a local Maven repository",
        run: app::library_task,
    },
    TaskDefinition {
        name: "kotlin",
        arguments: "",
        about: "build the library for Kotlin as a jar",
        run: bindings::kotlin::task,
    },
    TaskDefinition {
        name: "ios",
        arguments: "[--macos]",
        about: "build the XCFramework, and complete the Swift package and the iOS app's Xcode project",
        run: bindings::ios::task,
    },
    TaskDefinition {
        name: "swift",
        arguments: "[--generate]",
        about: "install Swift if necessary, and run the Swift tests (or only complete the package for this machine)",
        run: bindings::swift::task,
    },
    TaskDefinition { name: "miri", arguments: "[FILTER]...", about: "run core's tests under Miri", run: miri::task },
];

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match dispatch(&arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("xtask: {failure}");
            ExitCode::FAILURE
        }
    }
}

fn dispatch(arguments: &[&str]) -> Result {
    let [name, rest @ ..] = arguments else {
        print_help(TASKS);
        return Ok(());
    };
    if matches!(*name, "help" | "--help" | "-h") {
        print_help(TASKS);
        return Ok(());
    }
    let Some(task) = TASKS.iter().find(|task| task.name == *name) else {
        return Err(format!("there is no task `{name}`; `cargo xtask help` lists them").into());
    };
    if rest.iter().any(|argument| matches!(*argument, "--help" | "-h")) {
        print_help(std::slice::from_ref(task));
        return Ok(());
    }
    (task.run)(rest)
}

fn print_help(tasks: &[TaskDefinition]) {
    for task in tasks {
        let usage = format!("cargo xtask {} {}", task.name, task.arguments);
        println!("{usage:<45} {}", task.about);
    }
}

/// Fails with the errors of all failed `results`.
pub(crate) fn all_passed(results: impl IntoIterator<Item = Result>) -> Result {
    let causes: Vec<String> = results.into_iter().filter_map(Result::err).map(|cause| cause.to_string()).collect();
    if causes.is_empty() { Ok(()) } else { Err(causes.join("\n").into()) }
}

/// Fails if a task that takes no arguments was given some.
pub(crate) fn expect_no_arguments(arguments: &[&str]) -> Result {
    match arguments {
        [] => Ok(()),
        [first, ..] => Err(format!("unexpected argument `{first}`").into()),
    }
}

#[cfg(test)]
mod tests {
    use super::all_passed;

    #[test]
    fn every_failure_is_named() {
        assert!(all_passed([Ok(()), Ok(())]).is_ok());
        let result = all_passed([Err("one".into()), Ok(()), Err("two".into())]);
        assert_eq!(result.map_err(|cause| cause.to_string()), Err("one\ntwo".into()));
    }
}

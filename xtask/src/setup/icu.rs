//! ICU4C, the library with which Android compiles regular expressions.

use super::Part;
use super::browser::apt_install;
use crate::command;

/// The development package is the one whose name has no version in it.
pub(crate) const ICU: Part =
    Part { name: "icu", about: "the app's regular expressions", present, install: || apt_install(&["libicu-dev"]) };

fn present() -> bool {
    let libraries = command::answer(command::program("/sbin/ldconfig").arg("--print-cache"));
    // The app's tests run only on Linux.
    !cfg!(target_os = "linux") || libraries.is_ok_and(|libraries| libraries.contains("libicui18n.so"))
}

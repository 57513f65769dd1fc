//! ICU4C, the library that Android uses to compile regular expressions.

use super::Prerequisite;
use super::browser::apt_install;
use crate::command;

/// The ICU4C library. Set-up installs Debian's development package, because that package's name does not depend on the
/// ICU version.
pub(crate) const ICU: Prerequisite = Prerequisite {
    name: "icu",
    about: "the app's regular expressions",
    present,
    install: || apt_install(&["libicu-dev"]),
};

fn present() -> bool {
    let libraries = command::stdout(command::program("/sbin/ldconfig").arg("--print-cache"));
    // Only the Android app's tests need ICU, and they run only on Linux. On other systems, report it as present.
    !cfg!(target_os = "linux") || libraries.is_ok_and(|libraries| libraries.contains("libicui18n.so"))
}

//! A JDK and Maven, which downloads the Kotlin compiler. Debian's are too old, so set-up only checks them.

use super::{Prerequisite, version::is_at_least};
use crate::command;

pub(crate) const JVM: Prerequisite = Prerequisite {
    name: "jvm",
    about: "Kotlin",
    present: || {
        is_at_least(&mut command::program("javac"), &[25]) && is_at_least(&mut command::program("mvn"), &[3, 10])
    },
    install: || Err("put a JDK from 25 on and Maven from 3.10 on into the PATH".into()),
};

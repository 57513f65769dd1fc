//! A build cache that repeats work only when its inputs have changed.

use crate::Result;
use std::collections::BTreeMap;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

/// Builds `output` unless it was already built from the current `inputs`, which are files or whole directories. Blocks
/// while another thread builds it.
pub(crate) fn build_if_changed(output: &Path, inputs: &[PathBuf], make: impl FnOnce() -> Result) -> Result {
    build_for_key(output, &hash_inputs(inputs)?, make)
}

/// Builds `output` unless it was last built for the same `key`. Blocks while another thread builds it.
pub(crate) fn build_for_key(output: &Path, key: &str, make: impl FnOnce() -> Result) -> Result {
    let entry = lock_for(&output.to_string_lossy())?;
    let _guard = entry.lock().map_err(|_| PANICKED)?;
    let stamp_file = output.with_extension("made-from");
    if output.exists() && fs::read_to_string(&stamp_file).is_ok_and(|known| known == key) {
        return Ok(());
    }
    if stamp_file.exists() {
        fs::remove_file(&stamp_file)?;
    }
    make()?;
    Ok(fs::write(stamp_file, key)?)
}

/// Builds the artifact `name` unless this run has already built it, since sources do not change during a run. Blocks
/// while another thread builds it.
pub(crate) fn once_per_run(name: &str, make: impl FnOnce() -> Result) -> Result {
    let entry = lock_for(name)?;
    let mut is_made = entry.lock().map_err(|_| PANICKED)?;
    if !*is_made {
        make()?;
        *is_made = true;
    }
    Ok(())
}

/// Returns the mutex for the artifact `name`. The flag inside is true once this run has built the artifact.
fn lock_for(name: &str) -> Result<Arc<Mutex<bool>>> {
    static LOCKS: Mutex<BTreeMap<String, Arc<Mutex<bool>>>> = Mutex::new(BTreeMap::new());
    Ok(Arc::clone(LOCKS.lock().map_err(|_| PANICKED)?.entry(name.to_owned()).or_default()))
}

const PANICKED: &str = "a build panicked";

/// Hashes the names and contents of all input files.
fn hash_inputs(inputs: &[PathBuf]) -> Result<String> {
    let mut hasher = DefaultHasher::new();
    for input in inputs {
        add(&mut hasher, input)?;
    }
    Ok(format!("{:016x}\n", hasher.finish()))
}

fn add(hasher: &mut DefaultHasher, path: &Path) -> Result {
    if path.is_dir() {
        let mut entries = fs::read_dir(path)?.collect::<std::io::Result<Vec<_>>>()?;
        entries.sort_by_key(fs::DirEntry::file_name);
        let own = entries.iter().filter(|entry| entry.file_name() != "node_modules");
        return own.map(fs::DirEntry::path).try_for_each(|path| add(hasher, &path));
    }
    path.hash(hasher);
    fs::read(path).map_err(|cause| format!("{}: {cause}", path.display()))?.hash(hasher);
    Ok(())
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::{build_if_changed, once_per_run};
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::{env, fs, process, sync::mpsc, thread, time::Duration};

    #[test]
    fn artifact_is_rebuilt_in_a_run_only_after_a_failure() {
        let fail = || Err("it failed".into());
        assert!(once_per_run("first", fail).is_err());
        assert!(once_per_run("first", fail).is_err());
        once_per_run("first", || Ok(())).unwrap();
        once_per_run("first", fail).unwrap();
        assert!(once_per_run("second", fail).is_err());
    }

    #[test]
    fn a_second_thread_waits_for_the_first() {
        let (begun, has_begun) = mpsc::channel();
        let is_made = AtomicBool::new(false);
        let make = || {
            begun.send(())?;
            thread::sleep(Duration::from_millis(50));
            is_made.store(true, Ordering::SeqCst);
            Ok(())
        };
        thread::scope(|scope| {
            scope.spawn(|| once_per_run("shared", make).unwrap());
            has_begun.recv().unwrap();
            once_per_run("shared", || Err("made twice".into())).unwrap();
            assert!(is_made.load(Ordering::SeqCst));
        });
    }

    #[test]
    fn work_is_done_again_after_a_change_or_a_failure() {
        let temp_dir = env::temp_dir().join(format!("medproof-made-{}", process::id()));
        let (input, output) = (temp_dir.join("in"), temp_dir.join("out"));
        fs::create_dir_all(input.join("deep")).unwrap();
        fs::create_dir_all(input.join("node_modules")).unwrap();
        fs::write(input.join("deep/file"), "one").unwrap();
        let mut times = 0;
        let mut make = |fails: bool| {
            let made = build_if_changed(&output, std::slice::from_ref(&input), || {
                times += 1;
                fs::create_dir_all(&output)?;
                if fails { Err("it failed".into()) } else { Ok(()) }
            });
            (made.is_ok(), times)
        };
        assert_eq!([make(true), make(false), make(false)], [(false, 1), (true, 2), (true, 2)]);
        fs::write(input.join("node_modules/file"), "installed").unwrap();
        assert_eq!(make(false), (true, 2), "what was installed is no source");
        fs::write(input.join("deep/file"), "two").unwrap();
        assert_eq!(make(false), (true, 3));
        fs::remove_dir_all(&output).unwrap();
        assert_eq!(make(false), (true, 4));
        fs::remove_dir_all(&temp_dir).unwrap();
    }
}

//! Builds a hospital's history at growing sizes, and keeps a data folder for each. Measurements run on a copy.

use super::{Site, disk, workload::Hospital};
use crate::{results::BenchResults, running, scale::WorkloadSize, world::BenchData};
use medproof_basics::folder::DataFolder;
use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

/// The folder that holds the histories.
pub(super) struct Histories<'a> {
    root: &'a Path,
    world: &'a BenchData,
    scale: &'a WorkloadSize,
    /// The number of dispensings in the last history.
    len: u64,
}

impl<'a> Histories<'a> {
    pub(super) fn new(root: &'a Path, world: &'a BenchData, scale: &'a WorkloadSize) -> Self {
        fs::create_dir_all(root).unwrap();
        Self { root, world, scale, len: 0 }
    }

    /// Returns a copy of the history with `len` dispensings, which replaces the previous copy. A missing history is built
    /// from the last one.
    pub(super) fn site(&mut self, len: u64, results: &mut BenchResults) -> Site<'a> {
        results.set_prefix(format!("at {len}: "));
        if !self.path(len).exists() {
            let site = self.copy(self.len);
            site.add_history(self.len, len, results);
            fs::write(site.folder.path().join(STATE_FILE), site.hospital.state()).unwrap();
            fs::rename(site.folder.path(), self.path(len)).unwrap();
        }
        self.len = len;
        disk::measure(&DataFolder::new(self.path(len)), len, results);
        self.copy(len)
    }

    fn copy(&self, len: u64) -> Site<'a> {
        let copy = self.root.join("copy");
        if copy.exists() {
            fs::remove_dir_all(&copy).unwrap();
        }
        if len == 0 {
            self.world.create_folder(&copy);
        } else {
            for command in [Command::new("cp").arg("-a").arg(self.path(len)).arg(&copy), &mut Command::new("sync")] {
                assert!(command.status().unwrap().success());
            }
            // A validator does not sign in a copied folder. The original never runs again.
            fs::remove_file(copy.join("signing/place")).unwrap();
        }
        let folder = DataFolder::new(&copy);
        let hospital = Hospital::new(1, running::staff_token(&folder, 1));
        fs::read(copy.join(STATE_FILE)).into_iter().for_each(|state| hospital.restore(&state));
        Site { folder, world: self.world, hospital, scale: self.scale }
    }

    fn path(&self, len: u64) -> PathBuf {
        self.root.join(len.to_string())
    }
}

const STATE_FILE: &str = "workload.json";

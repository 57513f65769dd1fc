//! Writes the public log as C2SP tlog-tiles objects, so that the object storage or a cache can serve it directly.

use super::ArchiveClient;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_store::StoreView;
use std::ops::Range;

impl ArchiveClient {
    /// Stores the partial tiles of a log of `size` entries, and then its checkpoint. Returns false if the full tiles
    /// are not stored yet.
    pub fn publish(&self, view: &StoreView, size: u64, checkpoint: String) -> Result<bool> {
        if size > super::segment::log_size(view, super::segment::last_archived_height(view)?)? {
            return Ok(false);
        }
        let edge =
            LEVELS.map(|level| (level, hash_count(size, level) / WIDTH, (hash_count(size, level) % WIDTH) as u16));
        self.store_tiles(view, edge.filter(|(.., width)| *width > 0))?;
        self.objects.replace("log/checkpoint", checkpoint.into_bytes()).map(|()| true)
    }

    /// Stores the tiles that were completed by appending the log entries in `entries`.
    pub(super) fn store_full_tiles(&self, view: &StoreView, entries: Range<u64>) -> Result {
        let full = |level| hash_count(entries.start, level) / WIDTH..hash_count(entries.end, level) / WIDTH;
        self.store_tiles(view, LEVELS.flat_map(|level| full(level).map(move |index| (level, index, WIDTH as u16))))
    }

    fn store_tiles(&self, view: &StoreView, tiles: impl Iterator<Item = (u8, u64, u16)>) -> Result {
        let (mut objects, absent) = (Vec::new(), || NodeError::new(Code::NodeIndex).with("table", "tile"));
        for (level, index, width) in tiles {
            let path = tile_path(index, width);
            objects.push((format!("log/tile/{level}/{path}"), view.tile(level, index, width)?.ok_or_else(absent)?));
            if level == 0 {
                objects
                    .push((format!("log/tile/entries/{path}"), view.entry_bundle(index, width)?.ok_or_else(absent)?));
            }
        }
        self.objects.create_all(&objects)
    }
}

/// Returns the number of hashes at `level` in a log of `size` entries.
const fn hash_count(size: u64, level: u8) -> u64 {
    size >> (8 * level)
}

fn tile_path(mut index: u64, width: u16) -> String {
    let mut path = format!("{:03}", index % 1_000);
    while index >= 1_000 {
        index /= 1_000;
        path = format!("x{:03}/{path}", index % 1_000);
    }
    if u64::from(width) == WIDTH { path } else { format!("{path}.p/{width}") }
}

const LEVELS: Range<u8> = 0..8;
const WIDTH: u64 = 256;

#[cfg(test)]
mod tests {
    use super::tile_path;

    #[test]
    fn tiles_are_named_as_in_the_specification() {
        assert_eq!(
            [tile_path(0, 256), tile_path(1_234_067, 256), tile_path(1_000, 7)],
            ["000", "x001/x234/067", "x001/000.p/7"]
        );
    }
}

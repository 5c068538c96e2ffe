//! Your solution of the mini-lsm course behind the engine protocol. Put this folder into mini-lsm-starter/src/bin/.
//!
//! The tests expect atomic batches and a log, which the course completes in week 3. After week 1, try
//! `--only differential --set compaction=none --set wal=false`.
mod protocol;

use mini_lsm_starter::compact::{
    CompactionOptions, LeveledCompactionOptions, SimpleLeveledCompactionOptions, TieredCompactionOptions,
};
use mini_lsm_starter::iterators::StorageIterator;
use mini_lsm_starter::lsm_storage::{LsmStorageOptions, MiniLsm, WriteBatchRecord};
use protocol::{Capabilities, Operation, Options, ParallelEngine, Range, Result, Visit, prefixed, unprefixed};
use std::ops::Bound;
use std::sync::Arc;

/// In mini-lsm, an empty value means "deleted". So each stored value begins with this byte.
const PRESENT: u8 = 1;

fn main() {
    protocol::serve_parallel(open)
}

fn open(options: Options) -> Result<(Lsm, Capabilities)> {
    let config = LsmStorageOptions {
        block_size: options.setting("blockBytes", 4096)?,
        target_sst_size: options.setting("tableBytes", 1 << 20)?,
        num_memtable_limit: 2,
        compaction_options: compaction(&options.setting("compaction", "leveled".to_string())?)?,
        enable_wal: options.setting("wal", true)?,
        serializable: false,
    };
    let capabilities = vec![
        ("persistent", "yes"),
        ("survivesProcessDeath", "no"),
        ("syncWrites", if config.enable_wal { "yes" } else { "no" }),
        ("locksDirectory", "no"),
        // The course stores lengths and offsets in 16 bits.
        ("maxKeyBytes", "16000"),
        ("maxValueBytes", "48000"),
        ("vary.blockBytes", "64,4096"),
        ("vary.tableBytes", "16384,1048576"),
        ("vary.compaction", "simple,leveled,tiered"),
    ];
    Ok((Lsm(MiniLsm::open(&options.directory, config)?), capabilities))
}

fn compaction(name: &str) -> Result<CompactionOptions> {
    Ok(match name {
        "none" => CompactionOptions::NoCompaction,
        "simple" => CompactionOptions::Simple(SimpleLeveledCompactionOptions {
            size_ratio_percent: 200,
            level0_file_num_compaction_trigger: 2,
            max_levels: 3,
        }),
        "leveled" => CompactionOptions::Leveled(LeveledCompactionOptions {
            level_size_multiplier: 2,
            level0_file_num_compaction_trigger: 2,
            max_levels: 3,
            base_level_size_mb: 1,
        }),
        "tiered" => CompactionOptions::Tiered(TieredCompactionOptions {
            num_tiers: 3,
            max_size_amplification_percent: 200,
            size_ratio: 1,
            min_merge_width: 2,
            max_merge_width: None,
        }),
        _ => return Err(format!("the setting compaction must be none, simple, leveled or tiered, not {name}").into()),
    })
}

struct Lsm(Arc<MiniLsm>);

impl ParallelEngine for Lsm {
    fn get(&self, family: &str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.0.get(&prefixed(family, key))?.map(|value| value[1..].to_vec()))
    }

    fn scan(&self, range: &Range, visit: Visit) -> Result<()> {
        let keys = range.prefixed();
        let mut iterator = self.0.scan(Bound::Included(&keys.start), Bound::Excluded(&keys.end))?;
        // The course's iterators only move forward.
        let mut to_reverse = Vec::new();
        while iterator.is_valid() {
            let key = unprefixed(iterator.key());
            let value = &iterator.value()[1..];
            if range.reverse {
                to_reverse.push((key.to_vec(), value.to_vec()));
            } else if !visit(key, value) {
                break;
            }
            iterator.next()?;
        }
        for (key, value) in to_reverse.iter().rev() {
            if !visit(key, value) {
                break;
            }
        }
        Ok(())
    }

    fn write(&self, operations: Vec<Operation>, sync: bool) -> Result<()> {
        let records = operations.into_iter().map(|operation| match operation {
            Operation::Put { family, key, value } => {
                WriteBatchRecord::Put(prefixed(&family, &key), [&[PRESENT], &value[..]].concat())
            }
            Operation::Delete { family, key } => WriteBatchRecord::Del(prefixed(&family, &key)),
            Operation::DeleteRange(_) => unreachable!("nativeDeleteRange is not declared"),
        });
        self.0.write_batch(&records.collect::<Vec<_>>())?;
        if sync { self.flush() } else { Ok(()) }
    }

    fn flush(&self) -> Result<()> {
        Ok(self.0.sync()?)
    }

    fn close(self) -> Result<()> {
        Ok(self.0.close()?)
    }
}

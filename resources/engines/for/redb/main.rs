//! redb behind the engine protocol. Each column family is a table.
mod protocol;

use protocol::{Capabilities, Operation, Options, ParallelEngine, Range, Reader, Result, Visit};
use redb::{CompactionError, CompactionMode, Database, Durability, ReadTransaction};
use redb::{ReadableDatabase, ReadableTable, TableDefinition};
use std::sync::RwLock;

fn main() {
    protocol::serve_parallel(open)
}

fn open(options: Options) -> Result<(Redb, Capabilities)> {
    let db = Database::builder()
        .set_cache_size(options.setting("cacheBytes", 16 << 20)?)
        .create(options.directory.join("data.redb"))?;
    let transaction = db.begin_write()?;
    for family in &options.families {
        transaction.open_table(table(family))?;
    }
    transaction.commit()?;
    // redb verifies its checksums when it repairs a file, not when it reads. So it does not declare verifiesReads.
    let capabilities = vec![
        ("persistent", "yes"),
        ("survivesProcessDeath", "no"),
        ("syncWrites", "yes"),
        ("locksDirectory", "yes"),
        ("nativeDeleteRange", "yes"),
        ("snapshots", "yes"),
        ("compact", "yes"),
        ("vary.cacheBytes", "16384,16777216"),
        ("vary.quickRepair", "false,true"),
    ];
    Ok((Redb { db: db.into(), quick_repair: options.setting("quickRepair", false)? }, capabilities))
}

fn table(family: &str) -> TableDefinition<'_, &'static [u8], &'static [u8]> {
    TableDefinition::new(family)
}

impl Reader for ReadTransaction {
    fn get(&mut self, family: &str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.open_table(table(family))?.get(key)?.map(|value| value.value().to_vec()))
    }

    fn scan(&mut self, range: &Range, visit: Visit) -> Result<()> {
        let table = self.open_table(table(&range.family))?;
        let mut entries = table.range(range.bounds())?;
        while let Some(entry) = if range.reverse { entries.next_back() } else { entries.next() } {
            let (key, value) = entry?;
            if !visit(key.value(), value.value()) {
                break;
            }
        }
        Ok(())
    }
}

struct Redb {
    /// Only a compaction needs the database for itself.
    db: RwLock<Database>,
    quick_repair: bool,
}

impl ParallelEngine for Redb {
    fn get(&self, family: &str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.db.read().unwrap().begin_read()?.get(family, key)
    }

    fn scan(&self, range: &Range, visit: Visit) -> Result<()> {
        self.db.read().unwrap().begin_read()?.scan(range, visit)
    }

    fn write(&self, operations: Vec<Operation>, sync: bool) -> Result<()> {
        let db = self.db.read().unwrap();
        let mut transaction = db.begin_write()?;
        transaction.set_durability(if sync { Durability::Immediate } else { Durability::None })?;
        transaction.set_quick_repair(self.quick_repair);
        for operation in operations {
            match operation {
                Operation::Put { family, key, value } => {
                    transaction.open_table(table(&family))?.insert(&key[..], &value[..])?;
                }
                Operation::Delete { family, key } => {
                    transaction.open_table(table(&family))?.remove(&key[..])?;
                }
                Operation::DeleteRange(range) => {
                    transaction.open_table(table(&range.family))?.retain_in(range.bounds(), |_, _| false)?;
                }
            }
        }
        Ok(transaction.commit()?)
    }

    fn flush(&self) -> Result<()> {
        self.write(Vec::new(), true)
    }

    fn close(self) -> Result<()> {
        Ok(self.db.into_inner().unwrap().close()?)
    }

    fn snapshot(&self) -> Result<Box<dyn Reader + Send>> {
        Ok(Box::new(self.db.read().unwrap().begin_read()?))
    }

    fn compact(&self) -> Result<()> {
        match self.db.write().unwrap().compact(CompactionMode::Maximum) {
            // redb does not move pages while a snapshot is open.
            Ok(_) | Err(CompactionError::TransactionInProgress) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }
}

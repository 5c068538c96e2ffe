//! fjall behind the engine protocol. Each column family is a keyspace.
mod protocol;

use fjall::config::BlockSizePolicy;
use fjall::{Database, Keyspace, KeyspaceCreateOptions, KvSeparationOptions, PersistMode, Readable};
use protocol::{Capabilities, Operation, Options, ParallelEngine, Range, Reader, Result, Visit};
use std::collections::BTreeMap;
use std::sync::Arc;

fn main() {
    protocol::serve_parallel(open)
}

fn open(options: Options) -> Result<(Fjall, Capabilities)> {
    let db = Database::builder(&options.directory).open()?;
    let separation = KvSeparationOptions::default().separation_threshold(100);
    let config = KeyspaceCreateOptions::default()
        .max_memtable_size(options.setting("memtableBytes", 8 << 20)?)
        .data_block_size_policy(BlockSizePolicy::all(options.setting("blockBytes", 4096)?))
        .with_kv_separation(options.setting("separateValues", false)?.then_some(separation));
    let mut keyspaces = BTreeMap::new();
    for family in options.families {
        let keyspace = db.keyspace(&family, || config.clone())?;
        keyspaces.insert(family, keyspace);
    }
    let capabilities = vec![
        ("persistent", "yes"),
        ("survivesProcessDeath", "yes"),
        ("syncWrites", "yes"),
        ("locksDirectory", "yes"),
        ("snapshots", "yes"),
        ("compact", "yes"),
        ("verifiesReads", "yes"),
        ("maxKeyBytes", "65535"),
        ("vary.memtableBytes", "65536,8388608"),
        ("vary.blockBytes", "1024,4096"),
        ("vary.separateValues", "false,true"),
    ];
    Ok((Fjall { keyspaces: Arc::new(keyspaces), db }, capabilities))
}

struct Snapshot {
    keyspaces: Arc<BTreeMap<String, Keyspace>>,
    state: fjall::Snapshot,
}

impl Reader for Snapshot {
    fn get(&mut self, family: &str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.state.get(&self.keyspaces[family], key)?.map(|value| value.to_vec()))
    }

    fn scan(&mut self, range: &Range, visit: Visit) -> Result<()> {
        let mut entries = self.state.range::<&[u8], _>(&self.keyspaces[&range.family], range.bounds());
        while let Some(entry) = if range.reverse { entries.next_back() } else { entries.next() } {
            let (key, value) = entry.into_inner()?;
            if !visit(&key, &value) {
                break;
            }
        }
        Ok(())
    }
}

struct Fjall {
    keyspaces: Arc<BTreeMap<String, Keyspace>>,
    db: Database,
}

impl ParallelEngine for Fjall {
    fn get(&self, family: &str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        // Keyspace::get can see a part of a batch that another thread is committing.
        self.snapshot()?.get(family, key)
    }

    fn scan(&self, range: &Range, visit: Visit) -> Result<()> {
        self.snapshot()?.scan(range, visit)
    }

    fn write(&self, operations: Vec<Operation>, sync: bool) -> Result<()> {
        let mut batch = self.db.batch();
        for operation in operations {
            match operation {
                Operation::Put { family, key, value } => batch.insert(&self.keyspaces[&family], key, value),
                Operation::Delete { family, key } => batch.remove(&self.keyspaces[&family], key),
                Operation::DeleteRange(_) => unreachable!("nativeDeleteRange is not declared"),
            }
        }
        batch.commit()?;
        if sync { self.flush() } else { Ok(()) }
    }

    fn flush(&self) -> Result<()> {
        Ok(self.db.persist(PersistMode::SyncAll)?)
    }

    fn snapshot(&self) -> Result<Box<dyn Reader + Send>> {
        Ok(Box::new(Snapshot { keyspaces: self.keyspaces.clone(), state: self.db.snapshot() }))
    }

    // Both methods are public, but hidden in fjall's documentation.
    fn compact(&self) -> Result<()> {
        for keyspace in self.keyspaces.values() {
            keyspace.rotate_memtable_and_wait()?;
            keyspace.major_compact()?;
        }
        Ok(())
    }
}

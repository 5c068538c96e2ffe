//! A raw engine to start from, for Rust 1.89 or later. protocol.rs describes its five functions.
//!
//!     rustc --edition 2021 -g -C opt-level=1 my-engine.rs
//!     dingo-sandbox engine test --exec ./my-engine
//!
//! All pairs are in a sorted map. Each batch is appended to a log, which the next start reads.
//! To test another engine, make the five functions call it, delete the rest, and declare only what that engine promises.
mod protocol;

use protocol::{damaged, prefixed, unprefixed, Capabilities, Operation, Options, ParallelEngine, Range, Result, Visit};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, RwLock};

fn main() {
    protocol::serve_parallel(open)
}

type Pairs = BTreeMap<Vec<u8>, Vec<u8>>;

struct MyEngine {
    // An engine that is thread-safe needs no locks here: they would hide its races.
    pairs: RwLock<Pairs>,
    log: Mutex<Log>,
    directory: PathBuf,
    spare_bytes: usize,
    _lock: File,
}

fn open(options: Options) -> Result<(MyEngine, Capabilities)> {
    let spare_bytes = options.setting("logBytes", 16 << 20)?;
    let directory = options.directory;
    // After a crash of the program, the engine's last process may still be writing: wait for its end.
    let lock = File::options().create(true).append(true).read(true).open(directory.join("lock"))?;
    lock.lock()?;
    let pairs = read_log(&directory.join("log"))?;
    let log = Log::create(&directory, &pairs)?;
    Log::replace_old(&directory)?;
    let capabilities = vec![
        ("persistent", "yes"),
        ("survivesProcessDeath", "yes"),
        ("syncWrites", "yes"),
        ("locksDirectory", "yes"),
        ("verifiesReads", "yes"),
        ("reportsDamagedLog", "yes"),
        ("vary.logBytes", "4096,16777216"), // The tests try each of these values.
    ];
    Ok((MyEngine { pairs: pairs.into(), log: log.into(), directory, spare_bytes, _lock: lock }, capabilities))
}

impl ParallelEngine for MyEngine {
    fn get(&self, family: &str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.pairs.read().unwrap().get(&prefixed(family, key)).cloned())
    }

    fn scan(&self, range: &Range, visit: Visit) -> Result<()> {
        let all = self.pairs.read().unwrap();
        let mut pairs = all.range(range.prefixed());
        while let Some((key, value)) = if range.reverse { pairs.next_back() } else { pairs.next() } {
            if !visit(unprefixed(key), value) {
                break;
            }
        }
        Ok(())
    }

    // A failed write ends the process, because only the next start knows what the log contains.
    fn write(&self, operations: Vec<Operation>, sync: bool) -> Result<()> {
        let mut batch = Vec::new();
        for operation in operations {
            match operation {
                Operation::Put { family, key, value } => add_change(&mut batch, &prefixed(&family, &key), Some(&value)),
                Operation::Delete { family, key } => add_change(&mut batch, &prefixed(&family, &key), None),
                Operation::DeleteRange(_) => unreachable!("nativeDeleteRange is not declared"),
            }
        }
        let mut log = self.log.lock().unwrap();
        if !batch.is_empty() {
            log.append(&batch).expect("cannot write the log");
            apply(&mut self.pairs.write().unwrap(), &batch);
        }
        if log.size > self.spare_bytes + 2 * log.first_size {
            // This closes the old log, which Windows may otherwise refuse to replace.
            *log = Log::create(&self.directory, &self.pairs.read().unwrap()).expect("cannot create the log");
            Log::replace_old(&self.directory).expect("cannot replace the log");
        } else if sync {
            log.sync().expect("cannot sync the log");
        }
        Ok(())
    }

    fn flush(&self) -> Result<()> {
        self.write(Vec::new(), true)
    }
}

// The rest is the log.

struct Log {
    file: File,
    size: usize,
    first_size: usize,
}

impl Log {
    /// Starts a new log with a single batch that puts all pairs.
    fn create(directory: &Path, pairs: &Pairs) -> io::Result<Log> {
        let mut batch = Vec::new();
        for (key, value) in pairs {
            add_change(&mut batch, key, Some(value));
        }
        let mut log = Log { file: File::create(directory.join("log.new"))?, size: 0, first_size: batch.len() };
        log.append(&batch)?;
        log.sync()?;
        Ok(log)
    }

    fn replace_old(directory: &Path) -> io::Result<()> {
        fs::rename(directory.join("log.new"), directory.join("log"))?;
        if cfg!(unix) {
            File::open(directory)?.sync_all()?;
        }
        Ok(())
    }

    fn append(&mut self, batch: &[u8]) -> io::Result<()> {
        let record = record(self.size, batch);
        self.size += record.len();
        self.file.write_all(&record)
    }

    fn sync(&mut self) -> io::Result<()> {
        self.file.sync_all()?;
        self.append(&[]) // An empty record marks everything before it as durable.
    }
}

fn read_log(path: &Path) -> Result<Pairs> {
    let log = if path.try_exists()? { fs::read(path)? } else { Vec::new() };
    let mut pairs = Pairs::new();
    let mut at = 0;
    while let Some((batch, _)) = log.get(at + 8..).and_then(cut) {
        if !log[at..].starts_with(&record(at, batch)) {
            break;
        }
        apply(&mut pairs, batch);
        at += 12 + batch.len();
    }
    // A crash can damage the end of the log, but nothing that was durable.
    let mut later_headers = log.windows(12).enumerate().skip(at + 1);
    if later_headers.any(|(later, header)| header.ends_with(&[0; 4]) && header == record(later, &[])) {
        return Err(damaged(format!("{} is damaged at byte {at}", path.display())));
    }
    Ok(pairs)
}

/// A record is: checksum, length, batch. The checksum (FNV-1a) covers the position, too.
fn record(at: usize, batch: &[u8]) -> Vec<u8> {
    let mut sum: u64 = 0xcbf29ce484222325;
    for &byte in (at as u64).to_le_bytes().iter().chain(batch) {
        sum = (sum ^ u64::from(byte)).wrapping_mul(0x100000001b3);
    }
    [&sum.to_le_bytes()[..], &with_length(batch)].concat()
}

fn add_change(batch: &mut Vec<u8>, key: &[u8], value: Option<&[u8]>) {
    batch.push(value.is_some().into());
    batch.extend(with_length(key));
    batch.extend(with_length(value.unwrap_or_default()));
}

fn apply(pairs: &mut Pairs, mut batch: &[u8]) {
    while let [is_put, fields @ ..] = batch {
        let (key, rest) = cut(fields).expect("a change has a key");
        let (value, rest) = cut(rest).expect("a change has a value");
        match is_put {
            1 => pairs.insert(key.to_vec(), value.to_vec()),
            _ => pairs.remove(key),
        };
        batch = rest;
    }
}

fn with_length(bytes: &[u8]) -> Vec<u8> {
    [&(bytes.len() as u32).to_le_bytes(), bytes].concat()
}

/// Reverses `with_length`, and also returns the bytes that follow.
fn cut(from: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = from.split_first_chunk()?;
    rest.split_at_checked(u32::from_le_bytes(*length) as usize)
}

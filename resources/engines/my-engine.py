#!/usr/bin/env python3
"""A raw engine to start from. protocol.py describes its six functions.

    dingo-sandbox engine test --exec "python3 my-engine.py"

All pairs are in memory, sorted. Each batch is appended to a log, which the next start reads.
To test another engine, make the six functions call it, delete Log, and declare only what that engine promises.
"""
import protocol  # Import it first, because it redirects standard output.

import bisect
import marshal
import os
import struct
import threading
import zlib


class Engine:
    capabilities = {
        "persistent": "yes",
        "survivesProcessDeath": "yes",
        "syncWrites": "yes",
        "locksDirectory": "yes" if os.name == "posix" else "no",
        "parallelCalls": "yes",
        "verifiesReads": "yes",
        "reportsDamagedLog": "yes",
        "describeFiles": "yes",
        "vary.logBytes": "4096,16777216",  # The tests try each of these values.
    }

    def __init__(self, options):
        self.lock = threading.Lock()  # An engine that is thread-safe needs no lock here: it would hide its races.
        self.keys = []
        self.values = {}
        self.log = Log(options.directory, int(options.settings.get("logBytes", 16 << 20)))
        for changes in self.log.read():
            self.apply(changes)
        self.log.replace(self.values)

    def get(self, family, key):
        with self.lock:
            return self.values.get(protocol.prefixed(family, key))

    def scan(self, keys):
        start, end = protocol.prefixed_range(keys.family, keys.start, keys.end)
        with self.lock:
            places = range(bisect.bisect_left(self.keys, start), bisect.bisect_left(self.keys, end))
            for at in reversed(places) if keys.reverse else places:
                yield protocol.unprefixed(self.keys[at]), self.values[self.keys[at]]

    def write(self, operations, sync):
        changes = {
            protocol.prefixed(each.family, each.key): each.value if each.kind == protocol.PUT else None
            for each in operations
        }
        with self.lock:
            try:
                self.log.append(marshal.dumps(changes))
                self.apply(changes)
                if self.log.size > self.log.longest:
                    self.log.replace(self.values)
                elif sync:
                    self.log.sync()
            except OSError as error:
                print(error, flush=True)
                os._exit(1)  # After a failed write, only the next start knows what the log contains.

    def flush(self):
        self.write([], sync=True)

    def close(self):
        self.flush()

    def describe_files(self):
        """Optional: the screen Stores draws these parts."""
        with self.lock:
            size = sum(map(len, self.keys)) + sum(map(len, self.values.values()))
            return [
                protocol.Part(protocol.MEMTABLE, size, entries=len(self.keys)),
                protocol.Part(protocol.LOG, self.log.size, name="log"),
            ]

    def apply(self, changes):
        for key, value in changes.items():
            if value is not None:
                if key not in self.values:
                    bisect.insort(self.keys, key)
                self.values[key] = value
            elif key in self.values:
                del self.values[key], self.keys[bisect.bisect_left(self.keys, key)]


class Log:
    """A record is: checksum, length, batch. The checksum covers the position, too."""

    def __init__(self, directory, spare_bytes):
        self.directory = directory
        self.path = os.path.join(directory, "log")
        self.spare_bytes = spare_bytes
        if os.name == "posix":
            import fcntl

            # After a crash of the program, the engine's last process may still be writing: wait for its end.
            fcntl.flock(os.open(os.path.join(directory, "lock"), os.O_CREAT | os.O_RDWR, 0o600), fcntl.LOCK_EX)

    def record(self, at, batch):
        return struct.pack("<II", zlib.crc32(batch, zlib.crc32(struct.pack("<Q", at))), len(batch)) + batch

    def append(self, batch):
        self.size += self.file.write(self.record(self.size, batch))
        self.file.flush()

    def sync(self):
        os.fsync(self.file.fileno())
        self.append(b"")  # An empty record marks everything before it as durable.

    def read(self):
        try:
            with open(self.path, "rb") as file:
                log = file.read()
        except FileNotFoundError:
            return
        at = 0
        while True:
            batch = log[at + 8 : at + 8 + int.from_bytes(log[at + 4 : at + 8], "little")]
            if not log.startswith(self.record(at, batch), at):
                break
            if batch:
                yield marshal.loads(batch)
            at += 8 + len(batch)
        # A crash can damage the end of the log, but nothing that was durable.
        length_at = at + 4
        while (length_at := log.find(bytes(4), length_at + 1)) != -1:
            if log.startswith(self.record(length_at - 4, b""), length_at - 4):
                raise protocol.Damaged(f"{self.path} is damaged at byte {at}")

    def replace(self, pairs):
        """Starts a new log with a single batch that puts all pairs."""
        self.file = open(self.path + ".new", "wb")
        self.size = 0
        self.append(marshal.dumps(dict(sorted(pairs.items()))))
        self.sync()
        self.file.close()  # Windows cannot rename an open file.
        os.replace(self.path + ".new", self.path)
        self.file = open(self.path, "ab")
        if os.name == "posix":
            directory = os.open(self.directory, os.O_RDONLY)
            os.fsync(directory)
            os.close(directory)
        self.longest = self.spare_bytes + 2 * self.size


protocol.serve(Engine)

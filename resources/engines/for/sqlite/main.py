"""SQLite behind the engine protocol, through Python's own sqlite3. One table contains all column families."""
import protocol

import os
import sqlite3


def within(family, start, end):
    """Returns the condition for a key range, and its parameters."""
    if end:
        return "family = ? AND key >= ? AND key < ?", (family, start, end)
    return "family = ? AND key >= ?", (family, start)


class Engine:
    # Pages have no checksums, and a damaged end of the log is dropped, so neither verifiesReads nor reportsDamagedLog applies.
    capabilities = {
        "persistent": "yes",
        "survivesProcessDeath": "yes",
        "syncWrites": "yes",
        "locksDirectory": "yes",
        "nativeDeleteRange": "yes",
        "parallelCalls": "no",  # One connection has one transaction at a time.
        "compact": "yes",
        "vary.pageBytes": "512,4096",
        "vary.cachePages": "10,2000",
        "vary.logPages": "10,1000",
    }

    def __init__(self, options):
        self.db = sqlite3.connect(os.path.join(options.directory, "data.db"), timeout=1, isolation_level=None)
        # With an exclusive lock, the log needs no shared memory, which the tests cannot record.
        self.db.executescript(f"""
            PRAGMA locking_mode = EXCLUSIVE;
            PRAGMA page_size = {int(options.settings.get("pageBytes", 4096))};
            PRAGMA cache_size = {int(options.settings.get("cachePages", 2000))};
            PRAGMA journal_mode = WAL;
            PRAGMA wal_autocheckpoint = {int(options.settings.get("logPages", 1000))};
            CREATE TABLE IF NOT EXISTS pairs (family TEXT, key BLOB, value BLOB, UNIQUE (family, key));
        """)

    def get(self, family, key):
        row = self.db.execute("SELECT value FROM pairs WHERE family = ? AND key = ?", (family, key)).fetchone()
        return None if row is None else row[0]

    def scan(self, keys):
        condition, parameters = within(keys.family, keys.start, keys.end)
        order = "DESC" if keys.reverse else "ASC"
        return self.db.execute(f"SELECT key, value FROM pairs WHERE {condition} ORDER BY key {order}", parameters)

    def write(self, operations, sync):
        self.db.execute(f"PRAGMA synchronous = {'FULL' if sync else 'NORMAL'}")
        with self.db:  # Commits, or rolls back after an error.
            self.db.execute("BEGIN")
            if sync:
                self.db.execute("PRAGMA user_version = 1")  # SQLite only syncs a transaction that writes a page.
            for kind, family, key, value, end in operations:
                if kind == protocol.PUT:
                    self.db.execute("REPLACE INTO pairs VALUES (?, ?, ?)", (family, key, value))
                elif kind == protocol.DELETE:
                    self.db.execute("DELETE FROM pairs WHERE family = ? AND key = ?", (family, key))
                else:
                    condition, parameters = within(family, key, end)
                    self.db.execute(f"DELETE FROM pairs WHERE {condition}", parameters)

    def flush(self):
        self.write([], sync=True)

    def compact(self):
        self.db.executescript("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)")

    def close(self):
        self.db.close()


protocol.serve(Engine)

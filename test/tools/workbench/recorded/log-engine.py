"""A storage engine of two files: `snapshot-N` named by `current`, and the log of later batches.

Called as `log-engine.py DIRECTORY DEFECT`, with a line of JSON for each call and answer. DEFECT is one of `defects` below, or
empty.
"""
import json
import os
import sys
import zlib

directory, defect = sys.argv[1:]
defects = [
    "the log is not synced",
    "the directory is not synced",
    "the rename comes before the sync",
    "recovery removes the old files first",
    "a failed sync of the log is ignored",
    "sync_file_range replaces fsync",
    "none, but it relies on the boot id",
]
assert defect in ["", *defects], defect
# The last batch of a normal close.
CLOSED = [["closed", None]]


def in_directory(name):
    return os.path.join(directory, name)


def sync_directory():
    if defect != "the directory is not synced":
        handle = os.open(directory, os.O_RDONLY)
        os.fsync(handle)
        os.close(handle)


def line_of(batch):
    text = json.dumps(batch)
    return f"{zlib.crc32(text.encode()):08x}{text}\n".encode()


def batches_in(name):
    """Up to the first line that a crash has damaged."""
    with open(in_directory(name), "rb") as file:
        for line in file:
            try:
                batch = json.loads(line[8:])
            except ValueError:
                return
            if line_of(batch) != line:
                return
            yield batch


def check_cache():
    """Trusts an unsynced file until the machine restarts, as lmdb-js does."""
    with open("/proc/sys/kernel/random/boot_id") as file:
        cache = in_directory("cache-" + file.read().strip())
    if os.path.exists(cache + ".ready"):
        assert os.path.getsize(cache) > 0
        return
    with open(cache, "w") as file:
        file.write("not synced")
    open(cache + ".ready", "w").close()


class Engine:
    def __init__(self):
        self.pairs = {}
        self.log = None
        number = 0
        if os.path.exists(in_directory("current")):
            number, batch = next(batches_in("current"))
            self.apply(batch)
            batch = None
            for batch in batches_in(f"log-{number}"):
                self.apply(batch)
            if batch != CLOSED and defect == "recovery removes the old files first":
                os.remove(in_directory("current"))
                os.remove(in_directory(f"log-{number}"))
                sync_directory()
        self.start_log(number + 1)

    def apply(self, batch):
        for key, value in batch:
            if value is None:
                self.pairs.pop(key, None)
            else:
                self.pairs[key] = value

    def start_log(self, number):
        self.log = open(in_directory(f"log-{number}"), "wb")
        with open(in_directory("current.new"), "wb") as file:
            file.write(line_of([number, list(self.pairs.items())]))
            file.flush()
            if defect != "the rename comes before the sync":
                os.fsync(file.fileno())
            os.replace(in_directory("current.new"), in_directory("current"))
            sync_directory()
            os.fsync(file.fileno())
        for name in os.listdir(directory):
            if name.startswith("log-") and name != f"log-{number}":
                os.remove(in_directory(name))

    def write(self, batch, sync):
        self.log.write(line_of(batch))
        self.log.flush()
        self.apply(batch)
        if sync and defect == "sync_file_range replaces fsync":
            import ctypes

            ctypes.CDLL(None).sync_file_range(self.log.fileno(), ctypes.c_int64(0), ctypes.c_int64(4096), 7)
        elif sync and defect != "the log is not synced":
            try:
                os.fsync(self.log.fileno())
            except OSError:
                if defect != "a failed sync of the log is ignored":
                    raise

    def pairs_of(self, prefix):
        return sorted(pair for pair in self.pairs.items() if pair[0].startswith(prefix))


os.makedirs(directory, exist_ok=True)
if defect == "none, but it relies on the boot id":
    check_cache()
engine = Engine()
print("null", flush=True)
for line in sys.stdin:
    method, *arguments = json.loads(line)
    print(json.dumps(getattr(engine, method)(*arguments)), flush=True)

"""An executable with one log, which handles disk errors as the setting `defect` says. Without one, it ends at the first error."""
import json
import mmap
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from itertools import takewhile

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../../resources/engines"))
import protocol


def write(file, data):
    while data:
        data = data[os.write(file, data) :]


class Engine:
    capabilities = {"persistent": "yes", "syncWrites": "yes", "survivesProcessDeath": "yes"}

    def __init__(self, options):
        self.defect = options.settings.get("defect")
        self.capabilities = json.loads(options.settings.get("capabilities", "null")) or self.capabilities
        self.pairs = {}
        self.log = os.open(os.path.join(options.directory, "log"), os.O_RDWR | os.O_CREAT | os.O_APPEND)
        with open(self.log, "rb", closefd=False) as file:
            lines = [line for line in file if line.endswith(b"\n")]
        if self.defect == "never syncs":
            lines = list(takewhile(lambda line: b"\0" not in line, lines))
        for line in lines:
            self.pairs.update(json.loads(line))
        if self.defect != "keeps a partial write":
            os.ftruncate(self.log, sum(map(len, lines)))
        # As in most real engines, another thread than the one that answers writes the log.
        self.writer = ThreadPoolExecutor(1)
        if "mapped" in options.settings:
            with open(os.path.join(options.directory, "index"), "w+b") as file:
                file.truncate(1)
                self.index = mmap.mmap(file.fileno(), 1)
        if "manifest" in options.settings:
            with open(os.path.join(options.directory, os.urandom(8).hex()), "wb", buffering=0) as file:
                file.write(b"1")
                os.rename(file.name, os.path.join(options.directory, "manifest"))
                os.fsync(file)

    def call(self, function, *arguments):
        try:
            self.writer.submit(function, self.log, *arguments).result()
        except OSError as error:
            print(function.__name__, error.strerror, flush=True)
            if self.defect == "complains among its answers":
                os.write(protocol._answers.fileno(), b"the disk has failed\n")
                raise
            if self.defect != f"ignores {function.__name__}":
                os._exit(1)

    def get(self, family, key):
        value = self.pairs.get(f"{family} {key.hex()}")
        return None if value is None else bytes.fromhex(value)

    def scan(self, keys):
        for name in sorted(self.pairs, reverse=keys.reverse):
            family, text = name.split(" ")
            key = bytes.fromhex(text)
            is_inside = family == keys.family and keys.start <= key and (not keys.end or key < keys.end)
            if is_inside and self.pairs[name] is not None:
                yield key, self.get(family, key)

    def write(self, operations, sync):
        batch = {f"{each.family} {each.key.hex()}": each.value.hex() if each.kind == protocol.PUT else None for each in operations}
        self.call(write, json.dumps(batch).encode() + b"\n")
        if sync:
            self.flush()
        self.pairs.update(batch)

    def flush(self):
        if self.defect != "never syncs":
            self.call(os.fsync)

    def close(self):
        pass


protocol.serve(Engine)

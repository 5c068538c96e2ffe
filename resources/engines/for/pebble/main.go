// Pebble behind the engine protocol. It has no column families, so each key begins with the name of its family.
package main

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
)

// Pebble takes a damaged record of its MANIFEST for the end, and then silently lacks tables. So it does not declare verifiesReads.
var capabilities = Capabilities{
	"persistent":           "yes",
	"survivesProcessDeath": "no", // Without sync, the end of the log can still be in memory.
	"syncWrites":           "yes",
	"locksDirectory":       "yes",
	"nativeDeleteRange":    "yes",
	"parallelCalls":        "yes",
	"snapshots":            "yes",
	"compact":              "yes",
	"describeFiles":        "yes",
	"vary.memtableBytes":   "65536,4194304",
	"vary.tableBytes":      "4096,2097152",
	"vary.blockBytes":      "64,4096",
	"vary.manifestBytes":   "1024,1048576",
}

func main() { Serve(open) }

func open(options Options) (Engine, Capabilities, error) {
	config := &pebble.Options{
		FormatMajorVersion:  pebble.FormatNewest,
		MemTableSize:        uint64(options.Number("memtableBytes", 4<<20)),
		MaxManifestFileSize: int64(options.Number("manifestBytes", 1<<20)),
		// By default, damage ends the process. The read that finds it also returns an error.
		EventListener: &pebble.EventListener{DataCorruption: func(pebble.DataCorruptionInfo) {}},
	}
	config.TargetFileSizes[0] = int64(options.Number("tableBytes", 2<<20))
	config.Levels[0].BlockSize = options.Number("blockBytes", 4096)
	config.Levels[0].FilterPolicy = bloom.FilterPolicy(10)
	db, err := pebble.Open(options.Directory, config)
	return engine{reader{db}, db}, capabilities, classify(err)
}

func classify(err error) error {
	if pebble.IsCorruptionError(err) {
		return Damaged(err)
	}
	return err
}

// reader reads the database or a snapshot.
type reader struct{ source pebble.Reader }

func (r reader) Get(family string, key []byte) ([]byte, bool, error) {
	value, closer, err := r.source.Get(Prefixed(family, key))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, classify(err)
	}
	return bytes.Clone(value), true, closer.Close()
}

func (r reader) Scan(keys Range, visit func(key, value []byte) bool) error {
	lower, upper := PrefixedRange(keys.Family, keys.Start, keys.End)
	iterator, err := r.source.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return classify(err)
	}
	first, next := iterator.First, iterator.Next
	if keys.Reverse {
		first, next = iterator.Last, iterator.Prev
	}
	for valid := first(); valid; valid = next() {
		// Close returns the error, too.
		if value, err := iterator.ValueAndErr(); err != nil || !visit(Unprefixed(iterator.Key()), value) {
			break
		}
	}
	return classify(iterator.Close())
}

func (r reader) Release() error { return r.source.Close() }

type engine struct {
	reader
	db *pebble.DB
}

func (e engine) Write(operations []Operation, sync bool) error {
	batch := e.db.NewBatch()
	defer batch.Close()
	// Pebble does not sync for an empty batch.
	err := batch.LogData(nil, nil)
	for _, operation := range operations {
		switch operation.Kind {
		case Put:
			err = errors.Join(err, batch.Set(Prefixed(operation.Family, operation.Key), operation.Value, nil))
		case Delete:
			err = errors.Join(err, batch.Delete(Prefixed(operation.Family, operation.Key), nil))
		case DeleteRange:
			lower, upper := PrefixedRange(operation.Family, operation.Key, operation.End)
			err = errors.Join(err, batch.DeleteRange(lower, upper, nil))
		}
	}
	if err != nil {
		return err
	}
	return batch.Commit(&pebble.WriteOptions{Sync: sync})
}

func (e engine) Flush() error { return e.Write(nil, true) }

func (e engine) Snapshot() (Snapshot, error) { return reader{e.db.NewSnapshot()}, nil }

func (e engine) Compact() error {
	return classify(e.db.Compact(context.Background(), []byte{0}, []byte{0xff}, false))
}

func (e engine) DescribeFiles() ([]Part, error) {
	metrics := e.db.Metrics()
	// Pebble reports only the sum of its memtables, which includes their free room, and the sum of its logs.
	parts := []Part{{Kind: MemtablePart, Bytes: metrics.MemTable.Size}, {Kind: LogPart, Name: "*.log", Bytes: metrics.WAL.Size}}
	levels, err := e.db.SSTables()
	for level, tables := range levels {
		for _, table := range slices.Backward(tables) {
			parts = append(parts, Part{
				Kind: TablePart, Name: table.FileNum.String() + ".sst", Level: level, Bytes: table.Size,
				SmallestKey: table.Smallest.UserKey, LargestKey: table.Largest.UserKey,
			})
		}
	}
	return parts, err
}

func (e engine) Close() error { return e.db.Close() }

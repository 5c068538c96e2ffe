// bbolt behind the engine protocol. Each column family is a bucket.
package main

import (
	"bytes"
	"errors"
	"path/filepath"
	"time"

	bolt "go.etcd.io/bbolt"
)

// Only the meta pages have checksums, so bbolt does not declare verifiesReads.
var capabilities = Capabilities{
	"persistent":           "yes",
	"survivesProcessDeath": "yes",
	"syncWrites":           "yes",
	"locksDirectory":       "yes",
	"parallelCalls":        "yes",
	"snapshots":            "yes",
	"maxKeyBytes":          "32768",
	"vary.pageBytes":       "1024,4096",
	"vary.freelist":        "array,hashmap",
	"vary.saveFreelist":    "yes,no",
}

func main() { Serve(open) }

func open(options Options) (Engine, Capabilities, error) {
	db, err := bolt.Open(filepath.Join(options.Directory, "data.db"), 0o600, &bolt.Options{
		Timeout:        time.Second, // For the lock.
		PageSize:       options.Number("pageBytes", 4096),
		FreelistType:   bolt.FreelistType(options.Settings["freelist"]),
		NoFreelistSync: options.Settings["saveFreelist"] == "no",
		// A write that needs a larger mapping would wait for all snapshots to close, and so deadlock.
		InitialMmapSize: 4 << 30,
	})
	if err != nil {
		return nil, nil, err
	}
	db.AllocSize = 32 << 10 // Otherwise, such a mapping makes the file grow by 16 MiB at once.
	return engine{db}, capabilities, nil
}

type snapshot struct{ tx *bolt.Tx }

func (s snapshot) Get(family string, key []byte) ([]byte, bool, error) {
	bucket := s.tx.Bucket([]byte(family))
	if bucket == nil {
		return nil, false, nil
	}
	value := bucket.Get(key)
	return bytes.Clone(value), value != nil, nil
}

func (s snapshot) Scan(keys Range, visit func(key, value []byte) bool) error {
	bucket := s.tx.Bucket([]byte(keys.Family))
	if bucket == nil {
		return nil
	}
	cursor := bucket.Cursor()
	if !keys.Reverse {
		key, value := cursor.Seek(keys.Start)
		for key != nil && (keys.End == nil || bytes.Compare(key, keys.End) < 0) && visit(key, value) {
			key, value = cursor.Next()
		}
		return nil
	}
	key, value := cursor.Last()
	if keys.End != nil && bytes.Compare(key, keys.End) >= 0 {
		cursor.Seek(keys.End)
		key, value = cursor.Prev()
	}
	for key != nil && bytes.Compare(key, keys.Start) >= 0 && visit(key, value) {
		key, value = cursor.Prev()
	}
	return nil
}

func (s snapshot) Release() error { return s.tx.Rollback() }

type engine struct{ db *bolt.DB }

func (e engine) Snapshot() (Snapshot, error) {
	tx, err := e.db.Begin(false)
	return snapshot{tx}, err
}

func (e engine) Get(family string, key []byte) ([]byte, bool, error) {
	state, err := e.Snapshot()
	if err != nil {
		return nil, false, err
	}
	value, found, err := state.Get(family, key)
	return value, found, errors.Join(err, state.Release())
}

func (e engine) Scan(keys Range, visit func(key, value []byte) bool) error {
	return e.db.View(func(tx *bolt.Tx) error { return snapshot{tx}.Scan(keys, visit) })
}

// Write always syncs: with NoSync, a power loss can destroy the file.
func (e engine) Write(operations []Operation, _ bool) error {
	return e.db.Update(func(tx *bolt.Tx) error {
		for _, operation := range operations {
			bucket, err := tx.CreateBucketIfNotExists([]byte(operation.Family))
			if err != nil {
				return err
			}
			if operation.Kind == Put {
				err = bucket.Put(operation.Key, operation.Value)
			} else {
				err = bucket.Delete(operation.Key)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (e engine) Flush() error { return e.db.Sync() }

func (e engine) Close() error { return e.db.Close() }

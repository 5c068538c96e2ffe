// A raw engine to start from. protocol.go describes its six functions.
//
//	go build -o my-engine my-engine.go protocol.go protocol_unix.go
//	dingo-sandbox engine test --exec ./my-engine
//
// On Windows, build my-engine.exe with protocol_windows.go instead.
//
// All pairs are in memory, sorted. Each batch is appended to a log, which the next start reads.
// To test another engine, make the six functions call it, delete the rest, and declare only what that engine promises.
package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"runtime"
	"slices"
	"sync"
)

func main() { Serve(open) }

type engine struct {
	lock   sync.RWMutex // An engine that is thread-safe needs no lock here: it would hide its races.
	keys   []string
	values map[string][]byte

	directory                 string
	log                       *os.File
	size, longest, spareBytes int
}

func open(options Options) (Engine, Capabilities, error) {
	e := &engine{values: map[string][]byte{}, directory: options.Directory, spareBytes: options.Number("logBytes", 16<<20)}
	// After a crash of the program, the engine's last process may still be writing: wait for its end.
	must(LockFile(e.directory + "/lock"))
	if err := e.readLog(); err != nil {
		return nil, nil, err
	}
	e.replaceLog()
	return e, Capabilities{
		"persistent":           "yes",
		"survivesProcessDeath": "yes",
		"syncWrites":           "yes",
		"locksDirectory":       "yes",
		"parallelCalls":        "yes",
		"verifiesReads":        "yes",
		"reportsDamagedLog":    "yes",
		"vary.logBytes":        "4096,16777216", // The tests try each of these values.
	}, nil
}

func (e *engine) Get(family string, key []byte) ([]byte, bool, error) {
	e.lock.RLock()
	defer e.lock.RUnlock()
	value, found := e.values[string(Prefixed(family, key))]
	return value, found, nil
}

func (e *engine) Scan(keys Range, visit func(key, value []byte) bool) error {
	e.lock.RLock()
	defer e.lock.RUnlock()
	start, end := PrefixedRange(keys.Family, keys.Start, keys.End)
	first, _ := slices.BinarySearch(e.keys, string(start))
	last, _ := slices.BinarySearch(e.keys, string(end))
	for step := 0; step < last-first; step++ {
		key := e.keys[first+step]
		if keys.Reverse {
			key = e.keys[last-1-step]
		}
		if !visit(Unprefixed([]byte(key)), e.values[key]) {
			break
		}
	}
	return nil
}

func (e *engine) Write(operations []Operation, sync bool) error {
	e.lock.Lock()
	defer e.lock.Unlock()
	var batch []byte
	for _, operation := range operations {
		batch = appendChange(batch, operation.Kind, Prefixed(operation.Family, operation.Key), operation.Value)
	}
	if len(batch) > 0 {
		e.appendRecord(batch)
		e.apply(batch)
	}
	if e.size > e.longest {
		e.replaceLog()
	} else if sync {
		e.syncLog()
	}
	return nil
}

func (e *engine) Flush() error { return e.Write(nil, true) }

func (e *engine) Close() error { return e.Flush() }

// The rest is the log.

var little = binary.LittleEndian

func must(err error) {
	if err != nil {
		panic(err) // After a failed write, only the next start knows what the log contains.
	}
}

func appendChange(batch []byte, kind Kind, key, value []byte) []byte {
	return withLength(withLength(append(batch, byte(kind)), key), value)
}

func withLength(to, data []byte) []byte {
	return append(little.AppendUint32(to, uint32(len(data))), data...)
}

// cut reverses withLength. It returns nothing if bytes are missing.
func cut(from []byte) (data, rest []byte) {
	if len(from) < 4 || int(little.Uint32(from)) > len(from)-4 {
		return nil, nil
	}
	end := 4 + little.Uint32(from)
	return from[4:end], from[end:]
}

func (e *engine) apply(batch []byte) {
	for len(batch) > 0 {
		key, rest := cut(batch[1:])
		value, rest := cut(rest)
		at, exists := slices.BinarySearch(e.keys, string(key))
		if Kind(batch[0]) == Put {
			e.values[string(key)] = value
			if !exists {
				e.keys = slices.Insert(e.keys, at, string(key))
			}
		} else if exists {
			delete(e.values, string(key))
			e.keys = slices.Delete(e.keys, at, at+1)
		}
		batch = rest
	}
}

// A record is: checksum, length, batch. The checksum covers the position, too.
func record(at int, batch []byte) []byte {
	sum := crc32.Update(crc32.ChecksumIEEE(little.AppendUint64(nil, uint64(at))), crc32.IEEETable, batch)
	return withLength(little.AppendUint32(nil, sum), batch)
}

func (e *engine) appendRecord(batch []byte) {
	written, err := e.log.Write(record(e.size, batch))
	must(err)
	e.size += written
}

func (e *engine) syncLog() {
	must(e.log.Sync())
	e.appendRecord(nil) // An empty record marks everything before it as durable.
}

func (e *engine) readLog() error {
	log, err := os.ReadFile(e.directory + "/log")
	if os.IsNotExist(err) {
		return nil
	}
	must(err)
	at := 0
	for at+8 <= len(log) {
		batch, _ := cut(log[at+4:])
		if !bytes.HasPrefix(log[at:], record(at, batch)) {
			break
		}
		e.apply(batch)
		at += 8 + len(batch)
	}
	// A crash can damage the end of the log, but nothing that was durable.
	for later := at + 1; later+8 <= len(log); later++ {
		if little.Uint32(log[later+4:]) == 0 && bytes.HasPrefix(log[later:], record(later, nil)) {
			return Damaged(fmt.Errorf("%s/log is damaged at byte %d", e.directory, at))
		}
	}
	return nil
}

// replaceLog starts a new log with a single batch that puts all pairs.
func (e *engine) replaceLog() {
	var batch []byte
	for _, key := range e.keys {
		batch = appendChange(batch, Put, []byte(key), e.values[key])
	}
	log, err := os.Create(e.directory + "/log.new")
	must(err)
	if e.log != nil {
		e.log.Close()
	}
	e.log = log
	e.size = 0
	e.appendRecord(batch)
	e.syncLog()
	must(e.log.Close()) // Windows cannot rename an open file.
	must(os.Rename(e.directory+"/log.new", e.directory+"/log"))
	e.log, err = os.OpenFile(e.directory+"/log", os.O_WRONLY|os.O_APPEND, 0)
	must(err)
	if runtime.GOOS != "windows" { // Windows cannot sync a directory.
		directory, err := os.Open(e.directory)
		must(err)
		defer directory.Close()
		must(directory.Sync())
	}
	e.longest = e.spareBytes + 2*e.size
}

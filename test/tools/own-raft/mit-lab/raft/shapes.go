package raft

import (
	"encoding/gob"
	"sync/atomic"
)

// With the argument "hidden", the adapter cannot see the commands in the real log, so it has to read a copy in another shape.

func init() { gob.Register([]interface{}{}) }

func hidden(command interface{}) interface{} {
	if has("hidden") {
		return []interface{}{command}
	}
	return command
}

func revealed(command interface{}) interface{} {
	if list, isHidden := command.([]interface{}); isHidden {
		return list[0]
	}
	return command
}

type record struct {
	Epoch int32
	Op    interface{}
}

type usualShape struct{ commitIndex int }

// It has no dummy entry.
type pointerShape struct {
	owner            *Raft
	tail             []*record
	highestCommitted int
}

type twoSlicesShape struct {
	commands    []interface{}
	terms       []uint64
	commitIndex atomic.Int64
}

// An empty entry, which Start does not count, comes before the first command of each term.
func (rf *Raft) copyWithEmptyEntries() *pointerShape {
	shape := &pointerShape{}
	for place := 1; place < len(rf.Log); place++ {
		entry := rf.Log[place]
		if entry.Term != rf.Log[place-1].Term {
			shape.tail = append(shape.tail, &record{Epoch: int32(entry.Term)})
		}
		shape.tail = append(shape.tail, &record{int32(entry.Term), revealed(entry.Command)})
		if place == rf.agreed {
			shape.highestCommitted = len(shape.tail)
		}
	}
	return shape
}

func (rf *Raft) copyInShape() interface{} {
	pointers := &pointerShape{owner: rf, highestCommitted: rf.agreed}
	slices := &twoSlicesShape{}
	slices.commitIndex.Store(int64(rf.agreed))
	for place, entry := range rf.Log {
		copied := record{int32(entry.Term), revealed(entry.Command)}
		if place > 0 {
			pointers.tail = append(pointers.tail, &copied)
		}
		slices.commands, slices.terms = append(slices.commands, copied.Op), append(slices.terms, uint64(entry.Term))
	}
	switch {
	case has("pointers"):
		return pointers
	case has("two-slices"):
		return slices
	case has("empty-entries"):
		return rf.copyWithEmptyEntries()
	case has("no-commit-index"):
		return nil
	}
	return usualShape{rf.agreed}
}

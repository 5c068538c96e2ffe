// A small Raft in the style of the course's solutions, with their habits: it prints, seeds from the clock, sleeps until a
// deadline, polls in several goroutines at the same rate, and never ends them. Arguments enable mistakes and log shapes.
package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand"
	"os"
	"sync"
	"time"

	"lab/labrpc"
)

func has(word string) bool {
	for _, given := range os.Args {
		if given == word {
			return true
		}
	}
	return false
}

type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	Command                                   interface{}
	Snapshot                                  []byte
	CommandIndex, SnapshotIndex, SnapshotTerm int
}

type Entry struct {
	Term    int
	Command interface{}
}

type Saved struct {
	Term, VotedFor int
	First          int // the index of Log[0], which only has a term
	Log            []Entry
}

type Raft struct {
	mu sync.Mutex
	Saved
	peers           []*labrpc.ClientEnd
	persister       *Persister
	snapshot        []byte
	me, votes       int
	isLeader        bool
	deadline        time.Time
	voteFor         int         // a copy of VotedFor, or with a mistake never used
	agreed, applied int         // the adapter must take neither for the commit index: their names do not say so
	shape           interface{} // see shapes.go
	next, match     []int
}

type Args struct {
	Term, From, Index, IndexTerm, Commit int
	Entries                              []Entry
	Snapshot                             []byte
}

type Reply struct {
	Term int
	OK   bool
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rand.Seed(time.Now().UnixNano())
	rf := &Raft{peers: peers, me: me, persister: persister, snapshot: persister.ReadSnapshot()}
	if gob.NewDecoder(bytes.NewReader(persister.ReadRaftState())).Decode(&rf.Saved) != nil {
		rf.Saved = Saved{VotedFor: -1, Log: []Entry{{}}}
	}
	rf.agreed = rf.First
	rf.waitForLeader()
	go rf.campaignWhenDue()
	go rf.poll(rf.sendEntries)
	go rf.poll(rf.commit)
	go rf.applyCommitted(applyCh)
	return rf
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !has("unused-field") {
		rf.voteFor = rf.VotedFor
	}
	rf.shape = rf.copyInShape()
	return rf.Term, rf.isLeader
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	if !rf.isLeader && has("keeps-lock") {
		return 0, 0, false
	}
	defer rf.mu.Unlock()
	if rf.isLeader {
		rf.Log = append(rf.Log, Entry{rf.Term, hidden(command)})
		rf.persist()
	} else if has("panics") {
		_ = rf.Log[rf.last()+1]
	}
	return rf.last(), rf.Term, rf.isLeader
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.First && !has("no-part-d") {
		rf.Log, rf.First, rf.snapshot = rf.Log[index-rf.First:], index, snapshot
		rf.persist()
	}
}

func (rf *Raft) RequestVote(args *Args, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.checkTerm(args.Term)
	own := rf.termAt(rf.last())
	isUpToDate := args.IndexTerm > own || args.IndexTerm == own && args.Index >= rf.last()
	*reply = Reply{rf.Term, args.Term == rf.Term && isUpToDate && (rf.VotedFor == -1 || rf.VotedFor == args.From)}
	if reply.OK {
		rf.VotedFor = args.From
		rf.waitForLeader()
		if !has("forgets-vote") {
			rf.persist()
		}
	}
}

func (rf *Raft) AppendEntries(args *Args, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.checkTerm(args.Term)
	if reply.Term = rf.Term; args.Term < rf.Term {
		return
	}
	rf.waitForLeader()
	defer rf.persist()
	rf.VotedFor = args.From // does no harm, and is not a vote
	if args.Index >= rf.First && (args.Index > rf.last() || rf.termAt(args.Index) != args.IndexTerm) {
		if args.Snapshot == nil {
			return
		}
		rf.First, rf.Log, rf.snapshot = args.Index, []Entry{{Term: args.IndexTerm}}, args.Snapshot
	}
	for offset, entry := range args.Entries {
		if index := args.Index + 1 + offset; index > rf.First && (index > rf.last() || rf.termAt(index) != entry.Term) {
			rf.Log = append(rf.Log[:index-rf.First], entry)
		}
	}
	for rf.agreed < args.Commit && rf.agreed < args.Index+len(args.Entries) {
		rf.agreed++
	}
	reply.OK = true
}

func (rf *Raft) campaignWhenDue() {
	for {
		rf.mu.Lock()
		if time.Now().After(rf.deadline) {
			if rf.waitForLeader(); !rf.isLeader {
				rf.campaign()
			}
		}
		deadline := rf.deadline
		rf.mu.Unlock()
		time.Sleep(time.Until(deadline))
	}
}

func (rf *Raft) campaign() {
	rf.Term, rf.VotedFor, rf.votes = rf.Term+1, rf.me, 1
	rf.persist()
	fmt.Print("campaigns, ")
	for peer := range rf.peers {
		rf.call(peer, "Raft.RequestVote", Args{Index: rf.last(), IndexTerm: rf.termAt(rf.last())}, func(ok bool) {
			if !ok {
				return
			}
			if rf.votes++; rf.votes == len(rf.peers)/2+1 {
				rf.isLeader, rf.next, rf.match = true, make([]int, len(rf.peers)), make([]int, len(rf.peers))
				for each := range rf.next {
					rf.next[each] = rf.last() + 1
				}
				rf.sendEntries()
			}
		})
	}
}

func (rf *Raft) poll(asLeader func()) {
	for range time.Tick(100 * time.Millisecond) {
		rf.mu.Lock()
		if rf.isLeader {
			asLeader()
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) sendEntries() {
	for peer := range rf.peers {
		peer, args, last := peer, Args{Index: rf.next[peer] - 1, Commit: rf.agreed}, rf.last()
		if args.Index <= rf.First {
			args.Index, args.Snapshot = rf.First, rf.snapshot
		}
		args.IndexTerm, args.Entries = rf.termAt(args.Index), append([]Entry{}, rf.Log[args.Index-rf.First+1:]...)
		rf.call(peer, "Raft.AppendEntries", args, func(ok bool) {
			if !ok {
				rf.next[peer] = rf.match[peer] + 1
			} else if last > rf.match[peer] {
				rf.match[peer], rf.next[peer] = last, last+1
			}
		})
	}
}

func (rf *Raft) commit() {
	for index := rf.last(); index > rf.agreed && rf.termAt(index) == rf.Term; index-- {
		holders := 1
		for _, match := range rf.match {
			if match >= index {
				holders++
			}
		}
		if holders > len(rf.peers)/2 {
			rf.agreed = index
		}
	}
}

func (rf *Raft) applyCommitted(applyCh chan ApplyMsg) {
	for {
		var message ApplyMsg
		rf.mu.Lock()
		if rf.applied < rf.First {
			rf.applied = rf.First
			message = ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.First, SnapshotTerm: rf.Log[0].Term}
			if has("wrong-snapshot-index") {
				message.SnapshotIndex++
			} else if has("empty-snapshot") {
				message.Snapshot = nil
			}
		} else if rf.applied < rf.agreed && rf.applied < rf.last() {
			rf.applied++
			message = ApplyMsg{CommandValid: true, Command: revealed(rf.Log[rf.applied-rf.First].Command), CommandIndex: rf.applied}
		}
		rf.mu.Unlock()
		if message.CommandValid || message.SnapshotValid {
			rf.send(applyCh, message)
		} else {
			time.Sleep(20 * time.Millisecond)
		}
	}
}

func (rf *Raft) send(applyCh chan ApplyMsg, message ApplyMsg) {
	if has("skips-entry") && message.CommandIndex == 1 {
		return
	}
	applyCh <- message
	goesBack := has("goes-back") && message.CommandIndex == 4
	if goesBack {
		applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.First}
	}
	if has("applies-twice") || goesBack && has("repeats") {
		applyCh <- message
	}
}

// Calls `then` with the lock, if the reply comes in the same term.
func (rf *Raft) call(peer int, method string, args Args, then func(ok bool)) {
	args.Term, args.From = rf.Term, rf.me
	go func() {
		var reply Reply
		if peer == rf.me {
			return
		}
		if !rf.peers[peer].Call(method, &args, &reply) {
			fmt.Print("no reply, ")
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		if rf.checkTerm(reply.Term); rf.Term == args.Term {
			then(reply.OK)
		}
	}()
}

func (rf *Raft) checkTerm(term int) {
	if term > rf.Term {
		rf.Term, rf.VotedFor, rf.isLeader = term, -1, false
		rf.persist()
	}
}

func (rf *Raft) waitForLeader() {
	rf.deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

func (rf *Raft) persist() {
	var state bytes.Buffer
	gob.NewEncoder(&state).Encode(rf.Saved)
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) last() int            { return rf.First + len(rf.Log) - 1 }
func (rf *Raft) termAt(index int) int { return rf.Log[index-rf.First].Term }

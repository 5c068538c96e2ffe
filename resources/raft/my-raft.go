// Raft in one file: it keeps the same map of keys and values on several nodes. Change it, then build and test it:
//
//	go build my-raft.go
//	dingo-sandbox raft test --exec ./my-raft
//
// The program calls one function for each input: NewRaft, Timer, Message or Request. The function answers through
// r.node: Send, Save, SetTimer, StopTimer, Reply, Refuse. Messages can get lost, come late or arrive twice. The power
// can fail between any two of these calls, and then only what was saved remains.
// Sections are those of the Raft paper, "In Search of an Understandable Consensus Algorithm".
//
// The same inputs must give the same outputs: use no clock and no goroutines, and do not send in a loop over a map.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

type Raft struct {
	node        *Node   // node.Name is this node, node.Peers are the others
	term        int     // grows with each election
	votedFor    Name    // who got its vote in this term
	log         []Entry // entry 1 is log[0]
	role        string
	leader      Name
	votes       map[Name]bool // of a candidate: who has voted for it
	nextIndex   map[Name]int  // of a leader: the entry that each peer gets next
	matchIndex  map[Name]int  // of a leader: the last entry that each peer has confirmed
	commitIndex int           // entries up to here will never change
	applied     int           // entries up to here have changed data
	data        map[string]string
	waiting     map[int]bool // ids of the requests that this node must answer
}

type Entry struct {
	Term    int     `json:"term"`
	Command Command `json:"command"`
}

// Saved survives a power cut.
type Saved struct {
	Term     int     `json:"term"`
	VotedFor Name    `json:"votedFor"`
	Log      []Entry `json:"log"`
}

// NewRaft is called at each start, also after a power cut.
func NewRaft(node *Node) *Raft {
	saved := decode[Saved](node.Saved)
	r := &Raft{
		node:       node,
		term:       saved.Term,
		votedFor:   saved.VotedFor,
		log:        append([]Entry{}, saved.Log...), // not nil, which would be null in JSON
		role:       "follower",
		nextIndex:  map[Name]int{},
		matchIndex: map[Name]int{},
		data:       map[string]string{},
		waiting:    map[int]bool{},
	}
	r.waitForLeader()
	return r
}

func (r *Raft) Timer(name string) {
	switch name {
	case "election":
		r.campaign()
	case "heartbeat":
		r.sendToAll()
	}
}

// Header is the beginning of each message.
type Header struct {
	Type string `json:"type"`
	Term int    `json:"term"`
}

func (r *Raft) Message(from Name, message json.RawMessage) {
	header := decode[Header](message)
	r.checkTerm(header.Term)
	switch header.Type {
	case "ask-vote":
		r.askVote(from, decode[AskVote](message))
	case "vote":
		r.vote(from, decode[Vote](message))
	case "entries":
		r.entries(from, decode[Entries](message))
	case "entries-answer":
		r.entriesAnswer(from, decode[EntriesAnswer](message))
	}
}

// Request is called when a client wants to get, put or append. Even a get goes through the log: this node may no
// longer be the leader.
func (r *Raft) Request(command Command) {
	if r.role != "leader" {
		r.node.Refuse(command.ID, r.leader)
		return
	}
	r.log = append(r.log, Entry{r.term, command})
	r.save()
	r.waiting[command.ID] = true
	r.sendToAll()
}

// Show returns what the program checks and draws.
func (r *Raft) Show() Fields {
	return Fields{"role": r.role, "term": r.term, "votedFor": r.votedFor, "log": r.log, "commitIndex": r.commitIndex}
}

// ---- Elections (section 5.2)

type AskVote struct {
	Header
	LastIndex int `json:"lastIndex"`
	LastTerm  int `json:"lastTerm"`
}

type Vote struct {
	Header
	Granted bool `json:"granted"`
}

// The time is random, so that nodes rarely campaign at the same moment.
func (r *Raft) waitForLeader() {
	r.node.SetTimer("election", 150, 300)
}

// It has not heard from a leader for too long.
func (r *Raft) campaign() {
	r.term++
	r.role = "candidate"
	r.leader = none
	r.votedFor = r.node.Name
	r.votes = map[Name]bool{r.node.Name: true}
	r.save()
	lastIndex := len(r.log)
	for _, peer := range r.node.Peers {
		r.node.Send(peer, AskVote{Header{"ask-vote", r.term}, lastIndex, r.termAt(lastIndex)})
	}
	r.waitForLeader()
}

// Called first for each message, with the term of its sender.
func (r *Raft) checkTerm(term int) {
	if term <= r.term {
		return
	}
	r.term = term
	r.votedFor = none
	r.save()
	r.follow(none)
}

// A candidate asks for this node's vote.
func (r *Raft) askVote(from Name, m AskVote) {
	free := r.votedFor == none || r.votedFor == from
	granted := m.Term == r.term && free && r.isUpToDate(m.LastIndex, m.LastTerm)
	if granted {
		r.votedFor = from
		r.save()
	}
	r.node.Send(from, Vote{Header{"vote", r.term}, granted})
	if granted {
		r.waitForLeader()
	}
}

// Whether a candidate's log, which ends with this index and term, is at least as new as this node's (section 5.4.1).
func (r *Raft) isUpToDate(lastIndex, lastTerm int) bool {
	ownTerm := r.termAt(len(r.log))
	return lastTerm > ownTerm || (lastTerm == ownTerm && lastIndex >= len(r.log))
}

// The answer to "ask-vote" arrives.
func (r *Raft) vote(from Name, m Vote) {
	if r.role != "candidate" || m.Term != r.term || !m.Granted {
		return
	}
	r.votes[from] = true
	if r.isMajority(len(r.votes)) {
		r.lead()
	}
}

func (r *Raft) lead() {
	r.role = "leader"
	r.leader = r.node.Name
	for _, peer := range r.node.Peers {
		r.nextIndex[peer] = len(r.log) + 1
		r.matchIndex[peer] = 0
	}
	r.node.StopTimer("election")
	r.sendToAll()
}

// The leader is none if it is not known yet.
func (r *Raft) follow(leader Name) {
	if r.role == "leader" {
		r.node.StopTimer("heartbeat")
		r.waitForLeader()
	}
	r.role = "follower"
	r.leader = leader
}

// ---- Copying the log (section 5.3)

type Entries struct {
	Header
	PrevIndex   int     `json:"prevIndex"`
	PrevTerm    int     `json:"prevTerm"`
	Entries     []Entry `json:"entries"`
	CommitIndex int     `json:"commitIndex"`
}

type EntriesAnswer struct {
	Header
	OK    bool `json:"ok"`
	Index *int `json:"index,omitempty"` // nil if the entries came from an earlier term
}

// Also without new entries: that keeps the others from campaigning.
func (r *Raft) sendToAll() {
	for _, peer := range r.node.Peers {
		r.sendEntries(peer)
	}
	r.node.SetTimer("heartbeat", 50, 50)
}

func (r *Raft) sendEntries(peer Name) {
	prevIndex := r.nextIndex[peer] - 1
	entries := r.log[prevIndex:]
	r.node.Send(peer, Entries{Header{"entries", r.term}, prevIndex, r.termAt(prevIndex), entries, r.commitIndex})
}

// A leader sends the entries that follow entry PrevIndex in its log.
func (r *Raft) entries(from Name, m Entries) {
	if m.Term < r.term {
		r.node.Send(from, EntriesAnswer{Header{"entries-answer", r.term}, false, nil})
		return
	}
	r.follow(from)
	r.waitForLeader()
	ok := r.addEntries(m.PrevIndex, m.PrevTerm, m.Entries)
	index := m.PrevIndex
	if ok && len(m.Entries) > 0 {
		index += len(m.Entries)
		r.save()
	}
	r.node.Send(from, EntriesAnswer{Header{"entries-answer", r.term}, ok, &index})
	if ok {
		// Entries after index may differ from the leader's.
		r.commit(min(m.CommitIndex, index))
	}
}

// Puts the leader's entries into the log, after entry prevIndex. Returns false if they do not fit there.
func (r *Raft) addEntries(prevIndex, prevTerm int, entries []Entry) bool {
	if r.termAt(prevIndex) != prevTerm {
		return false
	}
	for offset, entry := range entries {
		index := prevIndex + 1 + offset
		if r.termAt(index) != entry.Term {
			r.log = append(r.log[:index-1], entry)
		}
	}
	return true
}

// If OK, the follower has the leader's entries up to Index. Otherwise it lacks entry Index, or has another one.
func (r *Raft) entriesAnswer(from Name, m EntriesAnswer) {
	if r.role != "leader" || m.Term != r.term || m.Index == nil {
		return
	}
	index := *m.Index
	if m.OK {
		r.matchIndex[from] = max(r.matchIndex[from], index)
		r.nextIndex[from] = r.matchIndex[from] + 1
		r.commitSaved()
	} else if index == r.nextIndex[from]-1 {
		r.nextIndex[from] = index
		r.sendEntries(from)
	}
}

// ---- Committing (sections 5.3 and 5.4.2)

func (r *Raft) commitSaved() {
	for index := len(r.log); index > r.commitIndex; index-- {
		if r.mayCommit(index) {
			r.commit(index)
			return
		}
	}
}

// Whether the leader may commit this entry, and with it all before it.
func (r *Raft) mayCommit(index int) bool {
	return r.termAt(index) == r.term && r.isOnMajority(index)
}

// Whether the leader knows that a majority has saved this entry of its log.
func (r *Raft) isOnMajority(index int) bool {
	count := 1
	for _, peer := range r.node.Peers {
		if r.matchIndex[peer] >= index {
			count++
		}
	}
	return r.isMajority(count)
}

func (r *Raft) commit(index int) {
	r.commitIndex = max(r.commitIndex, index)
	for r.applied < r.commitIndex {
		command := r.log[r.applied].Command
		r.applied++
		before := r.data[command.Key]
		switch command.Op {
		case "put":
			r.data[command.Key] = command.Value
		case "append":
			r.data[command.Key] = before + command.Value
		}
		if r.waiting[command.ID] {
			delete(r.waiting, command.ID)
			r.node.Reply(command.ID, before)
		}
	}
}

// ---- Helpers

func (r *Raft) save() {
	r.node.Save(Saved{r.term, r.votedFor, r.log})
}

// 0 for index 0, which comes before the first entry. -1 after the last entry.
func (r *Raft) termAt(index int) int {
	if index == 0 {
		return 0
	}
	if index > len(r.log) {
		return -1
	}
	return r.log[index-1].Term
}

// Whether count nodes are more than half of all.
func (r *Raft) isMajority(count int) bool {
	return count > (len(r.node.Peers)+1)/2
}

// ---- The connection to the program: a line of JSON for each input, and one for its answer. You need not change it.

// Name is that of a node, such as "S1".
type Name string

const none Name = ""

func (name Name) MarshalJSON() ([]byte, error) {
	if name == none {
		return []byte("null"), nil
	}
	return json.Marshal(string(name))
}

// Command is a client's request. Op is "get", "put" or "append".
type Command struct {
	ID    int    `json:"id"`
	Op    string `json:"op"`
	Key   string `json:"key"`
	Value string `json:"value,omitempty"`
}

// Fields become a JSON object.
type Fields map[string]any

// Node collects the outputs of one node.
type Node struct {
	Name    Name
	Peers   []Name
	Saved   json.RawMessage
	Random  *rand.Rand // random numbers that repeat when the run does
	outputs []json.RawMessage
}

func (n *Node) Send(to Name, message any) { n.add("send", Fields{"to": to, "message": message}) }
func (n *Node) Save(values any)           { n.add("save", Fields{"values": values}) }
func (n *Node) SetTimer(name string, leastMs, mostMs int) {
	n.add("setTimer", Fields{"name": name, "ms": []int{leastMs, mostMs}})
}
func (n *Node) StopTimer(name string)      { n.add("stopTimer", Fields{"name": name}) }
func (n *Node) Reply(id int, value string) { n.add("reply", Fields{"id": id, "value": value}) }
func (n *Node) Refuse(id int, leader Name) { n.add("refuse", Fields{"id": id, "leader": leader}) }

func (n *Node) add(kind string, output Fields) {
	caller, file, line, _ := runtime.Caller(2)
	if strings.HasSuffix(runtime.FuncForPC(caller).Name(), ".save") {
		_, file, line, _ = runtime.Caller(3) // The line that calls Raft.save says more than the one in it.
	}
	output["type"], output["at"] = kind, fmt.Sprintf("%s:%d", filepath.Base(file), line)
	encoded, err := json.Marshal(output) // Now, because the node may still change these values.
	must(err)
	n.outputs = append(n.outputs, encoded)
}

func decode[T any](encoded json.RawMessage) (value T) {
	must(json.Unmarshal(encoded, &value))
	return value
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	inputs, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // So you can use fmt.Println.
	rafts := map[Name]*Raft{}
	for {
		var input struct {
			Type, Name     string
			Node, From     Name
			Peers          []Name
			Seed           int64
			Saved, Message json.RawMessage
			Command        Command
		}
		err := inputs.Decode(&input)
		if err == io.EOF {
			return
		}
		must(err)
		r := rafts[input.Node]
		switch input.Type {
		case "start":
			random := rand.New(rand.NewSource(input.Seed))
			r = NewRaft(&Node{Name: input.Node, Peers: input.Peers, Saved: input.Saved, Random: random})
			rafts[input.Node] = r
		case "timer":
			r.Timer(input.Name)
		case "message":
			r.Message(input.From, input.Message)
		case "request":
			r.Request(input.Command)
		}
		must(answers.Encode(Fields{"outputs": r.node.outputs, "show": r.Show()}))
		r.node.outputs = nil
	}
}

// Runs etcd's Raft library (go.etcd.io/raft/v3, 3.6 or later) with a map of keys and values. In a folder of its own:
//
//	go mod init etcd-adapter && go mod tidy
//	go build
//	dingo-sandbox raft test --exec ./etcd-adapter
//
// To test how you use the library, put your settings into config, and your Ready loop into handleReady. To test a fork:
//
//	go mod edit -replace go.etcd.io/raft/v3=../my-fork && go mod tidy
//
// Messages can get lost, come late or arrive twice. The power can fail between any two calls of save, send and reply,
// and then only what was saved remains. The log is never compacted, and the members never change.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strconv"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

const electionTicks = 10

// Node is one server. Its id is the number in its name: 1 for S1.
type Node struct {
	raw     *raft.RawNode
	storage *raft.MemoryStorage
	saved   []Entry // the log on disk
	data    map[string]string
	applied uint64
	waiting map[int]bool // ids of the requests that this node must answer
	reads   []Read       // those that wait until their index is applied
	outputs []Fields
}

// Read is a get that may be answered when the entries up to Index are applied.
type Read struct {
	Index   uint64
	Command Command
}

// ---- How the library is used. Change this part.

func config(id uint64, storage raft.Storage) *raft.Config {
	return &raft.Config{
		ID:              id,
		Storage:         storage,
		ElectionTick:    electionTicks,
		HeartbeatTick:   1,
		MaxSizePerMsg:   math.MaxUint64,
		MaxInflightMsgs: 256,
		PreVote:         false,
		CheckQuorum:     false,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}, // os.Stderr shows the library's log
	}
}

// handleReady is called after each input.
func (n *Node) handleReady() {
	for n.raw.HasReady() {
		rd := n.raw.Ready()
		n.save(rd.HardState, rd.Entries)
		must(n.storage.Append(rd.Entries))
		n.send(rd.Messages)
		for _, entry := range entriesOf(rd.CommittedEntries) {
			n.apply(entry)
		}
		for _, state := range rd.ReadStates {
			n.reads = append(n.reads, Read{state.Index, decode[Command](state.RequestCtx)})
		}
		for len(n.reads) > 0 && n.reads[0].Index <= n.applied {
			n.reply(n.reads[0].Command.ID, n.data[n.reads[0].Command.Key])
			n.reads = n.reads[1:]
		}
		n.raw.Advance(rd)
	}
}

// request is called when a client wants to get, put or append.
func (n *Node) request(command Command) {
	n.waiting[command.ID] = true
	status := n.raw.BasicStatus()
	switch {
	case status.RaftState != raft.StateLeader:
		// A follower could forward it, but a forwarded write that arrives twice would be applied twice.
		n.refuse(command.ID, status.Lead)
	case command.Op == "get":
		n.raw.ReadIndex(encode(command))
	case n.raw.Propose(encode(command)) != nil:
		n.refuse(command.ID, raft.None)
	}
}

func (n *Node) apply(entry Entry) {
	n.applied = entry.Index
	if entry.Command == nil { // A new leader appends an empty entry.
		return
	}
	command := decode[Command](entry.Command)
	switch command.Op {
	case "put":
		n.data[command.Key] = command.Value
	case "append":
		n.data[command.Key] += command.Value
	}
	n.reply(command.ID, "")
}

// ---- Starting, and time

// Disk is what survives a power cut.
type Disk struct {
	HardState HardState `json:"hardState"`
	Log       []Entry   `json:"log"`
}

// start is called at each start, also after a power cut. The map is rebuilt from the log.
func start(name string, peers []string, disk Disk) *Node {
	n := &Node{storage: raft.NewMemoryStorage(), saved: disk.Log, data: map[string]string{}, waiting: map[int]bool{}}
	must(call(n.storage.SetHardState, disk.HardState))
	must(call(n.storage.Append, libraryEntries(disk.Log)))
	var err error
	n.raw, err = raft.NewRawNode(config(idOf(name), n.storage))
	must(err)
	// Unlike Bootstrap, this leaves the log empty.
	for _, member := range append(peers, name) {
		n.raw.ApplyConfChange(convert[*raftpb.ConfChange](Fields{"type": 0, "node_id": idOf(member)}))
	}
	return n
}

// timer lets time pass. The library draws its election timeout from a generator that has no seed. So a node that does
// not lead gets no ticks until the program's timer ends, and then enough ticks to campaign. The number that the
// library has drawn makes no difference, and runs have no steps that only count.
func (n *Node) timer(name string) {
	n.raw.Tick()
	for ticks := 1; name == "election" && !n.raw.HasReady() && ticks < 2*electionTicks; ticks++ {
		n.raw.Tick()
	}
}

// setTimers restarts the election timer when the library restarts its own count of ticks.
func (n *Node) setTimers(input Input, before, now State) {
	leads, led := now.Role == "leader", before.Role == "leader"
	if leads && !led {
		n.add("stopTimer", Fields{"name": "election"})
	} else if led && !leads {
		n.add("stopTimer", Fields{"name": "heartbeat"})
	}
	isFromLeader := input.Type == "message" && idOf(input.From) == n.raw.BasicStatus().Lead
	isNew := input.Type == "timer" || now.Role != before.Role
	if leads && isNew {
		n.add("setTimer", Fields{"name": "heartbeat", "ms": []int{50, 50}})
	} else if !leads && (isNew || isFromLeader || now.HardState != before.HardState) {
		n.add("setTimer", Fields{"name": "election", "ms": []int{150, 300}})
	}
}

// ---- Disk, network and clients

// save writes a raftpb.HardState and a slice of raftpb.Entry at once, as etcd's wal.Save does. Each may be empty.
func (n *Node) save(hardState, entries any) {
	values := Fields{}
	if state := convert[HardState](hardState); state != (HardState{}) {
		values["hardState"] = state
	}
	if added := entriesOf(entries); len(added) > 0 {
		kept := added[0].Index - 1
		n.saved = append(n.saved[:kept:kept], added...) // a copy: an earlier output may have the old log
		values["log"] = n.saved
	}
	if len(values) > 0 {
		n.add("save", Fields{"values": values})
	}
}

// send takes a slice of raftpb.Message. Runs show them without their empty fields, and with readable entries.
func (n *Node) send(messages any) {
	for _, message := range convert[[]Fields](messages) {
		to := nameOf(uint64(message["to"].(float64)))
		message["type"] = raftpb.MessageType(message["type"].(float64)).String()
		if message["entries"] != nil {
			message["entries"] = entriesOf(message["entries"])
		}
		maps.DeleteFunc(message, func(field string, value any) bool {
			return field == "from" || field == "to" || value == nil || value == false || value == 0.0
		})
		n.add("send", Fields{"to": to, "message": message})
	}
}

func (n *Node) receive(input Input) {
	message := decode[Fields](input.Message)
	message["from"], message["to"] = idOf(input.From), idOf(input.Node)
	message["entries"] = libraryEntries(decode[struct{ Entries []Entry }](input.Message).Entries)
	if err := call(n.raw.Step, message); err != raft.ErrProposalDropped {
		must(err)
	}
}

// reply does nothing if another node got the request, or if it has its answer.
func (n *Node) reply(id int, value string) {
	if n.waiting[id] {
		delete(n.waiting, id)
		n.add("reply", Fields{"id": id, "value": value})
	}
}

func (n *Node) refuse(id int, leader uint64) {
	delete(n.waiting, id)
	n.add("refuse", Fields{"id": id, "leader": nameOf(leader)})
}

// add notes an output, with the line that called save, send, reply or refuse.
func (n *Node) add(kind string, output Fields) {
	_, file, line, _ := runtime.Caller(2)
	output["type"], output["at"] = kind, fmt.Sprintf("%s:%d", filepath.Base(file), line)
	n.outputs = append(n.outputs, output)
}

// ---- The library's types. Its fields are values in 3.6 and pointers in 3.7, but their JSON is the same.

type HardState struct {
	Term   uint64 `json:"term"`
	Vote   uint64 `json:"vote"`
	Commit uint64 `json:"commit"`
}

// Entry is a raftpb.Entry whose data is readable.
type Entry struct {
	Index   uint64          `json:"index"`
	Term    uint64          `json:"term"`
	Command json.RawMessage `json:"command,omitempty"`
}

type libraryEntry struct {
	Index, Term uint64
	Data        []byte
}

func entriesOf(entries any) (readable []Entry) {
	for _, entry := range convert[[]libraryEntry](entries) {
		readable = append(readable, Entry{entry.Index, entry.Term, entry.Data})
	}
	return readable
}

func libraryEntries(readable []Entry) (entries []libraryEntry) {
	for _, entry := range readable {
		entries = append(entries, libraryEntry{entry.Index, entry.Term, entry.Command})
	}
	return entries
}

type State struct {
	HardState
	Role string
}

func (n *Node) state() State {
	status := n.raw.BasicStatus()
	roles := map[raft.StateType]string{raft.StateFollower: "follower", raft.StateLeader: "leader"}
	role, isKnown := roles[status.RaftState]
	if !isKnown {
		role = "candidate" // also before a pre-vote
	}
	return State{convert[HardState](status.HardState), role}
}

// call converts the argument to the type that this version of the library wants.
func call[T any](method func(T) error, argument any) error { return method(convert[T](argument)) }

func convert[T any](value any) T { return decode[T](encode(value)) }

// ---- The connection to the program: a line of JSON for each input, and one for its answer

// Fields become a JSON object.
type Fields map[string]any

// Command is a client's request. Op is "get", "put" or "append".
type Command struct {
	ID    int    `json:"id"`
	Op    string `json:"op"`
	Key   string `json:"key"`
	Value string `json:"value,omitempty"`
}

type Input struct {
	Type, Node, From, Name string
	Peers                  []string
	Saved                  Disk
	Message                json.RawMessage
	Command                Command
}

func idOf(name string) uint64 {
	id, err := strconv.ParseUint(name[1:], 10, 64)
	must(err)
	return id
}

// nameOf returns nil for raft.None.
func nameOf(id uint64) any {
	if id == raft.None {
		return nil
	}
	return fmt.Sprintf("S%d", id)
}

func encode(value any) []byte {
	encoded, err := json.Marshal(value)
	must(err)
	return encoded
}

func decode[T any](encoded []byte) (value T) {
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
	nodes, states := map[string]*Node{}, map[string]State{}
	for {
		var input Input
		err := inputs.Decode(&input)
		if err == io.EOF {
			return
		}
		must(err)
		n := nodes[input.Node]
		switch input.Type {
		case "start":
			n = start(input.Node, input.Peers, input.Saved)
			nodes[input.Node], states[input.Node] = n, State{}
		case "timer":
			n.timer(input.Name)
		case "message":
			n.receive(input)
		case "request":
			n.request(input.Command)
		}
		n.handleReady()
		now := n.state()
		n.setTimers(input, states[input.Node], now)
		states[input.Node] = now
		show := Fields{"role": now.Role, "term": now.Term, "votedFor": nameOf(now.Vote), "commitIndex": now.Commit}
		show["log"] = append([]Entry{}, n.saved...)
		must(answers.Encode(Fields{"outputs": n.outputs, "show": show}))
		n.outputs = nil
	}
}

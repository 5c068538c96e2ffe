//go:build dingo && go1.22

// Lets DingoDB Store Sandbox test a solution of the lab "Raft" of MIT 6.5840 (6.824), unchanged. Needs Go 1.25 or later.
// `raft new --mit DIR` puts this file beside raft.go, as dingo_test.go. The course's own tests ignore it. In that folder:
//
//	go test -c -vet=off -tags dingo -ldflags=-checklinkname=0 -o dingo-raft
//	dingo-sandbox raft test --exec ./dingo-raft
//	dingo-sandbox raft test --exec "./dingo-raft --snapshots"   (also calls Snapshot, for part D)
//	./dingo-raft --fields                                       (prints which of your fields it reads)
//
// S1 is your server 0. Each server runs in a bubble of testing/synctest: goroutines, locks and time.Sleep work as usual,
// but time passes only at the timer "tick". The course's types are found by reflection, so the file fits all years.
// Its names begin with "dingo", because it shares a package with yours.
package raft

import (
	"bytes"
	cryptorand "crypto/rand"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	mathrand "math/rand"
	mathrand2 "math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	runtimedebug "runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unsafe"
)

// The names of the fields of your Raft that the checks read. If --fields misses one, put its name first. A * matches any
// text, case does not matter, and the field may be in a struct inside Raft. An empty list hides the field.
var (
	dingoVoteNames   = []string{"vote*For", "votedTo", "vote*ForId", "votedId", "voted", "vote"}
	dingoLogNames    = []string{"log", "logs", "*entries", "*"}
	dingoCommitNames = []string{"commitIndex", "commitIdx", "*commit*"}
)

const (
	dingoCallTimeout   = time.Second // then a Call without a reply returns false
	dingoShortTick     = 100 * time.Millisecond
	dingoLongTick      = 400 * time.Millisecond
	dingoSnapshotEvery = 3 // entries
)

// ---- The JSON lines

type dingoCommand struct {
	ID    int    `json:"id"`
	Op    string `json:"op"`
	Key   string `json:"key"`
	Value string `json:"value,omitempty"`
}

type dingoDisk struct {
	State    []byte `json:"state"`
	Snapshot []byte `json:"snapshot"`
}

type dingoMessage struct {
	Type  string          `json:"type"`
	Args  json.RawMessage `json:"args,omitempty"`
	Reply json.RawMessage `json:"reply,omitempty"`
	Call  string          `json:"call"`
	Gob   []byte          `json:"gob,omitempty"` // only if JSON would change the value
}

type dingoInput struct {
	Node, Type, From string
	Peers            []string
	Saved            dingoDisk
	Seed             int64
	Message          dingoMessage
	Command          dingoCommand
}

type dingoOutput struct {
	Type    string        `json:"type"`
	To      string        `json:"to,omitempty"`
	Message *dingoMessage `json:"message,omitempty"`
	Values  *dingoDisk    `json:"values,omitempty"`
	Name    string        `json:"name,omitempty"`
	Ms      []int64       `json:"ms,omitempty"`
	ID      *int          `json:"id,omitempty"`
	Value   *string       `json:"value,omitempty"`
	At      string        `json:"at,omitempty"`
}

type dingoEntry struct {
	Term    int           `json:"term"`
	Command *dingoCommand `json:"command,omitempty"`
}

type dingoAnswer struct {
	Outputs []dingoOutput  `json:"outputs"`
	Show    map[string]any `json:"show"`
}

func dingoFail(format string, values ...any) {
	fmt.Fprintf(os.Stderr, "\n"+format+"\n", values...)
	os.Exit(1)
}

func dingoCheck(err error) {
	if err != nil {
		dingoFail("dingo_test.go: %v", err)
	}
}

// ---- Processes
//
// Go cannot end the goroutines of a replaced server, and many solutions ignore Kill. So the servers run in a worker process,
// which makes way for a new one from time to time. It does so when all servers have just started, and leaves those inputs
// in a file.

const dingoStartsPerWorker = 300

var dingoHasSnapshots = slices.Contains(os.Args, "--snapshots")

// Before any init function of the solution can print.
var dingoAnswers = dingoBegin()

// Returns standard output to a worker. The solution's own output goes to standard error.
func dingoBegin() *os.File {
	if os.Getenv("DINGO_STARTS") != "" {
		answers := *os.Stdout
		*os.Stdout = *os.Stderr
		return &answers
	}
	program, err := os.Executable()
	dingoCheck(err)
	file := filepath.Join(os.TempDir(), "dingo-raft-"+cryptorand.Text())
	var starts []byte
	for {
		worker := exec.Command(program, append([]string{"-test.run=^TestDingoWorker$", "--"}, os.Args[1:]...)...)
		// One thread runs goroutines in a fixed order. The defaults of GODEBUG depend on the version in go.mod.
		worker.Env = append(os.Environ(), "GOMAXPROCS=1", "GODEBUG=asynctimerchan=0,randseednop=0")
		worker.Env = append(worker.Env, "DINGO_STARTS="+file, "DINGO_STARTED="+string(starts))
		worker.Stdin, worker.Stdout, worker.Stderr = os.Stdin, os.Stdout, os.Stderr
		if worker.Run() != nil {
			os.Exit(1) // the worker has printed why
		}
		if starts, err = os.ReadFile(file); err != nil {
			os.Exit(0)
		}
		os.Remove(file)
	}
}

func TestDingoWorker(t *testing.T) {
	dingoPrepareRuntime()
	gob.RegisterName("command", dingoCommand{})
	fields, doubts := dingoFindFields(t)
	if slices.Contains(os.Args, "--fields") {
		fmt.Fprint(dingoAnswers, fields, doubts)
		os.Exit(0)
	}
	if os.Getenv("DINGO_STARTED") == "" {
		fmt.Fprint(os.Stderr, doubts)
	}
	servers := map[string]func(dingoInput) dingoAnswer{}
	starts, fresh := 0, map[string]dingoInput{}
	answer := func(input dingoInput) dingoAnswer {
		if input.Type == "start" {
			starts++
			fresh[input.Node] = input
			servers[input.Node] = dingoInBubble(t, &dingoServer{fields: fields})
		}
		if input.Type != "start" || input.Saved.State != nil || input.Saved.Snapshot != nil {
			delete(fresh, input.Node)
		}
		return servers[input.Node](input)
	}
	var started map[string]dingoInput
	json.Unmarshal([]byte(os.Getenv("DINGO_STARTED")), &started)
	for _, input := range started {
		answer(input)
	}
	inputs, answers := json.NewDecoder(os.Stdin), json.NewEncoder(dingoAnswers)
	for count := 1; ; count++ {
		var input dingoInput
		if inputs.Decode(&input) != nil {
			os.Exit(0)
		}
		dingoCheck(answers.Encode(answer(input)))
		isBusy := func(name string) bool { return fresh[name].Node == "" }
		if starts > dingoStartsPerWorker && !isBusy(input.Node) && !slices.ContainsFunc(input.Peers, isBusy) {
			text, _ := json.Marshal(fresh)
			dingoCheck(os.WriteFile(os.Getenv("DINGO_STARTS"), text, 0o600))
			os.Exit(0)
		}
		if count%500 == 0 {
			runtime.GC()
		}
	}
}

// The channels belong to no bubble, so the server's time stands still while it waits for an input.
func dingoInBubble(t *testing.T, s *dingoServer) func(dingoInput) dingoAnswer {
	inputs, answers := make(chan dingoInput), make(chan dingoAnswer)
	go synctest.Test(t, func(*testing.T) {
		for input := range inputs {
			answers <- s.answer(input)
		}
	})
	return func(input dingoInput) dingoAnswer {
		inputs <- input
		return <-answers
	}
}

// ---- Go's runtime. These names are the reason for -checklinkname=0.

//go:linkname dingoWaitReasons runtime.waitReasonStrings
var dingoWaitReasons [32]string

//go:linkname dingoIsIdle runtime.isIdleInSynctest
var dingoIsIdle [32]bool

//go:linkname dingoRand2 math/rand/v2.globalRand
var dingoRand2 *mathrand2.Rand

//go:linkname dingoAcquireBubble internal/synctest.acquire
func dingoAcquireBubble() any

//go:linkname dingoReleaseBubble internal/synctest.release
func dingoReleaseBubble(bubble any)

//go:linkname dingoResetTimer runtime.(*timer).reset
func dingoResetTimer(timer unsafe.Pointer, when, period int64) bool

func dingoPrepareRuntime() {
	// A collection amid an input would change the order of goroutines.
	runtimedebug.SetGCPercent(-1)
	runtimedebug.SetMemoryLimit(1 << 30)
	// Otherwise synctest waits for ever if a goroutine sleeps or calls with a lock that another one wants.
	for reason, name := range dingoWaitReasons {
		if strings.HasPrefix(name, "sync.Mutex.") || strings.HasPrefix(name, "sync.RWMutex.") {
			dingoIsIdle[reason] = true
		}
	}
}

// Lets time pass in this bubble. Timers end one by one, and a little late, as with a real clock. Left to itself, synctest
// ends those of the same moment in random order, and a loop that sleeps until its deadline has passed would spin for ever.
func dingoSleep(duration time.Duration) {
	acquired := dingoAcquireBubble()
	dingoReleaseBubble(acquired)
	bubble := reflect.ValueOf(acquired).Elem()
	heap, goroutine := bubble.FieldByName("timers").FieldByName("heap"), bubble.FieldByName("main").Type().Elem()
	for end := time.Now().UnixNano() + int64(duration); time.Now().UnixNano() < end; synctest.Wait() {
		timers, first := dingoNextTimers(heap, end)
		slices.SortFunc(timers, func(one, other reflect.Value) int {
			return slices.Compare(dingoRank(one, goroutine), dingoRank(other, goroutine))
		})
		when := first + 1
		for _, timer := range timers {
			dingoResetTimer(timer.Addr().UnsafePointer(), when, timer.FieldByName("period").Int())
			when = first + 3
		}
		time.Sleep(time.Until(time.Unix(0, first+2)))
	}
}

// Those that end within 2 ns of the first, and when that is. At most `end`.
func dingoNextTimers(heap reflect.Value, end int64) (timers []reflect.Value, first int64) {
	first = end
	for place := range heap.Len() {
		timer := heap.Index(place).Field(0).Elem()
		when := timer.FieldByName("when").Int()
		if when > 0 && when <= first+2 && (!timer.FieldByName("isChan").Bool() || timer.FieldByName("blocked").Uint() > 0) {
			timers = append(timers, timer)
			if when < first {
				first = when
			}
		}
	}
	return slices.DeleteFunc(timers, func(timer reflect.Value) bool { return timer.FieldByName("when").Int() > first+2 }), first
}

// The beginning of runtime.hchan.
type dingoChannel struct {
	_        [3]uintptr
	_        [2]uint32
	timer    unsafe.Pointer
	_        [3]uintptr
	receiver *struct{ goroutine unsafe.Pointer }
}

// The timer of the older goroutine comes first.
func dingoRank(timer reflect.Value, goroutine reflect.Type) []int64 {
	var id int64
	switch target := timer.FieldByName("arg").Elem(); target.Kind() {
	case reflect.Pointer: // Sleep
		id = int64(target.Elem().FieldByName("goid").Uint())
	case reflect.Chan: // After, Timer, Ticker
		channel := (*dingoChannel)(target.UnsafePointer())
		if channel.timer == timer.Addr().UnsafePointer() && channel.receiver != nil {
			id = int64(reflect.NewAt(goroutine, channel.receiver.goroutine).Elem().FieldByName("goid").Uint())
		}
	case reflect.Func: // AfterFunc
		id = -int64(target.Pointer())
	}
	return []int64{id, timer.FieldByName("period").Int(), timer.FieldByName("when").Int()}
}

// Servers share Go's generators, so each input seeds them again.
func dingoSeed(seed int64) {
	mathrand.Seed(seed)
	var key [32]byte
	mathrand.Read(key[:])
	source := mathrand2.NewChaCha8(key)
	dingoRand2, cryptorand.Reader = mathrand2.New(source), source
}

// Also a private field, so that it can be read and set.
func dingoOpen(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
}

// ---- One server, from a start to the next power cut

type dingoRaft interface {
	Start(command any) (int, int, bool)
	GetState() (int, bool)
}

type dingoPersister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

type dingoCall struct {
	id      string
	replies reflect.Value // labrpc's channel, on which Call waits
	ends    time.Time
}

type dingoServer struct {
	fields         dingoFields
	isInTrial      bool
	names          []string
	me             int
	seed, inputs   int64
	made           chan struct{} // closed when Make has returned
	raft           dingoRaft
	persister      dingoPersister
	tick           time.Duration
	hasHeard       bool // a message has arrived since the last tick
	vote, voteTerm int  // as last read
	hasVoted       bool

	mu       sync.Mutex // for the rest
	outputs  []dingoOutput
	hasSent  bool
	disk     dingoDisk
	calls    []dingoCall
	repeats  map[uint32]int
	waiting  map[int]bool // ids of requests
	store    dingoStore
	previous string     // what the store got last, for an error message
	skipped  int        // the last entry of the snapshot that CondInstallSnapshot has accepted
	accepted dingoPlace // what Start has returned to a leader last
	term     int
	isLeader bool
	isAsking bool // GetState has not returned yet
}

func (s *dingoServer) answer(input dingoInput) dingoAnswer {
	if input.Type == "start" {
		s.seed = input.Seed
		// Many solutions take their seed from the clock.
		time.Sleep(time.Duration(s.seed) * 1001)
	}
	s.inputs++
	dingoSeed(s.seed + s.inputs*1_000_003)
	wasLeader, passed := s.isLeader, time.Duration(0)
	s.hasSent = false
	// A later input must see a later time.
	dingoSleep(time.Microsecond)
	switch input.Type {
	case "start":
		go s.start(input)
	case "message":
		go s.receive(input.From, input.Message)
	case "request":
		go s.request(input.Command)
	case "timer":
		limit := s.tick
		if wasLeader {
			limit = dingoLongTick
		}
		passed = s.pass(limit, func() bool { return s.hasSent })
	}
	synctest.Wait()
	s.askState()
	s.noteSave()
	s.setTick(input.Type, wasLeader, passed)
	outputs := s.outputs
	s.outputs = nil
	return dingoAnswer{outputs, s.show(input)}
}

// A tick lets time pass until the server sends something. A leader gets one tick for each heartbeat. The ticks of other
// servers grow while they hear nothing, so that an election needs only a few steps.
func (s *dingoServer) setTick(input string, wasLeader bool, passed time.Duration) {
	s.hasHeard = s.hasHeard || input == "message"
	switch {
	case input == "timer" && wasLeader && s.isLeader:
		s.tick = passed
	case s.isLeader && !wasLeader:
		s.tick = dingoShortTick / 2
	case input == "timer" && !s.hasHeard && !s.hasSent && !wasLeader:
		if s.tick < dingoLongTick {
			s.tick *= 2
		}
	case input == "timer" || input == "start" || (input == "message" && !s.isLeader && s.tick != dingoShortTick):
		s.tick = dingoShortTick
	default:
		return
	}
	s.hasHeard = s.hasHeard && input != "timer"
	ms := s.tick.Milliseconds()
	s.outputs = append(s.outputs, dingoOutput{Type: "setTimer", Name: "tick", Ms: []int64{ms * 3 / 4, ms * 5 / 4}})
}

func (s *dingoServer) pass(limit time.Duration, isDone func() bool) (passed time.Duration) {
	const step = 10 * time.Millisecond
	for ; passed < limit && (passed == 0 || !isDone()); passed += step {
		dingoSleep(step)
		for len(s.calls) > 0 && time.Now().After(s.calls[0].ends) {
			s.endCall(s.calls[0].id, nil)
			synctest.Wait()
		}
	}
	return passed
}

func (s *dingoServer) start(input dingoInput) {
	s.names = slices.Sorted(slices.Values(append([]string{input.Node}, input.Peers...)))
	s.me = slices.Index(s.names, input.Node)
	s.repeats, s.waiting, s.made = map[uint32]int{}, map[int]bool{}, make(chan struct{})
	s.disk = input.Saved
	s.store, s.previous = dingoStore{Data: map[string]string{}}, "a start without a snapshot in the Persister"
	if len(s.disk.Snapshot) > 0 && dingoHasSnapshots {
		s.restore(s.disk.Snapshot, "has saved")
		s.previous = fmt.Sprintf("a start with a snapshot up to entry %d in the Persister", s.store.Index)
	}
	maker := reflect.ValueOf(Make)
	peers := reflect.MakeSlice(maker.Type().In(0), len(s.names), len(s.names))
	for peer, name := range s.names {
		end := reflect.New(peers.Type().Elem().Elem())
		requests := dingoOpen(end.Elem().FieldByName("ch"))
		requests.Set(reflect.MakeChan(requests.Type(), 0))
		peers.Index(peer).Set(end)
		go s.sendCalls(name, requests)
	}
	persister := reflect.New(maker.Type().In(2).Elem())
	dingoOpen(persister.Elem().FieldByName("raftstate")).SetBytes(s.disk.State)
	dingoOpen(persister.Elem().FieldByName("snapshot")).SetBytes(s.disk.Snapshot)
	s.persister = persister.Interface().(dingoPersister)
	applied := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, maker.Type().In(3).Elem()), 0)
	go s.applyAll(applied)
	s.raft = maker.Call([]reflect.Value{peers, reflect.ValueOf(s.me), persister, applied})[0].Interface().(dingoRaft)
	close(s.made)
}

// GetState needs the solution's lock, so this also finds deadlocks.
func (s *dingoServer) askState() {
	if !s.isAsking {
		s.isAsking = true
		go func() {
			<-s.made
			s.term, s.isLeader = s.raft.GetState()
			s.isAsking = false
		}()
		synctest.Wait()
	}
	mayGoOn := func() bool { return !s.isAsking || len(s.calls) > 0 }
	if !mayGoOn() {
		s.pass(10*time.Second, mayGoOn)
	}
	if !mayGoOn() {
		dingoFail("Deadlock: GetState has not returned for 10 s. The goroutines of this server wait here:\n%s", dingoStacks())
	}
}

// One line for each goroutine of this bubble, with the solution's lines only.
func dingoStacks() string {
	buffer := make([]byte, 64<<20)
	stacks := strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n")
	bubble := regexp.MustCompile(`synctest bubble \d+\b`)
	_, ownFile, _, _ := runtime.Caller(0)
	place := regexp.MustCompile(`\t` + regexp.QuoteMeta(strings.TrimSuffix(ownFile, filepath.Base(ownFile))) + `(\S+:\d+)`)
	var lines []string
	for _, stack := range stacks {
		if bubble.FindString(stack) != bubble.FindString(stacks[0]) {
			continue
		}
		var places []string
		calls, _, _ := strings.Cut(stack, "\ncreated by ")
		for _, match := range place.FindAllStringSubmatch(calls, -1) {
			if !strings.HasPrefix(match[1], filepath.Base(ownFile)) {
				places = append(places, match[1])
			}
		}
		if len(places) > 0 {
			reason := regexp.MustCompile(`\[([^,(\]]*[^,(\] ])`).FindStringSubmatch(stack)[1]
			lines = append(lines, "  "+reason+" at "+strings.Join(places, ", called at "))
		}
	}
	slices.Sort(lines)
	return strings.Join(slices.Compact(lines), "\n")
}

// ---- Disk and network

// The Persister cannot report a save. But only others can notice one, so it is enough to look before each output.
func (s *dingoServer) noteSave() {
	disk := dingoDisk{s.persister.ReadRaftState(), s.persister.ReadSnapshot()}
	if !bytes.Equal(disk.State, s.disk.State) || !bytes.Equal(disk.Snapshot, s.disk.Snapshot) {
		s.disk = disk
		s.outputs = append(s.outputs, dingoOutput{Type: "save", Values: &disk})
	}
}

// The caller holds s.mu. Between two saves, outputs are sorted by receiver, so the order of goroutines matters less.
func (s *dingoServer) emit(output dingoOutput) {
	s.noteSave()
	place := len(s.outputs)
	for place > 0 && s.outputs[place-1].To > output.To {
		place--
	}
	s.outputs = slices.Insert(s.outputs, place, output)
}

// Takes the place of labrpc's network. Go runs it as soon as the caller waits for the reply, before any other goroutine.
func (s *dingoServer) sendCalls(to string, requests reflect.Value) {
	request := reflect.New(requests.Type().Elem()).Elem()
	for {
		received, _ := requests.Recv()
		request.Set(received)
		s.mu.Lock()
		_, name, _ := strings.Cut(request.FieldByName("svcMeth").String(), ".")
		message := dingoMessage{Type: name}
		message.Args, message.Gob = dingoToJSON(request.FieldByName("args").Bytes(), dingoHandler(name).Type.In(1))
		// With the seed, no reply fits a call of another start. With a plain counter, removing one step of a run would
		// change all later messages.
		sum := crc32.ChecksumIEEE(fmt.Appendf(nil, "%d %s %s %s", s.seed, to, name, []byte(message.Args)))
		s.repeats[sum]++
		message.Call = fmt.Sprintf("%08x-%d", sum, s.repeats[sum])
		replies := reflect.ValueOf(dingoOpen(request.FieldByName("replyCh")).Interface())
		s.calls = append(s.calls, dingoCall{message.Call, replies, time.Now().Add(dingoCallTimeout)})
		s.hasSent = true
		s.emit(dingoOutput{Type: "send", To: to, Message: &message})
		s.mu.Unlock()
	}
}

// Without a reply, Call returns false.
func (s *dingoServer) endCall(id string, reply []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	place := slices.IndexFunc(s.calls, func(call dingoCall) bool { return call.id == id })
	if place == -1 {
		return
	}
	replies := s.calls[place].replies
	s.calls = slices.Delete(s.calls, place, place+1)
	result := reflect.New(replies.Type().Elem()).Elem()
	dingoOpen(result.FieldByName("ok")).SetBool(reply != nil)
	dingoOpen(result.FieldByName("reply")).SetBytes(reply)
	replies.Send(result)
}

func dingoHandler(name string) reflect.Method {
	method, exists := reflect.TypeFor[*Raft]().MethodByName(name)
	if !exists || !dingoIsHandler(method) {
		dingoFail("Call names %q, but Raft has no such method with arguments and a reply.", name)
	}
	return method
}

func dingoIsHandler(method reflect.Method) bool {
	return method.Type.NumIn() == 3 && method.Type.In(2).Kind() == reflect.Pointer && method.Type.NumOut() == 0
}

func (s *dingoServer) receive(from string, message dingoMessage) {
	name, isReply := strings.CutSuffix(message.Type, "-reply")
	handler := dingoHandler(name)
	if isReply {
		s.endCall(message.Call, dingoEncode(dingoFromJSON(message.Reply, message.Gob, handler.Type.In(2))))
		return
	}
	<-s.made
	reply := reflect.New(handler.Type.In(2).Elem())
	handler.Func.Call([]reflect.Value{reflect.ValueOf(s.raft), dingoFromJSON(message.Args, message.Gob, handler.Type.In(1)), reply})
	s.mu.Lock()
	defer s.mu.Unlock()
	answer := dingoMessage{Type: name + "-reply", Call: message.Call}
	answer.Reply, answer.Gob = dingoToJSON(dingoEncode(reply), reply.Type())
	file, line := runtime.FuncForPC(handler.Func.Pointer()).FileLine(handler.Func.Pointer())
	s.emit(dingoOutput{Type: "send", To: from, Message: &answer, At: fmt.Sprintf("%s:%d", filepath.Base(file), line)})
}

func dingoEncode(value reflect.Value) []byte {
	var buffer bytes.Buffer
	dingoCheck(gob.NewEncoder(&buffer).EncodeValue(value))
	return buffer.Bytes()
}

var dingoLargeNumber = regexp.MustCompile(`\d{16}`)

// Returns the encoded value, too, if its JSON is not exact.
func dingoToJSON(encoded []byte, kind reflect.Type) (json.RawMessage, []byte) {
	value := dingoFromJSON(nil, encoded, kind).Interface()
	text, err := json.Marshal(value)
	if err != nil || dingoLargeNumber.Match(text) {
		return nil, encoded
	}
	if reflect.DeepEqual(value, dingoFromJSON(text, nil, kind).Interface()) {
		return text, nil
	}
	return text, encoded
}

func dingoFromJSON(text json.RawMessage, encoded []byte, kind reflect.Type) reflect.Value {
	value := reflect.New(kind)
	if encoded != nil {
		dingoCheck(gob.NewDecoder(bytes.NewReader(encoded)).DecodeValue(value))
	} else if json.Unmarshal(text, value.Interface()) == nil {
		dingoRestoreCommands(value)
	}
	return value.Elem()
}

// JSON has made maps of them.
func dingoRestoreCommands(value reflect.Value) {
	switch value.Kind() {
	case reflect.Pointer:
		dingoRestoreCommands(value.Elem())
	case reflect.Struct:
		for field := range value.NumField() {
			dingoRestoreCommands(value.Field(field))
		}
	case reflect.Slice:
		for place := range value.Len() {
			dingoRestoreCommands(value.Index(place))
		}
	case reflect.Interface:
		if !value.CanSet() || value.Elem().Kind() != reflect.Map {
			return
		}
		var command dingoCommand
		if text, _ := json.Marshal(value.Interface()); json.Unmarshal(text, &command) == nil {
			value.Set(reflect.ValueOf(command))
		}
	}
}

// ---- The map of keys and values on top of applyCh

type dingoStore struct {
	Index int
	Data  map[string]string
}

// The trial continues after a mistake, so that the search can show the mistake in a short run.
func (s *dingoServer) reject(format string, values ...any) {
	if !s.isInTrial {
		dingoFail(s.names[s.me]+" "+format, values...)
	}
}

func (s *dingoServer) restore(snapshot []byte, verb string) {
	s.store = dingoStore{Data: map[string]string{}}
	if json.Unmarshal(snapshot, &s.store) != nil {
		s.reject("%s a snapshot that Snapshot was never given: %q.", verb, snapshot)
	}
}

func (s *dingoServer) request(command dingoCommand) {
	<-s.made
	s.mu.Lock()
	s.waiting[command.ID] = true
	s.mu.Unlock()
	index, term, isLeader := s.raft.Start(command)
	s.mu.Lock()
	defer s.mu.Unlock()
	if isLeader {
		s.accepted = dingoPlace{index, term}
		return
	}
	delete(s.waiting, command.ID)
	s.emit(dingoOutput{Type: "refuse", ID: &command.ID})
}

// Like the course's tester, it calls Snapshot before it takes the next message.
func (s *dingoServer) applyAll(applied reflect.Value) {
	for {
		message, isOpen := applied.Recv()
		if !isOpen {
			return
		}
		field := message.FieldByName
		if valid := field("SnapshotValid"); valid.IsValid() && valid.Bool() {
			s.install(dingoInt(field("SnapshotTerm")), dingoInt(field("SnapshotIndex")), field("Snapshot").Bytes())
		} else if field("CommandValid").Bool() && s.apply(dingoInt(field("CommandIndex")), field("Command").Interface()) {
			s.takeSnapshot()
		}
	}
}

func (s *dingoServer) takeSnapshot() {
	if !dingoHasSnapshots || s.store.Index%dingoSnapshotEvery != 0 {
		return
	}
	<-s.made
	// The 2020 lab has no such method.
	if raft, hasMethod := s.raft.(interface{ Snapshot(int, []byte) }); hasMethod {
		snapshot, _ := json.Marshal(s.store)
		raft.Snapshot(s.store.Index, snapshot)
	}
}

// Like the course's tester, it accepts a snapshot that goes back, and then expects the entries after that one again.
func (s *dingoServer) install(term, index int, snapshot []byte) {
	if !dingoHasSnapshots {
		return
	}
	<-s.made
	// The 2021 and 2022 labs ask first.
	if raft, asks := s.raft.(interface{ CondInstallSnapshot(int, int, []byte) bool }); asks {
		if !raft.CondInstallSnapshot(term, index, snapshot) {
			return
		}
		s.skipped = index
	}
	before := s.store.Index
	s.restore(snapshot, "sent on applyCh")
	if index != s.store.Index {
		s.reject("sent a snapshot on applyCh with SnapshotIndex %d, but that snapshot ends with entry %d.", index, s.store.Index)
	}
	s.previous = fmt.Sprintf("a snapshot up to entry %d", index)
	if index < before {
		s.previous = fmt.Sprintf("a snapshot that went back from entry %d to entry %d", before, index)
	}
}

// Returns whether the entry was applied.
func (s *dingoServer) apply(index int, given any) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	// The 2021 tester ignores entries that a snapshot already covers.
	if s.skipped > 0 && index <= s.skipped {
		return false
	}
	if index != s.store.Index+1 {
		s.reject("sent entry %d on applyCh after %s. The next one must be entry %d: a service needs each entry once, and in order.",
			index, s.previous, s.store.Index+1)
		return false
	}
	s.store.Index, s.previous = index, fmt.Sprintf("entry %d", index)
	command, isOurs := given.(dingoCommand)
	before := s.store.Data[command.Key]
	switch command.Op {
	case "put":
		s.store.Data[command.Key] = command.Value
	case "append":
		s.store.Data[command.Key] += command.Value
	}
	if isOurs && s.waiting[command.ID] {
		delete(s.waiting, command.ID)
		s.emit(dingoOutput{Type: "reply", ID: &command.ID, Value: &before})
	}
	return true
}

// ---- What a server shows

func dingoInt(value reflect.Value) int {
	if value.CanUint() {
		return int(value.Uint())
	}
	return int(value.Int())
}

// A copy of the numbers and commands in a Raft, keyed by path, such as "rf.commitIndex". A slice gives a column for each
// field of its elements, such as "rf.log[].Term". The numbers of its first element are also "rf.log[0].Term".
type dingoMemory struct {
	numbers  map[string]int
	columns  map[string][]int
	commands map[string][]*dingoCommand
}

const (
	dingoNoRow    = -1
	dingoMaxDepth = 5 // of structs in structs
)

// All goroutines of the server are blocked, so its fields can be read without its lock.
func (s *dingoServer) memory() dingoMemory {
	memory := dingoMemory{map[string]int{}, map[string][]int{}, map[string][]*dingoCommand{}}
	memory.add(reflect.ValueOf(s.raft), "rf", dingoNoRow)
	return memory
}

func (m dingoMemory) add(value reflect.Value, path string, row int) {
	switch kind := value.Kind(); {
	case value.CanInt() || value.CanUint():
		if row == dingoNoRow {
			m.numbers[path] = dingoInt(value)
			return
		}
		m.columns[path] = dingoWithRow(m.columns[path], row, dingoInt(value))
		if row == 0 {
			m.numbers[strings.Replace(path, "[]", "[0]", 1)] = dingoInt(value)
		}
	case kind == reflect.Interface && row != dingoNoRow:
		m.commands[path] = dingoWithRow(m.commands[path], row, dingoCommandIn(value.Elem()))
		if m.commands[path][row] == nil {
			m.add(value.Elem(), path, row)
		}
	case kind == reflect.Interface || kind == reflect.Pointer:
		m.add(value.Elem(), path, row)
	case kind == reflect.Struct:
		m.addFields(value, path, row)
	case kind == reflect.Slice && row == dingoNoRow && value.Type().Elem().Kind() != reflect.Uint8:
		for place := range value.Len() {
			m.add(value.Index(place), path+"[]", place)
		}
	}
}

var (
	dingoModule, _, _ = strings.Cut(reflect.TypeFor[Raft]().PkgPath(), "/")
	dingoMakeType     = reflect.TypeOf(Make)
)

func (m dingoMemory) addFields(value reflect.Value, path string, row int) {
	kind := value.Type()
	if kind.PkgPath() == "sync/atomic" {
		m.add(value.FieldByName("v"), path, row)
		return
	}
	module, _, _ := strings.Cut(kind.PkgPath(), "/")
	isOwn := (module == dingoModule || module == "") && kind != dingoMakeType.In(0).Elem().Elem()
	leadsBack := kind == reflect.TypeFor[Raft]() && path != "rf"
	if isOwn && !leadsBack && strings.Count(path, ".") < dingoMaxDepth {
		for field := range kind.NumField() {
			m.add(value.Field(field), path+"."+kind.Field(field).Name, row)
		}
	}
}

// Earlier rows are missing if their elements are nil.
func dingoWithRow[T any](column []T, row int, value T) []T {
	return append(append(column, make([]T, row-len(column))...), value)
}

// Go does not allow calling Interface on a private field.
func dingoCommandIn(value reflect.Value) *dingoCommand {
	if !value.IsValid() || value.Type() != reflect.TypeFor[dingoCommand]() {
		return nil
	}
	return &dingoCommand{dingoInt(value.Field(0)), value.Field(1).String(), value.Field(2).String(), value.Field(3).String()}
}

// Describes where a solution keeps its log. A path is empty if there is no such field.
type dingoLayout struct {
	commands, terms string
	indexes         string // if set, the log begins at the first index after the snapshot, and not after the dummies
	dummies         [2]int // elements before the first entry: without a snapshot, and with one
	snapshotIndex   string
	snapshotTerm    string
	hidesEmpty      bool // Start and applyCh do not count entries without a command
}

// The number of these entries that Start and applyCh count.
func (l dingoLayout) count(entries []dingoEntry) (count int) {
	for _, entry := range entries {
		if entry.Command != nil || !l.hidesEmpty {
			count++
		}
	}
	return count
}

// Some solutions write -1 before their first snapshot.
func (l dingoLayout) snapshotIn(memory dingoMemory) int {
	if index := memory.numbers[l.snapshotIndex]; index > 0 {
		return index
	}
	return 0
}

func (l dingoLayout) entries(memory dingoMemory) []dingoEntry {
	commands, terms, snapshot := memory.commands[l.commands], memory.columns[l.terms], l.snapshotIn(memory)
	first := l.dummies[0]
	if snapshot > 0 {
		first = l.dummies[1]
	}
	for indexes := memory.columns[l.indexes]; first < len(indexes) && indexes[first] <= snapshot; {
		first++
	}
	entries := []dingoEntry{}
	for row := first; row < len(commands) && row < len(terms); row++ {
		entries = append(entries, dingoEntry{terms[row], commands[row]})
	}
	return entries
}

type dingoPlace struct {
	Index int `json:"index"`
	Term  int `json:"term"`
}

type dingoFields struct {
	vote   string
	log    dingoLayout
	commit string
}

func (f dingoFields) String() string {
	line := func(name, path, more string) string {
		if path == "" {
			return name + ": not shown\n"
		}
		return name + ": " + path + more + "\n"
	}
	text := line("votedFor", f.vote, "") + line("log", f.log.commands, ", "+f.log.terms) + line("commitIndex", f.commit, "")
	if dingoHasSnapshots {
		text += line("snapshot", f.log.snapshotIndex, ", "+f.log.snapshotTerm)
	}
	return text
}

// Not every value of the field is a vote: some solutions keep an older term's vote there, or the current leader.
func (s *dingoServer) readVote(input dingoInput, memory dingoMemory) {
	vote, exists := memory.numbers[s.fields.vote]
	if !exists {
		vote = -1
	}
	if vote != s.vote || s.term != s.voteTerm {
		s.hasVoted = input.Type == "start" || (input.Type == "timer" && vote == s.me)
	}
	s.vote, s.voteTerm = vote, s.term
	kind := strings.ToLower(input.Message.Type)
	isAsked := strings.Contains(kind, "vote") && !strings.HasSuffix(kind, "-reply")
	s.hasVoted = vote >= 0 && vote < len(s.names) && s.term > 0 && (s.hasVoted || (isAsked && input.From == s.names[vote]))
}

func (s *dingoServer) show(input dingoInput) map[string]any {
	show, memory := map[string]any{"role": "follower", "term": s.term}, s.memory()
	if layout := s.fields.log; layout.commands != "" && s.raft != nil {
		show["log"] = layout.entries(memory)
		if index := layout.snapshotIn(memory); index > 0 {
			show["snapshot"] = dingoPlace{index, memory.numbers[layout.snapshotTerm]}
		}
	}
	// The role is unknown here, so show a follower that commits nothing: the checks demand the least of it.
	if s.isAsking {
		return show
	}
	if s.fields.vote != "" {
		show["votedFor"] = nil
		if s.readVote(input, memory); s.hasVoted {
			show["votedFor"] = s.names[s.vote]
			if s.vote == s.me {
				show["role"] = "candidate"
			}
		}
	}
	if s.isLeader {
		show["role"] = "leader"
	}
	if s.fields.commit != "" {
		show["commitIndex"] = memory.numbers[s.fields.commit]
	}
	return show
}

// ---- Finding the fields
//
// A wrong guess would cause a false alarm. So three servers first run a trial, in which the right values are known from Start
// and applyCh. A field is shown only if it had the right values throughout.

// Also returns a line of advice for each thing that cannot be checked.
func dingoFindFields(t *testing.T) (f dingoFields, doubts string) {
	// Together with the trial, this makes gob number its types in the same order in each worker.
	raft := reflect.TypeFor[*Raft]()
	for place := range raft.NumMethod() {
		if method := raft.Method(place); dingoIsHandler(method) {
			gob.NewEncoder(io.Discard).EncodeValue(reflect.New(method.Type.In(1)))
			gob.NewEncoder(io.Discard).EncodeValue(reflect.New(method.Type.In(2).Elem()))
		}
	}
	doubt := func(format string, values ...any) { doubts += "dingo_test.go " + fmt.Sprintf(format, values...) + "\n" }
	trial := dingoNewTrial(t)
	isComplete := trial.replaceEntries()
	if isComplete && dingoHasSnapshots {
		isComplete = trial.installSnapshots()
	}
	if f.vote = trial.findVote(); f.vote == "" && len(trial.votes) >= 2 {
		doubt("cannot read votedFor. Keep the number of the server in a field, and put its name into dingoVoteNames.")
	}
	if !isComplete {
		doubt("cannot read the log and commitIndex: its trial got stuck when %s. Does your code pass the course's tests?", trial.stage)
		return f, doubts
	}
	if dingoHasSnapshots && !trial.hasSnapshot() {
		doubt("cannot test snapshots: Snapshot did not save one in the Persister. Implement part D first.")
	}
	var stage string
	if f.log, stage = trial.findLog(); stage != "" {
		doubt("cannot read the log and commitIndex: no field had the right entries when %s. That may be a mistake in your code. "+
			"If not, docs/reference/own-raft-languages.md of DingoDB Store Sandbox says which logs it can read.", stage)
	} else if f.commit = trial.findCommit(f.log); f.commit == "" {
		doubt("cannot read commitIndex. Keep it in a field, and put its name into dingoCommitNames.")
	}
	return f, doubts
}

// The memory of one server at one moment of the trial, and the values that are expected at that moment.
type dingoSample struct {
	dingoMemory
	stage                    string
	isSettled                bool // only then are the numbers below known
	last, commit, savedIndex int
}

type dingoVote struct {
	leader    int
	followers []dingoMemory
}

// The paths that end in one of the names, the likeliest first. A column has the name of its slice.
func dingoPaths[T any](samples []dingoSample, names []string, part func(dingoSample) map[string]T) (paths []string) {
	seen := map[string]T{}
	for _, sample := range samples {
		maps.Copy(seen, part(sample))
	}
	all := slices.Sorted(maps.Keys(seen))
	slices.SortStableFunc(all, func(one, other string) int { return len(one) - len(other) })
	for _, name := range names {
		for _, path := range all {
			field, _, _ := strings.Cut(path, "[")
			fits, _ := filepath.Match(strings.ToLower(name), strings.ToLower(field[strings.LastIndex(field, ".")+1:]))
			if fits && !slices.Contains(paths, path) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

func (trial *dingoTrial) numbers(names ...string) []string {
	return dingoPaths(trial.samples, names, func(sample dingoSample) map[string]int { return sample.numbers })
}

// A field that never changes can be right by chance in one election, so this needs two.
func (trial *dingoTrial) findVote() string {
	for _, path := range trial.numbers(dingoVoteNames...) {
		isWrong := func(vote dingoVote) bool {
			return !slices.ContainsFunc(vote.followers, func(memory dingoMemory) bool {
				value, exists := memory.numbers[path]
				return exists && value == vote.leader
			})
		}
		if len(trial.votes) >= 2 && !slices.ContainsFunc(trial.votes, isWrong) {
			return path
		}
	}
	return ""
}

// The values alone are not enough, because lastApplied has the same ones.
func (trial *dingoTrial) findCommit(layout dingoLayout) string {
	for _, path := range trial.numbers(dingoCommitNames...) {
		isWrong := func(sample dingoSample) bool {
			commit := sample.numbers[path]
			if commit < 0 || !sample.isSettled {
				return commit < 0
			}
			if entries := layout.entries(sample.dingoMemory); layout.hidesEmpty {
				return commit > len(entries) || layout.count(entries[:commit]) != sample.commit
			}
			return commit != sample.commit
		}
		if !slices.ContainsFunc(trial.samples, isWrong) {
			return path
		}
	}
	return ""
}

// If no layout fits, it returns the stage at which the best one went wrong.
func (trial *dingoTrial) findLog() (found dingoLayout, stage string) {
	best := 0
	fits := func(layout dingoLayout, isRight func(dingoLayout, dingoSample) bool) bool {
		wrong := slices.IndexFunc(trial.samples, func(sample dingoSample) bool { return !isRight(layout, sample) })
		if wrong > best {
			best = wrong
		}
		return wrong == -1
	}
	for _, layout := range trial.layouts() {
		if !fits(layout, trial.hasRightEntries) {
			continue
		}
		if layout.snapshotIndex == "" {
			return layout, ""
		}
		best = 0
		for _, layout.snapshotTerm = range trial.numbers("*") {
			if fits(layout, trial.hasRightSnapshot) {
				return layout, ""
			}
		}
		break
	}
	return dingoLayout{}, trial.samples[best].stage
}

// All ways to read a log from the fields, the likeliest first. They do not include the snapshot's term yet.
func (trial *dingoTrial) layouts() (layouts []dingoLayout) {
	snapshots := []string{""}
	if trial.hasSnapshot() {
		snapshots = trial.numbers("*")
	}
	columns := dingoPaths(trial.samples, []string{"*"}, func(sample dingoSample) map[string][]int { return sample.columns })
	lists := dingoPaths(trial.samples, dingoLogNames, func(sample dingoSample) map[string][]*dingoCommand { return sample.commands })
	for _, commands := range lists {
		list, _, _ := strings.Cut(commands, "[")
		for _, terms := range columns {
			if !strings.HasPrefix(terms, list+"[") && !strings.Contains(strings.ToLower(terms), "term") {
				continue
			}
			for _, snapshot := range snapshots {
				for _, dummies := range [][2]int{{1, 1}, {0, 0}, {1, 0}, {0, 1}} {
					layouts = append(layouts, dingoLayout{commands: commands, terms: terms, dummies: dummies, snapshotIndex: snapshot})
				}
				for _, indexes := range columns {
					if strings.HasPrefix(indexes, list+"[") {
						layouts = append(layouts, dingoLayout{commands: commands, terms: terms, indexes: indexes, snapshotIndex: snapshot})
					}
				}
			}
			if !trial.hasSnapshot() {
				for _, dummies := range []int{0, 1} {
					layouts = append(layouts, dingoLayout{commands: commands, terms: terms, dummies: [2]int{dummies}, hidesEmpty: true})
				}
			}
		}
	}
	return layouts
}

func (trial *dingoTrial) hasRightEntries(layout dingoLayout, sample dingoSample) bool {
	snapshot, entries := layout.snapshotIn(sample.dingoMemory), layout.entries(sample.dingoMemory)
	if snapshot%dingoSnapshotEvery != 0 {
		return false
	}
	for row, entry := range entries {
		place := dingoPlace{snapshot + layout.count(entries[:row+1]), entry.Term}
		if entry.Term <= 0 || entry.Command != nil && trial.places[entry.Command.ID] != place {
			return false
		}
	}
	endsWithCommand := len(entries) == 0 || entries[len(entries)-1].Command != nil
	return !sample.isSettled || endsWithCommand && snapshot+layout.count(entries) == sample.last && snapshot >= sample.savedIndex
}

func (trial *dingoTrial) hasRightSnapshot(layout dingoLayout, sample dingoSample) bool {
	term, isKnown := trial.terms[layout.snapshotIn(sample.dingoMemory)]
	return !isKnown || sample.numbers[layout.snapshotTerm] == term
}

// ---- The trial

type dingoTrial struct {
	t       *testing.T
	servers [3]*dingoServer
	answers [3]func(dingoInput) dingoAnswer
	due     [3]int64 // when each server's tick comes, in ms
	now     int64
	leader  *dingoServer
	cutOff  *dingoServer // gets no messages and no ticks, and its messages are lost
	muted   *dingoServer // its messages are lost

	stage   string // ends a sentence that begins with "when"
	samples []dingoSample
	votes   []dingoVote
	places  []dingoPlace // by the id of the command
	terms   map[int]int  // of committed entries, by index
}

func dingoNewTrial(t *testing.T) *dingoTrial {
	trial := &dingoTrial{t: t, places: []dingoPlace{{}}, terms: map[int]int{}, stage: "the first leader had to commit an entry"}
	for me := range trial.servers {
		trial.start(me, dingoDisk{})
	}
	return trial
}

// A leader commits an entry, is cut off, and loses later entries to the next leader.
func (trial *dingoTrial) replaceEntries() bool {
	if !trial.elect() {
		return false
	}
	isCommitted := trial.commit(1)
	trial.cutOff = trial.leader
	// A solution without a log still has votes.
	if !isCommitted {
		trial.elect()
		return false
	}
	trial.stage = "a new leader had to replace the entries of the old one"
	trial.write(3)
	trial.noteSettled(trial.leader)
	return trial.elect() && trial.commit(1) && trial.repair()
}

// A snapshot gets into a server in four ways, and a solution may keep its log in a different form after each. Each snapshot
// has a new term, so that a field with the term of an older one stands out.
func (trial *dingoTrial) installSnapshots() bool {
	trial.stage = "Snapshot was called"
	if !trial.commit(trial.toSnapshot()) || !trial.commit(1) {
		return false
	}
	if !trial.hasSnapshot() {
		return true
	}

	trial.stage = "a follower had to replace its whole log with a snapshot"
	trial.cutOff = trial.leader
	if !trial.elect() || !trial.commit(1) || !trial.commit(trial.toSnapshot()) || !trial.repair() {
		return false
	}

	trial.stage = "a follower had to install a snapshot of entries that it already had"
	trial.cutOff = trial.leader
	if !trial.elect() || !trial.commit(1) || !trial.repair() {
		return false
	}
	follower, other := trial.servers[(trial.leader.me+1)%3], trial.servers[(trial.leader.me+2)%3]
	trial.muted, trial.cutOff = follower, other
	trial.write(trial.toSnapshot() + 1)
	// Some leaders send entries only with a heartbeat.
	trial.give(trial.leader.me, dingoInput{Type: "timer"})
	trial.muted, trial.cutOff = nil, follower
	if !trial.commit(0) || !trial.repair() {
		return false
	}

	trial.stage = "a server had to start from its snapshot"
	trial.start(other.me, other.disk)
	return trial.findLeader() && trial.commit(1)
}

func (trial *dingoTrial) start(me int, saved dingoDisk) {
	names := []string{"S1", "S2", "S3"}
	trial.servers[me] = &dingoServer{isInTrial: true}
	trial.answers[me] = dingoInBubble(trial.t, trial.servers[me])
	peers := slices.Delete(slices.Clone(names), me, me+1)
	trial.give(me, dingoInput{Node: names[me], Type: "start", Peers: peers, Saved: saved, Seed: int64(me+1)*7919 + trial.now})
}

// Also delivers the resulting messages, up to a limit.
func (trial *dingoTrial) give(to int, input dingoInput) {
	receivers, inputs := []int{to}, []dingoInput{input}
	for next := 0; next < len(inputs) && next < 50; next++ {
		s := trial.servers[receivers[next]]
		for _, output := range trial.answers[receivers[next]](inputs[next]).Outputs {
			if output.Type == "setTimer" {
				trial.due[s.me] = trial.now + s.tick.Milliseconds()
			}
			to := slices.Index(s.names, output.To)
			if to != -1 && s != trial.cutOff && s != trial.muted && trial.servers[to] != trial.cutOff {
				receivers = append(receivers, to)
				inputs = append(inputs, dingoInput{Type: "message", From: s.names[s.me], Message: *output.Message})
			}
		}
		trial.samples = append(trial.samples, dingoSample{dingoMemory: s.memory(), stage: trial.stage})
	}
}

func (trial *dingoTrial) connected() []*dingoServer {
	return slices.DeleteFunc(slices.Clone(trial.servers[:]), func(s *dingoServer) bool { return s == trial.cutOff })
}

func (trial *dingoTrial) waitFor(ms int64, isDone func() bool) bool {
	for end := trial.now + ms; !isDone() && trial.now < end; {
		next := slices.MinFunc(trial.connected(), func(one, other *dingoServer) int { return int(trial.due[one.me] - trial.due[other.me]) })
		if trial.due[next.me] > trial.now {
			trial.now = trial.due[next.me]
		}
		trial.give(next.me, dingoInput{Type: "timer"})
	}
	return isDone()
}

// Waits until exactly one of the connected servers leads.
func (trial *dingoTrial) findLeader() bool {
	return trial.waitFor(10_000, func() bool {
		leaders := slices.DeleteFunc(trial.connected(), func(s *dingoServer) bool { return !s.isLeader })
		if len(leaders) == 1 {
			trial.leader = leaders[0]
		}
		return len(leaders) == 1
	})
}

func (trial *dingoTrial) elect() bool {
	if !trial.findLeader() {
		return false
	}
	vote := dingoVote{leader: trial.leader.me}
	for _, s := range trial.connected() {
		if s != trial.leader {
			vote.followers = append(vote.followers, s.memory())
		}
	}
	trial.votes = append(trial.votes, vote)
	return true
}

func (trial *dingoTrial) write(count int) {
	for range count {
		leader := trial.leader
		leader.accepted = dingoPlace{}
		trial.give(leader.me, dingoInput{Type: "request", Command: dingoCommand{len(trial.places), "put", "x", "a"}})
		if leader.accepted.Index > 0 {
			trial.places = append(trial.places, leader.accepted)
		}
	}
}

func (trial *dingoTrial) lastIndex() int {
	return trial.places[len(trial.places)-1].Index
}

// The number of entries up to the next call of Snapshot.
func (trial *dingoTrial) toSnapshot() int {
	return dingoSnapshotEvery - trial.lastIndex()%dingoSnapshotEvery
}

func (trial *dingoTrial) hasSnapshot() bool {
	return slices.ContainsFunc(trial.samples, func(sample dingoSample) bool { return sample.savedIndex > 0 })
}

// Writes, and waits until the connected servers have applied the last command. Like the course's tester, it tries again
// with another command, because a new leader cannot commit older entries without one.
func (trial *dingoTrial) commit(count int) bool {
	lags := func(s *dingoServer) bool {
		return s.isAsking || (dingoPlace{s.store.Index, s.term}) != trial.places[len(trial.places)-1]
	}
	trial.write(count)
	for tries := 1; !trial.waitFor(1500, func() bool { return !slices.ContainsFunc(trial.connected(), lags) }); tries++ {
		if tries == 6 || !trial.findLeader() {
			return false
		}
		trial.write(1)
	}
	for _, s := range trial.connected() {
		trial.noteSettled(s)
	}
	for _, place := range trial.places {
		if place.Term == trial.leader.term {
			trial.terms[place.Index] = place.Term
		}
	}
	return trial.findLeader()
}

func (trial *dingoTrial) repair() bool {
	trial.cutOff = nil
	return trial.commit(0)
}

// The server's log ends with the last command, and it has applied all that it has committed.
func (trial *dingoTrial) noteSettled(s *dingoServer) {
	var saved dingoStore
	json.Unmarshal(s.disk.Snapshot, &saved)
	trial.samples = append(trial.samples, dingoSample{s.memory(), trial.stage, true, trial.lastIndex(), s.store.Index, saved.Index})
}

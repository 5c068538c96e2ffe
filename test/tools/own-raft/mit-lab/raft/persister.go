package raft

// Stands in for the course's Persister.
type Persister struct{ raftstate, snapshot []byte }

func (p *Persister) Save(state, snapshot []byte) { p.raftstate, p.snapshot = state, snapshot }
func (p *Persister) ReadRaftState() []byte       { return p.raftstate }
func (p *Persister) ReadSnapshot() []byte        { return p.snapshot }

import { raftLogConformance } from './support/raft-log-conformance'
import { MemoryRaftLogStore } from './support/memory-raft-log-store'

raftLogConformance('MemoryRaftLogStore', { create: () => Promise.resolve(new MemoryRaftLogStore()) })

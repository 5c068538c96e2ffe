import { expect, it } from 'vitest'
import { MemoryRaftLogStore } from '#test/database/raft/log/support/memory-raft-log-store'
import { GroupMonitor } from '#tools/simulation/group-monitor'

it('ignores what a node that has lost its disk appends in the rest of that event', () => {
  const trace = { event: () => undefined }
  const monitor = new GroupMonitor({ start: { index: 0, term: 0 }, describeResult: JSON.stringify, trace })
  const log = monitor.watchLog(1, new MemoryRaftLogStore())
  monitor.nodeEnded(1)
  monitor.diskLost(1)
  const entries = [{ index: 1, term: 1, type: 'command', data: new Uint8Array(1) }] as const
  log.append({ hardState: { term: 1, vote: 0, commit: 1 }, entries })
  expect(monitor.violation).toBeUndefined()
})

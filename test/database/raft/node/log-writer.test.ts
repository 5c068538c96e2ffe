import { simulatedEnv } from '../../../../src-main/base/env/simulated'
import { noProbe } from '../../../../src-main/database/tracing/trace-probe'
import { ReplicationTracer } from '../../../../src-main/database/raft/node/replication-tracer'
import { describe, expect, it } from 'vitest'
import type { HardState } from '../../../../src-main/database/raft/core/log/storage'
import type { LogUpdate, RaftLogStore } from '../../../../src-main/database/raft/log/raft-log-store'
import { draftMessage } from '../../../../src-main/database/raft/core/model/message'
import { Inbox } from '../../../../src-main/database/raft/node/inbox'
import { LogWriter } from '../../../../src-main/database/raft/node/log-writer'

/** A writer on a fake log with only a hard state. The test completes its syncs. */
function writerOverFakeLog() {
  const syncs: Array<() => void> = []
  const delivered: string[] = []
  const log = {
    hardState: { term: 1, vote: 1, commit: 0 } as HardState,
    lastIndex: 0,
    append(update: LogUpdate) {
      if (update.hardState !== undefined) this.hardState = update.hardState
    },
    sync: () => new Promise<void>((resolve) => syncs.push(resolve)),
  }
  const fail = (thrown: unknown) => {
    throw thrown
  }
  const { clock } = simulatedEnv({ seed: 1 })
  const tracer = new ReplicationTracer(noProbe, 80001, 1, clock)
  const inbox: Inbox = new Inbox(() => {
    delivered.push(...inbox.take().map(({ context }) => new TextDecoder().decode(context)))
  })
  const writer = new LogWriter({ log: log as unknown as RaftLogStore, inbox, tracer, fail })
  const say = (what: string) => [{ ...draftMessage('MsgAppResp', 2), context: new TextEncoder().encode(what) }]
  const settled = async () => {
    for (let turn = 0; turn < 20; turn += 1) await Promise.resolve()
  }
  return { writer, inbox, syncs, delivered, say, settled }
}

const ENTRIES = [{ index: 1, term: 1, type: 'EntryNormal' as const, data: new Uint8Array() }]

describe('LogWriter', () => {
  it('reports an update without a sync if only the commit index changed, but never synchronously', async () => {
    const { writer, syncs, delivered, say, settled } = writerOverFakeLog()
    writer.save({ update: { hardState: { term: 1, vote: 1, commit: 5 } }, responses: say('committed') })
    expect(delivered).toEqual([])
    await settled()
    expect(delivered).toEqual(['committed'])
    expect(syncs).toHaveLength(0)
    expect(writer.isSyncing).toBe(false)
  })

  it('reports updates after earlier syncs', async () => {
    const { writer, syncs, delivered, say, settled } = writerOverFakeLog()
    writer.save({ update: { entries: ENTRIES }, responses: say('entries') })
    writer.save({ update: { hardState: { term: 1, vote: 1, commit: 1 } }, responses: say('committed') })
    await settled()
    expect(delivered).toEqual([])
    syncs[0]?.()
    await settled()
    expect(delivered).toEqual(['entries', 'committed'])
    expect(syncs).toHaveLength(1)
  })

  it.each([
    ['a term', { term: 2, vote: 0, commit: 0 }],
    ['a vote', { term: 1, vote: 3, commit: 0 }],
  ])('syncs %s before it reports later updates', async (_what, hardState) => {
    const { writer, syncs, delivered, say, settled } = writerOverFakeLog()
    writer.save({ update: { hardState }, responses: [] })
    writer.save({ update: { hardState: { ...hardState, commit: 1 } }, responses: say('committed') })
    await settled()
    expect(delivered).toEqual([])
    syncs[0]?.()
    await settled()
    expect(delivered).toEqual(['committed'])
  })

  it('reports later updates after the promise of an earlier one', async () => {
    const { writer, delivered, say, settled } = writerOverFakeLog()
    let installed: () => void = () => undefined
    writer.save({
      update: { hardState: { term: 1, vote: 1, commit: 5 } },
      afterSync: () => new Promise((resolve) => (installed = resolve)),
      responses: say('installed'),
    })
    writer.save({ update: { hardState: { term: 1, vote: 1, commit: 6 } }, responses: say('committed') })
    await settled()
    expect(delivered).toEqual([])
    installed()
    await settled()
    expect(delivered).toEqual(['installed', 'committed'])
  })

  it('reports nothing after it was stopped', async () => {
    const { writer, inbox, delivered, say, settled } = writerOverFakeLog()
    writer.save({ update: { hardState: { term: 1, vote: 1, commit: 5 } }, responses: say('committed') })
    inbox.close()
    await settled()
    expect(delivered).toEqual([])
  })
})

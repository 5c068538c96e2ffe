import { describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { NO_MEMBERS } from '#database/raft/core/model/membership'
import type { HardState, SaveRequest } from '#database/raft/core/model/storage'
import type { LogUpdate, RaftLogStore } from '#database/raft/log/raft-log-store'
import { Inbox } from '#database/raft/node/inbox'
import { LogWriter } from '#database/raft/node/log-writer'
import { ReplicaProbe } from '#database/raft/node/replica-probe'
import { noProbe } from '#database/tracing/trace-probe'

/** A writer on a fake log with only a hard state. The test completes its syncs and installations. */
function writerOverFakeLog(traceProbe = noProbe) {
  const syncs: Array<() => void> = []
  const installs: Array<() => void> = []
  const answered: SaveRequest[] = []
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
  const probe = new ReplicaProbe(1, clock, { regionId: 80001, traceProbe })
  const inbox: Inbox = new Inbox(() => {
    for (const completion of inbox.take()) if (completion.kind === 'saved') answered.push(completion.request)
  })
  const install = () => new Promise<void>((resolve) => installs.push(resolve))
  const writer = new LogWriter({ log: log as unknown as RaftLogStore, inbox, probe, fail }, install)
  const settled = async () => {
    for (let turn = 0; turn < 20; turn += 1) await Promise.resolve()
  }
  return { writer, log, inbox, syncs, installs, answered, settled }
}

const ENTRIES = [{ index: 1, term: 1, type: 'command' as const, data: new Uint8Array() }]

const SNAPSHOT = { index: 5, term: 1, membership: NO_MEMBERS, data: new Uint8Array() }

function request(fields: Partial<SaveRequest>): SaveRequest {
  return { hardState: undefined, snapshot: undefined, entries: [], needsSync: true, ...fields }
}

describe('LogWriter', () => {
  it('writes a new commit index without a sync, and does not answer', async () => {
    const { writer, log, syncs, answered, settled } = writerOverFakeLog()
    writer.save(request({ hardState: { term: 1, vote: 1, commit: 5 }, needsSync: false }))
    await settled()
    expect(log.hardState.commit).toBe(5)
    expect(answered).toEqual([])
    expect(syncs).toHaveLength(0)
    expect(writer.isSyncing).toBe(false)
  })

  it.each([
    ['entries', request({ entries: ENTRIES })],
    ['a term', request({ hardState: { term: 2, vote: 0, commit: 0 } })],
    ['a vote', request({ hardState: { term: 1, vote: 3, commit: 0 } })],
  ])('syncs %s before it answers this request and later ones', async (_what, first) => {
    const { writer, syncs, answered, settled } = writerOverFakeLog()
    const second = request({ hardState: { term: 3, vote: 0, commit: 0 } })
    writer.save(first)
    writer.save(second)
    syncs[1]?.()
    await settled()
    expect(answered).toEqual([])
    syncs[0]?.()
    await settled()
    expect(answered).toEqual([first, second])
  })

  it('begins to sync a traced entry at once, like any other, if no breakpoint pauses it', () => {
    const entry = { regionId: 80001, index: 1, term: 1, traceId: 'a', operation: 'KvPut', key: undefined } as const
    const { writer, syncs } = writerOverFakeLog({ ...noProbe, isOn: true, entries: () => [entry] })
    writer.save(request({ entries: ENTRIES }))
    expect(syncs).toHaveLength(1)
  })

  it('installs a snapshot after the sync, and only then answers this request and later ones', async () => {
    const { writer, syncs, installs, answered, settled } = writerOverFakeLog()
    const requests = [request({ snapshot: SNAPSHOT }), request({ hardState: { term: 2, vote: 0, commit: 5 } })]
    for (const each of requests) writer.save(each)
    await settled()
    expect(installs).toHaveLength(0)
    for (const complete of syncs) complete()
    await settled()
    expect(answered).toEqual([])
    installs[0]?.()
    await settled()
    expect(answered).toEqual(requests)
  })

  it('installs and answers nothing after it was stopped', async () => {
    const { writer, inbox, syncs, installs, answered, settled } = writerOverFakeLog()
    writer.save(request({ snapshot: SNAPSHOT }))
    inbox.close()
    syncs[0]?.()
    await settled()
    expect(installs).toHaveLength(0)
    expect(answered).toEqual([])
  })
})

import { beforeEach, describe, expect, it } from 'vitest'
import { RealClock, SeededRandom } from '#base/env'
import { SimulatedDisk } from '#base/env/simulated'
import { CallFormatter } from '#database/raw-engines/calls/call-formatter'
import { CallLog, type CallLogOptions } from '#database/raw-engines/calls/call-log'
import { isColumnFamilyName } from '#database/raw-engines/column-family'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { formatOperation, parseOperations } from '#database/raw-engines/operations/operation-text'
import { atomicIngestBytes } from '#database/raw-engines/range-transfer'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { KeyCallSearch } from '#tools/inspection/engines/key-call-search'
import { searchCallFiles } from '#tools/inspection/engines/key-calls'

const bytes = (text: string) => new TextEncoder().encode(text)
let disk: SimulatedDisk
beforeEach(() => {
  disk = new SimulatedDisk({ random: new SeededRandom(1) })
})

async function startNode(options: Partial<CallLogOptions> = {}) {
  const clock = new RealClock()
  const engine = await RawMemEngine.open({ columnFamilies: ['meta'] })
  engine.attach(clock, (write) => write)
  const formatter = new CallFormatter({ clock, engine, nodeName: 'store-1', hidesValues: false })
  const log = new CallLog({
    disk,
    clock,
    formatter,
    path: '/calls/store-1',
    clusterId: 1,
    isEngineNew: true,
    onFailure: () => undefined,
    ...options,
  })
  engine.calls.onCall((call) => log.add(call))
  const put = (key: string, value = 'x', family = 'default') =>
    engine.write(new RawWriteBatch().put(bytes(key), bytes(value), family))
  async function find(key: string, maxWeight?: number) {
    const search = new KeyCallSearch('default', bytes(key), maxWeight)
    await searchCallFiles(search, await log.files(), (number, offset) => log.read(number, offset, 50))
    const { operations, columnFamilies } = parseOperations(search.replayText())
    const listed = search.found.calls.map(({ kind, write }) => `${kind} ${write ?? ''}`.trim())
    return { ...search.found, listed, columnFamilies, replay: operations.map(formatOperation) }
  }
  return { engine, log, put, find }
}

describe('the recorded calls that touched a key', () => {
  it('are its writes, its gets, covering ranges and the next flush, but not calls that only look alike', async () => {
    const { engine, put, find } = await startNode()
    await engine.flush()
    await put('other', 'k;#')
    await put('k;#', 'x', 'meta')
    await put('k;#')
    await engine.get(bytes('other'))
    await engine.get(bytes('k;#'))
    await engine.flush()
    await engine.flush()
    await engine.write(new RawWriteBatch().deleteRange({ end: bytes('k;#') }))
    await engine.write(new RawWriteBatch().delete(bytes('a')).deleteRange({ start: bytes('k') }))
    const found = await find('k;#')
    expect(found).toMatchObject({ listed: ['put 3', 'get', 'flush', 'delete-range 5'], lacksBeginning: false })
    expect(found.calls[1]?.answer).toBe("'x'")
    expect(found.replay).not.toContain("get default 'other'")
  })

  it('keep the write of a key that was read very often', async () => {
    const { engine, put, find } = await startNode()
    await put('k')
    for (let reads = 0; reads < 120; reads++) await engine.get(bytes('k'))
    const { listed, omitted } = await find('k')
    expect([listed[0], omitted]).toEqual(['put 1', 21])
  })

  it.each([1, atomicIngestBytes + 1])('include those of a snapshot of %i bytes', async (size) => {
    const source = await RawMemEngine.open({ columnFamilies: [] })
    await source.write(new RawWriteBatch().put(bytes('k'), new Uint8Array(size)))
    const { engine, find } = await startNode()
    await engine.ingestRange(() => source.exportRange())
    const { calls, columnFamilies } = await find('k')
    expect(calls.map(({ kind }) => kind)).toEqual(['delete-range', 'put'])
    expect(columnFamilies.every(isColumnFamilyName)).toBe(true)
  })

  it('survive a kill that has torn the last line', async () => {
    const first = await startNode()
    await first.put('k')
    await first.log.close()
    const file = await disk.open('/calls/store-1.ops', { mode: 'open' })
    await file.write(await file.size(), bytes("put default 'k' 'to"))
    const second = await startNode({ isEngineNew: false })
    await second.put('k', 'y')
    const { listed, replay } = await second.find('k')
    expect(listed).toEqual(['put 1', 'restart', 'put 1'])
    const get = "get default 'k'"
    expect(replay).toEqual(["put default 'k' 'x'", get, 'reopen', get, "put default 'k' 'y'", get, get])
  })

  it.each([{ clusterId: 2, isEngineNew: false }, { isEngineNew: true }])(
    'are not taken from a recording of other data: %o',
    async (options) => {
      const first = await startNode()
      await first.put('k')
      await first.log.close()
      const second = await startNode(options)
      await second.put('other')
      expect(await second.find('k')).toMatchObject({ listed: [], lacksBeginning: !options.isEngineNew })
    },
  )

  it('keep their numbers when the oldest files are deleted', async () => {
    const { log, put, find } = await startNode({ maxBytes: 4_000 })
    for (let write = 1; write <= 200; write++) {
      await put(`k${write}`)
      await log.files()
    }
    expect((await disk.list('/calls')).length).toBeLessThan(11)
    expect(await find('k1')).toMatchObject({ listed: [], lacksBeginning: true })
    expect((await find('k190')).listed).toEqual(['put 190'])
  })

  it.each([5, 100])('are saved with the writes before write %i if not all fit into a replay', async (wanted) => {
    const { put, find } = await startNode()
    for (let write = 1; write <= 200; write++) await put(`k${write}`, 'v'.repeat(2_000))
    const { replay, isReplayCut } = await find(`k${wanted}`, 20_000)
    expect(isReplayCut).toBe(true)
    expect(replay.length).toBeLessThan(25)
    for (const write of [wanted - 4, wanted]) expect(replay).toContain(`put default 'k${write}' 'v'*2000`)
  })

  it('are an error, not an empty list, if they could not be written', async () => {
    await disk.replaceFile('/calls', bytes('not a folder'))
    const { put, find } = await startNode()
    await put('k')
    await expect(find('k')).rejects.toMatchObject({ code: expect.stringMatching(/^DISK_/) })
  })
})

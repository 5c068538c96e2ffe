import { describe, expect, it } from 'vitest'
import type { EngineCapabilities, EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { english } from '#locales/tools/text'
import type { RunName } from '#tools/workbench/run-events'
import type { TestedEngine } from '#tools/workbench/runs/run'
import type { PlantedDefect } from '../planted/defects'
import { lsmEngine } from '../planted/lsm-engine'
import { runOn, testedMemoryEngine, testedModule } from '../support/run-on'

async function outcomeOf(engine: TestedEngine, run: RunName, lines: string) {
  const operations = parseOperations(`# dingo-sandbox operations 1\n${lines}`)
  const { findings, notes, checks } = await runOn(engine, run, [1], { operations })
  return { titles: findings.map(({ title }) => english(title)), notes: notes.map(english), checks }
}

describe('flipped bits', () => {
  const inLog = "put default 'a' '1'; sync\nput default 'b' '2'; sync\nput default 'c' '3'; sync"
  const inTables = "put default 'a' '1'*200; sync\nflush\nput default 'b' '2'*200; sync\nflush"

  async function flip(defect: PlantedDefect, declared: Partial<EngineCapabilities>, lines: string) {
    return outcomeOf({ ...(await testedModule(lsmEngine, { defect })), declared }, 'corruption', lines)
  }

  it('are a note if they cause wrong data and the engine does not promise to verify its reads', async () => {
    const { titles, notes } = await flip('compaction ignores checksums', { reportsDamagedLog: true }, inTables)
    expect(titles).toEqual([])
    expect(notes).toEqual([expect.stringMatching(/wrong data.*"verifiesReads"/)])
  })

  it('are a defect if they cause wrong data and the engine promises to verify its reads', async () => {
    const { titles } = await flip('compaction ignores checksums', { verifiesReads: true }, inTables)
    expect(titles).toEqual([expect.stringContaining('wrong data after a bit was flipped')])
  })

  it('are a note if the engine drops the end of its log and does not promise to report that', async () => {
    const { titles, notes } = await flip('recovery ends silently at a flipped bit', { verifiesReads: true }, inLog)
    expect(titles).toEqual([])
    expect(notes).toEqual([expect.stringMatching(/last writes.*log-.*"reportsDamagedLog"/)])
  })

  it('are a defect if the engine drops the end of its log and promises to report that', async () => {
    const { titles } = await flip('recovery ends silently at a flipped bit', { reportsDamagedLog: true }, inLog)
    expect(titles).toEqual([expect.stringContaining('drops its last writes')])
  })

  it('must be noticed by the built-in engine', async () => {
    expect((await testedMemoryEngine(true)).declared).toMatchObject({ verifiesReads: true, reportsDamagedLog: true })
  })
})

describe('an engine that does not sync the file that its first opening writes', () => {
  /** As LMDB, it syncs that file with the first write that has changes, unless it is careless. */
  const unsyncedHeader = (isCareless: boolean): EngineModule => ({
    name: 'unsynced header',
    async open(options) {
      const { disk, directory } = options
      await disk.makeDirectory(`${directory}/tree`)
      const isNew = (await disk.status(`${directory}/header`)) === undefined
      const header = await disk.open(`${directory}/header`, { mode: 'open-or-create' })
      if (isNew) await header.write(0, Uint8Array.of(1))
      await disk.syncDirectory(directory)
      if ((await disk.readFile(header.path))[0] !== 1) throw new Error('This is no database.')
      const engine = (await lsmEngine.open({ ...options, directory: `${directory}/tree` })) as StorageEngine
      const write = engine.write.bind(engine)
      engine.write = async (batch, sync) => {
        if (batch.length > 0 && !isCareless) await header.sync()
        await write(batch, sync)
      }
      return engine
    },
  })
  const lines = "sync\nput default 'a' '1'; sync"

  it('gets a note if it cannot open while it has no durable data', async () => {
    const { titles, notes } = await outcomeOf(await testedModule(unsyncedHeader(false)), 'power-loss', lines)
    expect(titles).toEqual([])
    expect(notes).toEqual([expect.stringMatching(/no data was durable.*This is no database/)])
  })

  it('has a defect if it still cannot open after a durable write', async () => {
    const { titles } = await outcomeOf(await testedModule(unsyncedHeader(true)), 'power-loss', lines)
    expect(titles).toEqual([expect.stringContaining('cannot open after a power loss')])
  })
})

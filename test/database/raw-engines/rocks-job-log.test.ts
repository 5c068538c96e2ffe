import { rm } from 'node:fs/promises'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { RealDisk } from '#base/env/real'
import { EngineJobReporter, type EngineJobReport } from '#database/cluster/node/engine-job-reporter'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { fillEngine, numberKey } from '#tools/workbench/conformance/conformance-context'
import { temporaryDirectory } from './support/fixtures'

describe('the flushes and compactions of RocksDB', () => {
  let directory = ''
  let engine: RawRocksEngine
  let reports: EngineJobReport[]
  let reporter: EngineJobReporter
  requireCapabilityOfAll('rocksdb')
  beforeEach(async () => {
    directory = await temporaryDirectory()
    engine = await RawRocksEngine.open({ directory, disk: new RealDisk() })
    reports = []
    reporter = new EngineJobReporter(engine, (report) => reports.push(report))
  })
  afterEach(async () => {
    await engine.close()
    await rm(directory, { recursive: true })
  })

  const files = async () => (await engine.inspect()).columnFamilies[0]?.files ?? []
  async function fillAndFlush(count: number): Promise<void> {
    await fillEngine(engine, count, 100)
    await engine.flush()
  }

  it('reports the file of a flush, the versions that it dropped, and whether a user asked', async () => {
    await fillEngine(engine, 100, 100)
    await fillEngine(engine, 30, 100)
    await reporter.forUser(() => engine.flush())
    const [file] = await files()
    await fillAndFlush(1)
    const job = { kind: 'flush', columnFamily: 'default', outputFiles: [file?.number], outputBytes: file?.bytes }
    expect(reports).toMatchObject([
      { isByUser: true, job: { ...job, inputEntries: 130, outputEntries: 100 } },
      { isByUser: false },
    ])
  })

  it('reports the files that a compaction read and wrote', async () => {
    await fillAndFlush(100)
    await engine.write(new RawWriteBatch().delete(numberKey(99)))
    await fillAndFlush(30)
    const inputFiles = (await files()).map(({ number }) => number).sort((left, right) => left - right)
    await engine.compact()
    const [{ number, level, bytes } = {}] = await files()
    const output = { outputFiles: [number], outputLevel: level, outputBytes: bytes }
    expect(reports.at(-1)?.job).toMatchObject({ inputFiles, ...output, inputEntries: 131, outputEntries: 99 })
  })

  it("counts the bytes that give RocksDB's own write amplification", async () => {
    for (let round = 0; round < 3; round += 1) {
      await fillAndFlush(1_000)
      await engine.compact()
    }
    const { flushedBytes = 0, compactedBytes = 0 } = (await engine.inspect()).columnFamilies[0]?.written ?? {}
    const stats = (await engine.properties()).native['default: rocksdb.cfstats-no-file-histogram'] ?? ''
    const [heading = [], sum = []] = [/^Level .*/m, /^ Sum .*/m].map((line) => line.exec(stats)?.[0].trim().split(/ +/))
    // The size takes two words.
    const own = Number(sum[heading.indexOf('W-Amp') + 1])
    expect(own).toBeGreaterThan(1.5)
    expect((flushedBytes + compactedBytes) / flushedBytes).toBeCloseTo(own, 1)
  })

  it('reports a file that only changes its level', async () => {
    await fillAndFlush(100)
    await engine.compact()
    const [{ number, level } = {}] = await files()
    expect(reports.at(-1)?.job).toMatchObject({ kind: 'move', inputFiles: [number], outputLevel: level })
  })

  it('finds the compaction that RocksDB begins at the fourth file', async () => {
    for (let file = 0; file < 4; file += 1) await fillAndFlush(100)
    await vi.waitFor(async () => {
      await engine.checkBackgroundWork()
      expect(reports.at(-1)?.job).toMatchObject({ kind: 'compaction', isManual: false, outputEntries: 100 })
    }, 10_000)
  })
})

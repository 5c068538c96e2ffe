import { beforeEach, describe, expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Measurement } from '#tools/workbench/bench/common/bench-report'
import type { Finding } from '#tools/workbench/run-events'
import { CommandLine } from '../support'

// test/tools/workbench/bench tests the figures with real engines.

let commands: CommandLine
let measurements: readonly Measurement[]
let findings: readonly Finding[]

const scans = (small: number | null, large: number | null, done = 50): readonly Measurement[] => [
  { workload: 'seekrandom', size: 'small', rows: 100, done: 5, planned: 5, metrics: { readAmplification: small } },
  { workload: 'seekrandom', size: 'large', rows: 1000, done, planned: 50, metrics: { readAmplification: large } },
]
const bench = (...args: readonly string[]) => commands.run('engine', 'bench', './mine.mjs', '--rows', '1000', ...args)

beforeEach(() => {
  commands = new CommandLine()
  measurements = scans(50, 510)
  findings = []
  commands.runEngine = ({ engine, onEvent }) => {
    for (const measurement of engine === 'rocksdb' ? scans(20, 22) : measurements)
      onEvent({ kind: 'measured', measurement })
    return Promise.resolve({ findings, checks: 0, notes: [], skipped: undefined, tookMs: 1 })
  }
})

describe('engine bench', () => {
  it('shows both sizes beside RocksDB, and names a cost that grows without failing', async () => {
    const { status, stdout } = await bench()
    expect(status).toBe(0)
    expect(stdout).toMatch(/seekrandom +50\.0 +510 +20\.0 +22\.0\n/)
    expect(stdout).toContain(
      'Note: A scan of one row reads 10.2 times as much from a database that is 10 times as large. For RocksDB, the factor is 1.10.',
    )
  })

  it('shows the previous run of the same engine and size', async () => {
    await bench()
    measurements = scans(30, 31)
    const { stdout } = await bench()
    expect(stdout).toMatch(/seekrandom +30\.0 +31\.0 +50\.0 +510 +20\.0 +22\.0\n/)
    expect(stdout).toMatch(/The previous result is from \d{4}-/)
    expect(stdout).not.toContain('Note:')
    expect((await commands.run('engine', 'bench', './other.mjs', '--rows', '1000')).stdout).not.toContain('previous')
    expect((await commands.run('engine', 'bench', './mine.mjs')).stdout).not.toContain('previous')
  })

  it.each(['{', '{"measurements":[null]}'])('replaces a kept run that is only %s, and says so', async (content) => {
    await bench()
    const [file] = await commands.userDataDisk.list('/user-data/engine-benchmarks')
    await commands.userDataDisk.replaceFile(`/user-data/engine-benchmarks/${file?.name}`, Buffer.from(content))
    expect(await bench()).toMatchObject({ status: 0, stdout: expect.stringContaining('could not be read') })
    expect((await bench()).stdout).toContain('previous result')
  })

  it('shows what was not counted as unknown, and marks a workload that ran out of time', async () => {
    measurements = scans(null, 510, 3)
    expect((await bench()).stdout).toMatch(/seekrandom +unknown +510\* [^]*ran out of time/)
    const { engine, rocksdb, growth } = JSON.parse((await bench('--json')).stdout)
    expect([engine.measurements, rocksdb.measurements, growth]).toEqual([measurements, scans(20, 22), []])
  })

  it('fails at a wrong answer, and does not keep that run', async () => {
    findings = [{ title: "A wrong answer to: get 'a'", expected: "'x'", actual: 'nothing' }]
    expect(await bench()).toMatchObject({ status: 1, stdout: expect.stringContaining("A wrong answer to: get 'a'") })
    findings = []
    expect(JSON.parse((await bench('--json')).stdout).previous).toBeNull()
  })

  it('measures the engine alone if RocksDB does not load', async () => {
    commands.observeEngine = ({ engine }) =>
      engine === 'rocksdb'
        ? Promise.reject(new SandboxError('ENGINE_NOT_AVAILABLE', 'No binding.'))
        : Promise.resolve(commands.observed)
    const { status, stdout } = await bench()
    expect([status, stdout]).toEqual([0, expect.stringMatching(/50\.0 +510\n[^]*RocksDB was not measured: No binding/)])
  })
})

import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { assert } from '#base/errors/assert'
import { RegionLog } from '#database/raft/log/region-log'
import { simulateGroup, type SimulationReport } from './group/simulate-group'
import { SimulatedMember } from './group/simulated-member'

const simulate = (seed: number, events = 5_000, nodes?: number): Promise<SimulationReport> =>
  simulateGroup({ seed, events, ...(nodes !== undefined && { nodes }) })

describe('simulateGroup', () => {
  it('finds no violation with different mixes of faults', async () => {
    const reports: SimulationReport[] = []
    for (let seed = 1; seed <= 8; seed += 1) reports.push(await simulate(seed))
    for (const { seed, violation } of reports)
      expect(violation, `npm run sim -- --seed ${seed} --events 5000`).toBeUndefined()
    // A group that does nothing would violate no rule either.
    expect(reports.filter(({ committedEntries }) => committedEntries > 20).length).toBeGreaterThan(5)
    expect(new Set(reports.map(({ mix }) => mix.nodes)).size).toBeGreaterThan(2)
  })

  it('reports a failed assertion of the log, even on a faulty disk', async () => {
    onTestFinished(() => void vi.restoreAllMocks())
    vi.spyOn(SimulatedMember.prototype, 'hasFaultyDisk', 'get').mockReturnValue(true)
    vi.spyOn(RegionLog.prototype, 'batchDone').mockImplementationOnce(() => {
      assert(false, 'durable entries are in the log')
    })
    expect(JSON.stringify((await simulate(1, 3_000)).violation)).toContain('durable entries are in the log')
  })

  it('repeats a run exactly for the same seed', async () => {
    const first = await simulate(5)
    const again = await simulate(5)
    const other = await simulate(6)
    expect(again).toEqual(first)
    expect(other.traceHash).not.toBe(first.traceHash)
  })

  it('simulates the requested number of machines', async () => {
    const { mix, violation } = await simulate(1, 1_000, 4)
    expect(mix.nodes).toBe(4)
    expect(violation).toBeUndefined()
  })

  it('prints all events without changing the run', async () => {
    const lines: string[] = []
    const report = await simulateGroup({ seed: 2, events: 1_000, print: (line) => lines.push(line) })
    expect(report.traceHash).toBe((await simulate(2, 1_000)).traceHash)
    expect(lines.some((line) => /node \d {2}leader \d/.test(line))).toBe(true)
    expect(lines.some((line) => line.includes('AppendEntries term'))).toBe(true)
    expect(lines.some((line) => line.includes('disk sync /raft/'))).toBe(true)
  })
})

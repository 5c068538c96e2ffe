import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import { needs } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import type { EngineRunner } from '#tools/workbench/process/engine-runner'
import { resultInEnglish } from '#tools/workbench/run-events'

/** A wrapper, such as that of pyenv, would take most of the time. */
const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout?.trim()

let processes: EngineRunner
beforeAll(async () => {
  processes = await engineProcesses()
})

const executable = (settings: Readonly<Record<string, string>>): RawEngineSpec => ({
  command: [python, '-B', '-S', join(import.meta.dirname, 'careless-engine.py')],
  settings,
})

/** Repeats a finding, as `engine replay` does. */
async function withFaults(engine: RawEngineSpec) {
  const operations = "# dingo-sandbox operations 1\nput default 'k' '1'; sync\n"
  const result = await processes.runEngine({
    engine,
    run: { kind: 'repeat', run: 'disk-faults', operations, rule: undefined },
    seed: 1,
    onEvent: () => undefined,
  })
  return resultInEnglish(result)
}

describe('disk faults of an engine that accesses its files directly', await needs('strace', 'python'), () => {
  it('show an ignored error of a write, and name the call and its file', async () => {
    const { findings } = await withFaults(executable({ defect: 'ignores write' }))
    expect(findings).toMatchObject([{ title: 'After a disk error: The engine has lost data that was durable' }])
    expect(findings[0]?.details?.[0]).toMatch(/call write on data\/log had failed .*: put default 'k' '1'; sync$/)
  })

  it('show an ignored error of a sync, which only a power loss reveals', async () => {
    const { findings } = await withFaults(executable({ defect: 'ignores fsync' }))
    expect(findings).toMatchObject([
      { title: 'The engine has lost data that was durable, after a disk error and a power loss' },
    ])
    expect(findings[0]?.details?.[0]).toMatch(/call fsync on data\/log had failed with EIO/)
    expect(findings[0]?.details?.[1]).toBe('The call of the engine that met this fault returned without an error')
    expect(findings[0]?.output).toEqual([
      { during: "put default 'k' '1'; sync", printed: expect.stringMatching(/^fsync [^\n]+\n?$/) },
    ])
  })

  it('show an engine that appends to a record of which only a part was written', async () => {
    const { findings } = await withFaults(executable({ defect: 'keeps a partial write' }))
    expect(findings).toHaveLength(1)
    expect(findings[0]?.details?.[0]).toMatch(/only part of a write reached data\/log\./)
  })

  it('show no defect of an engine that ends at the first error, and say that mmap is not tested', async () => {
    const { findings, notes, gaps } = await withFaults(executable({ mapped: 'yes' }))
    expect(findings).toEqual([])
    expect(notes).toEqual([expect.stringMatching(/^Tried (\d+) of \1 system call faults/)])
    expect(gaps).toEqual([expect.stringMatching(/^Not tested: the engine writes data\/index through mmap/)])
  })

  it('are incomplete if no power loss can follow the failed sync of a file that had a random name', async () => {
    const { findings, gaps } = await withFaults(executable({ manifest: 'yes' }))
    expect(findings).toEqual([])
    expect(gaps).toEqual([expect.stringMatching(/^Not tested: a power loss after some of the failed syncs/)])
  })

  it('end the test if the engine then prints to standard output', async () => {
    await expect(withFaults(executable({ defect: 'complains among its answers' }))).rejects.toThrow(
      /the disk has failed/,
    )
  })

  it('show an ignored error of a sync in a module, too', async () => {
    const settings = { python, defect: 'a failed sync of the log is ignored' }
    const { findings } = await withFaults({ module: join(import.meta.dirname, 'log-engine.mjs'), settings })
    expect(findings[0]?.details?.[0]).toMatch(/call fsync on data\/log-1 had failed with EIO/)
  })
})

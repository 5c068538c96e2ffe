import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { descendantUsage } from '#base/env/real'
import { usageFromPs } from '#base/env/real/processes/descendants'
import { processEngineModule } from '#database/raw-engines/process/process-engine-module'
import { english } from '#locales/tools/text'
import { needsLinux, needsUnix } from '#test/support/skip'
import { runOn, testedModule } from './support/run-on'

const code = join(import.meta.dirname, 'leaking-engine.mjs')

it('finds the leaks of an engine that is an executable', needsLinux('/proc'), async () => {
  const engine = await testedModule(processEngineModule([process.execPath, code]))
  const { findings } = await runOn({ ...engine, usesDisk: false }, 'resources', [1], { isExecutable: true })
  expect(findings.map(({ title }) => english(title))).toEqual([
    expect.stringContaining('The number of open files grows'),
    expect.stringContaining('The engine needs more and more memory'),
  ])
})

it('does not call large buffers a leak, and does not pass them either', needsLinux('/proc'), async () => {
  const engine = await testedModule(processEngineModule([process.execPath, code, 'buffers']))
  const { findings, gaps = [] } = await runOn({ ...engine, usesDisk: false }, 'resources', [1], { isExecutable: true })
  expect(findings.map(({ title }) => english(title)).join()).not.toContain('memory')
  expect(gaps.map(english).join()).toContain('cannot distinguish a leak from large buffers')
})

it('ends a finding about growing files with measuring them', needsLinux('/proc'), async () => {
  const engine = await testedModule(processEngineModule([process.execPath, code, 'files']))
  const { findings } = await runOn({ ...engine, usesDisk: false }, 'resources', [1], { isExecutable: true })
  const { actual = '', steps = [] } = findings.at(-1) ?? {}
  expect(english(actual)).toMatch(/^5\d\d MiB after/)
  expect(english(steps.at(-1)?.operation ?? '')).toBe('measure its files')
})

it('measures the processes that this one has started', needsUnix('ps'), async () => {
  const child = spawn(process.execPath, ['-e', 'globalThis.kept = Buffer.alloc(1e8, 1); setInterval(() => {}, 1e6)'])
  try {
    for (const measure of [descendantUsage, usageFromPs]) {
      await expect.poll(async () => (await measure())?.memoryBytes).toBeGreaterThan(1e8)
    }
  } finally {
    child.kill('SIGKILL')
  }
})

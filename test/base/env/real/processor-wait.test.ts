import { spawn } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { expect, it } from 'vitest'
import { createProcessorWaitMeter } from '#base/env/real'
import { needsLinux } from '#test/support/skip'

const code = `
const { Worker } = require('node:worker_threads')
for (let left = ${availableParallelism()}; left >= 0; left -= 1) new Worker('for (;;);', { eval: true })`

it('measures how long a started process waits for a processor', needsLinux('/proc'), async () => {
  const child = spawn(
    process.execPath,
    ['-e', `require('child_process').spawn(process.execPath, ['-e', ${JSON.stringify(code)}])`],
    {
      detached: true,
    },
  )
  const waited = createProcessorWaitMeter(process.pid)
  try {
    expect(await waited()).toBe(0)
    await expect.poll(waited).toBeGreaterThan(0)
  } finally {
    process.kill(-(child.pid ?? 0), 'SIGKILL')
  }
})

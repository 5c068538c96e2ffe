import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { requireCapability } from '#test/support/capabilities'
import { startCluster, STATUS_AFTER_SIGTERM } from '#test/support/cluster-process'
import { runProgram } from './program'

// commands.slow.test.ts tests all commands in this process, program.real.test.ts more of them in processes of their own.
it('starts a cluster that other processes use, and that keeps its data until the next start', async (context) => {
  await requireCapability(context, 'rocksdb')
  const root = await mkdtemp(join(tmpdir(), 'dingo-program-'))
  const start = (...more: string[]) =>
    startCluster(['--coordinators', '1', '--stores', '1', '--data-dir', root, '--base-port', '0', ...more])
  let cluster = await start()
  const run = (...args: readonly string[]) =>
    runProgram([...args, '--coordinators', cluster.ready.coordinators.join(',')])
  try {
    expect(await run('table', 'create', 'people')).toMatchObject({ status: 0 })
    expect(await run('put', 'ada', 'Lovelace', '--table', 'people')).toEqual({ status: 0, stdout: '', stderr: '' })
    expect(await run('schedulers', 'suggest')).toMatchObject({ status: 0 })
    expect(await cluster.stop()).toBe(STATUS_AFTER_SIGTERM)
    cluster = await start('--schedulers', 'off')
    expect(JSON.parse((await run('--json', 'schedulers')).stdout)).toMatchObject({ mode: 'off' })
    const found = await run('get', 'ada', '--table', 'people')
    expect(found).toEqual({ status: 0, stdout: 'Lovelace\n', stderr: '' })
  } finally {
    await cluster.kill()
    await rm(root, { recursive: true })
  }
})

it('opens the screens for a file, as for no command', async () => {
  expect((await runProgram(['run.lab', '--help'])).stdout).toContain('open the window')
  expect((await runProgram(['--help'])).stdout).not.toContain('open the window')
})

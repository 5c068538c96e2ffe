import { mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { ClusterHost } from '#database/cluster/cluster-host'
import { needsUnix } from '#test/support/skip'
import { runProgram } from '../program'
import { CommandLine } from '../support'

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dingo-command-'))
})
afterEach(() => rm(directory, { recursive: true, force: true }))

const SMALL = [
  '--coordinators',
  '1',
  '--stores',
  '1',
  '--engine',
  'memory',
  '--isolation',
  'inline',
  '--base-port',
  '0',
]

describe('command cluster', () => {
  it('exits with 130 and prints no address when it is interrupted before the cluster is ready', async () => {
    const line = new CommandLine()
    line.interrupt.abort()
    const { status, stdout, stderr } = await line.run('cluster', ...SMALL, '--data-dir', directory)
    expect({ status, stdout }).toEqual({ status: 130, stdout: '' })
    expect(stderr).toMatch(/^Cancelling the start/)
    expect(await readdir(directory)).not.toContain('.sandbox-lock')
  })

  it(
    'ends with the reason when the folder of the cluster is moved',
    needsUnix('way to move a folder with open files'),
    async () => {
      const line = new CommandLine()
      const moved = `${directory}-moved`
      line.onWrite = () => rename(directory, moved)
      try {
        const { status, stdout, stderr } = await line.run('cluster', ...SMALL, '--data-dir', directory)
        expect({ status, directory: (JSON.parse(stdout) as { directory: string }).directory }).toEqual({
          status: 1,
          directory,
        })
        expect(stderr.split('\n').at(-1)).toMatch(/^WORKSPACE_GONE: The workspace folder .* was removed/)
      } finally {
        await rm(moved, { recursive: true, force: true })
      }
    },
  )

  it('does not end with status 0 when no node is running any more', async () => {
    const line = new CommandLine()
    const start = vi.spyOn(ClusterHost.prototype, 'start')
    onTestFinished(() => start.mockRestore())
    line.onWrite = async () => {
      const host = start.mock.contexts[0] as ClusterHost
      for (const { nodeId } of host.nodes()) await host.killNode(nodeId)
    }
    const { status, stderr } = await line.run('cluster', ...SMALL, '--data-dir', directory)
    expect(status).not.toBe(0)
    expect(stderr).toMatch(/^CLUSTER_NOT_READY: No node of the cluster is running any more\./m)
  })

  // Only a real network refuses connections.
  it('lets status advise checking the process, and no tunnel, just after a store was killed', async () => {
    const line = new CommandLine()
    const start = vi.spyOn(ClusterHost.prototype, 'start')
    onTestFinished(() => start.mockRestore())
    let status = ''
    line.onWrite = async () => {
      const host = start.mock.contexts[0] as ClusterHost
      await host.killNode(20_001)
      status = (await runProgram(['status', '--coordinators', ...host.addresses().coordinators])).stdout
      line.interrupt.abort()
    }
    await line.run('cluster', ...SMALL, '--data-dir', directory)
    expect(status).toMatch(/Check whether its process is running|Start what has stopped/)
    expect(status).not.toContain('--ssh')
  })

  it('refuses a folder that contains another cluster', async () => {
    const line = new CommandLine()
    line.interrupt.abort()
    await line.run('cluster', ...SMALL, '--data-dir', directory)
    const refused = await line.run('cluster', '--stores', '2', '--isolation', 'inline', '--data-dir', directory)
    expect(refused).toMatchObject({ status: 1, stdout: '' })
    expect(refused.stderr).toMatch(/^WORKSPACE_MISMATCH: .* it has 1 store, not 2.* --data-dir DIR\.$/)
  })

  it('refuses a file as the folder of the cluster, and names the option to choose another', async () => {
    const file = join(directory, 'file')
    await writeFile(file, '')
    const { status, stderr } = await new CommandLine().run('cluster', ...SMALL, '--data-dir', file)
    expect([status, stderr]).toEqual([1, expect.stringMatching(/^WORKSPACE_NOT_USABLE: .* --data-dir DIR\.$/)])
    expect(stderr).not.toContain('--workspace')
  })
})

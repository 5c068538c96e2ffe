import { resolve } from 'node:path'
import { beforeEach, describe, expect, it, vi, type Mock } from 'vitest'
import { parseWindowCommandLine } from '#app/electron/window-command-line'
import { FileOpener } from '#app/session/file-opener'
import { openForSecondInstance } from '#app/session/second-instance'
import type { TrustedCode } from '#app/session/workbench/trusted-code'
import { absentPart } from '#test/support/absent-part'
import { SessionWorld } from './session-world'

const surroundings = { environment: {}, workingDirectory: '/there', userDataDirectory: '/data' }
let world: SessionWorld
/** Opened, by kind or as a link. */
let opened: string[]
let mayChangeCluster: Mock<() => Promise<boolean>>
beforeEach(async () => {
  world = new SessionWorld()
  opened = []
  mayChangeCluster = vi.fn(() => Promise.resolve(true))
  await world.cluster.run(
    (async () => {
      const { disk } = world.cluster.env
      await disk.makeDirectory('/there')
      await disk.replaceFile('/there/run.lab', encode('dingo-lab 1\nseed 7\n'))
      await disk.replaceFile('/x.dingo-cluster', encode('DINGOCLU'))
    })(),
  )
})

const encode = (text: string) => new TextEncoder().encode(text)

/** A second start while the program is running. */
function startAgain(...args: readonly string[]) {
  const open = (kind: string) => () => Promise.resolve(void opened.push(kind))
  const files = new FileOpener({
    disk: world.cluster.env.disk,
    session: world.session,
    savedClusters: { open: open('saved cluster') },
    lab: { open: open('run') },
    workbench: absentPart(),
  })
  files.onItem(({ address, error }) => opened.push(address ?? error?.code ?? ''))
  const program = { stopping: new AbortController().signal, mayChangeCluster }
  const sandbox = { session: world.session, files, ownEngines: absentPart<TrustedCode>() }
  return world.cluster.run(openForSecondInstance(sandbox, parseWindowCommandLine(args), surroundings, program))
}

describe('a second start', () => {
  it('only shows the window when it names nothing', async () => {
    expect(await startAgain()).toBe('Its window was brought to the front.')
    expect(world.phases).toEqual([])
  })

  it('opens a run and a saved cluster, relative to its own folder', async () => {
    await world.open('/w')
    expect(await startAgain('run.lab')).toBe(`It has opened ${resolve('/there/run.lab')}.`)
    expect(await startAgain('../x.dingo-cluster')).toBe(`It has opened ${resolve('/x.dingo-cluster')}.`)
    expect(opened).toEqual(['run', '/lab', 'saved cluster', '/overview'])
  })

  it('opens a link in the page, and ignores the other options', async () => {
    const link = 'dingodb-sandbox://lab?event=8&example=1-power-cut'
    expect(await startAgain('--ephemeral', link)).toBe('It has opened the link.')
    expect(opened).toEqual(['/lab?event=8&example=1-power-cut'])
    expect(world.phases).toEqual([])
  })

  it('does not replace a temporary cluster by a saved one, and says so in the window', async () => {
    await startAgain('--ephemeral')
    await expect(startAgain('/x.dingo-cluster')).rejects.toMatchObject({ code: 'CLUSTER_ALREADY_OPEN' })
    expect(opened).toEqual(['CLUSTER_ALREADY_OPEN'])
  })

  it('asks before another cluster replaces typed text, but not when the open one stays', async () => {
    mayChangeCluster.mockResolvedValue(false)
    const kept = { code: 'CANCELLED', message: expect.stringContaining('unsaved changes') as string }
    await expect(startAgain('--workspace', 'w')).rejects.toMatchObject(kept)
    await expect(startAgain('/x.dingo-cluster')).rejects.toMatchObject(kept)
    expect([opened, world.phases]).toEqual([[], []])
    mayChangeCluster.mockClear()
    await startAgain('run.lab')
    await world.open('/w')
    await expect(startAgain('--workspace', '/other')).rejects.toMatchObject({ code: 'CLUSTER_ALREADY_OPEN' })
    expect(mayChangeCluster).not.toHaveBeenCalled()
  })

  it('opens a workspace if no cluster is open, and does not close another one', async () => {
    expect(await startAgain('--workspace', 'w')).toBe(`It opens the cluster in ${resolve('/there/w')}.`)
    expect(await startAgain('--workspace', '/there/w/')).toBe(`Its window shows the cluster in ${resolve('/there/w')}.`)
    const refused = {
      code: 'CLUSTER_ALREADY_OPEN',
      message: expect.stringContaining('The cluster w is open.') as string,
    }
    await expect(startAgain('--workspace', '/other')).rejects.toMatchObject(refused)
    await expect(startAgain('--stores', '5')).rejects.toMatchObject(refused)
    await expect(startAgain('--ephemeral')).rejects.toMatchObject(refused)
    expect(world.session.view.workspace?.directory).toBe(resolve('/there/w'))
  })

  it('refuses --isolation while a cluster is open, instead of ignoring it', async () => {
    await startAgain('--workspace', 'w')
    for (const args of [[], ['--workspace', 'w']])
      await expect(startAgain(...args, '--isolation', 'process')).rejects.toMatchObject({
        code: 'CLUSTER_ALREADY_OPEN',
      })
  })
})

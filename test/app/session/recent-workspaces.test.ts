import { join, resolve } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { parseWindowCommandLine } from '#app/electron/window-command-line'
import { buildOpenRequest } from '#app/session/start-options'
import { SessionWorld } from './session-world'

let world: SessionWorld
beforeEach(() => {
  world = new SessionWorld()
})

const write = (text: string) => world.cluster.env.disk.replaceFile('/recent.json', new TextEncoder().encode(text))
const remember = (directory: string) => world.recents.remember(directory)
const directories = async () => (await world.session.recent()).map(({ directory }) => directory)

async function makeWorkspace(directory: string, stores: number): Promise<void> {
  await world.open(directory, { topology: { coordinators: 1, stores } })
  await world.cluster.run(world.session.close())
}

describe('RecentWorkspaces', () => {
  it('lists recent workspaces with their current state, newest first', async () => {
    await makeWorkspace('/one', 1)
    await makeWorkspace('/two', 2)
    await world.open('/three')
    const { disk } = world.cluster.env
    await disk.remove('/two')
    expect(await world.session.recent()).toMatchObject([
      { directory: resolve('/three'), name: 'three', state: 'open' },
      { directory: resolve('/two'), state: 'missing' },
      { directory: resolve('/one'), state: 'usable' },
    ])
  })

  it('reports why a recent workspace cannot be opened', async () => {
    await makeWorkspace('/newer', 1)
    const path = '/newer/workspace.json'
    await world.cluster.env.disk.replaceFile(path, new TextEncoder().encode('{"version":99}'))
    expect(await world.session.recent()).toMatchObject([{ state: 'refused', reason: { code: 'WORKSPACE_VERSION' } }])
  })

  it('forgets workspaces on request, and keeps at most twenty', async () => {
    for (let number = 0; number < 22; number++) await remember(`/w${number}`)
    expect(await directories()).toHaveLength(20)
    await world.session.forget('/w21')
    expect((await directories())[0]).toBe('/w20')
    await remember('/w10')
    expect((await directories()).slice(0, 2)).toEqual(['/w10', '/w20'])
    expect(await directories()).toHaveLength(19)
  })

  it('saves all of several simultaneous changes', async () => {
    await Promise.all([remember('/a'), remember('/b'), world.session.forget('/a'), remember('/c')])
    expect(await directories()).toEqual(['/c', '/b'])
  })

  it.each([
    ['invalid JSON', '{"version":'],
    ['another version', '{"version":2,"workspaces":[]}'],
    ['a relative folder', '{"version":1,"workspaces":[{"directory":"w"}]}'],
  ])('lists no recent workspaces and warns if their file contains %s', async (_what, text) => {
    await write(text)
    expect(await world.session.recent()).toEqual([])
    await world.session.recent()
    expect(world.damages).toMatchObject([{ code: 'WORKSPACE_DAMAGED' }])
    await world.open('/w')
    expect(await directories()).toEqual([resolve('/w')])
  })

  it('opens a cluster although the list of recent workspaces cannot be written', async () => {
    const { disk } = world.cluster.env
    await disk.makeDirectory('/recent.json')
    await world.open('/w')
    expect(world.session.view.phase).not.toBe('closed')
    expect(world.session.view.warnings).toHaveLength(1)
  })
})

describe('buildOpenRequest', () => {
  const surroundings = { environment: {}, workingDirectory: '/here', userDataDirectory: '/data' }
  const options = (values: Record<string, unknown> = {}) =>
    parseWindowCommandLine(
      Object.entries(values).map(([name, value]) => (value === true ? `--${name}` : `--${name}=${String(value)}`)),
    )
  const whereOf = async (values: Record<string, unknown> = {}, environment: Record<string, string> = {}) =>
    (await buildOpenRequest(world.session, options(values), { ...surroundings, environment })).where

  it('opens the default workspace at first, and later the last one that still exists', async () => {
    expect(await whereOf()).toEqual({ kind: 'directory', directory: join('/data', 'my-first-cluster') })
    await makeWorkspace('/one', 1)
    await makeWorkspace('/two', 1)
    expect(await whereOf()).toEqual({ kind: 'directory', directory: resolve('/two') })
    await world.cluster.env.disk.remove('/two')
    expect(await whereOf()).toEqual({ kind: 'directory', directory: resolve('/one') })
  })

  it('opens the named workspace rather than the last one', async () => {
    await makeWorkspace('/one', 1)
    const named = { DINGO_SANDBOX_WORKSPACE: '/named' }
    expect(await whereOf({}, named)).toEqual({ kind: 'directory', directory: '/named' })
    expect(await whereOf({ workspace: 'there' }, named)).toEqual({
      kind: 'directory',
      directory: resolve('/here/there'),
    })
    expect(await whereOf({ ephemeral: true }, named)).toEqual({ kind: 'ephemeral' })
  })

  it('asks for the example table, also for a temporary cluster', async () => {
    expect(await buildOpenRequest(world.session, options(), surroundings)).toMatchObject({ exampleTable: true })
    const ephemeral = await buildOpenRequest(world.session, options({ ephemeral: true }), surroundings)
    expect(ephemeral.exampleTable).toBe(true)
  })

  it('opens a workspace with the given nodes and engine', async () => {
    const values = { coordinators: '1', stores: '5', engine: 'memory', 'base-port': '0' }
    expect(await buildOpenRequest(world.session, options(values), surroundings)).toMatchObject({
      topology: { coordinators: 1, stores: 5 },
      engine: 'memory',
      basePort: 0,
    })
  })

  it.each([
    [{ stores: '10' }, /--stores is a whole number from 1 to 9/],
    [{ coordinators: '1.5' }, /--coordinators/],
    [{ engine: 'sqlite' }, /--engine is rocksdb, level, memory or a path/],
    [{ 'base-port': '65300' }, /--base-port/],
    [{ ephemeral: true, workspace: '/w' }, /--ephemeral cannot be combined/],
  ])('rejects the start options %j with a message', (values, sentence) => {
    expect(() => options(values)).toThrow(sentence)
    expect(() => options(values)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
  })
})

import { describe, expect, it } from 'vitest'
import { buildClusterPicture } from '#renderer/parts/nodes/cluster-picture'
import { actionRefusalOf } from '#renderer/parts/nodes/node-actions'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'

describe('cluster picture', () => {
  it('removes the leader mark as soon as the session reports that the leader stopped', () => {
    const overview = someOverview([])
    const leaders = (session: ReturnType<typeof someSession>) =>
      buildClusterPicture(session, overview).coordinators.filter(({ isLeader }) => isLeader)
    expect(leaders(someSession()).map(({ mark }) => mark)).toEqual(['C2'])
    expect(leaders(someSession({ 22_002: 'killed' }))).toEqual([])
  })

  it('shows when a stopped store sent its last heartbeat', () => {
    const overview = someOverview([])
    const [store] = buildClusterPicture(someSession({ 20_001: 'paused' }), overview).stores
    expect(store).toMatchObject({ isStale: true, lastHeardMs: overview.takenAtMs - 400 })
  })

  it('shows nodes before the first overview, and nodes that this program does not run', () => {
    expect(buildClusterPicture(someSession(), undefined).stores.map(({ mark }) => mark)).toEqual(['S1', 'S2', 'S3'])
    const foreign = buildClusterPicture({ nodes: [] }, someOverview([]))
    expect(foreign.stores.map(({ condition }) => condition)).toEqual(['running', 'running', 'running'])
  })

  it('lists the role of each replica', () => {
    const overview = someOverview([
      someTile(1, { learnerStoreIds: [20_003] }),
      someTile(2, { tableId: 7, leaderStoreId: undefined }),
    ])
    const [first, second] = buildClusterPicture(someSession(), overview).regions
    expect([...(first?.roles ?? [])]).toEqual([
      [20_001, 'leader'],
      [20_002, 'follower'],
      [20_003, 'learner'],
    ])
    expect(new Set(second?.roles.values())).toEqual(new Set(['follower']))
  })
})

describe('node actions', () => {
  const all = { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true }

  it('disables the same node actions as the server', () => {
    const allowed = (['start', 'stop', 'restart', 'kill', 'pause', 'resume'] as const).map((action) => [
      action,
      (['stopped', 'starting', 'running', 'paused', 'stopping', 'killed', 'failed'] as const).filter(
        (condition) => actionRefusalOf(action, condition, all) === undefined,
      ),
    ])
    expect(Object.fromEntries(allowed)).toEqual({
      start: ['stopped', 'stopping', 'killed', 'failed'],
      stop: ['starting', 'running', 'paused', 'failed'],
      restart: ['stopped', 'running', 'paused', 'stopping', 'killed', 'failed'],
      kill: ['starting', 'running', 'paused', 'stopping', 'failed'],
      pause: ['running'],
      resume: ['paused'],
    })
  })

  it('disables all actions on remote nodes', () => {
    expect(actionRefusalOf('kill', 'running', { ...all, control: false })).toBe('notOurs')
    expect(actionRefusalOf('kill', 'silent', all)).toBe('notOurs')
  })
})

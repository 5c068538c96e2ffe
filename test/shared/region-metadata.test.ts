import { describe, expect, it } from 'vitest'
import type { ComparedRegion, ReplicaFields } from '../../src-main/shared/region-metadata'
import { regionMetadata } from '../../src-main/shared/region-metadata'
import { SandboxError } from '../../src-main/shared/sandbox-error'
import { english } from '../../src-main/shared/words/text'

type Report = ComparedRegion['replicas'][number]

const fields: ReplicaFields = {
  state: 'NORMAL',
  leaderStoreId: 1,
  name: 'people',
  confVersion: 1,
  version: 2,
  startKey: 'k',
  endKey: 'm',
  peers: '1, 2, 3',
  storeEngine: 'STORE_ENG_RAFT_STORE',
  rawEngine: 'RAW_ENG_ROCKSDB',
  tableId: 5,
  partitionId: 6,
}
const raft = { state: 'STATE_FOLLOWER', term: 2, savedIndex: 9, appliedIndex: 9, followers: [] }

interface Changes {
  readonly third?: Partial<Report>
  readonly coordinator?: Partial<ReplicaFields>
  readonly row?: Partial<ComparedRegion['row']>
  readonly isReached?: boolean
}

function metadataOf({ third, coordinator, row, isReached = true }: Changes) {
  const replica = (storeId: number): Report => ({ storeId, role: 'voter', fields, error: undefined, raft })
  const leading = { ...raft, state: 'STATE_LEADER', followers: [{ storeId: 3, isReached }] }
  const reports = {
    row: { hasRaft: true, leaderStoreId: 1, keys: undefined, ...row },
    coordinator: { ...fields, state: 'REGION_NORMAL', ...coordinator },
    replicas: [{ ...replica(1), raft: leading }, replica(2), { ...replica(3), ...third }],
  }
  return regionMetadata(reports, {
    store: (storeId) => `S${String(storeId)}`,
    keys: (_, { startKey, endKey }) => `${startKey} to ${endKey}`,
  })
}

const noAnswer = (details: Record<string, string>): Partial<Report> => ({
  fields: undefined,
  raft: undefined,
  error: new SandboxError('CLIENT_NOT_FOUND', 'No answer.', { details }).serialize(),
})

describe('the metadata of a region', () => {
  it('gives a value once if all nodes have it, and lets a follower be a few entries behind', () => {
    const { agrees, headline, fields: rows } = metadataOf({ third: { raft: { ...raft, appliedIndex: 7 } } })
    expect(agrees).toBe(true)
    expect(english(headline)).toBe('The coordinators and all 3 stores agree')
    expect(rows.flatMap(({ shared }) => (shared === undefined ? [] : english(shared)))).toEqual([
      'k to m',
      '2',
      '1',
      'S1 S2 S3',
      'RaftKvEngine',
      'S1',
    ])
    expect(rows.flatMap(({ stores }) => stores).some((cell) => cell?.differs)).toBe(false)
  })

  it('marks the store that has not applied a split, and says why', () => {
    const third = {
      fields: { ...fields, version: 1, startKey: 'g' },
      hasMoreKeys: true,
      raft: { ...raft, savedIndex: 7, appliedIndex: 7 },
    }
    const { headline, reason, fields: rows } = metadataOf({ third, isReached: false })
    expect(english(headline)).toBe('S3 has not applied the split yet')
    expect(english(reason)).toContain('The leader, S1, cannot reach S3. S3 has applied entries up to 7')
    expect(rows.filter(({ stores }) => stores[2]?.differs).map(({ field }) => field)).toEqual([
      'keys',
      'version',
      'log',
    ])
  })

  it('marks the coordinators if the stores have a newer epoch', () => {
    const { headline, fields: rows } = metadataOf({ coordinator: { version: 1 } })
    expect(english(headline)).toBe('The coordinators do not know about the last change yet')
    expect(rows.filter(({ coordinator }) => coordinator?.differs).map(({ field }) => field)).toEqual(['version'])
    expect(rows.flatMap(({ stores }) => stores).some((cell) => cell?.differs)).toBe(false)
  })

  it.each<[string, Changes]>([
    ['S3 does not answer', { third: noAnswer({}) }],
    ['S3 has no replica', { third: noAnswer({ name: 'EREGION_NOT_FOUND' }) }],
    ['This region has no leader', { row: { leaderStoreId: undefined } }],
    ['S3 has not applied the new range yet', { third: { fields: { ...fields, version: 1 } } }],
    ['S3 has not applied the change of peers yet', { third: { fields: { ...fields, confVersion: 0 } } }],
    ['S3 disagrees with the coordinators', { third: { fields: { ...fields, tableId: 9 } } }],
    ['S3 is in the state SPLITTING', { third: { fields: { ...fields, state: 'SPLITTING' } } }],
    ['The coordinators list this region in the state NEW', { coordinator: { state: 'REGION_NEW' } }],
    ['S3 is cut off from the leader', { isReached: false }],
    ['S3 is behind the leader', { third: { raft: { ...raft, appliedIndex: -991 } } }],
    ['S3 does not know the new leader yet', { third: { raft: { ...raft, state: 'STATE_LEADER', term: 1 } } }],
    ['The coordinators do not know the new leader yet', { coordinator: { leaderStoreId: 2 } }],
  ])('says "%s"', (expected, changes) => {
    const { agrees, headline } = metadataOf(changes)
    expect(english(headline)).toBe(expected)
    expect(agrees).toBe(false)
  })
})

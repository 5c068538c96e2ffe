import { describe, expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { render, type TextValue } from '#locales/text'
import {
  compareRegionMetadata,
  type ComparedRegion,
  type ReplicaFields,
} from '#tools/inspection/regions/common/region-metadata'

const english = (content: TextValue) =>
  render(content, { nodes: { short: (id) => `S${id}`, nounFor: () => undefined } })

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
const raft = { state: 'STATE_FOLLOWER', term: 2, firstIndex: 1, savedIndex: 9, appliedIndex: 9, followers: [] }

interface Changes {
  readonly third?: Partial<Report>
  readonly coordinator?: Partial<ReplicaFields>
  readonly row?: Partial<ComparedRegion['row']>
  readonly isReached?: boolean
  readonly rawEngine?: string
}

function metadataOf({ third, coordinator, row, isReached = true, rawEngine }: Changes) {
  const replica = (storeId: number): Report => ({ storeId, role: 'voter', fields, error: undefined, raft })
  const leading = { ...raft, state: 'STATE_LEADER', followers: [{ storeId: 3, isReached }] }
  const reports = {
    row: { hasRaft: true, leaderStoreId: 1, keys: undefined, ...row },
    coordinator: { ...fields, state: 'REGION_NORMAL', ...coordinator },
    replicas: [{ ...replica(1), raft: leading }, replica(2), { ...replica(3), ...third }],
  }
  return compareRegionMetadata(reports, {
    store: (storeId) => `S${storeId}`,
    keys: (_, { startKey, endKey }) => `${startKey} to ${endKey}`,
    rawEngine,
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
    expect(english(headline)).toBe('The coordinators and all 3 stores agree on the metadata')
    expect(rows.flatMap(({ shared }) => (shared === undefined ? [] : english(shared)))).toEqual([
      'k to m',
      '1-2',
      'S1 S2 S3',
      'RaftKvEngine',
      'S1',
    ])
    expect(rows.flatMap(({ stores }) => stores).some((cell) => cell?.differs)).toBe(false)
  })

  it('names the raw engine that the stores run, except for MemEngine, which has its own', () => {
    const engineOf = (storeEngine: string) => {
      const row = metadataOf({ rawEngine: 'LevelDB', coordinator: { storeEngine } }).fields.find(
        ({ field }) => field === 'engine',
      )
      return english(row?.coordinator?.value ?? '')
    }
    expect(engineOf('STORE_ENG_RAFT_STORE')).toBe('RaftKvEngine on LevelDB')
    expect(engineOf('STORE_ENG_MEMORY')).toBe('MemEngine')
  })

  it('does not say that the other stores agree if none of them answers', () => {
    const replicas = [1, 2].map((storeId) => ({ storeId, role: 'voter', ...noAnswer({}) }) as Report)
    const { headline, reason } = compareRegionMetadata(
      {
        row: { hasRaft: true, leaderStoreId: 1, keys: undefined },
        coordinator: { ...fields, state: 'REGION_NORMAL' },
        replicas,
      },
      { store: String, keys: () => '' },
    )
    expect(english(headline)).toBe('S1 and S2 do not answer')
    expect(english(reason)).not.toContain('agree')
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
    expect(rows.filter(({ stores }) => stores[2]?.differs).map(({ field }) => field)).toEqual(['keys', 'epoch', 'log'])
  })

  it('marks the coordinators if the stores have a newer epoch', () => {
    const { headline, fields: rows } = metadataOf({ coordinator: { version: 1 } })
    expect(english(headline)).toBe('The coordinators do not know about the last change yet')
    expect(rows.filter(({ coordinator }) => coordinator?.differs).map(({ field }) => field)).toEqual(['epoch'])
    expect(rows.flatMap(({ stores }) => stores).some((cell) => cell?.differs)).toBe(false)
  })

  it('does not blame the network alone for a missing leader', () => {
    expect(english(metadataOf({ row: { leaderStoreId: undefined } }).reason)).toContain('until 2 of its 3 voters elect')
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

// An engine may decide from the writes since its last sync whether it needs another one. These lists have many rounds of
// small writes, each of which ends with a sync. A round has only one kind of change in one column family, because
// any other change would make the engine sync anyway.

import { noBytes } from '#base/bytes/bytes'
import type { Random } from '#base/env'
import type { EngineOperation, OperationList } from '#database/raw-engines/operations/operation'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { shuffled } from './shuffled'
import { drawSize, drawSwarm, drawWeighted } from './swarm'
import { drawRange } from './workloads'

/** The number of writes in the one long round of a list. */
const LONG_ROUND_WRITES = 1_100
const families = ['default', ...'abcdefghi']
const keys = [0x61, 0x62, 0x63, 0x64].map((byte) => Uint8Array.of(byte))
const changeKinds = ['put', 'empty-put', 'delete', 'delete-range'] as const
type ChangeKind = (typeof changeKinds)[number]
/** The ways to make a round durable: by its last write, or by an operation after it. */
const endingWeights = { write: 6, 'empty-write': 1, flush: 1, reopen: 2 }
const endings: Readonly<Record<keyof typeof endingWeights, readonly EngineOperation[]>> = {
  write: [],
  'empty-write': [{ kind: 'write', changes: [], sync: true }],
  flush: [{ kind: 'flush' }],
  reopen: [{ kind: 'reopen' }],
}

/** Generates a batch that puts all keys, a round for each kind of change in each column family, and one long round. */
export function generateSyncs(random: Random): OperationList {
  let putCount = 0
  const put = (columnFamily: string, key: Uint8Array): RawWriteOperation => {
    putCount += 1
    return { kind: 'put', columnFamily, key, value: new TextEncoder().encode(String(putCount)) }
  }
  const drawKey = () => random.pick(keys)
  const drawChange = (kind: ChangeKind, columnFamily: string): RawWriteOperation => {
    if (kind === 'put') return put(columnFamily, drawKey())
    if (kind === 'empty-put') return { kind: 'put', columnFamily, key: drawKey(), value: noBytes }
    return kind === 'delete'
      ? { kind, columnFamily, key: drawKey() }
      : { kind, columnFamily, range: drawRange(random, drawKey) }
  }
  const listEndings = drawSwarm(random, endingWeights, ['write'])
  const drawRound = (kind: ChangeKind, columnFamily: string, length: number): readonly EngineOperation[] => {
    const ending = drawWeighted(random, listEndings)
    const writes = Array.from({ length }, (_, index): EngineOperation => {
      const changes = Array.from({ length: drawSize(random, 1, 3) }, () => drawChange(kind, columnFamily))
      return { kind: 'write', changes, sync: ending === 'write' && index === length - 1 }
    })
    return [...writes, ...endings[ending]]
  }
  const allPuts = families.flatMap((family) => keys.map((key) => put(family, key)))
  const pairs = families.flatMap((family) => changeKinds.map((kind) => [kind, family] as const))
  const operations: EngineOperation[] = [
    { kind: 'write', changes: allPuts, sync: true },
    ...shuffled(pairs, random).flatMap(([kind, family]) =>
      drawRound(kind, family, random.chance(0.7) ? 1 : drawSize(random, 2, 8)),
    ),
    // The long round is last, so that only one recovery has to read it.
    ...drawRound('put', random.pick(families), LONG_ROUND_WRITES),
  ]
  return { columnFamilies: families.slice(1), operations }
}

/** Whether a list comes from {@link generateSyncs}. No other has its column families, which shrinking and saving keep. */
export const isListOfSyncs = ({ columnFamilies }: OperationList): boolean =>
  columnFamilies.join() === families.slice(1).join()

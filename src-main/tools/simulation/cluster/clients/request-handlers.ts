import type { ActionHandlers, TransactionShape } from '../actions'
import type { ClientPause, PauseCall, PauseMoment } from './client-process'
import type { Workload } from './workload'

const put = (value: string) => (key: string) => ({ kind: 'put', key, value }) as const
const insert = (value: string) => (key: string) =>
  ({ kind: 'compare-and-set', key, expected: null, replacement: value, isInsert: true }) as const
const remove = (key: string) => ({ kind: 'delete', key }) as const
/** An empty `expected` matches a missing key or an empty value. */
const compareAndSet = (expected: string, replacement: string) => (key: string) =>
  ({ kind: 'compare-and-set', key, expected: expected || null, replacement }) as const

/** Returns the handlers of the actions that are client requests. ActionRunner has those of the faults. */
export function requestHandlers(workload: Workload) {
  const pauseNext =
    (how: ClientPause['how']) =>
    (ms: number, moment: string, call: string, count = 1) => {
      workload.clients.pauseNext({ how, ms, moment: moment as PauseMoment, call: call as PauseCall, count })
    }
  return {
    'put KEY VALUE': (path, value) => workload.send(path, put(value)),
    'put KEY VALUE if VALUE': (path, value, expected) => workload.send(path, compareAndSet(expected, value)),
    'get KEY': (path) => workload.send(path, (key) => ({ kind: 'get', key })),
    'delete KEY': (path) => workload.send(path, remove),
    'insert KEY VALUE': (path, value) => workload.send(path, insert(value)),
    'get KEY as of MS': (path, ms) => workload.getAsOf(path, ms),
    'get-many KEY and KEY and KEY': (...paths) => workload.batchGet(paths),
    'delete-range KEY to KEY': (start, end) => workload.deleteRange(start, end),
    'scan KEY to KEY PAGING? PAGING? PAGING?': (start, end, ...paging) => {
      const pagingOptions = new Map(paging.map((word = '') => word.split('=') as [string, string]))
      const [page, limit, pauseMs] = ['page', 'limit', 'pause'].map((name) =>
        pagingOptions.has(name) ? Number(pagingOptions.get(name)) : undefined,
      )
      return workload.scan(start, end, { page, limit, pauseMs })
    },
    'batch put KEY VALUE and KEY VALUE': (firstPath, value, secondPath, secondValue) =>
      workload.sendBatch([
        [firstPath, put(value)],
        [secondPath, put(secondValue)],
      ]),
    'batch put KEY VALUE if VALUE and KEY VALUE if VALUE': (firstPath, value, expected, second, other, otherExpected) =>
      workload.sendBatch([
        [firstPath, compareAndSet(expected, value)],
        [second, compareAndSet(otherExpected, other)],
      ]),
    'batch insert KEY VALUE and KEY VALUE': (firstPath, value, secondPath, secondValue) =>
      workload.sendBatch([
        [firstPath, insert(value)],
        [secondPath, insert(secondValue)],
      ]),
    'batch delete KEY and KEY': (firstPath, secondPath) =>
      workload.sendBatch([
        [firstPath, remove],
        [secondPath, remove],
      ]),
    'table NAME REGIONS?': (name, partitions = 1) => workload.createTable(name, partitions),
    'transactional-table NAME REGIONS?': (name, partitions = 1) =>
      workload.createTable(name, partitions, { isTransactional: true }),
    'append VALUE to KEY and KEY': (value, firstPath, secondPath) => workload.append(value, [firstPath, secondPath]),
    'append VALUE to KEY and KEY for COUNT calls': (value, firstPath, secondPath, calls) =>
      workload.append(value, [firstPath, secondPath], { calls }),
    'append VALUE to KEY and KEY as SHAPE MS?': (value, firstPath, secondPath, shape, ms = 0) =>
      workload.append(value, [firstPath, secondPath], { shape: shape as TransactionShape, pauseMs: ms }),
    'read KEY and KEY': (firstPath, secondPath) => workload.readInTransaction([firstPath, secondPath]),
    'read KEY and KEY COUNT times': (firstPath, second, count) => workload.readRepeatedly([firstPath, second], count),
    'read KEY and KEY again after MS': (firstPath, second, ms) => workload.readInTransaction([firstPath, second], ms),
    'read-all NAME': (name) => workload.readTable(name),
    'vector-table NAME REGIONS?': (name, partitions = 1) => workload.createVectorTable(name, partitions),
    'put-vector KEY at POINT VECTORS?': (path, point, count = 1) => workload.vectors.write(path, count, point),
    'delete-vector KEY VECTORS?': (path, count = 1) => workload.vectors.write(path, count, undefined),
    'search NAME for VECTORS near POINT': (name, k, point) => workload.vectors.search(name, { k, point }),
    'search NAME for VECTORS odd near POINT': (name, k, point) =>
      workload.vectors.search(name, { k, point, onlyOdd: true }),
    'drop NAME': (name) => workload.drop(name),
    'pause-client for MS MOMENT CALL COUNT?': pauseNext('pause'),
    'suspend-client for MS MOMENT CALL COUNT?': pauseNext('suspend'),
    'split KEY': (path) => workload.split(path),
    'merge KEY': (path) => workload.merge(path),
    merge: () => workload.merge(),
  } satisfies Partial<ActionHandlers>
}

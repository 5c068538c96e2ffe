// One operation of the program can need hundreds of calls of a user's engine, such as a get of each key that a snapshot
// must keep. Time and blame belong to those calls, so they all pass through here.

import { SerialQueue } from '#base/queues'
import type { EngineSnapshot, StorageEngine } from './storage-engine'

/** Makes one call of the method of a user's engine that has this name. */
export type CallEngine = <Result>(method: string, call: () => Result | PromiseLike<Result>) => Promise<Result>

/** Returns a {@link CallEngine} that begins each call when the one before it has ended. */
export function oneCallAtATime(callEngine: CallEngine): CallEngine {
  const queue = new SerialQueue()
  return (method, call) => {
    if (method !== 'describeFiles') return queue.run(() => callEngine(method, call))
    // It waits for its turn, but a promise that never settles must not stop the store.
    return queue.run(async () => ({ answer: callEngine(method, call) })).then(({ answer }) => answer)
  }
}

const readMethods = ['get', 'getMany', 'scan', 'close'] as const
const otherMethods = [
  'write',
  'flush',
  'compact',
  'approximateSize',
  'properties',
  'describeFiles',
  'killProcess',
  'countOverlaps',
] as const

/** Returns an engine whose methods, and those of its snapshots, are called through `callEngine`. */
export function withCallsThrough(engine: StorageEngine, callEngine: CallEngine): StorageEngine {
  const wrap = <Part extends object>(part: Part, methods: ReadonlyArray<keyof Part & string>) =>
    Object.fromEntries(
      methods.flatMap((method) => {
        const member = part[method]
        if (typeof member !== 'function') return []
        return [
          [method, (...parameters: unknown[]) => callEngine(method, () => member.apply(part, parameters) as unknown)],
        ]
      }),
    ) as Part
  const { snapshot, capabilities, ignoredCapabilities, unusedMethods } = engine
  return {
    ...({ capabilities, ignoredCapabilities, unusedMethods } as Partial<StorageEngine>),
    ...wrap(engine, [...readMethods, ...otherMethods]),
    ...(snapshot !== undefined && {
      snapshot: async () =>
        wrap<EngineSnapshot>(await callEngine('snapshot', () => snapshot.call(engine)), readMethods),
    }),
  }
}

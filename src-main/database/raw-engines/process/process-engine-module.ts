import { noBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { nameOfCommand } from '#base/strings/command-name'
import { text } from '#locales/database/text'
import { capabilityFlags, capabilityLimits, unknownNames } from '../common/capability-names'
import type { EngineWatcher } from '../module/engine-watcher'
import type { EngineCapabilities, EngineModule, EnginePart, StorageEngine } from '../module/storage-engine'
import { EngineProcess } from './engine-process'
import { FrameWriter, type FrameReader } from './frames'
import { writeOperation } from './operation-fields'
import { withParallelCalls } from './parallel-calls'

const PROTOCOL_VERSION = 1
const NO_SNAPSHOT = 0
/** The number of calls that an engine with `parallelCalls` runs at once. */
const DEFAULT_THREADS = 8
/** The prefix of a capability that lists the choices of a setting. */
const VARY_PREFIX = 'vary.'

/**
 * Returns an engine module for an executable that speaks the protocol of docs/reference/engine-protocol.md. Each
 * opening starts a process.
 */
export function processEngineModule(
  command: readonly string[],
  watcher?: EngineWatcher,
  startProcess = (name: string) => new EngineProcess(name, command, watcher),
  threads = DEFAULT_THREADS,
): EngineModule {
  const name = nameOfCommand(command)
  return {
    name,
    async open({ directory, columnFamilies, settings }) {
      const engine = startProcess(name)
      try {
        await watcher?.debuggerHooks?.beforeOpen(engine.pid)
        const fields = new FrameWriter().number(PROTOCOL_VERSION).text(directory).number(columnFamilies.length)
        for (const columnFamily of columnFamilies) fields.text(columnFamily)
        const settingEntries = Object.entries(settings)
        fields.number(settingEntries.length)
        for (const [setting, value] of settingEntries) fields.text(setting).text(value)
        const declaredCapabilities = readTextPairs(await engine.call('open', fields))
        if (declaredCapabilities.get('parallelCalls') === 'yes') {
          await engine.call('threads', new FrameWriter().number(threads)).catch((cause: unknown) => {
            if (SandboxError.is(cause)) throw cause
            const reason = SandboxError.from(cause).message
            throw new SandboxError('ENGINE_OPEN_FAILED', text('engineErrors.noThreads', { name, reason }), { cause })
          })
        }
        await watcher?.debuggerHooks?.afterOpen()
        const proxy = createEngineProxy(engine, declaredCapabilities)
        if (proxy.capabilities?.parallelCalls !== true) return proxy
        return { ...withParallelCalls(proxy), countOverlaps: async () => (await engine.call('overlaps')).number() }
      } catch (thrown) {
        engine.kill()
        throw thrown
      }
    },
  }
}

function createEngineProxy(engine: EngineProcess, declaredCapabilities: ReadonlyMap<string, string>): StorageEngine {
  let isKilled = false
  const createReader = (snapshotId: number): Pick<Required<StorageEngine>, 'get' | 'getMany' | 'scan'> => {
    const getMany: Required<StorageEngine>['getMany'] = async (columnFamily, keys) => {
      const fields = new FrameWriter().number(snapshotId).text(columnFamily).number(keys.length)
      for (const key of keys) fields.bytes(key)
      const response = await engine.call('get', fields)
      return keys.map(() => (response.byte() === 0 ? undefined : response.bytes()))
    }
    return {
      getMany,
      get: async (columnFamily, key) => (await getMany(columnFamily, [key]))[0],
      async scan({ columnFamily, start = noBytes, end = noBytes, reverse, keysOnly, limit }) {
        const fields = new FrameWriter().number(snapshotId).text(columnFamily).bytes(start).bytes(end)
        const response = await engine.call('scan', fields.byte(Number(reverse)).byte(Number(keysOnly)).number(limit))
        return response.list(() => ({ key: response.bytes(), value: response.bytes() }))
      },
    }
  }
  return {
    ...createReader(NO_SNAPSHOT),
    async write(batch, { sync }) {
      const fields = new FrameWriter().byte(Number(sync)).number(batch.length)
      for (const operation of batch) writeOperation(fields, operation)
      await engine.call('write', fields)
    },
    ...(declaredCapabilities.get('snapshots') === 'yes' && {
      async snapshot() {
        const snapshotId = (await engine.call('snapshot')).number()
        const close = async () => {
          if (!isKilled) await engine.call('release', new FrameWriter().number(snapshotId))
        }
        return { ...createReader(snapshotId), close }
      },
    }),
    ...(declaredCapabilities.get('compact') === 'yes' && {
      async compact(_columnFamily, start, end) {
        // The protocol's `compact` rewrites the whole database, which is too much work for one deleted region.
        if (start === undefined && end === undefined) await engine.call('compact')
      },
    }),
    ...(declaredCapabilities.get('describeFiles') === 'yes' && {
      async describeFiles() {
        const response = await engine.call('describeFiles')
        return response.list(() => readPart(response))
      },
    }),
    async flush() {
      await engine.call('flush')
    },
    properties: async () => Object.fromEntries(readTextPairs(await engine.call('properties'))),
    async close() {
      try {
        if (!isKilled) await engine.call('close')
      } finally {
        await engine.end()
      }
    },
    async killProcess() {
      isKilled = true
      await engine.crash()
    },
    capabilities: parseCapabilities(declaredCapabilities),
    ignoredCapabilities: unknownNames(declaredCapabilities.keys(), knownCapabilities).filter(
      (name) => !name.startsWith(VARY_PREFIX),
    ),
  }
}

const readTextPairs = (response: FrameReader): ReadonlyMap<string, string> =>
  new Map(response.list(() => [response.text(), response.text()]))

/** Reads a part, which has the fields of all kinds. The whole answer is checked later. */
function readPart(response: FrameReader): EnginePart {
  const kind = [undefined, 'memtable', 'log', 'table'][response.byte()]
  const name = response.text()
  const family = response.text()
  const level = response.number()
  const bytes = response.longNumber()
  const entries = response.longNumber()
  const capacityBytes = response.longNumber()
  return {
    kind,
    name,
    columnFamily: family === '' ? undefined : family,
    level,
    bytes,
    entries: entries === 0 && bytes > 0 ? undefined : entries,
    capacityBytes: capacityBytes === 0 ? undefined : capacityBytes,
    smallestKey: response.bytes(),
    largestKey: response.bytes(),
  } as EnginePart
}

const knownCapabilities = [...capabilityFlags, ...capabilityLimits, 'snapshots', 'compact', 'describeFiles']

/** Parses the capabilities that an executable declares. It ignores unknown names, which may be those of a later version. */
function parseCapabilities(declaredCapabilities: ReadonlyMap<string, string>): Partial<EngineCapabilities> {
  const parseDeclared = <Name extends string, Value>(names: readonly Name[], parseValue: (text: string) => Value) =>
    Object.fromEntries(
      names.flatMap((name) => {
        const text = declaredCapabilities.get(name)
        return text === undefined ? [] : [[name, parseValue(text)]]
      }),
    ) as Partial<Record<Name, Value>>
  const settingChoices = [...declaredCapabilities]
    .filter(([name]) => name.startsWith(VARY_PREFIX))
    .map(
      ([name, choices]) => [name.slice(VARY_PREFIX.length), choices.split(',').map((choice) => choice.trim())] as const,
    )
  return {
    ...parseDeclared(capabilityFlags, (text) => text === 'yes'),
    limits: parseDeclared(capabilityLimits, Number),
    ...(settingChoices.length > 0 && { vary: Object.fromEntries(settingChoices) }),
  }
}

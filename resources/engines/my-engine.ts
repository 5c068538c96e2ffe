// A raw engine to start from: all pairs sorted in memory, saved as one file. Change it, then test it:
//   dingo-sandbox engine test ./my-engine.ts

import type * as dingo from './engine-types.d.ts'

type State = Map<string, dingo.KeyValue[]> // the sorted pairs of each column family
type Batch = ReadonlyArray<dingo.PutOperation | dingo.DeleteOperation> // no ranges without `nativeDeleteRange`

/** Orders keys byte by byte, a prefix first. */
function compare(left: Uint8Array, right: Uint8Array): number {
  const shared = Math.min(left.length, right.length)
  for (let at = 0; at < shared; at++) if (left[at] !== right[at]) return left[at]! - right[at]!
  return left.length - right.length
}

/** The position of the first pair whose key is not smaller. */
function position(pairs: dingo.KeyValue[], key: Uint8Array): number {
  let low = 0
  let high = pairs.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (compare(pairs[middle]!.key, key) < 0) low = middle + 1
    else high = middle
  }
  return low
}

const copy = (bytes: Uint8Array) => new Uint8Array(bytes)

function concat(parts: Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((length, part) => length + part.length, 0))
  let at = 0
  for (const part of parts) {
    whole.set(part, at)
    at += part.length
  }
  return whole
}

/** One pair after another: its column family, its key and its value, each after its length. */
function serialize(state: State): Uint8Array {
  const parts: Uint8Array[] = []
  const add = (bytes: Uint8Array) => parts.push(new Uint8Array(Uint32Array.of(bytes.length).buffer), bytes)
  for (const [name, pairs] of state) {
    const family = new TextEncoder().encode(name)
    for (const { key, value } of pairs) [family, key, value].forEach(add)
  }
  return concat(parts)
}

function deserialize(bytes: Uint8Array): State {
  const lengths = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const names = new TextDecoder()
  const state: State = new Map()
  for (let at = 0; at < bytes.length;) {
    const next = () => bytes.subarray(at + 4, (at += 4 + lengths.getUint32(at, true)))
    const name = names.decode(next())
    const key = next()
    const value = next()
    if (!state.has(name)) state.set(name, [])
    state.get(name)!.push({ key, value })
  }
  return state
}

/** FNV-1a with 32 bits. */
function checksum(bytes: Uint8Array): Uint8Array {
  let hash = 0x811c9dc5
  let at = 0
  while (at < bytes.length) hash = Math.imul(hash ^ bytes[at++]!, 0x01000193)
  return Uint8Array.of(hash, hash >> 8, hash >> 16, hash >> 24)
}

/** @param state returns a map from column families to their sorted pairs */
const readsOf = (state: () => State): Pick<dingo.StorageEngine, 'get' | 'scan'> => ({
  async get(columnFamily, key) {
    const pairs = state().get(columnFamily)!
    const found = pairs[position(pairs, key)]
    return found !== undefined && compare(found.key, key) === 0 ? copy(found.value) : undefined
  },
  async scan({ columnFamily, start, end, reverse, keysOnly, limit }) {
    const pairs = state().get(columnFamily)!
    const from = start === undefined ? 0 : position(pairs, start)
    const to = end === undefined ? pairs.length : position(pairs, end)
    const part = reverse
      ? pairs.slice(Math.max(from, to - limit), to).reverse()
      : pairs.slice(from, Math.min(to, from + limit))
    return part.map(({ key, value }) => ({ key: copy(key), value: keysOnly ? new Uint8Array(0) : copy(value) }))
  },
})

/** Optional: the screen Stores draws these parts. Each column family has its pairs in memory, and a range in the file. */
function describe(state: State, saved: State, fileBytes: number): dingo.EnginePart[] {
  const parts: dingo.EnginePart[] = []
  for (const [columnFamily, pairs] of state) {
    const bytes = pairs.reduce((sum, { key, value }) => sum + key.length + value.length, 0)
    parts.push({ kind: 'memtable', columnFamily, bytes, entries: pairs.length })
    const inFile = saved.get(columnFamily) ?? []
    if (inFile.length === 0) continue
    const range = { smallestKey: inFile[0]!.key, largestKey: inFile.at(-1)!.key }
    parts.push({ kind: 'table', columnFamily, name: 'pairs', level: 0, bytes: fileBytes, ...range })
  }
  return parts
}

export default {
  name: 'my-engine',

  async open({ directory, columnFamilies, disk }): Promise<dingo.StorageEngine> {
    const path = `${directory}/pairs`
    let state: State = new Map()
    let saved = { state, bytes: 0 } // the contents of the file
    if ((await disk.status(path)) !== undefined) {
      const file = await disk.readFile(path)
      const pairs = file.subarray(4)
      if (compare(checksum(pairs), file.subarray(0, 4)) !== 0) throw new Error(`The file ${path} is damaged.`)
      state = deserialize(pairs)
      saved = { state, bytes: file.length }
    }
    for (const name of columnFamilies) if (!state.has(name)) state.set(name, [])

    // Replaces the file at once and durably: a crash leaves the old or the new one.
    const save = async (changed: State) => {
      const pairs = serialize(changed)
      await disk.replaceFile(path, concat([checksum(pairs), pairs]))
      saved = { state: changed, bytes: 4 + pairs.length }
    }

    const apply = async (batch: Batch, sync: boolean) => {
      const changed = new Map(state)
      for (const columnFamily of new Set(batch.map((each) => each.columnFamily)))
        changed.set(columnFamily, [...state.get(columnFamily)!])
      for (const operation of batch) {
        const { kind, columnFamily, key } = operation
        const pairs = changed.get(columnFamily)!
        const at = position(pairs, key)
        const exists = at < pairs.length && compare(pairs[at]!.key, key) === 0
        pairs.splice(at, exists ? 1 : 0, ...(kind === 'put' ? [{ key: copy(key), value: copy(operation.value) }] : []))
      }
      if (sync) await save(changed)
      state = changed
    }

    let lastWrite = Promise.resolve()
    return {
      capabilities: {
        persistent: true,
        syncWrites: true,
        survivesProcessDeath: false,
        verifiesReads: true,
        reportsDamagedLog: true,
      },
      ...readsOf(() => state),
      write(batch: Batch, { sync }) {
        // One after another; the caller gets the error.
        const write = lastWrite.then(() => apply(batch, sync))
        lastWrite = write.catch(() => undefined)
        return write
      },
      snapshot() {
        const current = state
        return { ...readsOf(() => current), close: () => undefined }
      },
      describeFiles: () => describe(state, saved.state, saved.bytes),
      close: () => save(state),
    }
  },
} satisfies dingo.EngineModule

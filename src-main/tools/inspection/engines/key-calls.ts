import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { ClusterReader } from '../cluster-reader'
import { describeStoredValue } from '../comparison/differing-row'
import { decodeStoredKey } from '../keys/key-view'
import { inspectNode } from '../nodes/inspect-node'
import { KeyCallSearch, type FoundKeyCalls } from './key-call-search'

/** A key as the raw engine of one node stores it. */
export interface StoredKeyOnNode {
  readonly nodeId: number
  readonly columnFamily: string
  readonly key: Uint8Array
}

/** The calls of a node's raw engine that touched a key. */
export interface KeyCalls extends FoundKeyCalls {
  /** A description of the value that each call wrote or read, or undefined if its line has no complete value in hex. */
  readonly values: ReadonlyArray<Text | undefined>
  /** The decoded key, such as `people/ada @ 17`. */
  readonly keyText: string
  readonly isRecorded: boolean
  readonly headline: Text
  /** Sentences about what the search could not see. */
  readonly notes: readonly Text[]
}

/**
 * Searches the recorded calls of a running node. The node only serves its files, so the search does not block it.
 * @returns the calls, and a function that builds the file for `engine replay`
 * @throws SandboxError CLIENT_NOT_FOUND, INVALID_ARGUMENT for an unknown column family, RUN_FILE_INVALID; the errors of
 * the client
 */
export async function readKeyCalls(
  reader: ClusterReader,
  { nodeId, columnFamily, key }: StoredKeyOnNode,
  signal?: AbortSignal,
): Promise<{ readonly view: KeyCalls; readonly replayText: () => string }> {
  const { node, maps } = await inspectNode(reader, nodeId)
  const { files, columnFamilies } = await node.callFiles({ signal })
  if (!columnFamilies.includes(columnFamily)) {
    throw new SandboxError(
      'INVALID_ARGUMENT',
      text('engines.keyCalls.noFamily', { name: columnFamily, names: columnFamilies.join(', ') }),
    )
  }
  const search = new KeyCallSearch(columnFamily, key)
  await searchCallFiles(search, files, (number, offset) => node.readCallFile(number, offset, { signal }))
  const { found } = search
  const isRecorded = files.length > 0
  const keyText = decodeStoredKey(key, maps.names).text
  const outcome = !isRecorded ? 'notRecorded' : found.calls.length === 0 ? 'none' : 'found'
  const headline = text(`engines.keyCalls.${outcome}`, { node: reader.nodeNames.short(nodeId), key: keyText })
  const notes = [
    !isRecorded && text('engines.keyCalls.howToRecord'),
    found.lacksBeginning && text('engines.keyCalls.lacksBeginning'),
    found.hasRestarts && text('engines.keyCalls.hasRestarts'),
    found.omitted > 0 && text('engines.keyCalls.omitted'),
    found.isReplayCut && text('engines.keyCalls.isReplayCut'),
  ].filter((note) => note !== false)
  const values = found.calls.map(({ kind, operation, answer }) => {
    const hex = (kind === 'put' ? / 0x([0-9a-f]+)$/.exec(operation) : /^0x([0-9a-f]+)$/.exec(answer))?.[1]
    const value = hex === undefined || columnFamily === 'meta' ? undefined : hexToBytes(hex)
    return value && describeStoredValue(columnFamily, { key, value, valueBytes: value.length }, maps.names)
  })
  return { view: { ...found, values, keyText, isRecorded, headline, notes }, replayText: () => search.replayText() }
}

/** Feeds the lines of a recording to a search. It skips an incomplete last line, which a killed node can leave. */
export async function searchCallFiles(
  search: KeyCallSearch,
  files: ReadonlyArray<{ readonly number: number; readonly size: number }>,
  readChunk: (number: number, offset: number) => Promise<Uint8Array>,
): Promise<void> {
  for (const { number, size } of files) {
    const decoder = new TextDecoder()
    let partialLine = ''
    for (let offset = 0; offset < size;) {
      const chunk = (await readChunk(number, offset)).subarray(0, size - offset)
      if (chunk.length === 0) {
        search.recordGap()
        break
      }
      offset += chunk.length
      const lines = decoder.decode(chunk, { stream: true }).split('\n')
      lines[0] = partialLine + (lines[0] ?? '')
      partialLine = lines.pop() ?? ''
      search.add(lines)
    }
  }
}

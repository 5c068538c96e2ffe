import type { KeyValue } from '#base/bytes/bytes'
import { entriesOf } from '#database/raw-engines/memory/sorted-tree'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { Text } from '#locales/text'
import { describeOmitted, formatAnswers, type FormattedAnswers } from './format-answers'
import type { ModelState } from './model'
import { isSameAnswer } from './same-answer'

/** All entries of an engine, by column family. */
export type EngineContent = ReadonlyMap<string, readonly KeyValue[]>

/** Reads all entries of an engine. */
export async function readContent(engine: RawEngine): Promise<EngineContent> {
  const content = new Map<string, readonly KeyValue[]>()
  for (const columnFamily of engine.columnFamilies) {
    const entries: KeyValue[] = []
    for await (const entry of engine.iterate({ columnFamily })) entries.push(entry)
    content.set(columnFamily, entries)
  }
  return content
}

/** Returns all entries of a state of the model. */
export const contentOf = (state: ModelState): EngineContent =>
  new Map([...state].map(([name, tree]) => [name, [...entriesOf(tree, {}, false)]]))

/** The keys of contents, each of which is compared at many crash points. */
const knownKeys = new WeakMap<EngineContent, string>()

/** Serializes an engine's content to a string for comparison. Empty column families are ignored. */
export function contentKey(content: EngineContent): string {
  const knownKey = knownKeys.get(content)
  if (knownKey !== undefined) return knownKey
  const parts: Uint8Array[] = []
  for (const name of [...content.keys()].sort()) {
    const entries = content.get(name) ?? []
    if (entries.length === 0) continue
    parts.push(Buffer.from(`${name} ${entries.length} `))
    for (const { key, value } of entries) {
      parts.push(new Uint8Array(Uint32Array.of(key.length, value.length).buffer), key, value)
    }
  }
  const serialized = Buffer.concat(parts).toString('latin1')
  knownKeys.set(content, serialized)
  return serialized
}

/** Formats the column families in which two contents differ. Long ones are reduced to the part that differs. */
export function formatDifference(
  expected: EngineContent,
  actual: EngineContent,
): FormattedAnswers & { readonly details: readonly Text[] } {
  const familyNames = [...new Set([...expected.keys(), ...actual.keys()])].sort()
  const differences = familyNames.flatMap((name) => {
    const entries = [expected.get(name) ?? [], actual.get(name) ?? []] as const
    return isSameAnswer(...entries)
      ? []
      : [{ name, ...formatAnswers(...entries), omitted: describeOmitted(...entries) }]
  })
  const format = (side: 'expected' | 'actual') => differences.map((each) => `${each.name}: ${each[side]}`).join('; ')
  return {
    expected: format('expected'),
    actual: format('actual'),
    details: differences.flatMap(({ omitted }) => omitted),
  }
}

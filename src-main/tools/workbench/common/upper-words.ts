// The words of the operations for an Engine (docs/reference/file-formats.md), which the page also reads.

import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'

export const requestKinds = [
  'put',
  'put-if-absent',
  'compare-and-set',
  'delete',
  'delete-range',
  'get',
  'scan',
  'count',
  'collect',
] as const
export type RequestKind = (typeof requestKinds)[number]

export const eventKinds = ['wait', 'reopen', 'recreate', 'power-loss', 'disk-full', 'resume', 'burst'] as const

/** The kinds of request that a burst can consist of. */
export const burstKinds = ['put', 'put-if-absent', 'compare-and-set', 'delete', 'get', 'scan', 'mixed'] as const

/** The regions of the test: two neighbours, and one with transactions for an engine that has them. */
export const regionNames = ['region-1', 'region-2', 'txn-region'] as const
export type RegionName = (typeof regionNames)[number]

/** Whether a text has operations for an Engine. They name a region where those for a raw engine name a column family. */
export const hasUpperOperations = (text: string): boolean =>
  new RegExp(`^(?:[a-z-]+ (?:${regionNames.join('|')})|wait|power-loss|disk-full)(?:\\s|$)`, 'm').test(text)

/** The optional parts of an Engine. */
export interface UpperEngineParts {
  readonly hasTransactions: boolean
  readonly hasCollector: boolean
  /** Whether it wraps RaftKvEngine. No run of the workbench can test it then: it needs whole clusters. */
  readonly isReplicated?: boolean
}

/** Returns the sentences that say which parts an Engine has. */
export const describeUpperEngine = (name: string, parts: UpperEngineParts): readonly Text[] => [
  text(parts.isReplicated === true ? 'upperTests.replicatedSummary' : 'upperTests.summary', { name }),
  text(parts.hasTransactions ? 'upperTests.hasTransactions' : 'upperTests.noTransactions'),
  ...(parts.isReplicated === true
    ? []
    : [text(parts.hasCollector ? 'upperTests.hasCollector' : 'upperTests.noCollector')]),
]

import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { StoryRequest } from './explain-wrong-response'
import { formatLiteral, formatValue } from './story-formatting'

const WRITE_KINDS: ReadonlyArray<StoryRequest['kind']> = ['put', 'put-if', 'put-vector']
const ROW_CHANGE_KINDS: ReadonlyArray<StoryRequest['kind']> = ['put', 'put-if', 'delete']

/**
 * Says in one sentence what became of a write in a branch: of the lost one, else of the newest one in flight at the
 * fork, which includes a write that starts the branch, else of the last one. Returns undefined if there is no write.
 * @param lostWrite the confirmed request that the last leader lacks, if there is one
 */
export function describeWriteOutcome(
  requests: readonly StoryRequest[],
  forkEvent: number,
  lostWrite: StoryRequest | undefined,
): TextValue | undefined {
  const writes = requests.filter(({ kind, step }) => step !== undefined && WRITE_KINDS.includes(kind))
  const write =
    writes.find((each) => each === lostWrite) ??
    writes.findLast(({ askedAt, endedAt = Infinity }) => askedAt <= forkEvent && forkEvent <= endedAt) ??
    writes.at(-1)
  if (write === undefined) return undefined
  const row = { key: formatLiteral(write.key), value: formatValue(String(write.value)) }
  if (write === lostWrite) return text('lab.outcome.lost', row)
  const answer = text(`lab.outcome.${write.outcome ?? 'unknown'}`, row)
  const read = readAfter(write, requests)
  if (read === undefined) return text('lab.outcome.unread', { answer })
  if (read.value === null) return text('lab.outcome.missing', { answer })
  return text('lab.outcome.read', { answer, value: formatValue(String(read.value)) })
}

/** Finds a read of the row that began between this write and its next change: a wrong one, or else the last. */
function readAfter(write: StoryRequest, requests: readonly StoryRequest[]): StoryRequest | undefined {
  const later = requests
    .slice(requests.indexOf(write) + 1)
    .filter(({ table, key }) => table === write.table && key === write.key)
  const nextChangeAt = later.find(({ kind }) => ROW_CHANGE_KINDS.includes(kind))?.askedAt ?? Infinity
  // A read that overlaps a confirmed write may rightly return the old value.
  const { endedAt: confirmedAt = 0 } = write.outcome === 'done' ? write : {}
  const reads = later.filter(
    ({ kind, outcome, askedAt }) =>
      kind === 'get' && outcome === 'done' && askedAt >= confirmedAt && askedAt < nextChangeAt,
  )
  return reads.find(({ mark }) => mark === 'wrong') ?? reads.at(-1)
}

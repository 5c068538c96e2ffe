import { Shrinker } from '#tools/simulation/common/shrinker'
import {
  isRequest,
  requestSyntax,
  type ByteString,
  type UpperList,
  type UpperOperation,
  type UpperRequest,
} from './upper-operation'

type Operations = readonly UpperOperation[]

/** The number of entries up to which each one is omitted in turn. Above it, that would take too many attempts. */
const FEW_ENTRIES = 16

/**
 * Finds fewer and simpler operations that still fail.
 * @param hasTime is called before each attempt, and ends the search by returning false
 */
export async function shrinkUpperList(
  list: UpperList,
  fails: (list: UpperList) => Promise<boolean>,
  hasTime: () => boolean,
): Promise<{ readonly attempts: number }> {
  const shrinker = new Shrinker<Operations>(list.operations, {
    attempt: async (operations) => ((await fails({ operations })) ? operations : undefined),
    isOver: () => !hasTime(),
  })
  const omitOperations = () =>
    shrinker.omit(
      (best) => best,
      (best, omitted) => best.filter((each) => !omitted.has(each)),
    )
  // Fewer keys make all later attempts quicker.
  const keysOf = (best: Operations) => [
    ...new Set(best.filter(isRequest).flatMap(({ entries }) => entries.map(({ key }) => key))),
  ]
  while (await shrinker.omit(keysOf, withoutKeys, 1 / 4));
  await omitOperations()
  // Simpler requests can make others unnecessary.
  do {
    for (let index = shrinker.best.length - 1; index >= 0; index -= 1) await simplifyRequest(shrinker, index)
  } while (await omitOperations())
  await shrinker.apply([
    (best) =>
      best.map((each) =>
        (isRequest(each) || each.kind === 'resume') && each.region === 'region-2'
          ? { ...each, region: 'region-1' }
          : each,
      ),
    withPlainKeys,
    withPlainValues,
    withRepeatedValues,
  ])
  const requests = shrinker.best.filter(isRequest)
  const longestValue = requests
    .flatMap(({ entries }) => entries)
    .reduce((max, { value }) => Math.max(max, value.length), 0)
  if (longestValue > FEW_ENTRIES)
    await bisect(shrinker, longestValue, (best, length) => mapValues(best, (value) => value.slice(0, length)))
  // Plain keys and values can make further operations unnecessary.
  await omitOperations()
  return { attempts: shrinker.attempts }
}

async function simplifyRequest(shrinker: Shrinker<Operations>, index: number): Promise<void> {
  const operation = shrinker.best[index] as UpperOperation
  if (operation.kind === 'burst') {
    const resized = (best: Operations, count: number) => best.with(index, { ...operation, count })
    await bisect(shrinker, operation.count, resized)
  }
  if (!isRequest(operation)) return
  const current = () => shrinker.best[index] as UpperRequest
  const changed = (change: Partial<UpperRequest>) => shrinker.best.with(index, { ...current(), ...change })
  await bisect(shrinker, current().entries.length, (_best, length) =>
    changed({ entries: current().entries.slice(0, length) }),
  )
  await bisect(shrinker, current().entries.length, (_best, length) =>
    changed({ entries: current().entries.slice(-length) }),
  )
  if (current().entries.length <= FEW_ENTRIES) {
    await shrinker.omit(
      () => current().entries,
      (_best, omitted) => {
        const entries = current().entries.filter((entry) => !omitted.has(entry))
        return entries.length === 0 ? undefined : changed({ entries })
      },
    )
  }
  for (const option of [...requestSyntax[current().kind].options, 'start', 'end'] as const) {
    if ((current()[option] ?? false) !== false) await shrinker.apply([() => changed({ [option]: undefined })])
  }
  // Two requests may overlap only because they fail in the other order.
  const next = shrinker.best[index + 1]
  if (current()['&'] === true && next !== undefined && isRequest(next))
    await shrinker.apply([(best) => best.toSpliced(index, 2, next, { ...current(), '&': false })])
  if (current().kind === 'put-if-absent' || current().kind === 'compare-and-set')
    await shrinker.apply([() => changed({ kind: 'put' })])
  // A write that is lost shows in a row more clearly than in a timestamp.
  if (current().kind === 'delete-range')
    await shrinker.apply([() => changed({ kind: 'put', entries: [{ key: 'a', expected: '', value: '1' }] })])
}

/** Finds the least size from 1 with which the list still fails. It assumes that all greater sizes fail, too. */
async function bisect(
  shrinker: Shrinker<Operations>,
  size: number,
  resize: (best: Operations, size: number) => Operations,
): Promise<void> {
  for (let passing = 0, failing = size; failing - passing > 1;) {
    const middle = (passing + failing) >> 1
    if (await shrinker.apply([(best) => resize(best, middle)])) failing = middle
    else passing = middle
  }
}

/** Removes some keys from all requests, and the requests that have no others. */
const withoutKeys = (operations: Operations, keys: ReadonlySet<ByteString>): Operations =>
  operations.flatMap((operation): Operations => {
    if (!isRequest(operation) || operation.entries.length === 0) return [operation]
    const entries = operation.entries.filter(({ key }) => !keys.has(key))
    return entries.length === 0 ? [] : [{ ...operation, entries }]
  })

const mapRequests = (operations: Operations, change: (request: UpperRequest) => UpperRequest): Operations =>
  operations.map((operation) => (isRequest(operation) ? change(operation) : operation))

const mapValues = (operations: Operations, change: (value: ByteString) => ByteString): Operations =>
  mapRequests(operations, (request) => ({
    ...request,
    entries: request.entries.map(({ key, expected, value }) => ({
      key,
      value: change(value),
      expected: change(expected),
    })),
  }))

/** Replaces the keys with `a`, `b` and so on, in the same order. */
function withPlainKeys(operations: Operations): Operations | undefined {
  const used = operations
    .filter(isRequest)
    .flatMap(({ entries, start, end }) => [start, end, ...entries.map(({ key }) => key)])
  const keys = [...new Set(used)].filter((key) => key !== undefined).sort()
  if (keys.length > 26) return undefined
  const plain = (key: ByteString) => String.fromCharCode(0x61 + keys.indexOf(key))
  return mapRequests(operations, ({ start, end, entries, ...request }) => ({
    ...request,
    start: start && plain(start),
    end: end && plain(end),
    entries: entries.map((entry) => ({ ...entry, key: plain(entry.key) })),
  }))
}

/** Lets each long value repeat one letter, which is short as text. Equal values stay equal. */
function withRepeatedValues(operations: Operations): Operations {
  const letters = new Map<ByteString, string>()
  return mapValues(operations, (value) => {
    if (value.length <= FEW_ENTRIES) return value
    if (!letters.has(value)) letters.set(value, String.fromCharCode(0x61 + (letters.size % 26)))
    return (letters.get(value) as string).repeat(value.length)
  })
}

/** Replaces the values with `1`, `2` and so on. Empty ones stay, because they have a meaning of their own. */
function withPlainValues(operations: Operations): Operations {
  const names = new Map([['', '']])
  return mapValues(operations, (value) => {
    if (!names.has(value)) names.set(value, String(names.size))
    return names.get(value) as ByteString
  })
}

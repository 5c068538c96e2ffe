/** Returns the value of a key in a map. If there is none, it first creates and inserts one. */
export function getOrInsert<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  create: (key: Key) => NoInfer<Value>,
): Value {
  let value = map.get(key)
  if (value === undefined) map.set(key, (value = create(key)))
  return value
}

/** Groups items by their keys. Groups and items keep their order. */
export function groupBy<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>()
  for (const item of items) getOrInsert(groups, keyOf(item), () => []).push(item)
  return groups
}

/** Caches a function's result for each key. Pass a `WeakMap` if the cache must not keep the keys alive. */
export function memoize<Key, Value extends object | string | number>(
  compute: (key: Key) => Value,
  cache: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown } = new Map(),
): (key: Key) => Value {
  return (key) => getOrInsert(cache, key, compute)
}

/**
 * Finds by binary search the position of the first item for which `isBefore` is false, or else the length of the list.
 * @param isBefore must be true for a prefix of the list, and false for the rest
 * @param from the position at which the search begins
 */
export function lowerBound<Item>(
  items: ArrayLike<Item>,
  isBefore: (item: Item, position: number) => boolean,
  from = 0,
): number {
  let low = from
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isBefore(items[middle] as Item, middle)) low = middle + 1
    else high = middle
  }
  return low
}

/** Whether two lists have the same items, in any order. Neither list may contain an item twice. */
export const haveSameItems = <Item>(left: readonly Item[], right: readonly Item[]): boolean =>
  left.length === right.length && left.every((item) => right.includes(item))

/** Returns a comparator for `sort` that puts the items that pass a test first. */
export const firstIf =
  <Item>(comesFirst: (item: Item) => boolean) =>
  (left: Item, right: Item): number =>
    Number(comesFirst(right)) - Number(comesFirst(left))

// A call takes only about 120,000 arguments, so lists must not be spread into `Math.max`, `Math.min` or `push`.

/** Returns the greatest number of a list of any length, but at least `atLeast`. */
export function maxOf(numbers: Iterable<number>, atLeast = -Infinity): number {
  let greatest = atLeast
  for (const number of numbers) greatest = Math.max(greatest, number)
  return greatest
}

/** Returns the smallest number of a list of any length, but at most `atMost`. */
export function minOf(numbers: Iterable<number>, atMost = Infinity): number {
  let smallest = atMost
  for (const number of numbers) smallest = Math.min(smallest, number)
  return smallest
}

export const maxBigInt = (left: bigint, right: bigint): bigint => (left > right ? left : right)

export const minBigInt = (left: bigint, right: bigint): bigint => (left < right ? left : right)

/** Appends the items of another list, which may have any length. */
export function pushAll<Item>(list: Item[], items: Iterable<NoInfer<Item>>): void {
  for (const item of items) list.push(item)
}

type Defined<Fields> = { [Name in keyof Fields]?: Exclude<Fields[Name], undefined> }

/** Returns a copy of an object without its undefined fields, so that they do not override defaults. */
export function omitUndefined<Fields extends object>(fields: Fields): Defined<Fields> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Defined<Fields>
}

import { MEBIBYTE } from '#base/budget'
import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { lowerBound } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Epoch } from '#database/model/epoch'
import { isEmptyRange, rangeContains, rangesOverlap, type KeyRange, subtractRange } from '#database/model/key-range'
import { roleForRegion, roleOfReplicas, type StoreRole } from '#database/model/store'
import type { CoordinatorCallOptions, CoordinatorChannel } from '#database/rpc/coordinator-channel'
import { lenient } from '#database/rpc/messages/lenient'
import { messageOf } from '#database/rpc/messages/plain'
import { storeOf } from '#database/rpc/messages/store'
import { text } from '#locales/database/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import type { StoreRegionInfo } from '#proto/dingodb/error_pb'
import type { Deadline } from '../calls/deadline'
import { routeOfHint, routeOfScan, type RegionRoute } from './region-route'

const MAX_REGIONS_PER_LOOKUP = 64
const REFRESH_TIMEOUT_MS = 1_000
/** How long a request waits for the coordinators to learn of an epoch that the cache has. */
const MAX_EPOCH_LAG_MS = 2_000

interface ScanRequest {
  readonly key: Uint8Array
  readonly rangeEnd?: Uint8Array
  readonly limit?: number
}

/** Maps keys to regions, from a cache or else by asking the coordinators. */
export class RegionRouter {
  readonly #coordinators: CoordinatorChannel
  readonly cache = new RegionCache()
  readonly #knownRoles = new Set<StoreRole>(['store'])

  constructor(coordinators: CoordinatorChannel) {
    this.#coordinators = coordinators
  }

  /**
   * Returns the route to a key's region, or undefined if a split or merge has moved the key and the coordinators do not
   * know it yet.
   * @throws SandboxError CLIENT_NO_REGION
   */
  async routeOf(key: Uint8Array, deadline: Deadline): Promise<RegionRoute | undefined> {
    const cachedRoute = this.cache.find(key)
    if (cachedRoute !== undefined) return cachedRoute
    const { refused } = await this.#fetchAndCache({ key }, deadline)
    const found = this.cache.find(key)
    if (found !== undefined || refused.some((route) => rangeContains(route.range, key)) || this.cache.isVacated(key))
      return found
    throw noRegionError(key)
  }

  /** Returns the route to the first region in a range, `none` if there is none, or undefined as {@link routeOf} does. */
  async firstRouteIn(range: KeyRange, deadline: Deadline): Promise<RegionRoute | 'none' | undefined> {
    const cachedRoute = this.cache.find(range.start)
    if (cachedRoute !== undefined) return cachedRoute
    const request = { key: range.start, rangeEnd: range.end, limit: MAX_REGIONS_PER_LOOKUP }
    const { refused, regionIds } = await this.#fetchAndCache(request, deadline)
    const freshRoute = this.cache.find(range.start)
    if (freshRoute !== undefined || this.cache.isVacated(range.start)) return freshRoute
    // Take the routes from the cache, which may be newer than the coordinators' response.
    const routes = regionIds.map((regionId) => this.cache.byId(regionId)).filter((route) => route !== undefined)
    const firstRoute = routes.find((route) => rangesOverlap(route.range, range))
    // If an outdated route covers keys before the first route, their current region is still unknown: do not skip them.
    const skippedRange = { start: range.start, end: firstRoute?.range.start ?? range.end }
    return refused.some((route) => rangesOverlap(route.range, skippedRange)) ? undefined : (firstRoute ?? 'none')
  }

  /** Returns the role of a region's nodes. The region's type is not enough, because sandbox stores host all types. */
  async roleOf(route: RegionRoute, deadline: Deadline): Promise<StoreRole> {
    const usualRole = roleForRegion(route)
    if (this.#knownRoles.has(usualRole)) return usualRole
    const { storemap } = await this.#coordinators.call(
      CoordinatorService.method.getStoreMap,
      {},
      deadline.callOptions(),
    )
    const role = roleOfReplicas(route, (storemap?.stores ?? []).map(lenient(storeOf)))
    this.#knownRoles.add(role)
    return role
  }

  /** Looks up a leaderless region again, because its replicas may have moved to other stores. It never rejects. */
  async refresh(route: RegionRoute): Promise<void> {
    try {
      const routes = await this.#fetchRoutes({ key: route.range.start }, { timeoutMs: REFRESH_TIMEOUT_MS })
      if (this.cache.byId(route.id)?.leader !== undefined) return
      if (routes.length === 0) this.cache.drop(route)
      // The coordinators may still name the old leader.
      for (const freshRoute of routes) this.cache.put({ ...freshRoute, leader: undefined })
    } catch {
      // The voters may still answer, so the region stays in the cache.
    }
  }

  /** Updates a cached route from the hint in a store's error. Returns false if the hint is unusable. */
  applyHint(route: RegionRoute, info: StoreRegionInfo | undefined): boolean {
    const hintedRoute = info === undefined ? undefined : routeOfHint(info, route)
    if (hintedRoute === undefined || hintedRoute.id !== route.id) return false
    return this.cache.put(hintedRoute)
  }

  /** Asks the coordinators for regions and caches them. Returns their ids in order, and the routes that were outdated. */
  async #fetchAndCache(
    request: ScanRequest,
    deadline: Deadline,
  ): Promise<{ readonly refused: readonly RegionRoute[]; readonly regionIds: readonly number[] }> {
    const routes = await this.#fetchRoutes(request, deadline.callOptions())
    const refused = routes.filter((route) => !this.cache.put(route))
    if (deadline.timeoutMs - deadline.remainingMs > MAX_EPOCH_LAG_MS) {
      // The coordinators still report an older epoch, so the cluster may have been restored or replaced. Drop the
      // cached route. If it was right after all, the store's error brings it back.
      for (const route of refused) this.cache.drop(this.cache.byId(route.id) ?? route)
    }
    return { refused, regionIds: routes.map(({ id }) => id) }
  }

  async #fetchRoutes(request: ScanRequest, options: CoordinatorCallOptions): Promise<RegionRoute[]> {
    const method = CoordinatorService.method.scanRegions
    const { regions } = await this.#coordinators.call(method, messageOf(method.input, request), options)
    return regions
      .slice(0, MAX_REGIONS_PER_LOOKUP)
      .map(routeOfScan)
      .filter((route) => route !== undefined)
  }
}

function noRegionError(key: Uint8Array): SandboxError {
  return new SandboxError('CLIENT_NO_REGION', text('requestErrors.noRegionForKey', { key: text.key(key) }), {
    advice: text('advice.createTable'),
    details: { key: bytesToHex(key) },
  })
}

/** Vacated ranges are short-lived, so the cache drops the oldest ones beyond this number. */
const MAX_VACATED_RANGES = 256

/** This is enough for 200,000 regions and for the largest response. */
const MAX_CACHE_BYTES = 128 * MEBIBYTE
/** The estimated size of the objects of a route, without keys and addresses. */
const ROUTE_BYTES = 400

const estimateRouteBytes = ({ range: { start, end }, voters }: RegionRoute): number =>
  voters.reduce((sum, { length }) => sum + length, ROUTE_BYTES + start.length + end.length)

/** A cache of region routes, sorted by key and never overlapping. When it is full, the oldest routes are evicted. */
export class RegionCache {
  readonly #sortedRoutes: RegionRoute[] = []
  readonly #routesById = new Map<number, RegionRoute>()
  /** Ranges that a split or merge moved to a region that is still unknown. */
  #vacatedRanges: KeyRange[] = []
  #sizeBytes = 0

  get size(): number {
    return this.#sortedRoutes.length
  }

  find(key: Uint8Array): RegionRoute | undefined {
    const route = this.#sortedRoutes[this.#indexOfFirstAfter(key) - 1]
    return route !== undefined && rangeContains(route.range, key) ? route : undefined
  }

  byId(regionId: number): RegionRoute | undefined {
    return this.#routesById.get(regionId)
  }

  /**
   * Caches a route, replacing those that it overlaps. It ignores an empty range or an older epoch, and then returns
   * false: the coordinators learn of a split or merge later than the stores.
   */
  put(route: RegionRoute): boolean {
    const known = this.#routesById.get(route.id)
    if (isEmptyRange(route.range) || (known !== undefined && isOlder(route.epoch, known.epoch))) return false
    this.#vacateDifference(known, route)
    if (known !== undefined) this.#remove(known)
    const firstIndex = this.#indexOfFirstOverlap(route.range)
    let endIndex = firstIndex
    for (
      let overlappingRoute = this.#sortedRoutes[endIndex];
      overlappingRoute !== undefined && rangesOverlap(overlappingRoute.range, route.range);
      overlappingRoute = this.#sortedRoutes[++endIndex]
    ) {
      this.#routesById.delete(overlappingRoute.id)
      this.#sizeBytes -= estimateRouteBytes(overlappingRoute)
    }
    this.#sortedRoutes.splice(firstIndex, endIndex - firstIndex, route)
    this.#routesById.set(route.id, route)
    this.#sizeBytes += estimateRouteBytes(route)
    if (this.#sizeBytes > MAX_CACHE_BYTES) this.#evictOldest()
    this.#vacatedRanges = this.#vacatedRanges.flatMap((range) => subtractRange(range, route.range))
    return true
  }

  /** Sets the leader of a cached region, unless the cache has another epoch version. */
  setLeader(route: RegionRoute, leader: string | undefined): void {
    const known = this.#routesById.get(route.id)
    if (known === undefined || known.leader === leader || known.epoch.version !== route.epoch.version) return
    const updatedRoute = { ...known, leader }
    this.#sortedRoutes[this.#sortedRoutes.indexOf(known)] = updatedRoute
    this.#routesById.set(updatedRoute.id, updatedRoute)
  }

  /** Removes a region, unless the cache has another epoch version. */
  drop(route: RegionRoute): void {
    const cachedRoute = this.#routesById.get(route.id)
    if (cachedRoute !== undefined && cachedRoute.epoch.version === route.epoch.version) this.#remove(cachedRoute)
  }

  /** Removes a region whose keys a split or merge has moved. */
  vacate(route: RegionRoute): void {
    this.drop(route)
    this.#addVacated(route.range)
  }

  /** Whether a split or merge moved the key to a region that is still unknown. */
  isVacated(key: Uint8Array): boolean {
    return this.#vacatedRanges.some((range) => rangeContains(range, key))
  }

  clear(): void {
    this.#sortedRoutes.length = 0
    this.#routesById.clear()
    this.#sizeBytes = 0
    this.#vacatedRanges = []
  }

  /** Evicts the oldest routes. Call it only when the cache is full: a `Map` walks over deleted entries to find its first. */
  #evictOldest(): void {
    for (const oldestRoute of this.#routesById.values()) {
      if (this.#sizeBytes <= MAX_CACHE_BYTES) break
      this.#remove(oldestRoute)
    }
  }

  #vacateDifference(oldRoute: RegionRoute | undefined, after: RegionRoute): void {
    if (oldRoute !== undefined) for (const range of subtractRange(oldRoute.range, after.range)) this.#addVacated(range)
  }

  #addVacated(range: KeyRange): void {
    this.#vacatedRanges.push({ start: range.start, end: range.end })
    if (this.#vacatedRanges.length > MAX_VACATED_RANGES) this.#vacatedRanges.shift()
  }

  #remove(route: RegionRoute): void {
    this.#routesById.delete(route.id)
    this.#sizeBytes -= estimateRouteBytes(route)
    const position = this.#sortedRoutes.indexOf(route)
    if (position >= 0) this.#sortedRoutes.splice(position, 1)
  }

  #indexOfFirstAfter(key: Uint8Array): number {
    return lowerBound(this.#sortedRoutes, ({ range }) => compareBytes(range.start, key) <= 0)
  }

  #indexOfFirstOverlap(range: KeyRange): number {
    const nextIndex = this.#indexOfFirstAfter(range.start)
    const previousRoute = this.#sortedRoutes[nextIndex - 1]
    return previousRoute !== undefined && rangesOverlap(previousRoute.range, range) ? nextIndex - 1 : nextIndex
  }
}

const isOlder = (epoch: Epoch, than: Epoch): boolean =>
  epoch.version < than.version || (epoch.version === than.version && epoch.confVersion < than.confVersion)

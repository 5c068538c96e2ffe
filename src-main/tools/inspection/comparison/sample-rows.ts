// Replicas of a transactional region can have different numbers of versions, because each drops old ones by itself
// (engine/txn_gc_compaction_filter.cc). But none drops the newest version of a row, and whole rows go only through the log. So the
// evidence that a replica lacks rows is a row. We dump parts of each replica, and compare them with each other and with what the
// leader's scans return there. A replica that was copied without its rows differs almost everywhere, and a damaged block ends its
// dump early.

import { keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { isEmptyRange, rangeContains, type KeyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import { text } from '#locales/tools/text'
import { ReplicaDump, type RowView } from './replica-dump'
import { readLogPosition, type Replica, type Sample, type StoredKey } from './replica-sample'

/** The rows that a follower and the leader must have in common before they are taken to agree. */
const MIN_ROWS = 8
/** The number of parts of a follower after which keys without a value count, too: the table is then nearly empty. */
const ENOUGH_VIEWS = 8
const MAX_VIEWS = 18
/** A scan reads at most this many keys for one view, which is more than a dump has. */
const MAX_SCANNED_KEYS = 2_000
/** The time that a healthy follower gets to apply what another replica has, at least. */
const CATCH_UP_MS = 2_000
const POLL_MS = 100

/** A row that one replica has, and another one does not know. */
export interface LackedRow {
  readonly storeId: number
  readonly otherId: number
  readonly key: Uint8Array
}

interface SampleOptions {
  /** Returns whether the last rows must be compared, for which each store reads its whole replica. */
  readonly needsEnds: (hasLongValues: boolean) => Promise<boolean>
  /** Whether the rows are compared only to confirm a read, which the leader has answered. */
  readonly isAfterRead: boolean
  /** The monotonic time until which a follower may catch up. */
  readonly deadlineMs: number
  readonly signal: AbortSignal | undefined
}

/** Compares samples of the rows of a region's replicas. */
export class RowSampler {
  readonly #client: ClusterClient
  readonly #region: Region
  readonly #leader: Replica
  readonly #replicas: readonly Replica[]
  readonly #dumps: readonly ReplicaDump[]
  readonly #options: SampleOptions
  /** The leader's rows in the range of each view of a follower. */
  readonly #scans = new Map<RowView, RowView>()
  #wholeScan: Promise<RowView> | undefined

  constructor(
    client: ClusterClient,
    region: Region,
    leader: Replica,
    samples: readonly Sample[],
    options: SampleOptions,
  ) {
    this.#client = client
    this.#region = region
    this.#leader = leader
    this.#replicas = [leader, ...samples.filter(({ storeId }) => storeId !== leader.storeId)]
    this.#dumps = samples.map(
      (sample) => new ReplicaDump(sample, { id: region.id, range: leader.range }, options.signal),
    )
    this.#options = options
  }

  /**
   * Returns a row for each replica that lacks one, or undefined if too few rows could be compared.
   * @throws SandboxError RPC_FAILED with `isPassing` if a replica stays behind, or the region changes; the errors of NodeInspection and of scans
   */
  async findLackedRows(): Promise<readonly LackedRow[] | undefined> {
    const dumps = this.#dumps
    // A replica that is behind has rows that were deleted long ago.
    await this.#catchUp()
    await Promise.all(dumps.map((dump) => dump.readStart()))
    const withEnds =
      dumps.some(({ hasEnd }) => !hasEnd) && (await this.#options.needsEnds(dumps.some((dump) => dump.hasLongValues)))
    if (withEnds) await Promise.all(dumps.map((dump) => dump.readEnd()))
    const followers = dumps.filter(({ sample }) => sample.storeId !== this.#leader.storeId)
    await Promise.all(this.#withDoubtfulMiddle(followers).map((dump) => dump.readMiddle()))
    const areCompared = await Promise.all(followers.map((dump) => this.#compareEnough(dump)))
    const lackedRows = await this.#confirm([...dumps.flatMap(({ views }) => views), ...this.#scans.values()])
    await this.#expectSameRegion()
    const isDecided = !areCompared.includes(false) && (!withEnds || dumps.every(({ hasEnd }) => hasEnd))
    return lackedRows.length > 0 || isDecided ? lackedRows : undefined
  }

  /**
   * Returns the followers whose middle must be read, too. A replica that has missed the rows of a split or merge is far smaller
   * than the others, but later inserts can fill both its ends.
   */
  #withDoubtfulMiddle(followers: readonly ReplicaDump[]): readonly ReplicaDump[] {
    const bySize = this.#dumps.toSorted((left, right) => left.sample.versions - right.sample.versions)
    const fullest = bySize.at(-1)
    const isSmall = ({ sample }: ReplicaDump) => 2 * sample.versions <= (fullest?.sample.versions ?? 0)
    if (!this.#options.isAfterRead) return bySize.some(isSmall) ? followers : []
    const isLeaderSmall = bySize.some((dump) => isSmall(dump) && !followers.includes(dump))
    return isLeaderSmall && (this.#leader.version ?? 1n) > 1n ? followers.filter((dump) => dump === fullest) : []
  }

  /** Reads further parts of a follower until they say enough, and returns whether they do. */
  async #compareEnough(dump: ReplicaDump): Promise<boolean> {
    for (;;) {
      const { views } = dump
      const keys = new Set<string>()
      const commonRows = new Set<string>()
      for (const view of views) {
        const scan = this.#scans.get(view) ?? (await this.#scanLeader(view.range))
        this.#scans.set(view, scan)
        for (const hex of view.keys) {
          keys.add(hex)
          if (scan.rows.has(hex)) commonRows.add(hex)
        }
      }
      const count = views.length
      if (dump.isWhole || commonRows.size >= MIN_ROWS) return true
      if (count >= ENOUGH_VIEWS && (keys.size >= MIN_ROWS || (await this.#hasAllRows(keys)))) return true
      if (count < MAX_VIEWS) await (dump.hasEnd ? dump.readMiddle() : dump.readEnd())
      if (dump.views.length === count) return false
    }
  }

  /** Returns whether the leader has only rows among these few keys. */
  async #hasAllRows(keys: ReadonlySet<string>): Promise<boolean> {
    const { rows } = await (this.#wholeScan ??= this.#scanLeader(this.#leader.range))
    return [...rows.keys()].every((hex) => keys.has(hex))
  }

  async #scanLeader(range: KeyRange): Promise<RowView> {
    const options = {
      keysOnly: true,
      limit: MAX_SCANNED_KEYS,
      pageSize: MAX_SCANNED_KEYS,
      signal: this.#options.signal,
    }
    const rows = new Map<string, StoredKey>()
    let { end } = range
    for await (const { key } of isEmptyRange(range) ? [] : this.#client.transactionalReads.scan(range, options)) {
      rows.set(bytesToHex(key), { key, ts: 0n })
      if (rows.size === MAX_SCANNED_KEYS) end = keyAfter(key)
    }
    const { storeId } = this.#leader
    return { storeId, range: { ...range, end }, keys: new Set(rows.keys()), rows, again: () => this.#scanLeader(range) }
  }

  /**
   * Views differ during writes. So a row counts only if the one replica still lacks it after it has applied all that the other had,
   * and if the other still has the same version after that.
   */
  async #confirm(views: readonly RowView[]): Promise<LackedRow[]> {
    const pairs = views.flatMap((view) =>
      views.flatMap((other) => (lackedRows(view, other).length > 0 ? { view, other } : [])),
    )
    const readAgain = async (selected: readonly RowView[]) => {
      if (selected.length > 0) await this.#catchUp()
      const again = new Map<RowView, RowView>()
      for (const view of new Set(selected)) again.set(view, await view.again())
      return again
    }
    const viewsAgain = await readAgain(pairs.map(({ view }) => view))
    const suspects = pairs.flatMap(({ view, other }) => {
      const rows = lackedRows(viewsAgain.get(view) ?? view, other)
      return rows.length > 0 ? { storeId: view.storeId, other, rows } : []
    })
    const othersAgain = await readAgain(suspects.map(({ other }) => other))
    const confirmed = new Map<number, LackedRow>()
    for (const { storeId, other, rows } of suspects) {
      const row = rows.find(({ key, ts }) => othersAgain.get(other)?.rows.get(bytesToHex(key))?.ts === ts)
      if (row !== undefined && !confirmed.has(storeId))
        confirmed.set(storeId, { storeId, otherId: other.storeId, key: row.key })
    }
    return [...confirmed.values()]
  }

  /** Waits until all replicas have applied the entries that any of them has now. */
  async #catchUp(): Promise<void> {
    const { clock } = this.#client
    const { signal } = this.#options
    const deadlineMs = Math.max(this.#options.deadlineMs, clock.monotonicMs() + CATCH_UP_MS)
    const readAll = () => Promise.all(this.#replicas.map(({ node }) => readLogPosition(node, this.#region.id, signal)))
    let positions = await readAll()
    const index = maxOf(positions.map(({ maxIndex }) => maxIndex))
    for (let polls = 0; ; polls++) {
      const behind = this.#replicas[positions.findIndex(({ minIndex }) => minIndex < index)]
      if (behind === undefined) return
      if (clock.monotonicMs() >= deadlineMs) throw failure('behind', behind)
      if (polls > 0) await clock.sleep(POLL_MS, signal)
      positions = await readAll()
    }
  }

  /** Views of different ranges, or scans of another leader, would accuse the wrong replica. */
  async #expectSameRegion(): Promise<void> {
    const { id } = this.#region
    const { signal } = this.#options
    const leader = this.#leader
    if (!(await readLogPosition(leader.node, id, signal)).isLeader) throw failure('changed', leader)
    for (const replica of this.#replicas) {
      const [record] = await replica.node.regionInfo([id], { signal })
      if (record?.definition?.epoch?.version !== leader.version || replica.version !== leader.version)
        throw failure('changed', replica)
    }
  }
}

/** Returns the rows of another replica's view that are in the range of this view, but not among its keys. */
const lackedRows = (view: RowView, other: RowView): StoredKey[] =>
  view.storeId === other.storeId
    ? []
    : [...other.rows].flatMap(([hex, row]) => (!view.keys.has(hex) && rangeContains(view.range, row.key) ? row : []))

const failure = (reason: 'behind' | 'changed', { storeId }: Replica): SandboxError =>
  new SandboxError('RPC_FAILED', text(`rowComparison.count.${reason}`, { store: text.node(storeId) }), {
    details: { isPassing: true },
  })

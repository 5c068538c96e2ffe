import { indexes, regions, tables } from '#database/coordinator/meta/meta-table'
import { unpackHeartbeats } from '#database/raft/node/heartbeat-batcher'
import type { PeerMessage } from '#database/raft/transport/peer-message'
import { tableNamesOf } from '#tools/lab/table-names'
import { action, type Action } from '#tools/simulation/cluster/actions'
import { Replay } from '#tools/simulation/cluster/replay'
import type { RunObserver } from '#tools/simulation/cluster/run-observer'
import { RunWatch } from '../run-watch'
import type { TrueRun } from '../true-run'
import type { TrueBranch } from './true-branch'

/** Looks at a simulation of the Lab beside the Lab's recorder. A second simulation would double the time. */
export class BranchWatch extends RunWatch {
  /** Of the simulation that has run last. The Lab runs one at a time. */
  static latest: BranchWatch | undefined
  readonly #timesMs: number[] = []
  readonly #statements: Array<TrueBranch['statements'][number]> = []
  readonly #heard: Array<TrueBranch['heard'][number]> = []
  readonly #tables = new Map<number, string>()
  #source: { readonly replay: Replay; readonly run: TrueRun } | undefined

  /** Gives each later simulation of this process a watch. */
  static install(): void {
    const start = Replay.start.bind(Replay)
    Replay.start = async (settings, options = {}) => {
      const watch = new BranchWatch()
      const replay = await start(settings, { ...options, observer: both(watch, options.observer) })
      watch.#attach(replay)
      return replay
    }
  }

  /** A copy, because the Lab may let the simulation continue. */
  truthOf(place: Pick<TrueBranch, 'name' | 'parent' | 'fromEvent'>): TrueBranch {
    const { replay, run } = this.#source!
    this.#noteTables()
    return structuredClone({
      ...place,
      run,
      timesMs: this.#timesMs,
      lastEvent: replay.event,
      statements: this.#statements,
      heard: this.#heard,
      tables: this.#tables,
      violation: replay.violation,
      requests: replay.workload.log.requests,
    })
  }

  override began(statement: Action): void {
    super.began(statement)
    const { event: at, atMs } = this.#source!.replay
    this.#statements.push({ ...statement, at, atMs })
    this.#noteTables()
  }

  override received(from: number, to: number, message: PeerMessage): void {
    super.received(from, to, message)
    const all =
      message.kind === 'heartbeats' ? unpackHeartbeats(from, to, message) : message.kind === 'raft' ? [message] : []
    const at = this.#source?.replay.event ?? 0
    for (const { regionId, message: raft } of all) {
      if (['AppendEntries', 'Heartbeat'].includes(raft.type))
        this.#heard.push({ at, regionId, storeId: to, term: raft.term })
    }
  }

  override settled(): void {
    super.settled()
    if (this.#source === undefined) return
    BranchWatch.latest = this
    this.#timesMs[this.#source.replay.event] = this.#source.replay.atMs
  }

  #attach(replay: Replay): void {
    this.#source = { replay, run: this.follow(replay) }
    this.tables = tableNamesOf(replay)
    const act = replay.act.bind(replay)
    const finish = replay.finish.bind(replay)
    replay.act = (statement) => {
      this.began(statement)
      act(statement)
    }
    replay.finish = () => {
      this.began(action('finish'))
      return finish()
    }
    this.settled()
  }

  #noteTables(): void {
    const metadata = this.#source?.replay.metadata
    for (const { id, tableId, indexId } of metadata?.list(regions) ?? []) {
      const table = metadata?.get(tables, tableId) ?? metadata?.get(indexes, indexId)?.definition
      if (table !== undefined) this.#tables.set(id, table.name)
    }
  }
}

function both(one: RunObserver, other: RunObserver | undefined): RunObserver {
  const names = ['opened', 'ended', 'diskLost', 'appended', 'sent', 'received', 'performed', 'settled'] as const
  const entries = names.map((name) => {
    const call = (...values: unknown[]) => {
      Reflect.apply(one[name], one, values)
      if (other !== undefined) Reflect.apply(other[name], other, values)
    }
    return [name, call] as const
  })
  return Object.fromEntries(entries) as unknown as RunObserver
}

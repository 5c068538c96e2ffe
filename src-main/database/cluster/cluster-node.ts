import type { Clock } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { formatHostPort } from '#base/strings/host-port'
import { text } from '#locales/database/text'
import { shortNodeName } from '../model/node-number'
import type { EventChannel, EventLog } from '../tracing/events/event-log'
import type { ClusterNodeInfo, ClusterNodeState, LoggedEvent } from './cluster-events'
import { shortEngineTitle } from './engines/user-engine'
import type { NodeHandle, NodeIsolation, NodeHandleListener } from './node/containers/node-handle'
import type { LinkRule } from './node/containers/node-link'
import type { NodeConfig } from './node/node-config'
import type { NodeCommand, Watched } from './node/node-events'
import type { NodeExit, NodeStatus } from './node/node-status'
import { blockingModulesOf, needsRestart, type StopOptions } from './node/runnable-node'
import type { OnStoreRequest } from './node/store-request'
import type { PortReservations } from './port-reservations'
import { folderWarning, type FolderGenerations, type FolderState } from './workspace/folder-generations'

/** The dependencies and callbacks of a {@link ClusterNode}. */
export interface ClusterNodeParts {
  readonly clock: Clock
  readonly config: NodeConfig
  readonly isolation: NodeIsolation
  /** Makes a new handle for each start of the node. */
  readonly createHandle: (listener: NodeHandleListener) => NodeHandle
  readonly generations: FolderGenerations
  /** It is absent in a simulation, where no other program takes ports. */
  readonly ports?: PortReservations | undefined
  readonly links: () => readonly LinkRule[]
  /** Returns the delay that is added to each sync of the node's disk. */
  readonly diskDelayMs: () => number
  readonly closeSignal: AbortSignal
  readonly onChange: (info: ClusterNodeInfo) => void
  readonly onWarning: (error: SandboxError) => void
  readonly onStoreRequest: OnStoreRequest
  readonly log: EventLog<LoggedEvent>
  readonly watched: () => Watched
  /** Receives whether any stage is paused on the node. */
  readonly onPauses: (hasPauses: boolean) => void
}

type NodeChange = (handle: NodeHandle) => Promise<void>

/** One run of the node, until everything is closed. */
interface NodeRun {
  readonly handle: NodeHandle
  readonly channel: EventChannel<LoggedEvent>
  readonly whenExited: Promise<void>
  readonly markExited: () => void
  /** The desired state. If the node exits while this is `running`, it has failed. */
  desiredState: 'running' | 'stopped' | 'killed'
  /** The errors of the added Engines whose endless loops have blocked this run, or those that led to it. */
  blockingEngines: readonly SerializedSandboxError[]
}

/** A node may have been killed because its disk hangs. That must not block its next start, or the cluster's stop. */
const FOLDER_TIMEOUT_MS = 5_000

const upStates: ReadonlySet<ClusterNodeState> = new Set<ClusterNodeState>(['running', 'paused', 'failed'])

type WrongStateTextId = `clusterErrors.${'notResumed' | 'notAsked' | 'notStarted' | 'notUsed' | 'notPaused'}`

/**
 * Manages the lifecycle of one node across restarts. Operations run one at a time; only `kill` skips the queue, in case
 * another operation hangs.
 */
export class ClusterNode {
  readonly #parts: ClusterNodeParts
  readonly #queue = new SerialQueue()
  #config: NodeConfig
  #state: ClusterNodeState = 'stopped'
  /** The state as the log has it. A kill and a resume are logged earlier, because they must precede their effects. */
  #loggedState: ClusterNodeState = 'stopped'
  #incarnation = 0
  #currentRun: NodeRun | undefined
  /** The changes to make when the node is resumed. */
  #missedChanges: NodeChange[] = []
  #lastError: SerializedSandboxError | undefined
  /** Ends a start's wait for the folder, whose disk may hang. */
  #abandonFolderWork: (() => void) | undefined
  /** Resolves when the background work on the folder's generation has ended, or has taken too long. */
  #folderSettled: Promise<unknown> = Promise.resolve()
  /** Resolves when the ports on which the node has stopped listening are held. */
  #portsHeld: Promise<unknown> | undefined

  constructor(parts: ClusterNodeParts) {
    this.#parts = parts
    this.#config = parts.config
  }

  /** Replaces the configuration from the next start on. */
  reconfigure(config: NodeConfig): void {
    this.#config = config
  }

  get info(): ClusterNodeInfo {
    const { isolation } = this.#parts
    const config = this.#config
    return {
      nodeId: config.nodeId,
      role: config.role,
      name: config.name,
      state: this.#state,
      isolation,
      ...(config.checksRows === true && { engine: shortEngineTitle(config.engine) }),
      serverAddress: formatHostPort(config.server),
      raftAddress: formatHostPort(config.raft),
      directory: config.directory,
      lastError: this.#lastError,
    }
  }

  /**
   * Starts the node once its previous run has exited. It does nothing if the node is already running.
   * @param startsWithAll whether all nodes of the cluster start now
   * @throws SandboxError NODE_WRONG_STATE if it is paused, CANCELLED, and the error of a failed start
   */
  start(startsWithAll = false): Promise<void> {
    return this.#queue.run(() => this.#startNow(startsWithAll))
  }

  /** Stops the node gracefully, or kills it after `deadlineMs`. It may then still be exiting; see {@link settled}. */
  stop(deadlineMs: number, options: StopOptions): Promise<void> {
    return this.#queue.run(() => this.#stopNow(deadlineMs, options))
  }

  /** Kills the node, and resolves when it no longer sends anything. */
  async kill(): Promise<void> {
    this.#abandonFolderWork?.()
    const run = this.#currentRun
    if (run === undefined) return
    run.desiredState = 'killed'
    this.#logState('killed')
    await run.handle.kill()
    run.channel.close()
    if (this.#currentRun === run) this.#setState('killed')
    if (this.#portsHeld !== undefined) await this.#portsHeld
  }

  /** Frees the node's ports for other programs, until its next start. */
  async releasePorts(): Promise<void> {
    await this.#parts.ports?.release()
  }

  /** Stops the node if it runs, and starts it. */
  restart(deadlineMs: number): Promise<void> {
    return this.#queue.run(async () => {
      await this.#stopNow(deadlineMs, { handOver: true })
      return this.#startNow(false)
    })
  }

  /**
   * Pauses the node, unless it is already paused.
   * @throws SandboxError NODE_NOT_SUPPORTED, NODE_WRONG_STATE, NODE_FAILED
   */
  pause(): Promise<void> {
    return this.#queue.run(async () => {
      if (this.#state === 'paused') return
      const run = this.#requireRunning('clusterErrors.notPaused')
      await run.handle.pause()
      run.channel.setAnswering(false)
      if (this.#currentRun === run && run.desiredState === 'running') this.#setState('paused')
    })
  }

  /**
   * Resumes a paused node, and applies the changes that it has missed.
   * @throws SandboxError NODE_WRONG_STATE
   */
  resume(): Promise<void> {
    return this.#queue.run(async () => {
      if (this.#state === 'running') return
      if (this.#state !== 'paused') throw this.#wrongStateError('clusterErrors.notResumed')
      await this.#resumeNow()
    })
  }

  setLink(rule: LinkRule): Promise<void> {
    return this.#applyChange((handle) => handle.setLink(rule))
  }

  slowDisk(delayMs: number): Promise<void> {
    return this.#applyChange((handle) => handle.slowDisk(delayMs))
  }

  /** Whether the node is up, even if it is paused or a part of it has failed. */
  get isUp(): boolean {
    return this.#currentRun?.desiredState === 'running' && upStates.has(this.#state)
  }

  /** Sends a tracing command, and never rejects. It does not wait for a paused node, which handles the command on resume. */
  async trace(command: NodeCommand): Promise<void> {
    if (this.#currentRun?.desiredState === 'killed') return
    const delivery = this.#currentRun?.handle.trace(command).catch((thrown: unknown) => {
      // NODE_FAILED needs no warning: a node that has ended has no paused requests.
      if (!SandboxError.is(thrown, 'NODE_FAILED')) this.#parts.onWarning(SandboxError.from(thrown))
    })
    if (this.#state !== 'paused') await delivery
  }

  /**
   * Asks the node for its status.
   * @throws SandboxError NODE_WRONG_STATE if it is down or paused; NODE_FAILED
   */
  status(): Promise<NodeStatus> {
    const run = this.#currentRun
    if (run === undefined || this.#state === 'paused')
      return Promise.reject(this.#wrongStateError('clusterErrors.notAsked'))
    return run.handle.status()
  }

  /** Resolves when a stopped or killed node has released its folder and ports. */
  async settled(): Promise<void> {
    if (this.#currentRun?.desiredState !== 'running') await this.#currentRun?.whenExited
    await this.#folderSettled
    if (this.#portsHeld !== undefined) await this.#portsHeld
  }

  /** Applies a change to the running node. A stopped node gets it at its next start, and a paused one on resume. */
  #applyChange(change: NodeChange): Promise<void> {
    return this.#queue.run(async () => {
      if (this.#state === 'paused') this.#missedChanges.push(change)
      else if (this.isUp && this.#currentRun !== undefined) await change(this.#currentRun.handle)
    })
  }

  async #startNow(
    startsWithAll: boolean,
    damage?: SerializedSandboxError,
    blockingEngines: NodeRun['blockingEngines'] = [],
  ): Promise<void> {
    if (this.#state === 'running') return
    if (this.#state === 'paused') throw this.#wrongStateError('clusterErrors.notStarted')
    await this.#awaitPreviousExit()
    await this.#folderSettled
    const folderState = await this.#unlessKilled(this.#prepareStart())
    if (folderState === undefined) throw this.#wrongStateError('clusterErrors.notUsed')
    this.#missedChanges = []
    this.#lastError = undefined
    this.#logState('starting')
    const run = this.#newRun(blockingEngines)
    this.#currentRun = run
    this.#setState('starting')
    const { log, watched, diskDelayMs } = this.#parts
    const events = { incarnation: this.#incarnation, causes: log.program.causes(), ...watched() }
    const config = {
      ...this.#config,
      startsWithAll,
      hasLostData: folderState === 'lost',
      damage,
      blockingEngines,
      events,
      diskDelayMs: diskDelayMs(),
    }
    try {
      await run.handle.start(config, this.#parts.links())
    } catch (thrown) {
      // The handle cleans up after a failed start, so the run has already ended.
      run.markExited()
      if (this.#currentRun === run) {
        this.#currentRun = undefined
        if (run.blockingEngines.length > blockingEngines.length && run.desiredState === 'running')
          return this.#startNow(startsWithAll, undefined, run.blockingEngines)
        if (run.desiredState === 'running') this.#lastError = SandboxError.from(thrown, 'NODE_FAILED').serialize()
        this.#setState(run.desiredState === 'running' ? 'failed' : run.desiredState)
      }
      throw thrown
    }
    // It may have been killed or have failed meanwhile.
    if (this.#currentRun !== run || run.desiredState !== 'running' || this.#state !== 'starting')
      throw this.#wrongStateError('clusterErrors.notUsed')
    this.#setState('running')
    await this.#unlessKilled(this.#parts.generations.afterStart(config).catch(this.#warnOfGeneration))
  }

  /** Waits for work on the folder. If the node is killed first, it returns undefined, and the work continues in the background. */
  #unlessKilled<Result>(work: Promise<Result>): Promise<Result | undefined> {
    return new Promise<Result | undefined>((resolve, reject) => {
      this.#abandonFolderWork = () => {
        this.#continueInBackground(work)
        resolve(undefined)
      }
      work.then(resolve, reject)
    }).finally(() => (this.#abandonFolderWork = undefined))
  }

  #continueInBackground(work: Promise<unknown>): void {
    const allWork = Promise.allSettled([this.#folderSettled, work])
    this.#folderSettled = endsWithin(this.#parts.clock, FOLDER_TIMEOUT_MS, allWork)
  }

  async #prepareStart(): Promise<FolderState> {
    const { generations, onWarning, ports } = this.#parts
    if (ports !== undefined) await ports.reserve(this.#config)
    const state = await generations.beforeStart(this.#config, this.#warnOfGeneration).catch((thrown: unknown) => {
      this.#lastError = SandboxError.from(thrown).serialize()
      throw thrown
    })
    if (state !== 'current') onWarning(folderWarning(state, this.#config))
    return state
  }

  /** The node works without a new generation. Only a later accident with its folder could go unnoticed. */
  readonly #warnOfGeneration = (thrown: unknown): void => {
    this.#parts.onWarning(SandboxError.from(thrown))
  }

  async #stopNow(deadlineMs: number, options: StopOptions): Promise<void> {
    // Resume first, because the node may be killed while it resumes.
    if (this.#state === 'paused' && this.isUp) await this.#resumeNow()
    const run = this.#currentRun
    if (run === undefined) return
    if (run.desiredState === 'killed' || this.#state === 'failed') return killFailed(run)
    run.desiredState = 'stopped'
    this.#setState('stopping')
    if (await endsWithin(this.#parts.clock, deadlineMs, run.handle.stop(options))) return run.whenExited
    const errorText = text('clusterErrors.killed', { node: shortNodeName(this.#config.name), time: deadlineMs })
    this.#parts.onWarning(new SandboxError('NODE_FAILED', errorText, { details: { deadlineMs } }))
    // Do not wait: a node that hangs in a shared thread is gone only when the others have stopped.
    await this.kill()
  }

  /** Waits until the previous run is gone. @throws SandboxError CANCELLED */
  async #awaitPreviousExit(): Promise<void> {
    const run = this.#currentRun
    if (run === undefined) return
    await killFailed(run)
    const { closeSignal } = this.#parts
    await new Promise<void>((resolve, reject) => {
      const onAbort = () => {
        reject(
          new SandboxError(
            'CANCELLED',
            text('clusterErrors.stoppedAtStart', { node: shortNodeName(this.#config.name) }),
          ),
        )
      }
      if (closeSignal.aborted) onAbort()
      closeSignal.addEventListener('abort', onAbort, { once: true })
      void run.whenExited.then(() => {
        closeSignal.removeEventListener('abort', onAbort)
        resolve()
      })
    })
  }

  async #resumeNow(): Promise<void> {
    const run = this.#currentRun
    if (run === undefined) return
    // A resumed process may run its timers before it reads the announcement, so that must be in the log by then.
    this.#logState('running')
    await this.#parts.log.catchUp()
    if (this.#currentRun !== run || run.desiredState === 'killed') return
    run.channel.setAnswering(true)
    await run.handle.resume()
    for (const change of this.#missedChanges.splice(0)) await change(run.handle)
    if (this.#currentRun === run && run.desiredState === 'running') this.#setState('running')
  }

  #newRun(blockingEngines: NodeRun['blockingEngines']): NodeRun {
    this.#incarnation = Math.max(this.#incarnation + 1, Math.floor(this.#parts.clock.wallTimeMs()))
    const channel = this.#parts.log.openChannel({
      nodeId: this.#config.nodeId,
      incarnation: this.#incarnation,
      sequence: 0,
    })
    let markExited: () => void = () => undefined
    const whenExited = new Promise<void>((resolve) => {
      markExited = () => {
        // A process that was killed has not given its ports back.
        this.#portsHeld = this.#parts.ports?.holdAll()
        channel.close()
        resolve()
      }
    })
    const handle = this.#parts.createHandle({
      onExit: (exit) => {
        this.#onExit(run, exit)
        markExited()
      },
      onFailure: (error) => {
        if (this.#currentRun !== run || run.desiredState !== 'running') return
        const [blockingModule] = blockingModulesOf(error)
        if (blockingModule !== undefined) {
          // A blocked node repeats its report.
          if (run.blockingEngines.some((each) => blockingModulesOf(each).includes(blockingModule))) return
          run.blockingEngines = [...run.blockingEngines, error.serialize()]
        }
        if (blockingModule !== undefined && this.#state === 'starting') {
          // A restart would wait for this start, which never ends.
          void handle.kill()
          return
        }
        this.#lastError = error.serialize()
        this.#setState('failed')
        if (needsRestart(error)) this.#restartFailed(run, error)
        else if (blockingModule !== undefined) this.#restartFailed(run)
      },
      onWarning: this.#parts.onWarning,
      onStoreRequest: this.#parts.onStoreRequest,
      onPortUse: async (port, isNeeded) => {
        const change = this.#parts.ports?.onPortUse(port, isNeeded)
        this.#portsHeld = Promise.all([this.#portsHeld, change]).then(() => undefined)
        await change
      },
      onReport: (report) =>
        report.kind === 'events' ? channel.receive(report.events) : this.#parts.onPauses(report.hasPauses),
    })
    const run: NodeRun = { handle, channel, whenExited, markExited, blockingEngines, desiredState: 'running' }
    return run
  }

  #restartFailed(run: NodeRun, damage?: SandboxError): void {
    const restartPromise = this.#queue.run(async () => {
      // A user may have stopped or restarted it meanwhile.
      if (this.#currentRun === run && run.desiredState === 'running')
        await this.#startNow(false, damage?.serialize(), run.blockingEngines)
    })
    restartPromise.catch(() => {
      // The state of the node has the error of a failed start.
    })
  }

  #onExit(run: NodeRun, exit: NodeExit): void {
    if (this.#currentRun !== run) return
    this.#currentRun = undefined
    if (exit.error !== undefined) this.#lastError = exit.error
    const advance = this.#parts.generations.advance(this.#config).catch((thrown: unknown) => {
      // A node often ends because its disk has failed, which is reported already.
      if (run.desiredState === 'stopped') this.#warnOfGeneration(thrown)
    })
    this.#continueInBackground(advance)
    this.#setState(run.desiredState === 'running' ? exit.kind : run.desiredState)
  }

  #requireRunning(textId: WrongStateTextId): NodeRun {
    if (this.#currentRun !== undefined && this.#state === 'running') return this.#currentRun
    throw this.#wrongStateError(textId)
  }

  #wrongStateError(textId: WrongStateTextId): SandboxError {
    const { name, nodeId } = this.#config
    const state = this.#state
    return new SandboxError('NODE_WRONG_STATE', text(textId, { node: shortNodeName(name), state }), {
      details: { nodeId, state },
    })
  }

  #setState(state: ClusterNodeState): void {
    this.#state = state
    this.#logState(state)
    this.#parts.onChange(this.info)
  }

  #logState(state: ClusterNodeState): void {
    if (state === this.#loggedState) return
    this.#loggedState = state
    // The log must also wait for the last events of a node that is killed.
    if (this.#state === 'running' || state === 'killed') this.#currentRun?.channel.setAnswering(true)
    this.#parts.log.announce({ kind: 'node', node: { ...this.info, state } })
  }
}

/** Kills a node that has failed, unless it was already asked to end. */
async function killFailed(run: NodeRun): Promise<void> {
  if (run.desiredState !== 'running') return
  run.desiredState = 'killed'
  await run.handle.kill()
  run.channel.close()
}

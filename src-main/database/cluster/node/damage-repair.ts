// After a wrong checksum in its raw engine or its Raft log, a node takes these steps:
//
// 1. It gives up its leaderships, again and again.
// 2. A store waits until each of its regions has a leader and a majority without it. Then it restarts.
// 3. Before it opens its files, it asks the others again. It does not answer meanwhile, so two damaged stores cannot rely on each other.
// 4. It moves its files to `damaged-1`, and copies the data from the others, as after a lost disk.
//
// A store whose engine does not open begins with step 3. A coordinator, and a store with the only copy of a region, stay at step 1.

import type { Env } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { shortNodeName } from '#database/model/node-number'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import { canRestoreFromPeers, withRestoreCheck, type RestoreCheckContext } from '#database/store/region/restore-check'
import { text } from '#locales/database/text'
import type { DivergedReplicas } from './diverged-replicas'
import type { KnownFaults } from './known-faults'
import type { NodeConfig } from './node-config'
import type { NodeNetwork } from './node-network'
import type { NodeListener } from './runnable-node'
import { setDataAside } from './set-data-aside'
import { transferLeaderships } from './transfer-leaderships'

/** The pause between two rounds of giving up leaderships and asking the other stores. */
const REPAIR_INTERVAL_MS = 2_000

/** Whether the Raft log or the storage library has found wrong bytes in its own files. */
export function isDamage({ code, details }: SandboxError): boolean {
  // The log took a damaged last record for an interrupted write, or has lost a file.
  if (details['code'] === 'RAFT_STATE_AHEAD_OF_LOG') return true
  // Without a directory, the bytes came from another node or passed their checksum: all replicas may have them.
  const isEngineFileDamage = code === 'ENGINE_CORRUPTION' && details['directory'] !== undefined
  return isEngineFileDamage || code === 'RAFT_LOG_DAMAGED' || details['isDamaged'] === true
}

/** The parts of a node that a repair needs. */
export interface DamageRepairParts {
  readonly env: Env
  readonly config: NodeConfig
  readonly faults: KnownFaults
  readonly diverged: DivergedReplicas
  readonly listener: Pick<NodeListener, 'onFailure' | 'onWarning'>
  /** Opens network connections while the node itself is closed. */
  readonly openNetwork: () => NodeNetwork
}

/** Replaces a store's damaged files with data from the other stores. */
export class DamageRepair {
  readonly #parts: DamageRepairParts
  readonly #stopController = new AbortController()
  #runningNode: { readonly network: NodeNetwork; readonly raftManager: RaftNodeManager } | undefined

  constructor(parts: DamageRepairParts) {
    this.#parts = parts
  }

  /** Records an error of the node, and begins the repair at the first one that indicates damage. */
  recordError(error: SandboxError): void {
    const { faults } = this.#parts
    faults.recordError(error)
    if (!isDamage(error) || faults.damage !== undefined) return
    faults.damage = error
    void this.#repair()
  }

  /** Reports that the node has started, and begins to repair any damage found so far. */
  onNodeStarted(network: NodeNetwork, raftManager: RaftNodeManager): void {
    this.#runningNode = { network, raftManager }
    void this.#repair()
  }

  /** Continues the repair after the restart that it requested. Call it before the node opens. It never rejects. */
  async resume(damage: SandboxError): Promise<void> {
    await this.setAside(damage).catch((thrown: unknown) => {
      // The others may need this store for their majority. It runs with the damage, and tries again later.
      this.#parts.listener.onWarning(SandboxError.from(thrown))
      this.recordError(damage)
    })
  }

  /** Whether the node is ending. */
  get isStopped(): boolean {
    return this.#stopController.signal.aborted
  }

  /** Cancels all waits of the repair. It is safe to call twice. */
  stop(): void {
    this.#stopController.abort()
  }

  /**
   * Moves the files of a closed store away, if the other stores have its data. A closed store does not respond, so two
   * damaged stores cannot rely on each other.
   * @throws SandboxError the damage, with advice, if the other stores do not have the data within 20 seconds; DISK_*
   */
  async setAside(damage: SandboxError): Promise<void> {
    const { env, config, faults, diverged, listener } = this.#parts
    // The others lack the writes of a diverged replica.
    await diverged.load()
    if (diverged.fault !== undefined) throw damage
    const checkedDamage = 'canRestore' in damage.details ? damage : await this.checkRestorable(damage)
    if (checkedDamage.details['canRestore'] !== true || this.#stopController.signal.aborted) throw checkedDamage
    const directory = await setDataAside(env.disk, config.directory)
    const message = text('dataErrors.setAside', {
      node: shortNodeName(config.name),
      reason: damage.text ?? damage.message,
      directory,
    })
    const warning = new SandboxError(damage.code, message, { details: checkedDamage.details })
    listener.onWarning(warning)
    faults.recordFilesReplaced(warning, directory)
  }

  /** Asks whether the other stores have the data of this closed store. See {@link withRestoreCheck}. */
  async checkRestorable(damage: SandboxError): Promise<SandboxError> {
    const network = this.#parts.openNetwork()
    try {
      return await withRestoreCheck(damage, this.#storeContext(network), this.#stopController.signal)
    } finally {
      await network.close()
    }
  }

  /** Transfers leaderships until the other stores can restore this one, and then requests a restart through `onFailure`. */
  async #repair(): Promise<void> {
    const { env, config, faults, listener } = this.#parts
    const { damage } = faults
    if (damage === undefined || this.#runningNode === undefined) return
    const { network, raftManager } = this.#runningNode
    const { signal } = this.#stopController
    const isEnding = () => signal.aborted
    listener.onWarning(damage)
    while (!isEnding()) {
      const groups = [...raftManager.nodes].filter(({ hasFailed }) => !hasFailed)
      // A group may stop during its transfer. The next round tries the others again.
      await transferLeaderships(groups, env.clock, REPAIR_INTERVAL_MS).catch(() => undefined)
      const canRestore =
        config.role === 'store' &&
        this.#parts.diverged.fault === undefined &&
        (await canRestoreFromPeers(this.#storeContext(network), network.channels))
      if (canRestore && !isEnding()) {
        const details = { ...damage.details, needsRestart: true }
        listener.onFailure(new SandboxError(damage.code, damage.text ?? damage.message, { details }))
        return
      }
      await env.clock.sleep(REPAIR_INTERVAL_MS, signal).catch(() => {
        // The node is ending; the loop condition ends the repair.
      })
    }
  }

  #storeContext({ coordinators, channels }: NodeNetwork): RestoreCheckContext {
    const { env, config } = this.#parts
    return { env, storeId: config.nodeId, coordinators, stores: channels, hasRegions: true }
  }
}

import type { Env } from '#base/env'
import type { ErrorCode } from '#base/errors/error-codes'
import type { SandboxError } from '#base/errors/sandbox-error'
import { META_REGION_ID } from '#database/coordinator/meta/meta-table'
import type { NodeFault, NodeFaultKind } from '#database/model/node-fault'
import type { RecentRefusals } from '#database/raft/transport/recent-refusals'
import { english, text } from '#locales/database/text'
import type { Text } from '#locales/text'

/** How long a node reports an error that has not stopped it. */
const RECENT_ERROR_TTL_MS = 5 * 60_000

/** Errors of the node itself. Other warnings are about other nodes, which the diagnosis asks directly. */
const ownErrorCodes: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'DISK_FULL',
  'DISK_IO',
  'DISK_OPEN_FILE_LIMIT',
  'ENGINE_CORRUPTION',
  'ENGINE_IO',
  'INTERNAL',
  'RAFT_LOG_FAILED',
  'RAFT_SNAPSHOT_DAMAGED',
  'STORE_RECORD_DAMAGED',
])

/** The faults of one run of a node, for the commands `status` and `doctor` and the Overview screen. */
export class KnownFaults {
  /** The first error that revealed damaged files. */
  damage: SandboxError | undefined
  /** The last error that stopped a part of the node for good. */
  failure: SandboxError | undefined
  #restoration: { readonly damage: SandboxError; readonly directory: string } | undefined
  readonly #env: Pick<Env, 'clock' | 'disk'>
  readonly #getRefusals: (() => RecentRefusals | undefined) | undefined
  #recentError: { readonly error: SandboxError; readonly atMs: number } | undefined

  /** Creates an empty list. `getRefusals` returns the refusals of the node's network, once that is open. */
  constructor(env: Pick<Env, 'clock' | 'disk'>, getRefusals?: () => RecentRefusals | undefined) {
    this.#env = env
    this.#getRefusals = getRefusals
  }

  /** Remembers an error that the node has survived, unless it is about another node. */
  recordError(error: SandboxError): void {
    // Damage that the node can continue with is reported by `FileChecks`, from its damage record.
    if (error.details['canContinue'] === true) return
    if (ownErrorCodes.has(error.code)) this.#recentError = { error, atMs: this.#env.clock.monotonicMs() }
  }

  /** Forgets the faults of files that the node has moved to `directory`. It reports the move until that folder is deleted. */
  recordFilesReplaced(damage: SandboxError, directory: string): void {
    this.damage = undefined
    this.#recentError = undefined
    this.#restoration = { damage, directory }
  }

  /** Returns the current faults. Damage hides the errors that follow from it. */
  async list(): Promise<readonly NodeFault[]> {
    if (this.damage !== undefined) return [faultOf('node-damaged', this.damage)]
    if (this.failure !== undefined) return [faultOf('node-failed', this.failure)]
    const faults: NodeFault[] = []
    const { versionMismatchError, otherClusterError } = this.#getRefusals?.() ?? {}
    if (versionMismatchError !== undefined) faults.push(faultOf('node-refuses-version', versionMismatchError))
    if (otherClusterError !== undefined) faults.push(faultOf('node-refuses-cluster', otherClusterError))
    const recentError = this.#recentError
    if (recentError !== undefined && this.#env.clock.monotonicMs() - recentError.atMs < RECENT_ERROR_TTL_MS) {
      faults.push(faultOfSurvivedError(recentError.error))
    }
    if (this.#restoration !== undefined) {
      const { damage, directory } = this.#restoration
      // If the disk does not answer, the folder counts as still there.
      const folder = await this.#env.disk.status(directory).catch(() => directory)
      if (folder !== undefined) faults.push(faultOf('node-restored', damage))
    }
    return faults
  }
}

/** Converts an error that has not stopped the node to a fault, which blames either the program or the node's storage. */
export const faultOfSurvivedError = (error: SandboxError): NodeFault =>
  faultOf(error.code === 'INTERNAL' ? 'node-internal-error' : 'node-errors', error)

/** Converts an error to a fault. It drops the error's advice, because each kind of fault has its own. */
const faultOf = (kind: NodeFaultKind, { text, message }: SandboxError): NodeFault => ({
  kind,
  reason: text === undefined ? message : english(text),
})

/** The maximum number of regions that a sentence of a fault names, because a fault has room for 1,000 characters. */
const MAX_NAMED_REGIONS = 10

/** Names the Raft groups of one node in a fault, such as "regions 1001, 1002". */
export function describeGroups(regionIds: readonly number[]): Text {
  if (regionIds.includes(META_REGION_ID)) return text('dataErrors.metadata')
  const named = regionIds.toSorted((left, right) => left - right).slice(0, MAX_NAMED_REGIONS)
  const ids = named.join(', ') + (named.length < regionIds.length ? ' …' : '')
  return { id: 'dataErrors.regionList', parameters: { ids, count: regionIds.length } }
}

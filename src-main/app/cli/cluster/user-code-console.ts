import type { ReadStream } from 'node:tty'
import { isInForeground } from '#base/env/real/processes/process-group'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { hostEnv } from '#database/cluster/host-env'
import { shortNodeName } from '#database/model/node-number'
import { planRestartWithEdit, restartWithEdit, type RestartPlan } from '#tools/operations/restart-with-edit'
import { formatError, type CommandContext } from '../command'

/** The line that accepts a restart. Enter alone would also be one that the user has pressed long before the offer. */
const RESTART_LINE = 'r'

/** The terminal's side of a user's modules in a cluster: their output, their edits, and the wait for a debugger. */
export class UserCodeConsole {
  /** Whether nodes are down because the user has accepted a restart. */
  isRestarting = false
  readonly #context: CommandContext
  /** Resolves when the input has ended. It is undefined until the first question. */
  #inputEnded: Promise<void> | undefined
  #waitingNodes: Array<() => void> = []
  #acceptOffer: (() => Promise<void>) | undefined

  constructor(context: CommandContext) {
    this.#context = context
  }

  /** Says how to attach a debugger to a node, and resolves when the user lets it start. */
  readonly waitForDebugger = (nodeId: number, address: string): Promise<void> => {
    const advice = `Run "node inspect ${address}", or attach your editor to that address. Then press Enter here.`
    this.#context.output.note(`${shortNodeName(nodeId)} waits for a debugger. ${advice}`)
    return Promise.race([new Promise<void>((resolve) => this.#waitingNodes.push(resolve)), this.#readInput()])
  }

  /** Prints what the modules print, and offers a restart when one of them changes. */
  follow(host: ClusterHost, json: boolean): void {
    const { output } = this.#context
    host.userCode.onOutput(({ nodeId, line }) => {
      const node = shortNodeName(nodeId)
      output.note(json ? JSON.stringify({ printed: { node, line } }) : `${node} | ${line}`)
    })
    let wasEdited = false
    host.userCode.onEdit((edit) => {
      if (edit !== undefined && !wasEdited) void this.#offerRestart(host, json)
      wasEdited = edit !== undefined
    })
  }

  /** Prints the offer, or carries it out if it is still the one that the user has `accepted`. It never rejects. */
  async #offerRestart(host: ClusterHost, json: boolean, accepted?: RestartPlan): Promise<void> {
    const { output } = this.#context
    try {
      const { connectToCluster } = await import('#database/client/connect')
      const client = connectToCluster(hostEnv(), { coordinators: host.addresses().coordinators })
      const plan = await planRestartWithEdit(host, client).finally(() => client.close())
      if (plan === undefined) return
      // The user has not agreed to empty a table that was created meanwhile.
      if (accepted === undefined || String(accepted.emptiedTables) !== String(plan.emptiedTables)) {
        this.#acceptOffer = () => this.#offerRestart(host, json, plan)
        output.note(json ? JSON.stringify({ edited: plan }) : describeOffer(plan))
        // A script restarts the nodes with "fault restart", and keeps its input.
        if (!json) void this.#readInput()
        return
      }
      this.isRestarting = true
      await restartWithEdit(host).finally(() => (this.isRestarting = false))
      // A store also starts if its module does not load, and says so itself.
      output.note(`Restarted ${plan.nodeIds.map(shortNodeName).join(', ')}.`)
    } catch (thrown) {
      output.note(formatError(SandboxError.from(thrown), json))
    }
  }

  #readInput(): Promise<void> {
    const read = async () => {
      for await (const line of prepareBackgroundInput() ? this.#context.readLines() : []) {
        for (const proceed of this.#waitingNodes.splice(0)) proceed()
        if (line.trim() === RESTART_LINE && !this.isRestarting) void this.#acceptOffer?.()
      }
    }
    // The cluster runs on without its input, and "fault restart" still works.
    return (this.#inputEnded ??= read().catch(() => undefined))
  }
}

function describeOffer({ files, nodeIds, emptiedTables }: RestartPlan): string {
  const nodes = nodeIds.map(shortNodeName).join(', ')
  const tables = emptiedTables?.join(', ') ?? 'it is unknown which, because the coordinators do not answer'
  const loss = emptiedTables?.length === 0 ? '' : ` That empties the tables that are only in memory: ${tables}.`
  return `${files.join(', ')} has changed, and takes effect after a restart. To restart ${nodes} with it, type ${RESTART_LINE} and Enter.${loss}`
}

/**
 * Prepares standard input for a command that reads it beside its work, and so must be able to end during a read. Returns false
 * for a background job, which the system would stop for reading from its terminal.
 */
function prepareBackgroundInput(): boolean {
  // A file has no `unref`, and never keeps a read waiting.
  ;(process.stdin as Partial<ReadStream>).unref?.()
  if (!process.stdin.isTTY) return true
  // After Ctrl+Z, the job can continue in the background.
  process.on('SIGCONT', () => isInForeground() || process.stdin.destroy())
  return isInForeground()
}

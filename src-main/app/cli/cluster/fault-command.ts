import { noBytes } from '#base/bytes/bytes'
import { keyOfVector } from '#database/client/vectors/vector-table'
import { hostEnv, secretsPath } from '#database/cluster/host-env'
import { shortNodeName, nodeNameOf } from '#database/model/node-number'
import { parseFault, injectFault } from '#tools/faults/fault-service'
import { storeKeysOf, typedKeys } from '#tools/inspection/keys/typed-key'
import { findLeader } from '#tools/operations/find-leader'
import { findTableToChange, findVectorTable } from '#tools/operations/find-table'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import { formatStatement, LEADER_OF } from '#tools/simulation/common/statements'
import { defineCommand, printResult, type CommandContext } from '../command'
import { givenCoordinators, withClient } from '../connection'
import { clusterOptions, jsonOption, type ReachOptions } from '../options'

/** The `fault` command, which kills, pauses or disconnects nodes of a running local cluster. */
export const faultCommand = defineCommand({
  details: (program) => `FAULT has the words of the Lab's files:

  kill NODE      stop NODE       start NODE      restart NODE
  pause NODE     resume NODE
  disconnect NODE                from all other nodes; clients still reach it
  disconnect NODE from NODE      "to NODE" loses messages in that direction only
  delay NODE to NODE MS          reconnect
  disk NODE slow MS              disk NODE sound
  repair                         ends all faults, and starts the nodes that are down

NODE is S1, C1, an id, or "leader of TABLE/KEY", as in "${program} fault kill leader of people/ada".
The command returns when the fault has taken effect, and works even while all nodes are down.
Only for a cluster that your account runs on this machine, in the window or with "${program} cluster".`,
  options: { coordinators: clusterOptions.coordinators, ...jsonOption },
  async run(options, context) {
    if (options.positionals.length === 0) options.expectPositionals('FAULT')
    // A single argument is a whole statement, as in: fault "pause S2"
    const isWord = (word: string) => options.positionals.length === 1 || /^\S+$/.test(word)
    const { form, values } = parseFault(
      options.positionals.map((word) => (isWord(word) ? word : JSON.stringify(word))).join(' '),
    )
    const fault = { form, values: await Promise.all(values.map((value) => replaceLeader(value, options, context))) }
    await injectFault(hostEnv(), secretsPath(), givenCoordinators(options, context.environment), fault, context.signal)
    const done = formatStatement({ form, values: fault.values.map(shortNodeName) })
    return printResult(context, options, { fault: done }, () => `Done: ${done}`)
  },
})

/** Replaces `leader of TABLE/KEY` by the name of that store, and returns other values as they are. */
async function replaceLeader(value: string, options: ReachOptions, context: CommandContext): Promise<string> {
  if (!value.startsWith(LEADER_OF)) return value
  const [, name = '', key = ''] = /^(.*?)\/(.*)$/s.exec(value.slice(LEADER_OF.length)) ?? []
  return withClient(context, options, 'reads', async (client, { cluster }) => {
    const vectors = await findVectorTable(cluster, name, undefined)
    if (vectors !== undefined)
      return nodeNameOf(await findLeader(client, keyOfVector(vectors, parseVectorId(key)), context.signal))
    const table = await findTableToChange(cluster, name, undefined)
    const [storeKey = noBytes] = storeKeysOf(client, { table, keys: typedKeys(table, key) })
    return nodeNameOf(await findLeader(client, storeKey, context.signal))
  })
}

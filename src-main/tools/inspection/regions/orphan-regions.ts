import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { commandsOf } from '#database/model/job'
import { isEmptyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { keyRangeOf } from '#database/rpc/messages/region'
import { Errno } from '#proto/dingodb/error_pb'
import { ignoreCallFailure } from '../coverage'
import { contactStore } from '../nodes/store-identity'

const STORE_TIMEOUT_MS = 3_000

/** Returns the job ids of running splits, by the id of the new region. @throws the errors of the client */
export async function runningSplits(
  client: ClusterClient,
  options: OperationOptions = {},
): Promise<ReadonlyMap<number, number>> {
  const jobIdsByChild = new Map<number, number>()
  for (const job of await client.inspection.jobs(options)) {
    for (const command of commandsOf(job)) if (command.type === 'CMD_SPLIT') jobIdsByChild.set(command.childId, job.id)
  }
  return jobIdsByChild
}

/** Returns for each peer whether its replica has keys, or undefined if its store does not answer. */
export async function probeReplicasForKeys(client: ClusterClient, { id, peers }: Region, { signal }: OperationOptions) {
  const stores = await client.inspection.stores({ signal })
  const options = { signal, timeoutMs: STORE_TIMEOUT_MS }
  return Promise.all(
    peers.map(async ({ storeId }): Promise<boolean | undefined> => {
      const store = stores.find((each) => each.id === storeId)
      if (store === undefined) return undefined
      try {
        const [replica] = await (await contactStore(client, store, options)).regionInfo([id], options)
        const range = replica?.definition?.range
        return range && !isEmptyRange(keyRangeOf(range))
      } catch (thrown) {
        if (errnoOf(thrown) === Errno.EREGION_NOT_FOUND) return false
        ignoreCallFailure(thrown)
        return undefined
      }
    }),
  )
}

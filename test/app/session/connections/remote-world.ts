import type { Message } from '@bufbuild/protobuf'
import type { RouteParts } from '#app/session/connections/cluster-route'
import type { ConnectionSettings } from '#app/session/connections/connection'
import type { RemoteConnection } from '#app/session/connections/remote-cluster'
import { methodName, nodeUnavailable } from '#database/rpc/errors/call-errors'
import { needsSecret } from '#database/rpc/node-access'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { GetStoreMapResponseSchema, type GetStoreMapResponse } from '#proto/dingodb/coordinator_pb'
import { TestCluster } from '#test/support/test-cluster'

/** A cluster that is reached like a remote one. */
export class RemoteWorld extends TestCluster {
  /** Whether a cluster with the same ids and addresses has taken its place. */
  isReplaced = false
  /** The tag by which the answers name their cluster. */
  tag: string | undefined
  routes = 0
  readonly sentSecrets: Array<{ readonly secret: string; readonly toOther: boolean }> = []
  /** Content of the file with the secrets. */
  secretFile = ''

  get parts(): RouteParts {
    return {
      clock: this.env.clock,
      random: this.env.random,
      disk: {
        status: () => Promise.resolve(undefined),
        readFile: () => Promise.resolve(new TextEncoder().encode(this.secretFile)),
      },
      access: undefined,
      createChannels: ({ reconnects = true, secrets } = {}) => {
        this.routes += 1
        const channels = this.simulated.createChannels()
        const wasReplaced = this.isReplaced
        return wrapChannels(channels, (channel) => async (method, request, options) => {
          if (wasReplaced !== this.isReplaced && !reconnects) {
            throw nodeUnavailable(channel.address, methodName(method), false, 'the connection was lost')
          }
          const secret = needsSecret(method) ? await secrets?.find(channel.address) : undefined
          if (secret !== undefined) this.sentSecrets.push({ secret, toOther: this.isReplaced })
          const response = await channel.unary(method, request, options)
          if (this.isReplaced) this.#replaceStores(response)
          if (options?.cluster !== undefined && this.tag !== undefined) options.cluster.answered = this.tag
          return response
        })
      },
    }
  }

  #replaceStores(response: Message): void {
    if (response.$typeName !== GetStoreMapResponseSchema.typeName) return
    const { storemap } = response as GetStoreMapResponse
    for (const store of storemap?.stores ?? []) store.createTimestamp += 1n
  }

  get settings(): ConnectionSettings {
    return {
      name: 'prod-shanghai',
      colour: 'red',
      coordinators: this.host.addresses().coordinators,
      addressRules: [],
      sshHost: undefined,
      secretFile: undefined,
      timeoutMs: undefined,
      timeZone: undefined,
    }
  }

  get connection(): RemoteConnection {
    return { ...this.settings, connectionId: 'c1', fingerprint: [] }
  }
}

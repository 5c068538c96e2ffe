import type { Message } from '@bufbuild/protobuf'
import type { GetStoreMapResponse } from '../../../../src-main/database/rpc/generated/dingodb/coordinator_pb'
import { GetStoreMapResponseSchema } from '../../../../src-main/database/rpc/generated/dingodb/coordinator_pb'
import { methodName, nodeUnavailable } from '../../../../src-main/database/rpc/errors/call-errors'
import { needsSecret } from '../../../../src-main/database/rpc/node-access'
import { wrapChannels } from '../../../../src-main/database/rpc/rpc-channel'
import type { RouteParts } from '../../../../src-main/app/session/connections/cluster-route'
import type { ConnectionSettings } from '../../../../src-main/app/session/connections/connection'
import type { RemoteConnection } from '../../../../src-main/app/session/connections/remote-cluster'
import { TestCluster } from '../../../support/test-cluster'

/** A cluster that is reached like a remote one. */
export class RemoteWorld extends TestCluster {
  /** Whether a cluster with the same ids and addresses has taken its place. */
  isReplaced = false
  routes = 0
  readonly sentSecrets: Array<{ readonly secret: string; readonly toOther: boolean }> = []
  /** Content of the file with the secrets. */
  secretFile = ''

  get parts(): RouteParts {
    return {
      clock: this.env.clock,
      random: this.env.random,
      disk: { readFile: () => Promise.resolve(new TextEncoder().encode(this.secretFile)) },
      access: undefined,
      createChannels: ({ reconnects = true, secrets } = {}) => {
        this.routes += 1
        const channels = this.simulated.createChannels()
        const wasReplaced = this.isReplaced
        return wrapChannels(channels, (channel) => async (method, request, options) => {
          if (wasReplaced !== this.isReplaced && !reconnects) {
            throw nodeUnavailable(channel.address, methodName(method), false, 'the connection was lost')
          }
          const secret = needsSecret(method.parent) ? await secrets?.find(channel.address) : undefined
          if (secret !== undefined) this.sentSecrets.push({ secret, toOther: this.isReplaced })
          const response = await channel.unary(method, request, options)
          if (this.isReplaced) this.#replaceStores(response)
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

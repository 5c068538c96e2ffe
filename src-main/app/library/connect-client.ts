import * as z from 'zod/mini'
import { SandboxError } from '#base/errors/sandbox-error'
import { isHostPort } from '#base/strings/host-port'
import { connectToCluster, connectWithGuards } from '#database/client/connect'
import { hostEnv } from '#database/cluster/host-env'
import { stringRecord } from '#database/cluster/validation'
import { AddressMap } from '#database/rpc/address-map'
import { grpcTransport } from '#database/rpc/grpc/grpc-transport'
import { parseVersionTag } from '#tools/inspection/nodes/node-versions'
import { openLibraryClient } from '#tools/library-api/library-client'
import type { Client } from '#tools/library-api/library-types'
import { readOptions, timeoutSchema } from '#tools/library-api/read-options'
import { probeCoordinators, discoverCoordinators } from '../cli/probe-coordinators'

/** Opens the client of `connect`, once a coordinator has answered. */
export async function connectLibraryClient(given: string | readonly string[], options: unknown): Promise<Client> {
  const {
    allowChanges,
    timeoutMs,
    addresses = {},
  } = readOptions(options, 'connect', { allowChanges: z.boolean(), timeoutMs: timeoutSchema, addresses: stringRecord })
  const coordinators = [given]
    .flat()
    .flatMap((list) => String(list).split(','))
    .map((address) => address.trim())
  const invalid = coordinators.length === 0 ? '' : coordinators.find((address) => !isHostPort(address))
  if (invalid !== undefined) {
    throw new SandboxError('INVALID_ARGUMENT', `"${invalid}" is not an address.`, {
      advice: ['Give HOST:PORT, such as 127.0.0.1:22001. Put an IPv6 address in brackets: [fd00::1]:22001.'],
    })
  }
  const rules = Object.entries(addresses).map(([from, to]) => ({ from, to }))
  const connection = {
    coordinators,
    addressMap: new AddressMap(rules, { coordinators }),
    timeoutMs,
    readOnly: allowChanges !== true,
    howToAllowChanges: 'Connect with { allowChanges: true }.',
  }
  const env = hostEnv()
  const client = connectWithGuards(env, connection)
  try {
    const context = { access: env.remoteAccess, signal: new AbortController().signal }
    const tag = await probeCoordinators(context, client, connection, undefined)
    // The client can then continue without the given coordinators.
    await discoverCoordinators(client, context.signal)
    return openLibraryClient({
      ...connection,
      env,
      transport: grpcTransport,
      client,
      remote: { version: parseVersionTag(tag) },
      waitsForElections: timeoutMs === undefined,
    })
  } catch (thrown) {
    await client.close()
    throw thrown
  }
}

/** Opens the client of a cluster that this process runs. */
export const connectToOwnCluster = (...[env, options, wrap]: Parameters<typeof connectToCluster>): Client =>
  openLibraryClient({
    env,
    transport: grpcTransport,
    coordinators: options.coordinators,
    client: connectToCluster(env, options, wrap),
  })

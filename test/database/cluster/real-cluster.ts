import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ClusterClient } from '#database/client/cluster-client'
import { connectToCluster } from '#database/client/connect'
import type { ClusterHost as Host } from '#database/cluster/cluster-host'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import { hostEnv } from '#database/cluster/host-env'
import { openRealCluster } from '#database/cluster/real-cluster-parts'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { SequenceWriters } from '#test/soak/sequence-writers'
import { projectDirectory } from '#test/support/capabilities'
import { createRegion, keyOf, raftStates } from '#test/support/raft-region'
import { ClusterStepping } from '#tools/stepping/cluster-stepping'

export const builtProgram = join(projectDirectory, 'out', 'main')

/** `npm test` builds the node programs first. */
export const builtEntries = {
  worker: join(builtProgram, 'node-worker.cjs'),
  process: join(builtProgram, 'node-process.cjs'),
}

/** Polls without a timeout; the test has one. */
export async function until(isSo: () => Promise<boolean> | boolean): Promise<void> {
  while (!(await isSo())) await new Promise((resolve) => setTimeout(resolve, 20))
}

const text = (bytes: Uint8Array | undefined) => bytes && new TextDecoder().decode(bytes)
/** A real cluster over gRPC and files, in a temporary folder. */
export class RealCluster {
  readonly env = hostEnv()
  readonly #options: Partial<ClusterOptions>
  #directory: string | undefined
  #host: Host | undefined
  #client: ClusterClient | undefined

  constructor(options: Partial<ClusterOptions>) {
    this.#options = options
  }

  get host(): Host {
    if (this.#host === undefined) throw new Error('The cluster is not open.')
    return this.#host
  }

  get client(): ClusterClient {
    // May repeat puts, because only this client writes these keys. On a busy machine, a node takes long to start.
    const options = { coordinators: this.host.addresses().coordinators, retryUnknown: true, timeoutMs: 60_000 }
    return (this.#client ??= connectToCluster(this.env, options))
  }

  /** Reuses the folder after the first start. */
  async start(more: Partial<ClusterOptions> = {}) {
    const isNew = this.#directory === undefined
    this.#directory ??= await mkdtemp(join(tmpdir(), 'dingo-cluster-'))
    const own = { env: this.env, directory: this.#directory, entries: builtEntries }
    // Another test may take a default port while a node is down.
    const options = { ...own, ...(isNew && { basePort: 0 }), ...this.#options, ...more }
    this.#host = await openRealCluster(options)
    return this.#host.start()
  }

  /** Keeps the folder. */
  async close(): Promise<void> {
    await this.#client?.close()
    this.#client = undefined
    await this.#host?.close()
    this.#host = undefined
  }

  async remove(): Promise<void> {
    await this.close()
    if (this.#directory !== undefined) await rm(this.#directory, { recursive: true, force: true })
  }

  createRegion(engine?: 'rocks'): Promise<number> {
    return createRegion(this.host, this.client, engine)
  }

  /** With a debugger. */
  openStepping(): ClusterStepping {
    const { env, host } = this
    const stepping = new ClusterStepping({
      ...env,
      nodes: host,
      coordinators: host.addresses().coordinators,
      createChannels: () => new GrpcChannels({ env }),
      describeKey: (key) => new TextDecoder().decode(key),
    })
    stepping.controller.watch()
    return stepping
  }

  async put(name: string, value: string): Promise<void> {
    await this.client.kv.put(keyOf(name), new TextEncoder().encode(value))
  }

  async get(name: string): Promise<string | undefined> {
    return text(await this.client.kv.get(keyOf(name)))
  }

  /** Waits until the coordinators know a leader. A new one serves requests before its heartbeat reaches them. */
  async leaderOf(regionId: number): Promise<number> {
    let leaderId: number | undefined
    await until(async () => {
      leaderId = (await this.client.regions.get(regionId)).status.lastLeaderId
      return leaderId !== undefined
    })
    return leaderId!
  }

  /** Until all members of the group have the same state. A node that was just started may not answer yet. */
  async untilEqual(regionId?: number): Promise<void> {
    await until(async () => new Set(await raftStates(this.host, this.client, regionId).catch(() => [])).size === 1)
  }

  /** Each client writes increasing numbers to its own key, until the returned function is called. */
  startWriters(count: number): { readonly writers: SequenceWriters; stop(): Promise<void> } {
    const keys = Array.from({ length: count }, (_, writer) => keyOf(`writer-${writer}`))
    const writers = new SequenceWriters(keys, { writeTimeoutMs: 3_000, valueBytes: 256, pauseMs: 0 })
    const writing = new AbortController()
    const client = connectToCluster(this.env, { coordinators: this.host.addresses().coordinators })
    const written = writers.writeUntil(client, writing.signal)
    // The caller gets the error when it stops the writers.
    written.catch(() => undefined)
    return {
      writers,
      async stop() {
        writing.abort()
        await written
        await client.close()
      },
    }
  }
}

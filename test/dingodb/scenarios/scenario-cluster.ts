import type { DescMethodUnary, JsonObject, JsonValue } from '@bufbuild/protobuf'
import { formatHostPort } from '#base/strings/host-port'
import { LOGICAL_BITS } from '#database/model/keys/timestamp'
import { RegionState } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { TestCluster } from '#test/support/test-cluster'
import { idAsText, Placeholders } from './placeholders'
import { answerAsRecorded, requestFromRecording } from './recorded-form'
import type { CallStep, RecordedScenario } from './scenario-files'

const HOUR_MS = 3_600_000

const methods = [StoreService, CoordinatorService, MetaService].flatMap((service) => service.methods)

/** The bounds of a region (S, E), and a key below (B) and above (F) them. */
type Bounds = Record<'B' | 'S' | 'E' | 'F', string>

interface Region {
  readonly id: bigint
  readonly bounds: Bounds
  readonly leader: string | undefined
  readonly follower: string | undefined
}

/** A simulated cluster with one coordinator, which replays recorded scenarios. */
export class ScenarioCluster extends TestCluster {
  readonly #channels = this.simulated.createChannels()
  readonly #coordinator = this.#channels.to(this.host.addresses().coordinators[0] ?? '')
  readonly #sharedRegions = new Map<string, Region>()
  #scenarios = 0

  /** Runs all steps, and returns each call with our answer in the form of the recordings. */
  async replay(scenario: RecordedScenario) {
    this.#scenarios++
    const region = await this.#regionFor(scenario)
    const placeholders = await this.#placeholdersFor(region)
    const calls: Array<{ at: string; step: CallStep; answer: JsonValue }> = []
    for (const [index, step] of scenario.steps.entries()) {
      const at = `${scenario.name}#${index}`
      if ('ts' in step) placeholders.bindTimestamp(step.ts, await this.#timestamp())
      else if ('sleep' in step) await this.run(this.env.clock.sleep(step.sleep))
      else if ('ready' in step) await this.#waitForLeader(BigInt(placeholders.fillIn(step.ready)))
      else calls.push({ at, step, answer: await this.#call(step, placeholders, region) })
    }
    return calls
  }

  /** A number for the current scenario that is far from those of others, and from the ids that the cluster assigns. */
  get #uniqueId(): bigint {
    return 2n ** 32n + BigInt(this.#scenarios) * 256n + 16n
  }

  async #call(step: CallStep, placeholders: Placeholders, region: Region | undefined): Promise<JsonValue> {
    const method = methods.find(({ parent, name }) => `${parent.name}.${name}` === step.call.replace('.', 'Service.'))
    if (method === undefined) throw new Error(`The protocol has no method ${step.call}.`)
    const isForStore = method.parent === StoreService
    const channel = isForStore ? this.#channels.to(region?.[step.to ?? 'leader'] ?? '') : this.#coordinator
    const fields = isForStore ? withContext(step.request) : step.request
    const request = requestFromRecording(method.input, fields, placeholders)
    const response = await this.run(channel.unary(method as DescMethodUnary, request))
    return answerAsRecorded(method.output, response, step, placeholders)
  }

  async #placeholdersFor(region: Region | undefined): Promise<Placeholders> {
    const id = this.#uniqueId
    const bounds = region?.bounds ?? boundsAround('w', id)
    const nowMs = Number((await this.#timestamp()) >> LOGICAL_BITS)
    const prefix = bounds.S + String(this.#scenarios).padStart(5, '0')
    return new Placeholders(
      { P: prefix, ...bounds, N: `N${id}`, n: `n${id}` },
      {
        $expired: nowMs - 60_000,
        $alive: nowMs + HOUR_MS,
        $later: nowMs + 2 * HOUR_MS,
        $id: id,
        $id2: id + 1n,
        $max: 2n ** 63n - 1n,
        ...(region && { $region: region.id }),
      },
    )
  }

  async #timestamp(): Promise<bigint> {
    // The unused timestamps leave room for `$t1+`.
    const request = { opType: TsoOpType.OP_GEN_TSO, count: 8n }
    const { startTimestamp, error } = await this.run(this.#coordinator.unary(MetaService.method.tsoService, request))
    if (startTimestamp === undefined) throw new Error(error?.errmsg)
    return (startTimestamp.physical << LOGICAL_BITS) + startTimestamp.logical
  }

  async #regionFor({ namespace, ownRegion }: RecordedScenario): Promise<Region | undefined> {
    if (namespace === undefined) return undefined
    if (ownRegion !== undefined) return this.#createRegion(namespace, ownRegion)
    const region = this.#sharedRegions.get(namespace) ?? (await this.#createRegion(namespace, 1))
    this.#sharedRegions.set(namespace, region)
    return region
  }

  async #createRegion(namespace: string, replicas: number): Promise<Region> {
    const bounds = boundsAround(namespace, this.#uniqueId)
    const range = { startKey: Buffer.from(bounds.S, 'latin1'), endKey: Buffer.from(bounds.E, 'latin1') }
    const request = { regionName: 'replay', replicaNum: BigInt(replicas), range }
    const { regionId } = await this.run(this.#coordinator.unary(CoordinatorService.method.createRegion, request))
    return { id: regionId, bounds, ...(await this.#waitForLeader(regionId)) }
  }

  async #waitForLeader(regionId: bigint): Promise<Pick<Region, 'leader' | 'follower'>> {
    const query = () => this.#coordinator.unary(CoordinatorService.method.queryRegion, { regionId })
    await this.until(async () => {
      const { region } = await query()
      return region?.state === RegionState.REGION_NORMAL && region.leaderStoreId !== 0n
    })
    const { region } = await this.run(query())
    const addressOf = (isLeader: boolean) => {
      const peer = region?.definition?.peers.find(({ storeId }) => (storeId === region.leaderStoreId) === isLeader)
      return peer?.serverLocation && formatHostPort(peer.serverLocation)
    }
    return { leader: addressOf(true), follower: addressOf(false) }
  }
}

function boundsAround(namespace: string, id: bigint): Bounds {
  const key = (offset: bigint) => namespace + idAsText(id + offset)
  return { B: key(-1n), S: key(0n), E: key(1n), F: key(2n) }
}

const withContext = (request: JsonObject): JsonObject => ({
  ...request,
  context: {
    region_id: '$region',
    region_epoch: { conf_version: 1, version: 1 },
    isolation_level: 'SnapshotIsolation',
    ...(request['context'] as JsonObject | undefined),
  },
})

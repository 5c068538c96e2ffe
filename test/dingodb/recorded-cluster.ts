import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import {
  create,
  fromBinary,
  isMessage,
  toBinary,
  type DescMethodUnary,
  type Message,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { SeededRandom } from '#base/env'
import { SimulatedClock } from '#base/env/simulated'
import { ClusterClient, type ClusterClientOptions } from '#database/client/cluster-client'
import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { deadlineExceeded, methodName, nodeUnavailable } from '#database/rpc/errors/call-errors'
import { callRefused } from '#database/rpc/errors/grpc-status'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import {
  GetJobListResponseSchema,
  GetRegionMapResponseSchema,
  JobSchema,
  QueryRegionResponseSchema,
  type GetJobListRequestSchema,
  type Job,
} from '#proto/dingodb/coordinator_pb'

/** A call, as `recorded/README.md` describes it. */
interface RecordedCall {
  readonly state: string
  readonly atMs: number
  readonly unixMs: number
  readonly node: string
  readonly role: string
  readonly service: string
  readonly method: string
  readonly request: string
  readonly response: string | null
  readonly error: { readonly code: number; readonly message: string } | null
}

const UNAVAILABLE = 14
const DEADLINE_EXCEEDED = 4
const UNIMPLEMENTED = 12

const addresses: Readonly<Record<string, string>> = {
  '127.0.0.1:47001': 'coordinator-1',
  '127.0.0.1:47002': 'coordinator-2',
  '127.0.0.1:47003': 'coordinator-3',
  '127.0.0.1:46001': 'store-1',
  '127.0.0.1:46002': 'store-2',
  '127.0.0.1:46003': 'store-3',
  '127.0.0.1:36201': 'store-1',
  '127.0.0.1:36202': 'store-2',
  '127.0.0.1:36203': 'store-3',
  '127.0.0.1:36204': 'store-4',
}

/** @param file without its ending, such as `store-killed` */
export const readCalls = (file: string): readonly RecordedCall[] =>
  gunzipSync(readFileSync(join(import.meta.dirname, 'recorded', `${file}.jsonl.gz`)))
    .toString()
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as RecordedCall)

/** The states of a file in order. */
export const statesOf = (file: string): readonly string[] => [...new Set(readCalls(file).map(({ state }) => state))]

/** Replays what a real DingoDB has answered in a state, from a moment on. Time is simulated. */
export class RecordedCluster {
  readonly clock: SimulatedClock
  /** Calls without a recorded answer. */
  readonly unknownCalls = new Set<string>()
  readonly #startedMs: number
  readonly #calls: readonly RecordedCall[]
  /** Of other states, for what does not change, such as versions. */
  readonly #others: readonly RecordedCall[]

  /**
   * @param file such as `store-killed`
   * @param state the beginning of its name; default: the first one of the file
   * @param atMs since the beginning of the state
   */
  constructor(file: string, state = '', atMs = 0) {
    const all = readCalls(file)
    const name = all.find((call) => call.state.startsWith(state))?.state
    this.#calls = all.filter((call) => call.state === name)
    // A store's list of the regions that it leads is true only in its own state.
    this.#others = [...all, ...readCalls('healthy')].filter(({ method }) => method !== 'Debug')
    const [first] = this.#calls
    if (first === undefined) throw new Error(`${file} has no state "${state}".`)
    this.#startedMs = first.unixMs - first.atMs
    this.clock = new SimulatedClock({ epochMs: this.#startedMs + atMs })
  }

  channels(): RpcChannels {
    return {
      to: (address) => ({
        address,
        unary: async (method, request, options) => {
          const refusal = (status: 'UNIMPLEMENTED' | 'INTERNAL', message: string) =>
            callRefused(status, message, { address, method: methodName(method) })
          // A real answer takes time as well.
          await this.clock.sleep(1)
          const regions = this.#ofRegions(addresses[address] ?? address, method, request)
          if (regions !== undefined) return regions
          if (method.name === 'GetJobList') {
            const jobList = this.#jobs(request as MessageInitShape<typeof GetJobListRequestSchema>)
            return create(method.output, { jobList } as unknown as MessageInitShape<typeof method.output>)
          }
          if (method.name === 'TsoService') {
            // The recorded time would never advance.
            const answer = { systemTime: BigInt(this.clock.wallTimeMs() - TIMESTAMP_EPOCH_MS) }
            return create(method.output, answer as unknown as MessageInitShape<typeof method.output>)
          }
          const call = this.#find(addresses[address] ?? address, method, request)
          if (call === undefined) {
            this.unknownCalls.add(`${addresses[address] ?? address} ${method.name}`)
            throw refusal('UNIMPLEMENTED', `${method.name} was not recorded.`)
          }
          if (call.response !== null) {
            const answer = fromBinary(method.output, Buffer.from(call.response, 'base64'))
            if (!this.#calls.includes(call)) this.#updateLeader(answer, call.node)
            return answer
          }
          const { code = 0, message = '' } = call.error ?? {}
          if (code === UNAVAILABLE) throw nodeUnavailable(address, methodName(method), false, message)
          if (code === DEADLINE_EXCEEDED) {
            await this.clock.sleep(options?.timeoutMs ?? 1_000)
            throw deadlineExceeded(address, methodName(method), options?.timeoutMs ?? 1_000)
          }
          throw refusal(code === UNIMPLEMENTED ? 'UNIMPLEMENTED' : 'INTERNAL', message)
        },
      }),
      close: () => Promise.resolve(),
    }
  }

  client(options: Partial<ClusterClientOptions> = {}): ClusterClient {
    return new ClusterClient({
      coordinators: Object.keys(addresses).slice(0, 3),
      channels: this.channels(),
      clock: this.clock,
      random: new SeededRandom(1),
      readOnly: true,
      ...options,
    })
  }

  /** A region from another state gets the leader that the node's newest map names. */
  #updateLeader(answer: Message, node: string): void {
    if (!isMessage(answer, QueryRegionResponseSchema) || answer.region === undefined) return
    const { region } = answer
    const nowMs = this.clock.wallTimeMs() - this.#startedMs
    const map = this.#calls.findLast(
      (call) => call.node === node && call.method === 'GetRegionMap' && call.atMs <= nowMs,
    )
    const { regionmap } = fromBinary(GetRegionMapResponseSchema, Buffer.from(map?.response ?? '', 'base64'))
    region.leaderStoreId = (regionmap?.regions.find(({ id }) => id === region.id) ?? region).leaderStoreId
  }

  /** As a coordinator answers from the jobs that all recorded answers have up to now. */
  #jobs({ jobId = 0n, includeArchive = false }: MessageInitShape<typeof GetJobListRequestSchema>): Job[] {
    const nowMs = this.clock.wallTimeMs() - this.#startedMs
    const answers = this.#calls
      .filter(({ method, response, atMs }) => method === 'GetJobList' && response !== null && atMs <= nowMs)
      .map(({ response }) => fromBinary(GetJobListResponseSchema, Buffer.from(response ?? '', 'base64')).jobList)
    const known = new Map(answers.flat().map((job) => [job.id, job]))
    const isOpen = ({ finishTime }: Job) => finishTime === ''
    if (jobId === 0n) return [...known.values()].filter((job) => includeArchive || isOpen(job))
    const job = known.get(jobId)
    return [job !== undefined && (includeArchive || isOpen(job)) ? job : create(JobSchema)]
  }

  /** These calls were recorded for other regions together. Undefined for other calls, and if a region is unknown. */
  #ofRegions<Method extends DescMethodUnary>(
    node: string,
    method: Method,
    request: MessageInitShape<Method['input']>,
  ): MessageShape<Method['output']> | undefined {
    const field = { GetRaftStatus: 'entries', GetRegionInfo: 'regions' }[method.name]
    const { regionIds = [] } = request as { readonly regionIds?: readonly bigint[] }
    if (field === undefined || regionIds.length === 0) return undefined
    const nowMs = this.clock.wallTimeMs() - this.#startedMs
    const known = new Map<bigint, unknown>()
    for (const call of this.#calls) {
      if (call.node !== node || call.method !== method.name || call.response === null) continue
      const answer = fromBinary(method.output, Buffer.from(call.response, 'base64')) as unknown as Record<
        string,
        unknown
      >
      for (const part of answer[field] as ReadonlyArray<{ readonly id?: bigint; readonly regionId?: bigint }>) {
        const id = part.regionId ?? part.id ?? 0n
        if (call.atMs <= nowMs || !known.has(id)) known.set(id, part)
      }
    }
    if (!regionIds.every((id) => known.has(id))) return undefined
    const answer = { [field]: regionIds.map((id) => known.get(id)) }
    return create(method.output as Method['output'], answer as MessageInitShape<Method['output']>) as MessageShape<
      Method['output']
    >
  }

  /** The newest answer to the same request, or else the first one that came later. */
  #find<Method extends DescMethodUnary>(
    node: string,
    method: Method,
    request: MessageInitShape<Method['input']>,
  ): RecordedCall | undefined {
    const nowMs = this.clock.wallTimeMs() - this.#startedMs
    const wanted = comparable(method, create(method.input, request))
    const isSame = (call: RecordedCall) =>
      call.node === node &&
      call.service === method.parent.typeName &&
      call.method === method.name &&
      comparable(method, fromBinary(method.input, Buffer.from(call.request, 'base64'))) === wanted
    const same = this.#calls.filter(isSame)
    if (same.length > 0) return same.findLast(({ atMs }) => atMs <= nowMs) ?? same[0]
    // A killed node answers no request.
    const newest = this.#calls.findLast((call) => call.node === node && call.atMs <= nowMs)
    return newest?.error?.code === UNAVAILABLE ? newest : this.#others.find(isSame)
  }
}

/** Without the fields that clients choose. */
function comparable(method: DescMethodUnary, request: Message): string {
  const copy = Object.assign(create(method.input), request, { requestInfo: undefined, scanId: undefined })
  // The recorded cluster has only the default tenant.
  if (method.name === 'GetSchemas') Object.assign(copy, { tenantId: 0n })
  return Buffer.from(toBinary(method.input, copy)).toString('base64')
}

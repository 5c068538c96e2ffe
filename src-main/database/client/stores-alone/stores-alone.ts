import {
  create,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KnownStore } from '#database/model/store'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { needsCoordinatorsError, type CoordinatorOutage } from '../common/coordinator-outage'
import type { InspectionClient } from '../inspection-client'
import { formatLocation } from '../regions/region-route'
import { derivedAnswers, deriveStoreMap, type DerivedCluster } from './derived-answers'
import { surveyStores, type StoreAddress, type Survey } from './survey-stores'

/** The facts from which a client begins to read a cluster without its coordinators. */
export interface StoresAloneOptions {
  /** The `host:port` addresses that the user has entered, and that may belong to stores. */
  readonly addresses: readonly string[]
  /** The stores that the coordinators listed before. */
  readonly knownStores: readonly KnownStore[]
  /** The state of the coordinators. Its silent addresses may turn out to be those of stores. */
  readonly outage: CoordinatorOutage
}

/** The minimum time for which a survey is kept. To limit the load, that of a large cluster is kept longer. */
const SURVEY_TTL_MS = 2_000
const TTL_PER_REGION_MS = 2
/** How long a call waits for a new survey before it takes the last one. A store that hangs delays every survey. */
const MAX_WAIT_MS = 500
/** The time after its expiry for which the last survey can still be taken. */
const MAX_OVERDUE_MS = 30_000

type SurveyStores = (firstStores: readonly StoreAddress[]) => Promise<Survey>

/** Takes the place of the coordinators: it answers their calls about stores and regions from a recent survey of the stores. */
export class StoresAlone {
  readonly #options: StoresAloneOptions
  readonly #surveyStores: SurveyStores
  readonly #clock: Clock
  /** The announced addresses of all stores so far, by id. The next survey needs only one of them to answer. */
  readonly #addressesById: Map<number, string>
  /** The addresses that the user has entered for stores, by the address that each announces. */
  readonly #enteredAddresses = new Map<string, string>()
  #last: { readonly cluster: DerivedCluster; readonly expiresAtMs: number } | undefined
  #runningSurvey: Promise<DerivedCluster> | undefined
  #unreadStoreIds: readonly number[] = []

  constructor(options: StoresAloneOptions, inspection: InspectionClient, clock: Clock, timeoutMs: number | undefined) {
    this.#options = options
    this.#surveyStores = (first) => surveyStores((address) => inspection.node(address), first, clock, timeoutMs)
    this.#clock = clock
    this.#addressesById = new Map(options.knownStores.map(({ id, address }) => [id, address]))
  }

  /** The state of the coordinators. It names none if the user has only entered stores. */
  get outage(): CoordinatorOutage {
    const { outage } = this.#options
    const storeAddresses = new Set([...this.#addressesById.values(), ...this.#enteredAddresses.values()])
    const silent = outage.silent.filter((address) => !storeAddresses.has(address))
    const mayBeStores = !outage.knowsAll && silent.length < outage.silent.length
    return { ...outage, silent, fromStores: { unreadStoreIds: this.#unreadStoreIds, mayBeStores } }
  }

  /** Returns the address that the user has entered for a store, which works from here, or else the announced one. */
  reachableAddress(announced: string): string {
    return this.#enteredAddresses.get(announced) ?? announced
  }

  /**
   * Answers a call to the coordinators. All callers share one survey, which has its own time limits.
   * @throws SandboxError CLIENT_NEEDS_COORDINATORS if the stores cannot know the answer; RPC_FAILED if none
   * answers; CLIENT_TOO_LARGE, CLIENT_CLOSED
   */
  async call<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
  ): Promise<MessageShape<Output>> {
    const answer = derivedAnswers.get(method)
    if (answer === undefined) throw needsCoordinatorsError()
    const response = answer(await this.#recentSurvey(), create(method.input, request) as never)
    return create(method.output, response as MessageInitShape<Output>)
  }

  async #recentSurvey(): Promise<DerivedCluster> {
    const last = this.#last
    const overdueMs = this.#clock.monotonicMs() - (last?.expiresAtMs ?? -Infinity)
    if (last !== undefined && overdueMs < 0) return last.cluster
    const running = (this.#runningSurvey ??= this.#survey().finally(() => (this.#runningSurvey = undefined)))
    if (last === undefined || overdueMs > MAX_OVERDUE_MS) return running
    return (await endsWithin(this.#clock, MAX_WAIT_MS, running)) ? running : last.cluster
  }

  async #survey(): Promise<DerivedCluster> {
    const { addresses } = this.#options
    const knownStores = Array.from(this.#addressesById, ([id, address]) => ({ id, address }))
    const survey = await this.#surveyStores([...knownStores, ...addresses.map((address) => ({ address }))])
    const { stores, regions, identities, failures } = survey
    if (stores.length === 0) {
      this.#last = undefined
      throw noStoreError([...failures.values()].find((failure) => !isUnknownMethod(failure)))
    }
    for (const [address, { id, serverLocation }] of identities) {
      const announced = formatLocation(serverLocation)
      const belongsToOther = (identities.get(announced)?.id ?? id) !== id
      if (addresses.includes(address) && !belongsToOther) this.#enteredAddresses.set(announced, address)
    }
    const unread = [...identities].flatMap(([address, { id }]) => (failures.has(address) ? { id, address } : []))
    this.#unreadStoreIds = unread.map(({ id }) => id)
    const storeMap = deriveStoreMap(survey, [...knownStores, ...unread])
    for (const { id, serverLocation } of storeMap) this.#addressesById.set(Number(id), formatLocation(serverLocation))
    const cluster = { ...survey, storeMap, outage: this.outage }
    const ttlMs = Math.max(SURVEY_TTL_MS, TTL_PER_REGION_MS * regions.length)
    this.#last = { cluster, expiresAtMs: this.#clock.monotonicMs() + ttlMs }
    return cluster
  }
}

/** Creates the error for a survey without a result. It has no cause if the servers that answered are not stores. */
function noStoreError(cause: SandboxError | undefined): SandboxError {
  const reason = cause === undefined ? [] : [text('requestErrors.lastError', { reason: cause.fullText })]
  return new SandboxError('RPC_FAILED', [text('requestErrors.noStoreRead'), ...reason], { cause })
}

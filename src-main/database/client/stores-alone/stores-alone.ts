import {
  create,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KnownStore } from '#database/model/store'
import { text } from '#locales/database/text'
import { needsCoordinatorsError, type CoordinatorOutage } from '../common/coordinator-outage'
import type { NodeInspection } from '../inspection-client'
import { formatLocation } from '../regions/region-route'
import { derivedAnswers, deriveStoreMap, type DerivedCluster } from './derived-answers'
import { surveyStores } from './survey-stores'

/** The facts from which a client begins to read a cluster without its coordinators. */
export interface StoresAloneOptions {
  /** The `host:port` addresses that the user has entered, and that may belong to stores. */
  readonly addresses: readonly string[]
  /** The stores that the coordinators listed before. */
  readonly knownStores: readonly KnownStore[]
  /** The state of the coordinators. Its silent addresses may turn out to be those of stores. */
  readonly outage: CoordinatorOutage
}

/** The minimum time for which a survey is kept. To limit the load, it is also kept five times as long as it took. */
const SURVEY_TTL_MS = 2_000
const TTL_PER_SURVEY_TIME = 5

/** Takes the place of the coordinators: it answers their calls about stores and regions from a recent survey of the stores. */
export class StoresAlone {
  readonly #options: StoresAloneOptions
  readonly #nodeAt: (address: string) => NodeInspection
  readonly #clock: Clock
  /** The announced addresses of all stores so far, by id. The next survey needs only one of them to answer. */
  readonly #addressesById: Map<number, string>
  /** The addresses that the user has entered for stores, by the address that each announces. */
  readonly #enteredAddresses = new Map<string, string>()
  #cache: { readonly cluster: Promise<DerivedCluster>; expiresAtMs: number } | undefined

  constructor(options: StoresAloneOptions, nodeAt: (address: string) => NodeInspection, clock: Clock) {
    this.#options = options
    this.#nodeAt = nodeAt
    this.#clock = clock
    this.#addressesById = new Map(options.knownStores.map(({ id, address }) => [id, address]))
  }

  /** The state of the coordinators. It names none if the user has only entered stores. */
  get outage(): CoordinatorOutage {
    const { outage } = this.#options
    const storeAddresses = new Set([...this.#addressesById.values(), ...this.#enteredAddresses.values()])
    return { ...outage, areStoresRead: true, silent: outage.silent.filter((address) => !storeAddresses.has(address)) }
  }

  /** Returns the address that the user has entered for a store, which works from here, or else the announced one. */
  reachableAddress(announced: string): string {
    return this.#enteredAddresses.get(announced) ?? announced
  }

  /**
   * Answers a call to the coordinators. All callers share one survey, which has its own time limits.
   * @throws SandboxError CLIENT_NEEDS_COORDINATORS if the stores cannot know the answer; RPC_UNAVAILABLE if none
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
    const startedAtMs = this.#clock.monotonicMs()
    if (this.#cache !== undefined && startedAtMs < this.#cache.expiresAtMs) return this.#cache.cluster
    const cache = { cluster: this.#survey(), expiresAtMs: Infinity }
    this.#cache = cache
    try {
      return await cache.cluster
    } finally {
      const nowMs = this.#clock.monotonicMs()
      cache.expiresAtMs = nowMs + Math.max(SURVEY_TTL_MS, TTL_PER_SURVEY_TIME * (nowMs - startedAtMs))
    }
  }

  async #survey(): Promise<DerivedCluster> {
    const { addresses } = this.#options
    const knownStores = Array.from(this.#addressesById, ([id, address]) => ({ id, address }))
    const firstStores = [...knownStores, ...addresses.map((address) => ({ address }))]
    const survey = await surveyStores(this.#nodeAt, firstStores, this.#clock)
    if (survey.stores.length === 0) throw new SandboxError('RPC_UNAVAILABLE', text('requestErrors.noStoreAnswers'))
    for (const [address, { serverLocation }] of survey.identities)
      if (addresses.includes(address)) this.#enteredAddresses.set(formatLocation(serverLocation), address)
    const storeMap = deriveStoreMap(survey, knownStores)
    for (const { id, serverLocation } of storeMap) this.#addressesById.set(Number(id), formatLocation(serverLocation))
    return { ...survey, storeMap, outage: this.outage }
  }
}

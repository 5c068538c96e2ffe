import { create, toBinary, type DescMethodUnary, type Message } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { formatEpoch } from '#database/model/epoch'
import type { Replica } from '#database/model/replica'
import type { CallContext } from '#database/rpc/call'
import { toErrorMessage, errnoOf } from '#database/rpc/errors/dingo-error'
import { keyRangeOf } from '#database/rpc/messages/region'
import { keysOfRequest, type RequestKeys } from '#database/rpc/messages/request-keys'
import { operationNames } from '#database/tracing/common/stages'
import { bytesDatum, jsonDatum } from '#database/tracing/stage-data'
import type { TraceProbe, OpenStage, RequestTrace } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import type { Context } from '#proto/dingodb/store_pb'
import {
  describeBytes,
  describeRange,
  keyRequestChecks,
  rangeRequestChecks,
  transactionRequestChecks,
  type RequestCheck,
} from './request-checks'

/** Starts to trace a request if the sender, a rule or a breakpoint asks for it. `checks` replaces StoreService's. */
export function beginRequestTrace(
  probe: TraceProbe,
  method: DescMethodUnary,
  request: Message,
  rpc: CallContext,
  key: Uint8Array | undefined,
  checks?: readonly RequestCheck[],
): ServiceTrace | undefined {
  const operation = operationNames.find((name) => name === method.name)
  if (operation === undefined) return undefined
  const tracedRequest = request as TracedRequest
  const { traceId } = rpc
  const trace = probe.begin({
    operation,
    regionId: Number(tracedRequest.context?.regionId ?? 0n),
    key,
    mark: traceId === undefined ? undefined : { traceId },
  })
  return trace && new ServiceTrace(trace, method, tracedRequest, checks ?? checksOf(method))
}

/** Traces the service's stages: `service.validate` and `service.respond`. */
export class ServiceTrace {
  readonly trace: RequestTrace
  readonly #method: DescMethodUnary
  readonly #request: TracedRequest
  readonly #checks: readonly RequestCheck[]
  #validationStage: OpenStage | undefined

  constructor(trace: RequestTrace, method: DescMethodUnary, request: TracedRequest, checks: readonly RequestCheck[]) {
    this.#checks = checks
    this.trace = trace
    this.#method = method
    this.#request = request
  }

  /** The time for which breakpoints paused the request, which metrics exclude. */
  get pausedMs(): number {
    return this.trace.pausedMs
  }

  /** Enters the stage `service.validate`, and resolves when the checks may begin. */
  async beginValidation(): Promise<void> {
    const { input, name } = this.#method
    const request = this.#request
    this.#validationStage = this.trace.enter('service.validate', () => ({
      before: [bytesDatum('request', input.typeName, toBinary(input, request))],
      cause: text('causes.service.validate', { method: name, regionId: Number(request.context?.regionId ?? 0n) }),
    }))
    if (this.#validationStage.resumed !== undefined) await this.#validationStage.resumed
  }

  /** Ends the stage `service.validate`. `refusal` is the error of the check that failed, if any. */
  endValidation(region: Replica | undefined, refusal?: unknown): void {
    this.#validationStage?.leave(() => {
      const report = buildCheckReport(this.#checks, this.#request, region, refusal)
      return { error: refusal, after: [jsonDatum('checks', 'checks', report)] }
    })
  }

  /** Traces a successful response, and resolves when it may be sent. */
  async respond(
    region: Replica | undefined,
    response: Readonly<Record<string, unknown>>,
    totalMs: number,
  ): Promise<void> {
    // An empty request skips the handler, which would otherwise have ended the validation.
    this.endValidation(region)
    await this.#traceRespondStage(response, totalMs)
  }

  /** Traces an error response, and resolves when it may be sent. `region` is undefined if this store does not have it. */
  async respondError(region: Replica | undefined, error: unknown, totalMs: number): Promise<void> {
    // If the checks passed, the validation stage has already ended, and this call does nothing.
    this.endValidation(region, error)
    await this.#traceRespondStage({ error: toErrorMessage(SandboxError.from(error)) }, totalMs, error)
  }

  async #traceRespondStage(
    response: Readonly<Record<string, unknown>>,
    totalMs: number,
    error?: unknown,
  ): Promise<void> {
    const { output } = this.#method
    const roundedMs = Math.round(totalMs * 1000) / 1000
    const stage = this.trace.enter('service.respond', () => ({
      before: [],
      after: [bytesDatum('response', output.typeName, toBinary(output, create(output, response)))],
      cause:
        error === undefined
          ? text('causes.service.respond', { totalMs: roundedMs })
          : text('causes.service.respondError', { totalMs: roundedMs, reason: SandboxError.from(error).fullText }),
    }))
    await stage.resumed
    stage.leave(() => ({ error }))
  }
}

interface TracedRequest extends Message, RequestKeys {
  readonly context?: Context | undefined
  readonly ts?: bigint
  readonly ttl?: bigint
}

/** The outcome of one check of a request, as shown in its trace. */
export interface RequestCheckResult {
  readonly name: string
  readonly question: string
  readonly result: 'passed' | 'refused' | 'not reached'
  /** The values that the check compared, or an empty string if there are none. */
  readonly compared: string
}

const putMethods = new Set(['kvPut', 'kvBatchPut', 'kvPutIfAbsent', 'kvBatchPutIfAbsent'])

/**
 * Lists the checks of a request with their outcomes, which it infers from the error code.
 * @param region undefined if this store does not have it
 * @param refusal undefined if the request passed
 */
function buildCheckReport(
  checks: readonly RequestCheck[],
  request: TracedRequest,
  region: Replica | undefined,
  refusal: unknown,
): readonly RequestCheckResult[] {
  const errno = refusal === undefined ? undefined : errnoOf(refusal)
  const failedIndex = errno === undefined ? checks.length : checks.findIndex(({ refusals }) => refusals.includes(errno))
  return checks.map(({ name, question }, position) => ({
    name,
    question,
    result: position < failedIndex ? 'passed' : position === failedIndex ? 'refused' : 'not reached',
    compared: describeComparedValues(name, request, region),
  }))
}

/** Returns the checks of a method. As in DingoDB, a read-only cluster allows deletions and compare-and-set. */
function checksOf({ localName }: DescMethodUnary): readonly RequestCheck[] {
  if (localName.startsWith('txn')) return transactionRequestChecks
  if (localName !== 'kvDeleteRange') {
    return keyRequestChecks.filter(({ name }) => name !== 'checkWritable' || putMethods.has(localName))
  }
  const [regionCheck, capacityCheck, epoch, ...laterChecks] = keyRequestChecks
  const ofRange = laterChecks.filter(({ name }) => name === 'checkState')
  return [regionCheck, capacityCheck, epoch, ...rangeRequestChecks, ...ofRange].filter((check) => check !== undefined)
}

function describeComparedValues(checkName: string, request: TracedRequest, region: Replica | undefined): string {
  switch (checkName) {
    case 'requireRegion':
      return `region ${request.context?.regionId ?? 0n}`
    case 'checkEpoch': {
      const requestEpoch = request.context?.regionEpoch
      const requestEpochText = requestEpoch === undefined ? 'none' : formatEpoch(requestEpoch)
      return `request ${requestEpochText}, region ${region === undefined ? '' : formatEpoch(region.epoch)}`
    }
    case 'checkKey':
      return keysOf(request)
        .map((key) => `${describeBytes(key)} (${pluralize(key.length, 'byte')})`)
        .join(', ')
    case 'checkNotNegative':
      return request.ttl === undefined ? `ts ${request.ts ?? 0n}` : `ttl ${request.ttl}`
    case 'checkState':
      return region === undefined ? '' : region.state
    case 'checkKeyInRange':
      return region === undefined
        ? ''
        : `${keysOf(request).map(describeBytes).join(', ')} in ${describeRange(region.range)}`
    case 'checkRange':
    case 'checkRangeInRegion': {
      const range = keyRangeOf(request.range?.range ?? { startKey: noBytes, endKey: noBytes })
      return `${describeRange(range)}${region === undefined ? '' : ` in ${describeRange(region.range)}`}`
    }
    default:
      return ''
  }
}

const MAX_SHOWN_KEYS = 8

const keysOf = (request: TracedRequest): readonly Uint8Array[] => keysOfRequest(request, MAX_SHOWN_KEYS)

import { toBinary, type DescMessage, type Message } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import type { CallObserver, RoutedCall } from '#database/client/calls/call-observer'
import type { ClusterClient } from '#database/client/cluster-client'
import type { RegionRoute } from '#database/client/regions/region-route'
import { formatEpoch } from '#database/model/epoch'
import { describedStage } from '#database/tracing/stage'
import { bytesDatum, jsonDatum } from '#database/tracing/stage-data'
import type { RequestTrace } from '#database/tracing/trace-probe'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'

/** A request for rows that a user has composed. */
export interface ComposedOperation {
  readonly firstKey: Uint8Array
  readonly responseSchema: DescMessage
  /**
   * Sends the request and resolves with its response.
   * @throws the error of the client
   */
  run(client: ClusterClient, observer: CallObserver): Promise<Message>
}

/**
 * Runs a composed operation, and adds the client's own stages to the trace: each attempt, and the result.
 * @throws the error of the client
 */
export async function runComposed(
  client: ClusterClient,
  operation: ComposedOperation,
  trace: RequestTrace,
  onRouted: (route: RegionRoute) => void,
): Promise<void> {
  let markResultTraced = (): void => undefined
  const resultTraced = new Promise<void>((resolve) => (markResultTraced = resolve))
  const observer: CallObserver = {
    traceId: trace.traceId,
    seeksLeader: onRouted,
    routed: async (routedCall) => {
      // The result does not wait for the commit of the secondaries, so the trace must show the result first.
      if (routedCall.stage === 'client.commitSecondaries') await resultTraced
      const { method, request, route, address, foundBy } = routedCall
      onRouted(route)
      // Saved traces have these fields, and database/tracing/common/request-calls.ts reads them.
      const { id: regionId, range, epoch, leader, voters } = route
      const routeDetails = { regionId, ...range, ...epoch, leader, voters, asked: address, foundBy }
      const describeRoute = () => ({
        before: [bytesDatum('request', method.input.typeName, toBinary(method.input, request))],
        after: [jsonDatum('route', 'route', routeDetails)],
        cause: routedCause(routedCall),
      })
      await describedStage(trace, routedCall.stage, describeRoute)
    },
  }
  const [outcome] = await Promise.allSettled([operation.run(client, observer)])
  const { responseSchema } = operation
  const describeResult = () => ({
    before:
      outcome.status === 'rejected'
        ? []
        : [bytesDatum('response', responseSchema.typeName, toBinary(responseSchema, outcome.value))],
    cause: resultCause(outcome.status === 'rejected' ? outcome.reason : undefined),
  })
  try {
    await describedStage(trace, 'client.result', describeResult, () => {
      if (outcome.status === 'rejected') throw outcome.reason
    })
  } finally {
    markResultTraced()
  }
}

function routedCause({ route, address, foundBy, attempt, lastFailure }: RoutedCall): Text {
  const place = { region: route.id, epoch: formatEpoch(route.epoch), address }
  return attempt > 1
    ? text('causes.client.routed.again', { ...place, attempt, reason: SandboxError.from(lastFailure).fullText })
    : text(`causes.client.routed.${foundBy}`, place)
}

/** Returns the explanation for the `client.result` stage. `error` is undefined after a success. */
function resultCause(error: unknown): Text {
  if (error === undefined) return text('causes.client.answered')
  const isOutcomeUnknown = SandboxError.is(error, 'CLIENT_OUTCOME_UNKNOWN')
  return text(isOutcomeUnknown ? 'causes.client.unknown' : 'causes.client.failed', {
    reason: SandboxError.from(error).fullText,
  })
}

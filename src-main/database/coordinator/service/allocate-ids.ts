import type { DescMethodUnary } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import type { CallContext } from '#database/rpc/call'
import type { ControlFunction } from '../control/meta-control'
import type { MetaCall } from '../control/meta-tracer'
import { stores } from '../meta/meta-table'
import { isOnline } from '../model/region-checks'
import type { CoordinatorServiceContext } from './service-context'

/** The time to wait for the stores' first heartbeats. A store retries within 5 s, and an election may come first. */
const FIRST_HEARTBEAT_TIMEOUT_MS = 8_000

/**
 * Waits for a heartbeat of each online store if this coordinator has just started. Its file of used ids may be as old as its
 * folder, and then only the stores know the later ids.
 *
 * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER; CANCELLED
 */
async function untilStoresReported(service: CoordinatorServiceContext, call: CallContext): Promise<void> {
  const { node, clock, control, reports, startedAtMs, waitingCalls } = service
  const remainingMs = startedAtMs + FIRST_HEARTBEAT_TIMEOUT_MS - clock.monotonicMs()
  // A coordinator without that file has no folder that users could restore.
  if (node.usedIds === undefined || remainingMs <= 0) return
  const isAwaited = (id: number) => isOnline(control.state, id) && reports.storeMetricsOf(id) === undefined
  const check = () => (control.state.list(stores).some(({ id }) => isAwaited(id)) ? undefined : true)
  await waitingCalls.waitUntil(call, check, remainingMs)
  if (call.signal.aborted) throw SandboxError.from(call.signal.reason, 'CANCELLED')
}

/** Runs a control function that hands out ids, after {@link untilStoresReported}. */
export async function allocateIds<Result>(
  service: CoordinatorServiceContext,
  call: CallContext,
  allocate: ControlFunction<Result>,
): Promise<Result> {
  await untilStoresReported(service, call)
  return service.control.run(allocate)
}

/**
 * Plans the jobs of a call, and traces it, after {@link untilStoresReported}. A store would take a new command with an
 * old id for a repeat, and its job would never end.
 */
export async function planJobs<Method extends DescMethodUnary, Result>(
  service: CoordinatorServiceContext,
  metaCall: MetaCall<Method>,
  plan: ControlFunction<Result>,
): Promise<Result> {
  await untilStoresReported(service, metaCall.call)
  return service.tracer.run(metaCall, plan)
}

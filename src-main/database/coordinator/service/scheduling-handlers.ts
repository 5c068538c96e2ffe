import { schedulerNames, type SchedulerName } from '#database/model/scheduling'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { messageOf } from '#database/rpc/messages/plain'
import { text } from '#locales/database/text'
import {
  BalanceLeaderResponseSchema,
  BalanceRegionResponseSchema,
  type CoordinatorService,
} from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { DecisionSchema, GetSchedulingResponseSchema, type SchedulingService } from '#proto/sandbox/scheduling_pb'
import { decisions } from '../meta/meta-table'
import type { DecisionRecord } from '../meta/row-codecs'
import { recordedLoad } from '../scheduling/scheduler'
import { requestFields } from './request-fields'
import type { GetServiceContext } from './service-context'

/** Creates the SchedulingService handlers, which report the schedulers' decisions and run a scheduler on demand. */
export function schedulingHandlers(service: GetServiceContext): ServiceHandlers<typeof SchedulingService> {
  return {
    getScheduling(request) {
      const { control, scheduler } = service()
      const { regionId } = requestFields(request)
      return control.read((state) =>
        messageOf(GetSchedulingResponseSchema, {
          settings: scheduler.settings.list(),
          latest: scheduler.latest,
          decisions: state
            .list(decisions)
            .filter((made) => regionId === 0 || made.regionId === regionId || made.targetRegionId === regionId),
          stores: scheduler.load().stores.map(recordedLoad),
          isResting: scheduler.isPaused,
        }),
      )
    },

    async runScheduler({ scheduler: requestedName, dryRun }) {
      const name = schedulerNames.find((known) => known === requestedName)
      if (name !== undefined) return { decision: messageOf(DecisionSchema, await run(service, name, dryRun)) }
      const message = text('coordinatorRequests.noScheduler', {
        requestedName,
        schedulerNames: schedulerNames.join(', '),
      })
      throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
    },
  }
}

/** Creates the handlers of DingoDB's BalanceLeader and BalanceRegion, which run the two balancing schedulers. */
export function balanceHandlers(service: GetServiceContext): ServiceHandlers<typeof CoordinatorService> {
  return {
    async balanceLeader({ dryrun }) {
      const decision = await run(service, 'balance-leaders', dryrun)
      return messageOf(BalanceLeaderResponseSchema, {
        leaderScore: scoreOf(decision, 'leaders'),
        tasks: tasksOf(decision),
      })
    },

    async balanceRegion({ dryrun }) {
      const decision = await run(service, 'balance-regions', dryrun)
      const [task] = tasksOf(decision)
      return messageOf(BalanceRegionResponseSchema, { score: scoreOf(decision, 'replicas'), task })
    },
  }
}

async function run(service: GetServiceContext, name: SchedulerName, isDryRun: boolean): Promise<DecisionRecord> {
  const { leadership, scheduler } = service()
  await leadership.readBarrier()
  return scheduler.runNow(name, isDryRun)
}

/** Formats each store's count before the change, such as `20001:3,20002:1`. */
const scoreOf = ({ stores }: DecisionRecord, field: 'leaders' | 'replicas'): string =>
  stores.map((store) => `${store.storeId}:${store[field]}`).join()

function tasksOf({ change, reason, regionId, fromStoreId, toStoreId }: DecisionRecord) {
  if (change === '' || reason === 'refused') return []
  return [{ regionId, sourceStoreId: fromStoreId, targetStoreId: toStoreId }]
}

import type { Epoch } from '#database/model/epoch'
import type { Text } from '#locales/text'
import { caseOf } from './stage-case'
import { isClientCall } from './stages'

/** The parts of a traced stage that describe a call. */
export interface CallStage {
  readonly stage: string
  readonly nodeId: number
  readonly after: ReadonlyArray<{ readonly name: string; readonly json: string | undefined }>
  readonly cause: Pick<Text, 'id'>
}

/** One attempt of a client to reach a region. */
export interface RequestCall<Stage extends CallStage> {
  readonly regionId: number
  /** The `host:port` of the store that the client has chosen. */
  readonly address: string
  /** Whether the client knew the leader. Otherwise it has chosen any voter. */
  readonly knowsLeader: boolean
  /** Whether the client asked a coordinator for the route of this attempt. */
  readonly isLookedUp: boolean
  readonly isRepeated: boolean
  /** The region's epoch as the client knew it. */
  readonly epoch: Epoch
  /** The store that has received the call; undefined until then. */
  readonly storeId: number | undefined
  /** The region's epoch on that store; undefined until the store has compared it. */
  readonly storeEpoch: Epoch | undefined
  /** The stage in which the store answers. */
  readonly response: Stage | undefined
}

interface Route {
  readonly regionId: number | string
  readonly asked: string
  readonly leader?: string
  readonly foundBy: 'cache' | 'coordinators'
  /** The epoch's conf version. Like `version`, it is a string in older traces. */
  readonly confVersion: number | string
  readonly version: number | string
}

/**
 * Returns the calls of a traced request, oldest first. A client calls again after a refusal or a missing response.
 * @param stages the stages in order. Their calls must not overlap, as those of a transaction can
 */
export function requestCalls<Stage extends CallStage>(stages: readonly Stage[]): ReadonlyArray<RequestCall<Stage>> {
  const callStarts = stages.flatMap((stage, at) => {
    const route = isClientCall(stage.stage) ? datumOf(stage, 'route') : undefined
    return route === undefined ? [] : [{ at, stage, route: route as Route }]
  })
  return callStarts.map(({ at, stage: startStage, route }, callIndex) => {
    const callStages = stages.slice(at, callStarts[callIndex + 1]?.at)
    const validateStage = callStages.find(({ stage }) => stage === 'service.validate')
    return {
      regionId: Number(route.regionId),
      address: route.asked,
      knowsLeader: route.leader !== undefined,
      isLookedUp: route.foundBy === 'coordinators',
      isRepeated: caseOf(startStage) === 'retry',
      epoch: { confVersion: Number(route.confVersion), version: Number(route.version) },
      storeId: validateStage?.nodeId,
      storeEpoch: validateStage && comparedEpoch(validateStage),
      response: callStages.find(({ stage, nodeId }) => stage === 'service.respond' && nodeId === validateStage?.nodeId),
    }
  })
}

function datumOf({ after }: CallStage, datumName: string): unknown {
  const json = after.find(({ name }) => name === datumName)?.json
  return json === undefined ? undefined : JSON.parse(json)
}

/** Parses the store's epoch from the report of the epoch check, which reads `request 1-1, region 1-2`. */
function comparedEpoch(stage: CallStage): Epoch | undefined {
  const checks = (datumOf(stage, 'checks') ?? []) as ReadonlyArray<{ name: string; compared: string }>
  const [, confVersion, version] =
    /region (\d+)-(\d+)$/.exec(checks.find(({ name }) => name === 'checkEpoch')?.compared ?? '') ?? []
  return version === undefined ? undefined : { confVersion: Number(confVersion), version: Number(version) }
}

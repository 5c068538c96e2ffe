import { stepsFor, type ManualAction } from '#database/client/common/advice-steps'
import {
  describeOutage,
  namesCoordinators,
  outageOf,
  type CoordinatorNamer,
  type CoordinatorOutage,
} from '#database/client/common/coordinator-outage'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/problem-text'
import type { ClusterOverview, CoordinatorStatus } from '../../overview/overview'
import type { Check, Evidence } from '../check'
import { createProblem, MAX_NAMED_NODES, standardText, type Problem } from '../common/problem'
import { routeOf } from '../common/region-advice'

/** Without the coordinators, some requests fail and others work, depending on what a client has cached. */
const ALL_UNKNOWN = [{ state: 'unknown' }] as const

/** Says why the cluster does not answer. */
export const connectionCheck: Check = {
  name: 'nodes',
  source: 'silence',
  judge(evidence) {
    const { connectionError, overview } = evidence
    const error = connectionError ?? overview.error
    const outage = error && outageOf(error)
    const { takenAtMs } = overview
    return {
      problems: [
        outage
          ? outageProblem(outage, takenAtMs, coordinatorNamer(evidence))
          : noCoordinator(error?.text ?? error?.message, takenAtMs),
      ],
    }
  },
}

/** Users know our coordinators by their names, and those of DingoDB by their addresses. */
export const coordinatorNamer =
  ({ overview, capabilities }: Evidence): CoordinatorNamer =>
  (address) =>
    (capabilities.ownNodes && overview.coordinators.find((each) => each.serverAddress === address)?.nodeId) || address

/** Returns the problem of coordinators that have no leader. */
export function outageProblem(outage: CoordinatorOutage, atMs: number, nameOf?: CoordinatorNamer): Problem {
  const fields = { ...describeOutage(outage, nameOf), addresses: outage.silent, impacts: ALL_UNKNOWN }
  return createProblem('coordinator-outage', atMs, { severity: 'error', ...fields })
}

/** Returns the problem of a cluster that does not answer for another reason. */
export const noCoordinator = (reason: TextValue | undefined, atMs: number): Problem =>
  createProblem('no-coordinator', atMs, { severity: 'error', details: reason ? [reason] : [], impacts: ALL_UNKNOWN })

/** Finds coordinators that do not answer or that their leader does not reach, and the loss of their majority. */
export const coordinatorsCheck: Check = {
  name: 'nodes',
  judge(evidence) {
    const cutOff = evidence.overview.coordinators.filter(({ isCutOff }) => isCutOff === true)
    return { problems: [...findSilence(evidence), ...nodeProblems('coordinator-cut-off', cutOff, evidence)] }
  },
}

function findSilence(evidence: Evidence): Problem[] {
  const { outage, leaderWithoutMajority, coordinators, takenAtMs } = evidence.overview
  if (outage !== undefined) {
    const fields = {
      severity: 'warning',
      isMissingEvidence: true,
      impacts: ALL_UNKNOWN,
      steps: [{ action: 'give-address', nodes: [] }],
    } as const
    const outages = namesCoordinators(outage) ? [outageProblem(outage, takenAtMs)] : []
    return [...outages, createProblem('stores-alone', takenAtMs, fields)]
  }
  if (leaderWithoutMajority !== undefined)
    return [
      outageProblem(lostMajority(evidence.overview, leaderWithoutMajority), takenAtMs, coordinatorNamer(evidence)),
    ]
  const silent = coordinators.filter(({ answers }) => !answers)
  const kind = silent.every(({ isDown }) => isDown) ? 'coordinator-offline' : 'coordinator-not-reached'
  return nodeProblems(kind, silent, evidence)
}

/** Describes the outage in which `claimant` leads without a majority. The claimant always counts as responding. */
function lostMajority({ coordinators }: ClusterOverview, claimant: string): CoordinatorOutage {
  const silent = coordinators.filter(({ answers, serverAddress }) => !answers && serverAddress !== claimant)
  return {
    kind: 'coordinator-outage',
    answering: coordinators.filter((each) => !silent.includes(each)).map(({ serverAddress }) => serverAddress),
    silent: silent.map((each) => each.serverAddress || `C${coordinators.indexOf(each) + 1}`),
    knowsAll: true,
    claimant,
  }
}

const actions = {
  'coordinator-offline': 'start-node',
  'coordinator-cut-off': 'repair-network',
  'coordinator-not-reached': 'give-address',
} as const satisfies Record<string, ManualAction>

function nodeProblems(kind: keyof typeof actions, nodes: readonly CoordinatorStatus[], evidence: Evidence): Problem[] {
  const [first] = nodes
  if (first === undefined) return []
  const { overview, capabilities } = evidence
  const { coordinators } = overview
  const count = nodes.length
  // DingoDB's leader has no address for a coordinator that it has never reached.
  const nameOf = (node: CoordinatorStatus) =>
    capabilities.ownNodes ? node.nodeId : node.serverAddress || `C${coordinators.indexOf(node) + 1}`
  const details = nodes.flatMap((node) => {
    const name = text.node(nameOf(node))
    if (node.serverAddress === '') return text('problem.coordinator-offline.noAddress', { name })
    return capabilities.ownNodes || count > MAX_NAMED_NODES
      ? text('problem.coordinator-offline.line', { name, address: node.serverAddress })
      : []
  })
  const leader = coordinators.find(({ isLeader }) => isLeader)
  const counts = { answering: coordinators.length - count, count: coordinators.length }
  const parameters = { count, nodes: text.node(nodes.map(nameOf)), route: routeOf(capabilities) }
  const wasLeader = count === 1 && first.wasLeader && kind !== 'coordinator-cut-off'
  const addresses = nodes.map(({ serverAddress }) => serverAddress)
  const problem = createProblem(kind, overview.takenAtMs, {
    severity: 'warning',
    parameters,
    ...(count <= MAX_NAMED_NODES && {
      title: text(wasLeader ? 'problem.coordinator-offline.wasLeader' : `problem.${kind}.named`, parameters),
    }),
    effect: [
      ...(leader ? [text('problem.coordinator-offline.leader', { leader: text.node(nameOf(leader)), ...counts })] : []),
      standardText(kind, 'effect'),
    ],
    details,
    hasSafeDetails: true,
    steps: addresses.flatMap((each) => stepsFor(actions[kind], [each])),
    addresses,
    // Their leader notices the loss of its majority only after its election timeout.
    impacts: 2 * count >= coordinators.length || leader === undefined ? ALL_UNKNOWN : [],
  })
  return [problem]
}

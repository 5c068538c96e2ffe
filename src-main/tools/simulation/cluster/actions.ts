import type { Survival } from '#base/env/simulated/crash-options'
import type { ClusterTopology } from '#database/cluster/cluster-topology'
import { checkTable, MAX_PARTITIONS } from '#database/model/rows/table-description'
import { isArgumentList } from '../common/application-calls'
import { argumentNames, LEADER_OF, valuesOf, type ArgumentRule, type Statement } from '../common/statements'
import { pauseCalls, pauseMoments } from './clients/client-process'
import { messageKinds } from './message-kind'
import { MAX_TIME_MS, networkRule, parseMs, parseNumber } from './run-settings'

/** The syntax of every action in a run file. Upper-case words are arguments; see {@link Statement}. */
export const actionForms = [
  'put KEY VALUE',
  /** Writes only if the key has the second value. `""` means no value. */
  'put KEY VALUE if VALUE',
  'get KEY',
  'delete KEY',
  /** Writes only if the key has no value. */
  'insert KEY VALUE',
  /** Reads the value that the key had MS ago. */
  'get KEY as of MS',
  /** Reads three keys, with one request per region. */
  'get-many KEY and KEY and KEY',
  /** Deletes all keys from the first to the second, which is excluded. */
  'delete-range KEY to KEY',
  'scan KEY to KEY PAGING? PAGING? PAGING?',
  /** Writes both pairs, in one request if both keys are in the same region. */
  'batch put KEY VALUE and KEY VALUE',
  'batch put KEY VALUE if VALUE and KEY VALUE if VALUE',
  'batch insert KEY VALUE and KEY VALUE',
  'batch delete KEY and KEY',
  'table NAME REGIONS?',
  /** Creates a table that is only for transactions. */
  'transactional-table NAME REGIONS?',
  /** Appends the value to the lists of both keys, in one transaction. */
  'append VALUE to KEY and KEY',
  /** Appends in a transaction whose client dies after COUNT calls. */
  'append VALUE to KEY and KEY for COUNT calls',
  /** Appends in a transaction of the given shape, whose client waits MS before it commits. */
  'append VALUE to KEY and KEY as SHAPE MS?',
  /** Reads both keys in one transaction. */
  'read KEY and KEY',
  /** Reads both keys in COUNT transactions, each as soon as the last one has ended. */
  'read KEY and KEY COUNT times',
  /** Reads both keys twice in one transaction. */
  'read KEY and KEY again after MS',
  /** Reads all lists of a table in one transaction. */
  'read-all NAME',
  /** Creates a table whose vectors have one number. Each region but the last has {@link VECTORS_PER_PARTITION} ids. */
  'vector-table NAME REGIONS?',
  /** Writes the vector whose key is TABLE/ID. With several vectors, the next ids get the next points. */
  'put-vector KEY at POINT VECTORS?',
  'delete-vector KEY VECTORS?',
  /** Searches for the nearest vectors. */
  'search NAME for VECTORS near POINT',
  /** Searches only among the vectors whose point is odd. */
  'search NAME for VECTORS odd near POINT',
  'drop NAME',
  /** Pauses the next request's client at its first call of the kind CALL, or its COUNT-th. Its timeouts keep running. */
  'pause-client for MS MOMENT CALL COUNT?',
  /** Works like `pause-client`, but as if the machine slept: the client does not notice that time has passed. */
  'suspend-client for MS MOMENT CALL COUNT?',
  'kill NODE',
  'power-loss NODE',
  'power-loss NODE keeps SURVIVAL',
  /** Cuts the power after COUNT changes of its disk, and before a sync: when the most data can be lost or torn. */
  'power-loss NODE in COUNT writes',
  /** Wipes the node, unless the others could then not elect a leader, or would lack an entry. */
  'lose-disk NODE',
  /** Kills a store, and damages a file of its Raft log, on the same condition. */
  'damage-log NODE',
  /** Copies the node's folder. */
  'back-up NODE',
  /** Kills the node, and replaces its folder with the last copy. */
  'restore NODE',
  /** Kills the node, and gives its addresses to a node of another cluster until it starts again. */
  'other-cluster NODE',
  'start NODE',
  'stop NODE',
  /** Adds the next store, such as `store-4`. */
  'add-store',
  /** Removes a store, but only if it has no replicas. */
  'remove-store NODE',
  'pause NODE',
  /** Pauses the node as soon as it has sent its next Raft message of this kind. */
  'pause NODE after MESSAGE for MS',
  /** Stops the node as when its machine sleeps: only the wall clock continues. */
  'suspend NODE',
  'resume NODE',
  'disconnect NODE',
  'disconnect NODE from NODE',
  /** Disconnects the nodes in this direction only. */
  'disconnect NODE to NODE',
  'delay NODE to NODE MS',
  /** Loses, duplicates or delays (by a second) a Raft group's next message in this direction, other than a heartbeat. */
  'message NODE to NODE of REGION FATE',
  'reconnect',
  /** Changes the network for all later messages, as in `network loss=0.1 delay=1..5ms`; see `changeSettings`. */
  'network SETTING SETTING? SETTING? SETTING?',
  'disk NODE slow MS',
  'disk NODE fail COUNT',
  'disk NODE hang',
  'disk NODE sound',
  /** Makes the node apply the entries of all its groups MS later. A value of 0 ends the delay. */
  'slow-apply NODE MS',
  /** Makes each read of the node's engine take up to MS. A value of 0 ends the delay. */
  'slow-reads NODE MS',
  'clock NODE RATE',
  /** Sets only the wall clock ahead. */
  'clock NODE ahead MS',
  'reseed WORD',
  /** Takes snapshots of all the node's groups, whose logs are then compacted. */
  'snapshot NODE',
  /** Transfers the leadership of the key's region to the node. */
  'transfer KEY to NODE',
  /** Transfers the leadership to another voter. */
  'transfer KEY',
  /** Splits the key's region, so that the key begins the second half. */
  'split KEY',
  /** Merges the key's region with the next one, or else the previous one. */
  'merge KEY',
  /** Merges any two adjacent regions. */
  'merge',
  /** Moves a replica of the key's region to the node. */
  'move KEY to NODE',
  /** Cancels the jobs that split, merge or move regions, where that is possible. */
  'cancel-changes',
  /** Turns on all schedulers, with limits so low that a few keys and seconds exceed them. */
  'schedulers',
  /** Adds an `EagerClient`, which probes for stale reads after each change of a leader or range. */
  'eager-client',
  /** Makes `finish` first check that clients write while the faults last, and what `doctor` says. */
  'keep-faults',
  /** Makes `finish` end with an accident that can cost rows, and check that `doctor` says so. */
  'final-accident ACCIDENT',
  /** Opens the client of a user's code, with a time limit for each call. */
  'connect MS',
  /** Makes a call of a user's code; see common/application-calls.ts. */
  'call SITE TARGET METHOD ARGUMENTS',
  /** Reports that the user's test has failed, but only if its calls and their answers have this hash. */
  'fail DIGEST TEXT',
  /** Loses the answer that the user's client is about to read. The four forms after it hit such a message, too. */
  'lose-answer NODE',
  'delay-answer NODE MS',
  'delay-request NODE MS',
  'kill NODE before answering',
  'power-loss NODE before answering',
  /** Repairs everything, then checks that the cluster recovers, agrees and has lost nothing. */
  'finish',
] as const

export type ActionForm = (typeof actionForms)[number]

/** An input to a run. A node is `store-1`, `coordinator-2` or `leader of TABLE/KEY`. */
export type Action = Statement<ActionForm>

export const action = (form: ActionForm, ...values: readonly string[]): Action => ({ form, values })

/** The words that `ACCIDENT` can be; see checks/accident-check.ts. */
export const finalAccidents = ['restore-all', 'restore-most', 'wipe-most', 'restore-unnoticed'] as const
export type FinalAccident = (typeof finalAccidents)[number]

/** A lock TTL that is shorter than an election. */
export const SHORT_TTL_MS = 1_500

/** The options of a transaction for each word that `SHAPE` can be. */
export const transactionShapes = {
  /** A two-phase commit, which locks its keys at the end and commits with another request. */
  optimistic: { mayCommitEarly: false },
  /** A transaction that counts as committed as soon as its keys are locked. */
  early: { mayCommitEarly: true },
  pessimistic: { isPessimistic: true },
  /** A transaction that its client rolls back instead of committing. */
  'rolled-back': { isPessimistic: true, isRolledBack: true },
  /** A transaction whose locks expire so soon that others may end it while its client is alive. */
  'short-ttl': { isPessimistic: true, lockLifeMs: SHORT_TTL_MS },
} as const

export type TransactionShape = keyof typeof transactionShapes

/** The greatest id of a vector. */
export const MAX_VECTORS = 1_000

/** The number of ids in a partition. It is small, so that most runs use several partitions. */
export const VECTORS_PER_PARTITION = 5

/** The fate of a message for each word that `FATE` can be. */
export const messageFates = { lost: 'drop', twice: 'duplicate', late: { delayMs: 1_000 } } as const

/** The highest rate of a node's clock. The node's work grows with the rate. */
const MAX_CLOCK_RATE = 10
const MIN_CLOCK_RATE = 0.1
const MAX_COUNT = 1_000

const NODE_NAME_PATTERN = /^(coordinator|store)-([1-9]\d*)$/
const survivals: readonly Survival[] = ['none', 'all', 'prefix', 'subset', 'random']

const isPositiveInteger = (value: string, maxNumberByRole = Number.MAX_SAFE_INTEGER) =>
  /^[1-9]\d*$/.test(value) && Number(value) <= maxNumberByRole

const keyRule: ArgumentRule = {
  possible: 'TABLE/KEY',
  isValid: (value) => /^[^/]+\/[^]+$/.test(value),
}

/** The validation rule of each kind of argument in {@link actionForms}. */
export const actionRules: Readonly<Record<string, ArgumentRule>> = {
  KEY: keyRule,
  NODE: {
    possible: 'S1, C1, leader of TABLE/KEY',
    isValid: (value) =>
      NODE_NAME_PATTERN.test(value) || (value.startsWith(LEADER_OF) && keyRule.isValid(value.slice(LEADER_OF.length))),
  },
  NAME: {
    possible: 'people, order_items',
    isValid: (name) => checkTable({ name }).length === 0,
  },
  REGIONS: {
    possible: `1 … ${MAX_PARTITIONS}`,
    isValid: (value) => isPositiveInteger(value, MAX_PARTITIONS),
  },
  ACCIDENT: {
    possible: finalAccidents.join(', '),
    isValid: (value) => finalAccidents.some((accident) => accident === value),
  },
  SURVIVAL: {
    possible: survivals.join(', '),
    isValid: (value) => survivals.some((survival) => survival === value),
  },
  REGION: { possible: '1001', isValid: (value) => isPositiveInteger(value) },
  MESSAGE: {
    possible: messageKinds.join(', '),
    isValid: (value) => messageKinds.some((kind) => kind === value),
  },
  FATE: {
    possible: Object.keys(messageFates).join(', '),
    isValid: (value) => Object.hasOwn(messageFates, value),
  },
  SHAPE: {
    possible: Object.keys(transactionShapes).join(', '),
    isValid: (value) => Object.hasOwn(transactionShapes, value),
  },
  MOMENT: {
    possible: pauseMoments.join(', '),
    isValid: (value) => pauseMoments.some((moment) => moment === value),
  },
  CALL: {
    possible: Object.keys(pauseCalls).join(', '),
    isValid: (value) => Object.hasOwn(pauseCalls, value),
  },
  PAGING: {
    possible: 'page=10, limit=25, pause=100',
    isValid: (value) => /^(page|limit|pause)=[1-9]\d{0,2}$/.test(value),
  },
  VECTORS: { possible: `1 … ${MAX_VECTORS}`, isValid: (value) => isPositiveInteger(value, MAX_VECTORS) },
  POINT: { possible: '1 … 1000000', isValid: (value) => isPositiveInteger(value, 1_000_000) },
  ARGUMENTS: { possible: '[], ["ada","London"]', isValid: isArgumentList },
  SETTING: networkRule,
  MS: {
    possible: `0 … ${MAX_TIME_MS}`,
    isValid: (value) => parseMs(value) !== undefined,
  },
  COUNT: { possible: `1 … ${MAX_COUNT}`, isValid: (value) => isPositiveInteger(value, MAX_COUNT) },
  RATE: {
    possible: `${MIN_CLOCK_RATE} … ${MAX_CLOCK_RATE}`,
    isValid(value) {
      const rate = parseNumber(value) ?? 0
      return rate >= MIN_CLOCK_RATE && rate <= MAX_CLOCK_RATE
    },
  },
}

/** Returns the tables that must exist for an action to have an effect. */
export function tablesNeededBy(subject: Action): readonly string[] {
  const leaderNames = valuesOf(subject, 'NODE').filter((node) => node.startsWith(LEADER_OF))
  const keys = [...valuesOf(subject, 'KEY'), ...leaderNames.map((node) => node.slice(LEADER_OF.length))]
  const namedTables = /^(drop|read-all|search) /.test(subject.form) ? subject.values.slice(0, 1) : []
  return [...keys.map((key) => key.slice(0, key.indexOf('/'))), ...namedTables]
}

/** Returns the smallest cluster that has every node which the actions name and do not add themselves. */
export function requiredTopology(actions: readonly Action[]): ClusterTopology {
  const max = { coordinator: 1, store: 1 }
  for (const node of actions.flatMap((each) => valuesOf(each, 'NODE'))) {
    const [, role, number] = NODE_NAME_PATTERN.exec(node) ?? []
    if (role === 'coordinator' || role === 'store') max[role] = Math.max(max[role], Number(number))
  }
  const addedStoreCount = actions.filter(({ form }) => form === 'add-store').length
  return { coordinators: max.coordinator, stores: Math.max(1, max.store - addedStoreCount) }
}

const numericArguments = ['MS', 'COUNT', 'RATE', 'REGION', 'REGIONS', 'VECTORS', 'POINT'] as const

type ValueOfWord<Word extends string> = Word extends `${infer Name}?`
  ? Partial<ValueOfWord<Name>>
  : Word extends (typeof numericArguments)[number]
    ? [number]
    : Word extends Uppercase<Word>
      ? [string]
      : []

/** The types of a form's arguments, such as `[string, number]` for `disk NODE slow MS`. */
type ValuesOfForm<Form extends string> = Form extends `${infer Word} ${infer Rest}`
  ? [...ValueOfWord<Word>, ...ValuesOfForm<Rest>]
  : ValueOfWord<Form>

/** For each form, the function that performs its actions. */
export type ActionHandlers = { readonly [Form in ActionForm]: (...values: ValuesOfForm<Form>) => unknown }

/** Returns an action's values as its handler takes them, with numeric arguments converted to numbers. */
export function typedValuesOf({ form, values }: Action): ReadonlyArray<string | number> {
  const names = argumentNames(form)
  return values.map((value, index) => (numericArguments.some((name) => name === names[index]) ? Number(value) : value))
}

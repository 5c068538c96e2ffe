import { en } from '#renderer/locales/en'
import { verdictNameOf, type VerdictName } from '#tools/lab/common/lab-verdicts'
import { ruleNames, ruleOf, type RuleName } from '#tools/simulation/common/rules'
import type { Said } from '../claim'
import type { TrueAction } from '../true-run'
import { idOf } from '../truth'
import { rowOf } from './action-claims'
import { claimsFor, inLab, type LabClaim, type LabTruth } from './lab-truth'
import type { TrueBranch } from './true-branch'
import { couldFollow, unsupportedWords } from './verdict-facts'

/** The requests for single rows. */
export const requestsOf = ({ statements, run }: TrueBranch) =>
  statements.flatMap(({ form, values: [path = '', value], at }, place) => {
    const { end }: Partial<TrueAction> = run.actions[place] ?? {}
    return /^(put|get KEY$|delete KEY$)/.test(form) ? [{ verb: form.split(' ')[0], path, value, at, end }] : []
  })

/** Whether a read has returned a value that a confirmed write had replaced before the read began. */
function hasStaleRead(branch: TrueBranch): boolean {
  if (branch.statements.some(({ form }) => /^(batch|insert|delete-range|drop) /.test(form))) return false
  const requests = requestsOf(branch)
  return requests.some(({ verb, path, at, end }) => {
    if (verb !== 'get' || end?.output === undefined) return false
    const writes = requests.filter((each) => each.verb !== 'get' && each.path === path && each.end?.output !== false)
    const confirmed = writes.filter((each) => each.end?.output !== undefined && each.end.at < at)
    const ends = writes
      .filter(({ value = null }) => value === end.output)
      .map((each) => (each.end?.output === undefined ? Infinity : each.end.at))
    return [...ends, ...(end.output === null ? [0] : [])].every((ended) => confirmed.some((each) => each.at > ended))
  })
}

const statesOf = ({ run, regionId }: LabTruth) =>
  [...(run.replicas.get(regionId)?.values() ?? [])].flat().map(({ at, value }) => ({ at, ...value }))
const leadersOf = (truth: LabTruth) => statesOf(truth).filter(({ role }) => role === 'leader')
const atEnd = (truth: LabTruth, regionId = truth.regionId) => truth.at(truth.branch.lastEvent, truth.branch, regionId)
const inAnyRegion = (truth: LabTruth, test: (end: LabTruth) => boolean) =>
  [...truth.run.replicas.keys()].some((regionId) => test(atEnd(truth, regionId)))

/** Whether a leader lacks an entry that an earlier one has committed. */
const lacksCommitted = (end: LabTruth) =>
  leadersOf(end).some((old) =>
    leadersOf(end).some(({ at, storeId, term, last }) => {
      if (term <= old.term || at < old.at) return false
      const had = end.at(old.at).entry(old.storeId, old.committed)
      const has = end.at(at).entry(storeId, old.committed)
      return last < old.committed || (had !== undefined && has !== undefined && had.term !== has.term)
    }),
  )

/** Whether the client got "done", and the last leader does not have the entry. `row` asks for one key and value. */
export const hasLostWrite = (truth: LabTruth, row?: Said): boolean =>
  truth.run.replicas.size === 1 &&
  inAnyRegion(truth, (end) => {
    const { leader, run } = end
    return requestsOf(end.branch).some(({ verb, path, value, end: answer }) => {
      if (leader === undefined || verb !== 'put' || answer?.output !== true) return false
      if (row !== undefined && (row['key'] !== rowOf(path) || row['value'] !== value)) return false
      const own = run.appends.flatMap(({ entries }) =>
        entries.filter((each) => each.key === rowOf(path) && each.value === value),
      )
      const isKept = ({ index, term }: (typeof own)[number]) =>
        index < leader.first || (index <= leader.last && end.entry(leader.storeId, index)?.term === term)
      return own.length > 0 && !own.some(isKept)
    })
  })

/** Broken rules that the test can see itself. For the rest, it believes the checkers of the simulation. */
const evidence: Partial<Record<RuleName, (truth: LabTruth) => boolean>> = {
  writes: (truth) => inAnyRegion(truth, lacksCommitted) || hasLostWrite(truth),
  reads: ({ branch }) => hasStaleRead(branch),
  leaders: (truth) =>
    inAnyRegion(truth, (end) =>
      leadersOf(end).some((one, _place, all) =>
        all.some((each) => each.term === one.term && each.storeId !== one.storeId),
      ),
    ),
}

const brokenRule = ({ branch: { violation } }: LabTruth) => violation && ruleOf(violation)
const isBroken = (rule: RuleName, truth: LabTruth) =>
  brokenRule(truth) === rule && (rule === 'reads' || (evidence[rule]?.(truth) ?? true))
const hasFinished = ({ branch }: LabTruth) =>
  branch.violation === undefined && branch.statements.at(-1)?.form === 'finish'
const holds = (rule: RuleName, truth: LabTruth) =>
  brokenRule(truth) !== rule && evidence[rule]?.(truth) !== true && (rule !== 'recovery' || hasFinished(truth))

/** A verdict belongs to the check that has failed, and the run contains each write, transaction or answer that it mentions. */
const verdictClaim =
  (name: VerdictName): LabClaim =>
  (_said, truth, { english }) => {
    const { search } = truth.scene.view
    // The run that a search has found is not open yet.
    if (search !== undefined) return search.broken === name
    const { violation, requests } = truth.branch
    if (violation === undefined || unsupportedWords(english, requests).length > 0) return false
    if (name === 'lost-write') return hasLostWrite(truth)
    return name === verdictNameOf(violation) && isBroken(ruleOf(violation), truth)
  }

/** The harm could follow from the check that has failed. */
const harmClaim: LabClaim = (_said, { branch: { violation } }, { english }) =>
  violation !== undefined && couldFollow(english, verdictNameOf(violation))

/** The checker reports the results of applying an entry, as JSON. */
const result =
  (test: (json: string, said: Said) => boolean): LabClaim =>
  (said, { branch: { violation } }) => {
    const { parameters = {} } = violation!.text as { parameters?: Readonly<Record<string, unknown>> }
    return ['result', 'peerResult'].some((name) => test(String(parameters[name]), said))
  }

/** As in "entry 7 (write ada)". */
function namesEntry({ node, index, entry: name }: Said, truth: LabTruth): boolean {
  const entry = truth.entry(node, Number(index))
  if (entry === undefined) return false
  const isRow = entry.key !== undefined && ['put', 'delete', 'prewrite'].includes(entry.kind)
  return (
    name === (isRow ? `${entry.kind === 'delete' ? 'delete' : 'write'} ${entry.key}` : en.logEntry.word[entry.kind])
  )
}

/** The rule is broken while it applies the entry, and the run ends before the store counts the entry as applied. */
function applies(said: Said, truth: LabTruth): boolean {
  const index = Number(said['index'])
  const before = truth.at(truth.event - 1).replica(said['node'])
  const now = truth.replica(said['node'])
  const isLast = truth.event === truth.branch.lastEvent
  const isNew = (before?.applied ?? 0) < index || before?.life !== now?.life
  return namesEntry(said, truth) && (isLast || (isNew && (now?.applied ?? 0) >= index))
}

const answerAtEvent = ({ branch, event }: LabTruth) => requestsOf(branch).filter(({ end }) => end?.at === event)

/** The tab "What happened". Each sentence of a story is checked at its own event, in the region of the violation. */
export const ruleClaims = inLab({
  ...claimsFor(
    'lab.rule',
    ruleNames,
    (rule) =>
      ({ sight }, truth) =>
        sight !== undefined && brokenRule(truth) !== rule,
  ),
  ...claimsFor('lab.broken', Object.keys(en.lab.broken) as VerdictName[], verdictClaim),
  ...claimsFor('lab.could', Object.keys(en.lab.could), () => harmClaim),
  'lab.answer.wrong': (_said, truth) => isBroken('reads', truth),
  'lab.allHold': (_said, truth) => ruleNames.every((rule) => holds(rule, truth)),
  'lab.noneFound': (_said, truth) => brokenRule(truth) === undefined && !hasFinished(truth),
  'lab.sound': (_said, truth) => brokenRule(truth) === undefined,
  'lab.soon': (_said, { branch, event }) => branch.violation !== undefined && branch.lastEvent === event + 1,
  'lab.cursor': ({ event }, truth) => event === truth.event && truth.event <= truth.branch.lastEvent,
  'lab.planted': (_said, { scene }, { parts }) => scene.runText.includes(`bug ${parts[0]?.id.replace('lab.bug.', '')}`),

  'story.news.leader': ({ node }, truth) => truth.replica(node)?.role === 'leader',
  'story.answeredLater': ({ step }, { run, event }) => run.actions[Number(step) - 1]?.end?.at === event,
  'story.answer.value': ({ node, value }, { branch, event }) =>
    !branch.statements.some(({ form, at }) => form === 'get KEY' && at === event) ||
    requestsOf(branch).some(
      ({ at, end }) =>
        (at === event || end?.at === event) && end?.storeId === idOf(node) && (end.output || '""') === value,
    ),
  'lab.story.early': ({ node }, truth) =>
    answerAtEvent(truth).some(({ verb, path, value, at, end }) => {
      const { last = 0 } = truth.at(at - 1).replica(node) ?? {}
      const { committed = 0 } = truth.replica(node) ?? {}
      const added = Array.from({ length: committed - last }, (_, place) => truth.entry(node, last + 1 + place))
      const isCommitted = added.some((entry) => entry?.key === rowOf(path) && entry.value === value)
      return verb !== 'get' && end?.storeId === idOf(node) && !isCommitted
    }),
  'lab.story.appliedTwice': (said, truth) => truth.scene.runText.includes('bug double-writes') && applies(said, truth),
  'lab.story.committed': (said, truth) => {
    const index = Number(said['index'])
    const before = truth.at(truth.event - 1)
    const now = truth.replica(said['node'])
    const isNew = (before.replica(said['node'])?.committed ?? 0) < index
    return now?.role === 'leader' && now.committed >= index && isNew && namesEntry(said, truth)
  },
  'lab.story.lost': ({ node, index }, truth) => (truth.replica(node)?.durable ?? 0) < Number(index),
  'lab.story.leads': ({ node }, truth) => truth.replica(node)?.role === 'leader' && lacksCommitted(truth),
  'lab.story.told': ({ node, index }, truth) => {
    const { last = Infinity } = truth.replica(node) ?? {}
    return last < Number(index) && leadersOf(truth).some(({ committed }) => committed >= Number(index))
  },
  'lab.result.done': result((json) => !/false|"name":"E|locked|writeConflict/.test(json)),
  'lab.result.noEffect': result((json) => /"keyStates":\[[^\]]*false/.test(json)),
})

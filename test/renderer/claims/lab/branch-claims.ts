import { formatDurationMs } from '#renderer/ui/format'
import { shownLastIndex } from '../card-claims'
import { valueAt } from '../true-run'
import { happeningsOf, type Happening } from './happenings'
import { inLab, type LabClaim, type LabTruth } from './lab-truth'
import { hasLostWrite, requestsOf } from './rule-claims'
import type { TrueBranch } from './true-branch'

const parentOf = ({ scene }: LabTruth, { parent }: TrueBranch) => scene.branches.find(({ name }) => name === parent)
/** The branch and those in which it starts, without the run itself. Each is one try. */
const triesOf = (truth: LabTruth, branch: TrueBranch | undefined = truth.branch): readonly TrueBranch[] =>
  branch?.parent === undefined ? [] : [branch, ...triesOf(truth, parentOf(truth, branch)!)]

const actionsOf = ({ run, statements }: TrueBranch, untilMs = Infinity) =>
  statements.flatMap(({ atMs }, place) => (atMs <= untilMs ? `${run.actions[place]?.text} ${atMs.toFixed()}` : []))
const isEqual = (one: unknown, other: unknown) => JSON.stringify(one) === JSON.stringify(other)

const lastRead = (branch: TrueBranch) => requestsOf(branch).findLast(({ verb }) => verb === 'get')?.end?.output
function isConfirmed(branch: TrueBranch): boolean {
  const end = requestsOf(branch).find(({ value }) => value === 'Paris')?.end
  return end !== undefined && end.error === undefined
}
/** Whether the branch differs from the run before S1 is cut off. */
function isEarly({ branch, scene }: LabTruth): boolean {
  const main = scene.branches[0]!
  const cutMs = main.statements[main.run.actions.findIndex(({ text }) => text === 'disconnect store-1')]!.atMs
  return !isEqual(actionsOf(branch, cutMs - 1), actionsOf(main, cutMs - 1))
}
const isTry = (truth: LabTruth, start: RegExp) => triesOf(truth).some(({ name }) => start.test(name))
const isSolution =
  (most: number, test: (truth: LabTruth) => boolean): LabClaim =>
  (_said, truth) =>
    truth.scene.branches.some((branch) => triesOf(truth, branch).length <= most && test(truth.at(0, branch)))

/** In the run itself, when a write of this value begins. */
const whenWritten = (truth: LabTruth, value: string) => {
  const [main] = truth.scene.branches
  return truth.at(requestsOf(main!).find((each) => each.value === value)?.at ?? 0, main)
}
function isCutOff(store: string, truth: LabTruth): boolean {
  const { storeId } = truth.replica(store)!
  const { cut = [] } = valueAt(truth.run.links, truth.event) ?? {}
  const isCut = (other: number) =>
    cut.some(({ from, to }) => [from, to].includes(storeId) && [from, to].includes(other))
  return truth.replicas.every((other) => other.storeId === storeId || isCut(other.storeId))
}

/** The position, the list of branches, comparisons, and challenges. */
export const branchClaims = inLab({
  'lab.at': ({ event, last, time }, truth) =>
    event === truth.event && last === truth.branch.lastEvent && time === formatDurationMs(truth.atMs, 'en'),
  'lab.region': ({ table, region }, { branch }) => branch.tables.get(Number(region)) === table,
  'lab.unnamedRegion': ({ region }, { run }) => run.replicas.has(Number(region)),
  'lab.started': (_said, truth) => truth.actions.length === 0 && truth.leader === undefined,

  'lab.fromEvent': ({ event }, { branch }) => event === branch.fromEvent,
  'lab.numbered': ({ number }, { scene, branch }) => {
    const first = ({ name }: TrueBranch) => name.replace(/ \(\d+\)$/, '')
    return scene.branches.filter((each) => first(each) === first(branch)).indexOf(branch) + 1 === Number(number)
  },
  'lab.without': (_said, truth) => {
    const own = actionsOf(truth.branch)
    const next = parentOf(truth, truth.branch)!.statements.find(({ at }) => at === truth.branch.fromEvent + 1)
    return next !== undefined && actionsOf(parentOf(truth, truth.branch)!).some((each) => !own.includes(each))
  },
  'lab.removeOthers': ({ count }, truth) =>
    count === truth.scene.branches.filter((each) => triesOf(truth, each).indexOf(truth.branch) > 0).length,

  'lab.comparing': ({ one, other, names }) =>
    [one, other].every((title, place) => String(title).startsWith((names as string[])[place]!)),
  'lab.endedBefore': (_said, { other, atMs }) => other !== undefined && other.branch.timesMs.at(-1)! < atMs,
  'lab.equalSoFar': (_said, { branch, replicas, atMs, other }) =>
    isEqual(replicas, other?.replicas) && isEqual(actionsOf(branch, atMs), other && actionsOf(other.branch, atMs)),
  'lab.noDifference': (_said, { branch, other }) => isEqual(actionsOf(branch), other && actionsOf(other.branch)),
  'lab.inBoth': ({ card }, truth) => {
    const [one, other] = [truth, truth.other].map((each) => [
      each?.node(card)?.state,
      each && shownLastIndex(each, card),
    ])
    return isEqual(one, other) || (truth.isDeleted(card) && truth.other?.isDeleted(card) === true)
  },
  // Its truth is that of the branch which it names, at the time of the difference.
  'lab.onlyIn': (_said, truth) => {
    const own = happeningsOf(truth)
    const others = happeningsOf(truth.other!)
    const times = (all: readonly Happening[], { kind, storeId, detail }: Happening) =>
      all.filter((each) => each.kind === kind && each.storeId === storeId && each.detail === detail).length
    const isTelling = ({ kind }: Happening) => /^(action|answer|violation|ended|restarted|lost|elected)$/.test(kind)
    const isNow = ({ at }: Happening) => truth.branch.timesMs[at] === truth.atMs
    const isInBoth = (one: Happening) =>
      times(
        others.filter(({ at }) => truth.other!.branch.timesMs[at] === truth.atMs),
        one,
      ) > 0
    return own.some(
      (each) => isNow(each) && isTelling(each) && !isInBoth(each) && times(own, each) > times(others, each),
    )
  },
  'timeBar.grey': ({ until }, { branch, other }) => {
    const shared = ({ timesMs }: TrueBranch) => timesMs.slice(0, Number(until))
    return isEqual(shared(branch), other && shared(other.branch))
  },

  'lab.challenges.lose-a-write.hint': (_said, truth) =>
    truth.scene.runText.includes('bug early-answers') && isCutOff('S2', whenWritten(truth, 'Lovelace')),
  'lab.challenges.save-a-write.hint': (_said, truth) => {
    const then = whenWritten(truth, 'Paris')
    const isKilled = then.run.actions.some(({ at, text }) => at > then.event && text === 'kill store-1')
    return then.leader === then.replica('S1') && isCutOff('S1', then) && isKilled
  },
  'lab.challenges.lose-a-write.solved': isSolution(2, hasLostWrite),
  'lab.challenges.save-a-write.solved': isSolution(
    1,
    (truth) => lastRead(truth.branch) === 'Paris' && isConfirmed(truth.branch) && !isEarly(truth),
  ),
  'lab.actionsUsed': ({ used, allowed }, truth) =>
    used === triesOf(truth).length && allowed === (truth.scene.view.exampleId === '7-lose-a-write' ? 2 : 1),
  'lab.verdict.tooMany': (_said, truth) =>
    lastRead(truth.branch) === 'Paris' ? triesOf(truth).length > 1 : hasLostWrite(truth) && triesOf(truth).length > 2,
  'lab.verdict.notLost': (_said, truth) => !hasLostWrite(truth),
  'lab.verdict.otherRule': (_said, truth) => truth.branch.violation !== undefined && !hasLostWrite(truth),
  'lab.verdict.otherValue': ({ value, wanted }, { branch }) => lastRead(branch) === value && value !== wanted,
  'lab.verdict.noValue': (_said, { branch }) => typeof lastRead(branch) !== 'string',
  'lab.verdict.leftOut': ({ wanted }, truth) => lastRead(truth.branch) === wanted && isTry(truth, /^without /),
  'lab.verdict.tooEarly': (_said, truth) => isEarly(truth),
  'lab.verdict.notConfirmed': ({ wanted }, { branch }) => lastRead(branch) === wanted && !isConfirmed(branch),
  'lab.verdict.writtenAgain': ({ wanted }, truth) => lastRead(truth.branch) === wanted && isTry(truth, /^put .* Paris/),
})

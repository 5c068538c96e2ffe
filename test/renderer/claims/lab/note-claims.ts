import { en } from '#renderer/locales/en'
import type { LabSearch } from '#tools/lab/lab-view'
import type { Said } from '../claim'
import { idOf } from '../truth'
import { happeningsOf } from './happenings'
import { claimsFor, inLab, type LabClaim, type LabTruth } from './lab-truth'

// Searches, pauses and links are no part of a cluster. Their truth is the state that the program has sent to the page.

const search =
  (test: (state: LabSearch, said: Said) => boolean): LabClaim =>
  (said, { scene: { view } }) =>
    view.search !== undefined && test(view.search, said)
const shortest = (isDone: boolean, opened: LabSearch['opened']) =>
  search(
    (state, { count = state.actions }) => state.isDone === isDone && state.opened === opened && state.actions === count,
  )
const isOffered = ({ broken, opened }: LabSearch) => broken !== undefined && opened === undefined

const viewOf = ({ scene, branch }: LabTruth) => scene.view.run?.branches.find(({ name }) => name === branch.name)
const isRunning = (truth: LabTruth) => viewOf(truth)?.state === 'running'
const pausedAfter = ({ scene }: LabTruth) => scene.view.run?.pausedAfter

/** The event that a link pointed to does not happen. Links to actions, answers and messages refer to a specific one. */
const isMissed =
  (kind: string): LabClaim =>
  ({ node, sight }, truth) => {
    if (kind === 'sent')
      return (
        String(sight).includes('.snapshot_') &&
        !truth
          .at(Infinity)
          .sent(node)
          .some(({ raft }) => raft.type === 'InstallSnapshot')
      )
    if (kind === 'action' || kind === 'answer')
      return !truth.run.actions.some(({ text }) => sight === `${kind}.${text}`)
    return !happeningsOf(truth).some((each) => each.kind === kind && each.storeId === idOf(node))
  }

/** The notes above a run, and what the screen says while it waits. */
export const noteClaims = inLab({
  'lab.simulating': ({ events }, truth) =>
    isRunning(truth) && pausedAfter(truth) === undefined && events === viewOf(truth)?.lastEvent,
  'lab.recording': (_said, truth) => isRunning(truth),
  'lab.waiting': (_said, truth) => isRunning(truth),
  'lab.paused': ({ events }, truth) => events === pausedAfter(truth)?.toLocaleString('en'),
  'lab.findingCause': (_said, truth) =>
    truth.branch.violation !== undefined && viewOf(truth)?.cause?.event === undefined,
  'lab.isDifferent': (_said, truth) => viewOf(truth)?.isDifferent === true,
  'lab.previous': ({ title }, { scene }) => title === scene.view.previous?.en,

  'lab.tooLong': ({ address }) => String(address).includes('long='),
  'lab.otherRun': ({ isRefused }) => isRefused === true,
  'lab.maybeMissed': (_said, truth) => viewOf(truth)?.isDifferent === true,
  'lab.missed': ({ sight }, _truth, { parts }) => parts[0]?.id === `lab.sight.${String(sight).split('.')[0]}`,
  'lab.missedCheck': ({ sight }, _truth, { parts }) => parts[0]?.id === String(sight).replace('violation', 'lab.rule'),
  ...claimsFor('lab.sight', Object.keys(en.lab.sight), isMissed),

  'lab.searchPlanted': ({ searchedFor }, _truth, { parts }) => parts[0]?.id === `lab.bug.${String(searchedFor)}`,
  'lab.searching': search(
    ({ broken, isDone, runs, events }, said) =>
      broken === undefined &&
      !isDone &&
      said['runs'] === runs.toLocaleString('en') &&
      said['events'] === events.toLocaleString('en'),
  ),
  'lab.tried': search(({ isDone, runs }, said) => !isDone && said['runs'] === runs.toLocaleString('en')),
  'lab.looksFurther': search(({ isDone, actions }) => !isDone && actions === undefined),
  'lab.notShortened': search(({ isDone, actions }) => isDone && actions === undefined),
  'lab.shortening': shortest(false, undefined),
  'lab.shortened': shortest(true, undefined),
  'lab.stillShortening': shortest(false, 'shortest'),
  'lab.noShorter': shortest(true, 'shortest'),
  'lab.simpler': shortest(false, 'earlier'),
  'lab.simplest': shortest(true, 'earlier'),
  'lab.beingShortened': search(({ isDone, opened }) => !isDone && opened !== undefined),
  'lab.openSimpler': search(({ opened }) => opened === 'earlier'),
  'lab.openFinding': search(isOffered),
  'lab.openShortest': search(isOffered),
})

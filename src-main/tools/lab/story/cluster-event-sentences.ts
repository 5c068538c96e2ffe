import { shortNodeName } from '#database/model/node-number'
import { text } from '#locales/tools/lab-text'
import type { RunAction } from '#tools/simulation/cluster/run-file'
import { valuesOf } from '#tools/simulation/common/statements'
import type { StorySentence } from '../lab-view'
import type { RecordedCluster, RegionRecording } from '../recording'
import type { ActionJournal } from './action-journal'
import { commaList, formatDuration } from './story-formatting'

/** The shortest wait that a story mentions. It is long enough for locks, leases and old versions to expire. */
const LONG_WAIT_MS = 10_000

/** Returns a sentence for each new leader of a region. `isOnlyRegion` means that the run has no other region. */
export function describeElections(
  { regionId: region, replicas }: RegionRecording,
  isOnlyRegion: boolean,
): readonly StorySentence[] {
  let highestTerm = 0
  return replicas.flatMap(({ role, term, storeId, at }) => {
    if (role !== 'leader' || term <= highestTerm) return []
    highestTerm = term
    const node = shortNodeName(storeId)
    return {
      event: at,
      text: isOnlyRegion ? text('story.news.leader', { node }) : text('story.news.leaderOf', { node, region }),
    }
  })
}

/** Returns a sentence for each split, merge and move of a region, at the event at which its leader applied it. */
export function describeRegionChanges({ regionId: region, replicas }: RegionRecording): readonly StorySentence[] {
  const sentences: StorySentence[] = []
  let lastAppliedIndex = 0
  let previousVoters: string | undefined
  for (const { role, at: event, appliedIndex, entries, voterIds = [] } of replicas) {
    if (role !== 'leader' || appliedIndex < lastAppliedIndex) continue
    for (const { kind, index } of entries) {
      const isNew = index > lastAppliedIndex && index <= appliedIndex
      if (isNew && (kind === 'split' || kind === 'merge'))
        sentences.push({ event, text: text(`story.news.${kind}`, { region }) })
    }
    lastAppliedIndex = appliedIndex
    const nodes = voterIds.toSorted((left, right) => left - right).map(shortNodeName)
    if (nodes.join() !== (previousVoters ?? nodes.join())) {
      sentences.push({ event, text: text('story.news.voters', { region, nodes: commaList(nodes, 'story.items') }) })
    }
    previousVoters = nodes.join()
  }
  return sentences
}

/** Returns a sentence for each fault that waited for a write or a message, at the event at which it struck. */
export function describeDelayedFaults(
  actions: readonly RunAction[],
  journal: ActionJournal,
  clusters: readonly RecordedCluster[],
): readonly StorySentence[] {
  return actions.flatMap(({ event, action }) => {
    const isPause = action.form === 'pause NODE after MESSAGE for MS'
    if (!isPause && action.form !== 'power-loss NODE in COUNT writes') return []
    const [name = ''] = valuesOf(action, 'NODE')
    const node = shortNodeName(journal.leadersAt(action).named.get(name) ?? name)
    const isHit = (cluster: RecordedCluster | undefined) =>
      cluster?.nodes.some(
        (each) => shortNodeName(each.name) === node && each.state === (isPause ? 'paused' : 'killed'),
      ) === true
    const faultSnapshot = clusters.find((node, index) => node.at >= event && isHit(node) && !isHit(clusters[index - 1]))
    return faultSnapshot === undefined
      ? []
      : { event: faultSnapshot.at, text: text(isPause ? 'story.news.paused' : 'story.news.down', { node }) }
  })
}

/** Returns a sentence for each paused node that the final check resumes, since it may answer wrongly at once. */
export const describeResumedNodes = (
  clusters: readonly RecordedCluster[],
  finalChecksEvent: number,
): readonly StorySentence[] =>
  clusters.flatMap(({ at, nodes }, index) => {
    if (at < finalChecksEvent) return []
    const wasPaused = (name: string) =>
      clusters[index - 1]?.nodes.find((node) => node.name === name)?.state === 'paused'
    return nodes
      .filter(({ name, state }) => state === 'running' && wasPaused(name))
      .map(({ name }) => ({ event: at, text: text('story.fault.resume', { node: shortNodeName(name) }) }))
  })

/** Returns a sentence for each long wait between two actions. */
export const describeLongWaits = (actions: readonly RunAction[]): readonly StorySentence[] =>
  actions.flatMap(({ event, atMs = 0 }, index) => {
    const waitMs = atMs - (actions[index - 1]?.atMs ?? atMs)
    return waitMs < LONG_WAIT_MS
      ? []
      : { event, text: text('story.news.pass', { time: formatDuration(Math.round(waitMs / 1_000) * 1_000) }) }
  })

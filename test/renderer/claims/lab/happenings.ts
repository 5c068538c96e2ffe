import { valueAt, type TrueMessage, type TrueReplica } from '../true-run'
import type { LabTruth } from './lab-truth'

/** Something that really happens. The kinds have the names of those in links. */
export interface Happening {
  readonly at: number
  readonly kind: string
  readonly storeId: number
  /** Equal if the same happens in another branch. */
  readonly detail?: string
}

type Change = (now: TrueReplica, before: TrueReplica) => boolean

const leads = ({ role }: TrueReplica) => role === 'leader'
const inOneLife =
  (test: Change): Change =>
  (now, before) =>
    now.life === before.life && !before.isDeleted && test(now, before)

const changes: Readonly<Record<string, Change>> = {
  lost: (now, before) => now.life > before.life && !before.isDeleted && now.last < before.last,
  gone: (now) => now.isDeleted,
  committed: (now, before) => leads(now) && now.committed > before.committed,
  added: inOneLife((now, before) => now.last > before.last),
  saved: inOneLife((now, before) => now.durable > before.durable),
  applied: inOneLife((now, before) => now.applied > before.applied),
  elected: (now, before) => leads(now) && (!leads(before) || now.term > before.term),
  'stepped-down': inOneLife((now, before) => leads(before) && !leads(now)),
}

const isAnswerToVote = ({ raft }: TrueMessage) => raft.type === 'RequestVoteReply' || raft.type === 'PreVoteReply'
export const isRequestForVote = ({ raft }: TrueMessage): boolean =>
  raft.type === 'RequestVote' || raft.type === 'PreVote'

const isUp = (state: string | undefined) => state === 'running' || state === 'paused'

/** In the whole branch, as far as they concern the region. */
export function happeningsOf(truth: LabTruth): readonly Happening[] {
  const { run, regionId, branch } = truth
  const all: Happening[] = []
  for (const [place, { at, text, end }] of run.actions.entries()) {
    all.push({ at, kind: 'action', storeId: 0, detail: `${text} ${branch.statements[place]?.atMs.toFixed()}` })
    if (end?.output === undefined) continue
    all.push({ at: end.at, kind: 'answer', storeId: end.storeId ?? 0, detail: JSON.stringify([text, end.output]) })
  }
  if (branch.violation !== undefined) {
    all.push({ at: branch.lastEvent, kind: 'violation', storeId: 0, detail: branch.violation.check })
  }
  for (const [storeId, states] of run.replicas.get(regionId) ?? []) {
    for (const [place, { at, value }] of states.entries()) {
      const before = states[place - 1]?.value
      // The Lab shows what a store will find on its disk as soon as the store has been started.
      const since = run.nodes.get(storeId)?.find((node) => node.value.life === value.life)?.at ?? at
      for (const [kind, test] of Object.entries(changes)) {
        if (before === undefined || !test(value, before)) continue
        all.push({ at: kind === 'lost' ? since : at, kind, storeId, detail: kind === 'elected' ? `${value.term}` : '' })
      }
    }
    const nodes = run.nodes.get(storeId) ?? []
    for (const [place, { at, value }] of nodes.entries()) {
      const before = nodes[place - 1]?.value
      if (before === undefined || isUp(before.state) === isUp(value.state)) continue
      if (isUp(before.state) || value.life > 1)
        all.push({ at, kind: isUp(before.state) ? 'ended' : 'restarted', storeId })
    }
  }
  for (const { at, storeId, entries, regionId: of } of run.appends) {
    const index = entries[0]?.index ?? Infinity
    const before = of === regionId ? valueAt(run.replicas.get(regionId)?.get(storeId), at - 1) : undefined
    const isOther = truth.at(at - 1).entry(storeId, index)?.term !== entries[0]?.term
    if (before?.isDeleted === false && index <= before.last && isOther)
      all.push({ at, kind: 'entries-replaced', storeId })
  }
  for (const message of run.messages.filter((each) => each.regionId === regionId)) {
    const { from, to, raft, sentAt: at, arrivedAt } = message
    if (isRequestForVote(message)) all.push({ at, kind: 'votes-requested', storeId: from })
    // The first candidate of a new region does not wait.
    if (raft.type === 'PreVote' && all.some((each) => each.kind === 'elected' && each.at < at))
      all.push({ at, kind: 'election-timeout', storeId: from })
    if (isAnswerToVote(message)) all.push({ at, kind: raft.isRefusal ? 'vote-refused' : 'vote-granted', storeId: from })
    if (arrivedAt === Infinity) continue
    const [before, after] = [arrivedAt - 1, arrivedAt].map((event) => truth.at(event).replica(to))
    const kind =
      raft.type === 'TimeoutNow' && after?.role === 'candidate'
        ? 'asked-to-lead'
        : raft.type === 'InstallSnapshot' && after?.first !== before?.first
          ? 'snapshot-installed'
          : raft.type === 'RequestVoteReply' && before?.role === 'candidate' && after?.role === 'follower'
            ? before.term === after.term && 'election-lost'
            : false
    if (kind !== false) all.push({ at: arrivedAt, kind, storeId: to })
  }
  return all
}

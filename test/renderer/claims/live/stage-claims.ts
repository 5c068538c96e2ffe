import type { LogEntrySummary } from '#tools/inspection/regions/log-entry'
import type { Said } from '../claim'
import { areSameText } from '../shortened'
import { idOf } from '../truth'
import { diskDelay } from './fault-claims'
import { holdersOf, mapOf } from './job-truth'
import { lessons } from './lesson-files'
import { areSame, isAbout, LAG_MS, MS, ofLive, storesIn, type LiveClaim, type LiveTruth } from './live-truth'

/** A voter has no replica if it has been down since the region was created. */
const where = (truth: LiveTruth, test: (storeId: number) => boolean) =>
  [...new Set([...truth.stores, ...truth.voters])].filter(test)
const isAlone = (truth: LiveTruth, store: unknown) => areSame(truth.stores, [idOf(store)])
const hasNoRaft: LiveClaim = ({ card }, truth) => isAlone(truth, card) && truth.replicas.length === 0
const runs: LiveClaim = ({ store }, truth) => truth.isRunning(store)
const leads: LiveClaim = ({ store }, truth) => truth.leads(store)
/** The page asks a store for its replica when it starts, or when the user chooses the region. */
const isAsked: LiveClaim = ({ card }, truth) => truth.isRunning(card)

/** The message waits at its sender or its receiver, which does not have the entry on disk. */
const waits = ({ sender, receiver }: Said, truth: LiveTruth) =>
  truth.isPausedAt('raft.send', sender) || truth.isPausedAt('raft.receive', receiver)
/** A sender that has restarted may have lost the entry. */
const entryOn = ({ sender, receiver, index }: Said, truth: LiveTruth) =>
  truth.entry(sender, Number(index)) ??
  truth
    .sent(sender, receiver)
    .flatMap(({ raft }) => raft.entries)
    .findLast((each) => each.index === Number(index))
const carries = (said: Said, truth: LiveTruth) => waits(said, truth) && entryOn(said, truth) !== undefined

/** The card may have shortened the name. */
const rowsNamed = ({ key, card }: Said, truth: LiveTruth) =>
  [key, ...truth.rowNames.filter((name) => areSameText(key, name))].map((name) => truth.row(name, card))

const hasLoad = (truth: LiveTruth) => truth.command('writeLoad.start', 'writeLoad.stop')?.path === 'writeLoad.start'

const hasRegions = (truth: LiveTruth) =>
  [...truth.program.regions.keys()].some((id) =>
    Object.values(truth.regions(id)).some(({ state }) => state === 'NORMAL'),
  )

/** How the region is, envelopes of requests, menus, and the frame of a lesson. */
export const stageClaims = ofLive({
  'live.noTable': (_said, truth) =>
    !truth.everywhere.some(({ canWrite }) => canWrite) || !hasRegions(truth.at(truth.event - 1_000 * MS)),
  'live.regionGone': ({ region }, truth) =>
    truth.stores.length > 0 && mapOf(truth)[Number(region)]?.state !== 'REGION_NORMAL',
  // The page learns the time only every few seconds.
  'live.ago': ({ time, shownAt }, truth) => {
    // Minutes are rounded down.
    const cutMs = String(time).endsWith('min') ? 30_000 : 0
    return isAbout(time, (Number(shownAt) - truth.event) / MS - cutMs, 5_000 + cutMs)
  },
  'live.lookingBack': ({ shownAt }, truth) => truth.program.commands.every(({ at }) => at !== shownAt),

  'live.noLeader': (_said, truth) => truth.leader === undefined,
  'live.allUpToDate': ({ leader }, truth) =>
    truth.leads(leader) &&
    truth.canWrite &&
    !hasLoad(truth) &&
    holdersOf(truth).every((id) => truth.isRunning(id) && truth.hasSaved(id, truth.leader?.committed)),
  'live.allRunning': ({ leader }, truth) => truth.leads(leader) && truth.stores.every((id) => truth.isRunning(id)),
  'live.someBehind': ({ leader, stores }, truth) =>
    truth.leads(leader) && storesIn(stores).every((id) => !truth.hasSaved(id)),
  'live.leaderCutOff': ({ leader }, truth) => truth.leads(leader) && !truth.canWrite,
  'live.oneStore': ({ leader }, truth) => isAlone(truth, leader) && truth.isRunning(leader),
  'live.onlyCopyDown': ({ store }, truth) => isAlone(truth, store) && !truth.isRunning(store),
  'live.cutOff': ({ leader, stores }, truth) =>
    truth.leads(leader) && truth.canWrite && storesIn(stores).every((id) => truth.isCut(id, leader)),
  'live.leadsWithout': ({ leader, stores }, truth) =>
    truth.leads(leader) &&
    areSame(
      storesIn(stores),
      where(truth, (id) => !truth.isRunning(id)),
    ),

  'live.role.only': hasNoRaft,
  'live.line.noRaft': hasNoRaft,
  'live.line.addedEngine': ({ card, engine }, truth) => truth.regions(card)[truth.regionId]?.engine === engine,
  'live.role.unknown': isAsked,
  'live.line.unknown': isAsked,
  'live.line.saving': ({ card, index }, truth) =>
    // A simulated disk can save an entry within one event, also one that replaces a saved entry.
    (!truth.at(truth.event - 1).hasSaved(card, Number(index)) ||
      truth.at(truth.event - 1).entry(card, Number(index))?.term !== truth.entry(card, Number(index))?.term) &&
    (truth.replica(card)?.last ?? 0) >= Number(index),
  'logEntry.about.put': ({ card, index, term, row }, truth) => {
    const entry = truth.entry(card, Number(index))
    if (entry === undefined || entry.term !== term) return false
    return entry.rowCount === undefined
      ? areSameText(row, `${entry.key ?? ''} = ${entry.value ?? ''}`)
      : row === `${entry.rowCount.toLocaleString('en')} rows`
  },
  // A store that has restarted does not know that yet.
  'live.entryState.committed': ({ card, index }, truth) =>
    truth.hasSaved(card, Number(index)) && truth.ever(card, ({ committed }) => committed >= Number(index)),
  // Each store reports at its own time.
  'live.line.behind': ({ card, count }, truth) =>
    truth.between(
      truth.event - LAG_MS * MS,
      truth.event + LAG_MS * MS,
      (then) => count === then.newest - (truth.replica(card)?.last ?? 0),
    ),
  'live.snapshot.short': ({ card, index }, truth) => truth.replica(card)?.first === Number(index) + 1,
  'live.entryState.unknown': ({ card }, truth) => !truth.isRunning(card),
  'live.entryState.missing': ({ card, index }, truth) =>
    (truth.replica(card)?.[truth.isRunning(card) ? 'last' : 'durable'] ?? 0) < Number(index),
  'live.slowDisk': ({ card, delay }, truth) => diskDelay(truth, card) === Number(delay),

  'live.message.row': (said, truth) => {
    const isNamed = ({ key = '', value, rowCount }: Partial<LogEntrySummary> = {}) =>
      rowCount !== undefined
        ? said['row'] === `${rowCount.toLocaleString('en')} rows`
        : areSameText(said['row'], value === undefined ? key : `${key} = ${value}`)
    if (said['sender'] !== undefined) return carries(said, truth) && isNamed(entryOn(said, truth))
    // Inside a store, an entry in the log of any region reads like its envelope.
    return truth.everywhere.some((there) => there.stores.some((id) => isNamed(there.entry(id, Number(said['index'])))))
  },
  'lab.on.lead': (said, truth) => waits(said, truth) && truth.will((then) => then.leads(said['receiver'])),
  'lab.on.snapshot': (said, truth) =>
    waits(said, truth) && truth.will((then) => then.received(said['receiver'], 'InstallSnapshot').length > 0),
  'live.message.entry': carries,
  'live.message.committed': ({ sender, index }, truth) =>
    truth.isPausedAt('raft.announceCommit', sender) &&
    truth.everywhere.some((there) => (there.replica(sender)?.committed ?? 0) >= Number(index)),
  'live.message.first': ({ sender, term }, truth) => truth.actsAsLeader(sender) && truth.replica(sender)?.term === term,
  'live.event.won': ({ store }, truth) => truth.actsAsLeader(store),
  'live.engine.row': ({ value, ...said }, truth) =>
    rowsNamed(said, truth).some((row) => row.value !== undefined && areSameText(value, row.value)),
  'live.engine.noRow': ({ key, card }, truth) => truth.row(key, card).value === undefined,
  'live.engine.locked': ({ card }, truth) => truth.rowNames.some((name) => truth.row(name, card).lock !== undefined),
  'live.message.entries': (said, truth) =>
    waits(said, truth) && truth.leads(said['sender']) && !truth.hasSaved(said['receiver']),
  'live.message.saved': ({ sender, index }, truth) =>
    truth.isPausedAt('raft.ack', sender) && truth.hasSaved(sender, Number(index)),

  'live.suggest.lose': ({ store }, truth) =>
    truth.stores.some((sender) => waits({ sender, receiver: store }, truth)) && !truth.leads(store),
  'live.suggest.kill': leads,
  'live.suggest.isolate': runs,
  'live.action.leadsAlready': ({ card }, truth) => truth.leads(card),
  'live.tool.killLeader': leads,
  'live.tool.killOne': runs,
  'live.tool.isolateOne': runs,
  'live.tool.diskSlow': ({ store }, truth) => diskDelay(truth, store) === 0,
  'live.tool.diskNormal': ({ store }, truth) => diskDelay(truth, store) !== 0,
  'live.loadIs': ({ rate }, truth) => {
    const isOn = hasLoad(truth)
    const isOfLoad = ({ at, entries }: LiveTruth['run']['appends'][number]) =>
      Math.abs(at - truth.event) < 500 * MS && entries.some(({ kind, key }) => kind === 'put' && key?.includes('load-'))
    return rate === 'Off' ? !isOn : isOn && truth.run.appends.some(isOfLoad)
  },

  'live.lesson.number': ({ number, count, lesson }) => number === lesson && count === lessons.length,
  'live.lesson.right': ({ isRight }) => isRight === true,
  'live.lesson.wrong': ({ isRight }) => isRight === false,
})

import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import type { LiveEntries, LiveEntry } from '#app/session/live-entry'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { StepChoices } from '#database/tracing/tracing-views'
import { toApiError, useApiClient } from '../connection/api-client'
import { useOverviewStore } from '../stores/overview-store'
import { useSessionStore } from '../stores/session-store'
import { EMPTY_STORY, isMoving, momentsAfter, withChoices, type Story, type Subject } from './moments'
import { useShownMoment } from './shown-moment'

/** The number of entries after which the page reads the log again, which the program has shortened meanwhile. */
const MAX_ENTRIES = 6_000

/**
 * The program's log, the moments that follow from it, and the one that is shown. Everything on the Live screen derives
 * from that moment, so its parts cannot contradict each other.
 */
export const useLiveStore = defineStore('live', () => {
  const client = useApiClient()
  const overview = useOverviewStore()
  const session = useSessionStore()
  /** The region that the screen shows, whose replicas the connection asks for. */
  const regionId = ref<number>()
  const error = shallowRef<SerializedSandboxError>()
  /** The store to which the user last transferred the leadership, and when. */
  const requestedLeader = shallowRef<{ readonly storeId: number; readonly atMs: number }>()
  const choices = shallowRef<StepChoices>({ keptIds: [], regionId: undefined, inside: undefined })
  const story = shallowRef(EMPTY_STORY)
  let subject: Subject = { regionId: undefined, traceId: undefined, engine: undefined }
  let log: { readonly logId: string; readonly entries: LiveEntry[] } | undefined
  /** The id of the log that the moments follow from. */
  const logId = ref<string>()
  /** The entries that have arrived before the ones that they follow. */
  let earlyEntries: LiveEntries[] = []
  let loadsInFlight = 0
  let hasLooked = false

  /** The story as of its last visible change. */
  const drawnStory = computed<Story>((last) => (last?.moments === story.value.moments ? last : story.value))
  const moments = computed(() => withChoices(drawnStory.value, choices.value, subject).moments)
  const position = useShownMoment(moments, () => [log?.logId, subject.regionId, subject.traceId].join())
  const tell = (start: Story, entries: readonly LiveEntry[]) =>
    entries.reduce((told, entry) => momentsAfter(told, entry, subject), start)

  /** Adds entries to the page's copy of the log. Returns false if earlier ones are missing. */
  function add({ logId: id, after, entries }: LiveEntries): boolean {
    const lastPosition = log?.logId === id ? (log.entries.at(-1)?.position ?? 0) : 0
    if (after > lastPosition) return false
    if (after === 0 && (entries.at(-1)?.position ?? 0) >= lastPosition) {
      log = { logId: id, entries: [...entries] }
      logId.value = id
      story.value = tell(EMPTY_STORY, entries)
      return true
    }
    const newEntries = entries.filter((entry) => entry.position > lastPosition)
    for (const entry of newEntries) log?.entries.push(entry)
    story.value = tell(story.value, newEntries)
    return true
  }

  function receive(entries: LiveEntries): void {
    const isFull = (log?.entries.length ?? 0) > MAX_ENTRIES
    // Only a screen that is in front plays elections in slow motion.
    if (!isFull && add(entries)) return regionId.value === undefined ? position.restore() : position.follow()
    earlyEntries.push(entries)
    if (loadsInFlight === 0) void load('gap')
  }

  /** Reads the entries that the page lacks. Only a `gap` keeps the position, and a `choice` shows a finished request again. */
  async function load(reason: 'gap' | 'choice' | 'return' = 'return'): Promise<void> {
    const known =
      log && log.entries.length <= MAX_ENTRIES
        ? { logId: log.logId, after: log.entries.at(-1)?.position ?? 0 }
        : undefined
    loadsInFlight += 1
    let hasGap = false
    try {
      const entries = await client.inspection.liveLog.query({
        regionId: regionId.value,
        traceId: reason === 'gap' ? undefined : subject.traceId,
        isChosen: reason === 'choice',
        known,
      })
      error.value = undefined
      add(entries)
      if (reason !== 'gap') position.restore()
      for (const early of earlyEntries) if (early.logId === entries.logId && !add(early)) hasGap = true
      position.follow()
    } catch (thrown) {
      error.value = toApiError(thrown)
    }
    earlyEntries = []
    loadsInFlight -= 1
    if (hasGap) await load('gap')
  }

  /** Shows a region and a request. Undefined stops watching, and keeps the moments for the user's return. */
  function look(wanted: Omit<Subject, 'engine'> | undefined): void {
    // The first request after a reload is not a new choice.
    const isChosen = hasLooked && wanted?.traceId !== subject.traceId
    regionId.value = wanted?.regionId
    if (wanted === undefined) return
    hasLooked = true
    if (wanted.regionId !== subject.regionId) requestedLeader.value = undefined
    retell({ ...subject, ...wanted })
    if (isChosen) position.show(undefined)
    void load(isChosen ? 'choice' : 'return')
  }

  function retell(newSubject: Subject): void {
    if (JSON.stringify(newSubject) === JSON.stringify(subject)) return
    subject = newSubject
    story.value = tell(EMPTY_STORY, log?.entries ?? [])
    position.restore()
  }

  watch(
    () => overview.overview?.tiles.find((tile) => tile.regionId === regionId.value),
    (tile) => {
      if (tile !== undefined)
        retell({
          ...subject,
          engine: {
            hasRaft: tile.hasRaft,
            isInMemory: tile.isInMemory === true,
            addedEngine: tile.addedEngine,
            storeIds: tile.storeIds,
          },
        })
    },
    { flush: 'sync' },
  )
  watch(choices, position.follow, { flush: 'sync' })
  watch(
    () => session.generation,
    (_generation, previousGeneration) => {
      if (previousGeneration === 0) return
      log = logId.value = undefined
      story.value = EMPTY_STORY
      void load()
    },
    { flush: 'sync' },
  )

  return {
    ...position,
    logId,
    regionId,
    moments,
    error,
    requestedLeader,
    choices,
    /** Whether the present is shown, or the slow motion of an election during which no lesson has advanced. */
    isAtPresentStep: computed(
      () =>
        position.isNow.value ||
        (position.isFollowing.value && position.shown.value?.lesson === moments.value.at(-1)?.lesson),
    ),
    /** The requests of the log by their trace ids, each with all its stages. */
    requests: computed(() => story.value.requests),
    /** Whether the request is between two steps. */
    isMoving: computed(() => isMoving(story.value)),
    /** The latest state of each replica, with its heartbeats, which are not part of any moment. */
    latestReplicas: computed(() => story.value.state.replicas),
    /** The latest state of the nodes and links, without replicas, which may belong to another region. */
    network: computed(() => ({ ...story.value.state, replicas: new Map() })),
    receive,
    look,
    load,
  }
})

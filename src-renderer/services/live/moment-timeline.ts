import { useTimeoutFn } from '@vueuse/core'
import { computed, ref, shallowRef } from 'vue'
import type { ReplicaEvent } from '#tools/inspection/regions/live-region'
import type { Moment, MomentEvent, MomentState } from './moment'

const RETENTION_MS = 5 * 60_000
const MAX_MOMENTS = 2_000
/** The time after which the screen stops describing the last event, and describes the region's state instead. */
const IDLE_AFTER_MS = 8_000
/** The longest backlog of moments played in slow motion. Several elections in a row would be too much to follow. */
const MAX_SLOW_MOTION_BACKLOG = 50

/** The time for which each election event is shown, in ms. A real election takes only a few ms. */
const slowMotionMsByKind: Readonly<Partial<Record<ReplicaEvent['kind'], number>>> = {
  'votes-requested': 1100,
  'vote-granted': 1100,
  'vote-refused': 1100,
  elected: 800,
}

function slowMotionMs(moment: Moment | undefined): number {
  const trigger = moment?.trigger
  const event = trigger?.kind === 'raft' ? trigger.replica.event : undefined
  // Show this refusal even in a pre-vote, or users would not see why a store with an older log cannot win.
  const isDecisive = event?.kind === 'vote-refused' && event.reason === 'log-behind'
  if (event === undefined || ('isPreVote' in event && event.isPreVote && !isDecisive)) return 0
  return slowMotionMsByKind[event.kind] ?? 0
}

/** The moments of the last five minutes, oldest first. The last one changes until something else happens. */
export class MomentTimeline {
  readonly moments = shallowRef<readonly Moment[]>([])
  readonly #shownId = ref(0)
  /** Whether the newest moment is shown, or will be after the slow motion. */
  readonly isFollowing = ref(true)
  /** The index of the shown moment. If that was dropped, as idle or expired, it is the previous or the first one. */
  readonly #shownIndex = computed(() =>
    Math.max(
      0,
      this.moments.value.findLastIndex(({ id }) => id <= this.#shownId.value),
    ),
  )
  readonly shown = computed(() => this.moments.value[this.#shownIndex.value])
  readonly isNow = computed(() => this.#shownIndex.value >= this.moments.value.length - 1)
  readonly canGoBack = computed(() => this.#shownIndex.value > 0)
  readonly #slowMotionTimer = useTimeoutFn(
    () => this.follow(),
    () => slowMotionMs(this.shown.value),
    { immediate: false },
  )
  readonly #idleTimer
  #lastId = 0

  /** Creates an empty timeline. `onIdle` is called once the newest event has been shown for 8 seconds. */
  constructor(onIdle: () => void) {
    this.#idleTimer = useTimeoutFn(onIdle, IDLE_AFTER_MS, { immediate: false })
  }

  /** Appends a moment at the wall time `atMs`, without showing it, and drops expired moments. */
  push(state: MomentState, trigger: MomentEvent | undefined, atMs: number): void {
    const moments = this.moments.value
    const lastMoment = moments.at(-1)
    // An idle moment is replaced rather than kept.
    const kept = lastMoment?.trigger === undefined ? moments.slice(0, -1) : moments
    this.#lastId += 1
    const moment: Moment = { ...state, id: this.#lastId, atMs: Math.max(atMs, lastMoment?.atMs ?? 0), trigger }
    const firstAt = kept.findIndex((each) => each.atMs > moment.atMs - RETENTION_MS)
    this.moments.value = [...(firstAt < 0 ? [] : kept.slice(Math.max(firstAt, kept.length - MAX_MOMENTS))), moment]
    this.#idleTimer.stop()
  }

  /** Advances towards the newest moment, playing elections in slow motion. */
  follow(): void {
    if (!this.isFollowing.value || this.#slowMotionTimer.isPending.value) return
    if (this.moments.value.length - this.#shownIndex.value > MAX_SLOW_MOTION_BACKLOG) this.#shownId.value = this.#lastId
    for (let nextMoment = this.#nextMoment(); nextMoment !== undefined; nextMoment = this.#nextMoment()) {
      this.#shownId.value = nextMoment.id
      if (slowMotionMs(nextMoment) === 0) continue
      this.#slowMotionTimer.start()
      return
    }
    const kind = this.shown.value?.trigger?.kind
    if ((kind === 'raft' || kind === 'fault') && !this.#idleTimer.isPending.value) this.#idleTimer.start()
  }

  /** Shows the moment with this id; undefined returns to the newest one. */
  show(id: number | undefined): void {
    this.#slowMotionTimer.stop()
    this.#shownId.value = id ?? this.#lastId
    this.isFollowing.value = this.isNow.value
    this.follow()
  }

  /** Moves forward by `steps` moments, or back if `steps` is negative. */
  move(steps: number): void {
    const nextMoment = this.moments.value[this.#shownIndex.value + steps]
    if (nextMoment !== undefined) this.show(nextMoment.id)
  }

  /** Returns the moment after the shown one. It searches by id, because an idle moment may have been dropped. */
  #nextMoment(): Moment | undefined {
    return this.moments.value.find(({ id }) => id > this.#shownId.value)
  }
}

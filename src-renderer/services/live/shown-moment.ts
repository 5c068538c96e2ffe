import { useSessionStorage, useTimeoutFn } from '@vueuse/core'
import { computed, ref, watch, type Ref } from 'vue'
import type { ReplicaEvent } from '#tools/inspection/regions/live-region'
import type { Moment } from './moment'
import { leaderIn, reachesMajority } from './scene'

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

/**
 * Returns the request's ending if an election follows it by itself, because its region had no working leader. A fault, a
 * repair or another request shows that the user has gone on.
 */
function endingBeforeElection(moments: readonly Moment[]): Moment | undefined {
  const lastActionIndex = moments.findLastIndex(({ trigger }) => trigger?.kind === 'fault' || trigger?.kind === 'step')
  return moments.slice(lastActionIndex + 1, -1).find((moment) => {
    if (moment.trigger?.kind !== 'result' || moment.lesson !== undefined) return false
    const leader = leaderIn(moment)
    return moment.replicas.size > 1 && (leader === undefined || !reachesMajority(leader, moment))
  })
}

/**
 * Keeps the position among the moments. It follows the newest one, until the user goes back. It stays at an ending until
 * the user continues.
 * @param subjectKey identifies the log, the region and the request. A position survives a reload with the same ones.
 */
export function useShownMoment(moments: Readonly<Ref<readonly Moment[]>>, subjectKey: () => string) {
  const shownId = ref(0)
  /** The earlier moment that the user has chosen. */
  const saved = useSessionStorage('live-position', { key: '', id: 0 }, { flush: 'sync' })
  /** Whether the newest moment is shown, or will be after the slow motion. */
  const isFollowing = ref(true)
  /** The index of the shown moment. If that was dropped, it is the previous or the first one. */
  const shownIndex = computed(() =>
    Math.max(
      0,
      moments.value.findLastIndex(({ id }) => id <= shownId.value),
    ),
  )
  const shown = computed(() => moments.value[shownIndex.value])
  const isNow = computed(() => shownIndex.value >= moments.value.length - 1)
  /** The ending that stays on the screen, unless the user has passed it. */
  const ending = computed(() => endingBeforeElection(moments.value.slice(shownIndex.value)))
  const isAtEnding = computed(() => isFollowing.value && ending.value?.id === shownId.value)
  watch(isAtEnding, (stays) => (saved.value = { key: stays ? subjectKey() : '', id: shownId.value }), { flush: 'sync' })
  const slowMotion = useTimeoutFn(follow, () => slowMotionMs(shown.value), { immediate: false })
  const newestId = () => moments.value.at(-1)?.id ?? 0

  /** Advances towards the newest moment, playing elections in slow motion. */
  function follow(): void {
    if (!isFollowing.value || slowMotion.isPending.value) return
    const lastId = ending.value?.id ?? newestId()
    const backlog = moments.value.filter(({ id }) => id > shownId.value && id <= lastId)
    const slowMoment =
      backlog.length < MAX_SLOW_MOTION_BACKLOG ? backlog.find((moment) => slowMotionMs(moment) > 0) : undefined
    shownId.value = slowMoment?.id ?? lastId
    if (slowMoment !== undefined) slowMotion.start()
  }

  function goTo(id: number | undefined): void {
    slowMotion.stop()
    shownId.value = id ?? newestId()
    isFollowing.value = isNow.value
  }

  /** Shows the moment with this id; undefined returns to the newest one. */
  function show(id: number | undefined): void {
    goTo(id)
    saved.value = { key: isFollowing.value ? '' : subjectKey(), id: shownId.value }
  }

  return {
    shown,
    isNow,
    isFollowing,
    /** Whether an ending stays on the screen, although more has happened. */
    isAtEnding,
    canGoBack: computed(() => shownIndex.value > 0),
    follow,
    show,
    /** Shows the moment that the user had chosen, or else the newest one, without replaying those in between. */
    restore(): void {
      const { key, id } = saved.value
      if (isAtEnding.value && key === subjectKey()) return
      goTo(key === subjectKey() ? id : undefined)
      isFollowing.value ||= ending.value?.id === shownId.value
    },
    /** Moves forward by `steps` moments, or back if `steps` is negative. */
    move(steps: number): void {
      const nextMoment = moments.value[shownIndex.value + steps]
      if (nextMoment !== undefined) show(nextMoment.id)
    },
  }
}

import { useIntervalFn } from '@vueuse/core'
import { onDeactivated, ref } from 'vue'

const PLAY_MS = 600
const FOLLOW_MS = 300

export interface RunCursor {
  readonly at: () => number
  /** Undefined without a run. */
  readonly range: () => { readonly firstEvent: number; readonly lastEvent: number } | undefined
  /** The events that users can read about, in order. */
  readonly stops: () => readonly number[]
  readonly goTo: (event: number) => void
}

export type Playback = ReturnType<typeof usePlayback>

/** Moves the cursor with keys and buttons. */
export function usePlayback({ at, range, stops, goTo }: RunCursor) {
  function seek(to: number | undefined): void {
    if (to !== undefined) goTo(to)
  }
  const next = () => stops().find((each) => each > at())
  const before = () => stops().findLast((each) => each < at())

  const pace = ref(PLAY_MS)
  const { isActive, pause, resume } = useIntervalFn(
    () => {
      const to = next()
      if (to === undefined) pause()
      else seek(to)
    },
    pace,
    { immediate: false },
  )
  onDeactivated(pause)
  function play(ms: number): void {
    pace.value = ms
    resume()
  }
  /** Plays or pauses. At the end of the run, it plays the run again. */
  function toggle(): void {
    if (isActive.value) return pause()
    if (next() === undefined) replay()
    else play(PLAY_MS)
  }
  function replay(): void {
    seek(range()?.firstEvent)
    play(PLAY_MS)
  }
  /** Quickly plays what came of an action. */
  const follow = () => play(FOLLOW_MS)

  function onKey(key: KeyboardEvent): void {
    const branch = range()
    if (branch === undefined || key.defaultPrevented || key.ctrlKey || key.altKey || key.metaKey) return
    // Space presses a button, which has the focus after a click.
    const others = `input,textarea,[role=menu],[role=tablist]${key.key === ' ' ? ',button' : ''}`
    if (key.target instanceof Element && key.target.closest(others)) return
    const one = (to: number) => Math.min(branch.lastEvent, Math.max(branch.firstEvent, to))
    const moves: Readonly<Record<string, () => void>> = {
      ArrowRight: () => {
        seek(key.shiftKey ? one(at() + 1) : next())
      },
      ArrowLeft: () => {
        seek(key.shiftKey ? one(at() - 1) : before())
      },
      Home: () => {
        seek(branch.firstEvent)
      },
      End: () => {
        seek(branch.lastEvent)
      },
      ' ': toggle,
    }
    const move = moves[key.key]
    if (move === undefined) return
    key.preventDefault()
    move()
  }

  return { isPlaying: isActive, toggle, replay, pause, follow, seek, next, before, onKey }
}

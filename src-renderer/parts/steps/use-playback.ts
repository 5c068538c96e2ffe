import { useIntervalFn } from '@vueuse/core'
import { onDeactivated } from 'vue'
import { handleStepKey } from './step-keys'

const PLAY_INTERVAL_MS = 600

/** The position in a recorded run, which playback reads and moves. */
export interface RunCursor {
  /** Returns the number of the current event. */
  readonly at: () => number
  /** Returns the first and the last event, or undefined if no run is open. */
  readonly range: () => { readonly firstEvent: number; readonly lastEvent: number } | undefined
  /** Returns the notable events at which playback stops, in order. */
  readonly stops: () => readonly number[]
  readonly goTo: (event: number) => void
}

export type Playback = ReturnType<typeof usePlayback>

/** Returns the controls that move the cursor of a run: play, pause, step and seek, by button or key. */
export function usePlayback({ at, range, stops, goTo }: RunCursor) {
  function seek(targetEvent: number | undefined): void {
    if (targetEvent !== undefined) goTo(targetEvent)
  }
  const nextStop = () => stops().find((stop) => stop > at())
  const previousStop = () => stops().findLast((stop) => stop < at())

  const { isActive, pause, resume } = useIntervalFn(
    () => {
      const targetEvent = nextStop()
      if (targetEvent === undefined) pause()
      else seek(targetEvent)
    },
    PLAY_INTERVAL_MS,
    { immediate: false },
  )
  onDeactivated(pause)
  /** Plays or pauses. At the end of the run, it plays the run again. */
  function toggle(): void {
    if (isActive.value) return pause()
    if (nextStop() === undefined) seek(range()?.firstEvent)
    resume()
  }

  function onKey(event: KeyboardEvent): void {
    const eventRange = range()
    if (eventRange === undefined) return
    const { firstEvent, lastEvent } = eventRange
    handleStepKey(event, {
      move(direction) {
        if (event.shiftKey) seek(Math.min(lastEvent, Math.max(firstEvent, at() + direction)))
        else seek(direction > 0 ? nextStop() : previousStop())
      },
      first: () => seek(firstEvent),
      last: () => seek(lastEvent),
      playOrPause: toggle,
    })
  }

  return { isPlaying: isActive, toggle, seek, nextStop, previousStop, onKey }
}

import { timestamp, useIntervalFn } from '@vueuse/core'
import { shallowRef, watch, type Ref } from 'vue'
import { MEASURE_EVERY_MS, RowMeter, type RowCounts, type RowProgress } from '#tools/row-files/common/row-meter'

/** Returns the progress of an import or export, which is measured periodically while it runs. */
export function useRowMeter(isRunning: () => boolean, counts: () => RowCounts): Readonly<Ref<RowProgress | undefined>> {
  const progress = shallowRef<RowProgress>()
  let meter = new RowMeter()
  function measure(): void {
    progress.value = meter.measure(timestamp(), counts())
  }
  const { pause, resume } = useIntervalFn(measure, MEASURE_EVERY_MS, { immediate: false, immediateCallback: true })
  watch(isRunning, (isNowRunning) => {
    meter = new RowMeter()
    if (isNowRunning) resume()
    else pause()
  })
  return progress
}

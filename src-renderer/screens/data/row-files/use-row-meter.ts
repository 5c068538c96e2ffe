import { timestamp, useIntervalFn } from '@vueuse/core'
import type { Ref } from 'vue'
import { shallowRef, watch } from 'vue'
import type { RowCounts, RowProgress } from '../../../../src-main/tools/inspection/row-files/common/row-meter'
import { MEASURE_EVERY_MS, RowMeter } from '../../../../src-main/tools/inspection/row-files/common/row-meter'

/** Measures an import or export while it runs. */
export function useRowMeter(isRunning: () => boolean, counts: () => RowCounts): Readonly<Ref<RowProgress | undefined>> {
  const progress = shallowRef<RowProgress>()
  let meter = new RowMeter()
  function measure(): void {
    progress.value = meter.measure(timestamp(), counts())
  }
  const { pause, resume } = useIntervalFn(measure, MEASURE_EVERY_MS, { immediate: false, immediateCallback: true })
  watch(isRunning, (runs) => {
    meter = new RowMeter()
    if (runs) resume()
    else pause()
  })
  return progress
}

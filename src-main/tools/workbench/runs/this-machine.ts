import { descendantUsage } from '#base/env/real'
import { text } from '#locales/tools/workbench-text'
import { findProcessLeak } from './find-process-leak'
import { findRetainedMemory } from './find-retained-memory'
import { MachineMeter } from './machine-meter'
import type { MachineMeasurements } from './resources'

/** Takes real measurements from the operating system and from Node. */
export const thisMachine: MachineMeasurements = {
  meter: (disk, directory) => new MachineMeter(disk, directory),
  findMemoryLeak: (context) => (context.isExecutable ? findProcessLeak(context) : findRetainedMemory(context)),
  async describeUnmeasurable(isExecutable) {
    const processUsage = await descendantUsage()
    return [
      ...(processUsage === undefined && isExecutable ? [text('engines.memoryNotMeasured')] : []),
      ...(processUsage?.openFiles === undefined ? [text('engines.filesNotCounted')] : []),
    ]
  },
}

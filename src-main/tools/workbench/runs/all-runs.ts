import { injectedFaults } from './faults/injected-faults'
import { recordedPowerLoss } from './faults/recorded-power-loss'
import { resourcesRun } from './resources'
import { skipUnlessDurable, type RunContext, type Runs } from './run'
import { simulatedRuns } from './simulated-runs'
import { thisMachine } from './this-machine'

const needsStrace = ({ engine }: RunContext) => !engine.usesDisk && skipUnlessDurable(engine) === undefined

/**
 * The implementation of each run. A durable engine that bypasses the simulated disk gets its power losses and disk
 * faults through strace.
 */
export const runs: Runs = {
  ...simulatedRuns,
  'power-loss': (context) => (needsStrace(context) ? recordedPowerLoss : simulatedRuns['power-loss'])(context),
  'disk-faults': (context) => (needsStrace(context) ? injectedFaults : simulatedRuns['disk-faults'])(context),
  resources: resourcesRun(thisMachine),
}

import type { RunName, TestedEngineView } from './run-events'

/** Whether the engine makes the mistakes of this run in a process that strace traces, to which no debugger can attach. */
export const failsUnderStrace = (run: RunName | undefined, engine: TestedEngineView | undefined): boolean =>
  run === 'disk-faults' && engine?.usesDisk === false

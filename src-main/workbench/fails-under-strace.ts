import type { RunName, TestedEngineView } from './run-events'

/** Whether the failures of this run happen in a process under strace, to which no debugger can attach. */
export const failsUnderStrace = (run: RunName | undefined, engine: TestedEngineView | undefined): boolean =>
  run === 'disk-faults' && engine?.usesDisk === false

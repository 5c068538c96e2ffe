/** Errors about traces, breakpoints and paused requests. */
export const en = {
  noTrace: 'The trace {trace} does not exist, or was removed to make room for newer ones.',
  noStage: 'The trace {trace} has no stage {stage}.',
  notPaused: 'This operation is no longer paused.',
  onlyMessages: 'Only a message can be lost, delayed or delivered twice. At {stage}, the operation can only resume.',
  noBreakpoint: 'There is no breakpoint {breakpoint}. It may have been removed.',
  condition: 'The condition "{condition}" is not valid. {problem}.',
  hitCount: 'The hit count cannot be {count}.',
  otherVersion: 'The node uses version {node} of the tracing protocol, not {client}.',
} as const

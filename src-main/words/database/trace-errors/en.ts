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
  endsAtCoordinators: 'Only coordinators receive this request. Stores receive {operation} for each region.',
  neverThere: '{operation} never reaches {stage}.',
  wrongCount: 'Enter a whole number, 1 or more.',
  expected: {
    name: 'Character {column}: a name is expected, such as index, node or key',
    comparison: 'Character {column}: a comparison is expected, such as == or startsWith',
    value: 'Character {column}: a number or a text in quotes is expected',
    text: 'Character {column}: startsWith needs a text in quotes',
    parenthesis: 'Character {column}: the parenthesis is not closed',
    sign: 'Character {column}: this cannot be read',
    end: 'Character {column}: what follows cannot be read; join comparisons with && or with two vertical bars',
  },
} as const

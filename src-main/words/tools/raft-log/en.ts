/** Logs of real runs of a user's Raft (`own-raft/log`). */
export const en = {
  bad: {
    line: 'Line {line} of the log: {problem}',
    json: 'it names an event, but is not valid JSON. Print each event with one call, so that threads do not mix their lines: {content}',
    event: 'there is no event “{event}”. The events are {known}.',
    field: '“{field}” is missing or not valid. The line must look like {form}',
    first:
      'the first entry has the index {index}, but “log” must begin with entry {expected}. If the entries before it are in a snapshot, add “snapshot”: the index and term of the last one.',
    back: 'the time of {node} is much earlier than in line {before}. The clock must continue after a restart. If a new test begins here, print a line “=== RUN NAME” before it.',
    nodes: 'a log can have at most {most} nodes, but this one has {names}.',
    long: 'a log can have at most {most} events. Leave out heartbeats, or the end.',
    id: 'line {before} has another request with the same id. Give each request its own id.',
    empty: 'This log has no events. An event is a line such as {form}',
  },
  closed: 'The log file of this link is no longer open.',
  openAgain: 'Open the file again.',
  read: '{count} event | {count} events',
  skipped: '{count} other line skipped | {count} other lines skipped',
  noReads: 'not checked: the log has no reads',
  pasted: 'Your log',
  step: {
    begins: 'The log of {count} node begins | The log of {count} nodes begins',
    starts: '{node} starts',
    stops: '{node} stops',
    does: '{node} {effects}',
    shows: '{node} shows its state',
    answers: '{node} answers a request that is not in the log',
  },
  notOnMajority:
    '{node} commits entry {index}, but no majority shows it: even a second later, it is missing on {lacking}. This assumes that the clocks of the nodes agree.',
  ifComplete: 'This assumes that the log has all writes, and that the clocks of the nodes agree.',
  note: {
    parallel:
      'Tests ran in parallel, so this run may contain lines from another test. Print with t.Log, or use “go test -v -parallel 1”.',
    termBack:
      'The term of {node} goes back in line {line}. If a new test begins there, use “go test -v”, or print a line “=== RUN NAME” before each test.',
    cut: 'Line {line} was skipped: the file ends before this event is complete.',
    clocks:
      'The clocks differ by at least {ms} ms: a message arrives before it is sent. The checks allow for twice that.',
    undecided:
      'The answers for {count} key were not checked: too many requests overlap. | The answers for {count} keys were not checked: too many requests overlap.',
    noReads: 'The log has no answered reads, so answers to clients were not checked.',
    fields: 'No node shows {fields}, so the rules that need this were not checked.',
  },
} as const

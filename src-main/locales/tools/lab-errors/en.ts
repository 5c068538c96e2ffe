/** Errors about lessons, and about runs of the Lab and of the Workbench. */
export const en = {
  noLesson: 'There is no lesson {lesson}.',
  notWaiting: 'No lesson is waiting for you.',
  lessonStopped: 'The lesson was stopped.',

  // Why a lesson failed.
  noLeader: 'The stores have not chosen a leader.',
  notCaughtUp: 'Not all stores of the region are up to date.',
  notPaused: 'The request is no longer paused, so the lesson cannot continue from here.',
  unexpectedOutcome: 'The request ended differently than this lesson expects.',
  unexpectedValue: 'The row does not have the value that this lesson expects.',
  noFiles: 'This lesson needs a cluster that stores its rows with RocksDB.',
  otherRun: 'Another run was opened in the Lab, so the lesson cannot continue.',
  changedByUser:
    'You have changed the cluster, so the lesson no longer describes it. Explore it as you like, or start again.',
  notAnswered: 'The cluster did not answer in time.',
  other: 'The cluster did not behave as this lesson expects.',

  // The text of a run.
  tooMuchData: 'A run can create {regions} regions, and write {vectors} vectors. Use smaller numbers.',
  tooLongValues: 'All values of a run together can have {size} MiB. Use fewer or shorter values.',
  tooMany: 'A run can have {actions} actions and {branches} branches.',
  runEmpty: 'The run is empty. "`dingo-sandbox lab search`" prints one only if a check fails.',
  noSeed: 'The run has no seed. Begin it with "{first}" and "seed WORD".',
  repeated: 'The run already has a line "{word}". Remove one of them.',
  lateSetting: 'The setting "{word}" must come before the first action.',
  branchExists: 'The run already has a branch "{branch}". Choose another name.',
  wrongOrder: '{position} is before {previous}. Write the actions in the order of their events and times.',
  noSuchNode: 'A cluster {size} does not have this node. Name another node, or enlarge the cluster.',
  tooManySettings: 'A run can have {count} settings.',
  engineNotAdded: 'The run has no Engine {name}. Put the line "added-engine {name}" before this one.',

  // A user's engines.
  engineNotGiven: 'This run needs the engine {name}, whose code is not part of a run.',
  giveEngine: 'If you trust that engine, repeat the command, or start the program, with "{option} MODULE".',
  noEnginesInBrowser:
    'This run needs an engine of your own, which the website cannot load. Open it in the installed program.',
  notRepeated: 'Seed {seed} fails, but takes another course when it is repeated. The failure: {reason}',
  makeRepeatable:
    'Keep no state in the module of the engine, and let neither the time nor random numbers decide what it does.',
  notPersistent:
    'The Engine {name} is not persistent, so each restart would count as a loss of rows. Test it with "engine test".',
  needsSyncWrites:
    'The Engine {name} has no Raft log, so a crash would lose rows unless the raw engine has "syncWrites". Omit --engine, or name one that has.',
  notSimulated: {
    refused: 'The engine {engine} cannot be simulated: {reason}',
    advice: 'A run repeats only with "memory", or with a module that waits for nothing but the Disk that it is given.',
    executable: 'it is an executable, which uses real files.',
    native: 'it is native code, which uses real files.',
    uses: '{line} uses {name}.',
    waits: 'it waits for something outside the simulation, such as a real file, a timer or native code.',
    noFiles: 'it has saved nothing on its Disk.',
    fails: 'it fails on a simulated Disk. {reason}',
  },

  // A link.
  linkDamaged: 'The link is incomplete or damaged.',
  linkedScreen: 'This version has no screen "{screen}".',
  linkWithoutRun: 'The link does not contain the run, perhaps because it was too long.',
  linkTooLong: 'The run is too long for a link.',

  // An open run.
  isOver: 'It is too late to change anything at event {event}: a rule is broken, or the final checks have begun.',
  noBranch: 'This run has no branch "{branch}". It may have been removed.',
  noEvent: 'The branch "{branch}" has only the events {first} to {last}.',
  simulating: 'The branch "{branch}" is still being simulated. Wait until it is done.',
  noViolation: 'This branch breaks no rule, so it cannot be shortened. Choose one that does.',
  noRun: 'No run is open in the Lab.',
  skipped: 'The fault was skipped, because it is not possible at the moment.',
  noNodeNow: 'There is no {node} at the moment.',
} as const

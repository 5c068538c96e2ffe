/** The errors of Engines that users add to a store. */
export const en = {
  notRaw:
    'it is an Engine, not a raw engine. Add it to a cluster with "cluster --add-engine FILE", or test it with "engine test ENGINE".',
  notUpper:
    'its default export must have "name" and "createEngine". "`dingo-sandbox engine new --upper`" writes an example. For a raw engine, use --engine.',
  invalidName:
    'The name of an Engine must begin with a letter, have at most 32 letters, digits, "-" and "_", and differ from the built-in names.',
  nameTaken: 'another Engine is also named {name}. Rename one of them.',
  stillLoading: 'its import has not ended after {seconds} seconds.',
  blocked: 'An Engine has blocked its store for {seconds} seconds ({line}), so the store starts again without it.',
  foreignKey:
    'The store refuses a batch whose {kind} in the column family {columnFamily} reaches keys outside the regions of this Engine.',
  closesRawEngine: 'An Engine must not close the raw engine, because all engines of the store share it.',
  onNoStore: 'No store has the Engine {name}. Start the cluster with --add-engine and its file.',
  noReplication: 'The Engine {name} has no replication. Ask for STORE_ENG_MONO_STORE and one replica.',
  noTransactions: 'The Engine {name} has no transactions. Choose another engine, or give it the part "transactions".',
  notLoaded: 'The Engine {name} is not loaded, so its tables cannot be used. Their rows are kept.',
  addAgain: 'Start the cluster with --add-engine and its file.',
  failed: 'The Engine {name} has failed: {reason}.',
  regionFailed: 'The Engine {name} has failed in region {region}: {reason}.',
  correctIt: 'Correct the engine, and restart the store or the cluster.',
  refused: 'The Engine {name} refuses this request.',
  atLine: '{cause} ({line})',
  threw: '{method} threw "{error}"',
  uncaught: 'no "await" or "catch" received "{error}"',
  silent: '{method} has not answered for {seconds} seconds',
  wrongType: '{method} did not return what its type declares',
  noMethods: 'the result of createEngine lacks {methods}',
  replicates: 'it has "replication", which only the store may have. For replicas, use createRaftKvEngine',
  withoutRaft: 'it exports "replicated: true", but createEngine does not call createRaftKvEngine',
  notDeclaredReplicated: 'createRaftKvEngine needs "replicated: true" beside the name of the Engine.',
  needsReplication: 'The Engine {name} is replicated. Ask for STORE_ENG_RAFT_STORE.',
  notOnStore: 'it does not have the Engine {name}',
  nowReplicated: 'This table was created before the Engine {name} had "replicated: true".',
  noLongerReplicated: 'This table was created while the Engine {name} had "replicated: true".',
} as const

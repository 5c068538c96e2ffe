/** Why stages of traced requests happen. `to`, `from`, `peer` and `storeId` are nodes. */
export const en = {
  client: {
    routed: {
      cache: 'The client remembers that region {region} (epoch {epoch}) has the key, and asks {address}.',
      coordinators:
        'The coordinators answered that region {region} (epoch {epoch}) has the key. The client asks {address}.',
      again:
        'The client tries again: attempt {attempt}, at {address}, for region {region} (epoch {epoch}). Result of the previous attempt: {reason}',
    },
    askCoordinator: 'Only the coordinators change the list of tables, so the client asks their leader about {table}.',
    tableDone: 'The coordinators report that the work on all regions of the table is done, and the client returns.',
    answered: 'The region answered, and the client returns the result.',
    unknown: 'The client does not know whether the request had an effect. {reason}',
    failed: 'The request failed: {reason}',
  },
  coordinator: {
    validate: 'A client called {method}. The leader of the coordinators checks the request against the metadata.',
    plan: 'Each partition becomes a region. Its replicas go to the running stores with the fewest regions.',
    commit:
      'The coordinators commit the change in their own Raft group, together with the job that lists the commands for the stores.',
    committed:
      'The coordinators committed the change in their own Raft group. Commands for the stores in its job: {commands}.',
    push: 'The job sends {command} for region {regionId} to {storeId} until the store accepts it.',
    applyReport:
      'A store has reported the change. The coordinators update all regions concerned in one step, so the region map never has a gap.',
    leaderReported: '{storeId} has reported that it leads region {regionId}. From now on, clients can use the region.',
    deletionReported:
      '{storeId} has reported that its replica of region {regionId} is deleted. More than half of the stores must do so.',
    decideMerge:
      'Every replica of the source has reported that it accepts no more requests. The coordinators save the decision to merge. From now on, it cannot be cancelled.',
    giveUpJob: 'The job ends before its change is complete: {status}.',
    finishJob: 'The stores have reported the result of the last command, so the job ends: {status}.',
  },
  service: {
    validate: 'A client called {method} for region {regionId}. The store first checks the request.',
    respond: 'The store sends the response. The request spent {totalMs} ms of its total time in this store.',
    respondError: 'The store answers with an error after {totalMs} ms: {reason}',
  },
  storage: {
    write: 'Storage passes the change to the engine of the region: {engine}.',
    read: 'The definition of the region names the engine to read from: {engine}.',
    writeCallback: 'The engine reports that the write is applied on this node, or why it failed.',
  },
  region: {
    cancelMerge: 'The coordinators have cancelled the merge, so region {regionId} must accept requests again.',
    step: 'The coordinators sent {command} for region {regionId}. Each step begins when the previous one is durable.',
    change: {
      split:
        'The new region {childId} gets the keys before the split key. All replicas apply the same log entry, so they split at the same place.',
      freeze: 'The region accepts no more requests, because region {targetId} is about to take over its keys.',
      unfreeze: 'The merge was cancelled, so the region accepts requests again.',
      merge:
        'No replica of region {sourceId} accepts requests any more, so this region can take over its keys. No data moves.',
    },
    peersChanged:
      'Each store records the new members with a greater conf_version, so that it recognises outdated requests.',
    reportChange: 'Region {regionId} has changed on this store, which reports it to the coordinators at once.',
    removeSource:
      'Another region has the keys of region {regionId}, so its replica and its log are removed. The data stays.',
    startChild: 'The record of region {regionId} is on disk, and its data is already here. Now its replica can start.',
    campaign:
      'The leader of the old region also campaigns in region {regionId}, so clients need not wait for an election timeout.',
  },
  engine: {
    asyncWrite:
      'The write becomes one command for region {regionId}, with the epoch that the client knows and a new, higher timestamp.',
    added: 'The store calls {method} of the Engine {engine}, whose own code decides what happens next.',
    custom: 'The Engine {engine} marks the stage {name} in its own code.',
    route: 'Each region has its own Raft group. The command goes to this store’s replica in group {regionId}.',
    newReader: {
      'read-index':
        'The leader asked a majority whether it still leads, and waited until all confirmed writes were applied.',
      lease:
        'The leader has a lease: until it ends, its followers elect no other leader. So no message is needed. Without a lease, the leader asks a majority.',
      leader: 'The store did not prove that it still leads. If another leader was elected, the answer may be old.',
      local: 'Any replica answers with the data that it has applied. The answer may be old.',
      'only-replica': 'The region has only one replica, which has all confirmed writes.',
    },
    get: 'The raw engine stores each version of a key, newest first. The read takes the newest version up to its own timestamp.',
    getTransactional:
      'The read first looks for a lock on the key. Without one, it takes the newest version that was committed before its transaction began.',
    rawWrite:
      'The data and the applied index are written in one batch, so they agree after a crash. Log entries in the batch: {entries}.',
    rawWriteAlone:
      'The region has one replica and no Raft log, so the data goes directly to the raw engine. Writes in the batch: {changes}.',
    rawWriteRegions:
      'The records of all regions that change are in one batch with the applied index, so a crash cannot leave half of the change.',
    columnFamily: 'Operations in the batch for the column family {family}: {operations}.',
  },
  closure: { run: 'The write is applied on this node, so the waiting request continues.' },
  raft: {
    changeMembers:
      'A log entry changes the members. If more than one vote changes, it needs a majority of the old voters and a majority of the new ones.',
    leaveJoint:
      'Since the change of voters, each entry has needed a majority of the old voters and one of the new voters. This entry ends that: then only the new voters count.',
    confirmMembers:
      'The members stay the same. A store that accepts this entry knows that the changes before it are committed, so the stores can delete removed replicas.',
    catchUp: 'A new member gets a vote only when it has nearly all data. Entries still missing: {entries}.',
    handOver:
      'The leader accepts no more writes and waits until {storeId} has all entries. Then it asks that store to start an election at once.',
    sendSnapshot:
      'The log no longer has its first entries, so {to} gets a snapshot. The file has already arrived; this message allows {to} to install it.',
    receiveSnapshot: 'The snapshot from {from} is complete. It replaces the log of this node.',
    askToLead: '{to} has all entries, so the leader asks it to start an election at once.',
    campaign: '{from} hands over its leadership, so this node asks for votes without waiting for a timeout.',
    propose: 'Only the leader may add a command to the log. It gives the command the next index.',
    send: 'The leader sends the entry to {to} before it saves the entry to its own disk.',
    receive:
      'The previous entry (index {index}, term {term}) must also be in this log. Otherwise, the follower rejects the message.',
    announceCommit:
      'The follower {to} may apply the entries up to index {index} only when it knows that they are committed.',
    ack: 'The log is durable up to index {index}, and the follower confirms this to the leader, {to}.',
    commit:
      'A majority has index {index} on disk, and the entry is of the leader’s own term {term}. It can no longer be lost (Raft paper, section 5.4.2).',
    commitEarlier:
      'Entry {index} is from the earlier term {term}, so its copies do not count. A majority has entry {ownIndex} of the leader’s own term {ownTerm}, which commits all entries before it (Raft paper, section 5.4.2).',
    message: 'A message of type {type} between this node and {peer}. It belongs to no request.',
  },
  snapshot: {
    save: 'A new member starts from a snapshot. The leader saves one that names the current members.',
    install:
      'The snapshot contains the range, the epoch, the members and all rows of the region. It replaces the data of this replica.',
  },
  log: {
    append: 'The log takes the entry at index {index}. Until the next sync, a crash may lose it.',
    record: 'The entry becomes a record of {bytes} bytes: a header with term, index and checksums, then the command.',
    sync: 'The node may confirm the entry only when it would survive a loss of power.',
  },
  stateMachine: {
    apply: 'Everything up to index {index} is committed, so the state machine applies it in log order.',
  },
} as const

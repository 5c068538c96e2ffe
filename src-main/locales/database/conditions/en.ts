/** States of a whole cluster in which its nodes and regions look healthy. Titles have no full stop. */
export const en = {
  seenSince: 'Seen since {time}.',
  seenAt: 'Seen at {time}; the cluster does not report when it began.',
  reason: '{Store store} reports: “{reason}”.',
  nodeReason: '{node} reports: “{reason}”',
  'node-damaged': {
    title: '{nodes} has damaged files | {nodes} have damaged files',
    effect: 'Requests that need the damaged data fail there. A damaged node gives up its leaderships where it can.',
    advice:
      'Check the disk. A store copies its data from the others by itself, as soon as each of its regions has a majority without it. For a coordinator, stop it, move its folder away and start it again, if two others are running. If the node has the only copy, export the tables that are still readable, and restore its folder from a backup. Without a backup, import the exports into a new cluster. With LevelDB, you can instead accept that some rows are missing or have older values: delete known-damage.json in the folder of the node, and restart it.',
  },
  'node-failed': {
    title: 'A part of {nodes} has stopped | Parts of {nodes} have stopped',
    effect: 'The node still answers, but at least one of its replicas does not work.',
    advice: 'Remove the cause, then restart the node.',
  },
  'node-disk-hangs': {
    title: 'The disk of {nodes} hangs | The disks of {nodes} hang',
    effect: 'The node takes no part in Raft until its disk answers. Other replicas continue where they are a majority.',
    advice: "Check that disk and the system's log. The node rejoins by itself when the disk answers again.",
  },
  'node-disk-slow': {
    title: 'The disk of {nodes} is slow | The disks of {nodes} are slow',
    effect: 'Requests that need this node may time out.',
    advice: 'Check that disk, and what else uses it. This warning clears 30 seconds after the last slow operation.',
  },
  'node-links-slow': {
    title: 'The followers of {nodes} answer slowly',
    effect: 'Requests to such a leader take seconds, and may time out.',
    advice:
      'Check the network between this node and the others. This warning clears 30 seconds after the last slow answer.',
  },
  'node-cut-off': {
    title:
      '{nodes} is running, but cut off from the coordinators | {nodes} are running, but cut off from the coordinators',
    effect: 'Such a store gets no timestamps. Writes fail in any region that it leads and has not handed over.',
    advice: 'Check the network and the firewalls between the store and the leading coordinator, in both directions.',
  },
  'node-refuses-version': {
    title: '{nodes} refuses a node of another version | {nodes} refuse nodes of another version',
    effect: 'Nodes of different versions exchange no Raft messages, so their replicas seem to be down.',
    advice:
      'Run the same version of this program on all nodes. They can keep their data. This error then clears within 30 seconds.',
  },
  'node-refuses-cluster': {
    title: '{nodes} has met another cluster | {nodes} have met another cluster',
    effect:
      'A node or a client of another cluster uses the same address. Calls between the clusters are refused, so no data has changed.',
    advice:
      'Close any shell or connection that is left from the other cluster. If both clusters run, stop one, or start it on other ports with --base-port. For nodes that are started by hand, check clusterId and the addresses. This warning clears 30 seconds after the last refusal.',
  },
  'node-outdated': {
    title: 'The folder of {nodes} is older than its last run | The folders of {nodes} are older than their last runs',
    effect:
      'Such a node has forgotten writes, so it does not vote. Requests fail where the other nodes are no majority. All files are kept.',
    advice:
      'Start any nodes that are down, and check the network. If all nodes reach each other and this error stays, stop the cluster, and put the newest folders back; the nodes then warn once more of an older copy. If those are gone, delete the file outdated.json in the folders of just enough restored nodes for a majority. With three replicas, that is one node: two could outvote the newer one. The newer node then leads, and writes that it lacks are lost. Regions that were created after the backup still have no majority.',
  },
  'node-was-outdated': {
    title:
      '{nodes} has started from an older copy of its folder | {nodes} have started from older copies of their folders',
    effect: 'Where other nodes have newer data, they send it. The node has kept a copy of its old files.',
    advice: 'If no other problem is listed, delete the folder with the old files to clear this warning.',
  },
  'node-diverged': {
    title: '{nodes} may have the only copy of committed writes | {nodes} may have the only copy of committed writes',
    effect:
      'Another node has probably forgotten them in a restore of its folder, and the cluster has continued without them. The replicas that differ take no part in Raft, and are never overwritten or deleted.',
    advice:
      'No command can join the two histories. If different rows are also reported, read that advice first. Export the tables, stop the nodes, and copy their folders. If you still have the newest folder of the restored node, you can put it back. Then keep the two of three nodes that agree: delete diverged.json in their folders, and move the third folder away. That gives up the writes which only the third node has, including its tables without other replicas.',
  },
  'node-errors': {
    title: '{nodes} has had errors in the last five minutes | {nodes} have had errors in the last five minutes',
    effect: 'Requests or work in the background have failed there.',
    advice: 'Check the disk and the messages of the node. This warning ends five minutes after the last error.',
  },
  'node-internal-error': {
    title: '{nodes} has had an internal error | {nodes} have had internal errors',
    effect: 'A defect of this program has made requests or work in the background fail there.',
    advice: 'Copy the error and the messages of the node into a bug report. No command repairs the defect.',
  },
  'node-lost-writes': {
    title: '{nodes} has lost writes in a damaged log | {nodes} have lost writes in damaged logs',
    effect:
      'Tables without another copy may have lost acknowledged rows, or reverted to old values. Raft repairs the other tables.',
    advice:
      'Check the disk. If you have the rows of the listed tables elsewhere, import them into new tables. Then delete the folder with the old files to clear this error.',
  },
  'node-engine-failed': {
    title: 'An added Engine does not work on {nodes} | Added Engines do not work on {nodes}',
    effect: 'Requests fail in the affected regions of that Engine. Their rows are kept, and other tables work.',
    advice: 'Correct or restore the file of the Engine. Then start the cluster again, with --add-engine and that file.',
  },
  'node-recovered': {
    title: '{nodes} has found a damaged log | {nodes} have found damaged logs',
    effect: 'The raw engine has lost its last writes, and Raft replays them.',
    advice: 'Check the disk. Then delete the folder with the old files to clear this warning.',
  },
  'node-unchecked': {
    title: '{nodes} does not know whether it has lost writes | {nodes} do not know whether they have lost writes',
    effect: 'The store did not stop cleanly, and its raw engine may skip a damaged log without an error.',
    advice: 'Check the latest rows of the listed tables. Then stop and start the store to clear this warning.',
  },
  'node-restored': {
    title: '{nodes} has set damaged files aside | {nodes} have set damaged files aside',
    effect: 'The other stores have all the data, and send it a new copy.',
    advice: 'Check the disk. Then delete the folder with the old files to clear this warning.',
  },
  readOnly: {
    disk: 'The whole cluster refuses writes, because {store stores} is short of disk space | The whole cluster refuses writes, because {stores stores} are short of disk space',
    memory:
      'The whole cluster refuses writes, because {store stores} is short of memory | The whole cluster refuses writes, because {stores stores} are short of memory',
    other:
      'The whole cluster refuses writes because of {store stores} | The whole cluster refuses writes because of {stores stores}',
    unknown: 'The whole cluster refuses writes',
    effect: 'Reads still work.',
    reason: 'The coordinators report: “{reason}”.',
    freeDisk: 'Free up disk space on each affected store, or enlarge its disk. By default, DingoDB needs 5% free.',
    freeMemory: 'Free up memory on the machine of each affected store. By default, DingoDB needs 10% available.',
    lookAtStores: 'Check the disks and the memory of the stores.',
    resumes: 'Writes then resume by themselves, within about a minute.',
  },
  lostMajority:
    'If a node was started with the wrong folder, start it with its own. If the data is lost, no command repairs this, and waiting does not help. Export the tables that still work, and copy the folders of the other nodes elsewhere, because they may have the only copy. Then restore all nodes from the same backup, which loses the writes after it.',
  undoInClient: 'No command of this program changes this setting. Undo it with the client that has called {method}.',
  forced: {
    title: 'The whole cluster refuses writes, because an operator has made it read-only',
    reason: 'The reason given is “{reason}”.',
    advice: "Ask whether this is still needed. To allow writes again, use DingoDB's own tool: {command}",
  },
  storesAlone: {
    title: 'Reading from the stores alone.',
    unknown: 'Column types, jobs and some regions may be unknown, and rows are not one snapshot.',
    connect: "For the full view, connect with a coordinator's address.",
  },
  outage: {
    hanging:
      'The coordinators cannot work, and the disk of {nodes} hangs | The coordinators cannot work, and the disks of {nodes} hang',
    noMajority: 'The coordinators have lost their majority',
    noLeader: 'The coordinators have no leader',
    noAnswer: 'No coordinator answers',
    answering: '{nodes} answers. | {nodes} answer.',
    silent: '{nodes} does not answer. | {nodes} do not answer.',
    foreign: 'Another cluster has taken the address {nodes}. | Another cluster has taken the addresses {nodes}.',
    stopForeign: 'Stop the other cluster first.',
    empty: '{nodes} lacks its data, and cannot vote. | {nodes} lack their data, and cannot vote.',
    claimant: '{address} still says that it leads, but it cannot save any change.',
    effect:
      'New transactions fail because they get no timestamps. Other writes can fail, too. Tables cannot be created, and regions cannot split or move.',
    noLookups: 'Clients cannot look up regions.',
    ifDown: 'If all coordinators are down, new transactions fail, and clients cannot look up regions or create tables.',
    unknown: 'The current state of the stores and regions is unknown.',
    start: 'Start or resume the coordinators that do not answer, and check their logs. More than half must be running.',
    connect:
      'Check that more than half of the coordinators are running and can reach each other at their Raft addresses.',
    reach: 'Start the coordinators. If they are running, check the addresses and the network from this machine.',
    onlyStores: 'Of the given nodes, only stores answer',
    roleUnknown: 'A node that does not answer can be a coordinator or a store.',
    reachNodes: 'Start the nodes that do not answer. If they are running, check their addresses and the network.',
    nameAll: 'To see which ones are down, give the addresses of all coordinators.',
  },
  timestamps: {
    ahead: 'Timestamps are {minutes} min ahead of the clock of the coordinators',
    aheadEffect: 'New versions of rows show times in the future, and a read as of a time does not find them.',
    aheadAdvice:
      'Check the clocks of all coordinators. No command sets timestamps back. They slow down until the clock has caught up, which takes at least as long as they are ahead.',
    stalled: 'The timestamps of the coordinators do not advance',
    last: 'The newest one is from {time}.',
    none: 'No coordinator hands out timestamps',
    effect: 'New transactions wait or fail, and so can other writes.',
    advice:
      'Timestamps have a Raft group of their own. Check that a majority of the coordinators are running and can reach each other, and that their disks and clocks work.',
  },
  job: {
    failing: 'Job {job} ({name}) of region {region} keeps failing',
    overdue: 'Job {job} ({name}) of region {region} has not ended after {minutes} minutes',
    effect: 'Until it ends, it can block splits, merges and moves of the region.',
    others: '{count} more job is stuck. | {count} more jobs are stuck.',
    removeCause: 'Look for the cause in the log of {store store}.',
    startStore: 'Start {store store}, which the job waits for.',
    leftStore: 'The job waits for {store store}, which was drained or removed.',
    noCancel: 'No command can cancel this job. It continues when the cause is removed.',
    readLogs: "Check in the logs of the region's stores whether the job is making progress.",
    cancel: 'If the job cannot succeed, run "{command}".',
    cancelInWindow:
      'If the job cannot succeed, open it and cancel it. A read-only connection must allow changes first.',
  },
  backup: {
    none: 'No backup or restore is running.',
    unknown: 'First check that no backup or restore is running.',
    wait: {
      backup: 'Wait until the backup “{name}” has finished. It then switches this back on.',
      restore: 'Wait until the restore “{name}” has finished. It then switches this back on.',
    },
  },
  switches: {
    title: 'Automatic {work} is switched off | Automatic {work} are switched off',
    name: {
      split: 'splitting',
      merge: 'merging',
      balanceLeaders: 'leader balancing',
      balanceRegions: 'replica balancing',
    },
    and: '{first} and {rest}',
    comma: '{first}, {rest}',
    effect: {
      split: 'Regions grow without limit.',
      merge: 'Small regions accumulate.',
      balanceLeaders: 'A few stores can end up with most of the requests.',
      balanceRegions: 'Stores can fill up unevenly.',
    },
    offOn: 'Automatic {work} is off on {count} node: {nodes}. | Automatic {work} is off on {count} nodes: {nodes}.',
    severalOffOn:
      'Automatic {work} are off on {count} node: {nodes}. | Automatic {work} are off on {count} nodes: {nodes}.',
    startSplits:
      "To switch splitting and merging on, use the method EnableSplitAndMerge of DingoDB's tool dingodb_br. If a node was started with them off, change its configuration and restart it.",
    startBalancing: "To switch balancing on, use the method EnableBalance of DingoDB's tool dingodb_br.",
  },
  gc: {
    during: {
      backup: 'Garbage collection is switched off while the backup “{name}” is running',
      restore: 'Garbage collection is switched off while the restore “{name}” is running',
    },
    startNow: "No backup or restore is running. Switch garbage collection on with DingoDB's own tool: {command}",
    stopped: 'Garbage collection is switched off',
    stuck: 'Garbage collection has made no progress for more than an hour',
    safePoint: 'Its safe point stays at {time}.',
    effect: 'Old versions of rows stay, so disks fill up and scans get slower.',
    start: "If no backup or restore is running, switch garbage collection on with DingoDB's own tool: {command}",
    advance:
      'The SQL layer advances the safe point. Check that an executor is running, that enable_safe_point_update is 1, and that no transaction has been open since then.',
  },
} as const

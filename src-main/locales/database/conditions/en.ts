/** The states of coordinators that errors describe, too. The other problems are in tools/problems. Titles have no full stop. */
export const en = {
  reason: '{Store store} reports: “{reason}”.',
  nodeReason: '{node} reports: “{reason}”',
  'node-diverged': {
    title: '{nodes} may have the only copy of committed writes | {nodes} may have the only copy of committed writes',
    effect:
      'Another node has probably forgotten them in a restore of its folder, and the cluster has continued without them. The replicas that differ take no part in Raft, and are never overwritten or deleted.',
    advice:
      'No command can join the two histories. If different rows are also reported, read that advice first. Export the tables, stop the nodes, and copy their folders. If you still have the newest folder of the restored node, you can put it back. Then keep the two of three nodes that agree: delete diverged.json in their folders, and move the third folder away. That gives up the writes which only the third node has, including its tables without other replicas.',
  },
  'node-disk-hangs': {
    title: 'The disk of {nodes} hangs | The disks of {nodes} hang',
    effect: 'The node takes no part in Raft until its disk answers. Other replicas continue where they are a majority.',
    advice: "Check that disk and the system's log. The node rejoins by itself when the disk answers again.",
  },
  'node-outdated': {
    title: 'The folder of {nodes} is older than its last run | The folders of {nodes} are older than their last runs',
    effect:
      'Such a node has forgotten writes, so it does not vote. Requests fail where the other nodes are no majority. All files are kept.',
    advice:
      'Start any nodes that are down, and check the network. If all nodes reach each other and this error stays, stop the cluster, and put the newest folders back; the nodes then warn once more of an older copy. If those are gone, delete the file outdated.json in the folders of just enough restored nodes for a majority. With three replicas, that is one node: two could outvote the newer one. The newer node then leads, and writes that it lacks are lost. Regions that were created after the backup still have no majority.',
  },
  lostMajority:
    'If a node was started with the wrong folder, start it with its own. If the data is lost, no command repairs this, and waiting does not help. Export the tables that still work, and copy the folders of the other nodes elsewhere, because they may have the only copy. Then restore all nodes from the same backup, which loses the writes after it.',
  storesAlone: {
    title: 'Reading from the stores alone.',
    unknown: 'Column types, jobs and some regions may be unknown, and rows are not one snapshot.',
    connect: "For the full view, connect with a coordinator's address.",
  },
  stopCollection:
    'To stop garbage collection for all tenants, run "{stop}" in a folder whose file coor_list names the coordinators. Afterwards, start it again with "{start}".',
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
    election: 'An election may be running, which can take DingoDB a minute and a half. Wait, and check again.',
    ifNoElection:
      'If there is still no leader then, check that the coordinators reach each other at their Raft addresses.',
    reach: 'Start the coordinators. If they are running, check the addresses and the network from this machine.',
    onlyStores: 'Of the given nodes, only stores answer',
    roleUnknown: 'A node that does not answer can be a coordinator or a store.',
    reachNodes: 'Start the nodes that do not answer. If they are running, check their addresses and the network.',
    nameAll: 'To see which ones are down, give the addresses of all coordinators.',
  },
} as const

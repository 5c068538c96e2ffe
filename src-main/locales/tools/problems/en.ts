import { en as conditions } from '#locales/database/conditions/en'

const ENGINE_ADVICE =
  'Correct or restore the file of the Engine. {restart} If the cluster was started without that file, start it again with --add-engine.'

/**
 * The texts of the checks in tools/inspection/diagnosis. They also declare the names of checks, and the kinds of problems.
 *
 * The order of the kinds sorts the problems of one severity, so causes come before their effects. Each kind has a `title`
 * without a full stop, an `effect` and `advice`, unless its check has others. `label` is for a column or a filter, and
 * `named` is the title for a few nodes.
 */
export const en = {
  check: {
    nodes: 'nodes',
    writes: 'read-only mode',
    timestamps: 'timestamps',
    gc: 'garbage collection',
    jobs: 'jobs',
    switches: 'automatic work',
    disks: 'disk space',
    regions: 'the health of regions',
    tables: 'tables',
    replicas: 'the metadata of replicas',
    indexes: 'vector indexes',
    locks: 'old locks',
    deadlocks: 'deadlocks',
    versions: 'versions',
  },
  problem: {
    'coordinator-outage': {
      title: conditions.outage.noLeader,
    },
    'no-coordinator': {
      title: 'The coordinators do not answer, or have no leader',
      effect: 'All other information may be out of date.',
      advice: 'Check that more than half of them are running and can be reached from here.',
    },
    'files-damaged': {
      title: '{count} file is damaged | {count} files are damaged',
      regions: 'That affects region {ids}. | That affects regions {ids}.',
      anyRow: 'Rows of any region may be missing or old.',
      noRows: 'No row is lost, but the node may not start.',
      advice:
        'Take those regions from another store if you can. To save all other rows, export each table from the folder. Nothing is repaired in place.',
    },
    'rows-not-in-folders': {
      title: '{count} range of keys is not in these folders | {count} ranges of keys are not in these folders',
      effect: 'Reads and exports leave these keys out.',
    },
    'only-folders': {
      title: 'Only folders were read',
      noDamage: 'No file is damaged, but only folders were read',
      notVerified: 'The files have not been checked for damage',
    },
    'read-only': {
      title: 'The whole cluster refuses writes',
      lacks: {
        disk: 'The whole cluster refuses writes, because {store stores} is short of disk space | The whole cluster refuses writes, because {stores stores} are short of disk space',
        memory:
          'The whole cluster refuses writes, because {store stores} is short of memory | The whole cluster refuses writes, because {stores stores} are short of memory',
        other:
          'The whole cluster refuses writes because of {store stores} | The whole cluster refuses writes because of {stores stores}',
      },
      effect: 'Reads still work.',
      reason: 'The coordinators report: “{reason}”.',
      free: {
        disk: 'Free up disk space on each affected store, or enlarge its disk. By default, DingoDB needs 5% free.',
        memory: 'Free up memory on the machine of each affected store. By default, DingoDB needs 10% available.',
        other: 'Check the disks and the memory of the stores.',
      },
      advice: 'Writes then resume by themselves, within about a minute.',
    },
    'forced-read-only': {
      title: 'The whole cluster refuses writes, because an operator has made it read-only',
      reason: 'The reason given is “{reason}”.',
      advice:
        "Ask whether this is still needed. To allow writes again, use DingoDB's own tool, in a folder whose file coor_list names the coordinators: {command}",
    },
    'node-diverged': conditions['node-diverged'],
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
    'node-disk-hangs': conditions['node-disk-hangs'],
    'node-cut-off': {
      title:
        '{nodes} is running, but cut off from the coordinators | {nodes} are running, but cut off from the coordinators',
      effect:
        'Such a store gets no timestamps. Writes without a transaction fail in any region that it leads and has not handed over.',
      advice: 'Check the network and the firewalls between the store and the leading coordinator, in both directions.',
    },
    'node-outdated': conditions['node-outdated'],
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
      advice: ENGINE_ADVICE,
    },
    'rows-differ': {
      title: 'The replicas of region {region} have different rows',
      effect:
        'They have applied the same log, so a raw engine has probably lost or changed a write. What a read returns depends on which store leads.',
      restoreEffect:
        'A node was restored from an older copy, or a raw engine has lost or changed a write. So the majority may be wrong.',
      others: 'At least {count} more region differs, too. | At least {count} more regions differ, too.',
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
    'stores-alone': {
      title: 'Only the stores were checked',
      effect: 'Timestamps, jobs, old locks, and regions on stores that were not found are unknown.',
      advice: 'For a full check, give the address of a running coordinator.',
    },
    'store-silent': {
      title: '{count} store does not answer | {count} stores do not answer',
      effect: 'Without the coordinators, no heartbeat shows whether a store is down or only out of reach from here.',
      advice:
        'Check whether its process is running. If it is, give an address that works from here, or use a tunnel: {route}.',
      named: '{Store stores} does not answer | {Stores stores} do not answer',
    },
    'store-not-read': {
      title: 'The records of {count} store could not be read | The records of {count} stores could not be read',
      effect: 'Regions that no other store has are missing here.',
      advice: 'Try again when the store is less busy, and check its log.',
      named: 'The records of {store stores} could not be read | The records of {stores stores} could not be read',
    },
    'store-offline': {
      title: '{count} store does not answer | {count} stores do not answer',
      effect: 'The coordinators receive no heartbeats.',
      advice: 'Start what has stopped, and check the log for the reason.',
      named: '{Store stores} does not answer | {Stores stores} do not answer',
      how: '{named}: {how}',
      silence: {
        refused: 'its process has ended',
        timeout: 'it hangs, or its machine or network is down',
        'other-cluster': 'another cluster has taken its address',
      },
      resume: 'Check its machine. If the process exists, it may be suspended or swapping: resume or restart it.',
      line: '{store} at {address}: {state}',
      heartbeats: {
        last: 'last heartbeat at {time}.',
        never: 'no heartbeat has reached the leading coordinator.',
        unknown: 'heartbeats unknown.',
        notLate: 'not yet reported as offline.',
        arrive: 'sends heartbeats.',
      },
    },
    'store-stopped': {
      title: '{count} store stopped answering | {count} stores stopped answering',
      effect: 'The next heartbeats will show whether it is down, or only out of reach from here.',
      advice: 'Check whether its process is running, and read its log.',
      named: '{Store stores} stopped answering | {Stores stores} stopped answering',
      lastAnswer: 'It last answered at {time}.',
      led: 'It led {count} region: {regions}. | It led {count} regions: {regions}.',
      moreRegions: '{count} more',
    },
    'coordinator-offline': {
      title: '{count} coordinator does not answer | {count} coordinators do not answer',
      effect: 'The others continue, as long as they are a majority.',
      advice: 'Start what has stopped, and check the log for the reason.',
      named: '{Coordinator nodes} does not answer | {Coordinators nodes} do not answer',
      wasLeader: 'The leading {coordinator nodes} stopped answering',
      leader: '{leader} leads now, and {answering} of the {count} coordinators answer.',
      line: '{name} at {address}',
      noAddress: '{name} (address unknown)',
    },
    'coordinator-cut-off': {
      title:
        '{count} coordinator is running, but its leader does not reach it | {count} coordinators are running, but their leader does not reach them',
      effect: 'The others continue, as long as they are a majority.',
      advice: "Check the network and the firewalls between the coordinators' Raft addresses, in both directions.",
      named:
        '{Coordinator nodes} is running, but its leader does not reach it | {Coordinators nodes} are running, but their leader does not reach them',
    },
    'other-node': {
      title: '{count} address of a store leads to another node | {count} addresses of stores lead to other nodes',
      effect: 'Nothing is known about the replicas of this store.',
      advice: 'Give an address that leads to it from here, or use a tunnel: {route}.',
      named:
        'The address of {store stores} leads to another node | The addresses of {stores stores} lead to other nodes',
    },
    'store-not-reached': {
      title: '{count} store cannot be reached from here | {count} stores cannot be reached from here',
      effect: 'The coordinators have just received a heartbeat, but this program cannot read its replicas and rows.',
      advice: 'If others reach it, give an address that works from here, or use a tunnel: {route}.',
      named: '{Store stores} cannot be reached from here | {Stores stores} cannot be reached from here',
      mayHaveStopped: 'It may have stopped just before the cluster was saved.',
      mayBeDown: 'It may have just stopped, or be out of reach from here. To find out, run: {command}',
    },
    'timestamps-stalled': {
      title: 'The timestamps of the coordinators do not advance',
      none: 'No coordinator hands out timestamps',
      last: 'The newest one is from {time}.',
      effect: 'New transactions wait or fail, and so can other writes.',
      advice:
        'Timestamps have a Raft group of their own. Check that a majority of the coordinators are running and can reach each other, and that their disks and clocks work.',
    },
    'region-on-no-store': {
      label: 'on no store',
      title:
        '{count} region is known to the coordinators, but no store has it | {count} regions are known to the coordinators, but no store has them',
      effect: 'Reads and writes of these keys fail, and there is no replica to copy the rows from.',
      advice:
        'Check whether the stores were started with their own data folders. If the data is lost, no command brings it back: restore the table from a backup. If the region was never created, {jobs} has the error.',
    },
    'region-replaced': {
      label: 'replaced on the stores',
      title:
        '{count} region was replaced on the stores, and the coordinators do not know it | {count} regions were replaced on the stores, and the coordinators do not know it',
      effect:
        'The coordinators have missed splits and merges, as after a restore. Reads and writes of these keys fail, although the stores have them in other regions.',
      advice:
        'If you have the newest folders of the coordinators, put them back. Otherwise stop the stores, and save the rows with "`dingo-sandbox table export NAME --folder FOLDER`".',
    },
    'no-leader': {
      label: 'no leader',
      title: '{count} region has no leader | {count} regions have no leader',
      effect: 'Reads and writes of these keys fail.',
      keys: 'That is about {keys} key. | They are about {keys} keys.',
      advice: 'A majority of its replicas must have their data, run, and reach each other at their Raft addresses.',
    },
    'disk-full': {
      title: 'The disk of {count} store is nearly full | The disks of {count} stores are nearly full',
      effect: 'A store that cannot write its log stops.',
      advice: 'Free up disk space, or move regions to other stores.',
      named: 'The disk of {store store} is {share} % full',
      line: '{share} % full',
    },
    'regions-left-out': {
      title: '{count} region was not read | {count} regions were not read',
      effect: 'This program reads at most 200,000 regions. Lists, totals and checks leave out the others.',
      advice: 'No command of this program checks the others.',
    },
    'unknown-region': {
      label: 'unknown to the coordinators',
      title:
        '{count} region is on a store, but the coordinators do not know it | {count} regions are on stores, but the coordinators do not know them',
      effect: 'Clients cannot reach these rows, and they take up space.',
      advice:
        'If region {region} was dropped, its replicas disappear within minutes: see {jobs}. Otherwise, no command repairs this. Check whether the coordinators were restored from an old backup, or {store store} came from another cluster. Keep its data until you know. To get the rows, stop that store, and run "`dingo-sandbox table export NAME --folder FOLDER`" with its folder.',
    },
    hole: {
      label: 'keys without a region',
      title: '{count} range of keys belongs to no region | {count} ranges of keys belong to no region',
      effect: 'Reads and writes of these keys fail.',
      advice:
        'A region may have been dropped by mistake. No command brings its rows back. Restore the table from a backup.',
    },
    overlap: {
      label: 'keys in two regions',
      title: '{count} region has keys of another region | {count} regions have keys of other regions',
      effect: 'Clients can read old rows.',
      advice:
        'No command repairs this. Stop writing to the table, and find out which of the two regions is the right one.',
    },
    'missing-replica': {
      label: 'replica missing',
      title: '{count} region has a missing replica | {count} regions have missing replicas',
      effect: 'A store that should have one does not. Another failure can stop the region.',
      advice: 'Check whether the store has lost its disk.',
    },
    'other-range': {
      label: 'other key range',
      title:
        '{count} region has a replica with another key range | {count} regions have replicas with other key ranges',
      effect: 'The replica is damaged: its epoch is right, so it has missed no split or merge.',
      advice: 'Replace the replica.',
    },
    'rows-missing': {
      label: 'Rows missing',
      title: '{count} region lacks rows | {count} regions lack rows',
      effect: 'Their files are damaged, or no open folder has their rows in a form that can be read.',
      advice: 'Overview says why the rows are missing, and what to do.',
    },
    'engine-failed': {
      label: 'Engine failed',
      title: 'The added Engine of {count} region does not work | The added Engines of {count} regions do not work',
      effect: 'Reads and writes fail with the reason. The rows are kept.',
      advice: ENGINE_ADVICE,
    },
    'index-failed': {
      label: 'index build failed',
      title: '{count} region could not build its vector index | {count} regions could not build their vector indexes',
      effect: 'Searches and writes fail, unless an older index still answers.',
      advice:
        'Look for the reason in the log of the store that leads the region, and check its free memory. Then run "{command}".',
    },
    'index-not-ready': {
      label: 'index not ready',
      title:
        '{count} region has a vector index that is not ready | {count} regions have vector indexes that are not ready',
      effect: 'Searches and writes fail until the leader has loaded or built it. Reads by id work.',
      advice:
        'Wait: a large index takes minutes after a leader change. If it is still not ready, read the log of the store that leads the region, and run "{command}".',
    },
    'index-incomplete': {
      label: 'index lacks vectors',
      title:
        '{count} region has vectors that are not in its index | {count} regions have vectors that are not in their indexes',
      effect:
        'They are stored, but searches do not find them. DingoDB can lose vectors from an index after a restart or a leader change.',
      advice:
        'To add them to the index, run "{command}". If a stored vector has a missing or wrong "dimension" field, the command names it: delete that vector, and run the command again.',
    },
    'apply-lag': {
      label: 'entries not applied',
      title:
        '{count} region has a replica that has not applied its log | {count} regions have replicas that have not applied their logs',
      effect: 'The store writes more slowly than it receives.',
      advice: 'Check the disk and CPU of the store.',
    },
    'replication-lag': {
      label: 'behind its leader',
      title:
        '{count} region has a replica far behind its leader | {count} regions have replicas far behind their leaders',
      effect: 'The store was down, or it is slow.',
      advice: 'Wait until it has caught up. If it does not, check its disk, and its network to the leader.',
    },
    'job-stuck': {
      title: 'Job {job} ({name}) of region {region} has not ended after {minutes} minutes',
      advice: "Check in the logs of the region's stores whether the job is making progress.",
      failing: 'Job {job} ({name}) of region {region} keeps failing',
      effect: 'Until it ends, it can block splits, merges and moves of the region.',
      others: '{count} more job is stuck. | {count} more jobs are stuck.',
      removeCause: 'Look for the cause in the log of {store store}.',
      startStore: 'Start {store store}, which the job waits for.',
      leftStore: 'The job waits for {store store}, which was drained or removed.',
      noCancel: 'No command can cancel this job. It continues when the cause is removed.',
    },
    'other-state': {
      label: 'other state',
      title: '{count} region has a replica in another state | {count} regions have replicas in other states',
      effect: 'A split, merge or deletion may have stopped halfway.',
      advice: 'See {jobs} for the error.',
    },
    'other-epoch': {
      label: 'epochs differ',
      title: '{count} region has a replica with another epoch | {count} regions have replicas with other epochs',
      effect: 'The older one has missed a split, a merge or a change of peers.',
      advice:
        'Check whether the store reaches the leader of the region. If the coordinators have the older epoch, check whether they were restored from a backup: some keys may then be unreachable.',
    },
    'other-leader': {
      label: 'other leader',
      title:
        '{count} region has a replica that follows another leader | {count} regions have replicas that follow other leaders',
      effect: 'The store does not reach the leader, or the coordinators.',
      advice: 'Check the network between this store, the leader and the coordinators.',
    },
    'extra-replica': {
      label: 'unexpected replica',
      title: '{count} region has an unexpected replica | {count} regions have unexpected replicas',
      effect: 'The coordinators do not know of it. It does no harm, but takes up space.',
      advice: 'A change of peers may have failed: see {jobs}. No command of this program deletes such a replica.',
    },
    'orphan-region': {
      label: 'left by a split',
      title:
        '{count} empty region is left over from a split that was cancelled or failed | {count} empty regions are left over from splits that were cancelled or failed',
      effect: 'No rows are lost: the region that was to be split still has all its keys.',
      advice: 'Drop the empty region: {drop}.',
    },
    degraded: {
      label: 'replica down',
      title: '{count} region has a replica that is down | {count} regions have replicas that are down',
      effect: 'The other replicas continue. Another failure can stop them.',
      advice: "Check the network between the region's stores, and whether each of them still has its replica.",
    },
    'under-replicated': {
      label: 'too few replicas',
      title: '{count} region has fewer replicas than it should | {count} regions have fewer replicas than they should',
      effect: 'Fewer failures are enough to stop such a region, or to lose its rows.',
      advice: 'Add a replica on a store that has none of this region. If there is no such store, add one first.',
    },
    deadlock: {
      title: '{count} transaction is in a deadlock | {count} transactions are in a deadlock',
      effect: 'They wait for each other, until one of them reaches its time limit.',
      advice: 'To end one of them at once: {locks}. Programs avoid deadlocks if they lock rows in the same order.',
      line: 'transaction {waiter} waits for {holder}, which has locked {key}',
    },
    'locks-hold-gc': {
      title:
        '{count} old transaction holds back garbage collection with its locks | {count} old transactions hold back garbage collection with their locks',
      effect: 'No old version is removed in the whole cluster, and others cannot write these rows.',
      advice: 'If its client is gone, end the transaction: {locks}.',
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
    'node-restored': {
      title: '{nodes} has set damaged files aside | {nodes} have set damaged files aside',
      effect: 'The other stores have all the data, and send it a new copy.',
      advice: 'Check the disk. Then delete the folder with the old files to clear this warning.',
    },
    'node-was-outdated': {
      title:
        '{nodes} has started from an older copy of its folder | {nodes} have started from older copies of their folders',
      effect: 'Where other nodes have newer data, they send it. The node has kept a copy of its old files.',
      advice: 'If no other problem is listed, delete the folder with the old files to clear this warning.',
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
    'timestamps-ahead': {
      title: 'Timestamps are {minutes} min ahead of the clock of the coordinators',
      effect: 'New versions of rows show times in the future, and a read as of a time does not find them.',
      advice:
        'Check the clocks of all coordinators. No command sets timestamps back. They slow down until the clock has caught up, which takes at least as long as they are ahead.',
    },
    'gc-stopped': {
      title: 'Garbage collection is switched off',
      during: {
        backup: 'Garbage collection is switched off while the backup “{name}” is running',
        restore: 'Garbage collection is switched off while the restore “{name}” is running',
      },
      effect: 'Old versions of rows stay, so disks fill up and scans get slower.',
      advice:
        "If no backup or restore is running, switch garbage collection on with DingoDB's own tool, in a folder whose file coor_list names the coordinators: {command}",
      startNow:
        "No backup or restore is running. Switch garbage collection on with DingoDB's own tool, in a folder whose file coor_list names the coordinators: {command}",
    },
    'safe-point-stuck': {
      title: 'Garbage collection has made no progress for more than an hour',
      effect: 'Its safe point stays at {time}.',
      advice:
        'The SQL layer advances the safe point. Check that an executor is running, that enable_safe_point_update is 1, and that no transaction has been open since then.',
    },
    'switched-off': {
      title: 'Automatic {work} is switched off | Automatic {work} are switched off',
      name: {
        split: 'splitting',
        merge: 'merging',
        balanceLeaders: 'leader balancing',
        balanceRegions: 'replica balancing',
      },
      offOn: 'Automatic {work} is off on {count} node: {nodes}. | Automatic {work} is off on {count} nodes: {nodes}.',
      severalOffOn:
        'Automatic {work} are off on {count} node: {nodes}. | Automatic {work} are off on {count} nodes: {nodes}.',
      startSplits:
        "To switch splitting and merging on, use the method EnableSplitAndMerge of DingoDB's tool dingodb_br. If a node was started with them off, change its configuration and restart it.",
      startBalancing: "To switch balancing on, use the method EnableBalance of DingoDB's tool dingodb_br.",
      effects: {
        split: 'Regions grow without limit.',
        merge: 'Small regions accumulate.',
        balanceLeaders: 'A few stores can end up with most of the requests.',
        balanceRegions: 'Stores can fill up unevenly.',
      },
    },
    'old-locks': {
      title:
        '{count} transaction has locked rows for more than 10 minutes | {count} transactions have locked rows for more than 10 minutes',
      effect: 'Others cannot write these rows, and old versions of rows are not removed.',
      advice: 'If its client is gone, end the transaction: {locks}.',
      line: '{key}, by transaction {holder} since {time}',
    },
    'blocking-locks': {
      title: '{count} transaction keeps rows locked | {count} transactions keep rows locked',
      effect: 'Others cannot write these rows, and the locks have not expired.',
      advice: 'Wait if its client is still working. Otherwise, end the transaction: {locks}.',
    },
    'leaders-unconfirmed': {
      title: '{count} store does not say which regions it leads | {count} stores do not say which regions they lead',
      effect: 'It is unknown whether reads and writes of these regions work.',
      advice: 'Try again when the store is less busy, and check its log.',
      named: '{Store stores} does not say which regions it leads | {Stores stores} do not say which regions they lead',
    },
    'store-not-compared': {
      title:
        '{count} store could not be read during the comparison | {count} stores could not be read during the comparison',
      effect: 'Not all replicas were compared.',
      advice: 'Try again when the store is less busy, and check its log.',
      named:
        '{Store stores} could not be read during the comparison | {Stores stores} could not be read during the comparison',
    },
    'coordinator-not-reached': {
      title: '{count} coordinator cannot be reached from here | {count} coordinators cannot be reached from here',
      effect: 'Without a majority of them, tables cannot be created, and regions cannot move.',
      advice: 'Start it. If it runs, give an address that works from here, or use a tunnel: {route}.',
      named: '{Coordinator nodes} cannot be reached from here | {Coordinators nodes} cannot be reached from here',
    },
    'versions-differ': {
      title: 'The nodes run different versions',
      effect: 'New features work only when all nodes have them.',
      advice: 'Complete the upgrade.',
    },
    'tables-unreadable': {
      title: "The SQL layer's list of tables could not be read completely",
      effect: 'Keys without a region may have been missed.',
      advice: 'Look for the cause in the error, and in the logs of the stores that have this list.',
      entries: '{count} unreadable entry | {count} unreadable entries',
    },
    'not-checked': {
      title: '{count} check is incomplete: {checks} | {count} checks are incomplete: {checks}',
      effect: 'The cluster may have problems that were not found.',
      advice:
        'Examine the running cluster again when it is less busy. If a call keeps failing, check the log of that node.',
      ofFile: 'A file has only what was saved. For a full check, examine the running cluster.',
      line: 'Check of {name}: {reason}',
    },
  },
} as const

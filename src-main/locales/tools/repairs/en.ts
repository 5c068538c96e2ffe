/**
 * The sentences that several checks share: advice that depends on the state of the cluster, and the lines of details.
 * The window replaces `place` by the names of its own screens.
 */
export const en = {
  stores: '{store ids} | {stores ids}',
  start: 'Start or resume {stores}, or repair the network.',
  storeFirst: 'Repair {store store} first, as described above.',
  coordinatorFirst: 'Repair the disk of the coordinator first, and then check again.',
  mayBeReplaced:
    'No store has region {region}, but the restored coordinators may have missed that another region has its rows. Run "`dingo-sandbox doctor`" to find out.',
  exportReplaced:
    'If you have the newest folders of the coordinators, put them back. Otherwise save the rows of {table}:\n  1. Copy the folders, while their nodes are stopped.{copy}\n  2. Export from the copies.{export}',
  returned:
    '{Store store} answers, but the coordinators still call it offline. It may just have returned, so check again. If this stays, check its network.',
  missingFirst: 'A store lacks its replica. Follow the advice for the missing replica first.',
  leaderFirst: 'No replica can be copied or changed while region {region} has no leader. See the advice for that.',
  notReached: 'The replica cannot catch up while its leader does not reach it. Check the network between their stores.',
  notCreated:
    'The region is still being created. Check whether the coordinators reach {stores}, and look for a failed job.',
  merging:
    'Region {region} is being merged, and a store that has finished the merge has its rows in the neighbouring region. The coordinators have not recorded the end of the merge. Repair their problems first, and look at its job.',
  copies:
    'No command is needed: {store store} copies the replica by itself, if the stores of the region reach each other. Check their network, and its log.',
  checksRows:
    "After a split, the command may ask you to write one row first. DingoDB's own tool can leave the new replica empty.",
  removeMissing:
    'Remove all missing replicas now, and then check again for how to add new ones. DingoDB may refuse the removal once the store has any replica again. Run "{command}".',
  onlyReplica: 'No command can repair the only replica of a region. Restore its table from a backup.',
  addReplica: 'Add a replica: "{command}".',
  addStore: 'No running store can take another replica. Add a store with "{command}", and check again.',
  noFreeStore: 'No running store can take another replica. Start another store, and check again.',
  moreCommands: 'That is for the first region. "doctor --json" lists the commands for the others, too.',
  left: {
    empty: '{Store store} is leaving the cluster, and has no replicas. Finish its removal with "{command}".',
    moving:
      '{Store stores} was drained or removed. No command is needed: its replicas are replaced on other stores. | {Stores stores} were drained or removed. No command is needed: their replicas are replaced on other stores.',
    noRoom:
      '{Store stores} was drained or removed, and no other store can take its replicas. Add a store with "{command}". | {Stores stores} were drained or removed, and no other store can take their replicas. Add a store with "{command}".',
    noLeader:
      '{Store stores} was drained or removed. Its replicas cannot be replaced in regions without a leader: see the advice for these. | {Stores stores} were drained or removed. Their replicas cannot be replaced in regions without a leader: see the advice for these.',
  },
  election: {
    running:
      '{voting} of the {count} replicas of region {region} can vote, which is enough to elect a leader. An election takes DingoDB 15 s to a minute, so wait, and check again.',
    ifNone:
      'If it still has no leader then, look into the logs of {stores}, and check the network between their Raft addresses: {addresses}.',
    connect:
      '{voting} of the {count} replicas of region {region} can vote, which is enough to elect a leader. Look into the logs of {stores}, and check the network between their Raft addresses: {addresses}.',
    cutOff:
      'Region {region} has no majority without {stores}, which is cut off. Check the network between its stores. | Region {region} has no majority without {stores}, which are cut off. Check the network between its stores.',
    tooFew:
      'The only replica of region {region} does not work. | Region {region} needs more than half of its {count} replicas, but only {voting} can vote.',
    empty:
      'The replica on {stores} lacks its data, which only a leader can send. | The replicas on {stores} lack their data, which only a leader can send.',
    left: 'The data of {stores} is lost after a removal. Only a store that was merely drained can run again.',
    rescue:
      'The region cannot recover by itself. If a node was started with the wrong folder, start it with its own. Otherwise stop writing to {table}, and save its rows:\n  1. Copy the folders that are left, while their nodes are stopped.{copy}\n  2. Export from the copies. The command says which rows may be missing.{export}\n  3. Import the rows under a new name.{import}\n  4. Check the new table, and only then drop the old one.{drop}\n  5. These commands save only {table}. If other tables are affected, run "`dingo-sandbox doctor`" again for the next one.',
    stopped: 'The region has stopped on {stores}. Look for the cause in the log, and then restart {stores}.',
  },
  irremovable:
    'No command can replace the missing replica of region {region}: after a split or merge, DingoDB needs a report of it, which the coordinators no longer have. Export the table while the other replicas work, import it into a new one, and drop the old one.',
  oldEvidence: 'This was seen at {time}, and may be over. Check again before you change anything: {command}',
  seenAt: 'Seen at {time}; the cluster does not report when it began.',
  undoInClient: 'No command of this program changes this setting. Undo it with the client that has called {method}.',
  backup: {
    none: 'No backup or restore is running.',
    unknown: 'First check that no backup or restore is running.',
    wait: {
      backup: 'Wait until the backup “{name}” has finished. It then switches this back on.',
      restore: 'Wait until the restore “{name}” has finished. It then switches this back on.',
    },
  },
  subject: {
    store: '{Store store}',
    coordinator: '{Coordinator address}',
  },
  place: {
    jobs: '"{command}"',
    route: '--address or --ssh',
    routeOfSaved: '--address or --ssh, before you save the cluster again',
    locks: '"{command}"',
    drop: '"{command}"',
    restart:
      'Then restart the store. If you have started it with "cluster", that terminal offers the restart when you save the file.',
    cancel: 'If the job cannot succeed, run "{command}".',
  },
  line: {
    region: 'region {region}',
    onStore: '{where} on {store store}',
    state: '{place}: {state}',
    replicas: '{count} of {wanted} replicas',
    entries: '{count} entry | {count} entries',
    expectedOn: 'expected on {stores}',
    replacedBy: 'now in region {regions}',
    lastLedBy: 'last led by {store}',
    differs: '{store}, coordinators: {coordinators}',
    badDimension: '{state}; bad dimension: id {ids}',
    command: '{before}\n    {command}',
  },
} as const

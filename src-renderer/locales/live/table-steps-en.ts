/** The steps of creating and deleting a table, with explanations. `store` is the store that has reported. */
export const tableSteps = {
  phase: {
    'check-table': 'Check the table',
    'plan-regions': 'Plan regions',
    'save-plan': 'Save the plan',
    'create-replicas': 'Create replicas',
    elect: 'Elect a leader',
    'delete-replicas': 'Delete replicas',
  },
  job: {
    about: { create: 'Create table {table}', drop: 'Delete table {table}' },
    aboutStep: '{job} · step {number} of 7 on {node}',
    waiting: {
      create: 'The table is ready when all its regions are NORMAL.',
      drop: 'The table counts as deleted when more than half of the stores have reported.',
    },
    done: { create: 'Created {table} in {time}.', drop: 'Deleted {table} in {time}.' },
  },
  step: {
    'ask-create': 'Your program asks the coordinator for a new table',
    'ask-drop': 'Your program asks the coordinator to delete the table',
    'check-new-table': '{node} checks the table',
    'find-table': '{node} looks up the regions of the table',
    'plan-regions': '{node} plans the regions and chooses their stores',
    'save-plan': '{node} saves the plan: the regions are NEW',
    'save-drop': '{node} saves the plan: the regions are DELETING',
    'send-create': '{node} asks the stores to create their replicas',
    'send-drop': '{node} asks the stores to delete their replicas',
    'check-create': '{node} checks the request',
    'save-record': '{node} saves the metadata of the region',
    'create-peer': '{node} creates the Raft peer',
    'init-peer': '{node} initialises the Raft peer',
    'add-peer': '{node} adds the peer to its RaftNodeManager',
    'set-normal': '{node} sets its replica to NORMAL',
    'report-created': '{node} is ready: if it is elected, it reports to the coordinator',
    'report-ready': '{node} reports to the coordinator that the region is ready',
    'learn-leader': '{store} was elected: {node} sets the region to NORMAL',
    'learn-ready': '{store} has reported: {node} sets the region to NORMAL',
    'check-drop': '{node} checks the request',
    'set-deleting': '{node} sets its replica to DELETING',
    'prepare-drop': '{node} lets running requests finish',
    'remove-peer': '{node} removes the peer from its RaftNodeManager',
    'close-peer': '{node} closes the Raft node and deletes its log',
    'set-deleted': '{node} sets its replica to DELETED and removes the rows',
    'report-deleted': '{node} reports to the coordinator that its replica is gone',
    'count-deletion': '{node} counts the report from {store}: not enough yet',
    'count-majority': '{node} counts the report from {store}: the region is deleted',
    'count-late': '{node} learns that {store} has finished, too',
    'repeat-create': '{stores} takes the same seven steps | {stores} take the same seven steps',
    'repeat-drop': '{stores} deletes its replica in the same steps | {stores} delete their replicas in the same steps',
    'create-others': 'The stores create the other regions',
    'delete-others': 'The stores delete the other regions',
    'table-created': 'You get your answer: the table is ready',
    'table-deleted': 'You get your answer: the table is deleted',
    'table-failed': 'You get an error',
  },
  why: {
    'ask-create': {
      title: 'Why the coordinator?',
      text: 'Stores know only their own regions. The coordinators know all tables and all stores, so their leader decides where a new table goes.',
    },
    'ask-drop': {
      title: 'Why the coordinator?',
      text: 'Only the coordinators know which regions the table has, and which stores have their replicas.',
    },
    'check-new-table': {
      title: 'Which checks are made?',
      text: 'Is the name free, are the partitions valid, and are enough stores running? If not, the request is refused and nothing changes.',
    },
    'find-table': {
      title: 'Which checks are made?',
      text: 'Does the table exist, and can all its regions be deleted now? If not, the request is refused and nothing changes.',
    },
    'plan-regions': {
      title: 'Which stores get the replicas?',
      text: 'Each partition of the table becomes a region. Its replicas go to the running stores that have the fewest regions. Nothing is saved yet.',
    },
    'save-plan': {
      title: 'Why save before anything exists?',
      text: 'The table, its regions and the commands for the stores go into the coordinators’ own Raft log. If this coordinator fails, the next one continues from there.',
    },
    'save-drop': {
      title: 'Can it still be undone?',
      text: 'Not after this step. The table leaves the list of tables at once, but its rows are still on the stores. The commands to delete them are saved in the coordinators’ Raft log.',
    },
    'send-create': {
      title: 'What if a store is down?',
      text: 'The coordinator sends the command again until the store accepts it. A store saves the command first, so it continues by itself after a power cut.',
    },
    'send-drop': {
      title: 'What if a store is down?',
      text: 'Its command stays pending. The coordinator sends it again when the store returns, even if the table counts as deleted by then.',
    },
    'check-create': {
      title: 'Which checks are made?',
      text: 'There are three checks. The region must be new on this store: absent, or still NEW with record epoch 0. Its key range must be valid. And this store must be one of its peers.',
    },
    'save-record': {
      title: 'Why save first?',
      text: 'The record goes into the raw engine under META_REGION_ and the region’s id, with the state NEW and record epoch 0. After a power cut, the store finds it and knows that this replica is not finished.',
    },
    'create-peer': {
      title: 'What is a peer?',
      text: 'This store’s member of the region’s Raft group. Each region has a group and a log of its own, so it can elect a leader and move without the others.',
    },
    'init-peer': {
      title: 'What does the peer start with?',
      text: 'The list of its members, its log, and a state machine that will apply the log to the raw engine. It starts as a follower without a leader.',
    },
    'add-peer': {
      title: 'What is the manager for?',
      text: 'A store has a peer for each of its regions. RaftNodeManager finds the right one for each write and each Raft message. Before this step, messages for this region found no peer.',
    },
    'set-normal': {
      title: 'Why are there two states?',
      text: 'Each store knows only its own replica, and saves each change of its state at once, with a higher record epoch. The coordinators keep the state of the whole region, and learn it from reports.',
    },
    'report-created': {
      title: 'Why only the leader?',
      text: 'One replica does not make a region usable. A leader needs the votes of more than half of the replicas, so its report proves that enough of them are running.',
    },
    'report-ready': {
      title: 'Why is there no election?',
      text: 'This engine has one replica and no Raft. The store skipped steps 3 to 5, and its own report is enough.',
    },
    'learn-leader': {
      title: 'Must all stores have finished?',
      text: 'No. More than half of them have elected a leader, and that is enough to read and write. A store that is down creates its replica when it returns.',
    },
    'learn-ready': {
      title: 'Why are there two states?',
      text: 'The store has already set its replica to NORMAL. The coordinators keep the state of the region themselves, and change it only when a report arrives.',
    },
    'check-drop': {
      title: 'Which checks are made?',
      text: 'Does this store have the replica, and is the replica free to be deleted? A replica in the middle of a split or merge must finish that first.',
    },
    'set-deleting': {
      title: 'Why not delete at once?',
      text: 'In the state DELETING, the replica refuses all new requests. The state is saved with a higher record epoch, so a restart cannot bring back a replica with half of its rows.',
    },
    'prepare-drop': {
      title: 'What happens to running requests?',
      text: 'The store closes the scans of this region, and waits up to half a second for accepted requests to finish.',
    },
    'remove-peer': {
      title: 'Do the other replicas have to agree?',
      text: 'No. The coordinators have decided, so nothing goes through the region’s log. Each store deletes its own replica.',
    },
    'close-peer': {
      title: 'What happens to the other regions?',
      text: 'Nothing. Each region has its own Raft node and its own log.',
    },
    'set-deleted': {
      title: 'Which rows are removed?',
      text: 'Only those in the key range of this region, because the regions of an engine share one raw engine. After the rows, the store removes the record of the region.',
    },
    'report-deleted': {
      title: 'Why does every store report?',
      text: 'A region that is being deleted has no leader that could speak for all. So the coordinator counts the reports.',
    },
    'count-deletion': {
      title: 'How many reports are needed?',
      text: 'More than half of the region’s stores must report. Until then, at least half of the replicas may still have all rows.',
    },
    'count-majority': {
      title: 'Why is more than half enough?',
      text: 'The remaining replicas are too few to elect a leader, so they can never serve the region again. They are deleted later, even on a store that is down now.',
    },
    'count-late': {
      title: 'Did the deletion wait for this store?',
      text: 'No. The region already counted as deleted. The coordinator kept the command for this store pending, so that no rows are left behind.',
    },
    'repeat-create': {
      title: 'Do the stores wait for each other?',
      text: 'No. Without your pauses, they all work at the same time. They need each other only to elect a leader.',
    },
    'repeat-drop': {
      title: 'Does the answer wait for every store?',
      text: 'No. Without your pauses, the stores all work at the same time. You get your answer when more than half of them have reported, and the rest can finish later.',
    },
    'create-others': {
      title: 'What happens in the other regions?',
      text: 'The same seven steps on each of their stores. The table is ready when all its regions are.',
    },
    'delete-others': {
      title: 'What happens in the other regions?',
      text: 'The same seven steps on each of their stores. The coordinator counts the reports for each region separately.',
    },
    'table-created': {
      title: 'What did your program wait for?',
      text: 'The coordinator answered as soon as the plan was saved. Your program then asked again and again, until every region was ready for requests.',
    },
    'table-deleted': {
      title: 'What did your program wait for?',
      text: 'The coordinator answered as soon as the plan was saved. Your program then asked again and again, until more than half of each region’s stores had reported.',
    },
    'table-failed': {
      title: 'What went wrong?',
      text: 'Your program gets the reason. If the plan was already saved, the cluster still carries it out.',
    },
  },
}

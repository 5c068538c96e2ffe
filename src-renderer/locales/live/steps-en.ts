import { tableSteps } from './table-steps-en'

/** The steps of requests, with explanations. */
export const steps = {
  tableJob: tableSteps.job,
  phase: {
    ...tableSteps.phase,
    'find-leader': 'Find the leader',
    'find-store': 'Find the store',
    check: 'Check',
    write: 'Write',
    delete: 'Delete',
    log: 'Add to log',
    replicate: 'Replicate',
    commit: 'Commit',
    apply: 'Apply',
    prove: 'Prove leadership',
    read: 'Read',
    answer: 'Answer',
    'read-rows': 'Read the rows',
    lock: 'Lock the rows',
    'commit-rows': 'Commit',
    unlock: 'Remove the last locks',
    plan: 'Plan',
    report: 'Report',
  },
  step: {
    ...tableSteps.step,
    'find-leader': '{method}: your program looks up who leads the region',
    'ask-lock': 'Your program asks the leader to lock the rows',
    'ask-commit': 'Your program asks the leader to commit the transaction',
    'ask-unlock': 'Your program asks the leader to remove the other locks',
    'ask-rollback': 'Your program asks the leader to remove its locks',
    'meet-lock': 'The row is locked: your program asks about that transaction',
    check: '{node} checks the region, its epoch and the key',
    'append-entry': '{node} adds the write to its log',
    'send-entry': '{node} sends the entry to {followers}',
    'send-again':
      '{node} sends the entry to {stores}, which has not confirmed it | {node} sends the entry to {stores}, which have not confirmed it',
    'leader-saves': '{node} saves the entry to its own disk',
    'follower-appends': '{node} adds the entry to its log',
    'follower-confirms': '{node} saves the entry, and confirms it',
    commit: 'A majority has saved the entry: {node} commits it',
    'count-confirmation': '{node} counts the confirmation of {store}',
    'announce-commit': '{node} sends the news of the commit to the followers',
    'learn-commit': '{node} learns that the entry is committed',
    'others-learn': 'The other replicas learn that the change is committed',
    'lose-message': 'The message from {store} to {node} is lost',
    'futile-message': 'The message from {store} changes nothing on {node}',
    'cannot-continue': '{node} cannot carry out the request',
    'commit-all': 'A majority has saved the entry: {node} commits the transaction',
    'leader-applies': '{node} writes the row into its raw engine',
    'leader-locks': '{node} writes the new value and a lock, unless it finds a conflict',
    'prove-leadership': '{node} checks whether it still leads',
    read: '{node} reads the row from its raw engine',
    'call-engine': '{node} passes the request to the Engine {engine}',
    'engine-stage': '{node} runs {name} in the Engine {engine}',
    refuse: '{node} refuses the request',
    'answer-request': 'Your program learns that this request is done',
    answer: 'You get your answer',
    'no-answer': 'You get no answer',
    fail: 'You get an error',
    'others-finish': '{node} receives and saves the entry, too',
    'followers-apply': '{node} writes the row into its raw engine, too',
    'followers-lock': '{node} also writes the value and the lock, unless it finds a conflict',
    'plan-change': 'The coordinators check the change and save it as a job',
    'send-command': 'The coordinators send a command to a store',
    'check-command': '{node} checks the command',
    'replicate-change': '{node} adds the change to its log and sends it to the others',
    'leave-joint': '{node} ends the transition to the new members',
    'save-change': 'The other replicas save the change and confirm it',
    'catch-up': 'The new replica gets the data',
    'send-snapshot': '{node} sends a snapshot',
    'hand-over': '{node} tries to hand over its leadership',
    'take-over': '{node} is asked to lead, and holds an election',
    split: '{node} splits the region in its own records',
    freeze: 'The replicas stop accepting requests',
    unfreeze: 'The replicas accept requests again',
    merge: '{node} merges the regions in its own records',
    members: 'The replicas record the new members of the region',
    lead: 'The replicas apply the first entry of the new term',
    'create-replica': '{node} starts its replica',
    campaign: '{node} asks for votes in the new region',
    'remove-replica': '{node} removes its replica of region {region}',
    'report-change': 'The stores report the change to the coordinators',
    'decide-merge': 'All replicas have stopped: the coordinators decide to merge',
    'update-map': 'The coordinators update the region map',
    'finish-change': 'The change is done',
    'give-up-change': 'The coordinators give up on the change',
  },
  whyEnding: {
    unknown: {
      title: 'Who decides now?',
      text: 'The stores do. If an entry of your request is in the log of the next leader, that leader commits it, although your program has stopped waiting.',
    },
    'row-differs': {
      title: 'Why is there no effect?',
      text: 'A store checks the condition only when it applies the write, after all earlier writes. By then, the row was not as the request expected.',
    },
    'row-missing': {
      title: 'Why is there no effect?',
      text: 'A store checks the condition only when it applies the write, after all earlier writes. By then, the row did not exist.',
    },
    committed: {
      title: 'Does your program know?',
      text: 'No. To your program, a lost answer looks like a lost request. It must read the row to find out.',
    },
    replaced: {
      title: 'Is a promise broken?',
      text: 'No. The entry was never committed or confirmed. A store that still has it replaces it with the entry of the new leader.',
    },
  },
  why: {
    ...tableSteps.why,
    'find-leader': {
      title: 'Why ask for the leader?',
      text: 'Only the leader of a region accepts writes. Your program asks a coordinator once and remembers the answer.',
    },
    'ask-lock': {
      title: 'Why lock the rows?',
      text: 'All rows of a transaction change together, also if they are in several regions. So each row first gets its new value and a lock. Others still read the old value, and cannot change the row.',
    },
    'ask-commit': {
      title: 'Why a second request?',
      text: 'The first row decides: the locks of all other rows name it. As soon as it is committed, so is the whole transaction.',
    },
    'ask-unlock': {
      title: 'What if the program stops here?',
      text: 'Nothing is lost, because the transaction is committed. The next program that meets one of the locks removes it.',
    },
    'ask-rollback': {
      title: 'What happened to the rows?',
      text: 'Nothing. A new value counts only once its transaction is committed.',
    },
    'meet-lock': {
      title: 'Why ask?',
      text: 'The program that has locked the row may have stopped. The first row of its transaction says whether the transaction is committed.',
    },
    check: {
      title: 'Which checks are made?',
      text: 'Does this store have the region, does the key belong to it, and does your program know the current epoch of the region? Whether the store leads is checked later, in the engine.',
    },
    'append-entry': {
      title: 'Why a log?',
      text: 'All stores apply the same changes in the same order. The place in the log is that order.',
    },
    'send-entry': {
      title: 'Why before its own disk?',
      text: 'The leader sends the entry first and saves it afterwards. So all disks work at the same time.',
    },
    'send-again': {
      title: 'What if a store misses an entry?',
      text: 'The leader notices the gap in that store’s log, and sends everything from there on.',
    },
    'leader-saves': {
      title: 'When is the entry safe?',
      text: 'Not yet. One disk can fail, so the leader waits until a majority of the stores has saved the entry.',
    },
    'follower-appends': {
      title: 'Why a majority?',
      text: 'A leader commits its entry when more than half of the stores have it on disk. A new leader needs the votes of more than half, so at least one of its voters has the entry.',
    },
    'follower-confirms': {
      title: 'What does the leader learn?',
      text: 'How far this store’s log goes. If an entry is missing, the leader sends it again.',
    },
    commit: {
      title: 'What does committed mean?',
      text: 'A majority of the stores has the entry on disk, so every later leader will have it, too.',
    },
    'count-confirmation': {
      title: 'Why count?',
      text: 'The leader keeps track of how far each log goes. It commits an entry of its term as soon as more than half of the stores have saved it.',
    },
    'announce-commit': {
      title: 'Why another message?',
      text: 'Only the leader counts the confirmations, so a follower cannot see the majority itself. Under load, the news travels with the next entries.',
    },
    'learn-commit': {
      title: 'What does that change?',
      text: 'Until now, this store had to expect that another leader replaces the entry. Now it may change its row.',
    },
    'others-learn': {
      title: 'What does that change?',
      text: 'The entry can no longer be replaced, so each replica may now apply it.',
    },
    'lose-message': {
      title: 'Does the sender notice?',
      text: 'Not at once. The leader finds out from the reply to a later message, and sends what is missing.',
    },
    'futile-message': {
      title: 'Why does nothing change?',
      text: 'The store is down or cut off, or it has no use for the message: it lacks an earlier entry, has this one already, or knows a newer term.',
    },
    'cannot-continue': {
      title: 'What stops it?',
      text: 'The store does not lead the region, or its log or raw engine has reported an error.',
    },
    'commit-all': {
      title: 'Why all rows at once?',
      text: 'Every other lock names this row. A program that meets one looks here first, and finds the commit.',
    },
    'leader-locks': {
      title: 'Can others see the new value?',
      text: 'Not yet. It is stored beside the old one, and counts only once the transaction is committed.',
    },
    'leader-applies': {
      title: 'Why only now?',
      text: 'Rows are changed only by committed entries. Otherwise a reader could see a write that is lost later.',
    },
    'prove-leadership': {
      title: 'Why does the leader need proof?',
      text: 'Another store may have been elected in the meantime. Without proof, you could read an old value. The proof is a recent answer from a majority of the replicas.',
    },
    read: {
      title: 'Where is the row?',
      text: 'In memory if it is new, otherwise in one of the files of the raw engine. On Stores, the tab Files shows the search.',
    },
    'call-engine': {
      title: 'What does this Engine do?',
      text: 'This Engine was added to the store, and its own code decides whether it uses the raw engine. The request pauses at each stage that this code marks.',
    },
    'engine-stage': {
      title: 'What is this stage?',
      text: 'The author of the Engine has marked this stage. “Code” shows its line, and “Data” shows its input and result.',
    },
    refuse: {
      title: 'Why is it refused?',
      text: 'The store does not lead this region or cannot serve it now, or your program knows an old epoch of the region. Your program learns that from the answer and asks again.',
    },
    'no-answer': {
      title: 'Did it happen?',
      text: 'Your program cannot know: the entry may be committed, now or later, or it may be lost. Even if a read finds the old value, the write can still commit after that read.',
    },
    fail: {
      title: 'What went wrong?',
      text: 'Your program gets the reason. Nothing was changed.',
    },
    'answer-request': {
      title: 'Is the transaction done?',
      text: 'A transaction needs several requests: first locks for all its rows, then the commit. The answer that you get comes after the commit.',
    },
    answer: {
      title: 'What does the answer promise?',
      text: 'A confirmed write is on the disks of a majority, and every later read will see it.',
    },
    'others-finish': {
      title: 'Why after the commit?',
      text: 'A majority was enough. The other stores catch up without making you wait.',
    },
    'followers-apply': {
      title: 'Why only now?',
      text: 'The followers learn from the leader that the entry is committed, and then change their rows, too.',
    },
    'followers-lock': {
      title: 'Why do followers need locks?',
      text: 'If one of them becomes the leader, the transaction can continue there.',
    },
    running: {
      title: 'What happens now?',
      text: 'The request runs without pauses. Your program waits for its answer.',
    },
    done: {
      title: 'What happened?',
      text: 'The request is over. “Stages” lists everything it did.',
    },
    'plan-change': {
      title: 'Why a job?',
      text: 'A job is in the Raft log of the coordinators, so another coordinator can continue it. It lists the commands for the stores, step by step.',
    },
    'send-command': {
      title: 'What if the store does not answer?',
      text: 'The coordinators send the command again until the store accepts it. The store recognises it by its id, so it takes effect only once.',
    },
    'check-command': {
      title: 'Which checks are made?',
      text: 'Does this store lead the region, and has the region stayed the same since the change was planned? If not, nothing happens.',
    },
    'replicate-change': {
      title: 'Why does a change need the log?',
      text: 'All replicas must make the change between the same two writes. Otherwise a row could end up in the wrong region.',
    },
    'leave-joint': {
      title: 'Why a transition?',
      text: 'While voters change, old and new ones must both agree. Otherwise, each side could choose a leader of its own. From now on, only the new voters count.',
    },
    'save-change': {
      title: 'Does it take effect now?',
      text: 'Not yet. A replica changes nothing until a majority has saved the entry.',
    },
    'catch-up': {
      title: 'Why does it have no vote yet?',
      text: 'A voter without data would weaken the majority. So it first gets a snapshot and the newest entries.',
    },
    'send-snapshot': {
      title: 'Why not the entries?',
      text: 'The leader’s log no longer has the first entries. The snapshot contains their result.',
    },
    'hand-over': {
      title: 'What happens to writes?',
      text: 'They wait for a moment. The next leader must have every entry before it can take over.',
    },
    'take-over': {
      title: 'Why now?',
      text: 'The leader has asked it to take over. It has every entry, so it can win at once. Otherwise, it would first have to miss its leader for a while.',
    },
    split: {
      title: 'What changes on the disk?',
      text: 'Two records, written in one batch: the old region keeps the second part of the keys, and the new one gets the first part. No row moves.',
    },
    freeze: {
      title: 'Why stop requests?',
      text: 'Another region is about to take over these keys. If a replica still accepted a write, the other region would miss it.',
    },
    unfreeze: {
      title: 'What went wrong?',
      text: 'Not every replica stopped in time, so the coordinators cancelled the merge. Nothing was lost.',
    },
    merge: {
      title: 'What changes on the disk?',
      text: 'Only the records of the regions: the target gets both key ranges, and the source has no keys left. No row moves.',
    },
    members: {
      title: 'Who has a vote now?',
      text: 'A new replica joins without a vote, and gets one with a later entry. Each such entry raises the first number of the region’s epoch, so that stores recognise outdated requests.',
    },
    lead: {
      title: 'Why an entry without data?',
      text: 'Once this entry is committed, the new leader knows that all earlier entries are committed, too.',
    },
    'create-replica': {
      title: 'Where does the data come from?',
      text: 'After a split, it is already on this store. A replica on a new store gets it from the leader.',
    },
    campaign: {
      title: 'Why this store?',
      text: 'It leads the old region. If it also leads the new one, clients need not wait for an election timeout.',
    },
    'remove-replica': {
      title: 'Is anything lost?',
      text: 'No. The other replicas have all the data, or another region has taken over the keys.',
    },
    'report-change': {
      title: 'Who needs to know?',
      text: 'Clients ask the coordinators where a key is. Until the coordinators know, stores refuse outdated requests and answer with the new epoch.',
    },
    'decide-merge': {
      title: 'Can it still be cancelled?',
      text: 'No. From here on, the merge will be completed, even if stores crash.',
    },
    'update-map': {
      title: 'Can a key be in no region?',
      text: 'No. All regions of a change are updated in one step, so the map has neither gaps nor overlaps.',
    },
    'give-up-change': {
      title: 'What went wrong?',
      text: 'The job was cancelled, or a store did not do its part. You can try again when the stores of the region are running and can reach each other.',
    },
    'finish-change': {
      title: 'How do the coordinators know?',
      text: 'The stores have reported the result. It is not enough that they accepted the commands.',
    },
  },
}

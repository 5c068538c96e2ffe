/** Texts that replace those of steps-en.ts in some requests, or on some engines. */
export const variants = {
  earlierTerm: {
    step: { commit: '{node} commits an entry of its own term, and yours with it' },
    why: {
      commit: {
        title: 'Why was a majority not enough?',
        text: 'An entry of an earlier term can still be replaced, even if a majority has it. So a new leader first adds an empty entry of its own term. When a majority has that one, both are committed.',
      },
    },
  },
  lateEntry: { step: { 'others-finish': '{node} saves the entry, too, and learns that it is committed' }, why: {} },
  /** Compare-and-set and put-if-absent. */
  conditional: {
    step: {
      'leader-applies': '{node} checks the condition, and changes the row only if it is met',
      'followers-apply': '{node} checks the condition, too, and gets the same result',
    },
    why: {
      'leader-applies': {
        title: 'Why check only now?',
        text: 'The store checks and changes the row in one step, after all earlier writes. So no other write can come in between.',
      },
      'followers-apply': {
        title: 'Why the same result?',
        text: 'The entry contains the condition, and every store applies the same entries in the same order. So all of them change the row, or none does.',
      },
      answer: {
        title: 'What does the answer say?',
        text: 'Whether the condition was met. If it was not, the row stays as it was.',
      },
    },
  },
  missingRow: {
    step: { refuse: '{node} answers that the row does not exist' },
    why: {
      refuse: {
        title: 'Why an error?',
        text: 'The request expected a value, but there is no row to compare it with. As in DingoDB, that is an error, and nothing has changed.',
      },
    },
  },
  lostLeader: {
    step: {},
    why: {
      'follower-confirms': {
        title: 'Is the entry committed now?',
        text: 'Only a leader can decide that. If the leader is lost, the entry stays in this log and waits for the next one.',
      },
      'others-finish': {
        title: 'Why does it still save the entry?',
        text: 'The stores do not know that your program has stopped waiting.',
      },
      'followers-apply': {
        title: 'Did it happen after all?',
        text: 'Yes. The entry is committed, so every store applies it, whether or not your program got an answer.',
      },
    },
  },
  unconfirmed: {
    step: { refuse: '{node} cannot confirm the request' },
    why: {
      refuse: {
        title: 'Is the entry lost?',
        text: 'The store has added the entry to its log, but has not seen it committed. A later leader can commit the entry, or replace it.',
      },
    },
  },
  reading: {
    step: {},
    why: {
      answer: {
        title: 'What does the answer contain?',
        text: 'The newest value of the row, or nothing if there is no such row. A read changes nothing.',
      },
      'no-answer': {
        title: 'What now?',
        text: 'A read changes nothing, so your program can simply ask again.',
      },
    },
  },
  readingFromLeader: {
    step: {},
    why: {
      'find-leader': {
        title: 'Why ask for the leader?',
        text: 'Only the leader of a region is sure to have the newest rows. Your program asks a coordinator once and remembers the answer.',
      },
    },
  },
  deleting: {
    step: {
      'append-entry': '{node} adds the delete to its log',
      'leader-applies': '{node} marks the row as deleted in its raw engine',
      'leader-locks': '{node} writes a lock for the deletion, unless it finds a conflict',
      'followers-apply': '{node} marks the row as deleted, too',
      'followers-lock': '{node} also writes the lock, unless it finds a conflict',
    },
    why: {
      'find-leader': {
        title: 'Why ask for the leader?',
        text: 'Only the leader of a region may delete its rows. Your program asks a coordinator once and remembers the answer.',
      },
      'leader-applies': {
        title: 'Why only a mark?',
        text: 'The row gets a new version that says “deleted”. Reads that began earlier may still need the old versions, so these are removed later.',
      },
      'leader-locks': {
        title: 'Can others still read the row?',
        text: 'Yes. The delete counts only once the transaction is committed.',
      },
      answer: {
        title: 'What does the answer promise?',
        text: 'A confirmed delete is on the disks of a majority, and no later read finds the old row.',
      },
    },
  },
  /** RaftKvEngine with one replica. */
  oneLog: {
    step: {
      commit: '{node} saves the entry, and commits it',
      'commit-all': '{node} saves the entry, and commits the transaction',
      'replicate-change': '{node} adds the change to its log',
    },
    why: {
      'append-entry': {
        title: 'Why a log for one replica?',
        text: 'The region uses Raft, so it can get more replicas later. After a crash, the store applies the log again.',
      },
      commit: {
        title: 'What does committed mean?',
        text: 'The only replica has the entry on disk, so the entry survives a restart.',
      },
      'prove-leadership': {
        title: 'Whom does it ask?',
        text: 'No other store. The only replica of a region needs only its own vote.',
      },
      answer: {
        title: 'What does the answer promise?',
        text: 'A confirmed change is on the disk of one store, and every later read sees it. If that disk is lost, so is the change.',
      },
      'no-answer': {
        title: 'Did it happen?',
        text: 'Your program cannot know: the store may have stopped before or after it saved the entry. Read the row to find out.',
      },
    },
  },
  /** RocksEngine, MemEngine and added Engines. */
  noRaft: {
    step: {
      'find-leader': '{method}: your program looks up which store has the region',
      'ask-lock': 'Your program asks the store to lock the rows',
      'ask-commit': 'Your program asks the store to commit the transaction',
      'ask-unlock': 'Your program asks the store to remove the other locks',
      'ask-rollback': 'Your program asks the store to remove its locks',
    },
    why: {
      'find-leader': {
        title: 'Which store has the row?',
        text: 'This region is on a single store. Your program asks a coordinator once and remembers the answer.',
      },
      check: {
        title: 'Which checks are made?',
        text: 'Does this store have the region, does the key belong to it, and does your program know the current epoch of the region? If not, the request is refused.',
      },
      'leader-applies': {
        title: 'Why is there no log?',
        text: 'This region has a single replica and no Raft. No other store has to agree, so the row changes at once.',
      },
      refuse: {
        title: 'Why is it refused?',
        text: 'A check has failed, or the engine has reported an error. The answer gives your program the reason.',
      },
      answer: {
        title: 'What does the answer promise?',
        text: 'A confirmed change is in the raw engine of one store, and every later read sees it. If that store loses its data, no other store has the change.',
      },
      'no-answer': {
        title: 'Did it happen?',
        text: 'Your program cannot know: the store may have stopped before or after it changed the row. Read the row to find out.',
      },
    },
  },
  /** An Engine that the user has added. The program cannot promise what its code does. */
  added: {
    step: {
      'leader-applies': '{node} writes a batch of the Engine {engine} into its raw engine',
      refuse: '{node} answers with an error',
    },
    why: {
      'leader-applies': {
        title: 'What is in the batch?',
        text: 'The Engine has chosen the contents of the batch, and “Data” shows them. The region has no log, so no other store has to agree.',
      },
      answer: {
        title: 'What does the answer promise?',
        text: 'The store only passes on the result of the added Engine. The Workbench tests whether an Engine keeps every write and reads the newest value.',
      },
      fail: {
        title: 'What went wrong?',
        text: 'Your program gets the reason. If the Engine has failed during a write, it may have changed the row before that.',
      },
    },
  },
  memory: {
    step: {},
    why: {
      'leader-applies': {
        title: 'Why is there no disk?',
        text: 'MemEngine keeps its rows only in the memory of this store. The row changes at once, and nothing is saved.',
      },
      read: {
        title: 'Where is the row?',
        text: 'In the memory of this store. MemEngine has no files.',
      },
      answer: {
        title: 'What does the answer promise?',
        text: 'Every later read sees the change, until the store restarts. Then the region is empty.',
      },
    },
  },
  // The rounds of a membership change.
  addLearner: {
    step: {
      'replicate-change': '{node} proposes to add the new replica, without a vote',
      members: 'The replicas record the new member, which has no vote yet',
    },
    why: {
      'replicate-change': {
        title: 'Why without a vote?',
        text: 'The new replica is still empty. As a learner, it gets the data, but no write has to wait for it.',
      },
    },
  },
  changeVoters: {
    step: {
      'replicate-change': '{node} proposes the new voters: {voters}',
      members: 'The replicas record the new voters',
    },
    why: {
      'replicate-change': {
        title: 'Who must agree?',
        text: 'A majority of the new voters. If more than one vote changes, a transition begins, in which each entry also needs a majority of the old voters.',
      },
    },
  },
  leaveJoint: {
    step: {
      'replicate-change': '{node} sends the entry that ends the transition',
      members: 'The replicas record that only the new voters count',
    },
    why: {},
  },
  removeMember: {
    step: {
      'replicate-change': '{node} proposes to remove a replica from the group',
      members: 'The replicas record that a member leaves',
    },
    why: {},
  },
  confirmMembers: {
    step: {
      'replicate-change': '{node} confirms the members, so that the old replica can be deleted',
      members: 'The replicas forget the removed member',
    },
    why: {
      'replicate-change': {
        title: 'Why one more entry?',
        text: 'It changes no vote. A store that accepts it knows that the removal is committed, so the old replica will never be needed again.',
      },
    },
  },
}

/** @param names by the beginning of their ids. `_` represents a space in an id */
const idsOf = (names: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(names).flatMap(([start, ends]) =>
    (ends.match(/\S+/g) ?? []).map((end) => `${start}.${end.replaceAll('_', ' ')}`),
  )

/** The explanations of the steps of a table that say what such a step always does. */
const whyOfTableSteps = `
    ask-create.title ask-drop.title check-new-table.title find-table.title plan-regions.title save-plan.title
    save-drop.title send-create.title send-drop.title check-create.title save-record.title create-peer.title
    init-peer.title add-peer.title set-normal.title report-created.title report-ready.title learn-leader.title
    learn-ready.title check-drop.title set-deleting.title prepare-drop.title remove-peer.title close-peer.title
    set-deleted.title report-deleted.title count-deletion.title count-majority.title count-late.title
    create-others.title delete-others.title table-created.title table-deleted.title table-failed.title
    repeat-create.title repeat-create.text repeat-drop.title repeat-drop.text
    ask-create.text ask-drop.text check-new-table.text find-table.text save-plan.text send-create.text
    send-drop.text check-create.text create-peer.text init-peer.text add-peer.text set-normal.text
    report-created.text check-drop.text set-deleting.text prepare-drop.text remove-peer.text close-peer.text
    set-deleted.text report-deleted.text count-deletion.text create-others.text delete-others.text table-failed.text`

/** Names of controls, headings and general explanations. No state of a cluster can make them false. */
export const onlyExplain = idsOf({
  'live.view': 'cluster inside stages',
  live: `
    explanation you stage noTableText back readIt openInData next finish toNow
    watchVote write read delete seeHistory tryIt splitHint slowMotion moreAfterEnding tools raftLog engine.name aboutStop`,
  // The label of the same tile says this in a sentence, which has a claim.
  'live.entryWord': 'committed saved saving unknown',
  'live.whyEnding': `
    row-differs.title row-differs.text row-missing.title row-missing.text committed.title committed.text
    replaced.title replaced.text unknown.title unknown.text`,
  'live.votePhase': 'silence ask vote lead',
  'live.phase': `
    check replicate apply read answer read-rows lock commit-rows unlock plan report
    check-table plan-regions save-plan create-replicas elect delete-replicas`,
  'live.why': `
    find-leader.title ask-lock.title ask-commit.title ask-unlock.title ask-rollback.title meet-lock.title
    check.title append-entry.title send-entry.title leader-saves.title follower-appends.title follower-confirms.title
    commit.title commit-all.title leader-locks.title leader-applies.title prove-leadership.title read.title
    refuse.title no-answer.title fail.title answer-request.title answer.title followers-lock.title done.title
    plan-change.title send-command.title check-command.title replicate-change.title leave-joint.title
    save-change.title catch-up.title send-snapshot.title
    hand-over.title take-over.title split.title freeze.title unfreeze.title
    merge.title members.title lead.title create-replica.title campaign.title remove-replica.title
    report-change.title decide-merge.title update-map.title finish-change.title give-up-change.title running.title
    ask-lock.text ask-commit.text meet-lock.text check.text append-entry.text follower-appends.text
    follower-confirms.text commit-all.text prove-leadership.text read.text answer-request.text followers-apply.text
    followers-lock.text plan-change.text send-command.text check-command.text replicate-change.text leave-joint.text
    save-change.text hand-over.text freeze.text members.text lead.text create-replica.text report-change.text
    count-confirmation.title count-confirmation.text announce-commit.title announce-commit.text learn-commit.title
    learn-commit.text others-learn.title others-learn.text lose-message.title lose-message.text futile-message.title
    futile-message.text cannot-continue.title cannot-continue.text
    call-engine.title engine-stage.title send-again.title send-again.text update-map.text ${whyOfTableSteps}`,
  'live.variant': `
    unconfirmed.why.refuse.title missingRow.why.refuse.title missingRow.why.refuse.text
    addLearner.why.replicate-change.title addLearner.why.replicate-change.text
    changeVoters.why.replicate-change.title changeVoters.why.replicate-change.text
    confirmMembers.why.replicate-change.title confirmMembers.why.replicate-change.text
    conditional.why.leader-applies.title conditional.why.followers-apply.title conditional.why.answer.title
    earlierTerm.why.commit.title lostLeader.why.follower-confirms.title lostLeader.why.follower-confirms.text
    lostLeader.why.others-finish.title lostLeader.why.others-finish.text lostLeader.why.followers-apply.title
    reading.why.answer.title reading.why.no-answer.title readingFromLeader.why.find-leader.title
    deleting.why.find-leader.title deleting.why.leader-applies.title deleting.why.leader-locks.title
    deleting.why.answer.title oneLog.why.append-entry.title oneLog.why.commit.title
    oneLog.why.prove-leadership.title oneLog.why.answer.title oneLog.why.no-answer.title
    noRaft.why.find-leader.title noRaft.why.check.title noRaft.why.leader-applies.title noRaft.why.refuse.title
    noRaft.why.answer.title noRaft.why.no-answer.title memory.why.leader-applies.title memory.why.read.title
    memory.why.answer.title added.why.leader-applies.title added.why.answer.title added.why.fail.title`,
  'live.whyVote': `
    noLeader.title noLeader.text ask.text alone.title alone.text steppedDown.title steppedDown.text
    replaced.title replaced.text snapshot.title snapshot.text`,
  'live.idle': 'title text inside',
  'live.client': 'coordinator',
  'live.program': 'first second',
  'live.tab': 'why data code',
  'live.fact': 'stage node entry engineCalls',
  'live.message': 'actions deliver keep duplicate drop',
  'live.linkAction': 'cut repair',
  'live.load': 'off steady maximum even hot-range hot-key append',
  'live.transaction': 'others',
  'live.action': 'kill restart start pause resume isolate makeLeader',
  'live.tool': 'kill split drawLine slowDisk writeLoad repairAll',
  'live.lesson': 'yourGuess see guess do keep continue end close again nextLesson',
  changePicture: 'label about showLogs showRanges coordinators map region',
  jobPicture: 'label regions noStores showSteps showLog mapState reportedBy storeState recordEpoch',
  'jobPicture.step': `
    check-create save-record create-peer init-peer add-peer set-normal report-created check-drop set-deleting
    prepare-drop remove-peer close-peer set-deleted report-deleted report-ready`,
  'jobPicture.why': `
    waiting-create.title waiting-drop.title late-create.title late-drop.title done-create.title done-drop.title`,
  'jobPicture.check': 'is-new range-is-valid store-is-peer',
  'jobPicture.request': 'other-create other-drop',
  inside: 'label stores follow otherRegion you writeThere families newest snapshot holds',
  'inside.name': 'client coordinators stateMachine',
  'inside.plain': 'service storage raft raftNodes raw controller meta',
  'inside.short':
    'service storage raft raftNodes stateMachine rocks memory added ownRaw controller serverMeta regionMeta',
  'inside.family': 'default meta',
  'inside.lookUp': 'lock write',
  'inside.fact': 'all region id address state interval lastReport',
  'inside.open': 'region regions storage records',
  'inside.purpose': `
    client coordinators service storage raft raftNodes stateMachine rocks memory ownRaw raw controller meta serverMeta
    regionMeta added`,
  lab: `
    tools challenge hint startAgain main branch resume ownRun copyLink save open openText openTextAbout run
    leave look backToLab search searchAsIs stopSearch risk timeBar play pause timeline cutPower
    delayMessage slowDisk repairDisk goToCause causeText leaveOut leaveOutHint branchesText repairLinks
    compare endCompare removeBranch
    nextDifference whereDifferent finish shorten finding plantedMark step sameIndex unfold fold time timeHint
    searchWithBug searchText twoSentences`,
  'lab.intro': 'place play watch.title watch.text change.title change.text compare.title compare.text',
  'lab.challenges': 'lose-a-write.title save-a-write.title',
  'lab.bug': 'early-answers early-results long-leases double-writes',
  'lab.tab': 'story branches',
})

/** Texts that say something about a cluster and could be false, but have no claim. Before you add a claim, add a scene that shows its text. */
export const withoutClaim = [
  // No test shows these.
  ...idsOf({
    'live.operation': `
      TxnPrewrite TxnCommit TxnBatchRollback TxnPessimisticLock TxnPessimisticRollback TxnCheckTxnStatus TxnResolveLock
      CreateRegion DropRegion VectorAdd VectorDelete`,
    'live.step': 'create-others delete-others members meet-lock',
    'live.variant': `
      oneLog.why.no-answer.text noRaft.why.no-answer.text reading.why.no-answer.text oneLog.step.commit-all
      oneLog.step.replicate-change noRaft.step.ask-rollback`,
    live: 'tableGone deleteUnknown readAnswered readUnknown event.electedByScheduler line.empty client.tries',
    jobPicture: 'client.other someLeader progress.failed suggest.resume',
    changePicture: 'noRegion',
    inside: `
      rawNote.library rawNote.own calls did.readsUnproved did.appended rowsAtLeast silent noReport operation.removed
      operation.rangeRemoved`,
    lab: 'result.otherKeys result.refused result.locked result.conflict story.applied story.committedAlone isLong',
  }),
  // No claim was written for these.
  ...idsOf({
    live: 'noData leftOut call.idle message.behindEntry',
    changePicture: 'unknown lastSeen',
    inside: 'creating noLog',
  }),
]

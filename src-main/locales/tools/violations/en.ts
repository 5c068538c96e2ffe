/** Broken rules of a simulated run (src-main/tools/simulation/README.md). */
export const en = {
  // Of a Raft group. `node` and `peer` are nodes.
  secondLeader: '{Node node} leads term {term}, which {node peer} already led.',
  replacesCommitted: '{Node node} replaces its log from index {index}, but knows that {committed} is committed.',
  otherTermCommitted:
    '{Node node} considers an entry of term {term} committed at index {index}, but term {committed} was committed there.',
  restartsWith:
    '{Node node} restarts with (term {term}, vote {vote}, commit index {commit}), but (term {durableTerm}, vote {durableVote}, commit index {durableCommit}) was durable.',
  restartsWithout: '{Node node} restarts without the durable entry (index {index}, term {term}).',
  leaderReplaces:
    '{Node node} replaces its log from index {index} in term {term}, which it leads; the log ends at {last}.',
  oldTerm: '{Node node} enters term {term}, but {durable} is durable.',
  commitBack: '{Node node} moves its commit index back from {before} to {index}.',
  commitsTooMuch: '{Node node} commits {index}, but its log ends at {last}.',
  appliesTooMuch: '{Node node} applies index {index}, but only {committed} is committed.',
  differentEntry:
    'The entry (index {index}, term {term}) of {node node} differs from the entry of the same index and term in another log.',
  differentPrevious:
    'The entry (index {index}, term {term}) of {node node} follows an entry of term {previous}, but in another log one of term {known}.',
  snapshotNotCommitted: '{Node node} installed a snapshot up to (index {index}, term {term}), which is not committed.',
  commitsOtherTerm: '{Node node} commits the entry (index {index}, term {term}) first, but did not lead that term.',
  notOnQuorum:
    '{Node node} commits the entry (index {index}, term {term}), which is not durable on a quorum. The voters are {nodes voters}.',
  commitsWithGap: '{Node node} commits the entry (index {index}, term {term}), but lacks entries before it.',
  appliesOutOfOrder: '{Node node} applies (index {index}, term {term}), but the next index is {next}.',
  appliesOther: '{Node node} applies (index {index}, term {term}), which is not the committed entry.',
  otherResult:
    '{Node node} applies (index {index}, term {term}) with the result {result}; {node peer} got {peerResult}.',
  leadsWithout:
    '{Node node} leads term {leads} without the committed entry (index {index}, term {term}): it holds {held} there.',
  nothing: 'nothing',
  ofTerm: 'term {term}',
  votesTwice: '{Node node} votes for {peer} in term {term}, in which it voted for {earlier}.',
  voteNotDurable:
    '{Node node} votes for {peer} in term {term}, but only term {durable} and a vote for {vote} are durable.',
  termNotDurable: '{Node node} acknowledges in term {term}, but only term {durable} is durable.',
  indexNotDurable: '{Node node} acknowledges index {index}, but only {durable} is durable.',
  answersUncommitted: '{Node node} acknowledges (index {index}, term {term}), but it is not committed.',
  answersOther: '{Node node} acknowledges (index {index}, term {term}), but another command is committed there.',
  answersUnapplied: '{Node node} acknowledges (index {index}, term {term}), but has applied only {applied}.',
  answersTwice:
    '{Node node} acknowledges (index {index}, term {term}), which it already acknowledged to another client.',
  lateVoter:
    '{Node node} became a voter when it had only the entries up to index {index}, but {committed} were committed.',
  // Promises of stores and coordinators.
  earlyCut:
    '{Node node} cuts the log of region {region} up to index {index}, but its data is durable only up to {durable}.',
  twoLeases:
    '{Node node} holds a lease for region {region} in term {term} for another {ms} ms, but {node other} was elected in term {later}.',
  outsideRange:
    '{Node node} applies a write of region {region} to the stored key {key}, which is outside the range of this region.',
  frozenWrite: '{Node node} applies a write to region {region}, which is frozen for a merge.',
  frozenRead: '{Node node} serves a read of region {region}, which is frozen for a merge.',
  oldRead:
    '{Node node} serves a read of region {region} at index {index}, but {committed} was committed before the read began.',
  readAfterSplit: '{Node node} serves a read of region {region} with the range that it had before a split or merge.',
  pastSafePoint:
    '{Node node} removes versions of region {region} up to timestamp {timestamp}, but the coordinators allow that only up to {allowed}.',
  lockPassed:
    'The coordinators let stores remove records up to timestamp {timestamp}, but the lock of transaction {transaction} on key {key} is neither committed nor rolled back.',
  limitFell: 'The coordinators lower {limit} from {before} to {now}.',
  safePoint: 'a safe point',
  timestampBound: 'the limit of their timestamps',
  unreserved:
    '{address} returns the timestamp {timestamp}, but the coordinators have reserved only those below {bound}.',
  twoOutcomes: 'Transaction {transaction} is {end} on key {key}, but {otherEnd} on key {other}.',
  rolledBack: 'rolled back',
  committedAt: 'committed at {timestamp}',
  beforePrimary: 'Transaction {transaction} is committed on key {key} before its primary key {primary}.',
  // Answers to clients.
  noOrder: 'No order explains the answer that {client} got: {operation}.',
  noOrderAt:
    'At event {event}, {store} gave {client} an answer for region {region} that no order of the requests explains: {operation}.',
  noOrderSince:
    'At event {event}, {store} gave {client} a wrong answer for region {region}: {operation}, although {write} was confirmed at event {since}.',
  scanOrder: 'A scan of {client} returned the key {key} twice, out of order, or outside of its range.',
  scanMoment: 'A scan of {client} returned a state that the table never had: {key} does not fit the other rows.',
  vectorSearch: 'A search of {client} in {table} near [{point}] got an impossible answer: {reason}',
  vectorSearchOdd: 'A search of {client} in {table} for odd vectors near [{point}] got an impossible answer: {reason}',
  vectorOrder: 'it has the vector {id} twice, out of order, or beyond its limit.',
  vectorWrong: 'it has the vector {id} as [{point}] at distance {distance}, which no write explains at that time.',
  vectorMissing: 'it lacks the vector {id}, which was written before and is among the nearest.',
  searchFails: 'A search in the table {table} fails, although there are no faults: {reason}',
  scanFails: 'A scan of the table {table} fails, although there are no faults: {reason}',
  otherPast:
    '{client} wrote {written} to {key} with the timestamp {timestamp}, but a read as of this timestamp returned {value}.',
  pastTooEarlyGone:
    '{client} was refused a read of {key} as of {timestamp}, although the coordinators still keep versions of that time.',
  tooLong: 'The history of key {key} needs too much memory to check.',
  noAnswer: 'No node answers a read of {key}, although there are no faults.',
  noProgress: 'No write of {key} has succeeded for {seconds} s, although all nodes are healthy. {reason}',
  noProgressWithout:
    'No write of {key} has succeeded for {seconds} s, although all nodes except {nodes} are healthy. {reason}',
  missedOutage: 'No write of {key} has succeeded for {seconds} s, but "doctor" finds no problem.',
  missedCause:
    'No write of {key} has succeeded for {seconds} s, but "doctor" does not name the node or lock that causes it. It says: {output}',
  wrongAdvice: 'A finding of "doctor", or its advice, does not fit the faults: {output}',
  uselessAdvice: 'The run has followed the advice of "doctor" several times, but problems remain: {output}',
  silentLoss: 'A row is missing after the accident {accident}, and doctor does not name the cause. It says: “{output}”',
  falseAlarm: 'The cluster is healthy, but "doctor" says: {output}',
  tornWrite: 'The transaction that appended {value} to {keys} took effect on a part of them.',
  repeatedWrite: 'The transaction that appended {value} to {keys} took effect {times} times.',
  lostWrite: 'The transaction that appended {value} to {keys} was committed, but is lost.',
  refusedWrite: 'The transaction that appended {value} to {keys} was reported as aborted, but took effect.',
  readUncommitted:
    'The transaction of {start} has read {value} in {key}, but the final list does not have it at that position.',
  readLess:
    'The transaction of {start} has read {count} value in {key}, but that of {other} had read {before}. | The transaction of {start} has read {count} values in {key}, but that of {other} had read {before}.',
  tornRead: 'The transaction of {start} has read {value} in {key}, but not in {other}.',
  staleRead: 'The transaction of {start} has not read {value} in {key}, although it was committed before.',
  lastingRow:
    'The transaction of {start} has read {count} value in {key}, but also a row that was deleted with the last one. | The transaction of {start} has read {count} values in {key}, but also a row that was deleted with the last one.',
  missingRow:
    'The transaction of {start} has read {count} value in {key}, but not the row that was written with the last one. | The transaction of {start} has read {count} values in {key}, but not the row that was written with the last one.',
  missesPast: 'The transaction of {start} has not read {value} in {key}, although it was committed at {commit}.',
  readsFuture: 'The transaction of {start} has read {value} in {key}, although it was committed at {commit}.',
  commitsBack:
    'In {key}, {value} comes after {other}, but it was committed at {commit}, and the other one at {before}.',
  changedRead: 'The transaction of {start} has read {key} twice: first “{before}”, then “{after}”.',
  transactionTooEarlyGone:
    'The transaction of {start} was refused as too old, although the coordinators still keep versions of its time: {reason}',
  needlessConflict:
    'The transaction of {start} failed because of a conflict, but no other transaction has written {keys} at that time.',
  failsAlone: 'A transaction that wrote {keys} failed, although there were no faults and no others: {reason}',
  usedTimestamp: 'The {coordinator address} answers the timestamp {timestamp}, but {used} was already used.',
  writesBack: 'A write of {key} got the timestamp {timestamp}, although an earlier write had {before}.',
  unknownVersion:
    '{Store node} takes {known} for the greatest timestamp in region {region}, but the key {key} has a version of {timestamp}.',
  served: '{Store node} must refuse a {what} region {region}, but serves it.',
  otherRefusal: '{Store node} must refuse a {what} region {region}, but answers {code}.',
  // Of nodes, data and metadata.
  nodeFailed: '{name} failed: {reason}',
  noReason: 'it gave no reason',
  callFailed: '{method} failed on {address}: {reason}',
  otherMetadata:
    '{Nodes peer} and {node} have applied the same entries of the metadata, but only one has {difference}.',
  rowsDiffer:
    'A consistency check has found that the replicas of region {region} differ at entry {index}, first at the key {key}.',
  otherData: '{Nodes peer} and {node} have applied the same entries of region {region}, but only one has {difference}.',
  leftover: '{Store node} still has {what}, which does not belong to any of its regions.',
  garbage:
    '{Store node} still has an old version of {key} in region {region}, although it has removed all that it could.',
  partialSnapshot: '{Node node} keeps {path}, a part of a snapshot that no replica needs.',
  notCollected:
    '{Store node} has not removed the old versions of region {region} within {seconds} s, although there were no faults.',
  lastingLocks: 'The lock of a transaction has not ended within {seconds} s, although there were no faults.',
  overlap: 'Regions {region} and {other} overlap from {key} on.',
  gap: 'No region of table {table} has the keys from {key} on.',
  epochFell: 'The epoch of region {region} fell from {before} to {epoch} on {place}.',
  sameEpoch:
    'Replicas of region {region} differ in the same epoch: one is {known}, the one on {store node} is {content}.',
  // Why a cluster has not recovered.
  notRecovered: 'The cluster did not recover within {seconds} s {when}: since event {since}, {reason}.',
  repaired: 'after all faults were repaired',
  restarted: 'after all machines lost power',
  unsettled: 'it never settled',
  neverEnds: 'The action “{action}” has not ended within {seconds} s, although all faults were repaired.',
  unfinished: 'the action “{action}” has not ended',
  busyDisk: 'the disk of {node} is never idle',
  noCoordinator: 'no coordinator runs',
  openJob: 'the job {job} is open',
  missing: 'region {region} of {store node} is missing',
  surplus: 'region {region} of {store node} is left over',
  notNormal: 'region {region} is not normal',
  inState: 'region {region} of {store node} is in state {state}',
  otherDefinition: 'region {region} of {store node} is {definition}, but the coordinators have {known}',
  dropped: 'region {region} of {store node} was dropped',
  metadata: 'the metadata',
  region: 'region {region}',
  notRunning: 'the replica of {name} on {node node} does not run',
  noLeader: '{name} has no leader',
  lagging: '{node node} has applied {name} only up to index {index}, and others up to {last}',
} as const

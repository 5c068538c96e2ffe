import type { PackedRaftLog, PackedRaftNode } from '../../../../src-main/tools/own-raft/log/pack-raft-log'
import type { CheckedRaftLog } from '../../../../src-main/tools/own-raft/log/read-raft-log'
import type { RecordedRaftNode } from '../../../../src-main/tools/own-raft/story/raft-recording'

function nextNode(
  { show: { log: before = [] } }: RecordedRaftNode,
  { keptEntries, ...node }: PackedRaftNode,
): RecordedRaftNode {
  const { log: added } = node.show
  if (added === undefined) return node
  const log = added.length === 0 && keptEntries === before.length ? before : before.slice(0, keptEntries).concat(added)
  return { ...node, show: { ...node.show, log } }
}

/** The opposite of `packedRaftLogOf`. Moments share what has not changed. */
export function unpackRaftLog({ recording, moments: packed, ...log }: PackedRaftLog): CheckedRaftLog {
  const { names } = recording
  let nodes: readonly RecordedRaftNode[] = names.map(() => ({ isRunning: true, show: {}, timers: [] }))
  const moments = packed.map(({ changed, ...moment }) => {
    if (changed) nodes = nodes.map((node, place) => (names[place] === moment.node ? nextNode(node, changed) : node))
    return { ...moment, nodes }
  })
  return { ...log, recording: { ...recording, moments } }
}

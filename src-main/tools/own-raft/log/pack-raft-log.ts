import type { ShownEntry } from '../node-interface'
import type { RaftMoment, RaftRecording, RecordedRaftNode } from '../story/raft-recording'
import type { CheckedRaftLog } from './read-raft-log'
import { readRaftLog } from './read-raft-log'

/** The new state of a moment's node. */
export interface PackedRaftNode extends RecordedRaftNode {
  /** The entries of its last log that come before those of `show.log`. */
  readonly keptEntries: number
}

/** A log on its way to the page. JSON cannot share objects, so it would repeat all entries of all nodes in each moment. */
export interface PackedRaftLog extends Omit<CheckedRaftLog, 'recording'> {
  readonly recording: Omit<RaftRecording, 'moments'>
  readonly moments: ReadonlyArray<Omit<RaftMoment, 'nodes'> & { readonly changed?: PackedRaftNode }>
}

function countKept(before: readonly ShownEntry[], after: readonly ShownEntry[]): number {
  if (before === after) return after.length
  const differs = after.findIndex((entry, place) => JSON.stringify(entry) !== JSON.stringify(before[place]))
  return differs === -1 ? after.length : differs
}

/** Reads a log for `unpackRaftLog` of the page. @throws SandboxError RUN_FILE_INVALID with the line */
export function packedRaftLogOf(...run: Parameters<typeof readRaftLog>): PackedRaftLog {
  const {
    recording: { moments: whole, ...recording },
    ...log
  } = readRaftLog(...run)
  const moments = whole.map(({ nodes, ...moment }, at) => {
    const place = recording.names.indexOf(moment.node ?? '')
    const before = whole[at - 1]?.nodes[place]
    const node = nodes[place]
    if (node === undefined || node === before) return moment
    const { log: entries } = node.show
    const keptEntries = countKept(before?.show.log ?? [], entries ?? [])
    const show = { ...node.show, ...(entries && { log: entries.slice(keptEntries) }) }
    return { ...moment, changed: { ...node, show, keptEntries } }
  })
  return { ...log, recording, moments }
}

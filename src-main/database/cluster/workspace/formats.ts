// The formats of a workspace, and the steps from each to the next. To change a format on disk or the effect of a log entry,
// add a step to STEPS, and the files of the last release to test/formats.
//
// `workspace.json` gets the new number first, which keeps older programs out. Each node then migrates its own folder at its
// next start, and raises the number in its `owner.json` last. After a kill it repeats the steps, so they must be idempotent.

import * as z from 'zod/mini'
import { joinPath, type Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { markExpiryBySafePoint } from '#database/engine/command/command-codec'
import { text } from '#locales/database/text'
import { integer, orUndefined, validate } from '../validation'

/** The changes from one format to the next. */
export interface FormatStep {
  /** Returns the fields of `workspace.json` that change. */
  readonly record?: (record: Readonly<Record<string, unknown>>) => object
  /** Changes a node's folder before its generation is read. The older program may still run there, and must not notice. */
  readonly folder?: (disk: Disk, directory: string) => Promise<void>
  /** Returns a command of a store's Raft log in a form that keeps its effect, or the same array if nothing changes. */
  readonly command?: (bytes: Uint8Array) => Uint8Array
}

/** The format of the first release. */
const OLDEST_VERSION = 6

const STEPS: readonly FormatStep[] = [
  // 6 to 7: the folders of nodes have generations.
  {
    record(record) {
      const schema = z.object({ startedNodes: z.array(integer(1)) })
      const { startedNodes } = validate(schema, record, 'workspace.json', 'WORKSPACE_DAMAGED')
      return { startedNodes: startedNodes.map((nodeId) => ({ nodeId, generation: 1 })) }
    },
    async folder(disk, directory) {
      // An empty file meant that the node has run. It now means that the folder was wiped, which leaves no log.
      const path = joinPath(directory, 'started')
      if ((await disk.status(path))?.size === 0 && (await disk.status(joinPath(directory, 'raft'))) !== undefined)
        await disk.replaceFile(path, new TextEncoder().encode('1\n'))
    },
  },
  // 7 to 8: the safe point no longer makes a value expire for a conditional write.
  { command: markExpiryBySafePoint },
  // 8 to 9: format 8 would ignore those marks, and drop a region's `historyStartTs`. Both may be absent.
  {},
  // 9 to 10: a workspace may have `timeline-CLUSTERID.json`, which format 9 would leave behind when it deletes the cluster.
  {},
  // 10 to 11: the timeline has more kinds of events, for which format 10 would set its file aside as damaged.
  {},
]

/** The format of everything in a workspace folder: its record, the Raft logs and snapshots, and the keys in the raw engines. */
export const WORKSPACE_VERSION = OLDEST_VERSION + STEPS.length

/** The format number in `workspace.json` or `owner.json`, and the version of the program that wrote the file. */
export interface StoredFormat {
  readonly version: number
  readonly writtenBy: string | undefined
}

/** The version of the program that wrote a file. Other programs may store anything there. */
export const writtenBySchema = z.catch(orUndefined(z.string().check(z.regex(/^[ -~]{1,100}$/))), undefined)

/** For each format from before the first release, a late commit that opens it and has the command `table export`. */
const EXPORTING_COMMITS = [undefined, '4241db3b6', 'ac3438249', 'ac3438249', '20eab7a6b', '570e3fd5b']

/**
 * Returns the steps that bring the folder of a workspace or a node to the current format.
 * @throws SandboxError WORKSPACE_VERSION if it is newer, or older than the first release
 */
export function stepsFrom({ version, writtenBy }: StoredFormat, directory: string): readonly FormatStep[] {
  if (version >= OLDEST_VERSION && version <= WORKSPACE_VERSION) return STEPS.slice(version - OLDEST_VERSION)
  const details = { directory, version, knownVersion: WORKSPACE_VERSION }
  if (version < OLDEST_VERSION) {
    // Up to format 3, the folder of a node had no number.
    const commit = EXPORTING_COMMITS[version] ?? 'ac3438249'
    throw new SandboxError('WORKSPACE_VERSION', text('clusterErrors.olderFolder', { directory }), {
      advice: text('advice.exportWithCommit', { commit }),
      details: { ...details, commit },
    })
  }
  throw new SandboxError('WORKSPACE_VERSION', text('clusterErrors.newerFolder', { directory }), {
    advice: writtenBy === undefined ? text('advice.latestOrNew') : text('advice.versionOrNew', { writtenBy }),
    details: { ...details, ...(writtenBy !== undefined && { writtenBy }) },
  })
}

import { computed } from 'vue'
import type { PackedRaftLog } from '../../../../src-main/tools/own-raft/log/pack-raft-log'
import { useApiClient } from '../../../services/connection/api-client'
import { useRaftRunStore } from '../../../parts/own-raft/raft-run-store'
import { unpackRaftLog } from './unpack-raft-log'

/** Opens the log or run that the program has read from a file. */
export function useRaftFile() {
  const client = useApiClient()
  const raft = useRaftRunStore()
  /** The part of the address that names the log. It is empty unless the Lab shows a log from a file. */
  const query = computed(() => {
    const log = raft.opened?.subject.log
    if (log === undefined) return {}
    return log.tests.length > 1 ? { file: log.fileId, test: log.test } : { file: log.fileId }
  })

  /**
   * Shows a file that the program has opened.
   *
   * @param wanted chooses a run of the log, from 1
   * @throws the errors of the API, and of the user's Raft
   */
  async function open(fileId: number, wanted: number | undefined): Promise<void> {
    const shown = raft.opened?.subject.log
    if (fileId === shown?.fileId && (wanted ?? shown.test) === shown.test) return
    const file = await client.files.raftFile.query({ fileId, test: wanted })
    if ('run' in file) return raft.openText(file.run)
    const { recording, events, otherLines, notes, doubts } = unpackRaftLog(JSON.parse(file.log) as PackedRaftLog)
    const { name, tests, test } = file
    const title = tests.length > 1 ? `${name} ${String(test)}/${String(tests.length)} ${tests[test - 1] ?? ''}` : name
    await raft.showNew({ subject: { title, log: { fileId, tests, test, events, otherLines } }, recording })
    // The notes qualify "no rule is broken". Otherwise the stage needs the room.
    const remarks = recording.violation === undefined ? [...doubts, ...notes] : doubts
    if (remarks.length > 0) raft.outcome = remarks
  }

  return { query, open }
}

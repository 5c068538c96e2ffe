import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from './cluster-client'
import { ClusterSnapshot, type SnapshotScope } from './cluster-snapshot'

const MAX_ATTEMPTS = 5
const PASSING_REASONS: ReadonlySet<unknown> = new Set([
  'committedDuringRead',
  'changedDuringRead',
  'rangeDeleted',
  'newOracle',
  'versionsCollected',
])

/**
 * Reads a page of rows from one snapshot, and again if the snapshot does not hold. A page asks only the regions that it
 * reaches, however many follow.
 * @throws the errors of `read` and of {@link ClusterSnapshot}
 */
export async function readVerifiedPage<Page>(
  client: Pick<ClusterClient, 'open'>,
  read: (snapshot: ClusterSnapshot) => Promise<Page>,
): Promise<Page> {
  let scope: SnapshotScope = { ranges: [] }
  for (let attempt = 1; ; attempt += 1) {
    const snapshot = client.open(ClusterSnapshot, 'page', scope)
    try {
      const page = await read(snapshot)
      await snapshot.verify()
      return page
    } catch (thrown) {
      const reason = SandboxError.is(thrown, 'CLIENT_INCOMPLETE_READ') ? thrown.details['reason'] : undefined
      if (!PASSING_REASONS.has(reason) || attempt === MAX_ATTEMPTS) throw thrown
      const ranges = snapshot.state.points?.map(({ range }) => range) ?? []
      // With the same timestamp, each attempt meets fewer undecided transactions.
      scope = reason === 'committedDuringRead' ? { ...snapshot.state, ranges } : { ranges }
    }
  }
}

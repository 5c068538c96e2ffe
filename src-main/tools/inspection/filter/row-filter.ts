import { SandboxError } from '#base/errors/sandbox-error'
import type { Pages } from '#base/pages'
import { isLoopback, parseHostPort } from '#base/strings/host-port'
import type { ClusterClient } from '#database/client/cluster-client'
import { text } from '#locales/tools/text'
import { PastClient } from '../cluster-source'
import { MAX_UNASKED_ROWS } from './common/conditions'

/** Selects the rows of a scan that meet all conditions, and counts what it has seen. */
export abstract class RowFilter<Row> {
  rowsRead = 0
  /** The number of rows that were left out although they may match, because a tested value cannot be decoded. */
  undecidedRows = 0
  /** Asks whether to read on after {@link MAX_UNASKED_ROWS} rows, and throws if not. Without it, any number is read. */
  confirm: (() => Promise<void>) | undefined

  /** Returns whether a row meets the conditions, or undefined if that cannot be known. */
  protected abstract test(row: Row): boolean | undefined

  /** Returns whether a row matches, and counts it. */
  matches(row: Row): boolean {
    const isMatch = this.test(row)
    this.rowsRead += 1
    if (isMatch === undefined) this.undecidedRows += 1
    return isMatch === true
  }

  /** Forgets the counts, before a scan is repeated. */
  reset(): void {
    this.rowsRead = this.undecidedRows = 0
  }

  /** Returns the rows of a page that match. */
  select<Item extends Row>(page: readonly Item[]): readonly Item[] {
    return page.filter((row) => this.matches(row))
  }

  /** Yields the matches of each page, even if there are none, until there are `limit`. @throws the errors of {@link confirm} */
  async *selectPages<Item extends Row>(pages: AsyncIterable<readonly Item[]>, limit = Infinity): Pages<Item> {
    let remainingRows = limit
    if (remainingRows <= 0) return
    for await (const page of pages) {
      if (this.confirm !== undefined && this.rowsRead + page.length > MAX_UNASKED_ROWS) {
        await this.confirm()
        this.confirm = undefined
      }
      const matches: Item[] = []
      for (const row of page) if (matches.length < remainingRows && this.matches(row)) matches.push(row)
      yield matches
      remainingRows -= matches.length
      if (remainingRows <= 0) return
    }
  }
}

/** Whether a filter must spare a cluster that a client has connected to: any running one, except ours on this machine. */
export async function isRemoteCluster(client: ClusterClient, signal?: AbortSignal): Promise<boolean> {
  if (client instanceof PastClient) return false
  const isHere = client.coordinators.every((address) => isLoopback(parseHostPort(address).host))
  return !isHere || !(await client.inspection.isSandbox({ signal }))
}

/** Creates the error CLIENT_INCOMPLETE_READ for a filter that was not allowed to read on. `advice` says how to allow it. */
export const stoppedFilterError = (advice: string): SandboxError =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text('filter.tooManyRows'), {
    advice: [text('filter.advice.narrow'), advice],
    details: { reason: 'tooManyRows' },
  })

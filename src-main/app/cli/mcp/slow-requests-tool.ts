import { z } from 'zod'
import { usageError } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import type { SlowRequest } from '#tools/inspection/slow-requests/common/slow-request'
import { garbageLines, readSlowReport, REQUEST_HEADINGS, requestCells, summaryOf } from '../cluster/slow-command'
import { withClient } from '../connection'
import { clusterLink, compactTable, formatClusterError, quoteUntrusted } from './format-tool-result'
import { defineTool, type McpSettings } from './mcp-tool'

/** Creates the tool that lists the slowest and the failed requests. Keys are shown only with `--rows`. */
export const slowRequestsTool = ({ options, showsRows }: McpSettings) =>
  defineTool({
    name: 'slow_requests',
    title: 'Which requests were slow, and why?',
    description:
      'Lists the slowest or the failed requests of the last hour, with what each waited for: a leader, a lock, a timestamp, the sync of ' +
      "the store's own log, a majority of the replicas, the engine, or a busy thread. DingoDB keeps no such list; there, it times one read " +
      'from each store, and says how far garbage collection has got.',
    input: {
      minutes: z.int().min(1).max(60).default(60).describe('How far back to look'),
      failed: z.boolean().default(false).describe('Only requests that have failed'),
      limit: z.int().min(1).max(40).default(15),
    },
    source: 'cluster',
    async run({ minutes, failed: onlyFailed, limit }, context) {
      if (options.has('saved') || options.has('folder'))
        throw usageError('Only a running cluster has its slow requests.', 'Use doctor for a saved cluster or a folder.')
      const errorText = (error: NonNullable<SlowRequest['error']>) =>
        formatClusterError(SandboxError.deserialize(error), showsRows)
      const quoted = (request: SlowRequest): SlowRequest => ({
        ...request,
        method: quoteUntrusted(request.method),
        table: request.table && quoteUntrusted(request.table),
        key: request.key && (showsRows ? quoteUntrusted(request.key) : 'KEY'),
        client: request.client && quoteUntrusted(request.client),
        error: request.error && { ...request.error, message: errorText(request.error) },
      })
      return withClient(context, options, 'reads', async (_client, { reader }) => {
        const report = await readSlowReport(reader, { minutes, onlyFailed, limit }, context.signal)
        const { requests, omittedCount, unreadStores } = report
        const { nodeNames } = reader
        const rows = requests.map((request) => requestCells(quoted(request), nodeNames))
        const lines = [
          summaryOf(report, onlyFailed),
          ...compactTable(REQUEST_HEADINGS, rows),
          ...(omittedCount > 0 ? [`Left out: ${pluralize(omittedCount, 'quicker request')}.`] : []),
          ...unreadStores.map(
            ({ storeId, error }) => `The requests of ${nodeNames.short(storeId)} are missing: ${errorText(error)}`,
          ),
          ...garbageLines(report, nodeNames),
        ]
        return { lines, next: [clusterLink('/metrics?view=slow')] }
      })
    },
  })

import { useQueryCache } from '@pinia/colada'
import {
  createTRPCClient,
  httpBatchLink,
  httpLink,
  httpSubscriptionLink,
  splitLink,
  TRPCClientError,
  type TRPCClient,
} from '@trpc/client'
import { EventSource } from 'eventsource'
import { inject, type InjectionKey } from 'vue'
import { CLUSTER_HEADER } from '#app/api/common/cluster-key'
import { transformer } from '#app/api/common/transformer'
import type { ApiRouter } from '#app/api/router'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#renderer/locales/text'
import { withInvalidation } from './invalidation'

/** The tRPC client, with a method for each procedure of the program's router. */
export type ApiClient = TRPCClient<ApiRouter>

export type { SystemInfo } from '#app/api/procedures/program'

/** A `fetch` that sends its request to the program, in its own process or in a worker. See program.ts. */
export type FetchFromProgram = (address: string | URL | Request, init?: RequestInit) => Promise<Response>

/** The calls that can wait for an election. They are sent alone, because a batch is answered only as a whole. */
const JOB_PATHS: ReadonlySet<string> = new Set(['keyspace.exportRows', 'keyspace.importRows', 'keyspace.filteredPage'])

/** Creates the tRPC client. Subscriptions use server-sent events, and other calls are POSTs, most of them batched. */
export function createApiClient(fetchFromProgram: FetchFromProgram, shownCluster: () => string | undefined): ApiClient {
  const url = '/api'
  const callOptions = {
    url,
    transformer,
    // Inputs may be too long for a URL, and POST calls always have an Origin header.
    methodOverride: 'POST',
    headers: () => {
      const key = shownCluster()
      return key === undefined ? {} : { [CLUSTER_HEADER]: key }
    },
    fetch: (address: string | URL | Request, init?: object) => fetchFromProgram(address, init as RequestInit),
  } as const
  return createTRPCClient<ApiRouter>({
    links: [
      splitLink({
        condition: ({ type }) => type === 'subscription',
        true: httpSubscriptionLink({
          url,
          transformer,
          // The browser's EventSource can neither send headers nor reach a worker.
          EventSource,
          eventSourceOptions: { fetch: fetchFromProgram },
        }),
        false: splitLink({
          condition: ({ path }) => JOB_PATHS.has(path),
          true: httpLink(callOptions),
          false: httpBatchLink(callOptions),
        }),
      }),
    ],
  })
}

export const apiClientKey: InjectionKey<ApiClient> = Symbol('API client')

/** Injects the API client, whose mutations invalidate the queries that they touch. Throws if the app provides none. */
export function useApiClient(): ApiClient {
  const client = inject(apiClientKey)
  if (client === undefined) throw new Error('The app provides no API client.')
  return withInvalidation(client, useQueryCache())
}

/** An error that wraps an already serialized one, such as a failure of the server's background work. */
export class ReportedError extends Error {
  readonly reported: SerializedSandboxError

  constructor(reported: SerializedSandboxError) {
    super(reported.message)
    this.reported = reported
  }
}

/** Converts any thrown value to a serialized error. Anything unrecognised becomes API_UNREACHABLE. */
export function toApiError(thrown: unknown): SerializedSandboxError {
  if (thrown instanceof ReportedError) return thrown.reported
  // A SandboxError comes from work in the page itself, such as reading a link.
  if (thrown instanceof SandboxError) return thrown.serialize()
  if (thrown instanceof TRPCClientError) {
    const error = (thrown as TRPCClientError<ApiRouter>).data?.error
    if (error !== undefined) return error
  }
  const reason = thrown instanceof Error ? thrown.message : String(thrown)
  return new SandboxError('API_UNREACHABLE', text('error.unreachable.message'), { details: { reason } }).serialize()
}

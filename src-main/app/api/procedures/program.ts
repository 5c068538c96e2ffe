import { tracked } from '@trpc/server'
import { z } from 'zod'
import { COLUMN_WIDTH_LIMITS, languagePreferences, themePreferences } from '#app/session/common/preference-choices'
import type { OpenedItem } from '#app/session/file-opener'
import type { Preferences } from '#app/session/preferences'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { RawEngineStatus } from '#database/cluster/engines/raw-engine-registry'
import { program, type HostKind, type RuntimeDescription } from '#database/cluster/program'
import { text } from '#locales/tools/workbench-text'
import { MAX_FILE_BYTES } from '#tools/inspection/saved-cluster/file-limit'
import { keepLeaders } from '#tools/operations/schedulers'
import { topics, type EventBatch } from '../events/topics'
import { procedure, router } from '../trpc'
import { bytesUpTo, id, lessonId } from './inputs'
import { codeLine, openCodeFile } from './open-code'

/** The facts about the running program that `system.info` returns. */
export interface SystemInfo {
  readonly program: { readonly title: string; readonly version: string }
  readonly host: HostKind
  readonly runtime: RuntimeDescription
  /** The reason why clusters are lost when the program ends, or undefined if they persist. */
  readonly notKept?: SerializedSandboxError | undefined
  /** The folder of the open cluster, as an absolute path in the system's notation. */
  readonly workspaceDirectory: string | undefined
  readonly engines: readonly RawEngineStatus[]
  readonly preferences: Preferences
  /** The last file or link that the user has opened outside of the page. */
  readonly openedItem: OpenedItem | undefined
}

/** Accepts the path of a source file. Only the extension may have a dot, so the path cannot leave `src-main`. */
const sourceFile = z
  .string()
  .max(200)
  .regex(/^src-main(?:\/[a-z\d-]+)+\.ts$/)

/** The procedures about the program itself and its host. */
export const systemRouter = router({
  info: procedure.query(async ({ ctx }): Promise<SystemInfo> => {
    const engines = await ctx.engines.statuses()
    return {
      program: { title: program.title, version: program.version },
      host: ctx.host,
      runtime: ctx.runtime,
      notKept: ctx.notKept?.serialize(),
      workspaceDirectory: ctx.session.view.workspace?.directory,
      engines,
      preferences: ctx.preferences.current,
      openedItem: ctx.files.last,
    }
  }),
  /** Logs that a part of the page failed to render. */
  reportFailure: procedure
    .input(z.strictObject({ message: z.string().max(1_000), stack: z.string().max(10_000) }))
    .mutation(({ ctx, input }) => {
      ctx.log.write('error', 'page.failed', input)
    }),
  /** Returns whether the program runs from its repository, which `openSource` requires. */
  hasSources: procedure.query(({ ctx }) => ctx.checkout !== undefined),
  /** Opens one of the program's own sources in an editor. */
  openSource: procedure.input(codeLine.extend({ file: sourceFile })).mutation(({ ctx, input }) => {
    if (ctx.checkout === undefined) throw new SandboxError('INVALID_ARGUMENT', text('engines.noSources'))
    return openCodeFile(ctx, `${ctx.checkout}/${input.file}`, input.line)
  }),
  /** Shows a dialog for choosing a folder. Returns undefined if the user cancels. */
  chooseDirectory: procedure.mutation(({ ctx: { chooseDirectory } }) => {
    if (chooseDirectory !== undefined) return chooseDirectory()
    throw new SandboxError('NOT_SUPPORTED_IN_BROWSER', text('clusterErrors.noFolderDialog'))
  }),
})

/** The procedures that open files which the page uploads. */
export const filesRouter = router({
  /** Opens a run, a saved cluster or operations, depending on the content. Returns the address that shows it. */
  open: procedure
    .input(z.strictObject({ name: z.string().max(1_000), content: bytesUpTo(MAX_FILE_BYTES) }))
    .mutation(({ ctx, input }) => ctx.files.open(input.name, input.content)),
})

const preferencesChange = z.strictObject({
  theme: z.enum(themePreferences).exactOptional(),
  language: z.enum(languagePreferences).exactOptional(),
  /** The ids of the finished lessons. The program adds a lesson itself when the user finishes it. */
  finishedLessons: z.array(lessonId).max(1_000).readonly().exactOptional(),
  seenStatements: z.array(z.int().positive()).max(1_000).readonly().exactOptional(),
  columnWidths: z
    .array(
      z.strictObject({ table: z.string().max(1_000), column: z.string().max(1_000), widthPx: z.number().positive() }),
    )
    .max(COLUMN_WIDTH_LIMITS.count)
    .readonly()
    .exactOptional(),
})

export const preferencesRouter = router({
  /** Changes some preferences and returns all of them. The topic `preferences` notifies other windows. */
  change: procedure.input(preferencesChange).mutation(({ ctx, input }) => ctx.preferences.change(input)),
})

const subscriptionInput = z.strictObject({
  topics: z.array(z.enum(topics)).min(1).max(topics.length),
  /** The region that the page shows, for the topic `live`. */
  liveRegionId: id.exactOptional(),
  /** The node whose engine the page shows, for the topic `engineCalls`. */
  callsNodeId: id.exactOptional(),
  /** The position after which the stream starts. It comes from `events.cursor`; tRPC replaces it when it reconnects. */
  lastEventId: z.string().max(64).nullish(),
})

/** The procedures of the event stream. */
export const eventsRouter = router({
  /** Returns the current event cursor. To miss no change, a page gets it, reads its state, and then subscribes from it. */
  cursor: procedure.query(({ ctx }) => ctx.hub.cursor),
  /** Streams events. One stream carries all topics, because browsers allow only six connections. */
  follow: procedure.input(subscriptionInput).subscription(async function* ({ ctx, input, signal }) {
    const abortSignal = signal ?? new AbortController().signal
    const { liveRegionId, callsNodeId } = input
    if (!abortSignal.aborted) {
      const stopFollowing = ctx.session.follow(({ local }) => [
        ...(liveRegionId === undefined || local === undefined
          ? []
          : [local.liveLog.subscribe(liveRegionId), keepLeaders(local.reader.client)]),
        callsNodeId === undefined ? undefined : local?.engineCalls.subscribe(callsNodeId),
      ])
      abortSignal.addEventListener('abort', stopFollowing, { once: true })
    }
    const batches = ctx.hub.subscribe({
      topics: input.topics,
      after: input.lastEventId ?? undefined,
      signal: abortSignal,
    })
    for await (const { cursor, ...batch } of batches) {
      yield tracked(cursor, batch satisfies EventBatch)
    }
  }),
})

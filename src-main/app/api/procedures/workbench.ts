import { z } from 'zod'
import { fileSystems } from '#base/env/common/file-systems'
import { SandboxError } from '#base/errors/sandbox-error'
import { isWorkspaceName } from '#database/cluster/common/workspace-name'
import { text } from '#locales/tools/workbench-text'
import { readKeyCalls } from '#tools/inspection/engines/key-calls'
import { clusterProcedure, procedure, router } from '../trpc'
import { bytesUpTo, id } from './inputs'
import { codeLine, openCodeFile } from './open-code'

const MAX_CODE_CHARACTERS = 1_000_000

const engineInput = z.strictObject({ engineId: z.string().max(64) })

const startClusterInput = engineInput.extend({ on: z.enum(['one-store', 'all-nodes']) })

const storedKey = z.strictObject({
  nodeId: id,
  columnFamily: z.string().max(64),
  key: bytesUpTo(64 * 1024).refine(({ length }) => length > 0),
})

const findingInput = z.strictObject({
  run: z.string().max(64),
  /** The index of the finding. */
  finding: z.int().min(0),
})

/**
 * The procedures that test storage engines. Pages choose an engine by id, never by path, because it runs with the
 * user's rights. The topic `workbench` reports changes.
 */
export const workbenchRouter = router({
  get: procedure.query(({ ctx }) => ctx.workbench.view),
  /** Tests the engine now, and whenever its code changes. */
  choose: procedure.input(engineInput).mutation(({ ctx, input }) => ctx.workbench.choose(input.engineId)),
  /** Tests the engine again, simulating how the given file system behaves in a power loss. */
  chooseFileSystem: procedure
    .input(z.strictObject({ fileSystem: z.enum(fileSystems) }))
    .mutation(({ ctx, input }) => ctx.workbench.chooseFileSystem(input.fileSystem)),
  /** Lets the user choose an engine in a file dialog, and tests it. Nothing happens if the user cancels. */
  chooseFile: procedure.mutation(async ({ ctx }) => {
    if (ctx.chooseEngine === undefined) throw new SandboxError('NOT_SUPPORTED_IN_BROWSER', text('engines.noFileDialog'))
    const userEngine = await ctx.chooseEngine()
    if (userEngine !== undefined) await ctx.workbench.chooseOwn(userEngine)
  }),
  /** In the desktop window, opens the module of an engine, by default the one that is tested. */
  openCode: procedure
    .input(codeLine.extend(engineInput.partial().shape))
    .mutation(({ ctx, input }) => openCodeFile(ctx, ctx.workbench.codeFileOf(input.engineId), input.line)),
  exampleCode: procedure.query(({ ctx }) => ctx.workbench.readExample()),
  /**
   * Replaces the code of the example, or restores it if `code` is missing. This works only in a browser tab, where the
   * code runs without any rights.
   */
  changeExample: procedure
    .input(z.strictObject({ code: z.string().max(MAX_CODE_CHARACTERS).optional() }))
    .mutation(({ ctx, input }) => ctx.workbench.changeExample(input.code)),
  /** Allows the access that was denied to the engine. The page names no path. */
  allowAccess: procedure
    .input(z.strictObject({ stopped: z.enum(['tests', 'file']), scope: z.enum(['path', 'all']) }))
    .mutation(({ ctx, input }) => ctx.workbench.allowAccess(input.stopped, input.scope)),
  stopTesting: procedure.mutation(({ ctx }) => {
    ctx.workbench.stopTesting()
  }),
  testAgain: procedure.mutation(({ ctx }) => {
    ctx.workbench.testAgain()
  }),
  /** Runs all tests, including those that would wait for a basic test to pass. */
  testAll: procedure.mutation(({ ctx }) => {
    ctx.workbench.testAll()
  }),
  /** Stops the tests, and measures what the chosen engine costs, beside RocksDB. */
  startBench: procedure.mutation(({ ctx }) => {
    ctx.workbench.startBench()
  }),
  stopBench: procedure.mutation(({ ctx }) => {
    ctx.workbench.stopBench()
  }),
  /** Replays the operations of a finding. Returns their results, and the files after each operation. */
  replay: procedure.input(findingInput).mutation(({ ctx, input }) => ctx.workbench.replay(input.run, input.finding)),
  /** Runs the operations of the opened file. Call it only after the user has clicked: the file may come from a stranger. */
  runFile: procedure.input(engineInput).mutation(({ ctx, input }) => ctx.workbench.runFile(input.engineId)),
  stopFile: procedure.mutation(({ ctx }) => {
    ctx.workbench.stopFile()
  }),
  /**
   * Returns the recording of a node's engine calls, or undefined before the first recording. The topic `callRecording`
   * reports changes.
   */
  recording: procedure.query(({ ctx }) => ctx.callRecorder.view),
  /** Starts recording a node's engine calls, replacing the last recording. */
  recordCalls: procedure.input(z.strictObject({ nodeId: id })).mutation(({ ctx, input }) => {
    ctx.callRecorder.start(input.nodeId)
  }),
  stopRecording: procedure.mutation(({ ctx }) => {
    ctx.callRecorder.stop()
  }),
  /** Returns the last recording as a file to download. */
  recordingFile: procedure.query(({ ctx }) => ctx.callRecorder.file()),
  /** Runs the recorded calls on the engine that is tested. */
  replayRecording: procedure.mutation(({ ctx }) => {
    ctx.callRecorder.replay()
  }),
  /** Searches the calls that a node has recorded on its disk for those that touched a key. */
  keyCalls: clusterProcedure
    .input(storedKey)
    .query(async ({ ctx, input }) => (await readKeyCalls(ctx.reader, input)).view),
  /** Returns the text of a file for `engine replay`, with the calls that lead to the key's state. */
  keyCallsFile: clusterProcedure
    .input(storedKey)
    .query(async ({ ctx, input }) => (await readKeyCalls(ctx.reader, input)).replayText()),
  /** Closes the open cluster, and creates one in which one store or all nodes run on this raw engine. All stores get an upper Engine. */
  startCluster: procedure.input(startClusterInput).mutation(async ({ ctx, input }) => {
    const spec = ctx.workbench.specOf(input.engineId)
    const title = ctx.workbench.view.engines.find(({ engineId }) => engineId === input.engineId)?.title ?? ''
    const name = title.replace(/\.\w+$/, '')
    const { engine: tested, observed } = ctx.workbench.view
    const isUpper = tested?.engineId === input.engineId && observed?.upper !== undefined
    const upperModule = isUpper ? ctx.workbench.codeFileOf(input.engineId) : undefined
    const rawEngines = input.on === 'all-nodes' ? { engine: spec } : { engine: undefined, storeEngines: [spec] }
    await ctx.session.close()
    await ctx.session.open({
      where: { kind: 'new', name: isWorkspaceName(name) ? name : undefined },
      topology: undefined,
      ...(upperModule === undefined ? rawEngines : { engine: undefined, addedEngines: [upperModule] }),
      exampleTable: true,
    })
  }),
})

import type { Env } from '#base/env'
import type { WatchOperation } from '#base/env/watched-disk'
import { SandboxError } from '#base/errors/sandbox-error'
import { shortNodeName } from '#database/model/node-number'
import { CallFormatter } from '#database/raw-engines/calls/call-formatter'
import { CallLog } from '#database/raw-engines/calls/call-log'
import { COLUMN_FAMILIES } from '#database/raw-engines/column-family'
import { describeLackingSteps, stepsThatClusterLacks } from '#database/raw-engines/common/capability-names'
import type { ModuleRawEngine } from '#database/raw-engines/module/open-module-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { text } from '#locales/database/text'
import type { openRawEngine, OpenRawEngineOptions } from '../engines/open-raw-engine'
import { joinDiskPath } from '../workspace/disk-path'
import type { CleanupStack } from './cleanup-stack'
import { startEngineWatchdog } from './engine-watchdog'
import type { NodeConfig } from './node-config'
import type { NodeListener } from './runnable-node'

const MAX_DEFAULT_RECORDING_BYTES = 128 * 1024 * 1024

export interface NodeEngineParts extends Pick<OpenRawEngineOptions, 'lostRanges'> {
  readonly open: typeof openRawEngine
  readonly env: Pick<Env, 'disk' | 'clock'>
  readonly config: NodeConfig
  /** The engine's folder, as a Disk path. */
  readonly directory: string
  /** Watches the engine's writes. Native engines do not use `env.disk`. */
  readonly watch: WatchOperation
  /** The stack that receives the steps to close the engine and its call log. */
  readonly cleanups: CleanupStack
  /** Gets a failure if a user's engine exits or hangs, and a warning if recording fails or a batch is split. */
  readonly listener: Pick<NodeListener, 'onFailure' | 'onWarning'>
}

/** The raw engine of a node, and the log of its calls if they are recorded. */
export interface OpenedNodeEngine {
  readonly rawEngine: RawEngine
  readonly callLog: CallLog | undefined
}

/**
 * Opens a node's raw engine, with call recording if configured, and a watchdog for a user's engine.
 * @throws the errors of openRawEngine; SandboxError ENGINE_NOT_SUPPORTED if a user's engine lacks a step that a cluster needs
 */
export async function openNodeEngine(parts: NodeEngineParts): Promise<OpenedNodeEngine> {
  const { config, directory, lostRanges, cleanups, listener } = parts
  const { disk, clock } = parts.env
  const { name, clusterId } = config
  const recording = config.recording ?? defaultRecording(config)
  const isEngineNew = recording !== undefined && (await disk.status(directory)) === undefined
  const columnFamilies = COLUMN_FAMILIES[config.role]
  let hasWarned = false
  const onBatchSplit = () => {
    if (hasWarned) return
    hasWarned = true
    listener.onWarning(new SandboxError('ENGINE_NOT_SUPPORTED', text('engineErrors.batchSplit', { name: engine.name })))
  }
  const engine = await parts.open(config.engine, { disk, directory, columnFamilies, lostRanges, onBatchSplit })
  const lacking = stepsThatClusterLacks((engine as Partial<ModuleRawEngine>).missingSteps)
  if (lacking.length > 0) {
    await engine.close({ flush: false })
    throw new SandboxError('ENGINE_NOT_SUPPORTED', describeLackingSteps(engine.name, lacking))
  }
  engine.attach(clock, (write) => parts.watch(directory, write))
  if (typeof config.engine === 'object') startEngineWatchdog(clock, engine, listener.onFailure)
  const callLog =
    recording &&
    new CallLog({
      ...recording,
      disk,
      clock,
      clusterId,
      isEngineNew,
      formatter: new CallFormatter({ clock, engine, nodeName: name, hidesValues: recording.hidesValues }),
      onFailure: (thrown) => {
        const reason = SandboxError.from(thrown).fullText
        listener.onWarning(
          new SandboxError('DISK_IO', text('clusterErrors.callsNotRecorded', { node: shortNodeName(name), reason })),
        )
      },
    })
  if (callLog !== undefined) {
    engine.calls.onCall((call) => {
      callLog.add(call)
    })
    cleanups.push(() => callLog.close())
  }
  cleanups.push(({ isOrderly }) => engine.close({ flush: isOrderly }))
  return { rawEngine: engine, callLog }
}

/** Returns the recording of a store whose engine is under test. It always records: once rows differ, it is too late to begin. */
function defaultRecording({ checksRows, directory, name }: NodeConfig) {
  if (checksRows !== true) return undefined
  return { path: joinDiskPath(directory, 'calls', name), hidesValues: false, maxBytes: MAX_DEFAULT_RECORDING_BYTES }
}

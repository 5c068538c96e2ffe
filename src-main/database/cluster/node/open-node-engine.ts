import type { Env } from '../../../base/env'
import { CallLog } from '../../raw-engines/calls/call-log'
import { CallText } from '../../raw-engines/calls/call-text'
import { WatchedEngine } from '../../raw-engines/calls/watched-engine'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { text } from '../../../words/database/text'
import { shortNodeName } from '../../model/node-number'
import type { openRawEngine } from '../engines/open-raw-engine'
import type { CleanupStack } from './cleanup-stack'
import type { NodeConfig } from './node-config'
import { COLUMN_FAMILIES } from './role-node'
import type { NodeListener } from './runnable-node'
import { watchEngine } from './watch-engine'

export interface NodeEngineParts {
  readonly open: typeof openRawEngine
  readonly env: Pick<Env, 'disk' | 'clock'>
  readonly config: NodeConfig
  /** A Disk path. */
  readonly directory: string
  /** Close the engine, and the files with its calls. */
  readonly cleanups: CleanupStack
  /** Gets a failure if an engine of the user has ended or hangs, and a warning if calls can no longer be recorded or a batch is split. */
  readonly listener: Pick<NodeListener, 'onFailure' | 'onWarning'>
}

/** @throws as openRawEngine */
export async function openNodeEngine(parts: NodeEngineParts): Promise<WatchedEngine> {
  const { config, directory, cleanups, listener } = parts
  const { disk, clock } = parts.env
  const { name, recording } = config
  const columnFamilies = COLUMN_FAMILIES[config.role]
  let hasWarned = false
  const onBatchSplit = () => {
    if (hasWarned) return
    hasWarned = true
    listener.onWarning(new SandboxError('ENGINE_NOT_SUPPORTED', text('engineErrors.batchSplit', { name: engine.name })))
  }
  const engine: WatchedEngine = new WatchedEngine(
    await parts.open(config.engine, { disk, directory, columnFamilies, onBatchSplit }),
    clock,
  )
  if (typeof config.engine === 'object') watchEngine(clock, engine, listener.onFailure)
  if (recording !== undefined) {
    const log = new CallLog({
      disk,
      clock,
      path: recording.path,
      text: new CallText({ clock, engine, nodeName: name, hidesValues: recording.hidesValues }),
      onFailure: (thrown) => {
        const reason = SandboxError.from(thrown).words
        listener.onWarning(
          new SandboxError('DISK_IO', text('clusterErrors.callsNotRecorded', { node: shortNodeName(name), reason })),
        )
      },
    })
    engine.onCall((call) => {
      log.add(call)
    })
    cleanups.push(() => log.close())
  }
  cleanups.push(({ isOrderly }) => engine.close({ flush: isOrderly }))
  return engine
}

import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { permissionFlags } from './permission-flags'

/**
 * Returns the Node flags that confine an engine's process, or else the reason why it cannot be confined. The process
 * may then read only the engine's folder, packages and this program, and write only to `directory`.
 * @param program the absolute path of `engine-process.cjs`
 */
export function confinementOf(
  engine: RawEngineSpec,
  program: string,
  directory: string,
): { readonly options: readonly string[] } | { readonly unconfined: Text | undefined } {
  if (typeof engine === 'string') return { unconfined: undefined }
  if ('command' in engine) return { unconfined: text('engines.isExecutable') }
  const options = permissionFlags(engine.module, program, directory)
  return options === undefined ? { unconfined: text('engines.oldNode') } : { options }
}

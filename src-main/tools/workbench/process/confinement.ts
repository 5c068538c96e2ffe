// This file runs in the engine's process. permission-flags.ts decides what that process may do.

import { resolve } from 'node:path'
import { SandboxError } from '#base/errors/sandbox-error'
import { shellQuote } from '#base/strings/shell-words'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'

/** The error with which Node's permission model denies a call. */
interface Denial extends Error {
  readonly code?: string
  /** Such as `FileSystemWrite` or `ChildProcess`. It is empty for a function that is always denied. */
  readonly permission?: string
  readonly resource?: string
}

/** Whether Node's permission model restricts this process. */
export const isConfined = (): boolean => 'permission' in process

/** Returns why a user's engine, which this process has loaded, can access all files, or undefined if it cannot. */
export function whyUnconfined(engine: RawEngineSpec): Text | undefined {
  if (typeof engine === 'string') return undefined
  if ('command' in engine) return text('engines.isExecutable')
  if (!isConfined()) return text('engines.allAllowed')
  return hasLoadedAddon ? text('engines.hasNativeCode') : undefined
}

let hasLoadedAddon = false

let openingCount = 0

/**
 * Waits while the engine is loaded or opened. Packages then probe paths that they can do without, so a denied read of a
 * package counts only if it makes the work fail.
 */
export async function whileOpening<Result>(
  work: () => Promise<Result>,
  onDenial: (error: SandboxError) => void,
): Promise<Result> {
  openingCount += 1
  try {
    return await work()
  } catch (thrown) {
    // Before Node 26, another thread loads TypeScript, so a denial there shows only here, too.
    const error = accessDeniedError(thrown)
    if (error !== undefined) onDenial(error)
    throw thrown
  } finally {
    openingCount -= 1
  }
}

const isProbeOfPackage = (denial: Denial): boolean =>
  openingCount > 0 && denial.permission === 'FileSystemRead' && /[/\\]node_modules[/\\]/.test(callerOf(denial) ?? '')

/** Returns the first line of an error's stack that is outside of Node. */
const callerOf = ({ stack = '' }: Error): string | undefined =>
  stack.split('\n').find((line) => /^ +at .*:\d+\)?$/.test(line) && !line.includes('node:'))

/** Reports the calls that Node denies to the engine in this thread, even if the engine catches the error. */
export function watchConfinement(onDenial: (error: SandboxError) => void): void {
  // Node 20 to 24 have no event for a denial, but every version assigns `resource` to its error.
  Object.defineProperty(Error.prototype, 'resource', {
    configurable: true,
    set(this: Error, value: unknown) {
      Object.defineProperty(this, 'resource', { value, configurable: true, enumerable: true, writable: true })
      const error = accessDeniedError(this)
      if (error !== undefined && !isProbeOfPackage(this)) onDenial(error)
    },
  })
  const dlopen = process.dlopen.bind(process)
  process.dlopen = (...args) => {
    hasLoadedAddon = true
    dlopen(...args)
  }
}

/** Returns ENGINE_ACCESS_DENIED if Node has denied something to the engine in this error or its causes. A file is in `details.path`. */
function accessDeniedError(thrown: unknown): SandboxError | undefined {
  if (!(thrown instanceof Error)) return undefined
  const { code, permission = '', resource = '', message }: Denial = thrown
  if (code !== 'ERR_ACCESS_DENIED') return accessDeniedError(thrown.cause)
  const isFile = permission.startsWith('FileSystem') && resource !== ''
  // This program's locks and clocks ask the system about processes, and also work without an answer.
  const caller = callerOf(thrown)
  const isAboutSystem = !isFile || /^\/(?:proc|dev)\b|^\\\\[.?]\\pipe\\/.test(resource)
  if (isAboutSystem && (caller?.includes(__dirname) ?? isFile)) return undefined
  if (!isFile) {
    const what = `${permission} ${resource}`.trim() || message.replace(/\.$/, '')
    return new SandboxError('ENGINE_ACCESS_DENIED', text('engines.denied.other', { what }), {
      advice: text('engines.denied.allowAll'),
    })
  }
  // On Windows, Node reports paths with the prefix for long names.
  const path = resolve(resource.replace(/^\\\\\?\\(?=\w:)/, ''))
  const description = text(permission === 'FileSystemRead' ? 'engines.denied.read' : 'engines.denied.write', { path })
  return new SandboxError('ENGINE_ACCESS_DENIED', description, {
    details: { path },
    advice: text('engines.denied.allowPath', { path: shellQuote(path) }),
  })
}

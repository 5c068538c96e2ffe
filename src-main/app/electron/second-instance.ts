// Only one instance of the program runs. A second instance sends its arguments to the first through Electron's
// single-instance lock. The first writes its response to a file, for which the second polls before it exits.

import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { SandboxError } from '#base/errors/sandbox-error'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { text } from '#locales/app/text'
import type { Sandbox } from '../session/open-sandbox'
import { openForSecondInstance, type PrimaryInstance } from '../session/second-instance'
import { parseWindowCommandLine } from './window-command-line'

/** The time to wait for the response. It is long enough to stop the open cluster before a saved one opens. */
const RESPONSE_TIMEOUT_MS = 30_000
const POLL_INTERVAL_MS = 50
const MAX_ARGUMENTS = 100
/** The maximum length of an argument, which can be a link. */
const MAX_ARGUMENT_LENGTH = 100_000

/** The request that a second instance sends to the running program. */
export interface StartMessage {
  /** A random id, which names the response file. */
  readonly id: string
  /** The arguments, without the path of the program itself. */
  readonly args: readonly string[]
  /** The absolute path of the second instance's working directory. */
  readonly workingDirectory: string
}

/** The running program's response: a sentence to print, and whether the request has succeeded. */
export interface StartResponse {
  readonly sentence: string
  readonly isDone: boolean
}

export const createStartMessage = (args: readonly string[]): StartMessage => ({
  id: randomUUID(),
  args,
  workingDirectory: process.cwd(),
})

/**
 * Encodes a message for `app.requestSingleInstanceLock`, as one ASCII string. Otherwise, a path with Chinese characters
 * and a space crashes the running program in Electron 41 (electron#52020).
 */
export function encodeStartMessage(message: StartMessage): { readonly base64: string } {
  return { base64: Buffer.from(JSON.stringify(message)).toString('base64') }
}

function decode(data: unknown): unknown {
  const { base64 } = (data ?? {}) as { readonly base64?: unknown }
  if (typeof base64 !== 'string') return undefined
  try {
    return JSON.parse(Buffer.from(base64, 'base64').toString())
  } catch {
    // The caller reports it like any other invalid message.
    return undefined
  }
}

/**
 * Decodes and checks what another process has sent with {@link encodeStartMessage}.
 *
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseStartMessage(data: unknown): StartMessage {
  const { id, args, workingDirectory } = (decode(data) ?? {}) as Partial<Record<keyof StartMessage, unknown>>
  const isText = (value: unknown): value is string =>
    typeof value === 'string' && value.length <= MAX_ARGUMENT_LENGTH && !value.includes('\0')
  if (
    isText(id) &&
    /^[\da-f-]{36}$/.test(id) &&
    Array.isArray(args) &&
    args.length <= MAX_ARGUMENTS &&
    args.every(isText) &&
    isText(workingDirectory) &&
    isAbsolute(workingDirectory)
  ) {
    return { id, args, workingDirectory }
  }
  throw new SandboxError('INVALID_ARGUMENT', text('programErrors.secondStart'))
}

/** Returns the path of the response file in the user data folder, which both instances share and only this account can write. */
export const responsePath = (userDataDirectory: string, { id }: Pick<StartMessage, 'id'>): string =>
  join(userDataDirectory, `second-start-${id}.json`)

/** Waits for the response file. It blocks this thread, because Chromium must not start on the running program's files. */
export function waitForResponse(path: string): StartResponse {
  const sleepBuffer = new Int32Array(new SharedArrayBuffer(4))
  for (let waitedMs = 0; waitedMs < RESPONSE_TIMEOUT_MS; waitedMs += POLL_INTERVAL_MS) {
    if (existsSync(path)) {
      const response = JSON.parse(readFileSync(path, 'utf8')) as StartResponse
      rmSync(path)
      return response
    }
    Atomics.wait(sleepBuffer, 0, 0, POLL_INTERVAL_MS)
  }
  const sentence = `It has not answered within ${RESPONSE_TIMEOUT_MS / 1000} s. Look at its window, or quit it and start again.`
  return { sentence, isDone: false }
}

export interface RunningProgram extends PrimaryInstance {
  readonly userDataDirectory: string
}

/**
 * Handles the untrusted message of a second instance in the running program, and writes the response.
 * @throws SandboxError INVALID_ARGUMENT for an invalid message, DISK_*
 */
export async function handleSecondInstance(
  sandbox: Pick<Sandbox, 'env' | 'session' | 'files' | 'ownEngines'>,
  data: unknown,
  program: RunningProgram,
): Promise<void> {
  const { userDataDirectory } = program
  const message = parseStartMessage(data)
  const respond = async (sentence: string, isDone: boolean) => {
    const text = JSON.stringify({ sentence, isDone } satisfies StartResponse)
    const path = toDiskPath(responsePath(userDataDirectory, message))
    await sandbox.env.disk.replaceFile(path, new TextEncoder().encode(text))
  }
  // The environment is left empty, because its variables choose the cluster only for the first instance.
  const startContext = { environment: {}, workingDirectory: message.workingDirectory, userDataDirectory }
  let sentence: string
  try {
    sentence = await openForSecondInstance(sandbox, parseWindowCommandLine(message.args), startContext, program)
  } catch (thrown) {
    const { code, message: reason } = SandboxError.from(thrown)
    return respond(`${reason} (${code})`, false)
  }
  await respond(sentence, true)
}

import { stat } from 'node:fs/promises'
import Module, { SourceMap, type SourceMapPayload } from 'node:module'
import { basename, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { runInNewContext } from 'node:vm'
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads'
import { checkInputSize } from '#base/input-limits'
import { isTypeScript } from '#base/strings/is-typescript'
import type { PostedSourceMap } from './typescript-hooks'

// Node's own loader imports a user's code, so that packages, `import.meta` and debuggers work as usual. Hooks add
// TypeScript, in the same way on every version of Node. They cannot be removed, so their state belongs to the thread.

let hookRegistration: Promise<void> | undefined
/** The hooks that are registered after those for TypeScript, at the next import. */
const laterHooks: Array<readonly [file: string, hooks: object]> = []
let sourceMapPort: MessagePort | undefined
const sourceMaps = new Map<string, SourceMap>()

/**
 * Runs a module in JavaScript or TypeScript with the rights of this process, and returns its exports.
 *
 * @param path absolute, in the system's notation
 * @throws the error of Node or of the module; {@link locateImportError} finds its line
 */
export async function importUserModule(path: string): Promise<{ readonly default?: unknown }> {
  checkInputSize('code', (await stat(path).catch(() => undefined))?.size ?? 0, path)
  if (isTypeScript(path)) await (hookRegistration ??= registerTypeScript())
  for (const [file, hooks] of laterHooks.splice(0)) await registerHooks(file, async () => hooks)
  return (await import(/* @vite-ignore */ pathToFileURL(path).href)) as { readonly default?: unknown }
}

/**
 * Adds module hooks that get the JavaScript of each file from the next import on.
 * @param file the built form of `hooks`, for releases of Node that run them in another thread
 */
export function addModuleHooks(file: string, hooks: object): void {
  laterHooks.push([file, hooks])
}

/** Finds the line of an error of {@link importUserModule}, such as `log.ts:12`, in the module or in a file that it imports. */
export function locateImportError(thrown: unknown): string | undefined {
  if (!(thrown instanceof Error)) return undefined
  const formatLocation = (file: string, line: number | string) =>
    `${basename(file.startsWith('file:') ? fileURLToPath(file) : file)}:${line}`
  const syntaxErrorPattern = /^((?:file:|[A-Za-z]:)?[/\\].*):(\d+)\n.*\r?\n([\t ^]*)/m
  const [, file, line, caretLine = ''] =
    (thrown.name === 'SyntaxError' && syntaxErrorPattern.exec(decoratedStack(thrown))) || []
  if (file !== undefined) {
    const sourcePosition = originalPosition(file, Number(line), Math.max(0, caretLine.indexOf('^')) + 1)
    return formatLocation(file, sourcePosition?.line ?? Number(line))
  }
  const frames = [...(thrown.stack ?? '').matchAll(/^ +at .*?(file:\/\/\S+):(\d+):\d+\)?$/gm)]
  const [, url, frameLine = ''] = frames.find(([frame]) => !frame.includes('/node_modules/')) ?? frames[0] ?? []
  return url === undefined ? undefined : formatLocation(url, frameLine)
}

/**
 * Returns the stack of a module's syntax error with the offending line. Node adds that line only when the error leaves
 * a script, so the error is rethrown in one.
 */
function decoratedStack(error: Error): string {
  try {
    runInNewContext('throw error', { error }, { displayErrors: true })
  } catch {
    // It is the same error.
  }
  return error.stack ?? ''
}

async function registerHooks(file: string, loadHooks: () => Promise<object>, port?: MessagePort): Promise<void> {
  // Node 26 deprecates `register`. But with `registerHooks`, early releases of 22 and 24 give CommonJS packages an incomplete
  // `require`. Electron has a later release.
  const isRecentNode = Number.parseInt(process.versions.node) >= 26 || process.versions['electron'] !== undefined
  const { registerHooks: registerHere } = Module as { readonly registerHooks?: (hooks: object) => void }
  if (isRecentNode && registerHere !== undefined) registerHere(await loadHooks())
  else Module.register(pathToFileURL(join(__dirname, file)), { data: port, transferList: port ? [port] : [] })
}

async function registerTypeScript(): Promise<void> {
  const { port1, port2 } = new MessageChannel()
  sourceMapPort = port1
  const loadHooks = async () => {
    const { initialize, resolve, load } = await import('./typescript-hooks')
    initialize(port2)
    return { resolve, load }
  }
  await registerHooks('typescript-hooks.cjs', loadHooks, port2)
  // Node's own support for source maps would replace the URLs by which findings recognize a user's frames.
  const heading = Error.prepareStackTrace ?? String
  Error.prepareStackTrace = (error, frames) => [heading(error, []), ...frames.map(originalFrame)].join('\n    at ')
}

const originalFrame = (frame: NodeJS.CallSite): string =>
  String(frame).replace(/(file:\/\/\S+):(\d+):(\d+)/, (match, url: string, line, column) => {
    const sourcePosition = originalPosition(url, Number(line), Number(column))
    return sourcePosition === undefined ? match : `${url}:${sourcePosition.line}:${sourcePosition.column}`
  })

/** Maps a 1-based position in compiled code to its source. Returns undefined if compilation kept all positions. */
export function originalPosition(url: string, line: number, column: number) {
  for (let envelope; (envelope = sourceMapPort && receiveMessageOnPort(sourceMapPort));) {
    const [file, json] = envelope.message as PostedSourceMap
    sourceMaps.set(file, new SourceMap(JSON.parse(json) as SourceMapPayload))
  }
  const entry = sourceMaps.get(url)?.findEntry(line - 1, column - 1)
  if (entry === undefined || !('originalLine' in entry)) return undefined
  return { line: entry.originalLine + 1, column: entry.originalColumn + 1 }
}

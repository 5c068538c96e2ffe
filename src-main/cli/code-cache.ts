/**
 * Keeps what V8 has compiled for a command, so that the next command starts a quarter faster. Node's own cache
 * (`module.enableCompileCache`) is missing in Node 20, and saved less than half as much in Node 26.
 */
import { accessSync, constants, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { Script } from 'node:vm'

/** V8 compares only the length of the source. The name of a chunk has a hash of its content. */
const chunkName = /-[\w-]{8}\.cjs$/

/**
 * From now on, `require` loads the chunks of the built program with their compiled code, and saves that at the first exit.
 * The cache is inside the folder of the program: only who may change the program can change it, and a build removes it.
 *
 * @param folder contains the chunks
 */
export function useCodeCache(folder: string): void {
  const cacheFolder = join(folder, 'code-cache', `${process.versions.v8}-${process.arch}`)
  const unsaved = new Map<string, Script>()
  // Deprecated, but Node 20 has no other hook for `require`.
  const { extensions } = createRequire(join(folder, 'any.cjs'))
  const loadAsUsual = extensions['.js']
  extensions['.js'] = (module, path): unknown => {
    if (dirname(path) !== folder || !chunkName.test(path)) return loadAsUsual(module, path)
    const source = readFileSync(path, 'utf8')
    // A script cannot import ES modules, such as the engines of users.
    if (source.includes('import(')) return loadAsUsual(module, path)
    const cachePath = join(cacheFolder, `${basename(path)}.bin`)
    const cachedData = readIfPresent(cachePath)
    const wrapped = `(function (exports, require, module, __filename, __dirname) {${source}\n})`
    const script = new Script(wrapped, { filename: path, ...(cachedData !== undefined && { cachedData }) })
    if (script.cachedDataRejected !== false) unsaved.set(cachePath, script)
    const run = script.runInThisContext() as (...parameters: unknown[]) => unknown
    return run.call(module.exports, module.exports, createRequire(path), module, path, folder)
  }
  // By then, V8 has also compiled the functions that the command called.
  process.once('exit', () => {
    if (unsaved.size > 0) save(cacheFolder, unsaved)
  })
}

function readIfPresent(path: string): Buffer | undefined {
  try {
    return readFileSync(path)
  } catch {
    // Without it, V8 compiles the source.
    return undefined
  }
}

function save(cacheFolder: string, scripts: ReadonlyMap<string, Script>): void {
  // Other commands may read the files meanwhile.
  const partial = join(cacheFolder, `${String(process.pid)}.partial`)
  try {
    mkdirSync(cacheFolder, { recursive: true })
    accessSync(cacheFolder, constants.W_OK)
  } catch {
    // The program is installed where this account cannot write. Its commands work without a cache.
    return
  }
  try {
    for (const [path, script] of scripts) {
      writeFileSync(partial, script.createCachedData())
      renameSync(partial, path)
    }
  } catch {
    // The disk is full, or a build has removed the folder. The next command tries again.
    rmSync(partial, { force: true })
  }
}

/**
 * Keeps what V8 has compiled for a command, so that the next command starts a quarter faster. Node's own cache
 * (`module.enableCompileCache`) is missing in Node 20, and saved less than half as much in Node 26.
 */
import { createHash } from 'node:crypto'
import { accessSync, constants, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { Script } from 'node:vm'

const chunkName = /-[\w-]{8}\.cjs$/

/** Each file of the cache begins with a checksum of this length. */
const CHECKSUM_BYTES = 20

interface Chunk {
  readonly source: Buffer
  readonly script: Script
}

/** V8 checks only lengths: it would run code that was compiled from another source, and it crashes on damaged code. */
const checksumOf = (source: Buffer, code: Buffer): Buffer => createHash('sha1').update(source).update(code).digest()

/**
 * From now on, `require` loads the chunks of the built program with their cached code. Missing code is saved at exit.
 * V8 compiles a function at its first call, so each kind of command adds its functions once.
 * The cache is in the program's folder, so only users who may change the program can change it, and a build removes it.
 *
 * @param folder contains the chunks
 */
export function useCodeCache(folder: string): void {
  const cacheFolder = join(folder, 'code-cache', `${process.version}-${process.versions.v8}-${process.arch}`)
  const loaded = new Map<string, Chunk>()
  // Deprecated, but Node 20 has no other hook for `require`.
  const { extensions } = createRequire(join(folder, 'any.cjs'))
  const loadAsUsual = extensions['.js']
  extensions['.js'] = (module, path): unknown => {
    if (dirname(path) !== folder || !chunkName.test(path)) return loadAsUsual(module, path)
    const source = readFileSync(path)
    const text = source.toString()
    // A script cannot import ES modules, such as the engines of users.
    if (text.includes('import(')) return loadAsUsual(module, path)
    const cachePath = join(cacheFolder, `${basename(path)}.bin`)
    const cachedData = readCode(cachePath, source)
    const wrapped = `(function (exports, require, module, __filename, __dirname) {${text}\n})`
    const script = new Script(wrapped, { filename: path, ...(cachedData !== undefined && { cachedData }) })
    loaded.set(cachePath, { source, script })
    const run = script.runInThisContext() as (...parameters: unknown[]) => unknown
    return run.call(module.exports, module.exports, createRequire(path), module, path, folder)
  }
  // By then, V8 has also compiled the functions that the command called.
  process.once('exit', (status) => {
    // Commands of one kind load the same chunks, a shell in any order. A failed command may have run only a small part of them.
    const kind = createHash('sha1').update([status === 0, ...loaded.keys()].sort().join())
    const mark = join(cacheFolder, `${kind.digest('hex')}.seen`)
    const isNew = !existsSync(mark)
    const unsaved = [...loaded].filter(([, { script }]) => isNew || script.cachedDataRejected !== false)
    if (unsaved.length > 0) save(folder, mark, new Map(unsaved))
  })
}

/** Reads cached code. Returns undefined if the file is missing, damaged, or for another source. */
function readCode(path: string, source: Buffer): Buffer | undefined {
  try {
    const saved = readFileSync(path)
    const code = saved.subarray(CHECKSUM_BYTES)
    return checksumOf(source, code).equals(saved.subarray(0, CHECKSUM_BYTES)) ? code : undefined
  } catch {
    // Without it, V8 compiles the source.
    return undefined
  }
}

/** @param mark the path of an empty marker file in the cache folder; it is written last */
function save(folder: string, mark: string, chunks: ReadonlyMap<string, Chunk>): void {
  const cacheFolder = dirname(mark)
  // Other commands may read the files meanwhile.
  const partial = join(cacheFolder, `${String(process.pid)}.partial`)
  try {
    // After a command with sudo, the owner's next build could not remove the cache.
    if (process.getuid !== undefined && process.getuid() !== statSync(folder).uid) return
    mkdirSync(cacheFolder, { recursive: true, mode: 0o755 })
    accessSync(cacheFolder, constants.W_OK)
  } catch {
    // The program is installed where this account cannot write. Its commands work without a cache.
    return
  }
  try {
    for (const [path, { source, script }] of chunks) {
      const code = script.createCachedData()
      writeFileSync(partial, Buffer.concat([checksumOf(source, code), code]), { mode: 0o644 })
      renameSync(partial, path)
    }
    writeFileSync(mark, '', { mode: 0o644 })
  } catch {
    // The disk is full, or a build has removed the folder. The next command tries again.
    rmSync(partial, { force: true })
  }
}

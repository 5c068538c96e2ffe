import { compress, decompress } from '#base/bytes/compression'
import { ByteStore, type ChangeFate, type Fate, type FileExtent } from '#base/env/simulated'
import { english, text } from '#locales/tools/workbench-text'
import { toBase64 } from '../stepping/common/composed-request'
import type { FileTree } from './recording/file-tree'
import { extentsOf } from './recording/sparse-file'

/** A system call that was not yet synced when the power was lost. */
export interface UnsyncedCall {
  /** The call as text, such as `pwrite64("000003.log", length=48, offset=0)`. */
  readonly call: string
  /** The effect of the power loss on the call. `noSync` marks a call that looks like a sync but makes nothing durable. */
  readonly fate: Fate | 'noSync'
  /** The bytes of the file that a torn write did not reach, such as `512..1024, 2048..2100`. */
  readonly missing?: string | undefined
}

/** A call of `sync_file_range`. It flushes neither metadata nor the cache of the disk; see its manual page. */
export interface Writeback {
  readonly path: string
  readonly position: number
  readonly length: number
  /** The number of the last disk change before this call. */
  readonly afterChange: number
}

/** Returns the writebacks that followed a change to their file which the power loss destroyed anyway. */
export const futileWritebacks = (
  fates: readonly ChangeFate[],
  writebacks: readonly Writeback[] = [],
): readonly Writeback[] =>
  writebacks.filter(({ path, afterChange }) =>
    fates.some(({ cause, fate }) => fate !== 'kept' && cause.path === path && cause.number <= afterChange),
  )

interface PackedExtent {
  readonly position: number
  /** The bytes, as gzip in Base64. */
  readonly packed: string
}

/** The state of an engine's directory after a power loss, before the engine opened it again. */
export interface CrashImage {
  /** The calls that were not synced, in their order. */
  readonly calls: readonly UnsyncedCall[]
  /** The files and folders, with paths relative to the directory. `bytes` is a file's length, and absent for a folder. */
  readonly files: ReadonlyArray<{ readonly path: string; readonly bytes?: number | undefined }>
  /** The parts of each file that are not zero. They are dropped once the files are saved. */
  readonly contents?: ReadonlyArray<readonly PackedExtent[]> | undefined
  /** The folder in which the crash image has been saved. */
  readonly savedIn?: string | undefined
}

/** The names of the entries in the folder {@link CrashImage.savedIn}. */
export const crashImageNames = { directory: 'directory', calls: 'system-calls.txt' } as const

/** The subfolder that belongs to the engine. The program keeps its own record next to it. */
const ENGINE_FOLDER = 'data/'

/**
 * Serializes a crashed disk for another process.
 * @param tree the files below `root` after the power loss
 * @param callNames the system call of each change, by its number. It defaults to the name of the `disk` operation.
 */
export async function packCrashImage(
  root: string,
  tree: FileTree,
  fates: readonly ChangeFate[],
  callNames?: ReadonlyMap<number, string>,
  writebacks?: readonly Writeback[],
): Promise<CrashImage> {
  const prefix = `${root}/${ENGINE_FOLDER}`
  const quoteRelativePath = (path: string) => JSON.stringify(path.slice(prefix.length))
  const changeCalls = fates
    .filter(({ cause }) => cause.path.startsWith(prefix))
    .map(({ cause, written, size, fate, missing }) => {
      const callArguments = [quoteRelativePath(cause.path)]
      if (cause.otherPath !== undefined) callArguments.push(quoteRelativePath(cause.otherPath))
      if (written !== undefined) callArguments.push(`length=${written.length}`, `offset=${written.position}`)
      if (size !== undefined) callArguments.push(`length=${size}`)
      return {
        call: `${callNames?.get(cause.number) ?? cause.operation}(${callArguments.join(', ')})`,
        fate,
        order: cause.number,
        missing: missing?.map((range) => range.join('..')).join(', '),
      }
    })
  const writebackCalls = futileWritebacks(fates, writebacks).map(({ path, position, length, afterChange }) => ({
    call: `sync_file_range(${quoteRelativePath(path)}, length=${length}, offset=${position})`,
    fate: 'noSync' as const,
    missing: undefined,
    order: afterChange,
  }))
  const calls = [...changeCalls, ...writebackCalls]
    .sort((left, right) => left.order - right.order)
    .map(({ call, fate, missing }) => ({ call, fate, missing }))
  const engineFiles = [...tree].filter(([path]) => path.startsWith(ENGINE_FOLDER))
  return {
    calls,
    files: engineFiles.map(([path, content]) => ({ path: path.slice(ENGINE_FOLDER.length), bytes: content?.size })),
    contents: await Promise.all(
      engineFiles.map(([, content]) => Promise.all((content ? extentsOf(content) : []).map(packExtent))),
    ),
  }
}

async function packExtent({ position, bytes }: FileExtent): Promise<PackedExtent> {
  return { position, packed: toBase64(await compress(bytes, 'gzip')) }
}

async function unpackFile(extents: readonly PackedExtent[], size: number): Promise<ByteStore> {
  const content = new ByteStore()
  for (const { position, packed } of extents) {
    const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0))
    content.write(position, await decompress(bytes, 'gzip', size))
  }
  content.truncate(size)
  return content
}

/** Formats each call as one line that begins with its fate. */
export function formatUnsyncedCalls(calls: readonly UnsyncedCall[]): readonly string[] {
  return calls.map(({ call, fate, missing }) => {
    const line = `${english(text(`engines.fate.${fate}`)).padEnd(10)} ${call}`
    return missing === undefined ? line : `${line} ${english(text('engines.missingBytes', { ranges: missing }))}`
  })
}

/** Builds the file tree in which a crash image is saved: the engine's directory, and the list of calls. */
export async function unpackCrashImage({ calls, files, contents = [] }: CrashImage): Promise<FileTree> {
  const tree = new Map<string, ByteStore | undefined>([[crashImageNames.directory, undefined]])
  for (const [index, { path, bytes }] of files.entries()) {
    // The paths come from the engine's process, which is not trusted, so they must not escape the folder.
    if (path.split(/[/\\]/).includes('..')) continue
    tree.set(
      `${crashImageNames.directory}/${path}`,
      bytes === undefined ? undefined : await unpackFile(contents[index] ?? [], bytes),
    )
  }
  const lines = [`# ${english(text('engines.unsyncedCalls'))}`, ...formatUnsyncedCalls(calls)]
  return tree.set(crashImageNames.calls, ByteStore.of(new TextEncoder().encode(`${lines.join('\n')}\n`)))
}

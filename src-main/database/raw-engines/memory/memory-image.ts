import { copyBytes, type KeyValue } from '#base/bytes/bytes'
import type { Disk, DiskLock } from '#base/env'
import { makeDurableDirectory } from '#base/env/durable-directory'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { encodeRangeStream } from '../range-stream/format'
import { decodeRangeStream } from '../range-stream/range-decoder'
import { entriesOf, SortedTree, type FrozenTree } from './sorted-tree'

const IMAGE_FILE_NAME = 'image'
/** The target size of a frame, which may be exceeded by one entry. */
const FRAME_BYTES = 256 * 1024

/** The file that holds an in-memory engine's flushed data, in the format of an exported range. It is replaced atomically. */
export class MemoryImage {
  readonly directory: string
  readonly #disk: Disk
  readonly #lock: DiskLock
  /** The latest save. Saves run one after another, so that an older state never replaces a newer one. */
  #lastSave: Promise<void> = Promise.resolve()

  private constructor(disk: Disk, directory: string, lock: DiskLock) {
    this.#disk = disk
    this.directory = directory
    this.#lock = lock
  }

  /**
   * Creates and locks the image's directory.
   * @throws SandboxError ENGINE_LOCKED, DISK_IO
   */
  static async open(disk: Disk, directory: string): Promise<MemoryImage> {
    await makeDurableDirectory(disk, directory)
    try {
      return new MemoryImage(disk, directory, await disk.lock(directory))
    } catch (thrown) {
      if (!SandboxError.is(thrown, 'DISK_LOCKED')) throw thrown
      throw new SandboxError(
        'ENGINE_LOCKED',
        text('engineErrors.isOpenElsewhere', { name: 'memory', path: directory }),
        {
          details: { directory },
          cause: thrown,
        },
      )
    }
  }

  /**
   * Reads the tree of each column family from the image. Without an image, there are none.
   * @throws SandboxError ENGINE_OPEN_FAILED if the image is damaged
   */
  async load(): Promise<Map<string, SortedTree>> {
    const path = this.#path()
    const trees = new Map<string, SortedTree>()
    if ((await this.#disk.status(path)) === undefined) return trees
    // A killed process may have renamed the image into place without syncing the directory.
    await this.#disk.syncDirectory(this.directory)
    const image = await this.#disk.readFile(path)
    try {
      for await (const part of decodeRangeStream(asSingleChunk(image))) {
        if (part.kind === 'header') for (const name of part.columnFamilies) trees.set(name, new SortedTree())
        if (part.kind !== 'entries') continue
        // A view would keep the whole image in memory.
        for (const { key, value } of part.entries) trees.get(part.columnFamily)?.put(copyBytes(key), copyBytes(value))
      }
      return trees
    } catch (thrown) {
      const reason = SandboxError.from(thrown).fullText
      throw new SandboxError('ENGINE_OPEN_FAILED', text('engineErrors.notOpened', { name: 'memory', path, reason }), {
        details: { path },
        cause: thrown,
      })
    }
  }

  /** Replaces the image with the state that `freeze` returns once earlier saves have ended. */
  save(freeze: () => ReadonlyMap<string, FrozenTree>): Promise<void> {
    const write = async (): Promise<void> => {
      const trees = freeze()
      const header = { range: {}, columnFamilies: [...trees.keys()] }
      const frames: Uint8Array[] = []
      for await (const frame of encodeRangeStream(header, (name) => pagesOf(trees.get(name)))) frames.push(frame)
      await this.#disk.replaceFile(this.#path(), Buffer.concat(frames))
    }
    const currentSave = this.#lastSave.then(write)
    // The caller gets the error, and the next save runs regardless.
    this.#lastSave = currentSave.catch(() => undefined)
    return currentSave
  }

  /** Returns the size of the image file, or 0 if there is none. */
  async bytes(): Promise<number> {
    return (await this.#disk.status(this.#path()))?.size ?? 0
  }

  /** Waits for the saves in flight, and unlocks the directory. */
  async release(): Promise<void> {
    await this.#lastSave
    await this.#lock.release()
  }

  #path(): string {
    return `${this.directory}/${IMAGE_FILE_NAME}`
  }
}

function* pagesOf(tree: FrozenTree | undefined): Generator<readonly KeyValue[], void> {
  let page: KeyValue[] = []
  let bytes = 0
  for (const entry of entriesOf(tree, {}, false)) {
    page.push(entry)
    bytes += entry.key.length + entry.value.length
    if (bytes < FRAME_BYTES) continue
    yield page
    page = []
    bytes = 0
  }
  if (page.length > 0) yield page
}

async function* asSingleChunk(bytes: Uint8Array): AsyncGenerator<Uint8Array, void> {
  yield bytes
}

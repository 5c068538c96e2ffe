import { SandboxError } from '#base/errors/sandbox-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'

/** The memory limit for remembered keys. Each key takes about {@link ENTRY_OVERHEAD_BYTES} more than its characters. */
const MAX_MEMORY_BYTES = 256 * 1024 * 1024
const ENTRY_OVERHEAD_BYTES = 64

/** Detects duplicate keys in a file. A dry run needs this, because it writes nothing that a store could compare. */
export class DuplicateKeyDetector {
  readonly #seenKeys = new Set<string>()
  readonly #onNote: (note: Text) => void
  #usedBytes = 0
  readonly #duplicateError = new SandboxError('CLIENT_KEY_EXISTS', text('rowFiles.repeatedKey'))

  /** Creates a detector. It calls `onNote` once if the keys no longer fit into memory. */
  constructor(onNote: (note: Text) => void) {
    this.#onNote = onNote
  }

  /** Remembers a key. Returns the error CLIENT_KEY_EXISTS if an earlier row had it. */
  add(key: string, line: number): SandboxError | undefined {
    if (this.#seenKeys.has(key)) return this.#duplicateError
    if (this.#usedBytes >= MAX_MEMORY_BYTES) return undefined
    this.#seenKeys.add(key)
    this.#usedBytes += ENTRY_OVERHEAD_BYTES + key.length
    if (this.#usedBytes >= MAX_MEMORY_BYTES) this.#onNote(text('rowFiles.keysNotCompared', { line }))
    return undefined
  }
}

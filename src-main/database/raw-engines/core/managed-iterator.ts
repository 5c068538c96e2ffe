import { copyBytes, type KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { RawIterator } from '../raw-engine'
import type { RawCursor } from './raw-driver'

const noEntries: readonly KeyValue[] = []
/** The maximum size of a page, unless it has a single entry. */
const MAX_PAGE_BYTES = 4 * 1024 * 1024

/** An open iterator or snapshot. */
export interface Handle {
  close(): Promise<void>
}

/** An engine or snapshot, which closes its handles before itself. */
export interface HandleOwner {
  readonly handles: Set<Handle>
  /**
   * Throws if the owner has been closed.
   * @throws SandboxError ENGINE_CLOSED, ENGINE_HANDLE_CLOSED
   */
  assertUsable(): void
  /** Passes an error of the driver to the listeners of the engine. */
  reportError(error: SandboxError): void
}

/** Protects a driver's cursor: one call at a time, none after close, and no close during a call. */
export class ManagedIterator implements RawIterator {
  readonly #owner: HandleOwner
  readonly #cursor: RawCursor
  readonly #onEnd: ((entryCount: number) => void) | undefined
  #entryCount = 0
  #page = noEntries
  #position = 0
  #pendingRead: Promise<readonly KeyValue[]> | undefined
  /** The error of a failed read. It is kept because the iteration must not look complete afterwards. */
  #failure: SandboxError | undefined
  #isExhausted = false
  #isClosed = false
  #closePromise: Promise<void> | undefined

  /** Creates an iterator. When it is exhausted or closed, `onEnd` receives the number of entries that it has returned. */
  constructor(owner: HandleOwner, cursor: RawCursor, onEnd?: (entryCount: number) => void) {
    this.#owner = owner
    this.#cursor = cursor
    this.#onEnd = onEnd
    owner.handles.add(this)
  }

  async next(): Promise<KeyValue | undefined> {
    this.#assertUsable()
    if (this.#position >= this.#page.length) {
      this.#page = await this.#readPage()
      this.#position = 0
    }
    const entry = this.#page[this.#position++]
    if (entry !== undefined) this.#entryCount += 1
    return entry
  }

  async nextPage(): Promise<readonly KeyValue[]> {
    this.#assertUsable()
    const page = this.#position >= this.#page.length ? await this.#readPage() : this.#page.slice(this.#position)
    const count = countFitting(page)
    const entries = count < page.length ? page.slice(0, count) : page
    this.#page = count < page.length ? page.slice(count) : noEntries
    this.#position = 0
    this.#entryCount += entries.length
    return entries
  }

  seek(key: Uint8Array): void {
    this.#assertUsable()
    this.#page = noEntries
    this.#position = 0
    if (!this.#isExhausted) this.#cursor.seek(copyBytes(key))
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<KeyValue, void, undefined> {
    try {
      for (;;) {
        const page = await this.nextPage()
        if (page.length === 0) return
        yield* page
      }
    } finally {
      await this.close()
    }
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#closeCursorOnce()
  }

  #assertUsable(): void {
    // Check the owner first, because a closed engine is the more useful error.
    this.#owner.assertUsable()
    if (this.#isClosed) throw new SandboxError('ENGINE_HANDLE_CLOSED', text('engineErrors.closedIterator'))
    if (this.#failure !== undefined) throw this.#failure
    if (this.#pendingRead === undefined) return
    throw new SandboxError('INVALID_ARGUMENT', text('engineErrors.busyIterator'))
  }

  async #readPage(): Promise<readonly KeyValue[]> {
    if (this.#isExhausted) return noEntries
    let page: readonly KeyValue[]
    try {
      this.#pendingRead = this.#cursor.readPage()
      page = await this.#pendingRead
    } catch (thrown) {
      this.#failure = SandboxError.from(thrown, 'ENGINE_IO')
      this.#owner.reportError(this.#failure)
      throw this.#failure
    } finally {
      this.#pendingRead = undefined
    }
    this.#assertUsable()
    if (page.length === 0) {
      // Release the cursor at the end, so that callers need not close it.
      this.#isExhausted = true
      await this.#closeCursorOnce()
    }
    return page
  }

  #closeCursorOnce(): Promise<void> {
    this.#closePromise ??= this.#closeCursor()
    return this.#closePromise
  }

  async #closeCursor(): Promise<void> {
    this.#onEnd?.(this.#entryCount)
    try {
      // A failure of the pending read is ignored here, because the caller of that read gets the error.
      await this.#pendingRead?.catch(() => noEntries)
      await this.#cursor.close()
    } finally {
      this.#owner.handles.delete(this)
    }
  }
}

/** Returns how many of the first entries fit into a page. The first one always does. */
function countFitting(entries: readonly KeyValue[]): number {
  let bytes = 0
  const firstExcess = entries.findIndex(({ key, value }) => (bytes += key.length + value.length) > MAX_PAGE_BYTES)
  return firstExcess < 0 ? entries.length : Math.max(1, firstExcess)
}

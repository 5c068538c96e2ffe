const PAGE_BYTES = 4096

/** The content of a simulated file. Copies share each page until one of them changes it, because most files exist twice. */
export class ByteStore {
  #pages: Uint8Array[] = []
  /** For each page, whether only this store has it; other pages are shared. */
  #isOwn: boolean[] = []
  #size = 0

  get size(): number {
    return this.#size
  }

  /** Returns fewer than `length` bytes if the data ends before. */
  read(position: number, length: number): Uint8Array {
    const start = Math.min(position, this.#size)
    const bytes = new Uint8Array(Math.min(position + length, this.#size) - start)
    for (const { page, offset, done, count } of partsOf(start, bytes.length)) {
      const stored = this.#pages[page]
      if (stored !== undefined) bytes.set(stored.subarray(offset, offset + count), done)
    }
    return bytes
  }

  write(position: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return
    this.#size = Math.max(this.#size, position + bytes.length)
    for (const { page, offset, done, count } of partsOf(position, bytes.length)) {
      this.#ownPage(page).set(bytes.subarray(done, done + count), offset)
    }
  }

  truncate(size: number): void {
    if (size < this.#size) {
      const kept = Math.ceil(size / PAGE_BYTES)
      this.#pages.length = Math.min(this.#pages.length, kept)
      // If the file grows again, this part must be zero.
      if (size % PAGE_BYTES > 0 && this.#pages.length === kept) this.#ownPage(kept - 1).fill(0, size % PAGE_BYTES)
    }
    this.#size = size
  }

  /** @param bit 0 to 7 */
  flipBit(position: number, bit: number): void {
    const page = this.#ownPage(Math.floor(position / PAGE_BYTES))
    const offset = position % PAGE_BYTES
    page[offset] = (page[offset] ?? 0) ^ (1 << bit)
  }

  copyFrom(other: ByteStore): void {
    this.#pages = [...other.#pages]
    this.#size = other.#size
    this.#isOwn = []
    other.#isOwn = []
  }

  #ownPage(page: number): Uint8Array {
    while (this.#pages.length <= page) {
      this.#isOwn[this.#pages.length] = true
      this.#pages.push(new Uint8Array(PAGE_BYTES))
    }
    let stored = this.#pages[page] as Uint8Array
    if (this.#isOwn[page] !== true) {
      stored = stored.slice()
      this.#pages[page] = stored
      this.#isOwn[page] = true
    }
    return stored
  }
}

/** Splits a range into parts of one page each; `done` counts the bytes before the part. */
function* partsOf(position: number, length: number) {
  for (let done = 0; done < length;) {
    const offset = (position + done) % PAGE_BYTES
    const count = Math.min(PAGE_BYTES - offset, length - done)
    yield { page: Math.floor((position + done) / PAGE_BYTES), offset, done, count }
    done += count
  }
}

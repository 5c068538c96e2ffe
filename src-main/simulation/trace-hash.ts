/** To compare runs (FNV-1a and a multiplicative hash). Not for secrets. */
export class TraceHash {
  #first = 0x811c9dc5
  #second = 0x9e3779b9
  readonly #texts = new Map<string, number>()

  /** Adds a whole number up to 2^53 to the hash. */
  number(value: number): void {
    this.#word(value | 0)
    if (value > 0x7fffffff) this.#word(Math.floor(value / 0x100000000))
  }

  /** Cached, because the same few texts recur. */
  text(value: string): void {
    let hash = this.#texts.get(value)
    if (hash === undefined) {
      hash = hashText(value)
      this.#texts.set(value, hash)
    }
    this.#word(hash)
  }

  bytes(value: Uint8Array): void {
    const { buffer, byteOffset, length } = value
    this.#word(length)
    const view = new DataView(buffer, byteOffset, length)
    const end = length - (length % 4)
    for (let position = 0; position < end; position += 4) this.#word(view.getInt32(position))
    for (let position = end; position < length; position += 1) this.#word(view.getUint8(position))
  }

  /** 16 hexadecimal digits. */
  digest(): string {
    return hexadecimal(this.#first) + hexadecimal(this.#second)
  }

  #word(word: number): void {
    this.#first = Math.imul(this.#first ^ word, 0x01000193)
    const mixed = Math.imul(this.#second ^ word, 0x85ebca6b)
    this.#second = mixed ^ (mixed >>> 15)
  }
}

function hashText(text: string): number {
  let hash = 0x811c9dc5
  for (let position = 0; position < text.length; position += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(position), 0x01000193)
  }
  return hash
}

function hexadecimal(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}

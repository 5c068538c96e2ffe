/** A binary heap of slots, with the smallest key on top. It allocates nothing once it has grown. */
export class SlotHeap {
  size = 0
  readonly #keys: number[] = []
  readonly #slots: number[] = []

  /** The key at the top. The heap must not be empty. */
  get topKey(): number {
    return this.#keys[0] as number
  }

  push(slot: number, key: number): void {
    const keys = this.#keys
    let at = this.size++
    while (at > 0) {
      const parent = (at - 1) >> 1
      if ((keys[parent] as number) <= key) break
      this.#move(parent, at)
      at = parent
    }
    keys[at] = key
    this.#slots[at] = slot
  }

  /** Removes the top, and returns its slot. */
  pop(): number {
    const keys = this.#keys
    const top = this.#slots[0] as number
    const last = --this.size
    let at = 0
    for (let child = 1; child < last; child = 2 * at + 1) {
      if (child + 1 < last && (keys[child + 1] as number) < (keys[child] as number)) child++
      if ((keys[child] as number) >= (keys[last] as number)) break
      this.#move(child, at)
      at = child
    }
    this.#move(last, at)
    return top
  }

  #move(from: number, to: number): void {
    this.#keys[to] = this.#keys[from] as number
    this.#slots[to] = this.#slots[from] as number
  }
}

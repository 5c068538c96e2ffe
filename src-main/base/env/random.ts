/** The same seed gives the same numbers on every machine. Not for secrets. */
export interface Random {
  /** A whole number from 0 to 2^32 - 1. */
  uint32(): number
  /** A number from 0 to below 1, with 53 random bits. */
  fraction(): number
  /**
   * A whole number between the bounds, which are included.
   *
   * @throws SandboxError INVALID_ARGUMENT unless both are safe integers in order
   */
  integer(low: number, high: number): number
  /** @param probability 0 to 1 */
  chance(probability: number): boolean
  bytes(length: number): Uint8Array
  /** @throws SandboxError INVALID_ARGUMENT if the list is empty */
  pick<T>(items: readonly T[]): T
  /** An independent copy that continues with the same numbers. */
  clone(): Random
  /** A new generator. Does not advance this one, so components do not affect each other's numbers. */
  fork(name: string): Random
}

/** Bits to rotate by: four per round, in turn. */
const ROTATIONS = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21]
const SINES = Int32Array.from({ length: 64 }, (_, step) => Math.floor(Math.abs(Math.sin(step + 1)) * 2 ** 32) | 0)

/** In each round, how a step mixes three words of the state, and which word of the block it adds. */
const ROUNDS: ReadonlyArray<readonly [(b: number, c: number, d: number) => number, (step: number) => number]> = [
  [(b, c, d) => (b & c) | (~b & d), (step) => step],
  [(b, c, d) => (b & d) | (c & ~d), (step) => 5 * step + 1],
  [(b, c, d) => b ^ c ^ d, (step) => 3 * step + 5],
  [(b, c, d) => c ^ (b | ~d), (step) => 7 * step],
]

/** MD5 (RFC 1321), which browsers lack. Only for data that others distribute by it: it protects nothing. */
export function md5(bytes: Uint8Array): Uint8Array {
  const padded = new Uint8Array(64 * Math.ceil((bytes.length + 9) / 64))
  padded.set(bytes)
  padded[bytes.length] = 0x80
  const blocks = new DataView(padded.buffer)
  blocks.setBigUint64(padded.length - 8, BigInt(8 * bytes.length), true)
  const state = Int32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476)
  for (let block = 0; block < padded.length; block += 64) {
    let [a = 0, b = 0, c = 0, d = 0] = state
    ROUNDS.forEach(([mix, wordOf], round) => {
      for (let step = 16 * round; step < 16 * round + 16; step++) {
        const word = blocks.getInt32(block + 4 * (wordOf(step) % 16), true)
        const sum = (a + mix(b, c, d) + (SINES[step] as number) + word) | 0
        const bits = ROTATIONS[4 * round + (step % 4)] as number
        ;[a, b, c, d] = [d, (b + ((sum << bits) | (sum >>> (32 - bits)))) | 0, b, c]
      }
    })
    for (const [index, word] of [a, b, c, d].entries()) state[index] = (state[index] as number) + word
  }
  const digest = new DataView(new ArrayBuffer(16))
  for (const [index, word] of state.entries()) digest.setInt32(4 * index, word, true)
  return new Uint8Array(digest.buffer)
}

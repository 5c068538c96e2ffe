import { describe, expect, it } from 'vitest'
import { keyBytes, keyInput } from '#app/api/procedures/inputs'
import { maxKeyLengthOf } from '#database/engine/cluster-limits'
import { rawEngineLimits } from '#database/raw-engines/limits'

describe('keys from a page', () => {
  it('accepts the longest key of a store, and the next key, where a next page begins', () => {
    expect(keyBytes.safeParse(new Uint8Array(maxKeyLengthOf(rawEngineLimits) + 1)).success).toBe(true)
    expect(keyBytes.safeParse(new Uint8Array(1024 * 1024)).success).toBe(false)
  })

  it('accepts hex with spaces', () => {
    const hex = '72 '.repeat(maxKeyLengthOf(rawEngineLimits)).trimEnd()
    expect(keyInput.safeParse({ kind: 'raw', hex }).success).toBe(true)
    expect(keyInput.safeParse({ kind: 'raw', hex: '72'.repeat(1024 * 1024) }).success).toBe(false)
  })

  it('accepts only real byte arrays as bytes', () => {
    for (const value of [[114], '72', { length: 1, 0: 114 }, new Uint16Array(1)]) {
      expect(keyBytes.safeParse(value).success).toBe(false)
    }
  })
})

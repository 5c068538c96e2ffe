import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { md5 } from '../../../src-main/base/bytes/md5'

it('returns the same hash as node:crypto for each length up to several blocks', () => {
  const bytes = Uint8Array.from({ length: 200 }, (_, index) => (index * index * 7) % 256)
  for (let length = 0; length <= bytes.length; length++) {
    const part = bytes.subarray(0, length)
    expect(Buffer.from(md5(part)).toString('hex')).toBe(createHash('md5').update(part).digest('hex'))
  }
})

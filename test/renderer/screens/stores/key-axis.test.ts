import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { keyAxis } from '#renderer/screens/stores/files/key-axis'
import { someFile } from '#test/renderer/support/engine-views'

const bytesOf = (text: string) => new TextEncoder().encode(text)
const numberedKey = (number: number) => `key-${String(number).padStart(3, '0')}`

describe('key axis', () => {
  it('places a key within exactly those files whose range contains it', () => {
    const range = fc.tuple(fc.integer({ min: 0, max: 60 }), fc.integer({ min: 0, max: 20 }))
    const numbers = fc.array(fc.integer({ min: 0, max: 80 }), { maxLength: 4 })
    fc.assert(
      fc.property(fc.array(range, { maxLength: 20 }), numbers, fc.nat(80), (ranges, tables, key) => {
        const files = ranges.map(([from, more]) => someFile('1.sst', 0, numberedKey(from), numberedKey(from + more)))
        const starts = [...new Set(tables)].map((start) => ({ name: '', start: bytesOf(numberedKey(start)) }))
        const axis = keyAxis(files, starts)
        const at = axis.position(bytesOf(numberedKey(key)))
        for (const file of files) {
          const { left, width } = axis.rangeOf(file)
          const covers = file.smallestText <= numberedKey(key) && numberedKey(key) <= file.largestText
          expect(left < at && at < left + width).toBe(covers)
        }
      }),
    )
  })

  it('moves to the right with larger keys of the same file', () => {
    const axis = keyAxis([someFile('1.sst', 0, 'people/ada', 'people/zoe')], [])
    const [first = 0, second = 0, third = 0] = ['people/bob', 'people/grace', 'people/tim'].map((key) =>
      axis.position(bytesOf(key)),
    )
    expect(first).toBeLessThan(second)
    expect(second).toBeLessThan(third)
  })
})

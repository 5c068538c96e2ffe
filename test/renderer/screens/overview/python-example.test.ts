import { expect, it } from 'vitest'
import { pythonExample } from '#renderer/screens/overview/python-example'

it('gives Python the prefix of each partition, and escapes the keys at which they begin', () => {
  const example = pythonExample('127.0.0.1:22001', [
    { start: Uint8Array.of(), prefix: Uint8Array.of(0x72, 1) },
    { start: Uint8Array.of(0x6d, 0x22, 0xff), prefix: Uint8Array.of(0x72, 2) },
  ])
  expect(example).toContain('prefixes = {\n  b"": "7201",\n  b"m\\x22\\xff": "7202",\n}')
})

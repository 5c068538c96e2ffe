import { PassThrough, Readable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { readLines, readToEnd } from '#app/cli/process'
import { isWellFormed } from '#base/strings/well-formed-text'

describe('readToEnd', () => {
  it('reads standard input to its end', async () => {
    const input = new PassThrough()
    const reading = readToEnd(input, new AbortController().signal, 'value')
    input.write('one ')
    input.end('two')
    expect(Buffer.from(await reading).toString()).toBe('one two')
  })

  it('stops when there is too much', async () => {
    const input = new PassThrough()
    const reading = readToEnd(input, new AbortController().signal, 'configuration')
    input.write('one ')
    input.write(Buffer.alloc(1024 * 1024))
    await expect(reading).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining('larger than 1 MiB') as string,
    })
    expect(input.destroyed).toBe(true)
  })

  it.each(['before it begins', 'while nothing comes'])(
    'stops reading standard input when it is interrupted %s',
    async (when) => {
      const input = new PassThrough()
      const interrupt = new AbortController()
      if (when === 'before it begins') interrupt.abort()
      const reading = readToEnd(input, interrupt.signal, 'value')
      interrupt.abort()
      await expect(reading).rejects.toMatchObject({ code: 'CANCELLED' })
      // An open stream would keep the process alive.
      expect(input.destroyed).toBe(true)
    },
  )
})

it('distinguishes lines that are not UTF-8 from all others, however their bytes arrive', async () => {
  const bytes = Buffer.concat([Buffer.from('\ufeff键😀\ufffd\r\n'), Buffer.from('caf\xe9\n\xe9\x94', 'latin1')])
  for (const parts of [[bytes], [...bytes].map((byte) => Buffer.of(byte))]) {
    const lines: string[] = []
    for await (const line of readLines(Readable.from(parts), new AbortController().signal)) lines.push(line)
    expect(lines.map((line) => isWellFormed(line) && line)).toEqual(['键😀\ufffd', false, false])
  }
})

it('refuses an endless line without searching it again for each chunk', async () => {
  // With this many chunks, that would take hours.
  const chunks = Readable.from(Array.from<Buffer>({ length: 70_000 }).fill(Buffer.alloc(1024, 'x')))
  await expect(readLines(chunks, new AbortController().signal).next()).rejects.toThrow('more than 67108864 characters')
})

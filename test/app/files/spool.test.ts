import { readdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { expect, it } from 'vitest'
import { Spool } from '#app/files/spool'

it('returns its bytes in order, forgets them when cleared, and leaves no file with a name', async () => {
  const spool = new Spool()
  const chunks = [1, 2, 3].map((byte) => Buffer.alloc(3 * 1024 * 1024, byte))
  for (const written of [
    [chunks[2]!, chunks[0]!],
    [...chunks, Buffer.from('end')],
  ]) {
    for (const chunk of written) await spool.write(chunk)
    expect(readdirSync(tmpdir()).filter((name) => /^dingo-sandbox-[\da-f-]{36}$/.test(name))).toEqual([])
    const read: Uint8Array[] = []
    for await (const bytes of spool.read()) read.push(bytes)
    expect(Buffer.concat(read).equals(Buffer.concat(written))).toBe(true)
    await spool.clear()
  }
})

import { gzipSync } from 'node:zlib'
import { describe, expect, it, vi } from 'vitest'
import { MEBIBYTE } from '#base/budget'
import type { Disk } from '#base/env'
import { valueCountError } from '#base/strings/exact-json'
import { tokenizeLine } from '#base/strings/split-command-line'
import { readNodeConfigFile } from '#database/cluster/node/containers/node-process'
import { checkWordCount, OPERATIONS_HEADER } from '#database/raw-engines/operations/line-tokens'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { detectDialect } from '#tools/row-files/common/detect-dialect'
import { inferColumns } from '#tools/row-files/common/infer-columns'
import { parseRun } from '#tools/simulation/cluster/run-file'

/** A file that counts how many of its parts were read. */
function fileOf(...parts: readonly Uint8Array[]) {
  const file = { partsRead: 0, peek, read: peek }
  async function* peek() {
    for (const [index, part] of parts.entries()) {
      file.partsRead = Math.max(file.partsRead, index + 1)
      yield await Promise.resolve(part)
    }
  }
  return file
}

/** A gzip file of one member for the head, and one for each mebibyte of the repeated text. */
const packedFile = (head: string, repeated: string, mebibytes: number) =>
  fileOf(gzipSync(head), ...Array.from<Buffer>({ length: mebibytes }).fill(gzipSync(Buffer.alloc(MEBIBYTE, repeated))))

describe('a row in JSON', () => {
  it('is refused if it has more than a million values', async () => {
    const file = fileOf(Buffer.from(`{"id":1,"lists":[${'[],'.repeat(600_000)}[]]}\n`))
    await expect(inferColumns(file, {})).rejects.toThrow('can have 1000000 values')
  })

  it('is refused if it has more than 100,000 names', () => {
    expect(valueCountError(`{${'"a":1,'.repeat(100_000)}"b":1}`)?.message).toContain('100000 names')
  })

  it('can have any number of commas and brackets in its texts', () => {
    expect(valueCountError(JSON.stringify({ text: '"[],\\'.repeat(600_000) }))).toBeUndefined()
  })
})

describe('a gzip file', () => {
  it.each([
    ['an endless row', 'a', 'The limit is 200 MiB'],
    ['copies of one row', '1,hello\n', 'more than 2000000 lines'],
    ['blank lines', '\n', 'more than 2000000 lines'],
  ])('with %s is refused before it is unpacked to its end', async (_, repeated, message) => {
    const file = packedFile('id,name\n1,', repeated, 1_000)
    await expect(detectDialect(file, {})).rejects.toThrow(message)
    expect(file.partsRead).toBeLessThan(250)
  })

  it('with long lines that unpack a thousandfold is refused before its end', async () => {
    const file = packedFile('id,name\n', `1,${'a'.repeat(MEBIBYTE - 3)}\n`, 2_000)
    await expect(detectDialect(file, {})).rejects.toThrow('420 MiB plus 100 times')
    expect(file.partsRead).toBeLessThan(600)
  })

  it('is accepted if its long values unpack a thousandfold', async () => {
    const file = packedFile('id,name\n', `1,${'a'.repeat(MEBIBYTE - 3)}\n`, 210)
    expect(await detectDialect(file, {})).toMatchObject({ format: 'csv' })
  })
})

describe('a file of operations', () => {
  it.each([
    ['put-many default 0..11000000', /10,?000,?000 keys/],
    ["put default 'a' 'a'*200000000", /64 MiB/],
  ])('names the limit that the line %s exceeds', (line, limit) => {
    expect(() => parseOperations(`${OPERATIONS_HEADER}\n${line}`)).toThrow(limit)
  })

  it.each([
    ['lines', "put default 'a' 'b'\n".repeat(1_300_000)],
    ['blank lines', '\n'.repeat(5_100_000)],
    ['expected values', `get default 'a' # expected ${"'' ".repeat(5_100_000)}`],
  ])('is refused if it has too many %s', (_, lines) => {
    expect(() => parseOperations(`${OPERATIONS_HEADER}\n${lines}`)).toThrow('can have 5000000 words')
  })

  it('can be a full recording of short calls', () => {
    const head = `${OPERATIONS_HEADER}\n# calls of coordinator-1 to its raw engine, RocksDB\n`
    const call = "put meta 'IDEPOCH_6' 'aaaa'; put meta 'APPLIED' 'u'*19  # at 3013 ms, 37 us\n"
    expect(() => checkWordCount(head + call.repeat((64 * MEBIBYTE) / call.length))).not.toThrow()
  })
})

it('limits the words of a line in the shell', () => {
  expect(tokenizeLine('a '.repeat(100_000)).words).toHaveLength(100_000)
  expect(() => tokenizeLine('a '.repeat(100_001))).toThrow('can have 100000 words')
})

it('limits all long values of a run together', () => {
  const runWith = (puts: number) => `dingo-lab 1\nseed 1\n${'@1 put t/a "v of 5000000 bytes"\n'.repeat(puts)}`
  expect(parseRun(runWith(26)).actions).toHaveLength(26)
  expect(() => parseRun(runWith(27))).toThrow(/Line 29 .* 128 MiB/)
})

it('refuses a huge configuration without reading it', async () => {
  const disk = { status: () => Promise.resolve({ kind: 'file', size: 2e9 }), readFile: vi.fn<Disk['readFile']>() }
  await expect(readNodeConfigFile({ disk: disk as unknown as Disk }, 'node.json')).rejects.toThrow('larger than 1 MiB')
  expect(disk.readFile).not.toHaveBeenCalled()
})

import { Readable } from 'node:stream'
import { gunzipSync, gzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import { detectDialect, dialectFromFileName } from '#tools/row-files/common/detect-dialect'
import { decodeChunks } from '#tools/row-files/common/file-text'
import { gunzipIfPacked } from '#tools/row-files/common/gunzip'

const rows = Array.from({ length: 20_000 }, (_, id) => `${id};中\n`).join('')
const packed = gzipSync(rows)

function fileOf(bytes: Buffer) {
  const read = () => Readable.from([bytes.subarray(0, 1), bytes.subarray(1, 30_000), bytes.subarray(30_000)])
  return { peek: read, read }
}

it('reads a gzip file like the file inside it', async () => {
  let content = ''
  for await (const chunk of decodeChunks(fileOf(packed).read(), 'utf-8')) content += chunk
  expect(content).toBe(rows)
  expect(await detectDialect(fileOf(packed), {})).toMatchObject({ delimiter: ';' })
  expect(dialectFromFileName('a.tsv.gz')).toEqual(dialectFromFileName('a.tsv'))
})

it.each([1, 2, 3, 4, 5])('unpacks several members as Node does, from chunks of any size: seed %i', async (seed) => {
  const random = new SeededRandom(seed)
  const members = Array.from({ length: 6 }, () => gzipSync(Buffer.alloc(random.pick([0, 5, 65_536, 200_000]), rows)))
  const file = Buffer.concat([...members, Buffer.alloc(random.integer(0, 3))])
  const ends = members.map((_, at) => Buffer.concat(members.slice(0, at + 1)).length + random.integer(-9, 2))
  const chunks = [0, ...ends].map((start, at) => file.subarray(start, ends[at]))
  const pieces: Uint8Array[] = []
  for await (const piece of gunzipIfPacked(Readable.from(chunks))) pieces.push(piece)
  expect(Buffer.concat(pieces).equals(gunzipSync(file))).toBe(true)
})

it.each([
  ['has text after its end', Buffer.concat([packed, Buffer.from('1;a\n')])],
  ['is cut off in its second member', Buffer.concat([packed, packed.subarray(0, 5)])],
  ['is cut off', packed.subarray(0, -100)],
  ['has a wrong checksum', Buffer.from(packed).fill(0, packed.length - 8, packed.length - 4)],
])('refuses a gzip file that %s before any row is read', async (_name, bytes) => {
  await expect(detectDialect(fileOf(bytes), {})).rejects.toThrow('cannot be unpacked')
})

it.each(['89504e470d0a1a0a0000000d', 'ffd8ffe000104a46', '255044462d312e'])(
  'calls the file %s binary, packed or not, and gives no advice about encodings',
  async (hex) => {
    for (const bytes of [Buffer.from(hex, 'hex'), gzipSync(Buffer.from(hex, 'hex'))])
      await expect(detectDialect(fileOf(bytes), {})).rejects.toThrow('binary format')
  },
)

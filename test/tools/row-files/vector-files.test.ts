import { Readable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import type { VectorIndexDefinition } from '#database/model/vector-index'
import { detectDialect } from '#tools/row-files/common/detect-dialect'
import { parsePastedVector } from '#tools/row-files/common/parse-vectors'
import { readVectors } from '#tools/row-files/common/read-vectors'
import { parseVectorRow, vectorRowJson } from '#tools/row-files/common/vector-json'

const scalarSchema = [{ key: 'zip', type: 'STRING', isSpedUp: false }] as const
const index: VectorIndexDefinition = { type: 'flat', metric: 'l2', dimension: 2, scalarSchema }

/** The rows as JSON, or their errors. The file arrives in parts of 3 bytes. */
async function read(format: 'csv' | 'json' | 'npy', content: string | Uint8Array, of = index): Promise<string[]> {
  const bytes = Buffer.from(content)
  const parts = Array.from({ length: Math.ceil(bytes.length / 3) }, (_, at) => bytes.subarray(3 * at, 3 * at + 3))
  const found: string[] = []
  const file = { peek: () => Readable.from(parts), read: () => Readable.from(parts) }
  const options = { firstId: 5n, onNote: () => undefined }
  const dialect = format === 'npy' ? format : await detectDialect(file, { format, nullWords: ['n/a'] })
  for await (const { line, row, error } of readVectors(file, dialect, { name: 't', index: of }, options)) {
    found.push(row === undefined ? `${line}: ${error.message}` : vectorRowJson(row))
  }
  return found
}

const row = (id: number, vector: string, scalars = '') => `{"id":"${id}","vector":[${vector}],"scalars":{${scalars}}}`

function npy(type: string, shape: string, data: ArrayBufferView, order = 'False'): Uint8Array {
  const header = `{'descr': '${type}', 'fortran_order': ${order}, 'shape': ${shape}, }`.padEnd(117) + '\n'
  return Buffer.concat([Buffer.from(`\x93NUMPY\x01\x00\x76\x00${header}`, 'latin1'), Buffer.from(data.buffer)])
}

describe('a vector as JSON', () => {
  it('keeps large ids, short numbers, and the type of each scalar value', () => {
    const json =
      '{"id":"9223372036854775806","vector":[0.1,-3e-7],"scalars":{"a":9007199254740993,"b":2.0,"c":"2","d":[true,false],"e":{"hex":"00ff"}}}'
    expect(vectorRowJson(parseVectorRow(index, json))).toBe(json)
    expect(vectorRowJson(parseVectorRow(index, `{"row":${json}}`))).toBe(json)
  })

  it('lacks the values that are a word for null, as in CSV', async () => {
    const expected = [row(5, '1,2', '"b":"x"')]
    expect(await read('csv', 'vector,a,b\n"[1,2]",n/a,x')).toEqual(expected)
    expect(await read('json', '{"vector":[1,2],"a":"n/a","b":"x"}')).toEqual(expected)
  })

  it('has a scalar value expiresAtMs unless it has "scalars"', () => {
    expect(parseVectorRow(index, '{"id":1,"vector":[1,2],"expiresAtMs":5}').scalars).toEqual({ expiresAtMs: 5n })
  })

  it.each([
    '{"id":1,"vector":[1,2],"scalars":{},"expiresAtMs":"soon"}',
    '{"id":1,"vector":[1,2],"scalars":{},"scalarTypes":{"a":"INT33"}}',
    '{"id":1,"vector":[1,2],"scalars":{},"tableData":{"key":"x"}}',
    '{"id":0,"vector":[1,2]}',
    '{"id":1.5,"vector":[1,2]}',
    '{"id":1,"vector":["1",2]}',
    '{"id":1}',
    '[1,2]',
    '{',
  ])('refuses %s', (json) => {
    expect(() => parseVectorRow(index, json)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
  })
})

it.each(["'[1,2]'::vector", "'[1, 2]'::halfvec(2)", '{1,2}', 'ARRAY[1,2]::real[]', '"[1,2]"'])(
  'a vector can be pasted from PostgreSQL as %s',
  (words) => expect(parsePastedVector({ name: 't', index }, words)).toEqual(Float32Array.of(1, 2)),
)

describe('a file of vectors', () => {
  it.each([
    ['json', '[[1,2],{"vector":[3,4]}]'],
    ['csv', 'id;vector\n5;[1,2]\n6;[3,4]'],
    ['csv', '1\t2\n3\t4'],
  ] as const)('can be a JSON array, or have other delimiters (%#)', async (format, file) => {
    expect(await read(format, file)).toEqual([row(5, '1,2'), row(6, '3,4')])
  })

  it('in JSON lines has rows or lists, and each wrong line is reported', async () => {
    expect(await read('json', '[1,2]\n\n{"id":9,"vector":[3,4],"n":1}\n[1]\n[1e39,0]\n[{"vector":[1,2]}]')).toEqual([
      row(5, '1,2'),
      row(9, '3,4', '"n":1'),
      '4: A vector of the table t has 2 numbers, not 1.',
      '5: A vector can only have finite numbers that fit in a 32-bit float.',
      expect.stringContaining('6: A vector is a list of numbers'),
    ])
  })

  it('in CSV has named columns, whose types come from the schema or else from their looks', async () => {
    expect(await read('csv', 'ID,Vector,zip,n,code,gap\r\n7,"[1, 2]",10115,1.5,007,\r\n\r\n')).toEqual([
      row(7, '1,2', '"code":"007","n":1.5,"zip":"10115"'),
    ])
    await expect(read('csv', 'id,embedding\n')).rejects.toThrow('Name the column with the vectors "vector"')
  })

  it('in CSV has its vectors in the only column with lists', async () => {
    expect(await read('csv', 'id,name,embedding\n7,Ada,"[1,2]"\n8,Bo,"{3,4}"')).toEqual([
      row(7, '1,2', '"name":"Ada"'),
      row(8, '3,4', '"name":"Bo"'),
    ])
    expect((await read('csv', 'id,name,embedding\n7,Ada\n8,Bo,"[3,4]"'))[1]).toEqual(row(8, '3,4', '"name":"Bo"'))
    await expect(read('csv', 'a,b\n"[1,2]","[3,4]"')).rejects.toThrow('Name the column with the vectors "vector"')
  })

  it.each(['"[1,2]"\n"[3,4]"', '7,"[1,2]",Ada\n8,"[3,4]",Bo'])(
    'in CSV does not take its first vector for the names of the columns: %j',
    (file) => expect(read('csv', file)).rejects.toThrow('The first line does not say where the vectors are'),
  )

  const three = { ...index, dimension: 3 }
  it.each([
    ['savetxt with commas', '1.0e+00,2,3\n'],
    ['savetxt', '1.0e+00 2.0e+00 3.0e+00\n'],
    ['a DataFrame of numbers', ',0,1,2\n0,1.0,2.0,3.0\n'],
    ['the same without its index', '0,1,2\n1.0,2.0,3.0\n'],
    ['a column of arrays', 'vector\n"[ 1.  2.e+00\n  3.]"\n'],
    ["a column with lists of NumPy's numbers", 'vector\n"[np.float32(1.0), np.float32(2.0), np.float32(3.0)]"\n'],
  ])('in CSV can be written by NumPy or pandas: %s', async (_how, file) => {
    expect(await read('csv', file, three)).toEqual([row(5, '1,2,3')])
  })

  it('from pandas can have scalar values beside its numbered columns', async () => {
    expect(await read('csv', '0,1,id,ok\n1,2,7,True\n')).toEqual([row(7, '1,2', '"ok":true')])
  })

  it('in CSV keeps a short first vector that looks like numbered columns', async () => {
    expect(await read('csv', '0,1\n1,0\n')).toEqual([row(5, '0,1'), row(6, '1,0')])
  })

  it('in CSV has no vectors with missing numbers', async () => {
    expect(await read('csv', 'vector\n[1. ... 2.]\n"[1,,2]"\n[0x1 2]\n')).toEqual([
      expect.stringContaining('2: NumPy has left out numbers'),
      expect.stringContaining('3: A vector is a list of numbers'),
      expect.stringContaining('4: A vector is a list of numbers'),
    ])
  })

  it.each([
    ['<f2', Uint16Array.of(0x3c00, 0x4000, 0xc200, 0x4400)],
    ['<f4', Float32Array.of(1, 2, -3, 4)],
    ['<f8', Float64Array.of(1, 2, -3, 4)],
    ['<i8', BigInt64Array.of(1n, 2n, -3n, 4n)],
  ])('from NumPy can have the type %s', async (type, data) => {
    expect(await read('npy', npy(type, '(2, 2)', data))).toEqual([row(5, '1,2'), row(6, '-3,4')])
  })

  it('has bytes for a table of binary vectors', async () => {
    const binary = { ...index, type: 'binary-flat', metric: 'hamming', dimension: 16 } as const
    expect(await read('json', '[255,0]\n[256,0]', binary)).toEqual([
      row(5, '255,0'),
      '2: A binary vector is a list of bytes, each from 0 to 255.',
    ])
  })

  it.each([
    ['ends early', npy('<f4', '(3, 2)', new Float32Array(5)), 'ends after 2 of its 3 rows'],
    ['has a second array', npy('<f4', '(1, 2)', new Float32Array(4)), 'more data after'],
    ['is stored by columns', npy('<f4', '(2, 2)', new Float32Array(4), 'True'), 'is stored by columns'],
    ['has three dimensions', npy('<f4', '(1, 2, 2)', new Float32Array(4)), 'one vector in each row'],
    ['has objects of Python', npy('|O', '(2, 2)', new Float32Array(4)), 'one vector in each row'],
    ['is a text', Buffer.from('id,vector,name,more'), 'not in the NumPy .npy format'],
  ])('from NumPy is refused if it %s', async (_what, file, message) => {
    await expect(read('npy', file)).rejects.toThrow(message)
  })
})

import { describe, expect, it } from 'vitest'
import { crc32c } from '#base/bytes/crc32c'
import { SeededRandom } from '#base/env/seeded-random'
import { LOG_BLOCK_BYTES, maskedCrc, salvageLogFile } from '#database/raw-engines/native-files/log-file'

const HEADER_BYTES = 11

/** Writes a log as RocksDB does if it may reuse the file (db/log_writer.cc). */
function writeLog(number: number, sizes: readonly number[]): Buffer {
  const random = new SeededRandom(number)
  let log = Buffer.alloc(0)
  for (const size of sizes) {
    for (let rest = size; rest > 0;) {
      const room = LOG_BLOCK_BYTES - (log.length % LOG_BLOCK_BYTES)
      const length = Math.min(rest, room - HEADER_BYTES)
      const record = Buffer.concat([Buffer.alloc(HEADER_BYTES), random.bytes(length)])
      record.writeUInt16LE(length, 4)
      record[6] = rest === size ? (length === rest ? 5 : 6) : length === rest ? 8 : 7
      record.writeUInt32LE(number, 7)
      record.writeUInt32LE(maskedCrc(crc32c(record.subarray(6))))
      log = Buffer.concat([log, record])
      rest -= length
    }
  }
  return log
}

const earlier = writeLog(9, Array<number>(40).fill(2_000))
const over = (log: Buffer) => Buffer.concat([log, earlier.subarray(log.length)])
const kindsOf = (file: Buffer) => [...salvageLogFile(file, 15)].map(({ kind }) => kind)

describe('a write-ahead log that RocksDB has reused', () => {
  it('is empty before its first write', () => {
    expect(kindsOf(earlier)).toEqual([])
  })

  it('ends at its last write', () => {
    expect(kindsOf(over(writeLog(15, [100, 40_000, 100])))).toEqual(['write', 'write', 'write'])
  })

  it.each([[[3_000]], [[100, 3_000]], [[100, 40_000]]])(
    'is not damaged if the last of the writes %j is incomplete',
    (sizes) => {
      const log = writeLog(15, sizes)
      const complete = sizes.slice(1).map(() => 'write')
      for (let end = 512; end < log.length; end += 512)
        expect(kindsOf(over(log.subarray(0, end)))).toEqual([...complete, 'torn'])
    },
  )

  it('is damaged if any bit of any write is flipped, and gives the other writes', () => {
    const log = writeLog(15, [20, 20, 20])
    for (let at = 0; at < log.length; at += 1) {
      const file = over(log).subarray(0, 8_000)
      file[at]! ^= 1 << (at % 8)
      expect(kindsOf(file).sort(), `byte ${at}`).toEqual(['damaged', 'write', 'write'])
    }
  })

  it('is damaged if one byte of its last write is changed', () => {
    const file = over(writeLog(15, [100, 100]))
    file[150]! ^= 0xff
    expect(kindsOf(file)).toEqual(['write', 'damaged'])
  })

  it('is damaged if a write follows overwritten bytes', () => {
    expect(kindsOf(over(writeLog(15, [100, 100, 100])).fill(0xaa, 100, 130))).toEqual(['damaged', 'write'])
  })

  it('is damaged at its end if the file has no earlier content that could explain the bytes', () => {
    expect(kindsOf(writeLog(15, [100, 100]).fill(0xaa, 150, 180))).toEqual(['write', 'damaged'])
  })

  it('is damaged if it has the records of a later log', () => {
    expect(kindsOf(writeLog(16, [100]))).toEqual(['damaged'])
  })
})

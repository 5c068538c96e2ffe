// An executable that keeps every request in memory, and opens a file for each get. It has no data.
// With the argument `buffers`, its memory grows faster, but only up to a limit. With `files`, it appends large requests to the
// file `log` instead.
import { appendFileSync, openSync } from 'node:fs'

const OPEN = 1
const GET = 2
const WRITE = 3
const SCAN = 4
const kept = []
let rest = Buffer.alloc(0)
const chunks = []
let missing = 4
let directory

function answer(frame) {
  const method = frame.readUInt8(4)
  if (method === GET) openSync(process.argv[1])
  if (method === OPEN) directory = frame.toString('utf8', 13, 13 + frame.readUInt32LE(9))
  if (process.argv[2] === 'files') {
    if (frame.length > 4e6) appendFileSync(`${directory}/log`, frame)
  } else if (method === WRITE && process.argv[2] !== 'buffers') kept.push(frame)
  else if (frame.length > 4e6 && kept.length < 8) kept.push(Buffer.alloc(72 * 2 ** 20, 1))
  // No capabilities, no value and no entries.
  const fields = Buffer.alloc(method === OPEN || method === SCAN ? 4 : method === GET ? 1 : 0)
  const header = Buffer.alloc(9)
  header.writeUInt32LE(5 + fields.length)
  frame.copy(header, 4, 0, 4)
  process.stdout.write(Buffer.concat([header, fields]))
}

process.stdin.on('data', (chunk) => {
  chunks.push(chunk)
  missing -= chunk.length
  while (missing <= 0) {
    rest = Buffer.concat(chunks.splice(0))
    const length = rest.length < 4 ? 0 : 4 + rest.readUInt32LE(0)
    if (length > 0 && rest.length >= length) {
      answer(Buffer.from(rest.subarray(4, length)))
      rest = rest.subarray(length)
    }
    if (rest.length > 0) chunks.push(rest)
    missing = (rest.length < 4 ? 4 : 4 + rest.readUInt32LE(0)) - rest.length
  }
})

// An executable that keeps its data in one file, and has the defect that its argument names.
import { Buffer } from 'node:buffer'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'

const defect = process.argv[2]
const number = (value) => Buffer.from(Uint32Array.of(value).buffer)
const field = (text) => Buffer.concat([number(text.length), Buffer.from(text, 'latin1')])
const pairs = (list) => [number(list.length), ...list.flat().map(field)]

let file
let entries
const save = () => writeFileSync(file, JSON.stringify([...entries]))

function answer(frame) {
  let position = 5
  const take = (length) => frame.subarray(position, (position += length))
  const count = () => take(4).readUInt32LE()
  const text = () => take(count()).toString('latin1')
  switch (frame[4]) {
    case 1:
      count()
      file = `${text()}/entries`
      entries = new Map(existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [])
      return pairs([
        ['survivesProcessDeath', 'yes'],
        ['vary.blockBytes', '64, 4096'],
        ['ofALaterVersion', 'yes'],
        ['compact', defect === 'cannot compact' ? 'no' : 'yes'],
      ])
    case 2: {
      count()
      const family = text()
      return Array.from({ length: count() }, () => entries.get(`${family} ${text()}`)).flatMap((value) =>
        value === undefined ? [Buffer.of(0)] : [Buffer.of(1), field(value)],
      )
    }
    case 3:
      take(1)
      for (let left = count(); left > 0; left -= 1) {
        const isPut = take(1)[0] === 1
        const key = `${text()} ${text()}`
        if (isPut) entries.set(key, text())
        else entries.delete(key)
      }
      if (defect !== 'saves only at its end') save()
      return []
    case 10:
      entries.clear()
      return []
    default:
      return pairs([])
  }
}

let rest = Buffer.alloc(0)
for await (const chunk of process.stdin) {
  rest = Buffer.concat([rest, chunk])
  while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32LE()) {
    const frame = rest.subarray(4, 4 + rest.readUInt32LE())
    const body = Buffer.concat([frame.subarray(0, 4), Buffer.of(0), ...answer(frame)])
    process.stdout.write(Buffer.concat([number(body.length), body]))
    rest = rest.subarray(4 + frame.length)
  }
}
save()

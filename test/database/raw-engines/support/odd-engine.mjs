// An engine of the process protocol that misbehaves as its argument says. It has one key in all column families, `key`.
import { Buffer } from 'node:buffer'
import { spawn } from 'node:child_process'
import { renameSync, writeFileSync, writeSync } from 'node:fs'

const behaviour = process.argv[2]
const number = (value) => Buffer.from(Uint32Array.of(value).buffer)
const withLength = (bytes) => Buffer.concat([number(bytes.length), Buffer.from(bytes)])
const answer = (frame, ...fields) => {
  process.stdout.write(withLength(Buffer.concat([frame.subarray(0, 4), Buffer.of(0), ...fields])))
}

/** Prints the text `argv[4]` before its answer to the method `argv[3]`, or after it if that is negative. */
function answerAsEmpty(frame, method) {
  const [, , , when, printed] = process.argv
  if (method === Number(when)) process.stdout.write(printed)
  answer(frame, Buffer.alloc(frame.length))
  if (method === -Number(when)) process.stdout.write(printed)
}

const waiting = []
function receive(frame) {
  const method = frame[4]
  if (behaviour === 'prints in a run') answerAsEmpty(frame, method)
  else if (behaviour === 'declares' && method === 1) {
    const names = process.argv.slice(3)
    answer(frame, number(names.length), ...names.flatMap((name) => [withLength(name), withLength('yes')]))
  } else if (method === 1 || method >= 7) answer(frame, number(0))
  else if (behaviour === 'dies') {
    writeSync(2, 'out of luck\n')
    process.exit(3)
  } else if (behaviour === 'leaves a process') {
    const { pid } = spawn(process.execPath, ['-e', 'setTimeout(() => undefined, 60_000)'], { stdio: 'inherit' })
    writeSync(2, String(pid))
    process.exit(3)
  } else if (behaviour === 'panics') {
    if (method === 2) {
      const calls = Array.from({ length: 500 }, (_none, depth) => `main.call${depth}()\n`)
      writeSync(2, `panic: no such page in ${process.pid}\n${calls.join('')}`)
      process.exit(2)
    }
    if (method === 3) writeSync(2, 'writing\n')
    answer(frame, number(0))
  } else if (behaviour === 'loops') {
    // In one step, because the test watches the file.
    writeFileSync(`${process.argv[3]}.new`, String(process.pid))
    renameSync(`${process.argv[3]}.new`, process.argv[3])
    for (;;);
  } else if (behaviour === 'prints') {
    process.stdout.write('Reading a key\n')
    answer(frame, Buffer.of(0))
  } else if (behaviour === 'answers in reverse') {
    waiting.unshift(frame)
    if (waiting.length < 3) return
    for (const each of waiting) answer(each, Buffer.of(1), withLength(each.subarray(-1)))
  }
}

let rest = Buffer.alloc(0)
for await (const chunk of process.stdin) {
  rest = Buffer.concat([rest, chunk])
  while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32LE()) {
    const end = 4 + rest.readUInt32LE()
    receive(rest.subarray(4, end))
    rest = rest.subarray(end)
  }
}

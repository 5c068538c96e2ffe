import { describe, expect, it } from 'vitest'
import { startUserCodeProcess } from '#tools/workbench/process/start-process'

/** Runs a script to its end, and lets it proceed after each event. */
async function runScript(script: string) {
  let printed = ''
  const child = await startUserCodeProcess(['-e', script], { job: 'test' }, (output) => (printed += output))
  const events: unknown[] = []
  for await (const event of child.events) {
    events.push(event)
    child.proceed()
  }
  const status = await child.ended
  return { events, status, printed }
}

describe('a process for the code of a user', () => {
  it('gets its order and the ends of pauses, and keeps its events apart from what it prints', async () => {
    const echo = `
      console.log('hello')
      readline.createInterface({ input: process.stdin }).on('line', (line) => {
        fs.writeSync(3, line + '\\n')
        if (line === 'null') process.stdin.destroy()
      })`
    const { events, status, printed } = await runScript(echo)
    expect(events).toEqual([{ job: 'test', hostProcessId: process.pid }, null])
    expect({ status, printed }).toEqual({ status: 'status 0', printed: 'hello\n' })
  })

  it('loses only its last event if it ends in the middle of it', async () => {
    const result = await runScript(`fs.writeSync(3, '{"done":1}\\n{"do'); process.exit(7)`)
    expect(result).toMatchObject({ events: [{ done: 1 }], status: 'status 7' })
  })
})

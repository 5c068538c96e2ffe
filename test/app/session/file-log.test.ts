import { beforeEach, describe, expect, it } from 'vitest'
import { FileLog, logSession, logDefect } from '#app/session/program-log'
import type { Env } from '#base/env'
import { simulatedEnv, type Simulation } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { SessionWorld } from './session-world'

let simulation: Simulation
let env: Env
let failures: SandboxError[]
beforeEach(() => {
  simulation = simulatedEnv({ seed: 3 })
  env = simulation.addNode('host').env
  failures = []
})

const openLog = (processId = 7) =>
  new FileLog({
    clock: env.clock,
    disk: env.disk,
    directory: '/logs',
    processId,
    onFailure: (error) => failures.push(error),
  })

async function files(): Promise<ReadonlyArray<{ readonly name: string; readonly text: string }>> {
  const entries = await env.disk.list('/logs')
  return Promise.all(
    entries.map(async ({ name }) => ({
      name,
      text: new TextDecoder().decode(await env.disk.readFile(`/logs/${name}`)),
    })),
  )
}

const entriesOf = (text: string) =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)

describe('FileLog', () => {
  it('writes entries as lines of JSON, in order', async () => {
    const log = openLog()
    log.write('info', 'one', { size: 2n ** 60n })
    logDefect(log, new TypeError('x is undefined'), 'procedure a.b')
    await log.close()
    const [file] = await files()
    expect(entriesOf(file?.text ?? '')).toMatchObject([
      { atMs: expect.any(Number) as number, level: 'info', event: 'one', size: String(2n ** 60n) },
      {
        level: 'error',
        event: 'defect',
        where: 'procedure a.b',
        stack: expect.stringContaining('TypeError') as string,
      },
    ])
  })

  it('starts a new file when one is full, and keeps five megabytes in total', async () => {
    const log = openLog()
    const text = 'x'.repeat(30_000)
    for (let entry = 0; entry < 300; entry++) {
      log.write('info', 'filler', { entry, text })
      // File names contain the time.
      await simulation.clock.advance(1)
    }
    await log.close()
    const kept = await files()
    expect(Math.max(...kept.map((file) => file.text.length))).toBeLessThanOrEqual(1024 * 1024)
    expect(kept.reduce((sum, file) => sum + file.text.length, 0)).toBeLessThanOrEqual(5 * 1024 * 1024)
    expect(kept.length).toBeGreaterThanOrEqual(5)
    expect(entriesOf(kept.at(-1)?.text ?? '').at(-1)).toMatchObject({ entry: 299 })
    expect(failures).toEqual([])
  })

  it('does not change the log file of another process', async () => {
    const one = openLog(1)
    const other = openLog(2)
    one.write('info', 'one', {})
    other.write('info', 'other', {})
    await Promise.all([one.close(), other.close()])
    expect((await files()).map(({ text }) => entriesOf(text)[0]?.['event']).sort()).toEqual(['one', 'other'])
  })

  it('stops logging when the disk fails, and reports it once', async () => {
    await env.disk.replaceFile('/logs', new Uint8Array())
    const log = openLog()
    log.write('info', 'one', {})
    await log.close()
    log.write('info', 'two', {})
    await log.close()
    expect(failures).toMatchObject([{ code: 'DISK_ALREADY_EXISTS' }])
  })
})

describe('logSession', () => {
  it('logs each phase, node state and warning of a session once', async () => {
    const world = new SessionWorld()
    const events: string[] = []
    const stop = logSession(world.session, {
      directory: '/logs',
      write: (level, event, fields) =>
        events.push(`${level} ${event} ${String(fields['phase'] ?? fields['state'] ?? fields['code'])}`),
      close: () => Promise.resolve(),
    })
    await world.open('/w', { topology: { coordinators: 1, stores: 1 } })
    await world.until('running')
    world.cluster.life('store-1').listener.onWarning(new SandboxError('RPC_UNAVAILABLE', 'It is not reached.'))
    await world.session.requireShown().requireLocal().host.killNode(20_001)
    stop()
    expect(events.filter((event) => event.includes('phase'))).toEqual([
      'info session.phase starting',
      'info session.phase starting',
      'info session.phase running',
    ])
    expect(events.filter((event) => event.includes('node.state')).sort()).toEqual([
      'info node.state killed',
      'info node.state running',
      'info node.state running',
      'info node.state starting',
      'info node.state starting',
    ])
    expect(events.filter((event) => event.startsWith('warning'))).toEqual(['warning session.warning RPC_UNAVAILABLE'])
  })
})

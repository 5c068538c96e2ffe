import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { parseCommandLine } from '#app/server/command-line'
import { serve } from '#app/server/serve'
import { createNativeMachine } from '#app/session/native-machine'
import type { Env } from '#base/env'
import { hostEnv } from '#database/cluster/host-env'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { needsUnix } from '#test/support/skip'

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'sandbox-serve-'))
})
afterEach(() => {
  rmSync(directory, { recursive: true, force: true })
})

const workspace = () => join(directory, 'workspace')

function serveHere(env: Env, stopping: AbortSignal) {
  const command = parseCommandLine(['serve', '--base-port', '0', '--workspace', workspace()])
  const nowhere = join(directory, 'nowhere')
  return serve(
    createNativeMachine({ host: 'headless', env, built: nowhere }),
    {
      bindHost: '127.0.0.1',
      port: 0,
      start: command,
      startContext: { environment: {}, workingDirectory: directory, userDataDirectory: join(directory, 'user') },
      rendererDirectory: nowhere,
      testEngines: [],
      report: (error) => {
        throw error
      },
      onNewAddress: () => undefined,
      onLog: () => undefined,
    },
    stopping,
  )
}

/** @param onLock called when a workspace is locked */
function envWith(onLock: () => void): Env {
  const env = hostEnv()
  const disk = new Proxy(env.disk, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name)
      if (typeof member !== 'function') return member
      if (name === 'lock') onLock()
      return member.bind(target) as unknown
    },
  })
  return { ...env, disk }
}

/** From the log. */
function phases(): readonly string[] {
  const logs = join(directory, 'user', 'logs')
  if (!existsSync(logs)) return []
  return readdirSync(logs)
    .flatMap((name) => readFileSync(join(logs, name), 'utf8').trimEnd().split('\n'))
    .flatMap((line) => {
      const { event, phase } = JSON.parse(line) as { readonly event: string; readonly phase: string }
      return event === 'session.phase' ? [phase] : []
    })
}

describe('serve', () => {
  it('opens nothing if it was stopped before', async () => {
    await expect(serveHere(hostEnv(), AbortSignal.abort())).rejects.toMatchObject({ code: 'CANCELLED' })
    expect(existsSync(workspace())).toBe(false)
  })

  // Windows has no file modes.
  it('makes the folder of preferences and logs private', needsUnix('file modes'), async () => {
    const user = join(directory, 'user')
    mkdirSync(user, { mode: 0o755 })
    await expect(serveHere(hostEnv(), AbortSignal.abort())).rejects.toMatchObject({ code: 'CANCELLED' })
    expect(statSync(user).mode & 0o777).toBe(0o700)
  })

  it('unlocks the workspace if it is stopped while it opens the cluster', async () => {
    const stopping = new AbortController()
    const env = envWith(() => stopping.abort())
    await expect(serveHere(env, stopping.signal)).rejects.toMatchObject({ code: 'CANCELLED' })
    expect(phases()).toEqual(['starting', 'starting', 'closing', 'closed'])
    // The workspace must be unlocked.
    const lock = await hostEnv().disk.lock(toDiskPath(workspace()))
    await lock.release()
  })
})

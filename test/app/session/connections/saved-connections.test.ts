import { beforeEach, describe, expect, it } from 'vitest'
import type { ConnectionSettings } from '#app/session/connections/connection'
import { checkSettings } from '#app/session/connections/connection-settings'
import { SavedConnections } from '#app/session/connections/saved-connections'
import type { Env } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'

const settings: ConnectionSettings = {
  name: 'prod-shanghai',
  colour: 'red',
  coordinators: ['10.20.0.11:22001'],
  addressRules: [{ from: '127.0.0.1', to: '10.20.0.14' }],
  sshHost: 'bastion',
  secretFile: undefined,
  timeoutMs: undefined,
  timeZone: 'Asia/Shanghai',
}

let env: Env
let damages: SandboxError[]
let saved: SavedConnections
beforeEach(() => {
  env = simulatedEnv({ seed: 1 }).addNode('host').env
  damages = []
  saved = open()
})

const open = () =>
  new SavedConnections({
    disk: env.disk,
    random: env.random,
    path: '/connections.json',
    onDamage: (error) => damages.push(error),
  })

describe('SavedConnections', () => {
  it('keeps connections for the next start, the last opened first', async () => {
    const first = await saved.save(settings, undefined)
    const second = await saved.save({ ...settings, name: 'staging', sshHost: undefined }, undefined)
    await saved.markOpened(first.connectionId, ['1001@5'])
    expect(await open().list()).toEqual([{ ...first, fingerprint: ['1001@5'] }, second])
  })

  it('changes a connection and keeps what it knows of the cluster', async () => {
    const { connectionId } = await saved.save(settings, undefined)
    await saved.markOpened(connectionId, ['1001@5'])
    await saved.save({ ...settings, name: 'renamed' }, connectionId)
    expect(await saved.list()).toMatchObject([{ connectionId, name: 'renamed', fingerprint: ['1001@5'] }])
    await saved.remove(connectionId)
    await expect(saved.find(connectionId)).rejects.toMatchObject({ code: 'CONNECTION_NOT_FOUND' })
  })

  it('reports a damaged file once, and keeps it beside the new one', async () => {
    await env.disk.replaceFile('/connections.json', new TextEncoder().encode('{"version":1,"connections":[{}]}'))
    expect(await saved.list()).toEqual([])
    await saved.save(settings, undefined)
    expect(await saved.list()).toHaveLength(1)
    expect(damages.map(({ code }) => code)).toEqual(['CONNECTIONS_DAMAGED'])
    expect(new TextDecoder().decode(await env.disk.readFile('/connections.json.damaged'))).toContain('[{}]')
  })
})

describe('checkSettings', () => {
  it('accepts complete settings', () => {
    expect(() => checkSettings(settings)).not.toThrow()
    expect(() => checkSettings({ ...settings, coordinators: ['[fd00::1]:22001'], sshHost: 'me@db-1' })).not.toThrow()
  })

  it.each([
    [{ name: ' ' }, 'name'],
    [{ coordinators: [] }, 'coordinators'],
    [{ coordinators: ['10.0.0.5'] }, 'coordinators'],
    [{ coordinators: ['10.0.0.5:99999'] }, 'coordinators'],
    // `ssh` would take it for an option.
    [{ sshHost: '-oProxyCommand=x' }, 'sshHost'],
    [{ sshHost: 'me@-oProxyCommand=x' }, 'sshHost'],
    // The user's ProxyCommand can pass it to a shell.
    [{ sshHost: 'db$(x)' }, 'sshHost'],
    [{ sshHost: 'db;x' }, 'sshHost'],
    [{ sshHost: 'db 1' }, 'sshHost'],
    [{ secretFile: 'secret' }, 'secretFile'],
    [{ timeoutMs: 0 }, 'timeoutMs'],
    [{ timeZone: 'Shanghai' }, 'timeZone'],
  ])('refuses %j and names the field', (change, field) => {
    expect(() => checkSettings({ ...settings, ...change })).toThrow(
      expect.objectContaining({ code: 'INVALID_ARGUMENT', details: { field } }),
    )
  })
})

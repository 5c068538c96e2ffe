import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { SavedConnections } from '#app/session/connections/saved-connections'
import { openPreferences } from '#app/session/preferences'
import { RecentWorkspaces } from '#app/session/recent-workspaces'
import { TrustedCode } from '#app/session/workbench/trusted-code'
import { simulatedEnv } from '#base/env/simulated'
import { CommandLine } from '#test/app/cli/support'
import { Timeline } from '#tools/inspection/timeline/timeline'
import { TimelineFile } from '#tools/inspection/timeline/timeline-file'
import { expectAllRows, releases, storedFiles, textOf } from './support'

const onDamage = (error: Error) => expect.unreachable(error.message)

describe.each(releases)('the files of %s', (release) => {
  async function userData() {
    const { env } = simulatedEnv({ seed: 1 }).addNode('host')
    for (const [name, bytes] of await storedFiles(release, 'user-data')) await env.disk.replaceFile(`/${name}`, bytes)
    return env
  }

  it('has all rows in its saved cluster', async () => {
    const line = new CommandLine()
    for (const [name, bytes] of await storedFiles(release, 'files')) line.files.set(name, bytes)
    await expectAllRows(line, release, 'clean', ['--saved', 'cluster.saved'])
  })

  it('keeps the preferences, also after one is changed', async () => {
    const { disk } = await userData()
    await (await openPreferences(disk, '/preferences.json')).finishLesson('another')
    expect((await openPreferences(disk, '/preferences.json')).current).toEqual({
      theme: 'dark',
      language: 'zh-CN',
      finishedLessons: ['first-put', 'another'],
      columnWidths: [{ table: 'DINGO.PEOPLE', column: 'name', widthPx: 240 }],
      ...(release !== '99fd6933d' && { seenStatements: [1, 3] }),
    })
  })

  it('keeps the connections', async () => {
    const connections = new SavedConnections({ ...(await userData()), path: '/connections.json', onDamage })
    expect(await connections.list()).toMatchObject([
      {
        name: '测试',
        colour: 'blue',
        coordinators: ['db.example:22001'],
        addressRules: [{ from: '192.0.2.1', to: 'db.example' }],
        sshHost: 'jump.example',
        timeoutMs: 9_000,
        timeZone: 'Asia/Shanghai',
        fingerprint: ['192.0.2.1:22001'],
        knownStores: [{ id: 1001, address: '192.0.2.1:20001' }],
      },
    ])
  })

  it('keeps the recent workspaces and the trusted engines', async () => {
    const { disk } = await userData()
    const recent = await new RecentWorkspaces(disk, '/recent-workspaces.json', onDamage).list(undefined)
    expect(recent.map(({ directory }) => resolve(directory))).toEqual([resolve('/clusters/shop')])
    const trusted = await TrustedCode.open({ disk, path: '/engines.json', askPermission: () => Promise.resolve(false) })
    expect(trusted.list).toMatchObject([{ module: '/engines/my-engine.ts' }])
  })
})

it.each(['clean', 'killed'])('keeps each event of the timeline of 16e8c679d: %s', async (state) => {
  const bytes = (await storedFiles('16e8c679d', state)).get('timeline-411661533.json')!
  const { env } = simulatedEnv({ seed: 1 }).addNode('host')
  await env.disk.replaceFile('/timeline.json', bytes)
  const timeline = new Timeline(new AbortController().signal)
  ;(await TimelineFile.open({ ...env, path: '/timeline.json', warn: onDamage })).attach(timeline)
  const { events } = JSON.parse(textOf(bytes))
  expect(events.length).toBeGreaterThan(10)
  for (const event of events) expect(timeline.events).toContainEqual(expect.objectContaining(event))
})

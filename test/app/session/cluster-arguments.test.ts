import { expect, it } from 'vitest'
import { commands } from '#app/cli/command-list'
import { isClusterOption } from '#app/cli/options'
import { clusterArgumentsOf, connectionArguments, needsClusterArguments } from '#app/session/common/cluster-arguments'

const nodesAt = (serverAddress: string) => [{ role: 'coordinator', serverAddress }] as const

it.each([
  ['a local cluster at the default address', { nodes: nodesAt('127.0.0.1:22001') }, '--coordinators 127.0.0.1:22001'],
  ['a local cluster at another address', { nodes: nodesAt('127.0.0.1:4001') }, '--coordinators 127.0.0.1:4001'],
  ['folders', { remote: { kind: 'folders', folders: ['/a', '/b'] } }, '--folder /a --folder /b'],
  ['a saved cluster', { remote: { kind: 'saved' } }, '--coordinators HOST:PORT'],
  ['a cluster of the Lab', { remote: { kind: 'lab' } }, '--coordinators HOST:PORT'],
] as const)('names %s in commands to copy', (_cluster, view, words) => {
  expect(clusterArgumentsOf({ nodes: [], remote: undefined, ...view }).join(' ')).toBe(words)
})

it('repeats the route of a remote cluster', () => {
  const addressRules = [{ from: 'docker', to: '10.0.0.5' }]
  expect(connectionArguments({ coordinators: ['a:1', 'b:1'], sshHost: 'jump', addressRules }).join(' ')).toBe(
    '--coordinators a:1,b:1 --ssh jump --address docker=10.0.0.5',
  )
})

it('names the cluster in exactly those commands that connect to one, unless they name it already', async () => {
  for (const listed of commands) {
    const connects = (await listed.load()).options.some((each) => each.name === 'coordinators' && isClusterOption(each))
    const line = `${listed.path.join(' ')} --json`
    expect.soft(needsClusterArguments(line), line).toBe(connects)
  }
  expect(needsClusterArguments('--test-engine ./my-engine.ts')).toBe(false)
  expect(needsClusterArguments('table export NAME --folder FOLDER')).toBe(false)
})

// The shell lends its connection, its input and its table to each command. No command may close or spoil them.
import { expect, it } from 'vitest'
import { commands } from '#app/cli/command-list'
import type { ShellTerminal } from '#app/cli/shell/shell-context'
import { SeededRandom } from '#base/env'
import { ClusterClient } from '#database/client/cluster-client'
import { useInlineGzip } from '#test/support/inline-gzip'
import { TestCluster } from '#test/support/test-cluster'
import { onlyNightly } from '#test/support/thorough'
import { openRemoteStepping } from '#tools/stepping/remote-stepping'
import { shuffled } from '#tools/workbench/operations/shuffled'
import { CommandLine } from '../support'

/** Lines that succeed in the order of their group. The table `t` is selected,. */
const groups: ReadonlyArray<readonly string[]> = [
  ['put a 1', 'get a', 'scan', 'delete a'],
  ['trace put b 1', 'trace get b', 'trace get b --timeout 9'],
  ['trace create traced', 'trace drop traced'],
  [
    'table create u',
    'table fill u --rows 3',
    'table export u --output u.csv',
    'table import w u.csv --create',
    'table drop u',
  ],
  ['table create v --vector 2', `put '{"id":1,"vector":[1,2]}' --table v`, 'search v --vector [1,2]'],
  ['table create x --namespace x', 'txn script.txt --table x', 'lock list'],
  ['region split m', 'region merge REGION'],
  ['region list', 'region show REGION', 'region compare', 'region compare REGION --rows'],
  ['region transfer REGION S2', 'region move REGION --to S4', 'region move REGION --from S4', 'drain S4'],
  ['region create r w-outside-a w-outside-b', 'region drop NEWEST'],
  ['snapshot save a.saved', 'snapshot diff a.saved a.saved', 'snapshot open a.saved', 'status --saved a.saved'],
  ['status', 'doctor', 'slow', 'jobs', 'store show S1', 'table list', 'table show t', 'schedulers'],
  ['completion bash', 'help', 'clear'],
]

/** Lines that are refused, or that need processes of their own to succeed. */
const refused = [
  ...['store', 'coordinator', 'shell', 'mcp', 'cluster --stores none', 'store add extra', 'store remove', 'fault'],
  ...[
    'jobs cancel 1',
    'lock resolve none',
    'region rebuild-index 1',
    'get',
    'trace get',
    'trace get missing --table none',
  ],
  ...['lab open', 'lab run', 'lab search --seeds none', 'lab shrink'],
  ...['new a b', 'test a b', 'bench a b', 'replay', 'shrink', 'calls'].map((line) => `engine ${line}`),
]

it('has a line for every command', () => {
  const lines = [...groups.flat(), ...refused]
  const names = commands.map(({ path }) => path.join(' '))
  expect(names.filter((name) => !lines.some((line) => `${line} `.startsWith(`${name} `)))).toEqual([])
})

it.each([1, ...onlyNightly(2, 3, 4)])(
  'reads and writes in one shell after every command, in the order of seed %i',
  async (seed) => {
    useInlineGzip()
    const cluster = await TestCluster.start({ coordinators: 1, stores: 4 })
    const { env, simulated } = cluster
    const line = new CommandLine(env.clock)
    line.clock = env.clock
    line.environment['DINGO_SANDBOX_COORDINATORS'] = cluster.host.addresses().coordinators.join()
    line.connect = (options) => new ClusterClient({ ...env, ...options, channels: simulated.createChannels() })
    line.openStepping = (options) => openRemoteStepping(env, simulated.network.transport('command line'), options)
    line.files.set('script.txt', Buffer.from('begin\nput a 1\ncommit\n'))

    const lines = shuffled([...groups, ...refused.map((each) => [each])], new SeededRandom(seed)).flat()
    // The error of an unknown command separates the notes of one line from those of the next.
    const probed = lines.flatMap((each, at) => ['separator', each, 'separator', `put probe after-${at}.`, 'get probe'])
    const typed = ['table create t', 'use t', ...probed]
    const withRegion = async (text: string) => {
      const regions = (await cluster.client.regions.list()).map(({ entry }) => entry)
      const own = regions.find(({ tableId }) => tableId === 1001)
      return text.replace('REGION', String(own?.id)).replace('NEWEST', String(Math.max(...regions.map(({ id }) => id))))
    }
    line.terminal = {
      async readLine(prompt) {
        if (!prompt.startsWith('dingo')) return 'y'
        const next = typed.shift()
        return next && (/REGION|NEWEST/.test(next) ? withRegion(next) : next)
      },
      readKey: () => Promise.resolve(undefined),
      onInterrupt: undefined,
      discardInput: () => false,
      addToHistory: () => Promise.resolve(),
      size: () => ({ rows: 10_000, columns: 200 }),
      draw: () => undefined,
      openPager: () => ({ write: () => Promise.resolve(true), end: () => Promise.resolve() }),
      close: () => undefined,
    } satisfies ShellTerminal

    const { stdout, stderr } = await cluster.run(line.run('shell'))
    const notes = stderr.split(/^.*"separator".*$/m)
    const failed = lines.filter(
      (each, at) => /^(?:line \d+: )?[A-Z_]+: /m.test(notes[2 * at + 1] ?? '') !== refused.includes(each),
    )
    const spoiling = lines.filter((_each, at) => !stdout.includes(`after-${at}.`))
    expect({ spoiling, failed }, stderr).toEqual({ spoiling: [], failed: [] })
  },
)

import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { RealClock } from '#base/env'
import { RealDisk } from '#base/env/real'
import { connectToCluster } from '#database/client/connect'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { processEngineModule } from '#database/raw-engines/process/process-engine-module'
import { CommandLine } from '#test/app/cli/support'
import { RealCluster } from '#test/database/cluster/real-cluster'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { tryOperations } from '#tools/workbench/operations/try-operations'
import { releases, storedFiles, textOf, unpack } from './support'

type EngineModule = Parameters<typeof openModuleEngine>[0]

describe.each(releases)('the files of %s', (release) => {
  async function expectToAnswer(load: (folder: string) => Promise<EngineModule>): Promise<void> {
    const folder = await unpack(release, 'files')
    const list = parseOperations(textOf((await storedFiles(release, 'files')).get('case.ops')))
    expect(list.operations).toHaveLength(8)
    const module = await load(join(folder, 'engine-raw'))
    const options = { directory: `${folder}/engine`, columnFamilies: list.columnFamilies, disk: new RealDisk() }
    const launcher = { open: () => openModuleEngine(module, options) }
    expect(await tryOperations(list, launcher, new RealClock(), () => undefined)).toBeUndefined()
  }

  it.each(['my-engine.ts', 'my-engine.mjs'])('runs the operations of its .ops file on its template %s', (name) =>
    expectToAnswer(async (folder) => ((await import(join(folder, name))) as { default: EngineModule }).default),
  )

  describe('in Python', () => {
    requireCapabilityOfAll('python')
    it('speaks the protocol of its template', () =>
      expectToAnswer((folder) => Promise.resolve(processEngineModule(['python3', join(folder, 'my-engine.py')]))))
  })

  it('imports its exports with the same rows, also into a table on its template of an Engine', async () => {
    const addedEngines = [join(await unpack(release, 'files'), 'engine-upper', 'cached.ts')]
    const cluster = new RealCluster({ topology: { coordinators: 1, stores: 1 }, isolation: 'worker', addedEngines })
    onTestFinished(() => cluster.remove())
    await cluster.start()
    const line = new CommandLine()
    const { coordinators } = cluster.host.addresses()
    line.connect = () => connectToCluster(cluster.env, { coordinators, timeoutMs: 60_000 })
    const run = async (command: string) => {
      const { status, stdout, stderr } = await line.run(...command.split(' '))
      expect(status, `${command}: ${stderr}`).toBe(0)
      return stdout
    }
    const expected = await storedFiles(release, 'expected-clean')
    for (const [name, bytes] of [...expected, ...(await storedFiles(release, 'files'))]) line.files.set(name, bytes)
    const columns = '--column id:BIGINT --column name:VARCHAR --column born:DATE --column pay:DECIMAL(10,2)'
    const options = { plain: '--engine cached', people: columns, expiring: '--engine rocks' }
    for (const [name, option] of Object.entries(options)) {
      for (const format of ['csv', 'jsonl']) {
        await run(`table create ${name}_${format} ${option}`)
        await run(`table import ${name}_${format} ${name}.${format}`)
        expect(await run(`table export ${name}_${format} --format json`)).toBe(textOf(expected.get(`${name}.jsonl`)))
      }
    }
  })
})

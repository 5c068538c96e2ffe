import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { loadEngineModule } from '#database/raw-engines/module/load-engine-module'
import { english } from '#locales/tools/text'
import { runOn, testedModule } from '../support/run-on'

const example = await readFile(join(import.meta.dirname, '../../../../resources/engines/my-engine.mjs'), 'utf8')
const CHECKSUM_CHECK = /\n.* throw new Error\(`The file .*/

/** Without `usesDisk`, it uses the files of this machine, as executables do. */
async function runCorruption(code: string, usesDisk = false) {
  const folder = await mkdtemp(join(tmpdir(), 'damaged-files-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const file = join(folder, 'engine.mjs')
  await writeFile(file, code)
  const engine = await testedModule(await loadEngineModule(file))
  // Few attempts to shorten the operations, because each syncs many files.
  return runOn({ ...engine, usesDisk }, 'corruption', [1], { isExecutable: !usesDisk, tickMs: 5_000 })
}

/** Makes the example allocate a file in advance, in which a flipped bit does no harm. */
const allocation = `
export default {
  ...example,
  async open(options) {
    const path = options.directory + '/allocated'
    if ((await options.disk.status(path)) === undefined) {
      const file = await options.disk.open(path, { mode: 'create' })
      await file.truncate(1024 * 1024)
      await file.close()
    }
    return example.open(options)
  },
}`

/** Returns the example with another recovery: unless it was closed, it runs `statement` instead of checking its file. */
const withRecovery = (statement: string) =>
  example
    .replace(CHECKSUM_CHECK, `\nif (await disk.status(path + '.open')) { ${statement} } else $&`)
    .replace('let lastWrite', `await disk.makeDirectory(path + '.open')\n$&`)
    .replace('close: () => save(state)', `$&.then(() => disk.remove(path + '.open'))`)

it('finds an executable that does not notice damage of its files, also beside a large empty file', async () => {
  const unchecked = example.replace(CHECKSUM_CHECK, '').replace('export default', 'const example =')
  const { findings } = await runCorruption(unchecked + allocation)
  expect(findings.map(({ title }) => english(title))).toEqual([expect.stringContaining('after a bit was flipped')])
})

it('finds an executable that does not notice damage only when it recovers from a crash', async () => {
  const { findings } = await runCorruption(withRecovery(''))
  expect(findings.flatMap(({ details = [] }) => details.map((line) => english(line)))).toContainEqual(
    expect.stringContaining('without a normal close'),
  )
})

it.each([
  ['fails to open', `throw new Error('It was not closed.')`, false, 'It was not closed'],
  ['fails to open on a simulated disk', `throw new Error('It was not closed.')`, true, 'It was not closed'],
  // This changes the first key, which follows the name of its column family and its length.
  ['has other data', "pairs[Buffer.from(pairs).indexOf('default') + 'default'.length + 4] ^= 2", false, 'other data'],
])('is incomplete if the engine %s after a crash, even without damage', async (_, statement, usesDisk, reason) => {
  const { findings, gaps = [] } = await runCorruption(withRecovery(statement), usesDisk)
  expect(findings).toEqual([])
  expect(gaps.map((gap) => english(gap))).toEqual([expect.stringMatching(`without a normal close.*${reason}`)])
})

it.each([
  ['an entry that this program refuses', '[{ key: file }]'],
  [
    'a wrong entry before it reports the damage',
    `calls++ ? Promise.reject(new Error('Damaged.')) : [{ key: Uint8Array.of(1), value: file }]`,
  ],
])('finds an engine whose scan of a damaged file returns %s', async (_, result) => {
  const engine = `{ capabilities: { persistent: true }, get() {}, write() {}, close() {}, scan: async () => ${result} }`
  const code = example.replace(/throw new Error\(`The file .*/, `{ let calls = 0; return ${engine} }`)
  const { findings } = await runCorruption(code)
  expect(findings.map(({ title }) => english(title))).toEqual([expect.stringContaining('after a bit was flipped')])
})

it('passes an executable that notices all damage', async () => {
  expect(await runCorruption(example)).toMatchObject({ findings: [], gaps: [], checks: 50 })
})

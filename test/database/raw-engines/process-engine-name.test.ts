import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { RealDisk } from '#base/env/real'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import { processEngineModule } from '#database/raw-engines/process/process-engine-module'
import { temporaryDirectory } from './support/fixtures'

it.each([
  ['./build/my-engine --cache 5', 'my-engine'],
  ['C:\\tools\\node.exe C:\\code\\mine.mjs', 'mine.mjs'],
  ['/usr/bin/python3.12 -u mine.py -c 5', 'mine.py'],
  ['python3 -m mine', 'mine'],
  ['java -jar mine.jar', 'mine.jar'],
  ['bash -e run.sh', 'run.sh'],
  ['go run .', 'go'],
  ['node', 'node'],
  ['node -e 1', 'node'],
  ['node --eval=1 a', 'node'],
  ['python3 -c import(a/b)', 'python3'],
  ['/bin/sh -ec a/b', 'sh'],
  ['node --import tsx mine.ts', 'mine.ts'],
  ['python3 -X utf8 mine.py', 'mine.py'],
  ['java -cp out Mine', 'Mine'],
  ['env HOME=/a/b node -e 1', 'node'],
  ['env -u HOME A=1 ./mine', 'mine'],
])('names the engine of the command "%s" %s', (command, name) => {
  expect(processEngineModule(command.split(' ')).name).toBe(name)
})

it('opens data that was recorded under the name of its command, but not that of another engine', async () => {
  const directory = await temporaryDirectory()
  onTestFinished(() => rm(directory, { recursive: true }))
  await mkdir(join(directory, 'data'))
  const open = async (recorded: string) => {
    await writeFile(join(directory, 'engine.json'), JSON.stringify({ engine: recorded, columnFamilies: [] }))
    const module = processEngineModule(['java', '-cp', 'build/out', 'Mine'])
    const started = { ...module, open: () => Promise.reject(new Error('It was started')) }
    return openModuleEngine(started, { directory, disk: new RealDisk() })
  }
  await expect(open('Mine')).rejects.toThrow('It was started')
  await expect(open('other')).rejects.toThrow(/\bother\b/)
})

import { execFile } from 'node:child_process'
import { statSync } from 'node:fs'
import { expect, it } from 'vitest'
import { BIN } from './program'

const listFiles = `import { createRequire } from 'node:module'
process.on('exit', () => console.error(JSON.stringify(Object.keys(createRequire(process.execPath).cache))))`

/** The size of the built files and packages that a command loads. */
async function loadedKilobytes(args: readonly string[]): Promise<number> {
  const preload = ['--import', `data:text/javascript,${encodeURIComponent(listFiles)}`]
  const stderr = await new Promise<string>((resolve) => {
    execFile(process.execPath, [...preload, BIN, ...args], (_error, _stdout, text) => {
      resolve(text)
    })
  })
  const files = JSON.parse(stderr.trim().split('\n').at(-1) ?? '') as string[]
  return files.reduce((sum, file) => sum + statSync(file).size / 1000, 0)
}

// The whole program has more than 4,000 kB. If a limit is exceeded, look for a new import that only some commands need.
it.each([
  ['--version', 60],
  ['--help', 60],
  ['put ada Lovelace --table people --coordinators 127.0.0.1:1', 2_000],
])('loads only the code that "%s" needs', async (line, mostKilobytes) => {
  const kilobytes = await loadedKilobytes(line.split(' '))
  expect(kilobytes).toBeGreaterThan(0)
  expect(kilobytes).toBeLessThan(mostKilobytes)
})

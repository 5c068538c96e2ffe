import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { expect, it } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { needsUnix } from '#test/support/skip'

const program = `process.on('SIGTERM', () => { console.log('ended'); process.exit() }); setInterval(() => 0, 1e6); console.log('ready')`
const launcher = `import('./src-main/app/launcher/run.mjs').then(({ spawnWithSignals }) => spawnWithSignals(process.execPath, ['-e', process.argv[1]]))`

it('ends the program when npm has ended its shell', needsUnix('sh'), async () => {
  // Without the second command, the shell would become the launcher.
  const shell = spawn('sh', ['-c', '"$0" -e "$1" "$2"; true', process.execPath, launcher, program], {
    cwd: projectDirectory,
    env: { ...process.env, npm_lifecycle_script: 'node src-main/app/launcher/start.mjs' },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const lines = createInterface({ input: shell.stdout })
  expect(await once(lines, 'line')).toEqual(['ready'])
  shell.kill()
  expect(await once(lines, 'line')).toEqual(['ended'])
})

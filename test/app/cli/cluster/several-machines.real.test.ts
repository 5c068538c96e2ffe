import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hostEnv } from '#database/cluster/host-env'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { ControlService } from '#proto/sandbox/control_pb'
import { projectDirectory, requireCapabilityOfAll } from '#test/support/capabilities'
import { freePorts } from '#test/support/free-ports'
import { needsUnix } from '#test/support/skip'
import { BIN, runProgram, startProgram, type RunningProgram } from '../program'

let root: string
const running: RunningProgram[] = []
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'dingo-machines-'))
})
afterEach(async () => {
  vi.unstubAllEnvs()
  await Promise.all(running.splice(0).map((program) => program.stop()))
  await rm(root, { recursive: true, force: true })
})

/** The configurations from docs/use/start.md, with addresses and ports of this machine. */
async function documentedConfigs(): Promise<{ coordinator: string; store: string; addresses: Map<string, string> }> {
  const page = await readFile(join(projectDirectory, 'docs/use/start.md'), 'utf8')
  const shown = [...page.matchAll(/```json\n(.*?)```/gs)].map(([, json = '']) => json)
  const wanted = ['22001', '22101', '20001', '20101']
  const ports = await freePorts(wanted.length)
  const addresses = new Map(wanted.map((port, index) => [port, String(ports[index])]))
  const [coordinator = '', store = ''] = shown.map((json) =>
    json
      .replaceAll(/10\.0\.0\.\d/g, '127.0.0.1')
      .replaceAll(/"port": (\d+)/g, (_, port: string) => `"port": ${addresses.get(port) ?? port}`),
  )
  return { coordinator, store, addresses }
}

async function start(role: 'coordinator' | 'store', config: string): Promise<RunningProgram> {
  const file = join(root, `${role}.json`)
  await writeFile(file, config)
  const program = await startProgram([role, '--config', file])
  running.push(program)
  return program
}

describe('nodes on several machines', () => {
  requireCapabilityOfAll('rocksdb')

  it('forms a cluster of nodes with the documented configurations', async () => {
    const { coordinator, store, addresses } = await documentedConfigs()
    const coordinators = `127.0.0.1:${addresses.get('22001') ?? ''}`
    const storeAddress = `127.0.0.1:${addresses.get('20001') ?? ''}`
    const first = await start('coordinator', coordinator)
    expect(JSON.parse(first.line)).toMatchObject({ event: 'ready', role: 'coordinator', serverAddress: coordinators })
    const second = await start('store', store)
    expect(JSON.parse(second.line)).toMatchObject({ event: 'ready', nodeId: 20_001, serverAddress: storeAddress })
    expect((await stat(join(root, 'store-1'))).isDirectory()).toBe(true)

    const run = (...args: readonly string[]) => runProgram([...args, '--coordinators', coordinators])
    // The store may not be registered yet.
    while ((await run('table', 'create', 't', '--replicas', '1', '--timeout', '20000')).status !== 0);
    expect((await run('put', 'a', 'one', '--table', 't')).status).toBe(0)
    expect((await run('get', 'a', '--table', 't')).stdout).toBe('one\n')

    const trace = ['trace', 'get', 'a', '--table', 't']
    expect((await run(...trace)).stdout).toContain('The value is one')
    // As for another account.
    for (const name of ['HOME', 'XDG_CONFIG_HOME', 'APPDATA']) vi.stubEnv(name, join(root, 'other-account'))
    const refused = await run(...trace)
    expect(refused).toMatchObject({ status: 1, stderr: expect.stringContaining('--secret-file FILE') as string })
    const secrets = await Promise.all(
      ['coordinator-1', 'store-1'].map((name) => readFile(join(root, name, 'secret'), 'utf8')),
    )
    await writeFile(join(root, 'secrets'), secrets.join(''))
    expect((await run(...trace, '--secret-file', join(root, 'secrets'))).stdout).toMatch(
      /The value is one[^]*This get was a/,
    )
    vi.unstubAllEnvs()

    const channels = new GrpcChannels({ env: hostEnv() })
    await channels.to(storeAddress).unary(ControlService.method.shutdown, {})
    expect(await second.ended).toBe(0)
    await channels.close()
    expect(await first.stop()).toBe(0)
  })

  it('refuses a configuration for the other role, and an invalid one', async () => {
    const { coordinator } = await documentedConfigs()
    const file = join(root, 'node.json')
    await writeFile(file, coordinator)
    const refused = await runProgram(['store', '--config', file])
    expect(refused).toMatchObject({ status: 2, stderr: expect.stringContaining('configures a coordinator') as string })
    await writeFile(file, coordinator.replace('"nodeId": 22001', '"nodeId": "first"'))
    const wrong = await runProgram(['coordinator', '--config', file])
    expect(wrong).toMatchObject({ status: 2, stderr: expect.stringContaining('"nodeId"') as string })
    expect(await runProgram(['store', '--config', join(root, 'none.json'), '--json'])).toMatchObject({ status: 1 })
  })
})

it(
  'says that a node or a command is still stopping if its disk hangs, and ends at a second signal',
  needsUnix('mkfifo'),
  async () => {
    const file = join(root, 'hanging.json')
    execFileSync('mkfifo', [file])
    // Opening a pipe that has no writer blocks a thread, as a hung disk does.
    const opensWhenListening = `import { open } from 'node:fs'; process.on('newListener', (name) =>
      name === 'SIGTERM' && setImmediate(() => (open(${JSON.stringify(file)}, () => {}), console.log())))`
    const preload = ['--import', `data:text/javascript,${encodeURIComponent(opensWhenListening)}`]
    const stopWhileOpening = async (args: readonly string[]) => {
      const child = spawn(process.execPath, [...preload, BIN, ...args])
      onTestFinished(() => void child.kill('SIGKILL'))
      let stderr = ''
      child.stderr.on('data', (chunk) => (stderr += String(chunk)))
      await once(child.stdout, 'data')
      child.kill('SIGTERM')
      while (!stderr.includes('Still stopping; a disk may hang')) await once(child.stderr, 'data')
      child.kill('SIGTERM')
      return once(child, 'exit')
    }
    // The node still waits for the file, whereas the command has given up and wants to exit.
    const commands = [['store', '--config', file], ['mcp']]
    expect(await Promise.all(commands.map(stopWhileOpening))).toEqual(commands.map(() => [null, 'SIGINT']))
  },
)
